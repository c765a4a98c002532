import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../../kafka/cluster/replica-log.js'
import { knownLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { commonRanges, type OffsetRange, within } from '../../kafka/replication/ranges.js'
import { endOfEpoch } from '../../kafka/replication/truncation.js'
import { NONE } from '../../lib/shared-lists.js'
import { mayLackRecords } from '../ledger/ledger.js'
import { changed } from '../state/change-watched.js'
import type { TornAt } from '../state/group-events.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { groupInOldLog, isProvenByCommit, type Truncation } from '../state/truncation.js'
import { brokersUnknownIn } from '../state/unknown-loss-list.js'

/**
 * The first offset at which a leader's log differs from the one that consumers read up to `leaderEpoch`. The leader's
 * epoch history shows it however far the log has grown since. It is lower if the leader has brought a stale tail: with
 * epoch 3 up to offset 600, while `lacked` has epoch 4 from offset 500, the logs differ from 500.
 */
export function truncationOffset(leader: ReplicaLog, leaderEpoch: number, lacked: readonly OffsetRange[]): number {
  const kept = endOfEpoch(leader.epochs, leader.epochs.length, leader.logEndOffset, leaderEpoch)
  const hasOnlyLaterEpochs = (leader.epochs[0]?.epoch ?? Number.POSITIVE_INFINITY) > leaderEpoch
  const newer = lacked.filter(
    ({ epoch }) => epoch !== null && epoch <= leaderEpoch && (hasOnlyLaterEpochs || epoch >= kept.epoch),
  )
  return Math.min(kept.endOffset, ...newer.map(({ from }) => from))
}

/**
 * Adds the truncations that one poll of the cluster (a reading) shows, whatever has caused them. A truncation is the
 * offset from which a partition reuses offsets for other records, so that a group which had committed beyond it may
 * skip some. `before` and `after` are the partition's incident state without and with that reading.
 * @param elections the leader epochs after which Kafka has elected a leader while a replica may have held more
 */
export function withTruncations(
  before: WatchedPartition,
  after: WatchedPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  elections: readonly { readonly leaderEpoch: number }[],
): WatchedPartition {
  const leader = knownLeader(state.leader)
  const mayHaveLost = mayLackRecords(after) || after.lost !== undefined
  if (leader === null || !(mayHaveLost || after.commits || after.truncations)) return after
  const { commits = NONE, truncations: known = NONE, ...rest } = after
  const log = reportedLog(evidence?.replicas.find(({ broker }) => broker === leader))
  const all = [...known, ...truncationAtLeaderChange(before, after, leader, elections)].map((truncation) => {
    if (truncation.offset !== null || log === undefined) return truncation
    const offset = truncationOffset(log, truncation.leaderEpoch, unexplained(after.cut, known))
    return { ...truncation, offset, groups: commits.map((commit) => groupInOldLog(commit, offset)) }
  })
  if (log === undefined) return all.length === 0 ? after : { ...after, truncations: all }
  for (const { leaderEpoch, offset, range } of earlierTruncationsIn(log, after.cut, all))
    all.push({ leaderEpoch, offset, isUnclean: wasCommitted([range], before), isChecked: false, groups: NONE })
  const truncations = mayHaveLost ? all : all.filter(isProvenByCommit)
  return truncations.length === 0 ? rest : { ...rest, truncations }
}

/**
 * Adds the truncations of torn logs, which no reading shows once the log has grown again. Example: the only replica loses
 * offsets 768-787 in a power loss, and leads again. When the groups are first read, it ends at 800, and a commit of 788
 * looks sound. Only the server log or an inspection shows that this group skips 20 new records.
 *
 * A server log shows a truncation again in later incidents, and the groups must not be moved back twice for it.
 */
export function withTruncationsByStart(progress: Progress, tears: readonly TornAt[]): Progress {
  const isOfEarlierIncident = (tear: TornAt): boolean =>
    (progress.earlier ?? NONE).some(({ partitions }) => {
      const entry = findPartition(partitions, tear)
      return entry !== undefined && mayLackRecords(entry) && (entry.state?.leaderEpoch ?? -1) > tear.leaderEpoch
    })
  const fresh = tears.filter((tear) => !isOfEarlierIncident(tear))
  const partitions = changed(progress, fresh, (watched, { state, offset, leaderEpoch }) => {
    const { truncations = NONE } = watched
    const covers = (known: Truncation): boolean =>
      known.offset === offset || (known.offset !== null && known.offset < offset && known.leaderEpoch >= leaderEpoch)
    const known = truncations.find(covers)
    if (known?.isUnclean) return watched
    const torn = { leaderEpoch, offset, groups: NONE, ...known, isUnclean: true, isChecked: false }
    return {
      ...watched,
      state: watched.state ?? state,
      truncations: [...truncations.filter((one) => one !== known), torn],
    }
  })
  return { ...progress, partitions }
}

type Point = Pick<Truncation, 'leaderEpoch' | 'offset'>

/**
 * The truncations that explain the rest of what a leader lacks. They happened while this program did not watch, at an
 * earlier election. The newest epoch comes first, to cover older ones.
 */
export function earlierTruncationsIn(
  leader: ReplicaLog,
  lacked: readonly OffsetRange[],
  known: readonly Point[],
): { readonly leaderEpoch: number; readonly offset: number; readonly range: OffsetRange }[] {
  const found: ReturnType<typeof earlierTruncationsIn> = []
  for (const range of lacked.toSorted((a, b) => (b.epoch ?? 0) - (a.epoch ?? 0) || a.from - b.from)) {
    const all = [...known, ...found]
    if (range.epoch === null || unexplained([range], all).length === 0) continue
    const offset = Math.min(range.from, truncationOffset(leader, range.epoch, unexplained(lacked, all)))
    found.push({ leaderEpoch: range.epoch, offset, range })
  }
  return found
}

/** The change of leader that ended an outage, passed over a replica, or began an empty log, unless it is known already. */
function truncationAtLeaderChange(
  before: WatchedPartition,
  after: WatchedPartition,
  leader: number,
  elections: readonly { readonly leaderEpoch: number }[],
): Truncation[] {
  const { truncations = NONE, cut, lost } = after
  const outage = before.state?.leader === null ? before.state : null
  const unseen = [...elections.map(({ leaderEpoch }) => leaderEpoch), ...(lost ? [lost.leaderEpoch - 1] : [])]
  const leaderEpoch = outage?.leaderEpoch ?? (unseen.length === 0 ? null : Math.max(...unseen))
  if (leaderEpoch === null || truncations.some((known) => known.leaderEpoch >= leaderEpoch)) return []
  const lacked = unexplained(cut, truncations)
  const unknownOn = brokersUnknownIn(after)
  const isKnown = outage !== null && unknownOn.length === 0 && lost === undefined
  const wasEligible = outage !== null && [...outage.isr, ...(outage.elr ?? [])].includes(leader)
  const isIntact = wasEligible && lost === undefined && !unknownOn.includes(leader) && !wasCommitted(lacked, before)
  const isUnclean = !isIntact && !(isKnown && lacked.length === 0)
  return [{ leaderEpoch, offset: null, isUnclean, isChecked: false, groups: NONE }]
}

/** The offsets that the leader lacks (`cut`), and that none of these truncations accounts for. */
function unexplained(cut: readonly OffsetRange[], truncations: readonly Point[]): OffsetRange[] {
  return cut.filter(
    ({ from, epoch }) =>
      !truncations.some(({ offset, leaderEpoch }) => offset !== null && offset <= from && (epoch ?? 0) <= leaderEpoch),
  )
}

function wasCommitted(ranges: readonly OffsetRange[], { logs }: WatchedPartition): boolean {
  return logs.some(
    ({ log }) => commonRanges(ranges, within(rangesOf(log), 0, log.highWatermark ?? log.logEndOffset)).length > 0,
  )
}

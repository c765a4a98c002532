import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type PartitionEvidence, reportedLog } from '../../kafka/cluster/replica-log.js'
import { knownLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { commonRanges, type OffsetRange, within } from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { mayLackRecords } from '../ledger/ledger.js'
import { changed } from '../state/change-watched.js'
import type { TornAt } from '../state/group-events.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { isProvenByCommit, type Truncation } from '../state/truncation.js'
import { brokersUnknownIn } from '../state/unknown-loss-list.js'
import { raisedByLeader, withElection } from './takeover.js'
import { earlierTruncationsIn, unexplained } from './truncation-offset.js'

/**
 * Adds the truncations that one poll of the cluster (a reading) shows, whatever has caused them. A truncation is the
 * offset from which a partition reuses offsets for other records, so that a group which had committed beyond it may
 * skip some. `before` and `after` are the partition's incident state without and with that reading.
 * @param elections the leader epochs after which Kafka has elected an emptied log, or a leader while a replica may
 * have held more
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
  const noted = [...known, ...truncationAtLeaderChange(before, after, leader, elections)]
  if (log === undefined) return noted.length === 0 ? after : { ...after, truncations: noted }
  const servedUntil = before.logs.find((seen) => seen.log.broker === leader)?.log.highWatermark ?? 0
  const takeover = { log, servedUntil, lacked: after.cut, commits }
  // Stale metadata can still name the leader from before a truncation, whose log has brought nothing back.
  let all = noted
    .filter(({ offset }) => offset !== null)
    .map((one) => (one.leaderEpoch < state.leaderEpoch ? raisedByLeader(one, takeover) : one))
  for (const election of noted) if (election.offset === null) all = withElection(all, election, takeover)
  for (const { leaderEpoch, range } of earlierTruncationsIn(log, after.cut, all)) {
    const unseen = { leaderEpoch, isUnclean: wasCommitted([range], before), isChecked: false, groups: NONE }
    all = withElection(all, unseen, { ...takeover, commits: NONE })
  }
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

function wasCommitted(ranges: readonly OffsetRange[], { logs }: WatchedPartition): boolean {
  return logs.some(
    ({ log }) => commonRanges(ranges, within(rangesOf(log), 0, log.highWatermark ?? log.logEndOffset)).length > 0,
  )
}

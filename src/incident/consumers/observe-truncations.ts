import { type PartitionEvidence, reportedLog } from '../../kafka/cluster/replica-log.js'
import { knownLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { NONE } from '../../lib/shared-lists.js'
import { mayLackRecords } from '../ledger/ledger.js'
import { changed } from '../state/change-watched.js'
import type { TornAt } from '../state/group-events.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { isProvenByCommit, type Truncation } from '../state/truncation.js'
import { brokersUnknownIn } from '../state/unknown-loss-list.js'
import { truncationsUnder, wasCommitted } from './new-leader.js'
import { unexplained } from './truncation-offset.js'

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
  elections: readonly number[],
): WatchedPartition {
  const leader = knownLeader(state.leader)
  const mayHaveLost = mayLackRecords(after) || after.lost !== undefined
  if (leader === null || !(mayHaveLost || after.commits || after.truncations)) return after
  const { commits = NONE, truncations: known = NONE, ...rest } = after
  const log = reportedLog(evidence?.replicas.find(({ broker }) => broker === leader))
  const noted = [...known, ...truncationAtLeaderChange(before, after, leader, elections)]
  if (log === undefined) return noted.length === 0 ? after : { ...after, truncations: noted }
  const logsBefore = before.logs.map((seen) => seen.log)
  const all = truncationsUnder({ log, leaderEpoch: state.leaderEpoch, logsBefore, lacked: after.cut, commits }, noted)
  const truncations = mayHaveLost ? all : all.filter(isProvenByCommit)
  return truncations.length === 0 ? rest : { ...rest, truncations }
}

/**
 * Adds the truncations of torn logs, which no reading shows once the log has grown again. Example: the only replica loses
 * offsets 768-787 in a power loss, and leads again. When the groups are first read, it ends at 800, and a commit of 788
 * looks sound, although this group skips 20 new records.
 */
export function withTruncationsByStart(progress: Progress, tears: readonly TornAt[]): Progress {
  const partitions = changed(progress, tears, (watched, { state, offset, leaderEpoch }) => {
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
  elections: readonly number[],
): Truncation[] {
  const { truncations = NONE, cut, lost } = after
  const outage = before.state?.leader === null ? before.state : null
  const unseen = [...elections, ...(lost ? [lost.leaderEpoch - 1] : [])]
  const leaderEpoch = outage?.leaderEpoch ?? (unseen.length === 0 ? null : Math.max(...unseen))
  if (leaderEpoch === null || truncations.some((known) => known.leaderEpoch >= leaderEpoch)) return []
  const lacked = unexplained(cut, truncations)
  const unknownOn = brokersUnknownIn(after)
  const isKnown = outage !== null && unknownOn.length === 0 && lost === undefined
  const wasEligible = outage !== null && [...outage.isr, ...(outage.elr ?? [])].includes(leader)
  const logs = before.logs.map(({ log }) => log)
  const isIntact = wasEligible && lost === undefined && !unknownOn.includes(leader) && !wasCommitted(lacked, logs)
  const isUnclean = !isIntact && !(isKnown && lacked.length === 0)
  return [{ leaderEpoch, offset: null, isUnclean, isChecked: false, groups: NONE }]
}

import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { mergeRanges, type OffsetRange } from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { withTruncated } from '../ledger/ledger.js'
import { timesLedAgain } from '../outcome/lifecycle.js'
import { changed } from '../state/change-watched.js'
import type { ElectionFacts } from '../state/event.js'
import { nodesWith } from '../state/node-records.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { withUnknownLossOn } from '../state/unknown-loss-list.js'

/** What the report of an election says about one partition. */
export interface ReportedElection extends ElectionFacts {
  /** The partition before the election. */
  readonly state: PartitionState
  /** When its logs were read for the plan. */
  readonly readAt: Date
  readonly at: Date
  /** The brokers whose logs were not compared with the new leader's. */
  readonly unreadOn: readonly number[]
  /** The folder and offsets of its saved records, or null if none was saved. */
  readonly salvage: { readonly folder: string; readonly ranges: readonly OffsetRange[] } | null
  /** Whether an empty log was elected, and others had records. */
  readonly isEmptied: boolean
}

/**
 * Adds what an election has cost one partition: the offsets that it truncated (`cut`), and those whose loss the
 * operator has `confirmed`.
 */
export function withElectionFacts(
  watched: WatchedPartition,
  { cut, confirmed, mayDiffer }: ElectionFacts,
): WatchedPartition {
  return {
    ...withTruncated(watched, cut),
    ...(confirmed.length > 0 && { writtenOff: mergeRanges(confirmed.concat(watched.writtenOff ?? NONE)) }),
    ...(mayDiffer && { mayDiffer }),
  }
}

/**
 * Adds the elections of an incident that release 0.6 or earlier has begun, since those releases kept an election's cost
 * only in its report. Offsets that the incident state already has are counted once.
 */
export function withReportedElections(progress: Progress, elections: readonly ReportedElection[]): Progress {
  // A broker whose disk was read needs no unknown loss from a report. That read has added each of its offline
  // partitions to the incident state, which drops one only once nothing is lost or unknown.
  const readBrokers = new Set(
    progress.timeline.flatMap(({ step }) =>
      step?.kind === 'inspect' && step.result === 'done' ? (step.broker ?? []) : [],
    ),
  )
  for (const broker of nodesWith(progress, 'isUnread')) readBrokers.delete(broker)
  const ledAgainAt = timesLedAgain(progress)
  const partitions = changed(progress, elections, (watched, election) => {
    const { state, readAt, at, unreadOn, salvage, isEmptied } = election
    const { leaderEpoch } = state
    // If the incident state has seen the new leader, it knows more than the plan, even if it has dropped the partition.
    const ledAt = ledAgainAt.get(partitionName(election))
    const isRecorded = (watched.state?.leaderEpoch ?? -1) > leaderEpoch || (ledAt !== undefined && ledAt > readAt)
    const unknownOn = isRecorded ? NONE : unreadOn.filter((broker) => !readBrokers.has(broker))
    const isNewSalvage = salvage !== null && !watched.saved.some(({ folder }) => folder === salvage.folder)
    const elected = {
      ...(isEmptied && !isRecorded && { lost: { at, leaderEpoch, brokers: [] } }),
      ...withElectionFacts(watched, election),
      // A reading keeps only those truncated offsets that a replica is known to have held.
      held: mergeRanges(watched.held.concat(election.cut)),
      state: watched.state ?? state,
      saved: isNewSalvage ? [...watched.saved, { ...salvage, leaderEpoch }] : watched.saved,
    }
    return withUnknownLossOn(elected, unknownOn, 'unread')
  })
  return { ...progress, partitions, recordsElections: true }
}

import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { commonRanges, type LostRange, mergeRanges, offsetsIn, withoutRanges } from '../kafka/replication/ranges.js'
import { type ConsumerReport, consumerReportOf, consumersField } from './consumer-report.js'
import { rangesOf } from './log-ranges.js'
import type { Progress, WatchedPartition } from './record.js'
import { type RecordSafety, safetyOf } from './record-safety.js'
import { isLostEntirely } from './total-losses.js'

/** What an incident has cost. All but `produced` count offsets, which are upper bounds of records. */
interface Totals {
  /** Seen on some replica, and missing from the leader's log. */
  readonly cut: number
  /** Of `cut`, held by a salvage. */
  readonly saved: number
  /** Records that were produced again. */
  readonly produced: number
}

export interface PartitionTotals extends TopicPartition, Totals {
  /** What has become of the records that the leader lacks. */
  readonly safety: RecordSafety['kind']
  /** Brokers that may have held more, and whose logs were not read. */
  readonly unknownOn: readonly number[]
  /** Of those, the brokers that lost their disk. Absent: none. */
  readonly lostOn?: readonly number[]
  /** Offsets of `cut` that are not saved, and were given up or lost with their disks. Absent: none. */
  readonly givenUp?: number
  /** Offsets of `cut` that are neither saved nor given up, and that offline replicas held when last read. Absent: none. */
  readonly stillHeld?: { readonly offsets: number; readonly brokers: readonly number[] }
  /** Saved offsets that the topic may need, and that no replay has sent. Absent: none. */
  readonly unreplayed?: number
  /** The application's records that a replay has left under an older value. Absent: none. */
  readonly overwritten?: number
  /** The offsets that Kafka cleaned before a replay could check that it had not overwritten them. Absent: none. */
  readonly maybeOverwritten?: number
  /** The salvages that hold what was cut. */
  readonly folders: readonly string[]
}

/** A partition that has lost its whole log, or has no replica left that could bring it back. */
export interface TotalLoss extends TopicPartition {
  /** When a reading first showed it. */
  readonly at: Date
  /** The replicas whose disks were declared lost. Empty: the others truncated to an empty leader. */
  readonly brokers: readonly number[]
  /** It had no leader at the last reading. Otherwise it has begun again at offset 0. */
  readonly isOffline: boolean
}

export interface IncidentTotals extends Totals {
  /** Without those of which all that was seen is saved. They are in `partitions`, too. By topic, then partition. */
  readonly lostEntirely: readonly TotalLoss[]
  /** Partitions that lost records, or may have. By topic, then partition. */
  readonly partitions: readonly PartitionTotals[]
  /** The number of partitions whose loss is unknown. */
  readonly unknown: number
  /** Brokers whose disks were never read: what they truncated when they started is in no total. */
  readonly unreadBrokers: readonly number[]
  /** Partitions whose replicas may keep different records below an epoch history, as election reports show. Absent: none. */
  readonly mayDiffer?: readonly TopicPartition[]
  /** Absent: no consumer group is affected, and none is unknown. */
  readonly consumers?: ConsumerReport
}

/** How long after its last step an incident's total losses still stand above the state of the cluster. ms */
const SHOWN_MS = 12 * 3_600_000

/** The total losses that the state of the cluster at this time is shown with. */
export function recentTotalLosses(progress: Progress, now: Date): TotalLoss[] {
  return isRecent(progress, now) ? totalLossesOf(progress.partitions) : []
}

/** Whether the incident is open, or has ended so recently that its losses are still reported. */
export function isRecent({ finishedAt }: Progress, now: Date): boolean {
  return finishedAt === null || now.getTime() - finishedAt.getTime() <= SHOWN_MS
}

function totalLossesOf(watched: Progress['partitions']): TotalLoss[] {
  return watched
    .filter(isLostEntirely)
    .flatMap(({ topic, partition, state, lost }) =>
      lost === undefined
        ? []
        : { topic, partition, at: lost.at, brokers: lost.brokers, isOffline: state?.leader === null },
    )
}

/** The partitions that have lost records which no one gave up. A total loss has an acknowledgement of its own. */
export function lostWithoutConsent({ partitions, lostEntirely }: IncidentTotals): PartitionTotals[] {
  const acknowledged = new Set(lostEntirely.map(partitionName))
  return partitions.filter((entry) => entry.safety === 'unsaved' && !acknowledged.has(partitionName(entry)))
}

/**
 * The part of `ranges` that offline replicas held when they were last read. A replica truncates only once it follows
 * its leader. Example: broker 2 leads with offsets 0-9, and the stopped broker 1 has 0-14. The leader lacks 10-14, but
 * they can be saved until broker 1 starts.
 */
function heldByOfflineReplicas(
  { state, logs }: Pick<WatchedPartition, 'state' | 'logs'>,
  ranges: readonly LostRange[],
): NonNullable<PartitionTotals['stillHeld']> {
  const holders = logs
    .filter(({ log }) => ranges.length > 0 && state?.offlineReplicas.includes(log.broker) === true)
    .map(({ log, salvageable }) => ({ broker: log.broker, held: commonRanges(ranges, rangesOf(salvageable ?? log)) }))
    .filter(({ held }) => held.length > 0)
  return {
    offsets: offsetsIn(mergeRanges(holders.flatMap(({ held }) => held))),
    brokers: holders.map(({ broker }) => broker),
  }
}

export function totalsOf(progress: Progress): IncidentTotals {
  const { partitions: watched, unreadBrokers, restartingBrokers = [] } = progress
  const partitions = watched
    .filter((entry) => entry.cut.length + entry.unknownOn.length + entry.producedRecords > 0 || isLostEntirely(entry))
    .map(
      ({
        topic,
        partition,
        state,
        logs,
        cut,
        saved,
        givenUp,
        writtenOff = [],
        produced,
        producedRecords,
        leftWrong,
        unknownOn,
        lostOn = [],
        lost: totalLoss,
      }): PartitionTotals => {
        const lost = lostOn.filter((broker) => unknownOn.includes(broker))
        const holding = saved.filter(({ ranges }) => commonRanges(cut, ranges).length > 0)
        const savedRanges = holding.flatMap(({ ranges }) => ranges)
        const { withheld = 0, overwritten = 0, maybeOverwritten = 0 } = leftWrong ?? {}
        const unreplayed = Math.max(withheld, offsetsIn(withoutRanges(commonRanges(cut, savedRanges), produced)))
        const allGivenUp = [...givenUp, ...writtenOff]
        const notSaved = withoutRanges(cut, savedRanges)
        const givenUpOffsets = offsetsIn(commonRanges(notSaved, allGivenUp))
        const stillHeld = heldByOfflineReplicas({ state, logs }, withoutRanges(notSaved, allGivenUp))
        return {
          topic,
          partition,
          cut: offsetsIn(cut),
          saved: offsetsIn(commonRanges(cut, savedRanges)),
          produced: producedRecords,
          safety: safetyOf({
            known: cut,
            unread: unknownOn.length > 0 || (cut.length === 0 && totalLoss !== undefined) ? 'mayHoldMore' : null,
            saved: savedRanges,
            givenUp: allGivenUp,
          }).kind,
          unknownOn,
          ...(lost.length > 0 && { lostOn: lost }),
          ...(givenUpOffsets > 0 && { givenUp: givenUpOffsets }),
          ...(stillHeld.offsets > 0 && { stillHeld }),
          ...(unreplayed > 0 && { unreplayed }),
          ...(overwritten > 0 && { overwritten }),
          ...(maybeOverwritten > 0 && { maybeOverwritten }),
          folders: holding.map(({ folder }) => folder),
        }
      },
    )
  const sum = (key: keyof Totals): number => partitions.reduce((total, totals) => total + totals[key], 0)
  return {
    lostEntirely: totalLossesOf(watched),
    cut: sum('cut'),
    saved: sum('saved'),
    produced: sum('produced'),
    partitions,
    unknown: partitions.filter(({ unknownOn }) => unknownOn.length > 0).length,
    unreadBrokers: unreadBrokers.filter((id) => !restartingBrokers.includes(id)),
    ...consumersField(consumerReportOf(progress)),
  }
}

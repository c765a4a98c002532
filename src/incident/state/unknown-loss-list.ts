import { UNKNOWN_LOSS_CAUSES, type UnknownLoss, type UnknownLossCause } from '../../kafka/cluster/replica-log.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { brokersOf, isDiskLost, sharedLosses } from '../../kafka/replication/unknown-losses.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import type { RecordedLoss, UnseenElection, WatchedPartition } from './progress.js'

// A partition's `unknownLosses` say why it may have lost more records than were counted. Most entries name one broker's
// log, for example one that was not read before an election. An entry without a broker stands for an unclean election
// that the program saw only afterwards.

type WithLosses = Pick<WatchedPartition, 'unknownLosses'>

/** The causes of an unknown loss that the incident state can hold, the gravest first. */
export const RECORDED_CAUSES = [...UNKNOWN_LOSS_CAUSES, 'unseenElection'] as const

/** Whether the loss belongs to one broker's log, and not to an unclean election that was seen only afterwards. */
export function isOfLog(loss: RecordedLoss): loss is UnknownLoss {
  return loss.broker !== null
}

/** Sorts the losses by broker. Equal lists share one object, since most partitions of an outage have the same. */
export function lossListOf(losses: readonly RecordedLoss[]): readonly RecordedLoss[] {
  const sorted = losses.toSorted((a, b) => (a.broker ?? -1) - (b.broker ?? -1))
  return sorted.length > 0 && sorted.every(isOfLog) ? sharedLosses(sorted) : orNone(sorted)
}

/** Why the loss in this broker's log is unknown. Undefined if the loss is known. */
export function causeOn({ unknownLosses }: WithLosses, broker: number): UnknownLossCause | undefined {
  return unknownLosses.find((loss): loss is UnknownLoss => loss.broker === broker)?.cause
}

export function isUnknownOn(watched: WithLosses, broker: number): boolean {
  return causeOn(watched, broker) !== undefined
}

/** The brokers whose logs may hold, or have held, more than is known. */
export function brokersUnknownIn(watched: WithLosses): readonly number[] {
  return brokersOf(watched.unknownLosses.filter(isOfLog))
}

export function unseenElectionOf({ unknownLosses }: WithLosses): UnseenElection | undefined {
  return unknownLosses.find((loss) => loss.cause === 'unseenElection')
}

/** The partition with an unknown loss in the logs of these brokers. A log that has one already keeps its cause. */
export function withUnknownLossOn(
  watched: WatchedPartition,
  brokers: readonly number[],
  cause: UnknownLossCause,
): WatchedPartition {
  if (brokers.every((broker) => isUnknownOn(watched, broker))) return watched
  const added = [...new Set(brokers)].flatMap((broker) => (isUnknownOn(watched, broker) ? [] : { broker, cause }))
  return { ...watched, unknownLosses: lossListOf([...watched.unknownLosses, ...added]) }
}

/**
 * The losses that stay unknown once the logs of some brokers are known. An unseen election always stays, because no log
 * can show its cost.
 */
export function lossesLeftBy(
  { unknownLosses }: WithLosses,
  isKnown: (broker: number) => boolean,
): readonly RecordedLoss[] {
  const isLeft = (loss: RecordedLoss): boolean => !isOfLog(loss) || !isKnown(loss.broker)
  return unknownLosses.every(isLeft) ? unknownLosses : lossListOf(unknownLosses.filter(isLeft))
}

/** The unknown losses as lists of brokers, which is their form in the JSON of `incident show`. */
export interface UnknownLossKeys {
  /** Brokers that may have held more than is known. */
  readonly unknownOn: readonly number[]
  /** The members of `unknownOn` that lost their disk. Absent if none did. */
  readonly lostOn?: readonly number[]
}

export function keysOfLosses({ unknownLosses }: WithLosses): UnknownLossKeys {
  const ofLogs = unknownLosses.filter(isOfLog)
  const lostOn = brokersOf(ofLogs.filter(isDiskLost))
  return { unknownOn: brokersOf(ofLogs), ...(lostOn.length > 0 && { lostOn }) }
}

/** Converts the keys of a file that was written before `unknownLosses` was stored. */
export function lossesOfKeys({ unknownOn = NONE, lostOn = NONE }: Partial<UnknownLossKeys>): RecordedLoss[] {
  return unknownOn.map((broker) => ({ broker, cause: lostOn.includes(broker) ? 'diskLost' : 'unread' }))
}

/** The partitions without the unknown losses in these logs of the broker, which have been read whole. */
export function withLossesSettled(
  partitions: readonly WatchedPartition[],
  broker: number,
  logs: readonly TopicPartition[],
): WatchedPartition[] {
  const names = new Set(logs.map(partitionName))
  return partitions.map((watched) =>
    names.has(partitionName(watched)) ? withoutUnknownLossOn(watched, broker) : watched,
  )
}

export function withoutUnknownLossOn(watched: WatchedPartition, broker: number): WatchedPartition {
  return { ...watched, unknownLosses: lossesLeftBy(watched, (id) => id === broker) }
}

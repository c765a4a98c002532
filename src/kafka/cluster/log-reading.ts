import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import type { EpochSearch } from './epoch-search.js'
import type { PartitionMap } from './partition-map.js'
import type { RecordEpochSearch } from './record-epoch-search.js'
import type { NotReadCause, ReplicaLog, ReplicaNotRead } from './replica-log.js'
import type { ReplicaLogInfo } from './replica-log-info.js'
import type { PartitionState, TopicPartition } from './snapshot.js'

// The state that is shared while the offsets and leader epochs of one broker's logs are read (read-replica-logs.ts).
// Each log has its own search for its epochs. A probe is the next question of a search, and each round of requests
// carries one probe for every log.

export interface ReplicaLogFailure {
  readonly cause: NotReadCause
  readonly reason: string
}
/** A log that the reader still owns, and may change to add its log directory. */
export type OwnLog = { -readonly [Key in keyof ReplicaLog]: ReplicaLog[Key] }
export type OwnRead = OwnLog | ReplicaNotRead
export type ReplicaLogResults = PartitionMap<OwnRead>
export type LogReadings = PartitionMap<LogReading>

export interface BrokerReadOptions {
  readonly broker: number
  readonly history: boolean
  /** The time of `performance.now()` at which this broker counts as late. */
  readonly deadline: number
  readonly replicaLogInfo: ReplicaLogInfo
  /** Called for each log that starts below its epoch history. */
  readonly onShortHistory: (partition: PartitionState) => void
  /** Returns an earlier reading of this broker's log, if any. Its unchanged part is not requested again. */
  readonly before: (partition: PartitionState) => ReplicaLog | undefined
}

/** Maximum partitions per request. That is about 50 KB each way, which takes a few milliseconds to encode or decode. */
export const PARTITIONS_PER_REQUEST = 2_000
/** A fetch at this offset returns the diverging epoch, and never records. */
export const BEYOND_EVERY_LOG = 9_000_000_000_000_000n

/** Ends the reading of one partition, with the broker's error code or another failure. */
export type Fail = (partition: TopicPartition, cause: number | ReplicaLogFailure) => void

/** One replica's log, as far as it was read. */
interface LogReading {
  readonly partition: PartitionState
  start: number | null
  /** The epoch at the log start. Null if none was reported, because the history begins above it. */
  firstEpoch: number | null
  end: number | null
  lastWritten: number | undefined
  highWatermark: number | null
  /** Whether a request for its epoch is awaiting the response. */
  asked: boolean
  search: EpochSearch | null
  /** Replaces `search` on brokers that report no diverging epochs. */
  recordSearch: RecordEpochSearch | null
}

/** What `EpochSearch` and `RecordEpochSearch` have in common. */
interface LogSearch {
  readonly moved: boolean
  readonly lastWrittenKnown: boolean
  /** The epoch or offset to request next, or null if the search has finished. */
  probe(): number | null
}

export interface Probe extends TopicPartition {
  readonly probe: number
}

/** Collects the next probe of each search. A partition whose log has changed goes from `readings` to `moved`. */
export async function nextProbes(
  readings: LogReadings,
  { history }: Pick<BrokerReadOptions, 'history'>,
  moved: PartitionState[],
  searchOf: (reading: LogReading) => LogSearch | null,
): Promise<Probe[]> {
  const probes: Probe[] = []
  await eachInSlices(readings.values(), sharedSlices, 64, (reading) => {
    const { partition } = reading
    const search = searchOf(reading)
    if (search === null) return
    if (search.moved) {
      moved.push(partition)
      readings.delete(partition)
      return
    }
    const probe = search.probe()
    if (probe === null || (!history && search.lastWrittenKnown)) return
    probes.push({ topic: partition.topic, partition: partition.partition, probe })
  })
  return probes
}

/** The milliseconds until the deadline, and at least 1. */
export function remainingTime({ deadline }: Pick<BrokerReadOptions, 'deadline'>): number {
  return Math.max(1, Math.round(deadline - performance.now()))
}

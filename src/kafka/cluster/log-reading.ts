import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import type { EpochSearch } from './epoch-search.js'
import type { PartitionMap } from './partition-map.js'
import type { RecordEpochSearch } from './record-epoch-search.js'
import type { NotReadCause, ReplicaLog, ReplicaNotRead } from './replica-log.js'
import type { ReplicaLogInfo } from './replica-log-info.js'
import type { PartitionState, TopicPartition } from './snapshot.js'

export interface ReplicaLogFailure {
  readonly cause: NotReadCause
  readonly reason: string
}
/** A log that no one else has seen yet: where it lies is added to it. */
type OwnLog = { -readonly [Key in keyof ReplicaLog]: ReplicaLog[Key] }
export type OwnRead = OwnLog | ReplicaNotRead
export type ReplicaLogResults = PartitionMap<OwnRead>
export type LogReadings = PartitionMap<LogReading>

export interface BrokerReadOptions {
  readonly broker: number
  readonly history: boolean
  /** performance.now() at which this broker is late. */
  readonly deadline: number
  readonly replicaLogInfo: ReplicaLogInfo
  /** Called for each log that starts below its epoch history. */
  readonly onShortHistory: (partition: PartitionState) => void
  /** This broker's log as it was read before, where it was: what has not changed since is not asked again. */
  readonly before: (partition: PartitionState) => ReplicaLog | undefined
}

/** Partitions in one request: some 50 KB to send, some 50 KB to come back, each some milliseconds of work without a pause. */
export const PARTITIONS_PER_REQUEST = 2_000
/** Beyond every log: so the answer is the diverging epoch, never records. */
export const BEYOND_EVERY_LOG = 9_000_000_000_000_000n

/** Takes a partition out, with an error code of the broker's or a failure of our own. */
export type Fail = (partition: TopicPartition, cause: number | ReplicaLogFailure) => void

/** One replica's log, as far as it was read. */
interface LogReading {
  readonly partition: PartitionState
  start: number | null
  /** The epoch at the log start; null: none was reported, the history begins above it. */
  firstEpoch: number | null
  end: number | null
  lastWritten: number | undefined
  highWatermark: number | null
  /** Its epoch was asked for, and the answer is not there yet. */
  asked: boolean
  search: EpochSearch | null
  /** In place of `search` where brokers report no diverging epochs. */
  recordSearch: RecordEpochSearch | null
}

/** What any search for a log's epochs can say, whatever it asks the broker for. */
interface LogSearch {
  readonly moved: boolean
  readonly lastWrittenKnown: boolean
  /** An epoch or an offset; null: nothing more to ask. */
  probe(): number | null
}

export interface Probe extends TopicPartition {
  readonly probe: number
}

/** What the searches want to know next. Those whose log moved are taken out of `readings`, and put into `moved`. */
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

/** ms */
export function remainingTime({ deadline }: BrokerReadOptions): number {
  return Math.max(1, Math.round(deadline - performance.now()))
}

import { History } from './history.js'
import type { Registration } from './registration.js'
import { emptyLog, type ReplicaLog } from './replica-log.js'
import { type GivenLog, WrittenRecords } from './written-records.js'

export interface SimulatedTopic {
  readonly name: string
  /** The topic id in Kafka's base64 form. */
  id: string
  /** Overrides of the topic; changed by IncrementalAlterConfigs. */
  readonly config: Map<string, string>
  /** By partition index, without gaps. */
  partitions: SimulatedPartition[]
}

/** Computes a generated partition's log on demand, so that 200,000 partitions need no logs in memory. */
export type LogSource = (partition: number, broker: number) => ReplicaLog | null

export interface PartitionContents {
  /** The logs by broker id, or null if they all come from `source`. */
  readonly logs: Map<number, ReplicaLog> | null
  readonly source: LogSource | null
  /** Called once with the partition's index, when a record is first read or written. */
  readonly written: (partition: number) => WrittenRecords
}

/** A partition with these logs, as they are now. */
export function contentsOf(logs: readonly GivenLog[], now: number): PartitionContents {
  return {
    logs: new Map(logs.map(({ broker, log }) => [broker, log])),
    source: null,
    written: () => new WrittenRecords(logs, now),
  }
}

export class SimulatedPartition {
  readonly topic: SimulatedTopic
  readonly index: number
  readonly registration: History<Registration>
  /** Logs that were given or have changed; others come from the source. */
  #logs: Map<number, ReplicaLog | null> | null
  readonly #source: LogSource | null
  readonly #makeWritten: PartitionContents['written']
  #written: WrittenRecords | null = null

  constructor(
    topic: SimulatedTopic,
    index: number,
    registration: Registration,
    { logs, source, written }: PartitionContents,
  ) {
    this.topic = topic
    this.index = index
    this.registration = new History(registration)
    this.#logs = logs
    this.#source = source
    this.#makeWritten = written
  }

  /** Every record that was written to the partition, whichever replicas hold it. */
  get written(): WrittenRecords {
    this.#written ??= this.#makeWritten(this.index)
    return this.#written
  }

  /** The log on that broker's disk, even if the broker is down. Null if the broker has no replica of the partition. */
  log(broker: number): ReplicaLog | null {
    const known = this.#logs?.get(broker)
    if (known !== undefined) return known
    return this.#source === null ? null : this.#source(this.index, broker)
  }

  /** False while every log is still as it was generated. */
  get hasOwnLogs(): boolean {
    return this.#logs !== null
  }

  setLog(broker: number, log: ReplicaLog | null): void {
    if (this.#logs === null) this.#logs = new Map()
    this.#logs.set(broker, log)
  }

  /** The broker's log, or a new empty one in `logDir` if it has none. */
  logOrEmpty(broker: number, logDir: string): ReplicaLog {
    return this.log(broker) ?? emptyLog(logDir)
  }
}

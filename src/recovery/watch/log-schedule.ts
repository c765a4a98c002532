import type { Capabilities, Cluster, LogReadProgress } from '../../kafka/cluster/cluster.js'
import { byPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { Timers } from '../../lib/clock.js'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import { errorText } from '../../lib/text/error-text.js'
import type { LogReading } from './outage.js'
import type { Tracked, Tracker } from './tracker.js'

/** Reading all logs again may take this share of the time: a sick cluster is not to be loaded. */
const READING_SHARE = 0.2

/** A log read that has ended. */
interface Arrived {
  readonly asked: readonly { readonly tracked: Tracked; readonly version: number }[]
  /** It was a repeated read of every partition. */
  readonly isOfAll: boolean
  readonly logs: readonly PartitionEvidence[]
}

export interface ScheduleSources {
  readonly cluster: Pick<Cluster, 'readReplicaLogs' | 'capabilities'>
  readonly timers: Timers
  /** How long the logs of offline partitions may take. ms */
  readonly durationMs: number
  /** All logs are read again no sooner than this after the last time. ms */
  readonly rereadMs: number
}

/**
 * Reads the logs of new and changed offline partitions at once, and all of them now and then, less often where that
 * takes long. One read at a time.
 */
export class LogSchedule {
  /** Null: no read is in progress, or one that only looks whether all is as it was. */
  reading: LogReading | null = null
  capabilities: Capabilities | null = null
  confirmedAt: Date | null = null
  /** Of the last read, one line each. */
  problems: readonly string[] = []
  /** Null: no read is in progress. */
  underWay: Promise<void> | null = null

  #arrived: Arrived | null = null
  #isAllDue = false
  #allNotBefore = 0
  #areCapabilitiesDue = true
  /** Something was not reported, and is not requested again before the next snapshot. */
  #isWaiting = false

  constructor(
    private readonly sources: ScheduleSources,
    private readonly tracker: Tracker,
    /** A broker has answered, or the read has ended. */
    private readonly onChange: () => void,
  ) {}

  /** Whether no logs of new or changed partitions are on their way to the tracker. */
  get isSettled(): boolean {
    return this.reading === null && this.#arrived === null
  }

  /** Other brokers may offer something else. */
  snapshotSeen({ haveBrokersChanged }: { readonly haveBrokersChanged: boolean }): void {
    this.#isWaiting = false
    this.#areCapabilitiesDue ||= haveBrokersChanged
  }

  /** After a full read of the cluster the logs are due too, unless it is too soon. */
  everythingRead(): void {
    this.#isAllDue ||= this.sources.timers.now() >= this.#allNotBefore
  }

  demandAll(): void {
    this.#isAllDue = true
  }

  /** Gives the tracker what has arrived. @returns whether any of it is new */
  async takeArrived(): Promise<boolean> {
    if (this.#arrived === null) return false
    const { asked, isOfAll, logs } = this.#arrived
    this.#arrived = null
    const found = byPartition(logs)
    let isNew = false
    let isComplete = true
    await eachInSlices(asked, sharedSlices, 64, ({ tracked, version }) => {
      const evidence = found.get(tracked)
      if (evidence === undefined) isComplete = false
      else if (this.tracker.takeLogs(tracked, version, evidence)) isNew = true
    })
    this.#isWaiting ||= !isComplete
    if (isOfAll && isComplete) this.confirmedAt = logs[0]?.readAt ?? this.confirmedAt
    return isNew
  }

  /** Begins a read if one is due. */
  begin(): void {
    if (this.underWay !== null || this.#arrived !== null || this.#isWaiting) return
    const { all } = this.tracker
    const changed = all.filter(({ version, readVersion }) => version !== readVersion)
    const isOfAll = this.#isAllDue
    const due = isOfAll ? all : changed
    this.#isAllDue = false
    if (due.length === 0 && !(this.#areCapabilitiesDue && all.length > 0)) return
    if (changed.length > 0) this.reading = { partitions: due.length, brokers: null }
    const asked = due.map((tracked) => ({ tracked, version: tracked.version }))
    const { timers, rereadMs } = this.sources
    const startedAt = timers.now()
    this.underWay = this.#read(due).then((logs) => {
      const now = timers.now()
      if (due.length === all.length) this.#allNotBefore = now + Math.max(rereadMs, (now - startedAt) / READING_SHARE)
      this.#isWaiting = this.problems.length > 0
      this.underWay = null
      this.reading = null
      this.#arrived = { asked, isOfAll, logs }
      this.onChange()
    })
  }

  /** Never rejects. The assessment detects whether a new leader has overtaken these logs. */
  async #read(due: readonly Tracked[]): Promise<readonly PartitionEvidence[]> {
    const { cluster, durationMs } = this.sources
    const problems: string[] = []
    const failed = (what: string) => (error: unknown) => void problems.push(`${what}: ${errorText(error)}`)
    const onProgress = (brokers: LogReadProgress): void => {
      if (this.reading === null) return
      this.reading = { ...this.reading, brokers }
      this.onChange()
    }
    const states = due.map(({ shown }) => shown.state)
    // Logs that are found unchanged come back as the same objects, and take no memory twice.
    const expected = due.flatMap(({ logs }) => logs ?? [])
    const [logs = [], capabilities] = await Promise.all([
      due.length === 0
        ? []
        : cluster
            .readReplicaLogs(states, { durationMs, history: true, expected, onProgress })
            .catch(failed('replica logs')),
      this.#areCapabilitiesDue ? cluster.capabilities().catch(failed('what the brokers offer')) : undefined,
    ])
    if (capabilities !== undefined) {
      this.capabilities = capabilities
      this.#areCapabilitiesDue = false
    }
    this.problems = problems
    return logs
  }
}

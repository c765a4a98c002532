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

/** A log read in progress. */
interface LogRead {
  /** It only looks whether all is as it was. */
  readonly onlyConfirms: boolean
  /** Never rejects. */
  readonly logs: Promise<readonly PartitionEvidence[]>
  /** Gives the tracker what has arrived. @returns whether any of it is new */
  take(logs: readonly PartitionEvidence[]): Promise<boolean>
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
 * takes long.
 */
export class LogSchedule {
  /** Null: no read is in progress, or one that only looks whether all is as it was. */
  reading: LogReading | null = null
  capabilities: Capabilities | null = null
  /** Of the last read, one line each. */
  problems: readonly string[] = []

  #isAllDue = false
  #allNotBefore = 0
  #areCapabilitiesDue = true
  /** Something was not reported, and is not requested again before the next snapshot. */
  #isWaiting = false

  constructor(
    private readonly sources: ScheduleSources,
    private readonly tracker: Tracker,
    /** A broker has answered. */
    private readonly onChange: () => void,
  ) {}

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

  /** Begins a read if one is due. */
  begin(): LogRead | null {
    if (this.#isWaiting && !this.#isAllDue) return null
    const { all } = this.tracker
    const changed = all.filter(({ version, readVersion }) => version !== readVersion)
    const isOfAll = this.#isAllDue
    const due = isOfAll ? all : changed
    this.#isAllDue = false
    if (due.length === 0 && !(this.#areCapabilitiesDue && all.length > 0)) return null
    if (changed.length > 0) this.reading = { partitions: due.length, brokers: null }
    const asked = due.map((tracked) => ({ tracked, version: tracked.version }))
    const { timers, rereadMs } = this.sources
    const startedAt = timers.now()
    if (due.length === all.length) this.#allNotBefore = Number.POSITIVE_INFINITY
    const logs = this.#read(due).finally(() => {
      const now = timers.now()
      if (due.length === all.length) this.#allNotBefore = now + Math.max(rereadMs, (now - startedAt) / READING_SHARE)
    })
    const take: LogRead['take'] = async (read) => {
      const found = byPartition(read)
      let [isNew, isComplete] = [false, true]
      await eachInSlices(asked, sharedSlices, 64, ({ tracked, version }) => {
        const evidence = found.get(tracked)
        if (evidence === undefined) isComplete = false
        else if (this.tracker.takeLogs(tracked, version, evidence)) isNew = true
      })
      this.reading = null
      this.#isWaiting = !isComplete || this.problems.length > 0
      return isNew
    }
    return { onlyConfirms: isOfAll && changed.length === 0, logs, take }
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

import type { Capabilities, Cluster } from '../../kafka/cluster/cluster.js'
import { byPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import type { Timers } from '../../lib/clock.js'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import { errorText } from '../../lib/text/error-text.js'
import type { Tracked, Tracker } from './tracker.js'

/** The largest share of the time that rereading all logs may take, to limit the load on a sick cluster. */
const READING_SHARE = 0.2

/** A log read in progress. */
interface LogRead {
  /** Whether no partition has changed, so that the read only checks that the logs are still the same. */
  readonly onlyConfirms: boolean
  /** Never rejects. */
  readonly logs: Promise<readonly PartitionEvidence[]>
  /** Passes the logs to the tracker. @returns whether any of them is new */
  take(logs: readonly PartitionEvidence[]): Promise<boolean>
}

export interface ScheduleSources {
  readonly cluster: Pick<Cluster, 'readReplicaLogs' | 'capabilities'>
  readonly timers: Timers
  /** The time limit for reading the logs of offline partitions. */
  readonly durationMs: number
  /** The shortest pause between two reads of all logs. */
  readonly rereadMs: number
}

/**
 * Decides when the logs of offline partitions are read. A new or changed partition is read at once. All of them are
 * read again from time to time, and less often if that takes long.
 */
export class LogSchedule {
  /** Whether a read is in progress, other than one that only confirms known logs. */
  isReading = false
  capabilities: Capabilities | null = null
  /** The errors of the last read, one line each. */
  problems: readonly string[] = []

  #isAllDue = false
  #allNotBefore = 0
  #areCapabilitiesDue = true
  /** Whether the last read was incomplete. The missing logs are not requested again before the next snapshot. */
  #isWaiting = false

  constructor(
    private readonly sources: ScheduleSources,
    private readonly tracker: Tracker,
  ) {}

  /** Allows a retry of missing logs. If brokers have changed, their supported APIs are read again too. */
  snapshotSeen({ haveBrokersChanged }: { readonly haveBrokersChanged: boolean }): void {
    this.#isWaiting = false
    this.#areCapabilitiesDue ||= haveBrokersChanged
  }

  /** Schedules a read of all logs after a full read of the cluster, unless the last one was too recent. */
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
    this.isReading = changed.length > 0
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
      this.isReading = false
      this.#isWaiting = !isComplete || this.problems.length > 0
      return isNew
    }
    return { onlyConfirms: isOfAll && changed.length === 0, logs, take }
  }

  /** Reads the logs, and never rejects. The assessment checks whether a leader was elected meanwhile. */
  async #read(due: readonly Tracked[]): Promise<readonly PartitionEvidence[]> {
    const { cluster, durationMs } = this.sources
    const problems: string[] = []
    const failed = (what: string) => (error: unknown) => void problems.push(`${what}: ${errorText(error)}`)
    const states = due.map(({ shown }) => shown.state)
    // Logs that are found unchanged come back as the same objects, and take no memory twice.
    const expected = due.flatMap(({ logs }) => logs ?? [])
    const [logs = [], capabilities] = await Promise.all([
      due.length === 0
        ? []
        : cluster.readReplicaLogs(states, { durationMs, history: true, expected }).catch(failed('replica logs')),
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

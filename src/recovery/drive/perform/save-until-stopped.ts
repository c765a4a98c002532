import type { Assessment } from '../../../assessment/assessment.js'
import type { Step } from '../../../assessment/steps/step.js'
import { securedRangesOf } from '../../../incident/ledger/ledger.js'
import { readReadingDanger } from '../../../kafka/cluster/failed-directories.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import type { WantedRecords } from '../../../kafka/cluster/records.js'
import { reportedLog } from '../../../kafka/cluster/replica-log.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { configuredStallMs } from '../../../kafka/config/hold-time.js'
import { allRangesOf } from '../../../kafka/replication/loss.js'
import { withoutRanges } from '../../../kafka/replication/ranges.js'
import { answeredWithin } from '../../../lib/deadline.js'
import { errorText } from '../../../lib/text/error-text.js'
import { GrowingLogs } from '../../../salvage/take/growing-logs.js'
import { sourceAsCluster } from '../../../salvage/take/source-cluster.js'
import type { StepPortsWithOptionalCluster } from '../ports/performing.js'
import { performSave } from './perform-save.js'

/** How long a stop waits for the first fetch. */
const FIRST_FETCH_MS = 2_000
/** How long a shutdown may still take once no step waits for it. In ZooKeeper mode one takes 15 s. */
const SHUTDOWN_MS = 20_000

export function stopsEmptiedLeader(step: Step): step is Step & { readonly action: { readonly kind: 'stop' } } {
  return step.action.kind === 'stop' && step.action.cause === 'leads'
}

/**
 * An emptied leader has returned with an empty log, and is stopped so that a replica with the old records can lead.
 * This class saves what it acknowledges between its last save and the end of its process. The next leader truncates
 * those records, and without access to the disk no step can read them after the stop.
 *
 * Example: broker 3 leads alone with offsets 0-374, which are saved. In ZooKeeper mode its controlled shutdown finds no
 * other leader and is retried for 15 s, during which it acknowledges 375-554.
 *
 * No step can end a copy, because neither a command's exit nor the next step shows that a broker has stopped. A copy ends
 * when its broker no longer serves the logs, when the operator interrupts the run, or with `during`.
 */
export class SavesUntilStopped {
  readonly #copies = new Map<number, LeaderCopy>()

  get isCopying(): boolean {
    return [...this.#copies.values()].some(({ isOver }) => !isOver)
  }

  /** Wraps a whole run of the driver. However the run ends, this waits for pending shutdowns, and saves every copy. */
  async during<T>(run: Promise<T>): Promise<T> {
    try {
      return await run
    } finally {
      await this.settleBefore(undefined)
      await Promise.all([...this.#copies.values()].map((copy) => copy.end()))
      this.#copies.clear()
    }
  }

  /**
   * Begins to copy the broker's new records if this step stops an emptied leader. Call it before the stop begins, and
   * while the stop is awaited. It waits for the first fetch, so that a quick stop cannot overtake the copy.
   */
  async cover(step: Step, assessment: Assessment, ports: StepPortsWithOptionalCluster): Promise<void> {
    if (!stopsEmptiedLeader(step)) return
    const { broker } = step.action
    const copy = this.#copies.get(broker) ?? new LeaderCopy(broker, step, assessment, ports)
    this.#copies.set(broker, copy)
    await copy.expectStop()
  }

  /**
   * Waits for the shutdowns that `next` does not wait for itself, since the steps after a stop depend on what was
   * saved. Returns true if records were saved, in which case the cluster must be read again.
   */
  async settleBefore(next: Step | undefined): Promise<boolean> {
    const awaited = next !== undefined && stopsEmptiedLeader(next) ? next.broker : null
    const settled = [...this.#copies].map(async ([broker, copy]) => {
      if (broker !== awaited) await copy.awaitShutdown()
      if (!copy.isOver) return false
      this.#copies.delete(broker)
      return copy.end()
    })
    return (await Promise.all(settled)).includes(true)
  }
}

/** Copies the records that one emptied leader still accepts. It begins at once, and none of its methods rejects. */
class LeaderCopy {
  /** Whether the copy has stopped fetching. Its save may still be running. */
  isOver = false
  readonly #end = new AbortController()
  readonly #firstFetch: Promise<GrowingLogs | null>
  readonly #hasSaved: Promise<boolean>
  #wasShutdownAwaited = false

  constructor(
    private readonly broker: number,
    step: Step,
    assessment: Assessment,
    private readonly ports: StepPortsWithOptionalCluster,
  ) {
    this.#firstFetch = beginCopy(broker, step, assessment, ports)
    this.#hasSaved = this.#follow()
      .then((logs) => logs !== null && saveCopy(logs, step, assessment, ports))
      .catch((error: unknown) => {
        const text = `The last records of broker ${broker} were not saved, and stay on its disk: ${errorText(error)}`
        ports.onEvent({ type: 'warning', text })
        return false
      })
  }

  /** Waits for the first fetch. The shutdown may begin only now, so `awaitShutdown` will wait for it again. */
  async expectStop(): Promise<void> {
    this.#wasShutdownAwaited = false
    await answeredWithin(FIRST_FETCH_MS, this.#firstFetch)
  }

  /**
   * Waits for the shutdown and the save. It waits only once, and not forever, since no one may have stopped the broker.
   */
  async awaitShutdown(): Promise<void> {
    if (this.isOver || this.#wasShutdownAwaited) return
    this.#wasShutdownAwaited = true
    const text = `Saving what broker ${this.broker} still accepts, in case it is shutting down.`
    this.ports.onEvent({ type: 'reading', text })
    await answeredWithin(Math.min(SHUTDOWN_MS, configuredStallMs()), this.#hasSaved)
  }

  /** Ends the copy, and resolves to whether it has saved any record. */
  end(): Promise<boolean> {
    this.#end.abort()
    return this.#hasSaved
  }

  async #follow(): Promise<GrowingLogs | null> {
    try {
      const logs = await this.#firstFetch
      if (logs !== null) await logs.follow(this.ports.clock, AbortSignal.any([this.ports.stop, this.#end.signal]))
      return logs
    } finally {
      this.isOver = true
    }
  }
}

async function beginCopy(
  broker: number,
  step: Step,
  assessment: Assessment,
  { cluster, requestTimeoutMs }: StepPortsWithOptionalCluster,
): Promise<GrowingLogs | null> {
  if (cluster === null) return null
  const starts = unsavedEndsOf(step, assessment)
  if (starts.length === 0 || (await readReadingDanger(cluster, broker)) !== null) return null
  const logs = new GrowingLogs(cluster.records, broker, starts, requestTimeoutMs)
  return (await logs.catchUp()) ? logs : null
}

async function saveCopy(
  logs: GrowingLogs,
  step: Step,
  assessment: Assessment,
  ports: StepPortsWithOptionalCluster,
): Promise<boolean> {
  const { broker } = logs
  const { snapshot, missingFolders } = assessment.reading
  const { clusterId, partitions } = snapshot
  // A step may have saved some of these records while they were being copied.
  const progress = await ports.progress.load(clusterId).catch(() => assessment.incident.progress)
  const records = step.partitions.flatMap(({ topic, partition }) => {
    const watched = findPartition(progress.partitions, { topic, partition })
    const secured = watched === undefined ? [] : securedRangesOf(watched, missingFolders)
    const ranges = withoutRanges(logs.rangesOf({ topic, partition }), secured)
    return ranges.length === 0 ? [] : { topic, partition, replicas: [{ broker, ranges }] }
  })
  if (records.length === 0) return false
  const states = records.flatMap((one) => findPartition(partitions, one) ?? [])
  const action = { kind: 'save', disk: null, records, offsets: 0, failingBrokers: [] } as const
  // No later step can fetch these records again, so neither Ctrl-C nor a rate limit may hold their save up.
  const unhindered = { ...ports, stop: new AbortController().signal, maxBytesPerSecond: null, onEvent: () => {} }
  const { text } = await performSave({ assessment, step, action }, unhindered, sourceAsCluster(clusterId, states, logs))
  ports.onEvent({ type: 'note', text: `Broker ${broker} has accepted writes since its last save. ${text}` })
  return true
}

/**
 * The offset at which the copy begins, for each partition of the step that its broker leads. It is the one after the
 * last offset that is saved or given up.
 */
function unsavedEndsOf({ broker, partitions }: Step, { reading, incident }: Assessment): WantedRecords[] {
  return partitions.flatMap(({ topic, partition }) => {
    const evidence = reading.logs.get(partitionName({ topic, partition }))
    const log = reportedLog(evidence?.replicas.find((replica) => replica.broker === broker))
    const watched = findPartition(incident.progress.partitions, { topic, partition })
    if (log === undefined || watched === undefined || evidence?.state.leader !== broker) return []
    const last = withoutRanges(allRangesOf(log), securedRangesOf(watched, reading.missingFolders)).at(-1)
    return { topic, partition, offset: last?.to === log.logEndOffset - 1 ? last.from : log.logEndOffset }
  })
}

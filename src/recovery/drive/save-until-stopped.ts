import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { securedRangesOf } from '../../incident/ledger.js'
import { readReadingDanger } from '../../kafka/cluster/failed-directories.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { WantedRecords } from '../../kafka/cluster/records.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { allRangesOf } from '../../kafka/replication/loss.js'
import { withoutRanges } from '../../kafka/replication/ranges.js'
import { answeredWithin } from '../../lib/deadline.js'
import { errorText } from '../../lib/text/error-text.js'
import { GrowingLogs } from '../../salvage/take/growing-logs.js'
import { sourceAsCluster } from '../../salvage/take/source-cluster.js'
import { performSave } from './perform-save.js'
import type { StepPortsWithOptionalCluster } from './performing.js'

/** How long a stop waits for the first fetch. */
const FIRST_FETCH_MS = 2_000

/**
 * Saves what an emptied leader acknowledges between its last save and the end of its process. The next leader truncates
 * those records, and without access to the disk no step can read them after the stop.
 *
 * Example: broker 3 leads alone with offsets 0-374, which are saved. In ZooKeeper mode its controlled shutdown finds no
 * other leader and is retried for 15 s, during which it acknowledges 375-554.
 */
export class SaveUntilStopped {
  readonly #end = new AbortController()
  readonly #firstFetch: Promise<GrowingLogs | null>
  readonly #isSaved: Promise<boolean>

  /** Begins at once. It does nothing for a step that stops no emptied leader. */
  constructor(
    readonly step: Step,
    assessment: Assessment,
    ports: StepPortsWithOptionalCluster,
  ) {
    this.#firstFetch = beginCopy(step, assessment, ports)
    this.#isSaved = this.#firstFetch
      .then(async (logs) => {
        await logs?.follow(ports.clock, this.#end.signal)
        return logs !== null && saveCopy(logs, step, assessment, ports)
      })
      .catch((error: unknown) => {
        const text = `The last records of broker ${step.broker} were not saved, and stay on its disk: ${errorText(error)}`
        ports.onEvent({ type: 'warning', text })
        return false
      })
  }

  /** Resolves once the broker has answered, so that a quick stop cannot overtake the copy. Never rejects. */
  async begun(): Promise<void> {
    await answeredWithin(FIRST_FETCH_MS, this.#firstFetch).catch(() => {})
  }

  /** Resolves to whether it has saved any record, which outdates the last assessment. Never rejects. */
  end(): Promise<boolean> {
    this.#end.abort()
    return this.#isSaved
  }
}

async function beginCopy(
  step: Step,
  assessment: Assessment,
  { cluster, requestTimeoutMs }: StepPortsWithOptionalCluster,
): Promise<GrowingLogs | null> {
  const { action } = step
  if (action.kind !== 'stop' || action.cause !== 'leads' || cluster === null) return null
  const starts = unsavedEndsOf(step, assessment)
  if (starts.length === 0 || (await readReadingDanger(cluster, action.broker)) !== null) return null
  const logs = new GrowingLogs(cluster.records, action.broker, starts, requestTimeoutMs)
  return (await logs.catchUp()) ? logs : null
}

async function saveCopy(
  logs: GrowingLogs,
  step: Step,
  assessment: Assessment,
  ports: StepPortsWithOptionalCluster,
): Promise<boolean> {
  const { broker } = logs
  const records = step.partitions.flatMap(({ topic, partition }) => {
    const ranges = logs.rangesOf({ topic, partition })
    return ranges.length === 0 ? [] : { topic, partition, replicas: [{ broker, ranges }] }
  })
  if (records.length === 0) return false
  const { clusterId, partitions } = assessment.reading.snapshot
  const states = records.flatMap((one) => findPartition(partitions, one) ?? [])
  const action = { kind: 'save', disk: null, records, offsets: 0, failingBrokers: [] } as const
  // No later step can fetch these records again, so neither Ctrl-C nor a rate limit may hold their save up.
  const unhindered = { ...ports, stop: new AbortController().signal, maxBytesPerSecond: null, onEvent: () => {} }
  const { text } = await performSave({ assessment, step, action }, unhindered, sourceAsCluster(clusterId, states, logs))
  ports.onEvent({ type: 'note', text: `Broker ${broker} has accepted writes since its last save. ${text}` })
  return true
}

/** For each partition of the step that its broker leads, the offset behind the last one that is saved or given up. */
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

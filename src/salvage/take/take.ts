import { readStatesAlone } from '../../election/apply/reading.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { readingDanger } from '../../kafka/cluster/failed-directories.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { type OffsetRange, withoutRanges } from '../../kafka/replication/ranges.js'
import type { Clock } from '../../lib/clock.js'
import { unlessStopped } from '../../lib/deadline.js'
import { delayBeforeRetry, SAVE_RETRIES } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import type { SalvageEvent, TakeReport } from '../events.js'
import { SalvageFolderError } from '../folder/folder-error.js'
import type { SalvageFolder } from '../folder/salvage-folder.js'
import { type MissingRecords, notInFiles, type SalvagedFile } from '../manifest.js'
import { estimatedBytes } from './expected-salvage.js'
import { LogSaver } from './log-saver.js'
import type { LogSource } from './log-source.js'
import { type PartitionLoss, PartitionSalvage } from './partition-salvage.js'
import { BrokerReader } from './read-broker.js'
import { type LogBounds, ReadingLog } from './reading-log.js'

/** The cluster operations that a save needs. None of them writes. */
export type ClusterToSave = Pick<Cluster, 'directories' | 'readPartitions' | 'readReplicaLogs' | 'topicConfigs'> & {
  readonly records: LogSource
}

/** The part of a plan that a save needs. */
export interface PlanToSave {
  readonly clusterId: string
  /** Null if the partitions come from an election's report instead of a plan. */
  readonly planId: string | null
  readonly partitions: readonly PartitionLoss[]
}

export interface TakeOptions {
  /** The rate limit for each broker, or null for none. */
  readonly maxBytesPerSecond: number | null
  readonly requestTimeoutMs: number
  /** Reading stops this long after the start. Null means no limit. */
  readonly timeLimitMs: number | null
  readonly stop: AbortSignal | null
  /** Brokers with a failed log directory that the operator has agreed to read anyway. */
  readonly acceptedBrokers: ReadonlySet<number>
}

/** Maximum total size of the responses in memory. */
const MAX_BUFFERED_BYTES = 64 * 1024 * 1024
/** Maximum size of one response. */
const MAX_RESPONSE_BYTES = 8 * 1024 * 1024
/** The interval between writes of the manifest. A killed take has to repeat about this much work. */
const MANIFEST_EVERY_MS = 5000
const PROGRESS_EVERY_MS = 200

/** A take is one run that saves the records which a plan would truncate. */
export class Take {
  private readonly partitions: readonly PartitionSalvage[]
  /** What earlier takes have saved or missed in this folder, outside the scope of this take. */
  private readonly others: SalvageFolder['earlier']
  private readonly clusterId: string
  private readonly startedMs: number
  private readonly progress = { partitions: 0, bytes: 0 }
  private failure: SalvageFolderError | null = null
  /** When the next write of the manifest is due, on the monotonic clock. */
  private nextManifest: number
  private nextProgress = 0
  /** For each broker that was checked, why reading it is dangerous, or null if it is safe. */
  private readonly dangers = new Map<number, string | null>()

  constructor(
    private readonly cluster: ClusterToSave,
    plan: PlanToSave,
    private readonly folder: SalvageFolder,
    private readonly clock: Clock,
    private readonly options: TakeOptions,
    private readonly emit: (event: SalvageEvent) => void,
  ) {
    const kept = new Map<string, SalvagedFile[]>()
    for (const file of folder.earlier.files) {
      kept.set(partitionName(file), [...(kept.get(partitionName(file)) ?? []), file])
    }
    this.partitions = plan.partitions.map(
      (planned) => new PartitionSalvage(planned, kept.get(partitionName(planned)) ?? []),
    )
    const taken = new Set(plan.partitions.map(partitionName))
    this.others = {
      files: folder.earlier.files.filter((file) => !taken.has(partitionName(file))),
      missing: stillMissing(folder, this.partitions, plan.planId === null),
    }
    this.clusterId = plan.clusterId
    this.startedMs = clock.monotonicMs()
    this.nextManifest = this.startedMs + MANIFEST_EVERY_MS
  }

  /** @throws SalvageFolderError */
  async run(): Promise<TakeReport> {
    const toSave = this.partitions.filter(({ isSaved }) => !isSaved)
    const bytes = estimatedBytes(toSave)
    this.emit({ type: 'started', partitions: toSave.length, bytes })
    await this.folder.checkRoom(bytes ?? 0, 0)
    await this.writeManifest()
    await this.stopChangedTopics(toSave)
    const topics = [...new Set(toSave.map(({ planned }) => planned.topic))]
    // If the user may not read a topic's configuration, gaps in its log are attributed to compaction.
    const configs = await this.retrying(() => this.cluster.topicConfigs(topics)).catch(() => null)
    const isGapless = (topic: string) => configs && configs.get(topic)?.cleanupPolicy === 'delete'
    while (this.stopReason() === null) {
      const logs = this.logsToRead(isGapless)
      if (logs.size === 0) break
      await Promise.all([...logs].map(([broker, some]) => this.readFrom(broker, some, logs.size)))
    }
    if (this.failure !== null) {
      // Keep what was saved, if there is still room to write the manifest.
      this.failure.isSavedPartKept = await this.folder.finish(...this.manifest).then(
        () => true,
        () => false,
      )
      throw this.failure
    }
    const [files, missing] = this.manifest
    await this.folder.finish(files, missing)
    this.emit({ type: 'progress', ...this.progress })
    const partitions = this.partitions.map(({ report }) => report)
    for (const salvaged of partitions) if (salvaged.incomplete !== null) this.emit({ type: 'partition', salvaged })
    return {
      folder: this.folder.path,
      failingBrokers: [...this.dangers]
        .flatMap(([broker, danger]) => (danger === null ? [] : broker))
        .sort((a, b) => a - b),
      partitions,
      unsaved: this.partitions.flatMap(({ unsaved }) => unsaved),
      files,
      durationMs: Math.round(this.clock.monotonicMs() - this.startedMs),
    }
  }

  /**
   * Stops the partitions whose topic was deleted or recreated since the plan. A new topic of the same name may have the
   * same offsets and epochs, so reading alone would not notice.
   * @throws ClusterLostError
   */
  private async stopChangedTopics(partitions: readonly PartitionSalvage[]): Promise<void> {
    if (partitions.length === 0) return
    const named = partitions.map(({ planned: { topic, partition } }) => ({ topic, partition }))
    const states = await this.unlessStopped(
      readStatesAlone(this.cluster, named, this.clusterId, this.clock, SAVE_RETRIES),
    )
    if (states === null) return
    for (const partition of partitions) {
      const state = states.get(partitionName(partition.planned))
      if (state === undefined) partition.stop('the cluster no longer has this partition, or does not show it')
      else if (!sameTopic(partition.planned, state.topicId)) {
        partition.stop('the topic was deleted and created again since the plan was made')
      }
    }
  }

  /** The logs that still have to be read, grouped by broker. */
  private logsToRead(
    isGapless: (topic: string) => boolean | null,
  ): ReadonlyMap<number, ReadonlyMap<ReadingLog, PartitionSalvage>> {
    const logs = new Map<number, Map<ReadingLog, PartitionSalvage>>()
    for (const partition of this.partitions) {
      for (const wanted of partition.wanted) {
        const { planned } = partition
        const saver = new LogSaver(this.folder.path, planned, wanted)
        const log = new ReadingLog(planned, wanted, saver, isGapless(planned.topic))
        const some = logs.get(wanted.broker)
        if (some === undefined) logs.set(wanted.broker, new Map([[log, partition]]))
        else some.set(log, partition)
      }
    }
    return logs
  }

  /** Reads these logs of a broker, or notes why it cannot. It never rejects: a fatal error is stored in `failure`. */
  private async readFrom(
    broker: number,
    logs: ReadonlyMap<ReadingLog, PartitionSalvage>,
    brokers: number,
  ): Promise<void> {
    // After a stop `danger` is null. The reader then fetches nothing, and gives the stop as each log's reason.
    const danger = await this.retrying(() => this.dangerOf(broker)).catch(
      (error: unknown) => `broker ${broker}: ${errorText(error)}`,
    )
    for (const [log, partition] of logs) {
      if (danger === null) partition.add(log)
      else partition.leaveOut(broker, danger)
    }
    if (danger !== null) return
    const reader = new BrokerReader(this.cluster.records, broker, [...logs.keys()], {
      clock: this.clock,
      retry: SAVE_RETRIES,
      maxBytes: Math.min(MAX_RESPONSE_BYTES, Math.floor(MAX_BUFFERED_BYTES / 2 / brokers)),
      timeoutMs: this.options.requestTimeoutMs,
      maxBytesPerSecond: this.options.maxBytesPerSecond,
      stopReason: () => this.stopReason(),
      unlessStopped: (answer) => this.unlessStopped(answer),
      boundsOf: (log) => this.unlessStopped(this.boundsOf(broker, logs.get(log))),
      onSaved: (bytes) => this.saved(bytes),
      onFinished: (log) => this.finished(logs.get(log)),
    })
    await reader.run().catch((error: unknown) => {
      this.failure ??= error instanceof SalvageFolderError ? error : this.folder.failure(error)
    })
  }

  /**
   * Returns why a broker must not be read, in one line, or null if it is safe. Rejects if the broker does not answer,
   * which is no sign of a failed disk.
   */
  private async dangerOf(broker: number): Promise<string | null> {
    if (this.options.acceptedBrokers.has(broker)) return null
    const known = this.dangers.get(broker)
    if (known !== undefined) return known
    const dirs = await this.cluster.directories(broker)
    if (dirs.kind === 'error') throw new Error(`its log directories are not known: ${dirs.text}`)
    const danger = readingDanger(broker, dirs)
    this.dangers.set(broker, danger)
    return danger
  }

  /** Retries `ask`, and finally rejects with its last error. Returns null if the take was stopped. */
  private async retrying<T>(ask: () => Promise<T>): Promise<T | null> {
    for (let failures = 1; this.stopReason() === null; failures += 1) {
      try {
        return await this.unlessStopped(ask())
      } catch (error) {
        if (failures > SAVE_RETRIES.retries) throw error
        await this.unlessStopped(this.clock.sleep(delayBeforeRetry(SAVE_RETRIES, failures)))
      }
    }
    return null
  }

  /** Resolves to null as soon as the take is stopped, so that a hanging broker or host cannot delay a stop. */
  private unlessStopped<T>(answer: Promise<T>): Promise<T | null> {
    return this.options.stop === null ? answer : unlessStopped(answer, this.options.stop)
  }

  private stopReason(): string | null {
    const { stop, timeLimitMs } = this.options
    if (this.failure !== null) return errorText(this.failure)
    if (stop?.aborted) return 'stopped: save the same plan again to go on'
    const late = timeLimitMs !== null && this.clock.monotonicMs() - this.startedMs >= timeLimitMs
    return late ? `the time limit of ${timeLimitMs} ms was reached: save the same plan again to go on` : null
  }

  private async boundsOf(broker: number, partition: PartitionSalvage | undefined): Promise<LogBounds | null> {
    if (partition === undefined || this.options.stop?.aborted === true) return null
    const state = { ...partition.planned.evidence.state, replicas: [broker] }
    const options = { durationMs: this.options.requestTimeoutMs, history: false }
    const [evidence] = await this.cluster.readReplicaLogs([state], options)
    return reportedLog(evidence?.replicas[0]) ?? null
  }

  private async saved(bytes: number): Promise<void> {
    this.progress.bytes += bytes
    const now = this.clock.monotonicMs()
    if (now >= this.nextProgress) {
      this.nextProgress = now + PROGRESS_EVERY_MS
      this.emit({ type: 'progress', ...this.progress })
    }
    await this.folder.checkRoom(0, this.progress.bytes)
    if (now >= this.nextManifest) {
      this.nextManifest = Number.POSITIVE_INFINITY
      await this.writeManifest()
      // A large manifest is slow to write, so it is written less often and most of the time goes into reading.
      const took = this.clock.monotonicMs() - now
      this.nextManifest = now + Math.max(MANIFEST_EVERY_MS, 20 * took)
    }
  }

  private finished(partition: PartitionSalvage | undefined): void {
    if (partition?.isSaved !== true) return
    this.progress.partitions += 1
    const salvaged = partition.report
    if (salvaged.incomplete === null) this.emit({ type: 'partition', salvaged })
  }

  private writeManifest(): Promise<void> {
    return this.folder.write(...this.manifest)
  }

  private get manifest(): [readonly SalvagedFile[], readonly MissingRecords[]] {
    const files = this.partitions.flatMap((partition) => partition.files)
    return [
      [...this.others.files, ...files],
      [...notInFiles(this.others.missing, files), ...this.partitions.flatMap(({ missing }) => missing)],
    ]
  }
}

/**
 * Returns the records that earlier takes were missing, except those that this take will save or report itself, and
 * those that its plan no longer truncates. Records that the replica has lost in the meantime stay missing.
 */
function stillMissing(
  folder: SalvageFolder,
  partitions: readonly PartitionSalvage[],
  isFromDisks: boolean,
): MissingRecords[] {
  const byName = new Map(partitions.map((partition) => [partitionName(partition.planned), partition]))
  return folder.earlier.missing.flatMap((missing) => {
    const partition = byName.get(partitionName(missing))
    const retaken = partition?.served.find(({ broker }) => broker === missing.broker)?.ranges
    if (partition === undefined || retaken === undefined) return missing
    const settled = ({ epoch }: OffsetRange): readonly OffsetRange[] => {
      // The `*.old` files are deleted once nothing is missing, so only the very same records may take their place.
      if (folder.hasOldFiles(missing)) return retaken
      // On a disk, the epoch of unreadable offsets may have been a guess, so only the offsets are compared.
      if (isFromDisks) return retaken.map((range) => ({ ...range, epoch }))
      // Whatever the replica still holds is either retaken, or survives the election.
      const log = reportedLog(partition.planned.evidence.replicas.find(({ broker }) => broker === missing.broker))
      return log === undefined ? retaken : [...retaken, ...rangesOf(log)]
    }
    const ranges = missing.ranges.flatMap((range) => withoutRanges([range], settled(range)))
    return ranges.length === 0 ? [] : { ...missing, ranges }
  })
}

import { allMark, onlyOnDisks, servedLosses } from '../../assessment/plan/loss-summary.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { mayHoldUnseen } from '../../kafka/cluster/replica-log.js'
import type { ReplicaLoss } from '../../kafka/replication/loss.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import { ascendingPart, commonRanges, withoutRanges } from '../../kafka/replication/ranges.js'
import { addTo } from '../../lib/groups.js'
import { brokerList, count, offsetsText } from '../../lib/text/wording.js'
import type { SalvagedPartition, UnsavedReplica } from '../events.js'
import { type MissingRecords, NOT_READ_YET, type SalvagedFile } from '../manifest.js'
import { NO_RECORDS, sumOf } from './counted-batches.js'
import type { SavedRecords } from './log-saver.js'
import type { ReadingLog } from './reading-log.js'
import { type WantedLog, wantedLogs } from './wanted-logs.js'

const NONE: ReadonlySet<number> = new Set()

/** The part of a planned partition that a salvage needs. */
export interface PartitionLoss extends Pick<PlannedPartition, 'topic' | 'topicId' | 'partition' | 'loss' | 'evidence'> {
  /** Mounted logs whose end is damaged: they may have held more than `loss` names. */
  readonly unknownEnds?: readonly Pick<MissingRecords, 'broker' | 'reason'>[]
}

/**
 * Tracks which of the records that an election truncates in one partition are saved, by this run (a take) or an earlier
 * one. Each offset is read from one replica, and from another that holds it if the first one fails.
 */
export class PartitionSalvage {
  /** The logs that this take reads. Each knows its files, and the offsets that it could not supply. */
  private readonly logs: ReadingLog[] = []
  /** Replicas that are not read, each with the reason. */
  private readonly leftOut = new Map<number, string>()
  private stopped: string | null = null
  /** The losses of the replicas that a take can read. The rest of the loss is on the disks of stopped brokers. */
  readonly served: readonly ReplicaLoss[]

  constructor(
    readonly planned: PartitionLoss,
    private readonly kept: readonly SavedRecords[],
  ) {
    this.served = servedLosses(planned)
  }

  /** The logs to read next. A replica that has failed in this take is replaced by another with the same records. */
  get wanted(): readonly WantedLog[] {
    if (this.contradiction !== null) return []
    const failed = this.logs.filter(({ hasFailed }) => hasFailed).map(({ wanted }) => wanted.broker)
    const untried = this.served.map((replica) => {
      const tried = this.logs.flatMap(({ wanted }) => (wanted.broker === replica.broker ? wanted.ranges : []))
      return { ...replica, ranges: withoutRanges(replica.ranges, tried) }
    })
    const logs = this.notSaved(new Set([...this.leftOut.keys(), ...failed]), untried)
    // Diverged copies on one broker's disks can overlap. The next round reads the ranges that are dropped here.
    return logs.map((log) => ({ ...log, ranges: ascendingPart(log.ranges) }))
  }

  get isSaved(): boolean {
    return this.notSaved(NONE).length === 0
  }

  add(log: ReadingLog): void {
    this.logs.push(log)
  }

  /** Stops reading the partition, because it is no longer the one that the plan describes. */
  stop(reason: string): void {
    this.stopped = reason
  }

  leaveOut(broker: number, reason: string): void {
    this.leftOut.set(broker, reason)
  }

  get missing(): readonly MissingRecords[] {
    const { topic, topicId, partition, unknownEnds = [] } = this.planned
    const beyond = unknownEnds.map(({ broker, reason }) => ({ topic, topicId, partition, broker, ranges: [], reason }))
    return [...this.missingRanges, ...beyond]
  }

  private get missingRanges(): readonly MissingRecords[] {
    const { topic, topicId, partition } = this.planned
    const { contradiction, faults } = this
    return this.notSaved(NONE).map(({ broker, alsoOn, ranges }) => {
      const reasons =
        contradiction === null ? [broker, ...alsoOn].flatMap((one) => faults.get(one) ?? []) : [contradiction]
      const reason = reasons.length === 0 ? NOT_READ_YET : [...new Set(reasons)].join('; ')
      return { topic, topicId, partition, broker, ranges, reason }
    })
  }

  get unsaved(): readonly UnsavedReplica[] {
    const { topic, partition } = this.planned
    return this.served
      .flatMap((replica) => this.notSaved(NONE, [replica]))
      .map(({ broker, ranges }) => {
        const logs = this.logs.filter(({ wanted }) => wanted.broker === broker)
        const found = (kind: 'damaged' | 'deleted') =>
          commonRanges(
            ranges,
            logs.flatMap((log) => log[kind]),
          )
        const [damaged, deleted] = [found('damaged'), found('deleted')]
        return { topic, partition, broker, damaged, deleted, unread: withoutRanges(ranges, damaged.concat(deleted)) }
      })
  }

  get files(): readonly SalvagedFile[] {
    const reasons = Map.groupBy(this.missing, ({ broker }) => broker)
    return this.saved.map((file) => {
      const reason =
        reasons
          .get(file.broker)
          ?.map((missing) => missing.reason)
          .join('; ') ?? null
      return { ...file, complete: reason === null, reason }
    })
  }

  get report(): SalvagedPartition {
    const { topic, partition, loss, evidence } = this.planned
    const { missingRanges: missing, saved } = this
    const lost = distinctOffsets(loss.perReplica.flatMap(({ ranges }) => ranges))
    const onDisks = onlyOnDisks(this.planned).map(({ broker }) => broker)
    const notSaved = distinctOffsets(missing.flatMap(({ ranges }) => ranges))
    return {
      topic,
      partition,
      lost,
      ...allMark(loss),
      saved: distinctOffsets(this.served.flatMap(({ ranges }) => ranges)) - notSaved,
      ...saved.reduce(sumOf, NO_RECORDS),
      bytes: saved.reduce((sum, { bytes }) => sum + bytes, 0),
      notRead: evidence.replicas.filter(mayHoldUnseen).map(({ broker }) => broker),
      ...(onDisks.length === 0 ? {} : { onDisks }),
      incomplete: this.incomplete(missing, notSaved),
    }
  }

  private get saved(): readonly SavedRecords[] {
    return [...this.kept, ...this.logs.flatMap(({ files }) => files)]
  }

  /**
   * Why the plan no longer fits the partition, or null. If one replica holds other records than planned, the plan may
   * be wrong about the other replicas too, so none is read any further.
   */
  private get contradiction(): string | null {
    return this.stopped ?? this.logs.find(({ contradicts }) => contradicts)?.fault ?? null
  }

  private get faults(): ReadonlyMap<number, readonly string[]> {
    const faults = new Map([...this.leftOut].map(([broker, reason]) => [broker, [reason]]))
    for (const { fault, wanted } of this.logs) if (fault !== null) addTo(faults, wanted.broker, fault)
    return faults
  }

  private notSaved(unreadable: ReadonlySet<number>, perReplica = this.served): readonly WantedLog[] {
    const held = [...this.kept, ...this.logs.map(({ wanted, saved }) => ({ broker: wanted.broker, ranges: saved }))]
    return wantedLogs(perReplica, held, unreadable, this.planned.partition)
  }

  private incomplete(missing: readonly MissingRecords[], offsets: number): string | null {
    const [first] = missing
    const unknown = this.served.filter((replica) => replica.offsets === null)
    const parts = [
      ...(first === undefined
        ? []
        : [
            `${offsetsText(offsets)} of ${count(distinctOffsets(this.served.flatMap(({ ranges }) => ranges)))} not saved: ${[...new Set(missing.map(({ reason }) => reason))].join('; ')}`,
          ]),
      ...(this.planned.unknownEnds ?? []).map(({ reason }) => reason),
      ...(unknown.length === 0
        ? []
        : [
            `what ${brokerList(unknown.map(({ broker }) => broker))} may lose is not known exactly (records without leader epochs), so it cannot be saved`,
          ]),
    ]
    return parts.length === 0 ? null : parts.join('; ')
  }
}

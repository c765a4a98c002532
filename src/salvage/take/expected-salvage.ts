import { servedLosses } from '../../assessment/plan/loss-summary.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { PartitionSalvage } from './partition-salvage.js'
import { wantedLogs } from './wanted-logs.js'

/** What a salvage of these partitions will hold, as far as it is known before. */
export interface ExpectedSalvage {
  /** Offsets that running brokers lose; each counted once, however many replicas hold it. */
  readonly offsets: number
  /** Replicas that are cut, ascending. */
  readonly brokers: readonly number[]
  /** Estimated from the sizes of the logs that are read; null: some size is unknown. */
  readonly bytes: number | null
  /** What no broker holds that is read; null: nothing. */
  readonly notSaved: NotSaved | null
}

interface NotSaved {
  /** Of those that are cut. */
  readonly offsets: number
  /** Brokers that are not read, and hold all of them together: as few as possible, ascending. */
  readonly brokers: readonly number[]
  /** One line for each of these brokers: why it is not read. */
  readonly reasons: readonly string[]
}

/** Brokers that a salvage does not read, each with the reason in one line (readingDanger). */
export type ReadingDangers = ReadonlyMap<number, string>

const NO_DANGERS: ReadingDangers = new Map()
const READABLE: ReadonlySet<number> = new Set()

/** Whether electing these cuts something that can be saved, or may. What only unavailable replicas hold cannot be. */
export function cutsRecords(partitions: readonly PlannedPartition[]): boolean {
  return partitions.some((planned) => servedLosses(planned).some(({ offsets }) => offsets !== 0))
}

/** Brokers that hold what electing these cuts, ascending: a salvage may read each of them. */
export function cutBrokers(partitions: readonly PlannedPartition[]): number[] {
  const cut = partitions.flatMap((planned) => servedLosses(planned).filter(({ ranges }) => ranges.length > 0))
  return [...new Set(cut.map(({ broker }) => broker))].sort((a, b) => a - b)
}

export function expectedSalvage(
  partitions: readonly PlannedPartition[],
  dangers: ReadingDangers = NO_DANGERS,
): ExpectedSalvage {
  const salvages = partitions.map((planned) => {
    const salvage = new PartitionSalvage(planned, [])
    for (const [broker, reason] of dangers) salvage.leaveOut(broker, reason)
    return salvage
  })
  return {
    offsets: partitions.reduce(
      (sum, planned) => sum + distinctOffsets(servedLosses(planned).flatMap(({ ranges }) => ranges)),
      0,
    ),
    brokers: cutBrokers(partitions),
    bytes: estimatedBytes(salvages),
    notSaved: dangers.size === 0 ? null : notSavedOf(salvages, dangers),
  }
}

/** What another replica holds, too, is read from that one. */
function notSavedOf(salvages: readonly PartitionSalvage[], dangers: ReadingDangers): NotSaved | null {
  let offsets = 0
  const holders = new Set<number>()
  for (const { planned, served, wanted } of salvages) {
    const missing = wantedLogs(served, wanted, READABLE, planned.partition)
    offsets += distinctOffsets(missing.flatMap(({ ranges }) => ranges))
    for (const { broker } of missing) holders.add(broker)
  }
  if (offsets === 0) return null
  const brokers = [...holders].sort((a, b) => a - b)
  return { offsets, brokers, reasons: brokers.flatMap((broker) => dangers.get(broker) ?? []) }
}

/** About how much is to be read, by each log's size and the share of its offsets that is wanted; null: some size is unknown. */
export function estimatedBytes(partitions: readonly Pick<PartitionSalvage, 'planned' | 'wanted'>[]): number | null {
  let bytes = 0
  for (const { planned, wanted } of partitions) {
    for (const { broker, ranges } of wanted) {
      const log = reportedLog(planned.evidence.replicas.find((replica) => replica.broker === broker))
      if (log === undefined || log.sizeBytes === null) return null
      bytes += (log.sizeBytes * offsetsIn(ranges)) / Math.max(1, log.logEndOffset - log.logStartOffset)
    }
  }
  return Math.ceil(bytes)
}

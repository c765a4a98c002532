import { servedLosses } from '../../assessment/plan/loss-summary.js'
import type { PlannedPartition } from '../../assessment/plan/plan.js'
import { reportedLog } from '../../kafka/cluster/replica-log.js'
import { distinctOffsets } from '../../kafka/replication/loss.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { PartitionSalvage } from './partition-salvage.js'
import { wantedLogs } from './wanted-logs.js'

/** A forecast of a salvage, which saves the records that an election would truncate from the running replicas. */
export interface ExpectedSalvage {
  /** The number of offsets that running brokers lose. An offset counts once, however many replicas hold it. */
  readonly offsets: number
  /** The brokers whose replicas are truncated, in ascending order. */
  readonly brokers: readonly number[]
  /** An estimate from the sizes of the logs to be read. Null if a size is unknown. */
  readonly bytes: number | null
  /** The records that only unreadable brokers hold, or null if there are none. */
  readonly notSaved: NotSaved | null
}

interface NotSaved {
  /** The number of truncated offsets that will not be saved. */
  readonly offsets: number
  /** As few unreadable brokers as together hold all those offsets, in ascending order. */
  readonly brokers: readonly number[]
  /** For each of these brokers, one line that says why it is not read. */
  readonly reasons: readonly string[]
}

/** The brokers that a salvage does not read, each with a one-line reason from readingDanger(). */
export type ReadingDangers = ReadonlyMap<number, string>

const NO_DANGERS: ReadingDangers = new Map()
const NONE_UNREADABLE: ReadonlySet<number> = new Set()

/** Whether electing these partitions may truncate records that can be saved, which needs a running replica. */
export function cutsRecords(partitions: readonly PlannedPartition[]): boolean {
  return partitions.some((planned) => servedLosses(planned).some(({ offsets }) => offsets !== 0))
}

/** The brokers whose records this election truncates, in ascending order. A salvage may read any of them. */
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

/** Finds the records that cannot be saved. A record is saved if any readable replica holds it. */
function notSavedOf(salvages: readonly PartitionSalvage[], dangers: ReadingDangers): NotSaved | null {
  let offsets = 0
  const holders = new Set<number>()
  for (const { planned, served, wanted } of salvages) {
    const missing = wantedLogs(served, wanted, NONE_UNREADABLE, planned.partition)
    offsets += distinctOffsets(missing.flatMap(({ ranges }) => ranges))
    for (const { broker } of missing) holders.add(broker)
  }
  if (offsets === 0) return null
  const brokers = [...holders].sort((a, b) => a - b)
  return { offsets, brokers, reasons: brokers.flatMap((broker) => dangers.get(broker) ?? []) }
}

/** Estimates the bytes to read from each log's size and the wanted share of its offsets. Null if a size is unknown. */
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

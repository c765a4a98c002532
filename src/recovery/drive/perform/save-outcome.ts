import { partitionsText } from '../../../assessment/steps/words.js'
import type { IncidentEvent, PartitionRanges } from '../../../incident/state/event.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { offsetsIn, withoutRanges } from '../../../kafka/replication/ranges.js'
import { offsetRangesText } from '../../../kafka/replication/ranges-text.js'
import { counted } from '../../../lib/text/wording.js'
import type { TakeReport } from '../../../salvage/events.js'
import type { StepOutcome } from '../ports/operator.js'
import type { StepJob } from '../ports/performing.js'
import { mergeRangesByPartition } from './record-salvage.js'

interface FinishedSave {
  readonly report: TakeReport
  /** Problems that `report` does not cover, such as a log that could not be opened. One line each. */
  readonly problems: readonly string[]
  readonly isStopped: boolean
  readonly at: Date
}

/** Maximum ranges of a partition that one note names. */
const NAMED_RANGES = 10

/**
 * Builds the outcome of a save step. An offset is given up only if the operator confirmed a step that named it as
 * damaged, and this save has found it damaged again on every replica. Offsets that retention has deleted in the
 * meantime are no longer at risk on that replica. All other missing offsets still have to be saved.
 */
export function saveOutcome(
  { step, action }: StepJob<'save'>,
  { report, problems, isStopped, at }: FinishedSave,
): StepOutcome {
  const unread = unreadOffsets(action, report)
  const unreadOf = new Map(unread.map((one) => [partitionName(one), one.ranges]))
  const replicas = report.unsaved
    .map(({ topic, partition, broker, damaged }) => ({ topic, partition, broker, ranges: damaged }))
    .filter(hasRanges)
  const damaged = mergeRangesByPartition(replicas)
    .map((one) => ({ ...one, ranges: withoutRanges(one.ranges, unreadOf.get(partitionName(one)) ?? []) }))
    .filter(hasRanges)
  const deleted = mergeRangesByPartition(report.unsaved.map((one) => ({ ...one, ranges: one.deleted }))).filter(
    hasRanges,
  )
  const isGivenUp = damaged.length > 0 && action.isDamaged === true && !isStopped
  const events: IncidentEvent[] = []
  if (replicas.length > 0) events.push({ type: 'damageFound', replicas, at })
  if (isGivenUp) events.push({ type: 'recordsGivenUp', partitions: damaged, at })
  const records = report.partitions.reduce((sum, partition) => sum + partition.records, 0)
  const parts = [
    `Saved ${counted(records, 'record')} to ${report.folder}`,
    ...amountText(isGivenUp ? 'gave up' : 'found', 'damaged offset', damaged),
    ...amountText('the broker had already deleted', 'offset', deleted),
    ...amountText(isStopped ? 'stopped before' : 'could not read', 'offset', unread),
  ]
  const retry = `What was not read is not given up: run the step again to save it. To go on without it, run "recover --step ${step.id} --skip --accept salvageIncomplete".`
  return {
    isDone: unread.length === 0 && (damaged.length === 0 || isGivenUp),
    text: `${parts.join('; ')}.`,
    notes: [
      ...(unread.length === 0 ? [] : [retry, ...problems]),
      ...report.partitions.flatMap((one) =>
        one.incomplete === null ? [] : `${partitionName(one)}: ${one.incomplete}`,
      ),
      ...unread.map((one) => `${partitionName(one)}: still to save: ${offsetRangesText(one.ranges, NAMED_RANGES)}`),
    ],
    events,
  }
}

/** The offsets that the save has not read. They include those of partitions in which no log could be opened. */
function unreadOffsets({ records }: StepJob<'save'>['action'], { partitions, unsaved }: TakeReport): PartitionRanges[] {
  const taken = new Set(partitions.filter(({ onDisks }) => onDisks === undefined).map(partitionName))
  return mergeRangesByPartition([
    ...unsaved.map((replica) => ({ ...replica, ranges: replica.unread })),
    ...records
      .filter((wanted) => !taken.has(partitionName(wanted)))
      .flatMap((wanted) => wanted.replicas.map(({ ranges }) => ({ ...wanted, ranges }))),
  ]).filter(hasRanges)
}

function hasRanges({ ranges }: PartitionRanges): boolean {
  return ranges.length > 0
}

function amountText(verb: string, noun: string, partitions: readonly PartitionRanges[]): string[] {
  const offsets = offsetsIn(partitions.flatMap(({ ranges }) => ranges))
  return offsets === 0 ? [] : [`${verb} ${counted(offsets, noun)} of ${partitionsText(partitions)}`]
}

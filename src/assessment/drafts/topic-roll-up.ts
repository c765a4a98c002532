import { groupByTopic } from '../../kafka/cluster/snapshot.js'
import type { DecisionGroup, LossSum } from '../../recovery/diagnosis/decision-groups.js'
import type { DiagnosedPartition } from '../../recovery/diagnosis/diagnosed-partition.js'
import { allInMark } from '../plan/loss-summary.js'
import { isPlanned } from '../plan/plan.js'
import type { DraftChoice } from './draft.js'
import { plannedByHand } from './loss-with-choices.js'

/** A topic's partitions in one group. */
export interface TopicRollUp {
  readonly topic: string
  /** In the group's order. */
  readonly partitions: readonly DiagnosedPartition[]
  /** Of those that are planned; null where the group has none, or none of these is. */
  readonly loss: LossSum | null
}

/** A group by topic; topics in the order in which the first partition of each stands in it. */
export function rollUpByTopic(group: Pick<DecisionGroup, 'partitions' | 'loss'>): TopicRollUp[] {
  return [...groupByTopic(group.partitions)].map(([topic, partitions]) => ({
    topic,
    partitions,
    loss: group.loss === null || !partitions.some(isPlannedPartition) ? null : lossOver(partitions),
  }))
}

/**
 * What electing these as planned would lose; partitions that are not planned count for nothing. `choiceOf`: what was chosen by hand counts with
 * its own loss.
 */
export function lossOver(
  partitions: Iterable<DiagnosedPartition>,
  choiceOf: (partition: DiagnosedPartition) => DraftChoice | undefined = () => undefined,
): LossSum {
  let atLeast = 0
  let allIn = 0
  let open = false
  for (const partition of partitions) {
    const choice = choiceOf(partition)
    const planned = choice === undefined ? partition.decided : plannedByHand(choice)
    if (planned === null || !isPlanned(planned)) continue
    atLeast += planned.loss.atLeast
    if (planned.loss.all) allIn += 1
    open ||= planned.loss.known === null
  }
  return { atLeast, open, ...allInMark(allIn) }
}

function isPlannedPartition({ decided }: DiagnosedPartition): boolean {
  return decided !== null && isPlanned(decided)
}

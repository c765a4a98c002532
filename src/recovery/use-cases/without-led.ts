import { byTopicPartition, sameTopic } from '../../cluster/snapshot.js'
import { findPartition } from '../diagnosis/diagnosis.js'
import type { RecoveryPlan, SkippedPartition } from '../planning/plan.js'
import { skippedAsLed } from '../planning/plan-partition.js'
import type { PlannedRecovery } from './plan-recovery.js'

/**
 * A saved plan without what has a leader by now: that is skipped as `hasLeader`, so that nothing which is counted, lost or asked for is about it. A topic that
 * was created again stays as planned: it is another one, and found to be stale.
 */
export function withoutLed<Planned extends PlannedRecovery>(planned: Planned): Planned {
  const { plan, snapshot } = planned
  const led: SkippedPartition[] = []
  const isLed = (one: RecoveryPlan['partitions'][number] | SkippedPartition, chosenByHand: number | undefined) => {
    const state = findPartition(snapshot.partitions, one)
    const before = one.evidence?.state
    if (state === undefined || state.leader === null || before === undefined) return false
    if (!sameTopic(before, state.topicId)) return false
    const choice = chosenByHand === undefined ? undefined : ({ designatedLeader: chosenByHand, by: 'hand' } as const)
    led.push({ ...skippedAsLed(state, state.leader, choice), evidence: one.evidence, ranking: one.ranking })
    return true
  }
  const partitions = plan.partitions.filter((one) => !isLed(one, one.byHand ? one.designatedLeader : undefined))
  const skipped = plan.skipped.filter((one) => !isLed(one, one.chosenByHand))
  return led.length === 0
    ? planned
    : { ...planned, plan: { ...plan, partitions, skipped: [...skipped, ...led].sort(byTopicPartition) } }
}

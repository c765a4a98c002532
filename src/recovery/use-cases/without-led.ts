import type { PlannedPartition, SkippedPartition } from '../../assessment/plan/plan.js'
import { skippedAsLed } from '../../assessment/plan/plan-partition.js'
import { ledWithoutLoss, otherLeaderText } from '../../election/apply/other-leaders.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { byTopicPartition, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import type { PlannedRecovery } from './plan-recovery.js'

/**
 * A saved plan without what has a leader by now: that is skipped as `hasLeader`, so that nothing which is counted, lost or asked for is about it. A topic that
 * was created again stays as planned: it is another one, and found to be stale.
 * @param durationMs how long the logs of unplanned leaders may take
 */
export async function withoutLed<Planned extends PlannedRecovery>(
  cluster: Pick<Cluster, 'readReplicaLogs'>,
  planned: Planned,
  durationMs: number,
): Promise<Planned> {
  const { plan, snapshot } = planned
  const ledState = (one: PlannedPartition | SkippedPartition) => {
    const state = findPartition(snapshot.partitions, one)
    if (state === undefined || state.leader === null || one.evidence === null) return null
    return sameTopic(one.evidence.state, state.topicId) ? { ...state, leader: state.leader } : null
  }
  const doubts = plan.partitions.flatMap((one) => {
    const state = ledState(one)
    return state === null || one.byHand || state.leader === one.designatedLeader ? [] : [{ planned: one, state }]
  })
  const harmless = await ledWithoutLoss(cluster, doubts, durationMs)
  const wrong = new Map(doubts.map(({ planned: one }) => [partitionName(one), one]))
  for (const name of harmless) wrong.delete(name)
  const led: SkippedPartition[] = []
  const isLed = (one: PlannedPartition | SkippedPartition, chosenByHand: number | undefined) => {
    const state = ledState(one)
    if (state === null) return false
    const choice = chosenByHand === undefined ? undefined : ({ designatedLeader: chosenByHand, by: 'hand' } as const)
    const missed = wrong.get(partitionName(one))
    led.push({
      ...skippedAsLed(state, state.leader, choice),
      ...(missed && { insteadOf: missed.designatedLeader, reason: otherLeaderText(state.leader, missed) }),
      evidence: one.evidence,
      ranking: one.ranking,
    })
    return true
  }
  const partitions = plan.partitions.filter((one) => !isLed(one, one.byHand ? one.designatedLeader : undefined))
  const skipped = plan.skipped.filter((one) => !isLed(one, one.chosenByHand))
  return led.length === 0
    ? planned
    : { ...planned, plan: { ...plan, partitions, skipped: [...skipped, ...led].sort(byTopicPartition) } }
}

import { randomUUID } from 'node:crypto'
import type { Plan, PlannedPartition, SkippedPartition } from '../../assessment/plan/plan.js'
import { skippedAsLed } from '../../assessment/plan/plan-partition.js'
import { type Selection, selectPartitions } from '../../assessment/plan/select-partitions.js'
import { type Planned, type PlanRequest, planOf } from '../../assessment/plan-of.js'
import { refuseOtherCluster, savedPlanOf } from '../../assessment/saved-plan.js'
import { ledWithoutLoss, otherLeaderText } from '../../election/apply/other-leaders.js'
import { type Cluster, takeSnapshot } from '../../kafka/cluster/cluster.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { byTopicPartition, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import type { ClusterToRead, IncidentPorts } from './ports.js'
import { type ReadOptions, readAssessment } from './read-assessment.js'

export type PlanningOptions = PlanRequest & Pick<ReadOptions, 'durationMs' | 'onProgress'>

/** Assesses the cluster, and plans the election of the selected partitions. It does not write to the cluster. */
export async function readPlan(
  cluster: ClusterToRead,
  ports: IncidentPorts,
  selection: Selection,
  options: PlanningOptions,
): Promise<Planned> {
  const [snapshot, capabilities] = await Promise.all([takeSnapshot(cluster, true), cluster.capabilities()])
  const { durationMs, onProgress, readLed } = options
  const assessment = await readAssessment(cluster, ports, {
    durationMs,
    snapshot,
    capabilities,
    needsMoves: true,
    alsoRead: (read) => (readLed === true ? selectPartitions(selection, read).found : []),
    ...(onProgress && { onProgress }),
  })
  return planOf(assessment, capabilities, selection, options, randomUUID())
}

/** Assesses a saved plan against the present logs, which may have changed. @throws RefusedError for another cluster */
export async function readSavedPlan(
  cluster: ClusterToRead,
  ports: IncidentPorts,
  saved: Plan,
  { durationMs, method, accepted }: Pick<PlanningOptions, 'durationMs' | 'method' | 'accepted'>,
): Promise<Planned> {
  const [snapshot, capabilities] = await Promise.all([takeSnapshot(cluster, true), cluster.capabilities()])
  refuseOtherCluster(saved, snapshot)
  const expected = saved.partitions.map(({ evidence }) => evidence)
  const assessment = await readAssessment(cluster, ports, { durationMs, snapshot, capabilities, expected })
  return savedPlanOf(saved, assessment, capabilities, { method, accepted })
}

/**
 * Moves the partitions that have a leader by now to the skipped ones of a saved plan, so that they count in no loss and
 * need no confirmation. A topic that was deleted and created again stays in the plan, and is later found to be stale.
 * @param durationMs the time limit for reading the logs of leaders other than the planned ones
 */
export async function withoutOnlinePartitions(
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

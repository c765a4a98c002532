import { assess, rankedEvidenceOf } from '../../../src/assessment/assessment.js'
import { makePlan } from '../../../src/assessment/plan/make-plan.js'
import type { Plan } from '../../../src/assessment/plan/plan.js'
import { planPartition } from '../../../src/assessment/plan/plan-partition.js'
import { wordedBy } from '../../../src/assessment/plan-of.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import type { Reading } from '../../../src/incident/state/reading.js'
import type { PartitionEvidence } from '../../../src/kafka/cluster/replica-log.js'
import { byTopicPartition, partitionName } from '../../../src/kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../../src/kafka/replication/planning-context.js'
import { assessedLogsOf, type Outage } from '../../../src/recovery/watch/outage.js'
import { UNCLEAN_OFF } from '../../console/steps-on.js'

/** What a watcher would show of a cluster with these logs, no alarm and no incident record. */
export function outageOf(
  evidences: readonly PartitionEvidence[],
  planning: PlanningContext,
  differing: Partial<Outage> = {},
): Outage {
  const readAt = new Date(0)
  const states = evidences.map(({ state }) => state).sort(byTopicPartition)
  const topicConfigs = new Map([...states.map(({ topic }) => [topic, UNCLEAN_OFF] as const), ...planning.topicConfigs])
  const reading: Reading = {
    snapshot: {
      clusterId: 'here',
      simulated: false,
      controller: null,
      readAt,
      brokers: [...planning.brokers].map(([id, state]) => ({
        id,
        state,
        host: `kafka-${id}.eu`,
        port: 9092,
        rack: null,
        error: null,
      })),
      partitions: states,
      internalTopics: planning.internalTopics,
      logDirs: [],
      topicConfigs,
      quorum: null,
      problems: [],
    },
    isLive: true,
    logs: new Map(evidences.map((evidence) => [partitionName(evidence.state), evidence])),
    alarms: [],
    doubts: [],
    planning: { ...planning, topicConfigs },
    moveTargets: new Map(),
    ordersLeft: [],
    hasUnfinishedJournal: false,
    missingFolders: new Set(),
  }
  const assessment = assess(reading, { remembered: NOTHING_REMEMBERED, progress: NO_PROGRESS })
  const since = { kind: 'before', at: readAt } as const
  const partitions = assessment.verdicts.all.map(({ topic, partition, state }) => ({ topic, partition, state, since }))
  return { clusterId: 'here', partitions, assessment, alarms: [], isReading: false, problems: [], ...differing }
}

/** The logs that the console shows of each offline partition. Undefined for one that is not assessed yet. */
export function shownLogsOf({ partitions, assessment }: Outage): (PartitionEvidence | undefined)[] {
  return partitions.map(({ state }) => assessedLogsOf(state, assessment))
}

/** The election of the best replicas, from what the watcher shows. */
export function planOfAll(
  { partitions, assessment, clusterId }: Outage,
  made: Partial<Parameters<typeof makePlan>[0]> = {},
): Plan {
  const { planning } = assessment!.reading
  const decided = partitions.flatMap((one) =>
    assessedLogsOf(one.state, assessment) === undefined
      ? []
      : planPartition(rankedEvidenceOf(assessment!, one)!, planning),
  )
  const plan = makePlan({
    clusterId,
    decided,
    context: planning,
    planId: 'p',
    now: new Date(0),
    ...made,
  })
  return { ...plan, partitions: plan.partitions.map(wordedBy(assessment!)) }
}

/** The names of the partitions, by the kind of their verdict. */
export function inGroups({ partitions, assessment }: Outage): Record<string, string[]> {
  const groups = Map.groupBy(
    partitions,
    (one) => (assessedLogsOf(one.state, assessment) && assessment?.verdicts.of(one)?.kind) ?? 'reading',
  )
  return Object.fromEntries([...groups].map(([id, own]) => [id, own.map(partitionName)]))
}

import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import type { ShownLoss } from '../lib/text/wording.js'
import { type Assessment, assessing } from './assessment.js'
import { truncationOf } from './dry-run.js'
import { chooseLeader, chooseLeaders, emptyDraft, forget } from './plan/draft.js'
import { summedLoss } from './plan/loss-summary.js'
import type { PlannedPartition } from './plan/plan.js'
import type { Verdict } from './steps/verdicts.js'

/** The option of electing one broker for the selected offline partitions. */
export interface LeaderOption {
  readonly broker: number
  /** The plans of the partitions that this broker can lead. */
  readonly plans: readonly PlannedPartition[]
  /** What the steps truncate in those partitions if this broker is chosen. */
  readonly loss: ShownLoss
  readonly refused: readonly (TopicPartition & { readonly reason: string })[]
}

export interface LeaderOptions {
  /** What the steps do without any choice by hand, and what that truncates. */
  readonly recommended: { readonly verdicts: readonly Verdict[]; readonly loss: ShownLoss | null }
  /** One option for each broker that has a replica of any of the partitions, sorted by broker id. */
  readonly brokers: readonly LeaderOption[]
}

/** Computes what each choice of leader would truncate, as a dry run counts it. It yields where the caller can pause. */
export function* leaderOptions(
  assessment: Assessment,
  partitions: readonly TopicPartition[],
): Generator<void, LeaderOptions> {
  const { reading, incident, choices } = assessment
  const draft = forget({ clusterId: reading.snapshot.clusterId, entries: choices.entries }, partitions)
  const isChosen = partitions.some((one) => choices.entries.has(partitionName(one)))
  const unchosen = isChosen ? yield* assessing(reading, incident, draft) : assessment
  const verdicts = partitions.flatMap((one) => unchosen.verdicts.of(one) ?? [])
  const brokers: LeaderOption[] = []
  for (const broker of [...new Set(verdicts.flatMap(({ state }) => state.replicas))].sort((a, b) => a - b)) {
    const plans: PlannedPartition[] = []
    const refused: LeaderOption['refused'][number][] = []
    for (const { topic, partition, evidence } of verdicts) {
      const one = evidence && chooseLeader(emptyDraft(draft.clusterId), evidence, broker, assessment.reading.planning)
      if (one?.kind === 'draft') plans.push(one.planned)
      else refused.push({ topic, partition, reason: one?.reason ?? 'its logs have not been read' })
      yield
    }
    const chosen = plans.length === 0 ? unchosen : yield* assessing(reading, incident, chooseLeaders(draft, plans))
    brokers.push({ broker, plans, refused, loss: summedLoss(yield* lossesOf(chosen, plans)) })
  }
  const losses = yield* lossesOf(unchosen, verdicts)
  const loss = losses.every((one) => one.loss === null) ? null : summedLoss(losses)
  return { recommended: { verdicts, loss }, brokers }
}

function* lossesOf(assessment: Assessment, partitions: readonly TopicPartition[]) {
  const losses: { readonly loss: ShownLoss | null }[] = []
  for (const partition of partitions) {
    losses.push({ loss: truncationOf(assessment, partition) })
    yield
  }
  return losses
}

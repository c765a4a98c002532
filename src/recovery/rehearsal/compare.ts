import type { Plan, PlannedPartition } from '../../assessment/plan/plan.js'
import type { PartitionOutcome, RecoveryReport } from '../../election/apply/outcome.js'
import { sameOrder } from '../../election/apply/restore-guard.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import {
  byTopicPartition,
  knownLeader,
  type PartitionState,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { brokerList, count, offsetsText } from '../../lib/text/wording.js'

/** What came out otherwise than the plan predicts. */
export type Difference =
  | { readonly of: 'leader'; readonly predicted: number; readonly rehearsed: number | null }
  /** Offsets. */
  | { readonly of: 'loss'; readonly predicted: number; readonly rehearsed: number }
  /** The order of the replicas is not as before the election. */
  | { readonly of: 'assignment'; readonly predicted: readonly number[]; readonly rehearsed: readonly number[] }

export interface RehearsedPartition extends TopicPartition {
  /** After the election on the copy. Null: no leader. */
  readonly leader: number | null
  readonly isr: readonly number[]
  readonly differences: readonly Difference[]
}

/** Each planned partition as it is on the copy after the election, beside what the plan says. Pure. */
export function compareWithPlan(
  { partitions }: Pick<Plan, 'partitions'>,
  { outcome }: Pick<RecoveryReport, 'outcome'>,
  after: readonly PartitionState[],
): RehearsedPartition[] {
  const outcomes = new PartitionMap<PartitionOutcome>()
  for (const one of outcome) outcomes.set(one, one)
  const states = new PartitionMap<PartitionState>()
  for (const state of after) states.set(state, state)
  return [...partitions].sort(byTopicPartition).map((planned) => {
    const state = states.get(planned)
    return {
      topic: planned.topic,
      partition: planned.partition,
      leader: state === undefined ? null : knownLeader(state.leader),
      isr: state?.isr ?? [],
      differences: differencesOf(planned, outcomes.get(planned), state),
    }
  })
}

function differencesOf(
  { designatedLeader, loss, evidence }: PlannedPartition,
  outcome: PartitionOutcome | undefined,
  state: PartitionState | undefined,
): Difference[] {
  const leader = state === undefined ? null : knownLeader(state.leader)
  const measured = outcome?.loss.measured ?? null
  const before = evidence.state.replicas
  return [
    ...(leader === designatedLeader ? [] : [{ of: 'leader', predicted: designatedLeader, rehearsed: leader } as const]),
    ...(measured === null || measured === loss.atLeast
      ? []
      : [{ of: 'loss', predicted: loss.atLeast, rehearsed: measured } as const]),
    ...(state === undefined || sameOrder(state.replicas, before)
      ? []
      : [{ of: 'assignment', predicted: before, rehearsed: state.replicas } as const]),
  ]
}

/** One clause, for both front ends: "the plan elects broker 2, the rehearsal broker 3". */
export function differenceText(difference: Difference): string {
  switch (difference.of) {
    case 'leader': {
      const { predicted, rehearsed } = difference
      const instead = rehearsed === null ? 'no broker' : brokerList([rehearsed])
      return `the plan elects ${brokerList([predicted])}, the rehearsal ${instead}`
    }
    case 'loss':
      return `the plan loses at least ${offsetsText(difference.predicted)}, the rehearsal ${count(difference.rehearsed)}`
    case 'assignment':
      return `the assignment is ${difference.predicted.join(', ')} in the plan, and ${difference.rehearsed.join(', ')} after the rehearsal`
  }
}

import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type ClusterSnapshot, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { takeOut } from '../plan/draft.js'
import { selectPartitions } from '../plan/select-partitions.js'
import type { OperatorChoices } from './choices.js'
import type { RecoveryAdvice, Step } from './step.js'

/**
 * Narrows a recovery to the steps that bring some partitions online, with all that has to precede them. These are the
 * partitions in `choices.selection`, or else the offline ones that the operator wants first (`choices.isFirst`). If
 * there are neither, it returns all steps.
 *
 * The other offline partitions are left out of the elections, unless a selected one cannot come online without them.
 * Example: orders-0 waits for broker 1, which has an empty log of audit-0 and would lead it. Broker 1 may start only
 * after audit-0 has another leader, so the steps are worked out again with every election.
 */
export function* adviseSelectedSteps(
  advise: (choices: OperatorChoices) => Generator<void, RecoveryAdvice>,
  snapshot: ClusterSnapshot,
  choices: OperatorChoices,
): Generator<void, RecoveryAdvice> {
  const { selection, isFirst } = choices
  const wanted = selection
    ? selectPartitions(selection, snapshot).found
    : isFirst
      ? snapshot.partitions.filter(isFirst)
      : []
  const selected = wanted.filter(({ leader }) => leader === null)
  if (selection === undefined && selected.length === 0) return yield* advise(choices)
  const others = snapshot.partitions.filter((state) => state.leader === null && !findPartition(selected, state))
  const { entries } = takeOut({ clusterId: snapshot.clusterId, entries: choices.entries }, others)
  const alone = yield* advise({ ...choices, entries })
  const advice = upToLastLeader(alone, selected) ?? orWhole(yield* advise(choices), selected)
  return selection === undefined ? { cutShort: 'lastStep', ...advice } : advice
}

/** If no step gives a selected partition its leader, all steps stay, because one of them says why. */
function orWhole(advice: RecoveryAdvice, selected: readonly PartitionState[]): RecoveryAdvice {
  return upToLastLeader(advice, selected) ?? advice
}

/** The steps up to the one that gives the last selected partition a leader. Null if one of them stays offline. */
function upToLastLeader({ done, steps }: RecoveryAdvice, selected: readonly PartitionState[]): RecoveryAdvice | null {
  const offline = new Set(selected.map(partitionName))
  const needed: Step[] = []
  for (const step of steps) {
    if (offline.size === 0) break
    needed.push(step)
    for (const { recovers, state } of step.effects) if (recovers) offline.delete(partitionName(state))
  }
  return offline.size === 0 ? { done, steps: needed } : null
}

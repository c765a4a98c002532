import { type Comparison, comparePartition } from '../../../assessment/comparison/comparison.js'
import { historyOf } from '../../../assessment/comparison/replica-history.js'
import { checkStarts, type StartCheck } from '../../../assessment/comparison/starts.js'
import { plannedByHand } from '../../../assessment/plan/draft.js'
import { mayHold } from '../../../assessment/steps/partition.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import type { PartitionState, TopicPartition } from '../../../kafka/cluster/snapshot.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { lastOf } from '../../app/list-screen.js'
import type { ConsoleData } from '../../model/console-data.js'

/** What is known of the partition that is compared. */
export type Compared =
  | {
      readonly kind: 'comparison'
      readonly partition: OfflinePartition
      readonly comparison: Comparison
      readonly starts: readonly StartCheck[]
    }
  /** Without a leader, its logs not read yet. */
  | { readonly kind: 'reading'; readonly partition: OfflinePartition }
  | { readonly kind: 'notOffline'; readonly state: PartitionState }
  /** Not in the cluster, or not shown to this user; or nothing was read yet. */
  | { readonly kind: 'unknown' }

/** The last dash parts topic and partition. */
function parsePartitionName(name: string): TopicPartition | null {
  const dash = name.lastIndexOf('-')
  const partition = Number(name.slice(dash + 1))
  return dash > 0 && Number.isInteger(partition) ? { topic: name.slice(0, dash), partition } : null
}

const remembered = lastOf<Compared>()

export function comparedPartition({ outage, watched, draft }: ConsoleData, name: string): Compared {
  const wanted = parsePartitionName(name)
  if (outage === null || wanted === null) return { kind: 'unknown' }
  const partition = findPartition(outage.partitions, wanted)
  if (partition === undefined) {
    const state = findPartition(watched.snapshot?.partitions ?? [], wanted)
    return state === undefined ? { kind: 'unknown' } : { kind: 'notOffline', state }
  }
  const { evidence, overridesRank, best } = partition
  const { assessment } = outage
  if (evidence === null || assessment === null) return { kind: 'reading', partition }
  const drafted = plannedByHand(draft?.entries.get(name)?.choice)?.designatedLeader
  const assessed = assessment.verdicts.of(partition)?.choice
  // The steps do not follow a choice that was made for other logs.
  const byHand = assessed?.kind === 'outdated' && assessed.broker === drafted ? undefined : drafted
  const choice = byHand ?? (overridesRank ? best?.broker : undefined)
  const history = historyOf(watched.snapshot, partition)
  const make = (): Compared[] => {
    const { view, verdicts } = assessment
    const lost = (verdicts.of(partition)?.replicas ?? [])
      .filter((replica) => !mayHold(replica))
      .map(({ broker }) => broker)
    const options = { brokers: view.snapshot.brokers, history, lost, ...(choice === undefined ? {} : { choice }) }
    const comparison = comparePartition(evidence, outage.planning ?? view.planning, options)
    return [{ kind: 'comparison', partition, comparison, starts: checkStarts(assessment, partition) }]
  }
  return remembered([partition, assessment, choice, history], make)[0] ?? { kind: 'unknown' }
}

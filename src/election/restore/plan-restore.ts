import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Clock } from '../../lib/clock.js'
import { chunks } from '../../lib/groups.js'
import { electionRetries } from '../../lib/retry.js'
import type { OrderLeft } from '../apply/outcome.js'
import { MAX_BATCH, type OrdersOfCluster } from '../apply/ports.js'
import { readStates } from '../apply/reading.js'
import { judgeRestore, reassignmentJson } from '../apply/restore-guard.js'
import type { FoundJournal } from '../journal/found.js'
import type { RestoreOptions, RestoreReport } from './restore.js'
import { restorableJournalsOf } from './restore-journals.js'

export interface RestorePreview extends Pick<RestoreReport, 'inPlace' | 'left' | 'gone'> {
  /** The partitions whose order would be restored, with their present and original orders. */
  readonly toRestore: readonly (TopicPartition & {
    readonly present: readonly number[]
    readonly original: readonly number[]
  })[]
  /** One line each about damage, journals of other clusters, and writers whose process cannot be checked. */
  readonly notes: readonly string[]
}

/** What `restoreReplicaOrder` would do, by what the cluster shows now. Writes nothing. Throws ClusterLostError. */
export async function planRestore(
  cluster: OrdersOfCluster,
  journals: readonly FoundJournal[],
  clock: Clock,
  options: RestoreOptions,
): Promise<RestorePreview> {
  const toRestore: RestorePreview['toRestore'][number][] = []
  const inPlace: TopicPartition[] = []
  const left: OrderLeft[] = []
  const gone: RestorePreview['gone'][number][] = []
  const { usable, notes } = restorableJournalsOf(journals, options.clusterId)
  /**
   * Each partition's order once the journals of later runs are restored. Null if a later run's order cannot be
   * restored, which also blocks all earlier ones.
   */
  const after = new Map<string, readonly number[] | null>()
  for (const order of usable.flatMap(({ orders }) => [...chunks(orders, MAX_BATCH)])) {
    const reading = await readStates(cluster, order, options.clusterId, clock, electionRetries(options.attempts))
    for (const one of order) {
      const { topic, partition, original } = one
      const name = partitionName(one)
      const restored = after.get(name)
      if (restored === null) continue
      const read = reading.states.get(name)
      if (read === undefined) {
        after.set(name, null)
        const missing = reading.missing.get(name)
        const reason = missing?.text ?? 'its state was not reported'
        if (missing?.code === 'unknownTopic' || missing?.code === 'unknownPartition')
          gone.push({ topic, partition, reason })
        else left.push({ topic, partition, reason, stands: true, reassignmentJson: null })
        continue
      }
      const context = { brokers: reading.brokers, topicConfigs: options.topicConfigs }
      const state = { ...read, replicas: restored ?? read.replicas }
      const verdict = judgeRestore(one, state, context, reading.reassigning.get(name))
      if (verdict.kind === 'original') inPlace.push({ topic, partition })
      else if (verdict.kind === 'gone') gone.push({ topic, partition, reason: verdict.reason })
      else if (verdict.kind === 'ours') {
        toRestore.push({ topic, partition, present: state.replicas, original })
        after.set(name, original)
      } else {
        const stands = verdict.standing === 'ours'
        const json = verdict.byHand ? reassignmentJson([one]) : null
        left.push({ topic, partition, reason: verdict.reason, stands, reassignmentJson: json })
        if (stands) after.set(name, null)
      }
    }
  }
  return { toRestore, inPlace, left, gone, notes }
}

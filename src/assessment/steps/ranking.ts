import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { eligibleLogs } from '../../kafka/replication/rank.js'
import { electOrWaitCostsOf } from './outlook.js'
import { type Partition, replicasBestFirst } from './partition.js'
import type { World } from './world.js'

/**
 * The logs of an offline partition, with the order in which the steps would elect them. Every command and screen ranks
 * this evidence, so they all name the same leader. It is the given object if the rule of KIP-1275 gives that order too.
 *
 * Example: broker 1 has 1,200 records of epoch 0, and the emptied broker 2 has 4 of epoch 5. The KIP prefers the newer
 * epoch, which would truncate all 1,200. The steps prefer broker 1.
 */
export function withRecoveryOrder(world: World, partition: Partition, evidence: PartitionEvidence): PartitionEvidence {
  const byLogs = eligibleLogs(evidence, world.reading.planning).map(({ broker }) => broker)
  if (byLogs.length < 2 || partition.state.leader !== null) return evidence
  const running = partition.replicas.filter(({ broker }) => byLogs.includes(broker))
  const byOrigin = replicasBestFirst(partition.state, running).map(({ broker }) => broker)
  const { cheapest } = electOrWaitCostsOf(world, partition)
  const brokers = byOrigin.toSorted((a, b) => Number(b === cheapest) - Number(a === cheapest))
  if (brokers.every((broker, place) => broker === byLogs[place])) return evidence
  return { ...evidence, recoveryOrder: { brokers, reason: brokers[0] === byOrigin[0] ? 'emptied' : 'lessHarm' } }
}

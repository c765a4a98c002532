import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { isAsGood, rankOrder } from '../../kafka/replication/rank.js'
import { electOrWaitCostsOf } from './outlook.js'
import { canLead, type Partition, standingOf } from './partition.js'
import type { World } from './world.js'

/**
 * The logs of an offline partition, with their standing: what the steps rank by before the epoch and the end offset.
 * Logs that were `emptied` rank lower, and the `leastHarmful` ones, whose election loses the least, rank first. Every
 * command and screen ranks this evidence, so they all name the same leader. It is the given object if there is nothing
 * to add.
 *
 * Example: broker 1 has 1,200 records of epoch 0, and the emptied broker 2 has 4 of epoch 5. KIP-1275 prefers the newer
 * epoch, which would truncate all 1,200. The steps prefer broker 1.
 */
export function withStanding(world: World, partition: Partition, evidence: PartitionEvidence): PartitionEvidence {
  const { state, replicas } = partition
  const running = replicas.filter(canLead).filter(({ access }) => access === 'live')
  if (running.length < 2 || state.leader !== null) return evidence
  const standing = standingOf(running)
  const facts = { state, standing }
  const { cheapest } = electOrWaitCostsOf(world, partition)
  const chosen = running.find(({ broker }) => broker === cheapest)
  const order = rankOrder(facts, 'rank')
  if (chosen === undefined || running.every(({ log }) => order(chosen.log, log) <= 0))
    return standing.emptied.length === 0 ? evidence : { ...evidence, standing }
  const leastHarmful = running
    .filter(
      (other) =>
        other === chosen ||
        (order(chosen.log, other.log) < 0 &&
          other.isSuspect === chosen.isSuspect &&
          isAsGood(chosen.log, other.log, facts, 'rank')),
    )
    .map(({ broker }) => broker)
  return { ...evidence, standing: { ...standing, leastHarmful } }
}

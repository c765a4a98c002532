import { hasNoMoreToMount } from '../../incident/disks/mounts.js'
import { forbidsTruncation, safetyOf } from '../../incident/ledger/record-safety.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { recordsAtStakeOn } from './at-stake.js'
import { nextStepTowardsStop } from './broker-rules.js'
import { brokersToStop } from './check-start.js'
import { isOnlyDamage } from './damaged-records.js'
import { mountQuestion } from './disk-rules.js'
import { runningBrokersWithFailedLogDirs } from './path.js'
import type { ProposedStep } from './step.js'
import { stepKey } from './step-key.js'
import { outageOfStop } from './stop-outage.js'
import type { World } from './world.js'

/** Whether a step gives up the logs of a disk, or the damaged offsets that are left of a save. */
export function givesUpRecords(world: World, { action }: ProposedStep): boolean {
  return action.kind === 'giveUp' || (action.kind === 'save' && isOnlyDamage(world, action.records))
}

/**
 * Returns the step, unless it gives up records that another step could still make readable. That one is returned instead:
 * the stop of a broker whose failed directory may hold them, or the question where such a disk is mounted.
 *
 * Example: /data/b of the running broker 1 has failed with offsets 541-714, and broker 3 was elected without them. The
 * disk cannot be unmounted or repaired while broker 1 runs. So that broker is stopped, and its disk is asked for again.
 * Only if there is still no path are the records given up.
 */
export function withGivingUpLast(world: World, step: ProposedStep): ProposedStep {
  // A protective stop cannot wait, because Kafka may truncate whole logs at any moment.
  if (!givesUpRecords(world, step) || brokersToStop(world).size > 0) return step
  const { action } = step
  const owner = action.kind === 'giveUp' ? action.broker : null
  const holders = holdersOutOfReach(world, step.partitions)
  // Giving up one disk leaves the copies on the others guarded, so those are not worth a further outage. Damaged
  // offsets are given up on every replica.
  const isWorthStopping = (id: number): boolean =>
    holders.has(id) && (owner === null || outageOfStop(world, id, false).offline.length === 0)
  const running = runningBrokersWithFailedLogDirs(world).map(({ id }) => id)
  const toStop = running.find((id) => id === owner) ?? running.find(isWorthStopping)
  if (toStop !== undefined) return nextStepTowardsStop(world, toStop, 'repair', [])
  const questions = [...holders].flatMap(([broker, partitions]) => {
    const host = world.hosts.get(broker)
    return host === undefined || hasNoMoreToMount(host) ? [] : mountQuestion(broker, partitions)
  })
  return questions.find((question) => !world.settled.has(stepKey(question.action))) ?? step
}

/** The brokers that may have unsaved records of these partitions on a disk that is not readable here. */
function holdersOutOfReach(world: World, partitions: readonly TopicPartition[]): Map<number, TopicPartition[]> {
  const wanted = new PartitionMap<true>()
  for (const partition of partitions) wanted.set(partition, true)
  const holders = new Map<number, TopicPartition[]>()
  for (const partition of world.partitions.filter(({ state }) => wanted.get(state))) {
    for (const replica of partition.replicas) {
      const { broker, access, source } = replica
      if (access !== 'away' || source !== null || world.hosts.get(broker)?.isAssumedRead) continue
      if (forbidsTruncation(safetyOf(recordsAtStakeOn(world, partition, replica))))
        addTo(holders, broker, partition.state)
    }
  }
  return holders
}

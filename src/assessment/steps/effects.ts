import { hasBegunAgain } from '../../incident/losses/total-losses.js'
import { seemsUnwritten } from '../../incident/origin/log-origin.js'
import { findPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import { knownLeader } from '../../kafka/cluster/snapshot.js'
import { rangesLackedBy } from '../../kafka/replication/log-ranges.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { sharedLosses } from '../../kafka/replication/unknown-losses.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { rangesOnlyInReplacedLog, recordsAtStakeOn } from './at-stake.js'
import { heldLogsOf } from './cost.js'
import { type Partition, type Replica, replicaOnBroker } from './partition.js'
import type { ProposedStep, Step, StepEffect } from './step.js'
import { brokersWithUnknownLoss, unknownLossOn } from './unknown-loss.js'
import type { World } from './world.js'

/**
 * What a step does to each partition that it affects: the leader that it gets, the offsets that other logs were seen
 * with (`held`) and that this leader lacks, and the brokers whose loss is unknown. The dry run adds these effects up.
 * `world` is the state before the step, and `next` that after it.
 *
 * Example: broker 2 is elected with offsets 0-12. Broker 3 has 0-14, and the last leader, broker 1, is unread. Then
 * `lacked` is 13-14, and `unknownOn` names broker 1.
 */
export function effectsOf(
  { action, partitions }: ProposedStep,
  world: World,
  next: World,
  earlier: readonly Step[],
): StepEffect[] {
  const named = new PartitionMap<number>()
  for (const [index, partition] of partitions.entries()) named.set(partition, index)
  const effects = world.partitions.map((before, place): StepEffect | null => {
    const { state, replicas } = before
    const index = named.get(state)
    const leader = next.partitions[place]?.state.leader
    switch (action.kind) {
      case 'elect':
        if (index === undefined || typeof leader !== 'number') return null
        return effectOfNewLeader(world, before, replicaOnBroker(replicas, action.leaders[index]?.leader ?? null))
      case 'start': {
        const effect = typeof leader === 'number' ? effectOfStart(world, before, action.broker, leader) : null
        const removed = rangesOnlyInReplacedLog(before, action.broker)
        if (removed.length === 0) return effect
        return effect === null ? effectOn(before, removed, NONE) : { ...effect, lacked: effect.lacked.concat(removed) }
      }
      case 'recreate': {
        if (index === undefined) return null
        const unknown = replicas.flatMap(({ broker, isExact }) => (isExact ? [] : [broker]))
        const wasReadBlank = replicas.every(({ held }) => held !== null) && seemsUnwritten(before)
        // What an earlier step finds on a readable disk will be saved.
        const isToBeRead = ({ broker, fate, held }: Replica): boolean =>
          fate === 'readable' && held === null && earlier.some((one) => one.kind === 'inspect' && one.broker === broker)
        const effect = effectOn(before, heldLogsOf(replicas).flatMap(rangesOf), unknown, action.moves[index]?.to[0])
        return wasReadBlank || replicas.some(isToBeRead) ? effect : beginningEmpty(world, before, effect)
      }
      case 'copy': {
        const log = index === undefined ? undefined : action.logs[index]
        return log === undefined ? null : effectOn(before, rangesLackedBy(log.source, log.displaced), NONE)
      }
      case 'declare':
      case 'giveUp':
        if (action.kind === 'declare' && (action.question !== 'mount' || state.leader === null)) return null
        return index === undefined ? null : effectOn(before, NONE, [action.broker])
      default:
        return null
    }
  })
  return effects.filter((effect) => effect !== null)
}

/** The effect of a broker's start on a partition that has this leader afterwards. */
function effectOfStart(world: World, before: Partition, broker: number, leader: number): StepEffect | null {
  const { state, replicas } = before
  if (state.leader === null) return effectOfNewLeader(world, before, replicaOnBroker(replicas, leader))
  const started = replicaOnBroker(replicas, broker)
  if (started?.access !== 'away') return null
  const { known, unread } = recordsAtStakeOn(world, before, started)
  const unknown = unread === 'mayHoldMore' ? [broker] : NONE
  return known.length + unknown.length === 0 ? null : effectOn(before, known, unknown)
}

/**
 * Builds the effect on one partition. `elected` is its new leader (see `StepEffect`), and is absent if it gets none.
 */
function effectOn(
  partition: Partition,
  lacked: readonly OffsetRange[],
  unknown: readonly number[],
  elected?: number | null,
): StepEffect {
  const { state, replicas } = partition
  const recovers = elected !== undefined
  const leader = recovers ? elected : knownLeader(state.leader)
  const leaderLog = replicaOnBroker(replicas, leader)?.log ?? null
  const unknownOn = sharedLosses(unknown.map((broker) => unknownLossOn(partition, broker, leaderLog)))
  const logs = orNone(heldLogsOf(replicas))
  return { state, logs, leader, leaderLog, recovers, lacked: orNone(lacked), unknownOn, beginsEmpty: null }
}

/**
 * The effect of giving an offline partition this leader. `leader` is null if it will be picked among unread replicas.
 */
function effectOfNewLeader(world: World, before: Partition, leader: Replica | null): StepEffect {
  const log = leader?.log ?? null
  const lacked = heldLogsOf(before.replicas).flatMap((held) =>
    log === null || held === log ? [] : rangesLackedBy(log, held),
  )
  const effect = effectOn(before, lacked, brokersWithUnknownLoss(world, before, leader), leader?.broker ?? null)
  const hadRecords = lacked.length > 0 || (leader?.isSuspect === true && !seemsUnwritten(before))
  return log !== null && isEmptyLog(log) && hadRecords ? beginningEmpty(world, before, effect) : effect
}

/**
 * Marks a partition that begins again with an empty log. If it has lost its whole log earlier in the incident, and its
 * leader merely restarts with the same disk ('kept'), those records are not lost a second time.
 */
function beginningEmpty({ incident }: World, { state, replicas }: Partition, effect: StepEffect): StepEffect {
  const { leader, unknownOn } = effect
  const watched = findPartition(incident.progress.partitions, state)
  return hasBegunAgain(watched) && replicaOnBroker(replicas, leader)?.fate === 'kept'
    ? { ...effect, beginsEmpty: 'again', unknownOn: unknownOn.filter(({ broker }) => broker !== leader) }
    : { ...effect, beginsEmpty: 'now' }
}

import { findPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import {
  commonRanges,
  mergeRanges,
  type OffsetRange,
  offsetsIn,
  withoutRanges,
} from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { replicaOnBroker } from './partition.js'
import type { ProposedStep, RecordsToSave } from './step.js'
import type { World } from './world.js'

/**
 * Replaces a save of which only damaged offsets are left. They are saved from another replica if one can be read.
 * Otherwise the step asks whether to give them up, because one bad batch must not block the recovery forever.
 *
 * Example: a save of offsets 0-99 finds 10-19 damaged, and loses its connection at 50. The next save wants 10-19 and
 * 50-99, and asks nothing. The one after it wants only 10-19, and needs `salvageIncomplete`.
 */
export function withDamageResolved(world: World, step: ProposedStep): ProposedStep {
  const { action, accept = [] } = step
  if (action.kind !== 'save' || !isOnlyDamage(world, action.records)) return step
  const givingUp = { ...action, isDamaged: true } as const
  return (
    saveFromOtherReplica(world, action.records) ?? {
      ...step,
      action: givingUp,
      accept: [...accept, 'salvageIncomplete'],
    }
  )
}

export function isOnlyDamage(world: World, wanted: readonly RecordsToSave[]): boolean {
  return (
    wanted.length > 0 &&
    wanted.every((records) =>
      records.replicas.every(
        ({ broker, ranges }) => withoutRanges(ranges, damagedOn(world, records, broker)).length === 0,
      ),
    )
  )
}

function saveFromOtherReplica(world: World, damaged: readonly RecordsToSave[]): ProposedStep | null {
  const wanted = new PartitionMap<readonly OffsetRange[]>()
  for (const records of damaged) wanted.set(records, mergeRanges(records.replicas.flatMap(({ ranges }) => ranges)))
  const partitions = world.partitions.filter(({ state }) => wanted.get(state) !== undefined)
  for (const source of ['disk', 'broker'] as const) {
    for (const { id: broker, disks, failedDirs } of world.hosts.values()) {
      const records = partitions.flatMap(({ state, replicas }): RecordsToSave[] => {
        const replica = replicaOnBroker(replicas, broker)
        if (replica?.source !== source || replica.held === null) return []
        const intact = withoutRanges(rangesOf(replica.held), damagedOn(world, state, broker))
        const ranges = commonRanges(wanted.get(state) ?? NONE, intact)
        return ranges.length === 0
          ? []
          : [{ topic: state.topic, partition: state.partition, replicas: [{ broker, ranges }] }]
      })
      if (records.length === 0) continue
      const disk = source === 'disk' ? { broker, mounts: disks.mounts } : null
      const failingBrokers = disk === null && failedDirs.length > 0 ? [broker] : []
      const offsets = offsetsIn(records.flatMap(({ replicas }) => replicas.flatMap(({ ranges }) => ranges)))
      const action = { kind: 'save', disk, records, offsets, failingBrokers } as const
      return { action, partitions: records, accept: failingBrokers.length > 0 ? ['readFailingBroker'] : [] }
    }
  }
  return null
}

function damagedOn({ incident }: World, partition: TopicPartition, broker: number): readonly OffsetRange[] {
  const watched = findPartition(incident.progress.partitions, partition)
  return watched?.damaged?.find((replica) => replica.broker === broker)?.ranges ?? NONE
}

import { type SeenEmpty, surelyEmptyOn } from '../../incident/detectors/seen-empty.js'
import type { SeenPartition } from '../../incident/detectors/seen-partition.js'
import type { SeenReplica } from '../../incident/seen-placements.js'
import { type ClusterSnapshot, hasRole, partitionName } from '../../kafka/cluster/snapshot.js'
import type { HeldPartitions } from './held-partitions.js'

/**
 * What was seen empty on the broker and was noted in none of its directories: made after they were looked at last, or in one of which too much was to be
 * noted. Any of them may be the emptied one. `directories`: what each of the broker's holds or held. Pure.
 */
export function seenEmptyUnplaced(
  broker: number,
  seenEmpty: readonly SeenEmpty[],
  directories: readonly HeldPartitions[],
): readonly SeenPartition[] {
  return surelyEmptyOn(broker, seenEmpty).filter(
    (one) => !directories.some(({ before }) => before.has(partitionName(one))),
  )
}

/**
 * What the directory held, and what it may have held: else a start is let through that has an empty log lead just those. What was reported now, or derived from it,
 * is known to be all; of what is unknown everything is counted anyhow. Pure.
 */
export function withSeenEmpty(
  held: HeldPartitions,
  unplaced: readonly SeenPartition[],
  snapshot: Pick<ClusterSnapshot, 'partitions'>,
): HeldPartitions {
  if (unplaced.length === 0 || (held.source !== 'seen' && held.source !== 'noted')) return held
  const names = new Set(unplaced.map(partitionName))
  const more = snapshot.partitions.filter((state) => names.has(partitionName(state)))
  const all = new Set([...held.partitions, ...more])
  const before = new Map<string, SeenReplica>(held.before)
  for (const { topic, topicId, partition } of more) {
    before.set(partitionName({ topic, partition }), { topic, topicId, partition, sizeBytes: null, logEndOffset: null })
  }
  // In the order of the snapshot, as it was.
  return { ...held, before, partitions: snapshot.partitions.filter((state) => all.has(state)) }
}

/**
 * Without what may be left to its broker. Where some logs of a directory were seen empty, the others of partitions that it may lead were read then, too: they
 * have records, so that only the directories of some partitions were lost (taken out of log.dirs, most often), or nothing was ever written to them. Electing
 * another replica of the former loses records. A directory that failed keeps all: its disk may be replaced yet. Pure.
 */
export function withoutWhole(broker: number, held: HeldPartitions, seenEmpty: readonly SeenEmpty[]): HeldPartitions {
  if (held.source !== 'told' && held.source !== 'seen') return held
  if (!surelyEmptyOn(broker, seenEmpty).some((one) => held.before.has(partitionName(one)))) return held
  const dangers = new Set(seenEmpty.flatMap((one) => (one.broker === broker ? one.partitions.map(partitionName) : [])))
  const partitions = held.partitions.filter(
    (state) => state.leader !== null || !hasRole(broker, state) || dangers.has(partitionName(state)),
  )
  const names = new Set(partitions.map(partitionName))
  return { ...held, partitions, before: new Map([...held.before].filter(([name]) => names.has(name))) }
}

import { z } from 'zod'
import { type ClusterSnapshot, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { isoDate } from '../../lib/iso-time.js'
import type { ReadonlyData } from '../../lib/readonly-data.js'

/** Identifies a partition, and the leader epoch in which something was observed about it. */
export const partitionAtEpochSchema = z.object({
  topic: z.string(),
  topicId: z.string().nullable().default(null),
  partition: z.number(),
  leaderEpoch: z.number(),
})
export type PartitionAtEpoch = Readonly<z.output<typeof partitionAtEpochSchema>>

export function partitionAtEpoch({ topic, topicId, partition, leaderEpoch }: PartitionAtEpoch): PartitionAtEpoch {
  return { topic, topicId, partition, leaderEpoch }
}

/** Indexes partition states by name. It covers only these topics, since it runs often on up to 200,000 partitions. */
export function partitionStatesOfTopics(
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  topics: ReadonlySet<string>,
): ReadonlyMap<string, PartitionState> {
  const states = new Map<string, PartitionState>()
  for (const state of partitions) if (topics.has(state.topic)) states.set(partitionName(state), state)
  return states
}

/** The log end offset that a replica had when it was read. */
const replicaLogEnd = z.object({ broker: z.number(), logEndOffset: z.number() })
export type ReplicaLogEnd = Readonly<z.output<typeof replicaLogEnd>>

/**
 * A partition for which a broker was seen with an empty log, or with only records written since it became leader.
 * `leaderEpoch` is the epoch in which the log was last known to be empty. Records of that epoch or later are new.
 */
export const seenEmptyPartitionSchema = partitionAtEpochSchema.extend({
  /** The directory of the empty log, or null if it is unknown. */
  logDir: z.string().nullable().default(null),
  /** The replica assignment. It is empty if an older release stored the entry. */
  replicas: z.array(z.number()).default([]),
  /** The highest log end that was read on each other replica. What a replica that is not listed held is unknown. */
  held: z.array(replicaLogEnd).default([]),
  /**
   * Set if the log may not have been emptied, because the partition may never have had older records. In the typical
   * case, no replica was read with records, and the log's directory holds older records of other partitions. Those
   * records suggest that the disk was not replaced.
   */
  unsure: z.literal(true).exactOptional(),
  /** Set if the broker may have run since. The sighting still warns, but no longer shows that the log has no record. */
  isOutdated: z.literal(true).exactOptional(),
  /** The controllers showed that the replica has not led since it was emptied, and must catch up before it can. */
  followsFirst: z.literal(true).exactOptional(),
  /** The leader epoch in which the loss was reported, accepted in an election, or ruled out. No wipe is reported after it. */
  lossKnownEpoch: z.number().exactOptional(),
})
export type SeenEmptyPartition = ReadonlyData<z.output<typeof seenEmptyPartitionSchema>>

/** A partition that lost its records: an empty log became leader, and the other replicas truncated to it. */
export const wipedPartitionSchema = partitionAtEpochSchema.extend({
  /** The broker whose log was seen empty. */
  broker: z.number(),
  /** The log ends of the other replicas before the wipe. If none is above 0, what they held is unknown. */
  held: z.array(replicaLogEnd).default([]),
  /** When the empty log was last seen. */
  seenAt: isoDate,
  /** When the loss of the records was first detected. */
  noticedAt: isoDate,
})
export type WipedPartition = ReadonlyData<z.output<typeof wipedPartitionSchema>>

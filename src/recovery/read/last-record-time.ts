import type { Cluster, LastRecordTime } from '../../kafka/cluster/cluster.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'

/** The timestamp of a replica's last record, or the reason why it was not read. */
export type RecordTimeRead = LastRecordTime

/** The replicas of one partition whose last timestamps are wanted. */
export interface WantedTimes {
  readonly state: PartitionState
  readonly brokers: readonly number[]
}

/**
 * Reads the timestamp of the last record of each replica, keyed by `recordTimeKey`. It never rejects.
 *
 * The brokers have to read segments for this, and an I/O error there takes the whole log directory offline. So call it
 * only for the replicas that the operator looks at. A broker that has, or may have, a failed directory is not asked.
 */
export async function lastRecordTimes(
  cluster: Pick<Cluster, 'lastRecordTimes'>,
  wanted: readonly WantedTimes[],
): Promise<ReadonlyMap<string, RecordTimeRead>> {
  const times = new Map<string, RecordTimeRead>()
  const toAsk = new Map<number, PartitionState[]>()
  for (const { state, brokers } of wanted) {
    for (const broker of brokers) addTo(toAsk, broker, state)
  }
  await Promise.all(
    [...toAsk].map(async ([broker, states]) => {
      const read = await cluster
        .lastRecordTimes(broker, states)
        .catch((error: unknown) => states.map((): RecordTimeRead => ({ kind: 'refused', reason: errorText(error) })))
      for (const [index, state] of states.entries()) {
        times.set(
          recordTimeKey(state, broker),
          read[index] ?? { kind: 'refused', reason: `broker ${broker} did not answer for it` },
        )
      }
    }),
  )
  return times
}

export function recordTimeKey(partition: TopicPartition, broker: number): string {
  return `${partitionName(partition)} ${broker}`
}

import type { Cluster, LastRecordTime } from '../../kafka/cluster/cluster.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'

/** The time of a replica's last record as the operator asked for it, or one line why it was not looked up. */
export type RecordTimeRead = LastRecordTime

/** Replicas of one partition. */
export interface WantedTimes {
  readonly state: PartitionState
  readonly brokers: readonly number[]
}

/**
 * The times of the last records of these replicas, by `recordTimeKey`. It makes their brokers read segments, and an I/O error there takes the whole directory
 * offline (docs/contributing/kafka.md): only for what the operator looks at, and never on a broker that has a failed
 * directory, or of which that is not known. Never rejects.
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

/** Key of an answer for one replica. */
export function recordTimeKey(partition: TopicPartition, broker: number): string {
  return `${partitionName(partition)} ${broker}`
}

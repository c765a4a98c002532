import type { KafkaRecord, RecordBatch } from '../../src/kafka/records/batch.js'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import { epochSpans, type ReplicaLog } from '../../src/simulator/model/replica-log.js'

/** `topic-partition-epoch-offset` of the place where a record was first written. A copy that was produced again keeps it. */
export type RecordId = string

export function nameOf({ topic, index }: SimulatedPartition): string {
  return `${topic.name}-${index}`
}

export function partitionOf(record: RecordId): string {
  return record.replace(/-\d+-\d+$/, '')
}

/** The simulator writes the id into each value. */
export function idOf({ value }: KafkaRecord): RecordId {
  return (JSON.parse(String(value)) as { id: string }).id
}

const producedIds = new WeakMap<RecordBatch, readonly RecordId[]>()
const logIds = new WeakMap<ReplicaLog, readonly RecordId[]>()

export function idAt(partition: SimulatedPartition, epoch: number, offset: number): RecordId {
  const batch = partition.written.runAt(epoch, offset)?.run.produced ?? null
  if (batch === null) return `${nameOf(partition)}-${epoch}-${offset}`
  if (!producedIds.has(batch)) producedIds.set(batch, [...recordsOf(batch)].map(idOf))
  return producedIds.get(batch)![offset - batch.baseOffset]!
}

/** The records of a log, in the order of their offsets. */
export function idsIn(partition: SimulatedPartition, log: ReplicaLog | null): readonly RecordId[] {
  if (log === null) return []
  if (!logIds.has(log)) {
    const ids = epochSpans(log).flatMap(({ epoch, start, end }) =>
      Array.from({ length: end - start }, (_, index) => idAt(partition, epoch, start + index)),
    )
    logIds.set(log, ids)
  }
  return logIds.get(log)!
}

const logPlaces = new WeakMap<ReplicaLog, readonly RecordId[]>()

/** As `idsIn`, but a record that was produced again counts as a new one: it has lost its offset. */
export function placesIn(partition: SimulatedPartition, log: ReplicaLog | null): readonly RecordId[] {
  if (log === null) return []
  if (!logPlaces.has(log)) {
    const places = epochSpans(log).flatMap(({ epoch, start, end }) =>
      Array.from({ length: end - start }, (_, index) => `${nameOf(partition)}-${epoch}-${start + index}`),
    )
    logPlaces.set(log, places)
  }
  return logPlaces.get(log)!
}

export function idsOnLeader(partition: SimulatedPartition): readonly RecordId[] {
  return idsIn(partition, partition.log(partition.registration.current.leader))
}

import { ByteReader, MalformedMessageError } from '../protocol/schema/bytes.js'

/**
 * A decoded record of `__consumer_offsets` or `__transaction_state`. The schemas are Kafka's OffsetCommitKey,
 * OffsetCommitValue, TransactionLogKey and TransactionLogValue.
 */
export type InternalRecord =
  | {
      readonly kind: 'offsetCommit'
      readonly group: string
      readonly topic: string
      readonly partition: number
      /** Null for a tombstone, which deletes the commit. */
      readonly committed: { readonly offset: number; readonly metadata: string } | null
    }
  /** A group coordinator's record other than an offset commit. `type` is Kafka's name for it. */
  | { readonly kind: 'group'; readonly type: string; readonly group: string }
  | {
      readonly kind: 'transaction'
      readonly transactionalId: string
      /** Null for a tombstone, and for a value of an unknown version. */
      readonly state: string | null
    }

/** The record types by key version (CoordinatorRecordType of Kafka 4.4.0). */
const GROUP_RECORDS: Readonly<Record<number, string>> = {
  2: 'GroupMetadata',
  3: 'ConsumerGroupMetadata',
  4: 'ConsumerGroupPartitionMetadata',
  5: 'ConsumerGroupMemberMetadata',
  6: 'ConsumerGroupTargetAssignmentMetadata',
  7: 'ConsumerGroupTargetAssignmentMember',
  8: 'ConsumerGroupCurrentMemberAssignment',
  10: 'ShareGroupMemberMetadata',
  11: 'ShareGroupMetadata',
  12: 'ShareGroupTargetAssignmentMetadata',
  13: 'ShareGroupTargetAssignmentMember',
  14: 'ShareGroupCurrentMemberAssignment',
  15: 'ShareGroupStatePartitionMetadata',
  16: 'ConsumerGroupRegularExpression',
  17: 'StreamsGroupMetadata',
  19: 'StreamsGroupMemberMetadata',
  20: 'StreamsGroupTargetAssignmentMetadata',
  21: 'StreamsGroupTargetAssignmentMember',
  22: 'StreamsGroupCurrentMemberAssignment',
  23: 'StreamsGroupTopology',
}

/** The states, indexed by their id (org.apache.kafka.coordinator.transaction.TransactionState). */
const TRANSACTION_STATES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
]

/** Decodes a record of an internal topic. Returns null if it is of an unknown type or malformed. */
export function internalRecord(topic: string, key: Buffer | null, value: Buffer | null): InternalRecord | null {
  if (key === null) return null
  try {
    if (topic === '__consumer_offsets') return coordinatorRecord(key, value)
    return topic === '__transaction_state' ? transactionRecord(key, value) : null
  } catch (error) {
    if (error instanceof MalformedMessageError) return null
    throw error
  }
}

function coordinatorRecord(key: Buffer, value: Buffer | null): InternalRecord | null {
  const fields = new ByteReader(key)
  const version = fields.int16()
  const type = GROUP_RECORDS[version]
  if (type !== undefined) return { kind: 'group', type, group: stringIn(fields) }
  if (version !== 0 && version !== 1) return null
  const [group, topic, partition] = [stringIn(fields), stringIn(fields), fields.int32()]
  return { kind: 'offsetCommit', group, topic, partition, committed: value === null ? null : committedOffset(value) }
}

function committedOffset(value: Buffer): { readonly offset: number; readonly metadata: string } {
  const fields = new ByteReader(value)
  const version = fields.int16()
  if (version > 4) throw new MalformedMessageError(`version ${version} is not known`)
  const offset = Number(fields.int64())
  if (version >= 3) fields.int32() // leader epoch
  return { offset, metadata: stringIn(fields, version >= 4) }
}

function transactionRecord(key: Buffer, value: Buffer | null): InternalRecord | null {
  const fields = new ByteReader(key)
  if (fields.int16() !== 0) return null
  return { kind: 'transaction', transactionalId: stringIn(fields), state: value === null ? null : stateIn(value) }
}

function stateIn(value: Buffer): string | null {
  const fields = new ByteReader(value)
  return fields.int16() > 1 ? null : producerAndState(fields).state
}

function producerAndState(fields: ByteReader): { producerId: number; producerEpoch: number; state: string | null } {
  const [producerId, producerEpoch] = [Number(fields.int64()), fields.int16()]
  fields.int32() // timeout
  return { producerId, producerEpoch, state: TRANSACTION_STATES[fields.int8()] ?? null }
}

interface LoggedTransaction {
  readonly producerId: number
  readonly producerEpoch: number
  readonly state: string
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
}

/**
 * The transaction in a value of `__transaction_state`, with its partitions.
 * @throws MalformedMessageError unless the value is whole, and of version 0 or of the flexible version 1
 */
export function loggedTransaction(value: Buffer): LoggedTransaction {
  const fields = new ByteReader(value)
  const version = fields.int16()
  const { state, ...producer } = producerAndState(fields)
  if ((version !== 0 && version !== 1) || state === null)
    throw new MalformedMessageError('the transaction is of an unknown version or state')
  const isFlexible = version === 1
  const partitions = arrayIn(fields, isFlexible, () => {
    const topic = stringIn(fields, isFlexible)
    const ofTopic = arrayIn(fields, isFlexible, () => ({ topic, partition: fields.int32() }))
    if (isFlexible && fields.unsignedVarint() > 0) throw new MalformedMessageError('a topic has unknown tagged fields')
    return ofTopic
  })
  return { ...producer, state, partitions: partitions.flat() }
}

function stringIn(fields: ByteReader, isFlexible = false): string {
  return fields.utf8(isFlexible ? fields.unsignedVarint() - 1 : fields.int16())
}

/** A null array is empty. */
function arrayIn<Item>(fields: ByteReader, isFlexible: boolean, item: () => Item): Item[] {
  const items: Item[] = []
  for (let left = isFlexible ? fields.unsignedVarint() - 1 : fields.int32(); left > 0; left -= 1) items.push(item())
  return items
}

// The fields of the records in Kafka's internal topics, and whole records as its coordinators write them.

export const int16 = (value: number) => Buffer.from([value >> 8, value & 0xff])
export const int32 = (value: number) =>
  Buffer.from([value >> 24, value >> 16, value >> 8, value].map((byte) => byte & 0xff))
export const int64 = (value: number) => Buffer.concat([int32(0), int32(value)])
export const string = (text: string) => Buffer.concat([int16(text.length), Buffer.from(text)])
export const compact = (text: string) => Buffer.concat([Buffer.from([text.length + 1]), Buffer.from(text)])

/** A group's commit in partition 0 of a topic. */
export function commitRecord(group: string, topic: string, offset: number) {
  return {
    key: Buffer.concat([int16(1), string(group), string(topic), int32(0)]),
    value: Buffer.concat([int16(3), int64(offset), int32(-1), string('')]),
  }
}

const STATE_IDS = { Ongoing: 1, CompleteCommit: 4 }

/** The state of a transaction with partition 0 of a topic. Version 1 is the flexible one. */
export function transactionRecord(
  { transactionalId, producerId }: { readonly transactionalId: string; readonly producerId: number },
  state: keyof typeof STATE_IDS,
  topic: string,
  version: 0 | 1,
) {
  const partitions =
    version === 0
      ? [int32(1), string(topic), int32(1), int32(0)]
      : [Buffer.from([2]), compact(topic), Buffer.from([2]), int32(0), Buffer.from([0])]
  const producer = [int64(producerId), int16(0), int32(60_000), Buffer.from([STATE_IDS[state]])]
  return {
    key: Buffer.concat([int16(0), string(transactionalId)]),
    value: Buffer.concat([int16(version), ...producer, ...partitions]),
  }
}

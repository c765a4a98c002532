import { encodeBatch, sealBatch } from '../../../src/kafka/records/encode-batch.js'
import { AT } from '../../../src/kafka/records/layout.js'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { makeFolder } from '../../../src/lib/files/make-folder.js'
import { SegmentFile } from '../../../src/salvage/folder/segment-file.js'
import { salvagedPath, writeManifest } from '../../../src/salvage/manifest-file.js'

/** A replay of records that were just written first waits for their producers' retries, which is not to be measured. */
const AGE_MS = 600_000

/** The batches of a segment, repeated under new producer ids until they hold so many records. */
export function* clonedBatches(segment: Buffer, records: number): Generator<Buffer> {
  for (let [id, done] = [1_000_000n, 0]; done < records; id += 1n) {
    for (const batch of batchesIn(segment)) {
      done += batch.records
      const bytes = Buffer.from(batch.bytes)
      for (const at of [AT.baseTimestamp, AT.maxTimestamp])
        bytes.writeBigInt64BE(bytes.readBigInt64BE(at) - BigInt(AGE_MS), at)
      yield sealBatch(bytes, { ...batch.producer!, id })
    }
  }
}

export const keyOf = (index: number) => `customer-${100_000_000 + index}`

/** Batches of distinct keys with values of 20 bytes, without every fifth offset. */
export function* keyedBatches(keys: number): Generator<Buffer> {
  const same = { timestamp: Date.now() - AGE_MS, value: Buffer.alloc(20, 'v'), headers: [] }
  const records = Array.from({ length: 400 }, (_, index) => ({
    ...same,
    offset: Math.floor(index * 1.25),
    key: Buffer.from(keyOf(index)),
  }))
  const template = encodeBatch({ records })
  const positions = records.map(({ key }) => template.indexOf(key))
  for (let first = 0; first < keys; first += records.length) {
    const bytes = Buffer.from(template)
    for (const [index, at] of positions.entries()) bytes.write(keyOf(first + index), at, 'latin1')
    yield sealBatch(bytes, { id: 1_000_000n, epoch: 0, baseSequence: first })
  }
}

/** Writes a salvage of partition 0 that holds these batches in leader epoch 0, from offset 1 on. */
export async function writeSalvage(folder: string, clusterId: string, topic: string, all: Iterable<Buffer>) {
  const replica = { topic, topicId: null, partition: 0, broker: 2, alsoOn: [] }
  const path = salvagedPath(replica, 1)
  makeFolder(folder)
  const file = SegmentFile.create(folder, path)!
  const unwritten: Buffer[] = []
  let [to, batches, records] = [0, 0, 0]
  for (const bytes of all) {
    bytes.writeBigInt64BE(BigInt(to + 1), AT.baseOffset)
    bytes.writeInt32BE(0, AT.leaderEpoch)
    to += bytes.readInt32BE(AT.lastOffsetDelta) + 1
    records += bytes.readInt32BE(AT.recordCount)
    batches += 1
    if (unwritten.push(bytes) === 256) await file.append(unwritten.splice(0))
  }
  await file.append(unwritten)
  await file.close()
  const contents = { ranges: [{ epoch: 0, from: 1, to }], batches, records, bytes: file.bytes, sha256: file.sha256 }
  const files = [
    { ...replica, path, ...contents, firstTimestamp: null, lastTimestamp: null, complete: true, reason: null },
  ]
  await writeManifest(folder, {
    format: 1,
    clusterId,
    planId: null,
    takenAt: new Date(),
    version: '0.0.0',
    files,
    missing: [],
  })
}

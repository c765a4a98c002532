import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Compression, KafkaRecord, RecordBatch } from '../../../src/kafka/records/batch.js'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { AT, COMPRESSIONS } from '../../../src/kafka/records/layout.js'
import { MalformedBatchError } from '../../../src/kafka/records/malformed-batch-error.js'
import { batchesIn, isIntact } from '../../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../../src/kafka/records/read-records.js'
import batchesOfKafka from './fixtures/batches-4.4.0.json' with { type: 'json' }

const bytes = fc.uint8Array({ maxLength: 200 }).map((array) => Buffer.from(array))
const nullable = fc.option(bytes, { nil: null })
const record = fc.record({
  gap: fc.integer({ min: 1, max: 300 }),
  timestamp: fc.option(fc.integer({ min: 0, max: 4e12 }), { nil: null }),
  key: nullable,
  value: fc.oneof(
    nullable,
    fc.integer({ min: 0, max: 150_000 }).map((length) => Buffer.alloc(length, 'kafka')),
  ),
  headers: fc.array(fc.record({ key: fc.string({ maxLength: 20, unit: 'grapheme' }), value: nullable }), {
    maxLength: 4,
  }),
})
const batch = fc
  .record({
    baseOffset: fc.integer({ min: 0, max: 2 ** 40 }),
    leaderEpoch: fc.integer({ min: 0, max: 1000 }),
    compression: fc.constantFrom<Compression>(...COMPRESSIONS),
    records: fc.array(record, { minLength: 1, maxLength: 20 }),
    producer: fc.option(
      fc.record({ id: fc.bigInt({ min: 0n, max: 2n ** 62n }), epoch: fc.nat(100), baseSequence: fc.nat(1000) }),
      { nil: null },
    ),
  })
  .map((drawn) => {
    let offset = drawn.baseOffset - 1
    const records = drawn.records.map(({ gap, ...rest }): KafkaRecord => {
      offset += gap
      return { offset, ...rest }
    })
    return { ...drawn, records }
  })

/** Text, since comparing large buffers byte by byte takes seconds. */
const comparable = ({ key, value, headers, ...rest }: KafkaRecord) => ({
  ...rest,
  key: key?.toString('latin1') ?? null,
  value: value?.toString('latin1') ?? null,
  headers: headers.map((header) => [header.key, header.value?.toString('latin1') ?? null]),
})

describe('record batches', () => {
  it('come back as they were written, with every codec', async () => {
    await fc.assert(
      fc.property(batch, (written) => {
        const [read, ...others] = [...batchesIn(encodeBatch(written))]
        expect(others).toEqual([])
        expect(read).toMatchObject({
          baseOffset: written.baseOffset,
          lastOffset: written.records.at(-1)?.offset,
          leaderEpoch: written.leaderEpoch,
          compression: written.compression,
          producer: written.producer,
          records: written.records.length,
        })
        expect(isIntact(read!)).toBe(true)
        expect([...recordsOf(read!)].map(comparable)).toEqual(written.records.map(comparable))
      }),
    )
  })

  it('cut off anywhere, come up to the last complete one', async () => {
    await fc.assert(
      fc.property(fc.array(batch, { maxLength: 4 }), fc.double({ min: 0, max: 1, noNaN: true }), (written, share) => {
        const encoded = written.map(encodeBatch)
        const whole = Buffer.concat(encoded)
        const cut = whole.subarray(0, Math.floor(whole.length * share))
        let complete = 0
        for (let end = 0; complete < encoded.length; complete++) {
          end += encoded[complete]!.length
          if (end > cut.length) break
        }
        const read = [...batchesIn(cut)]
        expect(read.length).toBe(complete)
        expect(read.every((one, index) => one.bytes.equals(encoded[index]!))).toBe(true)
      }),
    )
  })

  it('with any byte changed are not intact, or no batch; reading them ends with a result or a typed error', async () => {
    await fc.assert(
      fc.property(batch, fc.nat(), fc.integer({ min: 1, max: 255 }), (written, place, change) => {
        const damaged = encodeBatch(written)
        const at = place % damaged.length
        damaged[at]! ^= change
        try {
          for (const read of batchesIn(damaged)) {
            // The checksum does not cover the base offset, and the leader epoch, which the broker writes.
            expect(isIntact(read)).toBe(at < 8 || (at >= 12 && at < 16))
            for (const _ of recordsOf(read));
          }
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedBatchError)
        }
      }),
    )
  })

  it.each(Object.entries(batchesOfKafka))('%s, as Kafka 4.4.0 itself has compressed it, is read', (topic, base64) => {
    const [read] = [...batchesIn(Buffer.from(base64, 'base64'))]
    expect(read).toMatchObject({ compression: topic })
    expect(isIntact(read!)).toBe(true)
    const records = [...recordsOf(read!)]
    expect(records).toHaveLength(read!.records)
    // java/ProduceRecords.java wrote them: every tenth has a value of many blocks.
    for (const { offset, key, value, timestamp } of records) {
      expect(`${key} ${timestamp}`).toBe(`key ${offset} ${1_700_000_000_000 + offset}`)
      const text = `${topic} ${offset}`
      const repeated = `${text}, `.repeat(Math.floor(200_000 / text.length)).slice(0, 200_000)
      expect(String(value) === (offset % 10 === 0 ? repeated : text)).toBe(true)
    }
    expect(records.some(({ offset }) => offset % 10 === 0)).toBe(true)
  })
})

describe('hostile batches', () => {
  /** A batch whose records are these bytes, with a checksum that fits. */
  function batchOf(compression: Compression, records: Buffer): RecordBatch {
    const empty = encodeBatch({ compression, records: [], baseOffset: 0, lastOffset: 0 })
    const bytes = Buffer.concat([empty.subarray(0, AT.records), records])
    bytes.writeInt32BE(bytes.length - 12, AT.length)
    bytes.writeInt32BE(1, AT.recordCount)
    const [batch] = [...batchesIn(bytes)]
    return batch!
  }
  const lz4Head = '04224d186040' + '82'

  it.each([
    ['a gzip of 200 MB', 'gzip', () => gzipSync(Buffer.alloc(200_000_000), { level: 1 })],
    ['snappy that claims 4 GB', 'snappy', () => Buffer.from('ffffffff0f00', 'hex')],
    [
      'a block of snappy that claims more than there is',
      'snappy',
      () => Buffer.from(`82534e41505059000000000100000001${'7fffffff'}`, 'hex'),
    ],
    ['an LZ4 block that claims 2 GB', 'lz4', () => Buffer.from(`${lz4Head}ffffff7f00`, 'hex')],
    [
      'an LZ4 block that grows beyond its frame',
      'lz4',
      () => Buffer.from(`${lz4Head}${'e8030000'}1f000100${'ff'.repeat(996)}`, 'hex'),
    ],
    ['a zstd frame that claims 8 EB', 'zstd', () => Buffer.from('28b52ffde0ffffffffffffff7f010000', 'hex')],
    ['a zstd frame with a window of 3 TB', 'zstd', () => Buffer.from('28b52ffd00ff010000', 'hex')],
    ['many repeated zstd blocks', 'zstd', () => Buffer.from(`28b52ffd0050${'02001000'.repeat(2_000)}`, 'hex')],
  ] as const)('%s: a typed error, and no room is made for it', (_what, compression, records) => {
    const batch = batchOf(compression, records())
    const before = process.memoryUsage.rss()
    expect(() => [...recordsOf(batch)]).toThrow(MalformedBatchError)
    expect(process.memoryUsage.rss() - before).toBeLessThan(200_000_000)
  })

  it('messages from before Kafka 0.11 say that they are that', () => {
    const old = Buffer.alloc(40)
    old.writeInt32BE(28, 8)
    old.writeInt8(1, 16)
    expect(() => [...batchesIn(old)]).toThrow(expect.objectContaining({ kind: 'oldFormat' }))
  })
})

it('does not take the delete horizon of a compacted batch for the time of a record', () => {
  const bytes = encodeBatch({ records: [{ offset: 0, timestamp: 5_000, key: null, value: null, headers: [] }] })
  expect([...batchesIn(bytes)][0]!.baseTimestamp).toBe(5_000)
  bytes.writeInt16BE(0x40, 21)
  expect([...batchesIn(bytes)][0]).toMatchObject({ baseTimestamp: null, maxTimestamp: 5_000 })
})

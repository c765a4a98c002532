import { expect, test } from 'vitest'
import { logProblem } from '../../../../../src/kafka/cluster/controllers/reader/controllers.js'
import { LogFollower, type LogSource } from '../../../../../src/kafka/cluster/controllers/reader/log-follower.js'
import {
  encodeMetadataRecord,
  metadataRecord,
  snapshotHeader,
} from '../../../../../src/kafka/protocol/metadata-log/record-frame.js'
import { encodeBatch } from '../../../../../src/kafka/records/encode-batch.js'
import { runAtOnce } from '../../../../../src/lib/slices.js'

// What no healthy controller sends, and the simulator neither: uncommitted, damaged and unknown records.

const topic = (name: string): Buffer =>
  encodeMetadataRecord(metadataRecord('Topic', { name, topicId: Buffer.alloc(16, name).toString('base64url') }))
const batch = (offset: number, value: Buffer, isControl = false): Buffer =>
  encodeBatch({ records: [{ offset, timestamp: 1, key: null, value, headers: [] }], leaderEpoch: 1, isControl })

/** Serves these batches whatever is asked. A snapshot ends at offset 5, and comes in parts of 7 bytes. */
function controller(highWatermark: number, batches: Buffer[], snapshot?: Buffer): LogSource {
  return {
    fetch: async (offset) => ({
      highWatermark,
      logStartOffset: snapshot === undefined ? 0 : 5,
      snapshot: snapshot !== undefined && offset < 5 ? { offset: 5, epoch: 1 } : null,
      diverges: false,
      records: Buffer.concat(batches),
    }),
    snapshotPart: async (_id, position) => ({
      bytes: snapshot!.subarray(position, position + 7),
      size: snapshot!.length,
    }),
  }
}

async function topicsOf(source: LogSource, follower = new LogFollower()): Promise<string[]> {
  return [...runAtOnce((await follower.catchUp(source, null)).image(null)).topicConfigs.keys()]
}

const HEADER = encodeBatch({
  records: [{ offset: 0, timestamp: 1, headers: [], ...snapshotHeader(1) }],
  isControl: true,
})

test('control batches and records above the high watermark are not applied', async () => {
  const follower = new LogFollower()
  const committed = [batch(0, Buffer.from('no metadata'), true), batch(1, topic('a'))]
  expect(await topicsOf(controller(2, [...committed, batch(2, topic('lost'))]), follower)).toEqual(['a'])
  expect(await topicsOf(controller(3, [...committed, batch(2, topic('b'))]), follower)).toEqual(['a', 'b'])
})

test('a snapshot is put together from parts that end within batches', async () => {
  const snapshot = Buffer.concat([HEADER, batch(1, topic('a')), batch(2, topic('b'))])
  expect(await topicsOf(controller(6, [batch(5, topic('c'))], snapshot))).toEqual(['a', 'b', 'c'])
})

test.each([
  [
    'a newer version',
    controller(1, [batch(0, Buffer.from([1, 2, 1, 0]))]),
    'unsupported',
    /has a TopicRecord of version 1/,
  ],
  ['a damaged batch', controller(1, [batch(0, topic('a')).fill(7, 70, 71)]), 'unreadable', /fails its checksum/],
  ['a short record', controller(1, [batch(0, topic('a').subarray(0, 9))]), 'unreadable', /cut short/],
  ['a gap', controller(3, [batch(0, topic('a')), batch(2, topic('b'))]), 'unreadable', /offsets 1 to 1 are missing/],
  ['a log that ends early', controller(2, [batch(0, topic('a'))]), 'unreadable', /no whole batch came for offset 1/],
  [
    'a short snapshot',
    controller(5, [], Buffer.concat([HEADER, batch(1, topic('a')).subarray(0, 65)])),
    'unreadable',
    /incomplete/,
  ],
])('%s gives no image and one line', async (_case, source, code, text) => {
  expect(await topicsOf(source).catch(logProblem)).toEqual({ code, broker: null, text: expect.stringMatching(text) })
})

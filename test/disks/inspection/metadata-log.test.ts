import { utimesSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { encodeMetadataRecord, metadataRecord } from '../../../src/kafka/protocol/metadata-log/record-frame.js'
import { batchAt } from '../../hosts/metadata-log.js'
import { type DiskFiles, fileAt } from '../log-dir/made-disk.js'
import { type Case, judged, logFiles, OTHER_ID, TOPIC_ID } from './judged-disk.js'

const FOLDER = '__cluster_metadata-0'
const SNAPSHOT = `${FOLDER}/${'100'.padStart(20, '0')}-0000000001.checkpoint`
const SNAPSHOT_FOOTER = 4
const DAY_MS = 86_400_000
const NO_OP = Buffer.from([1, 20, 0, 0])
const VOTER = { isController: true, voters: 3 }

/** One batch for each record, all written on day 10. */
const batches = (base: number, values: readonly Buffer[]): Buffer =>
  Buffer.concat(values.map((value, index) => batchAt(base + index, value, undefined, 10 * DAY_MS)))
const segment = (base: number, ...values: Buffer[]) => ({ [fileAt(base, '.log', FOLDER)]: batches(base, values) })
const snapshot = (...values: Buffer[]): Buffer =>
  Buffer.concat([batches(0, values), batchAt(values.length, Buffer.alloc(3), SNAPSHOT_FOOTER)])

describe('a metadata file of 7 MB', () => {
  const large = snapshot(...Array<Buffer>(14).fill(Buffer.concat([NO_OP, Buffer.alloc(500_000, 1)])))
  const damaged = Buffer.from(large).fill(0, 6_900_000, 6_900_512)

  test.each([
    [SNAPSHOT, {}, 'metadataSnapshot'],
    [SNAPSHOT, VOTER, 'metadataSnapshot'],
    [fileAt(0, '.log', FOLDER), VOTER, 'metadataSnapshot'],
    ['bootstrap.checkpoint', VOTER, 'metadataFile'],
  ])('is checked to its end: %s, %j', async (file, config, code) => {
    const judgedWith = (bytes: Buffer) => judged({ a: { ...segment(0, NO_OP), [file]: bytes }, config })
    expect(await judgedWith(large)).toMatchObject({ start: 'starts', findings: [] })
    expect(await judgedWith(damaged)).toMatchObject({ start: 'unknown', findings: [{ code }] })
  })
})

describe('damage that the rest of the log makes up for', () => {
  const noOps = (count: number) => Array<Buffer>(count).fill(NO_OP)
  const whole = batches(0, noOps(120))
  const BATCH_BYTES = whole.length / 120
  const damagedAt = (offset: number) =>
    Buffer.from(whole).fill(255, offset * BATCH_BYTES + 30, offset * BATCH_BYTES + 40)
  const index = Buffer.alloc(8)
  index.writeInt32BE(90)
  index.writeInt32BE(90 * BATCH_BYTES, 4)
  const logOf = (log: Buffer, checkpoint = snapshot()) => ({
    [SNAPSHOT]: checkpoint,
    [fileAt(0, '.log', FOLDER)]: log,
    [fileAt(0, '.index', FOLDER)]: index,
  })
  const remedyOf = async (a: DiskFiles) => {
    const { findings } = await judged({ a, config: VOTER })
    return findings.map(({ code, changes }) => [
      code,
      ...changes.map(({ kind, path }) => `${kind} ${basename(path).replace(/^0+(?=\d)/, '')}`),
    ])
  }

  test.each([
    ['a snapshot beside all segments', logOf(whole, Buffer.alloc(9)), ['aside 100-0000000001.checkpoint']],
    ['a batch before the snapshot', logOf(damagedAt(50)), ['tail 90.log', 'aside 0.log']],
    ['that batch after half a remedy', { ...logOf(damagedAt(50)), ...segment(90, ...noOps(30)) }, ['aside 0.log']],
    ['but not a batch after the snapshot', logOf(damagedAt(110)), []],
    ['nor a snapshot beyond the segments', logOf(batches(0, noOps(99)), Buffer.alloc(9)), []],
    ['nor a snapshot and a batch before it', logOf(damagedAt(50), Buffer.alloc(9)), []],
  ])('is moved out: %s', async (_, files, changes) => {
    expect(await remedyOf(files)).toEqual([['metadataSnapshot', ...changes]])
  })
})

describe('the folder of a topic that the voters do not know', () => {
  const created = encodeMetadataRecord(metadataRecord('Topic', { name: 'old', topicId: OTHER_ID }))
  const removed = encodeMetadataRecord(metadataRecord('RemoveTopic', { topicId: OTHER_ID }))
  const trimmed = { [SNAPSHOT]: snapshot(), ...segment(100, NO_OP) }

  async function codesOf(a: DiskFiles, createdOnDay: number, more: Case = {}): Promise<string[]> {
    const at = new Date(createdOnDay * DAY_MS)
    const prepare = (_: string, b: string) => utimesSync(join(b, 'old-0/partition.metadata'), at, at)
    const b = logFiles('old-0', OTHER_ID)
    const { findings, logs } = await judged({ a, b, prepare, config: VOTER, expected: { ranToTheEnd: true }, ...more })
    expect(logs.find(({ topic }) => topic === 'old')?.served).not.toBe(true)
    return findings.map(({ code }) => code)
  }

  test.each([
    ['the log has its deletion', segment(0, created, removed), 10],
    ['its deletion is before the snapshot', { [SNAPSHOT]: snapshot(), ...segment(99, removed, NO_OP) }, 10],
    ['it is older than the trimmed log', trimmed, 9],
  ])('is named as a leftover if %s', async (_, files, day) => {
    for (const line of ['kraft', 'earlyKraft'] as const) {
      expect(await codesOf(files, day, { line })).toEqual(['deletedTopic'])
    }
  })

  test.each([
    ['it is newer than the log', trimmed, 11],
    ['only a wrong clock may make it older', trimmed, 9.999],
    ['the metadata was formatted again', segment(0, NO_OP), 9],
    ['the copy on this node still has the topic', { ...trimmed, [SNAPSHOT]: snapshot(created) }, 9],
    ['the snapshot is damaged', { ...trimmed, [SNAPSHOT]: 'x' }, 9],
    ['a topic record is of a newer Kafka', { ...trimmed, [SNAPSHOT]: snapshot(Buffer.from(created).fill(9, 2, 3)) }, 9],
  ])('shows that metadata is lost if %s', async (_, files, day) => {
    expect(await codesOf(files, day)).toContain('metadataLost')
  })
})

test.each([
  ['is a rival if it shares no topic with it', [OTHER_ID], ['rivalMetadata']],
  ['is no rival if it has one topic that was deleted since', [OTHER_ID, TOPIC_ID], []],
  ['is no rival if it has no topic yet', [], []],
])("a voter's copy beside a working quorum %s", async (_, ids, codes) => {
  const topics = ids.map((topicId) => encodeMetadataRecord(metadataRecord('Topic', { name: topicId, topicId })))
  const expected = { quorumEpochs: new Map([[5, null]]) }
  const { findings } = await judged({ a: segment(0, NO_OP, ...topics), config: VOTER, expected })
  expect(findings.map(({ code }) => code)).toEqual(codes)
})

test.each([
  ['kraft', []],
  ['earlyKraft', ['later-0']],
] as const)('newer metadata on %s: the remedy names each unserved log, and none is deleted', async (line, moved) => {
  const { findings } = await judged({
    line,
    a: segment(0, NO_OP),
    b: logFiles('later-0', OTHER_ID),
    state: { leaderEpoch: 2 },
  })
  const ahead = findings.filter(({ code }) => code === 'metadataAhead')
  expect(ahead.flatMap(({ paths }) => paths.map((path) => basename(path)))).toEqual([FOLDER, 'later-0'])
  expect(ahead.flatMap(({ changes }) => changes.map(({ path }) => basename(path)))).toEqual([FOLDER, ...moved])
})

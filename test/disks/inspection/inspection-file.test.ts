import { expect, it } from 'vitest'
import type { Inspection } from '../../../src/disks/inspection/inspection.js'
import { inspectionFileJson, looksLikeInspection, parseInspection } from '../../../src/disks/inspection/inspection.js'

const epochs = [{ epoch: 2, startOffset: 5 }]
const offsets = { logStartOffset: 5, logEndOffset: 90, firstSegmentOffset: 0, highWatermark: 80, epochs }
const name = { folder: 't-0', role: 'current', topic: 't', partition: 0, topicId: 'AAAA' } as const
const log = { ...name, offsets: { ...offsets, latestEpoch: 3, sizeBytes: 700 }, damage: [], warnings: [] }
const INSPECTION: Inspection = {
  clusterId: 'c',
  broker: 3,
  host: 'kafka-3',
  inspectedAt: '2026-01-02T03:04:05.000Z',
  directories: [
    { path: '/a', directoryId: null, cleanShutdown: null, metadataEndOffset: 9, warnings: [], logs: [log] },
  ],
}
const TEXT = JSON.stringify(inspectionFileJson(INSPECTION))
const parsed = (text: string) => parseInspection(Buffer.from(text), 'f.json')

it('an inspection file is read back, even with other white space and another key order', () => {
  const reordered = Object.fromEntries(Object.entries(JSON.parse(TEXT)).reverse())
  expect(parsed(TEXT)).toEqual(INSPECTION)
  expect(parsed(`\ufeff${JSON.stringify(reordered, null, 2).replaceAll('\n', '\r\n')}`)).toEqual(INSPECTION)
})

it.each([
  ['"logEndOffset":90', '"logEndOffset":91', 'its checksum does not match'],
  ['"logEndOffset":90', '"logEndOffset":4', 'at directories[0].logs[0].offsets'],
  ['"broker":3', '"broker":"3"', 'at broker'],
  ['"broker":3', '"broker":3,"more":1', 'it has an unknown key'],
  ['"folder":"t-0"', '"folder":"../t-0"', 'at directories[0].logs[0].folder'],
  ['"format":1', '"format":2', 'has format 2, which needs a newer kafka-recovery'],
  ['"format":1', '"format":0', 'at format'],
  ['recovery inspection', 'recovery incident', 'is not a file of kafka-recovery inspect'],
])('an inspection file is refused in one line with %s changed to %s', (from, to, problem) => {
  expect(() => parsed(TEXT.replace(from, to))).toThrow(problem)
  expect(() => parsed(TEXT.replace(from, to))).toThrow(/^f\.json: [^\n]+$/)
})

it('a truncated inspection file is recognised, but a file that only quotes one is not', () => {
  expect(looksLikeInspection(Buffer.from(TEXT.slice(0, 100)))).toBe(true)
  expect(looksLikeInspection(Buffer.from(JSON.stringify({ note: TEXT })))).toBe(false)
})

import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { progressLines, progressOf, progressText } from '../../../src/incident/files/progress-file.js'
import { nodeProgressStore, progressAt } from '../../../src/incident/files/store.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { minutesIn, SAMPLE_PROGRESS } from '../sample-progress.js'

let folder = ''
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'progress-'))
})
afterEach(() => rm(folder, { recursive: true, force: true }))

test('a later run reads the record as it was, by cluster id or by address', async () => {
  expect(await nodeProgressStore(folder).load('c')).toBe(NO_PROGRESS)
  await nodeProgressStore(folder).update('c', () => SAMPLE_PROGRESS)
  expect(await nodeProgressStore(folder).load('c')).toEqual(SAMPLE_PROGRESS)
  expect(await progressAt(folder, ['other:1', '127.0.0.1:1'])).toEqual([{ clusterId: 'c', progress: SAMPLE_PROGRESS }])
  expect(await progressAt(folder, ['other:1'])).toEqual([])
})

test('a replaced incident stays under a dated name, and is no longer the current one', async () => {
  const finished = { ...SAMPLE_PROGRESS, finishedAt: minutesIn(20) }
  const next = { ...SAMPLE_PROGRESS, id: minutesIn(90).toISOString() }
  for (const progress of [SAMPLE_PROGRESS, finished, next]) await nodeProgressStore(folder).update('c', () => progress)
  expect((await readdir(folder)).sort()).toEqual(['incident-c.20260301T020000Z.json', 'incident-c.json'])
  const dated = join(folder, 'incident-c.20260301T020000Z.json')
  expect(progressOf(await readFile(dated))?.value).toEqual(finished)
  expect((await stat(dated)).mode & 0o777).toBe(0o600)
  expect(await progressAt(folder, next.servers)).toEqual([{ clusterId: 'c', progress: next }])
})

const GOOD = progressText('c', SAMPLE_PROGRESS)

test.each([false, true])('a record is JSON, reads the same in any layout, and not if cut (packed: %s)', (isPacked) => {
  const [first] = SAMPLE_PROGRESS.partitions
  const partitions = Array.from({ length: 450 }, (_, partition) => ({ ...first!, partition }))
  const value = { ...SAMPLE_PROGRESS, partitions }
  const text = [...progressLines('c', value, isPacked)].join('')
  for (const layout of [text, JSON.stringify(JSON.parse(text)), JSON.stringify(JSON.parse(text), null, 2)]) {
    expect(progressOf(Buffer.from(layout))).toEqual({ clusterId: 'c', value })
  }
  const lines = text.trimEnd().split('\n')
  expect(lines.length).toBeGreaterThan(3)
  for (let kept = 1; kept < lines.length; kept += 1) {
    expect(progressOf(Buffer.from(`${lines.slice(0, kept).join('\n')}\n`))).toBeNull()
  }
  expect(progressOf(Buffer.from(`${text}]}\n`))).toBeNull()
})

test.each([
  ['cut short', GOOD.slice(0, 200), 'is damaged'],
  ['with a wrong value', GOOD.replace('"to":19', '"to":"19"'), 'is damaged'],
  [
    'with damaged packing',
    [...progressLines('c', SAMPLE_PROGRESS, true)].join('').replace(/(\n\[".{20}).{4}/, '$1AAAA'),
    'is damaged',
  ],
  ['of another cluster', progressText('d', SAMPLE_PROGRESS), 'is damaged'],
  ['of a newer format', GOOD.replace('"format":3', '"format":4'), 'has format 4'],
])('a file %s is reported and kept', async (_, text, problem) => {
  const path = join(folder, 'incident-c.json')
  await writeFile(path, text)
  await expect(nodeProgressStore(folder).update('c', () => SAMPLE_PROGRESS)).rejects.toThrow(`${path} ${problem}`)
  expect(await readFile(path, 'utf8')).toBe(text)
})

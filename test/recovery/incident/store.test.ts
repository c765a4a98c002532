import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { NO_PROGRESS } from '../../../src/recovery/incident/record.js'
import { progressOf, progressText } from '../../../src/recovery/incident/record-file.js'
import { nodeProgressStore, progressAt } from '../../../src/recovery/incident/store.js'
import { minutesIn, SAMPLE_PROGRESS } from './sample-progress.js'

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

test.each([
  ['cut short', GOOD.slice(0, 200), 'is damaged'],
  ['with a wrong value', GOOD.replace('"to":19', '"to":"19"'), 'is damaged'],
  ['of another cluster', progressText('d', SAMPLE_PROGRESS), 'is damaged'],
  ['of a newer format', GOOD.replace('"format":1', '"format":2'), 'has format 2'],
])('a file %s is reported and kept', async (_, text, problem) => {
  const path = join(folder, 'incident-c.json')
  await writeFile(path, text)
  await expect(nodeProgressStore(folder).update('c', () => SAMPLE_PROGRESS)).rejects.toThrow(`${path} ${problem}`)
  expect(await readFile(path, 'utf8')).toBe(text)
})

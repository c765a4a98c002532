import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseBelow } from './imports.js'

const sources = parseBelow('src')

test('only the owner of origins imports the signs and shapes of emptied logs', () => {
  const isPrivate = (path: string) =>
    /^src\/incident\/origin\/(origin-signs|log-shapes|unwritten-logs|blank-disks|judge-leaders)\./.test(path)
  const importers = [...sources].filter(([path, { files }]) => !isPrivate(path) && files.some(isPrivate))
  expect(importers.map(([path]) => path).sort()).toEqual([
    'src/incident/origin/judge-reading.ts',
    'src/incident/origin/log-origin.ts',
  ])
})

test('the alarms follow from what the owner of origins has judged, and neither it nor a sighting reads them', () => {
  const judges = [...sources.keys()].filter((path) => /^src\/incident\/(origin\/|detectors\/seen-empty)/.test(path))
  expect(judges.filter((path) => /\.alarms\b|[{,] alarms[ ,]|\bAlarm\b/.test(readFileSync(path, 'utf8')))).toEqual([])
})

test('no step, view or command judges a log by its sightings or its first epoch', () => {
  const readers = [...sources.keys()].filter((path) =>
    /\b(seenEmptyLogLookup|isSurelyEmptied|isTrimmed|MIN_EPOCH_OF_EMPTIED_LEADER)\b/.test(readFileSync(path, 'utf8')),
  )
  expect(readers).toContain('src/incident/origin/origin-signs.ts')
  expect(readers.filter((path) => !path.startsWith('src/incident/'))).toEqual([])
})

import { expect, test } from 'vitest'
import { runs } from '../runs.js'
import { KNOWN_GAP_FAILURES } from './known-failures.js'
import { judgeAfterGap } from './second-incident.js'
import { checkIncidents, selectedSeeds } from './survey.js'

const SEEDS = selectedSeeds(runs(60))

test.each([
  ['an inspection is older than a run of its broker', 145],
  ['a look at a host is older than a run of its broker', 254],
  ['a broker has led since it was declared emptied', 44],
  ['a new broker has the id of one that was declared gone', 162],
  ['retention has shortened the log of a broker that replaced a gone one', 154],
])('an old state folder recovers an incident in which %s', async (_, seed) => {
  const { failures, story } = await judgeAfterGap(seed)
  expect(failures, story).toEqual([])
})

test('an old state folder recovers the incident after a gap', { timeout: 90_000 + 4_000 * SEEDS.length }, async () => {
  const survey = await checkIncidents(SEEDS, judgeAfterGap, KNOWN_GAP_FAILURES)
  expect(survey.unexpected).toEqual([])
})

import { expect, test } from 'vitest'
import { isStartUnderWay } from '../../src/assessment/starts-under-way.js'
import { assessed, USUAL } from './steps/assessed.js'

test.each([
  ['launched', 'begun', true],
  ['launched', 'failed', false],
  ['restarting', 'begun', false],
  ['stopped', 'begun', false],
])('a %s broker whose start has %s is under way: %s', async (phase, result, is) => {
  const { steps, reading, incident } = await assessed({ ...USUAL, declared: { 1: 'intact' } })
  const step = steps.find(({ kind }) => kind === 'start')!
  const timeline = [{ at: new Date(), text: '', step: { ...step, result } }]
  const assessment = {
    reading: { ...reading, supervised: new Map([[1, { phase, marks: [] }]]) },
    incident: { ...incident, progress: { ...incident.progress, timeline } },
  }
  expect(isStartUnderWay(step, assessment as never)).toBe(is)
})

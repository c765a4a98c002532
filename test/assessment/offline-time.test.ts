import { expect, it } from 'vitest'
import { type DryRun, dryRunning } from '../../src/assessment/dry-run.js'
import { offlineTime, offlineTimeText } from '../../src/assessment/offline-time.js'
import { runAtOnce } from '../../src/lib/slices.js'
import { assessed, USUAL } from './steps/assessed.js'

const intact = runAtOnce(dryRunning(await assessed({ ...USUAL, declared: { 1: 'intact' } })))
const gone = runAtOnce(dryRunning(await assessed({ ...USUAL, declared: { 1: 'gone' } })))
const withSteps = (dryRun: DryRun, steps: DryRun['steps']): DryRun => ({ ...dryRun, steps })

it('counts a start apart, since its time is not known', () => {
  expect(offlineTime(intact)).toMatchObject({ starts: 1 })
  expect(offlineTime(gone)).toMatchObject({ starts: 0 })
})

it('grows with the bytes to save, at the rate that is allowed', () => {
  const [fast, slow] = [offlineTime(intact)!, offlineTime(intact, 10)!]
  expect(slow.savingSeconds).toBeGreaterThan(10 * fast.savingSeconds)
  expect(Math.abs(slow.seconds - fast.seconds - (slow.savingSeconds - fast.savingSeconds))).toBeLessThanOrEqual(1)
})

it('leaves out what follows the last new leader', () => {
  const save = intact.steps.find(({ step }) => step.kind === 'save')!
  expect(offlineTime(withSteps(intact, [...intact.steps, save]), 10)).toEqual(offlineTime(intact, 10))
  expect(offlineTime(withSteps(intact, [save]))).toBeNull()
})

it.each([
  [{ seconds: 134, savingSeconds: 6, starts: 2 }, '2 min 14 s more (6 s for saves), plus the time of 2 starts.'],
  [{ seconds: 3, savingSeconds: 0, starts: 0 }, '3 s more.'],
])('says %o in one sentence', (time, end) => {
  expect(offlineTimeText(time)).toBe(`The outage lasts about ${end}`)
})

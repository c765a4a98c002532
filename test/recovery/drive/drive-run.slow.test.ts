import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Driver } from '../../../src/recovery/drive/driver.js'
import { broker, log, offline } from '../../../src/simulator/scenarios/parts.js'
import { played } from '../../cli/played.js'

const EPOCHS: [number, number][] = [[0, 0]]
const NEWER = log(0, 13, [...EPOCHS, [1, 10]])
/** Broker 1 has five records that the election of broker 2 truncates, so a save comes first. */
const SCENARIO = {
  clusterId: 'SIMULATED-fresh',
  brokers: [broker(1), broker(2), broker(3, { state: 'down' })],
  topics: [
    {
      name: 'orders',
      partitions: [offline(0, [1, 2, 3], 2, { 1: log(0, 15, EPOCHS), 2: NEWER, 3: NEWER }, { elr: [3] })],
    },
  ],
}
const HOUR_MS = 3_600_000

test.each([
  ['follows one reading in an unattended run', false, 'yes', 0, 0],
  ['follows one reading once Auto is approved', true, 'yes', 0, 0],
  ['is checked again after a person was asked', true, 'skip', 0, 1],
  ['is checked again after a long preview', false, 'yes', HOUR_MS, 1],
  ['is checked again after a long preview in an approved Auto', true, 'yes', HOUR_MS, 1],
] as const)('an election %s', async (_, takesTimeToAnswer, toDryRun, previewMs, readings) => {
  const night = await played(SCENARIO)
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  const events: string[] = []
  // The clock stands still until the election is sent, apart from the time that its preview takes.
  let now = performance.now()
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now)
  onTestFinished(() => clock.mockRestore())
  await night.auto({
    takesTimeToAnswer,
    confirm: async ({ kind }) => (kind === 'dryRun' ? toDryRun : 'yes'),
    progress(event) {
      events.push('step' in event ? `${event.type} ${event.step.kind}` : event.type)
      if (events.at(-1) === 'preview elect') now += previewMs
      if (events.at(-1) === 'performing elect') clock.mockRestore()
    },
  })
  const between = events.slice(events.indexOf('preview elect'), events.indexOf('performing elect'))
  expect(between.filter((type) => type === 'reading')).toHaveLength(readings)
  expect(night.writes).toContain('ElectLeaders')
})

test.each([
  ['once if its reading is still fresh', 'yes', 1],
  ['again after a person was asked', 'skip', 2],
] as const)('a replay is planned %s', async (_, toDryRun, plans) => {
  const night = await played(SCENARIO)
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  const events: string[] = []
  onTestFinished(() => void vi.restoreAllMocks())
  await night.auto({
    takesTimeToAnswer: true,
    confirm: async ({ kind }) => (kind === 'dryRun' ? toDryRun : 'yes'),
    progress(event) {
      events.push('step' in event ? `${event.type} ${event.step.kind}` : event.type)
      if (events.at(-1) === 'step produce') vi.spyOn(performance, 'now').mockReturnValue(0)
      if (events.at(-1) === 'performing produce') vi.restoreAllMocks()
    },
  })
  expect(events.slice(events.indexOf('step produce')).filter((type) => type === 'counted')).toHaveLength(plans)
  expect(night.writes).toContain('Produce')
})

test('recover does not keep its first reading in memory until it ends', async () => {
  const night = await played(SCENARIO)
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  // A spy of Vitest would keep the argument itself.
  const { runUnattended } = Driver.prototype
  onTestFinished(() => void Object.assign(Driver.prototype, { runUnattended }))
  let first: WeakRef<object> | undefined
  Driver.prototype.runUnattended = function (assessed) {
    first = new WeakRef(assessed.assessment.reading)
    return runUnattended.call(this, assessed)
  }
  setFlagsFromString('--expose-gc')
  let isKept: boolean | undefined
  night.beforeEachRequest(async (api) => {
    if (api !== 'Produce') return
    runInNewContext('gc')()
    isKept = first && first.deref() !== undefined
  })
  await night.run('recover', '--yes', '--accept', 'committedLoss,betterMissing')
  expect(isKept).toBe(false)
})

import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { contentsOf } from './harness.js'
import { type Played, played, unwrapped } from './played.js'

const DIVERGED = loadNamedScenario('longest-is-not-best')

/** Appends a record to every partition that has a leader, between any two requests. */
function startProducers(night: Played): void {
  const { simulator } = night
  night.beforeEachRequest(async () => {
    for (const { topic, partition, leader } of [...simulator.inspect().partitions()]) {
      if (leader >= 0) await simulator.apply({ appendRecords: { topic, partition, records: 1 } })
    }
  })
}

async function walked(scenario: object, hasProducers: boolean) {
  const night = await played(scenario)
  if (hasProducers) startProducers(night)
  const steps: string[] = []
  const said = await night.walk(async ({ kind, broker, action }) => {
    if (action.kind === 'wait' && action.until !== 'answers') return true
    // A growing log is saved up to three times in a row before its broker is stopped.
    if (steps.at(-1) !== `${kind} ${broker}`) steps.push(`${kind} ${broker}`)
    return kind !== 'wait'
  })
  const { alarms } = JSON.parse((await night.run('status', '--json')).stdout)
  return { steps, said: unwrapped(said), alarms }
}

test.each(['save-first', 'keep-offsets', 'all-brokers-down', 'emptied-leader', 'failed-directory', 'night-shift'])(
  'producers add no wait, alarm or failure to the steps of %s',
  { timeout: 400_000 },
  async (name) => {
    const quiet = await walked(loadNamedScenario(name), false)
    const busy = await walked(loadNamedScenario(name), true)
    expect(busy.steps).toEqual(quiet.steps)
    expect(busy.alarms).toEqual(quiet.alarms)
    expect(busy.said.match(/Replayed \d+/g)).toEqual(quiet.said.match(/Replayed \d+/g))
    expect(busy.said).not.toMatch(/Not done|has changed|kept changing/)
  },
)

/** The next step replays 500 records from `folder`. */
async function beforeReplay(): Promise<{ readonly night: Played; readonly folder: string }> {
  const night = await played(DIVERGED)
  await night.walk(async ({ kind }) => kind !== 'produce')
  const [name = ''] = await readdir(join(night.folder, 'saved'))
  return { night, folder: join(night.folder, 'saved', name) }
}

test('salvage produce sends what its dry run has counted', async () => {
  const { night, folder } = await beforeReplay()
  startProducers(night)
  expect((await night.run('salvage', 'produce', folder, '--dry-run')).stdout).toContain(
    '500 records of 1 partition will be replayed',
  )
  const { exit, stdout } = await night.run('salvage', 'produce', folder, '--yes')
  expect([exit, stdout]).toEqual([0, '500 records replayed; 1 of 1 partition complete'])
})

test('a replay whose preview could not read the leader sends nothing until another one is confirmed', async () => {
  const { night } = await beforeReplay()
  const asked: { phrase: string | null; wasSent: boolean }[] = []
  const said = await night.walk(
    async () => {
      if (asked.length === 0) night.simulator.addFault({ api: 'Fetch', error: -1 })
      return true
    },
    {
      async confirm(request) {
        const phrase = request.kind === 'step' ? request.phrase : request.kind
        night.simulator.clearFaults()
        asked.push({ phrase, wasSent: night.writes.includes('Produce') })
        return 'yes'
      },
    },
  )
  expect(asked).toEqual([
    { phrase: null, wasSent: false },
    { phrase: expect.stringMatching(/^replay /), wasSent: false },
  ])
  expect(unwrapped(said)).toMatch(/Not counted.*orders-0.*Not done.* 500 records of .*Replayed 500/)
})

test('a replay with nothing to send needs no confirmation', async () => {
  const { night, folder } = await beforeReplay()
  await night.runAsColleague('salvage', 'produce', folder, '--yes')
  const before = contentsOf(night.simulator)
  const { exit, stdout } = await night.run('recover')
  expect(exit).toBe(0)
  expect(stdout).toMatch(/Replayed 0 records[\s\S]*No step is left/)
  expect(contentsOf(night.simulator)).toEqual(before)
})

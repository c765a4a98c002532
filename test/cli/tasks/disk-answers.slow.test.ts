import { expect, test } from 'vitest'
import { incidentStateFolder, rememberedFactsIn } from '../../../src/cli/tasks/journals.js'
import { DISK_ANSWERS } from '../../../src/incident/detectors/declarations.js'
import { nodeProgressStore } from '../../../src/incident/files/store.js'
import { loadIncident } from '../../../src/incident/incident-stores.js'
import { played } from '../played.js'

const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** Broker 3 led t-0 last, and is down. */
async function outage() {
  const state = { assignment: [3, 1], leader: -1, leaderEpoch: 3, isr: [], elr: [3], lastKnownElr: [3] }
  const night = await played({
    clusterId: 'SIMULATED-answers',
    brokers: [1, 3].map((id) => ({ id, logDirs: ['/d'], state: id === 3 ? 'down' : 'up' })),
    topics: [{ name: 't', partitions: [{ partition: 0, ...state, logs: { 1: log(8), 3: log(8) } }] }],
  })
  async function declared() {
    const stores = { memory: rememberedFactsIn([]), progress: nodeProgressStore(incidentStateFolder()) }
    const { declarations = [] } = (await loadIncident(stores, night.simulator.clusterId)).remembered
    return declarations.map(({ at: _, ...fact }) => fact)
  }
  const planned = async (...args: string[]) => {
    const { steps } = JSON.parse((await night.run('recover', '--dry-run', '--json', ...args)).stdout)
    return steps.flatMap(({ state, title }: { state: string; title: string }) => (state === 'done' ? [] : title))
  }
  return { ...night, declared, planned }
}

test.each(DISK_ANSWERS)(
  '--disks 3=%s records what declare records, and a dry run only shows its steps',
  async (disks) => {
    const first = await outage()
    const shown = await first.planned('--disks', `3=${disks}`)
    expect(await first.declared()).toEqual([])
    await first.run('declare', '--broker', '3', '--disks', disks)
    expect(await first.planned()).toEqual(shown)
    const byDeclare = await first.declared()

    const second = await outage()
    expect((await second.run('recover', '--disks', `3=${disks}`)).stdout).toContain('Recorded: the disks of broker 3')
    expect(await second.declared()).toEqual(byDeclare)
  },
)

test('the same command, run again after the broker has returned, declares nothing', async () => {
  const { run, simulator, declared } = await outage()
  expect((await run('recover', '--yes', '--disks', '3=intact')).stdout).toContain('Start broker 3')
  expect((await run('recover', '--yes', '--disks', '3=intact')).stderr).not.toContain('is not used')
  await simulator.apply({ brokerUp: 3 })
  const again = await run('recover', '--yes', '--disks', '3=emptied')
  expect(again).toMatchObject({ exit: 0, stderr: expect.stringContaining('--disks 3=emptied is not used') })
  expect(await declared()).not.toContainEqual(expect.objectContaining({ disks: 'emptied' }))
})

test.each([
  ['3', /BROKER=STATE is expected/],
  ['3=fine', /BROKER=STATE is expected/],
  ['x=intact', /An integer/],
  ['3=intact,9=gone', /no broker 9/],
  ['3=intact,3=gone', /broker 3 is given twice/],
])('--disks %s is refused, and nothing is recorded', async (value, message) => {
  const { run, declared } = await outage()
  await expect(run('recover', '--yes', '--disks', value)).rejects.toThrow(message)
  expect(await declared()).toEqual([])
})

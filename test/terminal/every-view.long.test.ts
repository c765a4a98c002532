import { readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { ConsoleServices } from '../../src/console/model/services.js'
import { createScreens } from '../../src/console/screens/all.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { calmNight } from './harness/calm-night.js'
import { readyToElect } from './harness/ready-to-elect.js'
import { expectRestored, type ShellJob } from './harness/shell-job.js'
import { moveTo, type SimulatedConsoles, simulatedConsoles } from './harness/simulated-console.js'

// Proves, in a real pty under a real shell: in whatever view the console is when SIGTERM comes, and whatever lies over it, the terminal is as it was before.

type Way = (job: ShellJob) => Promise<void>

const seen = new Set<string>()

/** Keys, then what must show before the next ones. */
const press =
  (...steps: readonly (readonly [string, string | RegExp])[]): Way =>
  async (job) => {
    for (const [keys, shows] of steps) {
      job.send(keys)
      await job.waitFor(shows)
    }
  }
const ways =
  (...all: readonly Way[]): Way =>
  async (job) => {
    for (const way of all) await way(job)
  }

async function endedBySigterm(job: ShellJob): Promise<void> {
  process.kill(job.jobPid(), 'SIGTERM')
  await job.waitFor('code=143')
  await expectRestored(job, 'kafka-recovery.js')
}

const listed = press(['', '15 waiting for a broker to start'])
const planOfB: Way = ways(listed, press(['b', 'Type "gone 1 2"'], ['gone 1 2\r', '9 to elect']))

const failedDir = press(['', '1 disk FAILED'], ['2', /^> +3 {2}\/data\/b +FAILED/m])

/** Where plans are edited. */
const editorFolders = ({ home }: SimulatedConsoles) => readdirSync(home).filter((name) => name.includes('-edit-'))

describe('a bad night', () => {
  let night: SimulatedConsoles
  beforeAll(async () => {
    const { events: _, ...still } = loadNamedScenario('night-shift')
    night = await simulatedConsoles(still)
  })
  // A partition that one console took out of its plan would stay out of the next one's.
  afterEach(() => rmSync(join(night.home, 'drafts'), { recursive: true, force: true }))
  afterAll(() => night.stop())

  const views: readonly [screen: string, Way][] = [
    ['partitions', listed],
    ['topics', ways(listed, press(['t', ', by topic']))],
    ['compare', ways(listed, press(['\r', 'IF ELECTED']))],
    [
      'records',
      ways(
        listed,
        (job) => moveTo(job, /^> +clickstream-57 /),
        press(['\r', 'IF ELECTED'], ['v', 'y confirm'], ['y', /1,844 +1 /]),
      ),
    ],
    ['recovery', ways(listed, press(['!', 'DANGER: Stop broker 6']))],
    ['dry-run', ways(listed, press([':dry-run\r', 'Nothing is sent from here']))],
    ['dry-run-details', ways(listed, press(['d', 'Nothing is sent from here'], ['\t', 'Dry run: All steps']))],
    ['log-dirs', failedDir],
    ['brokers', press(['3', /^> +\d {2}DOWN/m])],
    ['plan', ways(press(['4', 'Nothing is planned'], ['1', '>1 Partitions']), planOfB)],
    ['planned', ways(planOfB, press(['v', 'The whole plan']))],
    ['consumers', ways(planOfB, press(['C', /consumer groups/]))],
    ['activity', press(['', 'Press ! for the steps'], ['5', 'ALARM: Broker 6'])],
    ['earlier', press(['', 'Press ! for the steps'], ['E', 'Elections that were made on this machine'])],
  ]
  it.each(views)('%s', async (screen, way) => {
    const job = await night.openJob()
    await way(job)
    await endedBySigterm(job)
    seen.add(screen)
  })

  const overlays: readonly [string, Way][] = [
    ['help', press(['?', '─ Help '])],
    ['the palette', press([':', '── commands: the arrow keys choose'], ['pla', '> '])],
    ['a filter', ways(listed, press(['/ord', '/ord']))],
    ['a question with an expected text', ways(listed, press(['b', 'Type "gone 1 2"'], ['gone 1', '>']))],
    ['a question for free text', ways(planOfB, press(['x', 'Path of the new plan file']))],
    [
      'a terminal that has become too small',
      async (job) => {
        job.resize(50, 10)
        await job.waitFor('Too small')
        // What bash shows afterwards needs its room again.
        job.resize(80, 24)
        await job.waitFor('15 waiting for a broker to start')
      },
    ],
  ]
  it.each(overlays)('%s', async (_name, way) => {
    const job = await night.openJob()
    await way(job)
    await endedBySigterm(job)
  })

  it('an editor has the terminal: it is ended with the console', async () => {
    const editor = join(night.home, 'editor.sh')
    writeFileSync(editor, '#!/bin/sh\necho EDITING\nexec cat\n', { mode: 0o755 })
    const job = await night.openJob({ env: { EDITOR: editor, TMPDIR: night.home } })
    await ways(planOfB, press(['e', 'Open it in'], ['\r', 'EDITING']))(job)
    expect(editorFolders(night)).toHaveLength(1)
    await endedBySigterm(job)
    // And its file is gone.
    expect(editorFolders(night)).toEqual([])
  })

  it('the list of saved clusters', async () => {
    const profiles = { here: { bootstrapServers: night.simulator.bootstrapServers, label: 'prod-eu' } }
    writeFileSync(join(night.home, 'profiles.json'), JSON.stringify({ profiles }), { mode: 0o600 })
    const job = await night.openJob({ args: [], firstScreen: 'saved clusters' })
    await endedBySigterm(job)
  })
})

describe('after the first step has saved records', () => {
  let night: SimulatedConsoles
  beforeAll(async () => {
    night = await simulatedConsoles(loadNamedScenario('save-first'))
    const screen = await night.open({ staysOnRecovery: true })
    await screen.waitFor('enter do step 1')
    screen.send('\r')
    await screen.waitFor('enter do step 2')
    await screen.dispose()
  })
  afterAll(() => night.stop())

  const folders = press(['6', /salvage-\w+ +2 +601 /])
  const partitions = ways(folders, press(['\r', 'Partitions in salvage-']))
  it.each<[screen: string, Way]>([
    ['saved', folders],
    ['saved-partitions', partitions],
    ['saved-records', ways(partitions, press(['\r', /> +4,000 +0 /]))],
    ['account', press(['', 'DO NOW'], ['A', 'Partitions offline: 2 of 3'])],
  ])('%s', async (screen, way) => {
    const job = await night.openJob()
    await way(job)
    await endedBySigterm(job)
    seen.add(screen)
  })
})

describe('a recovery', () => {
  const elect = async (job: ShellJob) => {
    await job.waitFor(readyToElect(13))
    await press(
      ['a', '13 to elect'],
      ['a', 'Type: elect 13 partitions'],
      ['elect 13 partitions\r', /RUNNING:? +(Step \d+: )?Elect|13 elected/],
    )(job)
  }
  const slow = ({ simulator }: SimulatedConsoles, delayMs: number) => {
    for (const broker of [1, 2]) simulator.addFault({ broker, api: 'ElectLeaders', delayMs })
  }
  const withNight = async (work: (night: SimulatedConsoles) => Promise<void>) => {
    const night = await simulatedConsoles(calmNight())
    try {
      await work(night)
    } finally {
      await night.stop()
    }
  }

  it('under way: after its batch, with every assignment put back', () =>
    withNight(async (night) => {
      const before = night.assignments()
      const job = await night.openJob()
      // Long enough to be seen on a busy machine.
      slow(night, 5_000)
      await elect(job)
      await expect.poll(() => night.writes().map(({ api }) => api)).toContain('ElectLeaders')
      await endedBySigterm(job)
      expect(night.assignments()).toEqual(before)
      expect(night.leaderOf('orders', 0)).toBe(2)
    }))

  it('reported', () =>
    withNight(async (night) => {
      const job = await night.openJob()
      await elect(job)
      await job.waitFor('13 elected')
      await endedBySigterm(job)
      seen.add('report')
    }))

  it('interrupted, and to be restored', () =>
    withNight(async (night) => {
      const first = await night.openJob()
      slow(night, 60_000)
      await elect(first)
      await expect.poll(() => night.writes().map(({ api }) => api)).toContain('ElectLeaders')
      process.kill(first.jobPid(), 'SIGKILL')
      night.simulator.clearFaults()
      await first.waitFor('code=137')
      const job = await night.openJob()
      await job.waitFor('may have left 13 assignments re-ordered')
      await press(['R', /Restore: \d+ of \d+ to restore/])(job)
      await endedBySigterm(job)
      seen.add('restore')
    }))
})

it('that was every view there is', () => {
  const all = createScreens({} as ConsoleServices).map(({ id }) => id)
  expect([...seen].sort()).toEqual([...all].sort())
})

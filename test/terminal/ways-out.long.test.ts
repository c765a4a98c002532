import { writeFileSync } from 'node:fs'
import { describe, expect, it, onTestFinished } from 'vitest'
import { calmNight } from './harness/calm-night.js'
import { BARS, confirm, press } from './harness/operate.js'
import { expectRestored, type ShellJob } from './harness/shell-job.js'
import { simulatedConsoles } from './harness/simulated-console.js'

// In a real pty under a real shell: however the console ends, the terminal is as it was before.

const TAKEN = {
  alternateScreen: true,
  cursorVisible: false,
  bracketedPaste: true,
  wraparound: false,
  mouse: false,
  cooked: false,
}

/** `bug` runs in the console's process at SIGUSR2. */
async function open({ bug = '', alternateScreen = true } = {}) {
  const night = await simulatedConsoles(calmNight())
  onTestFinished(() => night.stop())
  writeFileSync(`${night.home}/bug.cjs`, `process.on('SIGUSR2', () => { ${bug} })`)
  const env = { NODE_OPTIONS: `--require ${night.home}/bug.cjs` }
  const job = await night.openJob({ env, alternateScreen, columns: 140, rows: 50 })
  expect(job.state).toEqual({ ...TAKEN, alternateScreen })
  return { night, job }
}

const signal = (name: NodeJS.Signals) => (job: ShellJob) => process.kill(job.jobPid(), name)

describe('every way out gives the terminal back', () => {
  it.each<[string, (job: ShellJob) => unknown, number, string?]>([
    ['q', (job) => job.send('q'), 0],
    ['ctrl-c', (job) => job.send('\x03'), 0],
    ['ctrl-c in an unfinished paste', async (job) => [job.send('\x1b[200~'), job.send('\x03')], 0],
    ['SIGTERM', signal('SIGTERM'), 143],
    ['SIGHUP', signal('SIGHUP'), 129],
    ['SIGINT', signal('SIGINT'), 130],
    ['SIGQUIT', signal('SIGQUIT'), 131],
    ['an exception', signal('SIGUSR2'), 1, "throw new Error('bug')"],
    ['a rejection', signal('SIGUSR2'), 1, "Promise.reject(new Error('bug'))"],
    ['process.exit', signal('SIGUSR2'), 7, 'process.exit(7)'],
  ])('%s', async (_name, leave, code, bug = '') => {
    const { job } = await open({ bug })
    await leave(job)
    await job.waitFor(`code=${code}`)
    await expectRestored(job, 'kafka-recovery.js')
  })

  it('a warning is printed only after the screen is left', async () => {
    const { job } = await open({ bug: "console.error('a library complains'); process.kill(process.pid, 'SIGTERM')" })
    signal('SIGUSR2')(job)
    await job.waitFor(/a library complains.*code=143/s)
  })

  it('without an alternate screen, nothing of the last frame is left', async () => {
    const { job } = await open({ alternateScreen: false })
    await press(job, 'q', 'code=0')
    expect(job.text()).not.toContain(BARS)
  })
})

it('SIGTERM during an election ends it cleanly, with every assignment restored', async () => {
  const { night, job } = await open()
  const before = night.assignments()
  for (const broker of [1, 2]) night.simulator.addFault({ broker, api: 'ElectLeaders', delayMs: 1_500 })
  job.send('r')
  await confirm(job)
  await expect.poll(() => night.writes().map(({ api }) => api)).toContain('ElectLeaders')
  await press(job, '\x1a', 'A recovery is running')
  signal('SIGTERM')(job)
  await job.waitFor('code=143')
  expect([night.assignments(), night.leaderOf('orders', 0)]).toEqual([before, 2])
})

it('an election goes on while the terminal takes no output', async () => {
  const { night, job } = await open()
  job.send('r')
  await confirm(job, async () => {
    for (const broker of [1, 2]) night.simulator.addFault({ broker, api: 'Metadata', delayMs: 300 })
  })
  job.stall(true)
  job.send('1234'.repeat(15))
  await expect.poll(() => night.leaderOf('payments', 0), { timeout: 90_000 }).toBeGreaterThan(0)
})

it.each<[string, (job: ShellJob) => unknown]>([
  ['ctrl-z', (job) => job.send('\x1a')],
  ['SIGSTOP', signal('SIGSTOP')],
])('after %s, fg draws everything again, with its state', async (_name, stop) => {
  const { job } = await open()
  await press(job, 'jj ', '1 marked')
  stop(job)
  await job.waitFor('Stopped')
  await press(job, '\rfg\r', (lines) => lines[1]!.includes('1 marked') && !lines.join('\n').includes('Stopped'))
  expect(job.state).toEqual(TAKEN)
  await press(job, 'j', '5 of 14')
  await press(job, 'q', '14 of 14 partitions offline')
  await expectRestored(job, '14 of 14 partitions offline')
})

import { spawn } from '@lydell/node-pty'
import { expect, onTestFinished, test } from 'vitest'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { bin, contentsOf, start } from '../harness.js'
import { type Played, played, unwrapped } from '../played.js'

const DIVERGED = loadNamedScenario('longest-is-not-best')
const RECOVER = 'Type "recover cluster"'
const ELECT = 'elect 1 partition'

interface Terminal {
  /** Waits for a text after the last one that was awaited. */
  shows(text: string): Promise<void>
  answer(question: string, line: string): Promise<void>
  press(keys: string): void
  kill(signal: string): void
  readonly exit: Promise<number>
}

function recoverOnTerminal({ server }: Played): Terminal {
  const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' }
  const terminal = spawn(process.execPath, [bin('kafka-recovery'), 'recover', ...server], { cols: 80, rows: 24, env })
  let unread = ''
  let isRunning = true
  terminal.onData((data) => {
    unread += data
  })
  const exit = new Promise<number>((resolve) =>
    terminal.onExit(({ exitCode }) => {
      isRunning = false
      resolve(exitCode)
    }),
  )
  onTestFinished(() => (isRunning ? terminal.kill('SIGKILL') : undefined))
  const shows = async (text: string): Promise<void> => {
    await expect.poll(() => unread).toContain(text)
    unread = unread.slice(unread.indexOf(text) + text.length)
  }
  return {
    shows,
    async answer(question, line) {
      await shows(question)
      terminal.write(`${line}\r`)
    },
    press: (keys) => terminal.write(keys),
    kill: (signal) => terminal.kill(signal),
    exit,
  }
}

test('on a terminal a mistake is asked again, Ctrl-C sends nothing, and the next run goes on', async () => {
  const night = await played(DIVERGED)
  const first = recoverOnTerminal(night)
  await first.answer('Broker 3: ', '?')
  await first.answer('ls -l', 'yes')
  await first.answer('Answer intact, ', 'gone')
  await first.answer(RECOVER, 'steps')
  await first.answer(`Type "${ELECT}"`, 'elect')
  await first.shows('did not match')
  await first.shows(`Type "${ELECT}"`)
  first.press('\x03')
  await first.shows('stopped by SIGINT; run recover again')
  expect(await first.exit).toBe(130)
  expect(night.writes).toEqual([])

  const second = recoverOnTerminal(night)
  await second.shows('3  Elect')
  await second.answer(RECOVER, 'steps')
  await second.shows('Step: Elect')
  await second.answer(`Type "${ELECT}"`, ELECT)
  await second.answer('or "skip"', 'skip')
  await second.shows('No step is left')
  expect(await second.exit).toBe(0)
  expect(night.writes).not.toContain('Produce')
})

test('a step by hand is awaited, also after the connection was lost', async () => {
  const night = await played(loadNamedScenario('wait-for-the-return'))
  const first = recoverOnTerminal(night)
  await first.answer('Broker 1: ', 'intact')
  await first.answer('Type "recover cluster" to run it', 'recover cluster')
  await first.shows('Waiting until the cluster shows it')
  first.kill('SIGHUP')
  expect(await first.exit).toBe(129)

  const second = recoverOnTerminal(night)
  await second.answer('Type "recover cluster" to run it', 'recover cluster')
  await second.shows('Waiting until the cluster shows it')
  await night.simulator.apply({ brokerUp: 1 })
  await second.shows('All 2 partitions have a leader')
  expect(await second.exit).toBe(0)
})

test.each([
  ['SIGKILL', 'ElectLeaders'],
  ['SIGHUP', 'ElectLeaders'],
  ['SIGKILL', 'Produce'],
  ['SIGINT', 'Produce'],
] as const)('after %s during %s, the next run restores the assignment and replays once', async (signal, api) => {
  const night = await played(DIVERGED)
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  night.simulator.addFault({ api, delayMs: 1_500, times: 1 })
  const running = start('kafka-recovery', ['recover', '--yes', ...night.server])
  await expect.poll(() => night.writes).toContain(api)
  running.kill(signal)
  await running
  // The delayed request still takes effect.
  await expect.poll(() => contentsOf(night.simulator)[0]?.leader).toBe(2)

  const { exit, stdout } = await night.run('recover', '--yes')
  expect(exit, stdout).toBe(0)
  expect(unwrapped(stdout)).toContain('Replayed: 500 records')
  const [orders] = contentsOf(night.simulator)
  expect(orders?.replicas).toEqual([1, 2, 3])
  expect(orders?.logs).toContainEqual(expect.objectContaining({ broker: 2, logEndOffset: 1_700 }))
})

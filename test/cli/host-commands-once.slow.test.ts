import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { start } from './harness.js'
import { runInProcess } from './in-process.js'
import { played, unwrapped } from './played.js'

const RECOVER = ['recover', '--profile', 'night', '--yes', '--accept', 'unreadLog']
const recover = (...args: readonly string[]) => runInProcess(['kafka-recovery', ...RECOVER, ...args])

/** The next host step starts broker 1. The profile's commands only note that they ran. */
async function beforeStart() {
  const night = await played(loadNamedScenario('wait-for-the-return'))
  const [script, log] = [join(night.folder, 'host.sh'), join(night.folder, 'host.log')]
  await writeFile(log, '')
  await writeFile(script, `echo "$@" >> ${log}`)
  const commands = ['stop', 'start', 'restart'].flatMap((name) => [`--repair-${name}`, `sh ${script} ${name} {broker}`])
  await night.run('profiles', 'add', 'night', ...commands)
  await night.run('declare', '--broker', '1', '--disks', 'intact')
  return { night, ran: () => readFile(log, 'utf8') }
}

test('a run after a kill waits for the start that the killed one has run', async () => {
  const { night, ran } = await beforeStart()
  const killed = start('kafka-recovery', RECOVER)
  await expect.poll(ran).toBe('start 1\n')
  killed.kill('SIGKILL')
  await killed

  const waited = await recover('--time-limit-ms', '1')
  expect(waited.exit).toBe(1)
  expect(unwrapped(waited.stdout)).toMatch(/command for this step ran at .* recover --step start-1/)

  const named = start('kafka-recovery', [...RECOVER, '--step', 'start-1'])
  let said = ''
  named.stdout.on('data', (data) => {
    said += data
  })
  await expect.poll(() => unwrapped(said)).toContain('Waiting')
  await night.simulator.apply({ brokerUp: 1 })
  expect((await named).exitCode).toBe(0)
  expect(await ran()).toBe('start 1\n')
})

test('a start is not run again after another step came in between', async () => {
  const { night, ran } = await beforeStart()
  const running = start('kafka-recovery', RECOVER)
  let said = ''
  running.stdout.on('data', (data) => {
    said += data
  })
  await expect.poll(ran).toBe('start 1\n')
  night.simulator.addFault({ api: 'ListOffsets', error: -1 })
  await expect.poll(() => said).toContain('to report its logs')
  night.simulator.clearFaults()
  await expect.poll(() => said).toMatch(/to report its logs[\s\S]*Start broker 1[\s\S]*Waiting/)
  await night.simulator.apply({ brokerUp: 1 })
  expect((await running).exitCode).toBe(0)
  expect(await ran()).toBe('start 1\n')
  expect(said).not.toContain('do not start')
})

test('--step runs a command again once its time limit has passed without an effect', async () => {
  const { ran } = await beforeStart()
  await recover('--time-limit-ms', '1500')
  await recover('--step', 'start-1', '--time-limit-ms', '1500')
  expect(await ran()).toBe('start 1\nstart 1\n')
})

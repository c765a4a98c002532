import { describe, expect, test } from 'vitest'
import { NO_TERMINAL_HINT } from '../../../src/hosts/run-command.js'
import { played, unwrapped } from '../played.js'
import { runMain } from '../run-main.js'

/** A ZooKeeper cluster has no address for a broker that is down. Broker 1 has the only replica of each partition. */
function onlyReplicas(logDirs: readonly string[]) {
  const partitions = logDirs.map((logDir, partition) => ({
    partition,
    assignment: [1],
    leader: 1,
    leaderEpoch: 0,
    isr: [1],
    logs: { 1: { logDir, logStartOffset: 0, logEndOffset: 5, epochs: [[0, 0]] } },
  }))
  const brokers = [1, 2].map((id) => ({ id, logDirs }))
  return { clusterId: 'SIMULATED-hosts', personality: 'zookeeper', brokers, topics: [{ name: 't', partitions }] }
}

/** Every command prints its placeholders and fails, so that no run waits for its effect. */
async function withCommands(failed: readonly string[], ...placeholders: readonly string[]) {
  const { simulator, server } = await played(onlyReplicas(['/data/a', '/data/b', '/data/c']))
  const argv = JSON.stringify(['/bin/sh', '-c', 'echo ran with "$@"; exit 1', 'sh', ...placeholders])
  const commands = ['stop', 'start', 'check-disk'].flatMap((name) => [`--repair-${name}`, argv])
  expect((await runMain('kafka-recovery', ['profiles', 'add', 'p', ...server, ...commands])).exit).toBe(0)
  const run = async (line: string) => {
    const { stdout, stderr } = await runMain('kafka-recovery', [...line.split(' '), '--profile', 'p'])
    return unwrapped(`${stdout} ${stderr}`)
  }
  for (const path of failed) await simulator.apply({ failLogDir: { broker: 1, path } })
  await run('status')
  return {
    run,
    async recover(state: 'up' | 'down') {
      if (state === 'down') await simulator.apply({ brokerDown: 1 })
      for (const dir of state === 'up' ? failed.map((path) => ` --log-dir ${path}`) : ['']) {
        await run(`declare --broker 1 --disks intact${dir}`)
      }
      return run('recover --yes --accept repairDisk')
    },
    simulator,
  }
}

describe('{logDir} in a step', () => {
  test.each(['up', 'down'] as const)('is the one failed directory of a broker that is %s', async (state) => {
    const { recover } = await withCommands(['/data/b'], '{logDir}')
    expect(await recover(state)).toContain(`| ran with /data/b | ${NO_TERMINAL_HINT}`)
  })

  test.each([
    ['start', 'down', []],
    ['start', 'down', ['/data/b', '/data/c']],
    ['stop', 'up', ['/data/b', '/data/c']],
  ] as const)(
    'has no value in the %s of a broker that is %s, with failed directories %j',
    async (name, state, failed) => {
      const said = await (await withCommands(failed, '{logDir}')).recover(state)
      expect(said).toContain(`repair.commands.${name} needs {logDir}`)
      expect(said).not.toContain('| ran with')
    },
  )

  test('is refused in the inspect command, which is about all directories', async () => {
    const { server } = await played(onlyReplicas(['/data/a']))
    const added = await runMain('kafka-recovery', ['profiles', 'add', 'p', ...server, '--repair-inspect', 'x {logDir}'])
    expect(added).toMatchObject({ exit: 2, stderr: expect.stringContaining('{logDir} has no value') })
  })
})

describe('{host} of a broker that is down', () => {
  test('is the last known one in a step', async () => {
    const { recover } = await withCommands(['/data/b'], '{host}')
    expect(await recover('down')).toContain('| ran with 127.0.0.1')
  })

  test('has no value if the broker was not seen during the incident', async () => {
    const said = await (await withCommands([], '{host}')).recover('down')
    expect(said).toContain('repair.commands.start needs {host}')
    expect(said).not.toContain('| ran with')
  })
})

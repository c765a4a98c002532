import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { HostCheck } from '../../src/recovery/read/check-hosts.js'
import { runInProcess } from '../cli/in-process.js'
import { played } from '../cli/played.js'
import { fakeHost } from './fake-nodes.js'

const ENV = ['--host-prefix', 'env']

/** A simulated broker, and a process that passes for it. Its id is its own, since other nodes may run on this machine. */
async function running({ isLocked = true } = {}) {
  const host = fakeHost()
  const [id, dir] = [randomInt(1e3, 1e6), join(host.root, 'data')]
  const night = await played({ clusterId: `SIMULATED-${id}`, brokers: [{ id, logDirs: [dir] }], topics: [] })
  await night.simulator.writeDisk(id, dir, dir)
  const file = host.write('server.properties', `process.roles=broker\nnode.id=${id}\nlog.dirs=/unused\n`)
  const lock = isLocked ? join(dir, '.lock') : ''
  const stop = await host.java(['kafka.Kafka', file, '--override', `log.dirs=${dir}`], { lock })
  const failing = async (...args: string[]) => {
    const { exit, stdout } = await night.run('check', '--json', ...args)
    const failed = JSON.parse(stdout).hosts.filter(({ works, optional }: HostCheck) => works === false && !optional)
    expect(exit).toBe(failed.length === 0 ? 0 : 1)
    return failed.map(({ name, detail }: HostCheck) => `${name}: ${detail}`).join('\n')
  }
  return { ...host, id, dir, file, night, stop, failing }
}

it('check passes with only a host prefix, and explains its benefit if none is given', async () => {
  const { id, file, night, failing } = await running()
  expect(await failing(...ENV)).toBe('')
  expect((await night.run('check', '--all', ...ENV)).stdout).toMatch(
    new RegExp(`settings ${id} +ok: ${file}, --override of`),
  )
  expect((await night.run('check')).stdout).toContain('With --host-prefix')
})

it('check names a dedicated controller whose host it cannot reach, and passes', async () => {
  const { night } = await running()
  const onlyBrokers = ['--host-prefix', JSON.stringify(['sh', '-c', 'test {broker} != 3000 && exec "$@"', 'sh'])]
  const { exit, stdout } = await night.run('check', ...onlyBrokers)
  expect([exit, stdout]).toEqual([0, expect.stringMatching(/^hosts: 1 of 2 nodes passed; NOT REACHED: 3000;/m)])
})

it('check reports a failure of each of its host tests', async () => {
  const { id, root, write, failing } = await running({ isLocked: false })
  expect(await failing('--host-prefix', 'false')).toMatch(/^shell: No shell/)
  expect(await failing(...ENV, '--server-properties', '/none')).toMatch(/^settings: .*no such file/)
  expect(await failing(...ENV, '--server-log', '/none')).toMatch(/^lock: it is not visible.*\nlog: \/none does not/)
  const withDirs = ['--server-properties', write('old.properties', `log.dirs=${root}/old`)]
  expect(await failing(...ENV, ...withDirs)).toMatch(/^directories: .*old is missing/)
  write('old/meta.properties', `node.id=${id}\ncluster.id=another`)
  expect(await failing(...ENV, ...withDirs)).toMatch(/^directories: .*of cluster another/)
  write('old/meta.properties', `node.id=${id}\ncluster.id=SIMULATED-${id}`)
  expect(await failing(...ENV, ...withDirs)).toMatch(/^directories: the broker reports .*data/)
})

it('check looks for the programs of a profile, and runs none', async () => {
  const { root, night, failing } = await running()
  const commands = ['--repair-start', `touch ${root}/ran`, '--repair-stop', 'no-such-program {host}']
  expect((await night.run('profiles', 'add', 'site', ...ENV, ...commands)).exit).toBe(0)
  expect(await failing('--profile', 'site')).toBe('stop: no-such-program was not found on this machine')
  expect(existsSync(join(root, 'ran'))).toBe(false)
})

it('a command on a cluster names the settings that it assumes only the first time', async () => {
  const { id, night } = await running({ isLocked: false })
  const noted = async () =>
    (await night.run('inspect', '--broker', String(id), ...ENV)).stderr.includes('assumed for node')
  expect([await noted(), await noted()]).toEqual([true, false])
})

it('status remembers a broker for inspect, and does not need its host', async () => {
  const { id, dir, night, stop } = await running()
  expect(await night.run('status', '--host-prefix', 'false')).toMatchObject({ exit: 0, stderr: '' })
  expect((await night.run('status', ...ENV)).stderr).toMatch(/^assumed for node \d+: .*from its process\)\n?$/)
  await stop()
  // The directory tells this node from others that run on this machine.
  const { exit, stdout, stderr } = await runInProcess([
    'kafka-recovery',
    'inspect',
    '--json',
    ...ENV,
    '--host-log-dirs',
    dir,
  ])
  expect([exit, JSON.parse(stdout).broker]).toEqual([0, id])
  expect(stderr).toMatch(/^assumed for node \d+: .*as it last ran\)\n?$/)
})

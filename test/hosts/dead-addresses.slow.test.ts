import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../cli/played.js'
import { REMEDIED } from './faults.js'
import { OUTAGE, onHosts } from './on-hosts.js'

/** ZooKeeper mode reports no address for broker 1, which is down and needs a remedy. */
async function outage() {
  const staged = await onHosts({ ...OUTAGE, personality: 'zookeeper' }, ['env', 'HOST={host}'])
  REMEDIED['lost+found']!.make(staged.disk)
  return staged
}

/** The same after a `check` of the healthy cluster. */
async function seenBefore() {
  const staged = await outage()
  const { simulator } = staged.night
  await simulator.apply({ brokerUp: 1 })
  await expect
    .poll(() => [0, 1].map((one) => simulator.inspect().partition('orders', one)?.isr.length), { timeout: 20_000 })
    .toEqual([2, 2])
  await staged.run('check')
  await simulator.apply({ brokerDown: 1 })
  return staged
}

test('a script is given the flag for an unknown host, and the disks are read with it', async () => {
  const { run, night } = await outage()
  expect((await run('recover', '--yes')).stderr).toContain('--broker-endpoint 1=HOST:PORT')
  const endpoint = `1=127.0.0.1:${night.simulator.ports.get(1)}`
  expect((await run('recover', '--yes', '--broker-endpoint', endpoint)).stdout).toContain('Made 1 change')
})

test('a person is asked until the host is usable, and the answer is remembered', async () => {
  const { run, night, json } = await outage()
  await run('profiles', 'add', 'site')
  const answers = ['two words', 'localhost']
  const operator = { askHost: async () => answers.shift() ?? null, confirm: async () => 'no' as const }
  await night.auto(operator, 'site')
  expect([answers, (await json('inspect', '--broker', '1')).faults]).toMatchObject([[], [{ code: 'foreignFolder' }]])
})

test('an address is remembered from a healthy cluster', async () => {
  expect((await (await seenBefore()).json('inspect', '--broker', '1')).faults).toMatchObject([
    { code: 'foreignFolder' },
  ])
})

test('a remembered address gets no command and no write unless its disks name the broker', async () => {
  const { run, disk, host, dirs } = await seenBefore()
  const metas = [disk.a, disk.b].map((dir) => join(dir, 'meta.properties'))
  const own = readFileSync(metas[0]!, 'utf8')
  const commands = ['--repair-start', '--repair-stop'].flatMap((flag) => [flag, `touch ${disk.a}/{host}`])
  await run('declare', '--broker', '1', '--disks', 'intact')
  for (const [meta, setting, problem] of [
    [own.replace(OUTAGE.clusterId, 'other'), '', 'Its disks belong to cluster other'],
    [own.replace(/id=1$/m, 'id=7'), '', 'Its disks belong to node 7'],
    ['', '', 'Its disks name no cluster'],
    [own, 'node.id=7\n', 'It has node 7'],
  ] as const) {
    for (const path of metas) writeFileSync(path, meta)
    appendFileSync(join(host, 'server.properties'), setting)
    const before = dirs()
    const { stderr } = await run('recover', '--yes', '--time-limit-ms', '500', ...commands)
    expect([dirs(), unwrapped(stderr)]).toEqual([before, expect.stringContaining(problem)])
  }
})

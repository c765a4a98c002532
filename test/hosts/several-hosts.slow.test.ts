import { mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { played } from '../cli/played.js'
import { logOn } from './on-hosts.js'

const STOPPED = [1, 2, 3]

/** A host answers a request about a partition only once so many hosts have had one. */
async function threeStopped(together: number) {
  const partitions = STOPPED.map((id, partition) => {
    return { partition, assignment: [id], leader: -1, leaderEpoch: 1, isr: [id], logs: { [id]: logOn('/a', 9) } }
  })
  const brokers = [...STOPPED.map((id) => ({ id, state: 'down', logDirs: ['/a'] })), { id: 4, logDirs: ['/a'] }]
  const night = await played({ clusterId: 'SIMULATED-hosts', brokers, topics: [{ name: 'orders', partitions }] })
  const asked = join(night.folder, 'asked')
  mkdirSync(asked)
  for (const id of STOPPED) await night.simulator.writeDisk(id, '/a', join(night.folder, `disk-${id}`))
  const wait = `until [ $(ls ${asked} | wc -l) -ge ${together} ]; do sleep 0.02; done`
  const prefix = join(night.folder, 'prefix')
  const relay = `case $line in */orders-*) : >${asked}/$1; ${wait};; esac; printf '%s\\n' "$line"`
  writeFileSync(prefix, `while IFS= read -r line; do ${relay}; done | sh`)
  const hosts = ['--host-prefix', `sh ${prefix} {broker}`, '--host-log-dirs', join(night.folder, 'disk-{broker}')]
  const json = async (...args: string[]) => JSON.parse((await night.run(...args, '--json', ...hosts)).stdout)
  return { json, asked: () => readdirSync(asked) }
}

test('all stopped brokers are inspected concurrently, each in a step of its own', async () => {
  const { json } = await threeStopped(STOPPED.length)
  const { performed, steps } = await json('recover')
  const looks = STOPPED.map((id) => ({ id: `inspect-${id}`, text: `Read 1 log on the disk of broker ${id}.` }))
  expect(performed).toMatchObject(looks)
  expect(steps.slice(0, 3)).toMatchObject(looks.map(({ id }) => ({ id, state: 'done' })))
})

test('an inspection step that is run by name reads the logs of no other host', async () => {
  const { json, asked } = await threeStopped(1)
  expect((await json('recover', '--step', 'inspect-2')).performed).toMatchObject([{ id: 'inspect-2', done: true }])
  expect(asked()).toEqual(['2'])
})

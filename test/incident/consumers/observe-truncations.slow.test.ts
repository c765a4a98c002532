import { readdirSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { logTo } from '../../cli/one-partition.js'
import { type Played, played } from '../../cli/played.js'

/** Where the last batch of a simulated log with 300 offsets begins. */
const INTACT_END = 200
const T = { topic: 't', partition: 0 }
const led = (id: number) => ({ partition: 0, assignment: [id], leader: id, isr: [id] })

function cluster(log: object, leaderEpoch: number, more: readonly object[] = []): Promise<Played> {
  return played({
    clusterId: 'SIMULATED-torn',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'], ...(id === 3 && more.length > 0 && { state: 'down' }) })),
    topics: [
      { name: 't', partitions: [{ ...led(1), leaderEpoch, logs: { 1: log } }] },
      { name: '__consumer_offsets', partitions: [led(2)] },
      ...more,
    ],
    groups: [
      { id: 'beyond', offsets: [{ ...T, offset: 290 }] },
      { id: 'before', offsets: [{ ...T, offset: 150 }] },
      { id: 'ofNewLog', offsets: [{ ...T, offset: 290, leaderEpoch }] },
    ],
  })
}

/** Broker 1 leads again with its torn log, which has grown past the commits. Broker 3 brings an outage of its own. */
const regrown = (epochs: Record<number, number> = { 0: 0, 2: INTACT_END }) =>
  cluster(logTo(400, epochs), 2, [
    {
      name: 'other',
      partitions: [
        { ...led(2), assignment: [3, 2], leader: -1, leaderEpoch: 1, isr: [3], logs: { 2: logTo(5), 3: logTo(5) } },
      ],
    },
  ])

async function movedGroups({ run }: Played): Promise<string[]> {
  const { totals } = JSON.parse((await run('incident', 'show', '--json')).stdout)
  return (totals.consumers?.groups ?? []).flatMap((one: { group: string; outcome: string }) =>
    one.outcome === 'moved' ? one.group : [],
  )
}

test('an inspection from before the start moves a group back, although no partition was seen offline', async () => {
  const before = await cluster(logTo(300, { 0: 0 }, { highWatermark: 0 }), 0)
  const [disk, file] = [join(before.folder, 'disk'), join(before.folder, 'inspection.json')]
  await before.simulator.apply({ brokerDown: { broker: 1, kill: true } })
  await before.simulator.writeDisk(1, '/d', disk)
  const segment = join(disk, 't-0', readdirSync(join(disk, 't-0')).find((name) => name.endsWith('.log'))!)
  truncateSync(segment, statSync(segment).size - 9)
  await before.run('inspect', '--log-dir', disk, '--output', file)

  const night = await cluster(logTo(400, { 0: 0, 2: INTACT_END }), 2)
  await night.run('incident', 'import', file)
  expect(await night.run('status', '--exit-code')).toMatchObject({ exit: 1 })
  await night.run('recover', '--yes')
  expect(await movedGroups(night)).toEqual(['beyond'])
})

test.each([
  ['has used its offsets again', { 0: 0, 2: INTACT_END }, ['beyond']],
  ['has got its records back', { 0: 0, 2: 300 }, []],
])('a truncation in the server log moves a group back once, if the leader %s', async (_, epochs, moved) => {
  const night = await regrown(epochs)
  const serverLog = join(night.folder, 'server.log')
  const line = `WARN [LogLoader partition=t-0, dir=/d] Corruption found in segment 0, truncating to offset ${INTACT_END}`
  writeFileSync(serverLog, `${line}\n`)
  writeFileSync(join(night.folder, 'server.properties'), `process.roles=broker\nlog.dirs=${night.folder}\n`)
  const hosts = [
    '--host-prefix',
    'env',
    '--server-log',
    serverLog,
    '--server-properties',
    join(night.folder, 'server.properties'),
  ]
  await night.run('status')
  await night.simulator.apply({ brokerUp: 3 })
  await night.run('recover', '--yes', ...hosts)
  expect(await movedGroups(night)).toEqual(moved)

  await night.simulator.apply({ brokerDown: 2 })
  await night.run('status')
  await night.simulator.apply({ brokerUp: 2 })
  await night.run('recover', '--yes', ...hosts)
  expect(JSON.parse((await night.run('incident', 'show', '--json')).stdout).totals.consumers?.groups ?? []).toEqual([])
})

import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { played } from '../../cli/played.js'
import { contentsOf, logOn } from '../../hosts/on-hosts.js'

const CLUSTER = 'SIMULATED-former'
const metaOf = (clusterId = CLUSTER, node = 1) => `cluster.id=${clusterId}\nnode.id=${node}\nversion=1\n`

interface Move {
  readonly from: string
  readonly to: string
  /** The new directory's meta.properties, or null if it is not formatted. */
  readonly meta?: string | null
  /** Whether broker 2 runs, and who leads. Without it, node 1 is the whole cluster. */
  readonly leader?: -1 | 2
}

/** Node 1 has written its data to `from`, and its settings now name `to`. */
async function moved({ from, to, meta = metaOf(), leader }: Move) {
  const isAlone = leader === undefined
  const night = await played({
    clusterId: CLUSTER,
    brokers: [{ id: 1, state: 'down', logDirs: ['/a'] }, ...(isAlone ? [] : [{ id: 2, logDirs: ['/a'] }])],
    topics: [
      {
        name: 'orders',
        partitions: [
          {
            partition: 0,
            assignment: isAlone ? [1] : [1, 2],
            leader: leader ?? -1,
            leaderEpoch: 1,
            isr: [leader === 2 ? 2 : 1],
            logs: { 1: logOn('/a', 100), ...(!isAlone && { 2: logOn('/a', leader === 2 ? 100 : 60) }) },
          },
        ],
      },
    ],
  })
  const host = join(night.folder, 'host')
  const [old, dir] = [join(host, 'disks', from), join(host, 'disks', to)]
  await night.simulator.writeDisk(1, '/a', old)
  if (isAlone) await night.simulator.writeMetadataLog(old)
  mkdirSync(dir, { recursive: true })
  if (meta !== null) writeFileSync(join(dir, 'meta.properties'), meta)
  const roles = isAlone ? 'broker,controller\ncontroller.quorum.voters=1@127.0.0.1:1' : 'broker'
  const configure = (logDir: string, more = '') =>
    writeFileSync(join(host, 'server-1.properties'), `node.id=1\nprocess.roles=${roles}\nlog.dirs=${logDir}\n${more}`)
  configure(dir)
  const serverLog = join(host, 'server.log')
  writeFileSync(serverLog, '')
  const run = (...args: string[]) =>
    night.run(
      ...args,
      ...['--host-prefix', 'env', '--server-log', serverLog],
      ...['--server-properties', join(host, 'server-{broker}.properties')],
    )
  /** Does all that the program will do, and returns the step at which it stops. */
  const next = async (...args: string[]): Promise<StepJson> => {
    const { stdout } = await run('recover', '--yes', '--accept', 'unprovenRemedy', '--json', ...args)
    return JSON.parse(stdout).steps.find(({ state }: StepJson) => state === 'ready')
  }
  return { night, old, dir, disks: join(host, 'disks'), serverLog, configure, run, next }
}

const heldFor = (old: string) => ({ id: 'fix-1-records', reason: expect.stringContaining(`name ${old} in`) })

describe.each([
  ['an only node', undefined],
  ['the last leader', -1],
] as const)('%s with an empty directory', (_, leader) => {
  test.each([
    ['inside it', 'volume/data', 'volume'],
    ['three levels inside it', 'volume/kafka/data/logs', 'volume'],
    ['inside it, and named like a partition', 'volume/kafka-0', 'volume'],
    ['above it', 'volume', 'volume/data'],
    ['beside it', 'volume/old', 'volume/new'],
    ['at a path with another number', 'data1/kafka', 'data2/kafka'],
  ])('is not started while its former one is %s', async (_, from, to) => {
    const { night, old, dir, disks, configure, next } = await moved({ from, to, ...(leader && { leader }) })
    const before = contentsOf(disks)
    expect(await next()).toMatchObject(heldFor(old))
    expect([contentsOf(disks), night.writes]).toEqual([before, []])

    if (dir.startsWith(`${old}/`)) rmSync(dir, { recursive: true })
    configure(old)
    expect(await next()).toMatchObject({ id: 'start-1', accept: [] })
  })
})

test.each([
  ['inside', 'volume/data', 'volume'],
  ['beside', 'volume/old', 'volume/new'],
])('a format with another cluster id does not hide the former directory %s', async (_, from, to) => {
  const { old, next } = await moved({ from, to, meta: metaOf('A'.repeat(22)) })
  expect(await next()).toMatchObject(heldFor(old))
})

test('logs that have lost their meta.properties are not moved out as a foreign folder', async () => {
  const { old, next } = await moved({ from: 'volume/data', to: 'volume' })
  rmSync(join(old, 'meta.properties'))
  expect(await next()).toMatchObject(heldFor(old))
})

test('the server log leads to a former directory anywhere', async () => {
  const { old, serverLog, next } = await moved({ from: 'slow/kafka', to: 'fast/kafka' })
  writeFileSync(serverLog, `\tlog.dirs = [${old}]\n\tprocess.roles = [broker]\nINFO Kafka Server started\n`)
  expect(await next()).toMatchObject(heldFor(old))
})

test('a directory that is not formatted yet gets the same answer, and no advice to format it', async () => {
  const place = { from: 'volume/data', to: 'volume', meta: null }
  const alone = await moved(place)
  await expect(alone.next()).rejects.toThrow(alone.old)
  const { old, next, run } = await moved({ ...place, leader: -1 })
  expect(await next()).toMatchObject(heldFor(old))
  const { faults } = JSON.parse((await run('inspect', '--broker', '1', '--json')).stdout)
  expect(faults).toMatchObject([{ code: 'formerDirectory' }])
})

test('a metadata log that is left behind alone is named', async () => {
  const { old, dir, configure, next } = await moved({ from: 'metadata/data', to: 'metadata' })
  const logs = join(dirname(dir), 'logs')
  cpSync(old, logs, { recursive: true, filter: (path) => !path.includes('__cluster_metadata') })
  rmSync(join(old, 'orders-0'), { recursive: true })
  configure(logs, `metadata.log.dir=${dir}\n`)
  expect(await next()).toMatchObject(heldFor(old))
})

test('a follower whose old directory was put aside starts, because another broker leads', async () => {
  const { run } = await moved({ from: 'kafka.old', to: 'kafka', leader: 2 })
  const { faults } = JSON.parse((await run('inspect', '--broker', '1', '--json')).stdout)
  expect(faults).toMatchObject([{ code: 'formerDirectory', reaction: 'unrecognised' }])
})

test('the answer "emptied" yields to a former directory with the only copy', async () => {
  const { old, run, next } = await moved({ from: 'kafka.old', to: 'kafka', leader: -1 })
  await run('declare', '--broker', '1', '--disks', 'emptied')
  expect(await next('--accept', 'committedLoss,betterMissing')).toMatchObject(heldFor(old))
})

test('after a skip, the recovery goes on without the former directory', async () => {
  const { old, run, next } = await moved({ from: 'kafka.old', to: 'kafka', leader: -1 })
  expect(await next()).toMatchObject(heldFor(old))
  await run('recover', '--step', 'fix-1-records', '--skip')
  expect(await next()).toMatchObject({ kind: 'declare' })
  await run('declare', '--broker', '1', '--disks', 'emptied')
  expect(await next('--accept', 'committedLoss,betterMissing')).toMatchObject({ kind: 'start' })
})

test('no voter starts while the metadata logs lie inside the new directories', async () => {
  const { folder, run } = await played(loadNamedScenario('blackout'))
  for (const node of ['1', '2', '3']) {
    const dir = join(folder, node, 'a')
    renameSync(dir, `${dir}.moving`)
    mkdirSync(dir)
    renameSync(`${dir}.moving`, join(dir, 'data'))
    writeFileSync(join(dir, 'meta.properties'), readFileSync(join(dir, 'data', 'meta.properties')))
  }
  const { steps } = JSON.parse((await run('recover', '--yes', '--json')).stdout)
  expect(steps.find(({ state }: StepJson) => state === 'ready')).toMatchObject(heldFor(join(folder, '1', 'a', 'data')))
})

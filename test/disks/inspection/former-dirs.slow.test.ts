import { appendFileSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { partitionMetadataText } from '../../../src/disks/log-dir/log-copies.js'
import { played, unwrapped } from '../../cli/played.js'
import { logOn } from '../../hosts/on-hosts.js'

/** Each broker had orders-0 in /a and orders-1 in /b, and has lost /b from its log.dirs. Broker 1 led last. */
async function withoutVolume({ brokers = [1], kept = 'd1', removed = 'e1', isRunning = true, isSeen = false } = {}) {
  const night = await played({
    clusterId: 'SIMULATED-volume',
    brokers: [...brokers.map((id) => ({ id, state: 'down', logDirs: ['/a', '/b'] })), { id: 9, logDirs: ['/a'] }],
    topics: [
      {
        name: 'other',
        partitions: [
          { partition: 0, assignment: [9], leader: 9, leaderEpoch: 0, isr: [9], logs: { 9: logOn('/a', 1) } },
        ],
      },
      {
        name: 'orders',
        partitions: ['/a', '/b'].map((logDir, partition) => ({
          partition,
          assignment: brokers,
          leader: -1,
          leaderEpoch: 1,
          isr: [1],
          logs: Object.fromEntries(brokers.map((id) => [id, logOn(logDir, 100)])),
        })),
      },
    ],
  })
  const { simulator } = night
  const host = join(night.folder, 'host')
  const [dir, missing] = [join(host, kept), join(host, removed)]
  await simulator.writeDisk(1, '/b', missing)
  if (!isRunning) await simulator.writeDisk(1, '/a', dir)
  if (isSeen) {
    await simulator.apply({ brokerUp: 1 })
    await night.run('log-dirs')
    await simulator.apply({ brokerDown: 1 })
  }
  for (const broker of brokers) await simulator.apply({ removeLogDir: { broker, path: '/b' } })
  for (const id of isRunning ? brokers.toReversed() : []) await simulator.apply({ brokerUp: id })
  if (isRunning) await simulator.writeDisk(1, '/a', dir)
  const [settings, serverLog] = [join(host, 'server-1.properties'), join(host, 'server.log')]
  const configure = (...dirs: string[]) => writeFileSync(settings, `process.roles=broker\nlog.dirs=${dirs.join()}\n`)
  configure(dir)
  writeFileSync(serverLog, '')
  const onHost = (...args: string[]) =>
    night.run(
      ...args,
      ...['--host-prefix', 'env', '--server-log', serverLog],
      ...['--server-properties', join(host, 'server-{broker}.properties')],
    )
  const ready = async (): Promise<StepJson[]> =>
    JSON.parse((await onHost('status', '--json')).stdout).steps.filter(({ state }: StepJson) => state === 'ready')
  return { night, dir, missing, serverLog, configure, onHost, ready }
}

describe.each([[[1]], [[1, 2]]])('without host access, a volume that brokers %j have started without', (brokers) => {
  test.each([
    ['recover', '--yes'],
    ['elect', '--leader', 'orders-1=1', '--yes'],
  ])('lets %s elect no empty log without consent', async (...command) => {
    const { night } = await withoutVolume({ brokers })
    const { exit, stdout, stderr } = await night.run(...command)
    expect(unwrapped(stdout + stderr)).toContain('--accept empty')
    expect(exit).not.toBe(0)
    expect(night.writes).toEqual([])

    await night.run(...command, '--accept', 'empty')
    expect(night.writes).toContain('ElectLeaders')
  })
})

test.each([
  ['beside the other one', { kept: 'd1', removed: 'e1' }],
  ['at a path with another number', { kept: 'data1/kafka', removed: 'data2/kafka' }],
  ['known only from the server log', { kept: 'fast/kafka', removed: 'slow/kafka' }],
])('a left-out directory %s is named, and nothing is elected', async (_, paths) => {
  const { night, dir, missing, serverLog, onHost } = await withoutVolume(paths)
  for (const dirs of paths.kept.startsWith('fast') ? [`${dir}, ${missing}`, dir] : [])
    appendFileSync(serverLog, `\tlog.dirs = [${dirs}]\n\tprocess.roles = [broker]\nINFO Kafka Server started\n`)
  const { exit, stdout } = await onHost('recover', '--yes', '--accept', 'empty')
  expect(unwrapped(stdout)).toContain(`Add ${missing} to log.dirs of broker 1 again.`)
  expect(exit).not.toBe(0)
  expect(night.writes).toEqual([])
})

test('after a skip, the election still needs consent', async () => {
  const { onHost, ready } = await withoutVolume()
  await onHost('recover', '--step', 'returnDirs-1', '--skip')
  expect(await ready()).toMatchObject([
    { kind: 'elect', accept: ['empty'], reason: expect.stringContaining('A log directory of broker 1 is missing') },
  ])
})

test.each([
  ['of another broker', 'meta.properties', 'version=1\nnode.id=2\ncluster.id=SIMULATED-volume\n'],
  ['of another cluster', 'meta.properties', 'version=1\nnode.id=1\ncluster.id=other\n'],
  ['with a deleted topic of that name', 'orders-1/partition.metadata', partitionMetadataText('A'.repeat(22))],
  ['without records', `orders-1/${'0'.repeat(20)}.log`, ''],
])('a directory %s is not asked for', async (_, file, text) => {
  const { missing, ready } = await withoutVolume()
  writeFileSync(join(missing, file), text)
  expect(await ready()).toMatchObject([{ kind: 'elect', accept: ['empty'] }])
})

test('a stopped broker is not started while its settings leave out a directory on which the cluster counts', async () => {
  const { dir, missing, configure, onHost, ready } = await withoutVolume({ isRunning: false })
  await onHost('recover', '--yes')
  expect(await ready()).toMatchObject([
    { kind: 'fix', reason: expect.stringContaining(`${missing} holds the records of orders-1`) },
  ])

  configure(dir, missing)
  await onHost('recover', '--step', 'fix-1', '--yes')
  expect(await ready()).toMatchObject([{ kind: 'start' }])
})

test.each([5, 500])(
  'the original folder is kept beside a twin that began again and has %d records',
  async (records) => {
    const { night, dir, missing, configure, onHost } = await withoutVolume()
    await night.run('recover', '--yes', '--accept', 'empty')
    await night.simulator.apply({ appendRecords: { topic: 'orders', partition: 1, records } })
    await night.simulator.apply({ brokerDown: 1 })
    rmSync(dir, { recursive: true })
    mkdirSync(dir)
    await night.simulator.writeDisk(1, '/a', dir)
    configure(dir, missing)
    const { faults } = JSON.parse((await onHost('inspect', '--broker', '1', '--json')).stdout)
    const advice = `Keep broker-1:${missing}/orders-1 (end offset 100), and move out broker-1:${dir}/orders-1 (end offset ${records}), which began again`
    expect(faults).toContainEqual(expect.objectContaining({ code: 'twin', remedy: expect.stringContaining(advice) }))
  },
)

describe('once the empty log leads', () => {
  async function elected(records: number, isSeen = false) {
    const volume = await withoutVolume({ isRunning: false, isSeen })
    const { night } = volume
    await night.simulator.apply({ brokerUp: 1 })
    await night.run('recover', '--yes', '--accept', 'empty')
    if (records > 0) await night.simulator.apply({ appendRecords: { topic: 'orders', partition: 1, records } })
    return volume
  }

  test.each([0, 500])('with %d new records, the directory is named until that step is skipped', async (records) => {
    const { missing, onHost, ready } = await elected(records)
    const { exit, stdout } = await onHost('status', '--exit-code')
    expect(unwrapped(stdout)).toContain(`Add ${missing} to log.dirs of broker 1 again.`)
    expect([exit, stdout]).toEqual([1, expect.not.stringContaining('all is well')])
    await onHost('recover', '--step', 'returnDirs-1', '--skip')
    expect([await ready(), await ready()]).toEqual([[], []])
  })

  test.each([true, false])('without host access, only an earlier reading shows the directory: %s', async (isSeen) => {
    const { exit, stdout } = await (await elected(5, isSeen)).night.run('status', '--exit-code')
    expect([exit, stdout.includes('Add /b to log.dirs of broker 1 again')]).toEqual([Number(isSeen), isSeen])
  })

  test('a leftover copy of the same log is not asked for', async () => {
    const { night, missing, ready } = await elected(5)
    const copy = join(night.folder, 'copy')
    await night.simulator.writeDisk(1, '/a', copy)
    rmSync(join(missing, 'orders-1'), { recursive: true })
    renameSync(join(copy, 'orders-1'), join(missing, 'orders-1'))
    expect(await ready()).toEqual([])
  })
})

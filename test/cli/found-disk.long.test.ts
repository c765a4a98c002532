import { copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { readManifest } from '../../src/salvage/manifest-file.js'
import { batch } from '../salvage/made-salvage.js'
import { ACCEPT_ALL, documentOf, ownFolder, recovery, reportPathOf, simulators } from './harness.js'

const folder = ownFolder()
const simulated = simulators()
const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

const clusterId = 'SIMULATED-found-disk'

afterEach(() => {
  for (const name of ['home', 'disk', 'found', 'earlier']) rmSync(folder.path(name), { recursive: true, force: true })
})

/** t-0 is offline. Brokers 1, 2, 3 and 4 hold 10, 8, 5 and 9 records of it; broker 1 is down, and its disk is mounted. */
async function outage(assignment: number[], up: readonly number[], config: Record<string, string> = {}) {
  const logs = Object.fromEntries(assignment.map((id) => [id, log([10, 8, 5, 9][id - 1]!)]))
  const partition = { partition: 0, assignment, leader: -1, leaderEpoch: 1, isr: [], elr: [1], logs }
  const { simulator, server } = await simulated({
    clusterId,
    brokers: [1, 2, 3, 4, 5].map((id) => ({ id, state: [...up, 5].includes(id) ? 'up' : 'down', logDirs: ['/d'] })),
    topics: [{ name: 't', config: { 'retention.ms': '-1', ...config }, partitions: [partition] }],
  })
  const tryElecting = (leader: number, ...more: string[]) =>
    recovery('elect', '--leader', `t-0=${leader}`, '--yes', ...ACCEPT_ALL, ...more, ...server)
  const elect = async (leader: number, ...more: string[]) => {
    const ran = await tryElecting(leader, ...more)
    expect(ran.exit, ran.stderr).toBe(0)
    const report = reportPathOf(ran)
    expect(report, ran.stderr).not.toBe('')
    return report
  }
  const disk = folder.path('disk')
  mkdirSync(join(disk, 't-0'), { recursive: true })
  writeFileSync(join(disk, 'meta.properties'), `cluster.id=${clusterId}\nnode.id=1\n`)
  const batches = Array.from({ length: 10 }, (_, offset) => batch([offset], { leaderEpoch: 0 }))
  writeFileSync(join(disk, 't-0', `${'0'.repeat(20)}.log`), Buffer.concat(batches))
  const found = folder.path('found')
  const take = (report: string, from = disk) =>
    recovery('salvage', 'take', '--log-dir', from, '--report', report, '--output', found)
  const unread = async () => documentOf(await recovery('status', '--json', ...server)).unreadDisks
  return { simulator, server, tryElecting, elect, disk, batches, found, take, unread }
}

async function offsetsIn(salvage: string): Promise<number[]> {
  const { records } = documentOf(await recovery('salvage', 'show', salvage, '--json'))
  return (records as { offset: number }[]).map(({ offset }) => offset)
}

test('a disk counts as saved only against the last election of its partition', async () => {
  const { simulator, elect, disk, found, take, unread } = await outage([1, 2, 3], [2])
  const first = await elect(2)
  await simulator.apply({ brokerDown: 2 })
  await simulator.apply({ brokerUp: 3 })
  const second = await elect(3)

  const outdated = await take(first)
  expect(await unread()).toMatchObject([{ broker: 1, report: second }, { broker: 2 }])
  expect(outdated).toMatchObject({ exit: 1, stderr: expect.stringContaining(second) })
  // A folder that was produced takes no earlier records afterwards.
  expect(outdated.stdout).not.toContain('produce')

  // What the report says counts, not where it is.
  copyFileSync(second, folder.path('copy.json'))
  const whole = await take(folder.path('copy.json'))
  expect(whole.exit, whole.stderr).toBe(0)
  expect(await unread()).toMatchObject([{ broker: 2 }])
  expect(await offsetsIn(found)).toEqual([5, 6, 7, 8, 9])

  // The leader of the first election lost nothing by it, but it does by the second.
  writeFileSync(join(disk, 'meta.properties'), `cluster.id=${clusterId}\nnode.id=2\n`)
  expect(await take(first)).toMatchObject({ exit: 1, stderr: expect.stringContaining('t-0: otherElection') })
  expect(await unread()).toMatchObject([{ broker: 2 }])

  // As a copy that failed leaves it, or the new disk of that broker.
  writeFileSync(join(disk, 't-0', `${'0'.repeat(20)}.log`), '')
  expect(await take(second)).toMatchObject({ exit: 1, stderr: expect.stringContaining('t-0: emptyLog') })
  expect(await unread()).toMatchObject([{ broker: 2 }])
})

test('a damaged disk stays unsaved until every wanted offset is accounted for', async () => {
  const { elect, disk, batches, found, take, unread } = await outage([1, 3], [3])
  const report = await elect(3)
  const [file, size] = [join(disk, 't-0', `${'0'.repeat(20)}.log`), batches[0]!.length]
  writeFileSync(file, Buffer.concat(batches).fill(0, 6 * size, 8 * size))
  const damaged = await take(report)
  expect(damaged.exit).toBe(1)
  expect(damaged.stderr).toContain(`offsets 6 to 7 (${file} is damaged at byte ${6 * size})`)
  expect(damaged.stderr).toContain('--acknowledge-unsaved 1 --bootstrap-server HOST:PORT')
  expect(await offsetsIn(found)).toEqual([5, 8, 9])
  expect(await unread()).toMatchObject([{ broker: 1 }])

  writeFileSync(file, Buffer.concat(batches).fill(0, size, 3 * size))
  expect(await take(report)).toMatchObject({
    exit: 1,
    stderr: expect.stringContaining(
      `t-0: damaged: ${file} is damaged at byte ${size} (offsets 1 to 2). All wanted records of this partition are saved`,
    ),
  })
  expect((await readManifest(found)).missing).toEqual([])
  expect(await unread()).toMatchObject([{ broker: 1 }])

  writeFileSync(file, Buffer.concat(batches))
  expect((await take(report)).exit).toBe(0)
  expect((await offsetsIn(found)).sort()).toEqual([5, 6, 7, 8, 9])
  expect(await unread()).toEqual([])
})

test.each([
  ['compact', 0],
  ['delete', 1],
])('with cleanup.policy=%s in the report, a gap on the disk exits with %i', async (policy, exit) => {
  const { elect, disk, batches, found, take } = await outage([1, 3], [3], { 'cleanup.policy': policy })
  writeFileSync(join(disk, 't-0', `${'0'.repeat(20)}.log`), Buffer.concat(batches.filter((_, offset) => offset !== 7)))
  expect((await take(await elect(3))).exit).toBe(exit)
  expect(await offsetsIn(found)).toEqual([5, 6, 8, 9])
})

// A gap could hold the marker that aborts a transaction, or the newest value of a key.
test('what an earlier election has saved leaves no gap in what is saved of a disk', async () => {
  const { simulator, elect, found, take } = await outage([1, 2, 3, 4], [2, 4])
  const earlier = folder.path('earlier')
  await elect(2, '--salvage', earlier)
  for (const event of [{ brokerDown: 4 }, { brokerDown: 2 }, { brokerUp: 3 }]) await simulator.apply(event)
  await take(await elect(3))
  expect(await offsetsIn(earlier)).toEqual([8])
  expect(await offsetsIn(found)).toEqual([5, 6, 7, 8, 9])
})

const firstFile = async (salvage: string) => join(salvage, (await readManifest(salvage)).files[0]!.path)
const changeBytes = (file: string) => writeFileSync(file, readFileSync(file).fill(1, 70, 74))

test('a damaged file of the output folder is kept and reported until its disk is saved again', async () => {
  const { elect, disk, batches, found, take } = await outage([1, 2, 3], [2])
  const report = await elect(2)
  await take(report)
  const file = await firstFile(found)
  changeBytes(file)

  // Another disk, which has nothing to add.
  const other = folder.path('other')
  cpSync(disk, other, { recursive: true })
  writeFileSync(join(other, 't-0', `${'0'.repeat(20)}.log`), Buffer.concat(batches.slice(0, 8)))
  writeFileSync(join(other, 'meta.properties'), `cluster.id=${clusterId}\nnode.id=2\n`)
  expect((await take(report, other)).stderr).toContain('lacks records of t-0 from broker 1')
  expect(existsSync(`${file}.old`)).toBe(true)

  expect((await take(report)).exit).toBe(0)
  expect(await offsetsIn(found)).toEqual([8, 9])
  expect((await readManifest(found)).missing).toEqual([])
})

test('records that the leader still had are produced once a later election has cut them', async () => {
  const { simulator, server, elect } = await outage([1, 2, 4], [2, 4])
  const earlier = folder.path('earlier')
  const produce = () => recovery('salvage', 'produce', earlier, '--yes', '--json', ...server).then(documentOf)
  await simulator.apply({ brokerFenced: 4 })
  await elect(2, '--salvage', earlier)
  for (const event of [{ brokerDown: 2 }, { brokerUp: 4 }]) await simulator.apply(event)
  await elect(4)
  expect(await produce()).toMatchObject({ records: 0, leftOut: { notCut: 1 } })
  expect(await produce()).toMatchObject({ records: 0, partitions: [] })

  for (const event of [{ brokerDown: 4 }, { brokerUp: 2 }]) await simulator.apply(event)
  await elect(2)
  expect(await produce()).toMatchObject({ records: 1 })
  expect(await produce()).toMatchObject({ records: 0, partitions: [] })
})

test.each<[string, (file: string, salvage: string) => void]>([
  ['a file is missing', (file) => rmSync(file)],
  ['a file is too short', (file) => truncateSync(file, 20)],
  ['bytes were changed', changeBytes],
  ['the folder is gone', (_, salvage) => rmSync(salvage, { recursive: true })],
])('records of a damaged salvage are saved from the disk: %s', async (_, damage) => {
  const { elect, found, take } = await outage([1, 2, 4], [2, 4])
  const earlier = folder.path('earlier')
  const report = await elect(2, '--salvage', earlier)
  damage(await firstFile(earlier), earlier)
  const ran = await take(report)
  expect(await offsetsIn(found)).toEqual([8, 9])
  expect(ran).toMatchObject({ exit: 0, stderr: expect.stringContaining(`warning: ${earlier}`) })
})

test.each([
  { leader: 2, missing: 2 },
  { leader: 3, missing: 5 },
])('after an unknown result exactly what leader $leader lacks is produced', async ({ leader, missing }) => {
  const { simulator, server, tryElecting, elect, found, take } = await outage([1, 2, 3, 4], [2, 3, 4])
  for (const broker of [2, 3, 4, 5]) simulator.addFault({ broker, api: 'ElectLeaders', error: 84 })
  const unsure = await tryElecting(2, '--salvage', folder.path('earlier'), '--json')
  expect(documentOf(unsure).summary).toEqual({ unknown: 1 })
  simulator.clearFaults()

  // What was printed lacks the logs.
  writeFileSync(folder.path('printed.json'), unsure.stdout)
  expect(await take(folder.path('printed.json'))).toMatchObject({ exit: 2, stderr: expect.stringContaining('history') })

  const ran = await take(reportPathOf(unsure))
  // A replica that was not read may lead, too.
  expect(ran).toMatchObject({ exit: 1, stderr: expect.stringContaining('t-0: unknownResult') })
  expect(ran.stderr).toContain('broker 1 may hold unsaved records of t-0')
  expect(ran.stderr).toContain(`keep ${folder.path('earlier')} and produce it too`)
  expect(await offsetsIn(found)).toEqual([5, 6, 7, 8, 9])
  await elect(leader)
  const produced = await recovery('salvage', 'produce', found, '--yes', '--json', ...server)
  expect(documentOf(produced), produced.stderr).toMatchObject({ records: missing })
})

test.each([
  { disk: 'old', epoch: 0, saved: 2 },
  { disk: 'elected', epoch: 2, saved: 0 },
])('$saved records are saved from the $disk disk of the elected broker', async ({ epoch, saved }) => {
  const { elect, disk, take, found } = await outage([1, 2], [2])
  const report = await elect(2)
  writeFileSync(join(disk, 'meta.properties'), `cluster.id=${clusterId}\nnode.id=2\n`)
  const batches = Array.from({ length: 10 }, (_, offset) => batch([offset], { leaderEpoch: offset < 8 ? 0 : epoch }))
  writeFileSync(join(disk, 't-0', `${'0'.repeat(20)}.log`), Buffer.concat(batches))
  expect((await take(report)).exit).toBe(0)
  expect((await readManifest(found)).files.reduce((sum, { records }) => sum + records, 0)).toBe(saved)
})

test("the printed command produces the election's salvage together with that of the disk", async () => {
  const { server, elect, found, take } = await outage([1, 2, 4], [2, 4])
  // Not beside the other folder: only the state folder connects them.
  const earlier = folder.path('earlier/saved')
  const report = await elect(2, '--salvage', earlier)
  const taken = await take(report)
  expect(taken.stdout).toContain(`salvage produce ${earlier} ${found}`)
  const produce = (...args: string[]) => recovery('salvage', 'produce', ...args, '--json', ...server).then(documentOf)
  expect(await produce(earlier, '--dry-run')).toMatchObject({ records: 1, pendingFolders: [found] })
  expect(await produce(earlier, found, '--yes')).toMatchObject({ records: 2, pendingFolders: [] })

  // Without its folders the disk is saved again, and the backup of the journal prevents duplicates.
  for (const path of [earlier, found]) rmSync(path, { recursive: true })
  await take(report)
  expect(await produce(found, '--yes')).toMatchObject({ records: 2, byEarlierRuns: 2 })
})

import { chmodSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { StepJson } from '../../../../src/cli/json/steps-json.js'
import { rememberedFactsFileStore } from '../../../../src/incident/detectors/seen-empty-file.js'
import { played, unwrapped } from '../../../cli/played.js'
import { fileAt, madeDisk, offsets } from '../../../disks/log-dir/made-disk.js'
import { batch, record } from '../../../salvage/made-salvage.js'

const CLUSTER_ID = 'SIMULATED-wiped'
const WIPE_EPOCH = 7

/** A truncated segment with the offsets from `from` to below `end`. */
function truncated(from: number, end: number, leaderEpoch = 5) {
  const records = offsets(from, end).map((offset) =>
    record(offset, { key: null, value: Buffer.from(`value-${offset}`), timestamp: Date.now() }),
  )
  return { [fileAt(from, '.log.deleted')]: batch([], { records, leaderEpoch }) }
}

/** Broker 1 has wiped t-0. Each follower with a disk here has a host. */
async function wiped(disks: Record<number, string>, { stopped = null as number | null, prefix = 'env' } = {}) {
  const empty = { logDir: '/a', logStartOffset: 0, logEndOffset: 0, epochs: [] }
  const [brokers, logs] = [[1, 2, 3], { 1: empty, 2: empty, 3: empty }]
  const partition = { partition: 0, assignment: brokers, leader: 1, leaderEpoch: WIPE_EPOCH, isr: brokers, logs }
  const night = await played({
    clusterId: CLUSTER_ID,
    brokers: brokers.map((id) => ({ id, logDirs: ['/a'] })),
    topics: [{ name: 't', partitions: [partition] }],
  })
  for (const [id, disk] of Object.entries(disks)) {
    writeFileSync(join(night.folder, `${id}.properties`), `node.id=${id}\nlog.dirs=${disk}\n`)
    writeFileSync(join(disk, 'meta.properties'), `node.id=${id}\ncluster.id=${CLUSTER_ID}\n`)
  }
  if (stopped !== null) await night.simulator.apply({ brokerDown: stopped })
  const wipe = { topic: 't', topicId: null, partition: 0, leaderEpoch: WIPE_EPOCH, broker: 1, held: [] }
  const noticeWipe = (at: Date) =>
    rememberedFactsFileStore(join(night.folder, 'home/seen')).update(CLUSTER_ID, (kept) => ({
      ...kept,
      wiped: [{ ...wipe, seenAt: at, noticedAt: at }],
    }))
  await noticeWipe(new Date(Date.now() - 1_000))
  const hosts = ['--host-prefix', prefix, '--server-properties', join(night.folder, '{broker}.properties')]
  const run = async (...args: string[]) => {
    const { exit, stdout, stderr } = await night.run(...args, ...hosts)
    return { exit, said: unwrapped(stdout + stderr) }
  }
  const next = async () => {
    const { steps } = JSON.parse((await night.run('status', '--json', ...hosts)).stdout)
    return (steps as StepJson[]).find(({ state }) => state !== 'done')?.kind
  }
  return { run, next, noticeWipe }
}

test('the records of all followers are replayed once, also if Kafka deletes the files after the link', async () => {
  const [two, three] = [madeDisk({ ...truncated(4, 8), ...truncated(8, 12) }, 2), madeDisk(truncated(2, 10), 3)]
  const { run } = await wiped({ 2: two, 3: three })
  await expect(run('recover', '--yes', '--read-only')).rejects.toThrow('read-only')
  expect(existsSync(`${two}.aside`)).toBe(false)
  expect((await run('recover', '--step', 'linkSegments', '--yes')).exit).toBe(0)
  for (const disk of [two, three]) rmSync(join(disk, 't-0'), { recursive: true })
  const { exit, said } = await run('recover', '--yes', '--accept', 'wiped')
  expect(exit, said).toBe(0)
  expect(said).toContain('Saved 10 records')
  expect(said).not.toContain('not saved:')
  expect(said).toMatch(/[Rr]eplayed 10 /)
})

test('a segment of a second wipe is saved beside the one that had the same name', async () => {
  const two = madeDisk(truncated(0, 8, 3), 2)
  const { run } = await wiped({ 2: two, 3: madeDisk({}, 3) })
  await run('recover', '--step', 'linkSegments', '--yes')
  for (const [name, bytes] of Object.entries(truncated(0, 3, 6))) {
    rmSync(join(two, name))
    writeFileSync(join(two, name), bytes)
  }
  expect((await run('recover', '--yes')).said).toMatch(/Saved 8 records.*Saved 3 records/)
})

test('the rescue needs no consent to the wipe, and leaves out what was written after it', async () => {
  const two = madeDisk({ ...truncated(4, 8), ...truncated(8, 12, WIPE_EPOCH) }, 2)
  const { run } = await wiped({ 2: two, 3: madeDisk({}, 3) })
  const { exit, said } = await run('recover', '--yes')
  expect(said).toContain('Saved 4 records')
  expect(exit).not.toBe(0)
  expect(readdirSync(join(two, 't-0'))).toHaveLength(2)
})

test('a running follower whose disks cannot be searched fails the save, and the others are saved', async () => {
  const { run } = await wiped({ 2: madeDisk(truncated(4, 8), 2) })
  const { exit, said } = await run('recover', '--yes', '--accept', 'wiped')
  expect(said).toMatch(/Saved 4 records.* The disks of broker 3 could not be searched/)
  expect([exit, said.match(/Saved \d/g)?.length]).toEqual([1, 1])
})

test.each([
  ['recover --step saveSegments --skip'],
  ['declare --broker 3 --disks gone'],
  ['declare --broker 3 --disks emptied'],
])('a stopped follower whose disks cannot be searched keeps the save due until %s', async (wayOut) => {
  const { run, next } = await wiped({ 2: madeDisk(truncated(4, 8), 2) }, { stopped: 3 })
  const { exit, said } = await run('recover', '--yes')
  expect([exit, await next()]).toEqual([1, 'saveSegments'])
  expect(said).toMatch(/Saved 4 records.*the start of broker 3 deletes.*Or skip this step/)
  await run(...wayOut.split(' '))
  await run('recover', '--yes')
  expect(await next()).toBe('acknowledgeWiped')
})

test('a segment that cannot be read keeps the save due, and skipping it does not cover a later wipe', async () => {
  const segments = { ...truncated(4, 8), ...truncated(8, 12) }
  const damaged = segments[fileAt(4, '.log.deleted')]!
  damaged.fill(0xff, damaged.length - 8)
  const { run, next, noticeWipe } = await wiped({ 2: madeDisk(segments, 2), 3: madeDisk({}, 3) })
  expect((await run('recover', '--yes')).said).toContain('Saved 4 records')
  expect(await next()).toBe('saveSegments')
  await run('recover', '--step', 'saveSegments', '--skip')
  expect(await next()).toBe('acknowledgeWiped')
  await noticeWipe(new Date(Date.now() + 1))
  expect((await run('recover', '--dry-run')).said).toContain('Save the records in the truncated segments')
})

test.each(['.', 't-0'])('a folder that may not be listed (%s) does not pass for an empty one', async (name) => {
  const two = madeDisk(truncated(4, 8), 2)
  // Without these capabilities, permissions hold for root too.
  const prefix = process.getuid?.() === 0 ? 'setpriv --bounding-set=-dac_override,-dac_read_search' : 'env'
  const { run, next } = await wiped({ 2: two, 3: madeDisk({}, 3) }, { prefix })
  chmodSync(join(two, name), 0o100)
  const { said } = await run('recover', '--yes').finally(() => chmodSync(join(two, name), 0o700))
  expect(said).toContain('The disks of broker 2 could not be searched')
  expect(await next()).toBe('saveSegments')
  expect((await run('recover', '--yes')).said).toContain('Saved 4 records')
})

import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readManifest } from '../../../src/salvage/manifest-file.js'
import { checkpoint, electedAt, fileAt, madeDisk, offsets, takeDisks } from '../../disks/log-dir/made-disk.js'
import { type SimulatedLog, toldLog } from '../../recovery/record-by-record.js'
import { batch } from '../made-salvage.js'
import { PlayedCluster } from './played-cluster.js'
import { salvageFolder, take } from './salvage-bench.js'

/** A log in epoch 3, and in epoch 4 from `refilledFrom` on. */
const log = (end: number, refilledFrom = end): SimulatedLog => ({
  logStart: 0,
  records: offsets(0, end).map((offset) => ({ offset, epoch: offset < refilledFrom ? 3 : 4 })),
  deleted: new Map(),
})
const clusterWith = (tail: SimulatedLog) => new PlayedCluster([[log(4), tail, log(4)]])

const oldFilesIn = (folder: string): Buffer[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.includes('.old'))
    .map((name) => readFileSync(join(folder, name)))

async function missingIn(folder: string) {
  return (await readManifest(folder)).missing.flatMap(({ ranges }) => ranges)
}

/** What a take of offsets 4 to 39 leaves if it is killed after its last record, and before its manifest lists any. */
async function killedTake() {
  const [cluster, whole, folder] = [clusterWith(log(40)), salvageFolder(), salvageFolder()]
  await take(cluster, cluster.plan([0]), folder, { stop: AbortSignal.abort() })
  const { path } = (await take(cluster, cluster.plan([0]), whole)).report.files[0]!
  cpSync(join(whole, path), join(folder, path))
  return { folder, path: join(folder, path), bytes: readFileSync(join(folder, path)) }
}

test.each([
  ['truncated in part', log(20), 20],
  ['truncated to the leader', log(4), 4],
  ['truncated and filled again in another epoch', log(40, 4), 4],
])('a new plan keeps the only copy of a replica that was %s', async (_, tail, from) => {
  const { folder, bytes } = await killedTake()
  const cluster = clusterWith(tail)
  for (const _ of ['first', 'repeat']) {
    await take(cluster, cluster.plan([0], 'plan-2'), folder)
    expect(oldFilesIn(folder)).toEqual([bytes])
    expect(await missingIn(folder)).toEqual([{ from, to: 39, epoch: 3 }])
  }
})

test('a new plan keeps the copy of a replica whose broker has stopped since', async () => {
  const { folder, bytes } = await killedTake()
  const cluster = clusterWith(log(40))
  const plan = cluster.plan([0], 'plan-2')
  const planned = plan.partitions[0]!
  const stopped = { kind: 'notRead', broker: 1, onDisk: toldLog(1, log(40)) }
  const replicas = planned.evidence.replicas.map((one) => (one.broker === 1 ? stopped : one))
  const evidence = { ...planned.evidence, replicas } as typeof planned.evidence
  await take(cluster, { ...plan, partitions: [{ ...planned, evidence }] }, folder)
  expect(oldFilesIn(folder)).toEqual([bytes])
  expect(await missingIn(folder)).toEqual([{ from: 4, to: 39, epoch: 3 }])
})

test('a new plan that saves all records again removes the old files', async () => {
  const { folder } = await killedTake()
  const cluster = clusterWith(log(44))
  await take(cluster, cluster.plan([0], 'plan-2'), folder)
  expect([oldFilesIn(folder), await missingIn(folder)]).toEqual([[], []])
})

test.each([
  ['are not missing if the new leader has them', log(40), []],
  ['stay missing if they were truncated', log(30), [{ from: 30, to: 39, epoch: 3 }]],
])('records that a stopped take has not read %s', async (_, tail, missing) => {
  const folder = salvageFolder()
  const before = clusterWith(log(40))
  await take(before, before.plan([0]), folder, { stop: AbortSignal.abort() })
  const cluster = new PlayedCluster([[log(4), tail, log(25)]])
  await take(cluster, cluster.plan([2], 'plan-2'), folder)
  expect(await missingIn(folder)).toEqual(missing)
})

test('the file of a second killed take does not replace that of the first', async () => {
  const { folder, path, bytes } = await killedTake()
  const cluster = clusterWith(log(20))
  const resume = () => take(cluster, cluster.plan([0]), folder, { stop: AbortSignal.abort() })
  await resume()
  const shorter = bytes.subarray(0, 100)
  writeFileSync(path, shorter)
  await resume()
  expect(oldFilesIn(folder).sort(Buffer.compare)).toEqual([shorter, bytes])
  const whole = clusterWith(log(40))
  await take(whole, whole.plan([0]), folder)
  expect(oldFilesIn(folder)).toEqual([])
})

test('a disk with another epoch at the same offsets does not replace a damaged file', async () => {
  const disk = (epoch: number) =>
    madeDisk({
      [fileAt(0)]: Buffer.concat(offsets(0, 15).map((at) => batch([at], { leaderEpoch: at < 10 ? 5 : epoch }))),
      't-0/leader-epoch-checkpoint': checkpoint('5 0', `${epoch} 10`),
    })
  const folder = salvageFolder()
  await takeDisks([disk(6)], [electedAt(10)], folder)
  const path = join(folder, (await readManifest(folder)).files[0]!.path)
  const damaged = readFileSync(path).subarray(0, -1)
  writeFileSync(path, damaged)
  await takeDisks([disk(7)], [electedAt(10)], folder)
  expect(oldFilesIn(folder)).toEqual([damaged])
  expect(await missingIn(folder)).toEqual([{ from: 10, to: 14, epoch: 6 }])
})

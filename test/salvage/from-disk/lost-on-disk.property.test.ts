import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { openLogDirs } from '../../../src/disks/log-dir/mounted-log-dir.js'
import type { ElectionReport } from '../../../src/election/files/report-file.js'
import { findRecordsOnlyOnDisk } from '../../../src/salvage/from-disk/lost-on-disk.js'
import { histories, REPLICAS } from '../../recovery/histories.js'
import { lostUnder, type SimulatedLog, toldLog } from '../../recovery/record-by-record.js'
import { runs } from '../../runs.js'
import { batchesFrom, contentOf, TOPIC } from '../take/played-cluster.js'
import { salvageFolder, savedValues, take } from '../take/salvage-bench.js'

// Fewer would hardly lose a record, and prove nothing.
const PARTITIONS = Math.max(75, runs(300))
const DISK = 1

/** The log as a broker leaves it: a new segment after some batches, one more that is empty, half a batch at the end. */
function writeLog(folder: string, log: SimulatedLog, perSegment: number, isTorn: boolean): void {
  mkdirSync(folder)
  const batches = batchesFrom(log.records, log.logStart)
  if (batches.length === 0) writeFileSync(join(folder, `${String(log.logStart).padStart(20, '0')}.log`), '')
  for (let from = 0; from < batches.length; from += perSegment) {
    const some = batches.slice(from, from + perSegment)
    const base = String(some[0]!.readBigInt64BE(0)).padStart(20, '0')
    const isLast = from + perSegment >= batches.length
    const torn = isLast && isTorn ? [some.at(-1)!.subarray(0, 70)] : []
    writeFileSync(join(folder, `${base}.log`), Buffer.concat([...some, ...torn]))
  }
}

/** One disk with a partition of each history, and the report of what was elected. */
const any = fc.tuple(histories(), fc.nat(REPLICAS - 1), fc.integer({ min: 1, max: 5 }), fc.boolean())
type Played = Awaited<ReturnType<typeof sampled>>
const sampled = (seed: number) => fc.sample(any, { numRuns: PARTITIONS, seed })

function diskOf(played: Played, broker: number): string {
  const disk = `${salvageFolder()}-disk`
  mkdirSync(disk)
  writeFileSync(join(disk, 'meta.properties'), `#\nversion=1\ncluster.id=played\nnode.id=${broker}\n`)
  const starts = played.map(([logs], partition) => `${TOPIC} ${partition} ${logs[broker]!.logStart}`)
  writeFileSync(join(disk, 'log-start-offset-checkpoint'), `0\n${starts.length}\n${starts.join('\n')}\n`)
  for (const [partition, [logs, , perSegment, isTorn]] of played.entries()) {
    writeLog(join(disk, `${TOPIC}-${partition}`), logs[broker]!, perSegment, isTorn)
  }
  return disk
}

const reportOf = (played: Played): ElectionReport => ({
  clusterId: 'played',
  salvageFolder: null,
  elected: played.map(([logs, leader], partition) => {
    return { topic: TOPIC, partition, leader, leaderLog: { topicId: null, ...toldLog(leader, logs[leader]!) } }
  }),
})

async function takeFrom(disk: string, report: ElectionReport, folder: string): Promise<void> {
  const { plan, disk: cluster, replicas } = await findRecordsOnlyOnDisk(await openLogDirs([disk]), report)
  expect(replicas.flatMap(({ unreadable }) => unreadable)).toEqual([])
  const taken = await take(cluster, plan, folder)
  expect(taken.report.partitions.filter(({ incomplete }) => incomplete !== null)).toEqual([])
}

it('saves from a disk exactly what the leader that was elected without it does not have', async () => {
  const played = await sampled(11)
  const folder = salvageFolder()
  await takeFrom(diskOf(played, DISK), reportOf(played), folder)
  const saved = await savedValues(folder)
  let records = 0
  for (const [partition, [logs, leader]] of played.entries()) {
    const lost = leader === DISK ? [] : lostUnder(logs[leader]!, logs[DISK]!).map(contentOf)
    expect(saved.get(partition) ?? []).toEqual(lost)
    records += lost.length
  }
  expect(records).toBeGreaterThan(PARTITIONS / 2)
})

it('keeps once in one folder what several disks hold', async () => {
  const played = await sampled(12)
  const folder = salvageFolder()
  for (const broker of [2, 1]) await takeFrom(diskOf(played, broker), reportOf(played), folder)
  const saved = await savedValues(folder)
  for (const [partition, [logs, leader]] of played.entries()) {
    const lost = [1, 2].flatMap((disk) => (disk === leader ? [] : lostUnder(logs[leader]!, logs[disk]!).map(contentOf)))
    expect([...(saved.get(partition) ?? [])].sort()).toEqual([...new Set(lost)].sort())
  }
})

it('saves what any possible leader lacks, each record once, where the result is unknown', async () => {
  const played = await sampled(13)
  const folder = salvageFolder()
  const report = reportOf(played)
  const elected = report.elected.map((one) => ({
    ...one,
    possibleLeaders: played[one.partition]![0].map((log, broker) => toldLog(broker, log)),
  }))
  await takeFrom(diskOf(played, DISK), { ...report, elected }, folder)
  const saved = await savedValues(folder)
  for (const [partition, [logs]] of played.entries()) {
    const lost = logs.flatMap((log, broker) => (broker === DISK ? [] : lostUnder(log, logs[DISK]!).map(contentOf)))
    expect([...(saved.get(partition) ?? [])].sort()).toEqual([...new Set(lost)].sort())
  }
})

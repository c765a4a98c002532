import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { systemProcesses } from '../../../src/lib/files/process-table.js'
import { readManifest } from '../../../src/salvage/manifest-file.js'
import { openSalvage } from '../../../src/salvage/reading/open-salvage.js'
import { nothingSaved, savedPartitions } from '../../../src/salvage/reading/saved-partition.js'
import { takeSalvage } from '../../../src/salvage/take/take-salvage.js'
import { VirtualClock } from '../../election/apply/virtual-clock.js'
import type { SimulatedLog } from '../../recovery/record-by-record.js'
import { PlayedCluster } from './played-cluster.js'
import { OPTIONS, salvageFolder, savedValues, take } from './salvage-bench.js'

const log = (end: number): SimulatedLog => ({
  logStart: 0,
  records: Array.from({ length: end }, (_, offset) => ({ offset, epoch: 3 })),
  deleted: new Map(),
})
/** Ten partitions, each with a tail of another length; large enough for several answers. */
function tails(): PlayedCluster {
  const cluster = new PlayedCluster(
    Array.from({ length: 10 }, (_, partition) => [log(4), log(400 + 10 * partition), log(50)]),
  )
  cluster.fetchMaxBytes = 20_000
  return cluster
}
const LEADERS = Array.from({ length: 10 }, () => 0)

/** So slow that a manifest is written after nearly every answer. */
class SlowClock extends VirtualClock {
  override monotonicMs(): number {
    this.pass(2_000)
    return super.monotonicMs()
  }
}

it('a take that was killed at any request goes on where it stopped, and saves the same', async () => {
  const cluster = tails()
  const plan = cluster.plan(LEADERS)
  const whole = salvageFolder()
  const killed = salvageFolder()
  const copies: string[] = []
  cluster.fault = (_broker, _wanted, answer) => {
    // What a SIGKILL would leave now; the lock among it is of a process that is gone.
    const copy = `${killed}-${copies.length}`
    cpSync(whole, copy, { recursive: true })
    copies.push(copy)
    return answer()
  }
  const ports = { clock: new SlowClock(), processes: systemProcesses }
  await takeSalvage(cluster, plan, whole, ports, OPTIONS, () => {})
  const expected = await savedValues(whole)
  expect(copies.length).toBeGreaterThan(5)
  const requests: number[] = []
  for (const copy of copies) {
    const gone = { ...systemProcesses, stateOf: () => 'gone' as const }
    const again = tails()
    await takeSalvage(again, plan, copy, { clock: new VirtualClock(), processes: gone }, OPTIONS, () => {})
    const values = await savedValues(copy)
    for (const [partition, own] of expected) expect([...values.get(partition)!].sort()).toEqual([...own].sort())
    expect((await readManifest(copy)).missing).toEqual([])
    requests.push(again.requests)
    rmSync(copy, { recursive: true })
  }
  // The later it was killed the less was left to read.
  expect(requests.at(-1)).toBeLessThan(requests[0]!)
})

it('a front end that throws changes nothing', async () => {
  const cluster = tails()
  const ports = { clock: new VirtualClock(), processes: systemProcesses }
  const folder = salvageFolder()
  const report = await takeSalvage(cluster, cluster.plan(LEADERS), folder, ports, OPTIONS, () => {
    throw new Error('the terminal is gone')
  })
  expect(report.partitions.map(({ incomplete }) => incomplete)).toEqual(report.partitions.map(() => null))
})

it('a take that runs, or was killed, is called so where nothing of it can be shown yet', async () => {
  const cluster = tails()
  const folder = salvageFolder()
  const seen: string[] = []
  cluster.fault = async (_broker, _wanted, answer) => {
    const salvage = await openSalvage(folder)
    if (savedPartitions(salvage.manifest, {}).length === 0) seen.push(nothingSaved(salvage, {}))
    return answer()
  }
  await take(cluster, cluster.plan(LEADERS), folder)
  expect(seen[0]).toBe(
    `${folder}: interrupted, or still running: run the same salvage again, it goes on where it stopped`,
  )
})

it('nothing is read a second time for a salvage that is complete', async () => {
  const cluster = tails()
  const folder = salvageFolder()
  await take(cluster, cluster.plan(LEADERS), folder)
  const before = cluster.requests
  const { report } = await take(cluster, cluster.plan(LEADERS), folder)
  expect(cluster.requests).toBe(before)
  expect(report.partitions.every(({ incomplete, saved, lost }) => incomplete === null && saved === lost)).toBe(true)
})

it('a damaged or a longer file of an earlier take is not relied on', async () => {
  const cluster = tails()
  const folder = salvageFolder()
  await take(cluster, cluster.plan(LEADERS), folder)
  const expected = await savedValues(folder)
  const [first, second, third] = (await readManifest(folder)).files.map(({ path }) => join(folder, path))
  writeFileSync(first!, 'more', { flag: 'a' })
  writeFileSync(second!, readFileSync(second!).subarray(0, 100))
  rmSync(third!)
  await take(cluster, cluster.plan(LEADERS), folder)
  expect(await savedValues(folder)).toEqual(expected)
})

it('what an earlier take saved of other partitions stays', async () => {
  const cluster = tails()
  const plan = cluster.plan(LEADERS)
  const folder = salvageFolder()
  await take(cluster, plan, folder)
  const expected = await savedValues(folder)
  await take(cluster, { ...plan, partitions: plan.partitions.slice(3, 5) }, folder)
  expect(await savedValues(folder)).toEqual(expected)
})

it('what cannot be read a second time is never deleted', async () => {
  const cluster = tails()
  const plan = cluster.plan(LEADERS)
  const folder = salvageFolder()
  await take(cluster, plan, folder)
  const [first] = (await readManifest(folder)).files.map(({ path }) => join(folder, path))
  const damaged = readFileSync(first!).subarray(0, 5000)
  writeFileSync(first!, damaged)
  cluster.fault = () => Promise.reject(new Error('the election has cut it'))
  await take(cluster, plan, folder)
  expect(readFileSync(`${first}.old`)).toEqual(damaged)
  cluster.fault = (_broker, _wanted, answer) => answer()
  await take(cluster, plan, folder)
  expect(readdirSync(folder, { recursive: true }).filter((name) => String(name).endsWith('.old'))).toEqual([])
})

it('is readable by its owner alone', async () => {
  const cluster = tails()
  const folder = salvageFolder()
  await take(cluster, cluster.plan(LEADERS), folder)
  const modes = readdirSync(folder, { recursive: true, withFileTypes: true }).map((entry) => {
    const { mode } = statSync(join(entry.parentPath, entry.name))
    return `${entry.isDirectory() ? 'folder' : 'file'} ${(mode & 0o777).toString(8)}`
  })
  expect(new Set(modes)).toEqual(new Set(['folder 700', 'file 600']))
})

it('two takes into one folder: the second is refused while the first one runs', async () => {
  const cluster = tails()
  const folder = salvageFolder()
  let second: Promise<unknown> | null = null
  cluster.fault = async (_broker, _wanted, answer) => {
    second ??= take(tails(), cluster.plan(LEADERS), folder).catch((error: Error) => error.message)
    await second
    return answer()
  }
  const { report } = await take(cluster, cluster.plan(LEADERS), folder)
  expect(await second).toContain(`another kafka-recovery (process ${process.pid}) is using it`)
  expect(report.partitions.every(({ incomplete }) => incomplete === null)).toBe(true)
})

it.each<[string, (folder: string) => unknown, string]>([
  [
    'another plan',
    (folder) => take(tails(), tails().plan(LEADERS, 'other'), folder),
    'holds the salvage of plan other',
  ],
  [
    'another cluster',
    (folder) => {
      const other = tails()
      other.clusterId = 'elsewhere'
      return take(other, other.plan(LEADERS), folder)
    },
    'holds a salvage of cluster elsewhere, this is played',
  ],
  [
    'something else',
    (folder) => {
      mkdirSync(folder)
      writeFileSync(join(folder, 'letter.txt'), 'mine')
    },
    'is not empty, and holds no salvage',
  ],
])('a folder of %s is refused in one line, and left as it is', async (_, before, message) => {
  const folder = salvageFolder()
  await before(folder)
  const names = () => readdirSync(folder, { recursive: true }).sort()
  const held = names()
  const taking = take(tails(), tails().plan(LEADERS), folder)
  await expect(taking).rejects.toThrow(message)
  await expect(taking).rejects.toMatchObject({ name: 'InputFileError', message: expect.stringMatching(/^[^\n]+$/) })
  expect(names()).toEqual(held)
})

it('a stop keeps what was saved, and the next take goes on, also with a new plan of the same topics', async () => {
  const cluster = tails()
  const folder = salvageFolder()
  const stop = new AbortController()
  cluster.fault = (_broker, _wanted, answer) => {
    if (cluster.requests === 2) stop.abort()
    return answer()
  }
  const plan = cluster.plan(LEADERS)
  const { report } = await take(cluster, plan, folder, { stop: stop.signal })
  const incomplete = report.partitions.filter((one) => one.incomplete !== null)
  expect(incomplete[0]?.incomplete).toContain('stopped: save the same plan again to go on')
  const other = cluster.plan(LEADERS, 'plan-2')
  const recreated = { ...other, partitions: other.partitions.map((one) => ({ ...one, topicId: 'created again' })) }
  await expect(take(tails(), recreated, folder)).rejects.toThrow('and this save has topic id created again')
  const saved = (await readManifest(folder)).files.map(({ path }) => path)
  expect(saved.length).toBeGreaterThan(0)
  const again = await take(tails(), other, folder)
  expect(again.report.partitions.every((one) => one.incomplete === null)).toBe(true)
  const manifest = await readManifest(folder)
  expect(manifest).toMatchObject({ planId: 'plan-2', missing: [] })
  expect(manifest.files.map(({ path }) => path)).toEqual(expect.arrayContaining(saved))
})

import { expect, test } from 'vitest'
import { inspectDirs } from '../../../src/disks/inspection/inspect-dirs.js'
import { openLogDirs } from '../../../src/disks/log-dir/mounted-log-dir.js'
import { HostError } from '../../../src/hosts/files.js'
import { offsetsIn } from '../../../src/kafka/replication/ranges.js'
import { hostPath } from '../../../src/lib/files/host-path.js'
import { systemProcesses } from '../../../src/lib/files/process-table.js'
import { findRecordsOnlyOnDisk } from '../../../src/salvage/from-disk/lost-on-disk.js'
import { saveInPasses } from '../../../src/salvage/from-disk/save-in-passes.js'
import { takeSalvage } from '../../../src/salvage/take/take-salvage.js'
import { checkpoint, electedAt, fileAt, madeDisk, offsets } from '../../disks/log-dir/made-disk.js'
import { VirtualClock } from '../../election/apply/virtual-clock.js'
import { failingHost } from '../../hosts/failing-host.js'
import { hostsBehind } from '../../hosts/prefixes.js'
import { batch, record } from '../made-salvage.js'
import { OPTIONS, salvageFolder, savedValues } from '../take/salvage-bench.js'

const ALL = offsets(0, 30)

/** Two segments. The first has 20 batches with values of this size. */
function diskOnHost(valueBytes: number) {
  const segment = (from: number, end: number, size: number) =>
    Buffer.concat(
      offsets(from, end).map((offset) =>
        batch([offset], { records: [record(offset, { value: Buffer.from(`${offset}`.padEnd(size)) })] }),
      ),
    )
  const path = hostPath(
    1,
    madeDisk({
      [fileAt(0)]: segment(0, 20, valueBytes),
      [fileAt(20)]: segment(20, 30, 2),
      't-0/leader-epoch-checkpoint': checkpoint('5 0'),
    }),
  )
  const host = failingHost()
  async function save(folder: string, requestTimeoutMs = 10_000, afterPass = async () => {}) {
    const [hosts, clock, notices] = [hostsBehind(host.prefix), new VirtualClock(), [] as string[]]
    const disks = hosts.disks()
    const options = {
      clock,
      requestTimeoutMs,
      stop: new AbortController().signal,
      notice: (line: string) => void notices.push(line),
    }
    const { unsaved } = await saveInPasses(disks, await openLogDirs([path], { disks }), options, async (dirs) => {
      const { disk, plan } = await findRecordsOnlyOnDisk(dirs, { clusterId: 'played', elected: [electedAt(0)] })
      return takeSalvage(disk, plan, folder, { clock, processes: systemProcesses }, OPTIONS, () => {}).finally(
        afterPass,
      )
    }).finally(() => hosts.close())
    const amount = (kind: 'damaged' | 'unread') => offsetsIn(unsaved.flatMap((replica) => replica[kind]))
    return { saved: await savedIn(folder), damaged: amount('damaged'), unread: amount('unread'), notices }
  }
  return { path, host, save }
}

async function savedIn(folder: string): Promise<number[]> {
  return ((await savedValues(folder)).get(0) ?? []).map(Number).sort((a, b) => a - b)
}

test.each(['returns', 'stays down'] as const)(
  'a connection is cut at any point and %s: no record is lost',
  async (then) => {
    const { host, save } = diskOnHost(2)
    let finished = 0
    for (let bytes = 0; ; bytes += 499) {
      const folder = salvageFolder()
      host.cutAfter(bytes, then)
      const first = await save(folder).catch((error: unknown) =>
        error instanceof HostError ? null : Promise.reject(error),
      )
      host.repair()
      if (first?.notices.length === 0) break
      if (first !== null) finished += 1
      expect(first?.damaged ?? 0).toBe(0)
      const last = then === 'returns' && first !== null ? first : await save(folder)
      expect(last, `${bytes}`).toMatchObject({ saved: ALL, damaged: 0, unread: 0 })
    }
    expect(finished).toBeGreaterThan(3)
  },
)

test.each([
  ['is killed', 0],
  ['times out', 35_000],
  ['is killed', 68_000],
] as const)('a read that %s at byte %i is no damage, and the rerun saves the rest', async (fault, byte) => {
  const { host, save } = diskOnHost(3_400)
  const folder = salvageFolder()
  host.failAt(byte, fault)
  const first = await save(folder)
  expect(first).toMatchObject({ damaged: 0, unread: ALL.length - first.saved.length })
  expect([1, 2, 3]).toContain(first.unread)
  host.repair()
  expect(await save(folder)).toMatchObject({ saved: ALL, damaged: 0, unread: 0 })
})

test.each(['is killed', 'times out'] as const)(
  'a read that %s fails an inspection, and shortens no log',
  async (fault) => {
    const { path, host } = diskOnHost(14_000)
    host.failAt(140_000, fault)
    const dirs = await openLogDirs([path], { disks: hostsBehind(host.prefix).disks() })
    await expect(inspectDirs(dirs, { now: new Date(0) })).rejects.toBeInstanceOf(HostError)
  },
)

test('a bad sector is damage', async () => {
  const { host, save } = diskOnHost(7_000)
  host.failAt(66_000, 'meets a bad sector')
  expect(await save(salvageFolder())).toMatchObject({ damaged: 1, unread: 0 })
})

test('a save goes around a hanging read, and returns to it', async () => {
  const { host, save } = diskOnHost(3_400)
  const [folder, passes] = [salvageFolder(), [] as number[][]]
  host.failAt(35_000, 'hangs')
  await save(folder, 700, async () => {
    passes.push(await savedIn(folder))
    host.repair()
  })
  expect(passes[0]).toContain(19)
  expect(passes[0]).not.toContain(10)
  expect(passes[1]).toEqual(ALL)
})

import { randomBytes } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { inspectDirs } from '../../../src/disks/inspection/inspect-dirs.js'
import { hostSegmentCheck } from '../../../src/disks/log-dir/host-segment-check.js'
import { openLogDirs } from '../../../src/disks/log-dir/mounted-log-dir.js'
import { SegmentWalker, walkSegment } from '../../../src/disks/log-dir/segment-walk.js'
import type { Disks } from '../../../src/hosts/disks.js'
import { localFiles } from '../../../src/hosts/local-files.js'
import { crc32c } from '../../../src/kafka/records/crc32c.js'
import { AT, LENGTH_END } from '../../../src/kafka/records/layout.js'
import { hostPath } from '../../../src/lib/files/host-path.js'
import { fileAt, madeDisk } from '../../disks/log-dir/made-disk.js'
import { hostsBehind, SHELLS } from '../../hosts/prefixes.js'

// These tests need the Java of a broker's host, and no broker.

const BASE = 100

/** A batch of three offsets. Neither Kafka's recovery nor the check decodes its records. */
function batchAt(offset: number, bytes: number, records = 3): Buffer {
  const batch = Buffer.concat([Buffer.alloc(AT.records), Buffer.alloc(bytes, 'record')])
  batch.writeBigInt64BE(BigInt(offset))
  batch.writeInt32BE(batch.length - LENGTH_END, AT.length)
  batch[AT.magic] = 2
  batch.writeInt32BE(2, AT.lastOffsetDelta)
  batch.writeInt32BE(records, AT.recordCount)
  batch.writeUInt32BE(crc32c(batch.subarray(AT.attributes)), AT.crc)
  return batch
}

const segmentOf = (sizes: readonly number[]) => Buffer.concat(sizes.map((size, at) => batchAt(BASE + 3 * at, size)))
const nameOf = (path: string, files = localFiles) => ({
  files,
  path,
  baseOffset: BASE,
  endOffset: 10_000,
  isSwap: false,
})

const FAULTS: Record<string, (bytes: Buffer, at: number) => Buffer> = {
  none: (bytes) => bytes,
  'a zeroed sector': (bytes, at) => bytes.fill(0, at, Math.min(bytes.length, at + 512)),
  'a flipped bit': (bytes, at) => bytes.fill(bytes[at]! ^ 1, at, at + 1),
  'a flipped bit in the first header': (bytes, at) => bytes.fill(bytes[at % 61]! ^ 1, at % 61, (at % 61) + 1),
  'a torn end': (bytes, at) => bytes.subarray(0, at),
  preallocation: (bytes, at) => Buffer.concat([bytes, Buffer.alloc(at + 1)]),
  'a batch after many zeros': (bytes) => Buffer.concat([bytes, Buffer.alloc(1e5), batchAt(900, 9), Buffer.alloc(1e5)]),
  'repeated offsets': (bytes) => Buffer.concat([bytes, batchAt(BASE, 9)]),
  compaction: (bytes, at) => Buffer.concat([bytes, at % 2 ? batchAt(900, 9) : batchAt(900, 9, 1)]),
  "the next segment's offsets": (bytes) => Buffer.concat([bytes, batchAt(20_000, 9)]),
}

/** The same disks, and the number of bytes that were read through them. */
function countingReads(disks: Disks) {
  const read = { bytes: 0 }
  const open: Disks['open'] = async (path) => {
    const file = await disks.open(path)
    const counted = (bytes: Buffer) => {
      read.bytes += bytes.length
      return bytes
    }
    return { ...file, read: (at, length) => file.read(at, length).then(counted) }
  }
  return { files: { ...disks, open }, read }
}

describe.each(SHELLS)('the check of segments on a host with %s', (_, prefix) => {
  test('finds what this machine finds, whatever the damage', async () => {
    const sizes = fc.array(fc.constantFrom(1, 700, 70_000, 1_100_000), { minLength: 1, maxLength: 6 })
    const drawn = await fc.sample(fc.tuple(sizes, fc.nat()), { numRuns: 150, seed: Number(process.env.FC_SEED ?? 1) })
    const cases = drawn.map(([some, at], index) => {
      const [fault, damage] = Object.entries(FAULTS)[index % Object.keys(FAULTS).length]!
      const whole = segmentOf(some)
      return { fault, file: fileAt(BASE, '.log', `it's ü-${index}`), bytes: damage(whole, at % whole.length) }
    })
    const disk = madeDisk(Object.fromEntries(cases.map(({ file, bytes }) => [file, bytes])))
    const disks = hostsBehind(prefix()).disks()
    const [walker, check] = [new SegmentWalker(disks, () => {}), hostSegmentCheck(disks.shellOf(1), () => {})]
    await Promise.all(
      cases.map(async ({ fault, file, bytes }) => {
        const [path, size] = [join(disk, file), bytes.length]
        const [here, prefix] = await Promise.all([walkSegment(nameOf(path)), check({ path, size })])
        expect(await walker.walk(nameOf(hostPath(1, path), disks), size), `${fault}, ${file}`).toEqual(here)
        // Without this, a check that finds nothing intact would pass, since this machine then reads the segment.
        expect(prefix?.intactBytes, `${fault}, ${file}`).toBeGreaterThanOrEqual(here?.intactBytes ?? 0)
      }),
    )
  })

  test('keeps the bytes on the host, reports them, and leaves no file behind', async () => {
    const bytes = segmentOf(Array(400).fill(100_000)).fill(0, 30_000_000, 30_004_096)
    const path = hostPath(1, join(madeDisk({ [fileAt(BASE)]: bytes }), fileAt(BASE)))
    const { files, read } = countingReads(hostsBehind(prefix()).disks())
    const reported: number[] = []
    const walk = await new SegmentWalker(files, (some) => reported.push(some)).walk(nameOf(path, files), bytes.length)
    expect(walk).toMatchObject({ endOffset: BASE + 3 * 299, rest: 'records' })
    // This machine looks behind the damage, to find whether records follow.
    expect(read.bytes).toBeLessThan(bytes.length - 28_000_000)
    expect(reported.reduce((sum, some) => sum + some)).toBeGreaterThan(25_000_000)
    expect(readdirSync('/dev/shm').filter((name) => /^kafka-recovery\.\w{6}$/.test(name))).toEqual([])
  })
})

test('a host whose Java cannot run the check is read through the connection', async () => {
  const bytes = segmentOf(Array(40).fill(100_000))
  randomBytes(512).copy(bytes, 3_000_000)
  const disk = madeDisk({ [fileAt(BASE)]: bytes })
  mkdirSync(join(disk, 'bin'))
  writeFileSync(join(disk, 'bin/java'), '#!/bin/sh\nexit 1\n', { mode: 0o755 })
  const { files, read } = countingReads(hostsBehind(['env', `PATH=${disk}/bin:${process.env.PATH}`]).disks())
  const name = nameOf(hostPath(1, join(disk, fileAt(BASE))), files)
  expect(await new SegmentWalker(files, () => {}).walk(name, bytes.length)).toMatchObject({
    endOffset: BASE + 3 * 29,
    rest: 'records',
  })
  expect(read.bytes).toBeGreaterThan(3_000_000)
})

test('the log directories of a broker are checked at once, and each log gets its own result', async () => {
  const bytes = segmentOf(Array(80).fill(100_000)).fill(0, 1e6, 1e6 + 512)
  const logsOf = (topic: string) =>
    Object.fromEntries([0, 1, 2].map((n) => [fileAt(BASE, '.log', `${topic}-${n}`), bytes]))
  const dirs = [madeDisk(logsOf('a')), madeDisk(logsOf('b'), 1, '-other')]
  const bin = join(madeDisk({}, 1, '-host'), 'bin')
  mkdirSync(bin)
  writeFileSync(join(bin, 'java'), `#!/bin/sh\necho "$@" >>${bin}/calls\nPATH='${process.env.PATH}' exec java "$@"\n`, {
    mode: 0o755,
  })
  const disks = hostsBehind(['env', `PATH=${bin}:${process.env.PATH}`]).disks()
  const opened = await openLogDirs(
    dirs.map((dir) => hostPath(1, dir)),
    { disks },
  )
  const { directories } = await inspectDirs(opened, { now: new Date() })
  const damaged = directories.map(({ logs }) =>
    logs.map(({ damage }) => /[ab]-\d(?=\/)/.exec(String(damage))?.[0]).join(' '),
  )
  expect(damaged).toEqual(['a-0 a-1 a-2', 'b-0 b-1 b-2'])
  const [first] = readFileSync(join(bin, 'calls'), 'utf8').split('\n')
  expect(first?.match(/SegmentCheck \d+|[ab]-\d(?=\/)/g)?.join(' ')).toBe('SegmentCheck 8 a-0 b-0 a-1 b-1 a-2 b-2')
})

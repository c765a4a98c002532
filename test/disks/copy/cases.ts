import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { readEntry, readHeader, writeEntry } from '../../../src/disks/copy/journal.js'
import type { CopyRequest } from '../../../src/disks/copy/request.js'
import { systemCalls } from '../../../src/disks/copy/system-calls.js'
import { writeJournal } from '../../../src/disks/sealed-file.js'
import type { Disks as Files } from '../../../src/hosts/disks.js'
import { AT } from '../../../src/kafka/records/layout.js'
import { canMount } from '../../safety/crash/small-disk.js'
import {
  batches,
  checkpoint,
  contents,
  type Disks,
  largeSegment,
  offsetsOf,
  outcomes,
  seenLog,
  segmentName,
  segmentsOf,
  tree,
  writeDisks,
  writeFiles,
} from './disks.js'
import { keptLog, lock, type Place } from './places.js'

const FUTURE = `t-0.${'a'.repeat(32)}-future/`
const EPOCHS = 'leader-epoch-checkpoint'
const [A, B, C] = [segmentName(20), segmentName(35), segmentName(50)]
const THREE = { [A]: batches(20, 35), [B]: batches(35, 50), [C]: batches(50, 60) }
const latin1 = (files: Record<string, Buffer>) =>
  Object.fromEntries(Object.entries(files).map(([name, bytes]) => [name, bytes.toString('latin1')]))

/** Gives the source's t-0 three segments, with the log start inside the first, and then these changes. */
function resegment({ source }: Disks, changes: Record<string, string | Buffer | null> = {}): void {
  const folder = join(source, 't-0')
  writeFiles(folder, Object.fromEntries(Object.keys(segmentsOf(folder)).map((name) => [name, null])))
  writeFiles(folder, THREE)
  writeFiles(folder, changes)
}

function flipped(bytes: Buffer, at: number): Buffer {
  const copy = Buffer.from(bytes)
  copy[at]! ^= 1
  return copy
}

const withFirst = (request: CopyRequest, change: object): CopyRequest => ({
  ...request,
  partitions: [{ ...request.partitions[0]!, ...change }, request.partitions[1]!],
})

export function copyCases({ isLocal, previewCopy, copyLogs, undoCopy, connect }: Place): void {
  it('previews without writing, replaces the logs, keeps the old ones and leaves the source alone', async () => {
    const { root, source, target, folder, request } = await writeDisks()
    const [before, sourceBefore, old] = [tree(root), tree(source), tree(join(target, 't-0'))]
    const size = (files: Record<string, string>) => Object.values(files).join('').length
    const check = await previewCopy(request)
    expect(tree(root)).toEqual(before)
    expect(check.partitions[0]).toEqual({
      topic: 't',
      partition: 0,
      refusal: null,
      bytes: size(segmentsOf(join(source, 't-0'))),
      displacedBytes: size(old),
    })
    expect(check.space).toHaveLength(isLocal ? 1 : 2)
    expect(check.writtenBytes).toBe(check.bytes)
    expect(check.space[0]!.neededBytes).toBeGreaterThan(check.bytes)

    const inode = statSync(join(target, 't-0', EPOCHS)).ino
    const progress: number[] = []
    const result = await copyLogs(request, { onProgress: (done, total) => progress.push(done / total) })
    expect(outcomes(result)).toEqual(['copied', 'copied'])
    expect(progress).toEqual(progress.toSorted((a, b) => a - b))
    expect(progress.at(-1)).toBe(1)
    expect(tree(join(target, 't-0'))).toEqual(tree(join(source, 't-0')))
    expect(tree(keptLog(folder))).toEqual(old)
    expect(statSync(join(keptLog(folder), EPOCHS))).toMatchObject({ ino: inode, nlink: 1 })
    expect(tree(source)).toEqual(sourceBefore)
    expect(offsetsOf(target)).toEqual([25, 0, 55, null])
    expect(tree(target)['cleaner-offset-checkpoint']).toBe(checkpoint('other-1 0 5'))
    expect(readdirSync(target).filter((name) => !name.endsWith('-checkpoint'))).toEqual([
      '.kafka_cleanshutdown',
      'meta.properties',
      't-0',
      't-1',
    ])
  })

  it('previews a target that still runs, without the holes of its indexes', async () => {
    const { target, request } = await writeDisks()
    const stopped = await previewCopy(request)
    writeFiles(target, { [`t-0/${segmentName(10, '.index')}`]: '' })
    truncateSync(join(target, 't-0', segmentName(10, '.index')), 10_485_760)
    await lock(target)
    expect((await previewCopy(request)).partitions).toEqual(stopped.partitions)
  })

  it('lowers a log start that is higher on the target', async () => {
    const { target, request } = await writeDisks({ to: [30, 40] })
    await copyLogs(request)
    expect(offsetsOf(target)[0]).toBe(25)
  })

  it.runIf(process.geteuid?.() === 0)('gives every new file the owner and mode of the target', async () => {
    const { target, request } = await writeDisks()
    for (const name of ['', ...Object.keys(tree(target))]) {
      chownSync(join(target, name), 1234, 567)
      chmodSync(join(target, name), statSync(join(target, name)).isDirectory() ? 0o750 : 0o640)
    }
    await copyLogs(request)
    for (const name of Object.keys(tree(target))) {
      const { uid, gid, mode } = statSync(join(target, name))
      expect([name, uid, gid, mode & 0o777]).toEqual([name, 1234, 567, name.endsWith('/') ? 0o750 : 0o640])
    }
  })

  it.runIf(isLocal)('holds the lock of the log directory while it works, and no longer', async () => {
    const { target, request } = await writeDisks()
    writeFiles(target, { '.lock': '' })
    const handle = await open(join(target, '.lock'), 'r+')
    onTestFinished(() => handle.close())
    const taken = new Set<boolean>()
    await copyLogs(request, { onProgress: () => taken.add(systemCalls().tryLock(handle.fd)) })
    expect([...taken, systemCalls().tryLock(handle.fd)]).toEqual([false, true])
  })

  it('stops when asked, and resumes with the same folder', async () => {
    const { target, request } = await writeDisks()
    const old = tree(join(target, 't-1'))
    const stopper = new AbortController()
    const onProgress = (done: number, total: number) => done > total * 0.6 && stopper.abort()
    expect(outcomes(await copyLogs(request, { stop: stopper.signal, onProgress }))).toEqual(['copied', 'notReached'])
    expect(tree(join(target, 't-1'))).toEqual(old)
    expect(outcomes(await copyLogs(request))).toEqual(['copied', 'copied'])
  })

  it.each<[string, Record<string, string | Buffer | null>]>([
    ['no partition.metadata', { 'partition.metadata': null }],
    ['no epoch checkpoint', { [EPOCHS]: null }],
    ['a damaged epoch checkpoint', { [EPOCHS]: '0\n2\n0 2' }],
    ["the survivor's epoch checkpoint", { [EPOCHS]: checkpoint('0 10') }],
    ['a torn tail', { [C]: batches(50, 65).subarray(0, -9) }],
    ['a preallocated tail', { [C]: Buffer.concat([batches(50, 60), Buffer.alloc(500)]) }],
    [
      'damaged indexes and snapshots',
      { [segmentName(20, '.index')]: 'x', [segmentName(20, '.txnindex')]: 'x', [segmentName(60, '.snapshot')]: 'x' },
    ],
    ['.deleted and .cleaned files', { [segmentName(0, '.log.deleted')]: batches(0, 20), [`${A}.cleaned`]: 'half' }],
    ['a snapshot beyond its end', { [segmentName(90, '.snapshot')]: '' }],
    ['a damaged segment below the log start', { [segmentName(0)]: 'damaged' }],
    ['a .swap file beside its segments', { [`${A}.swap`]: batches(45, 50) }],
    ['a .swap file whose segment is deleted', { [A]: null, [`${A}.swap`]: THREE[A]! }],
  ])('makes a whole log of a source with %s', async (_, changes) => {
    const disks = await writeDisks()
    resegment(disks, changes)
    expect(outcomes(await copyLogs(disks.request))).toEqual(['copied', 'copied'])
    expect(tree(join(disks.target, 't-0'))).toEqual({
      ...latin1(THREE),
      [EPOCHS]: checkpoint('0 25', '3 50'),
      'partition.metadata': `version: 0\ntopic_id: ${disks.request.partitions[0]!.topicId}`,
    })
  })

  it('copies a log up to its intact end, below its checkpoints', async () => {
    const disks = await writeDisks()
    resegment(disks, { [C]: batches(50, 65).subarray(0, -9) })
    const beyond = checkpoint('t 0 900')
    writeFiles(disks.source, { 'replication-offset-checkpoint': beyond, 'recovery-point-offset-checkpoint': beyond })
    expect(outcomes(await copyLogs(disks.request))).toEqual(['copied', 'copied'])
    expect([segmentsOf(join(disks.target, 't-0')), offsetsOf(disks.target)]).toEqual([latin1(THREE), [25, 0, 60, null]])
  })

  it('copies batches of leader epoch -1, and gives them no epoch', async () => {
    const disks = await writeDisks()
    const converted = Buffer.from(THREE[A]!)
    for (let at = 0; at < converted.length; at += converted.length / 3) converted.writeInt32BE(-1, at + AT.leaderEpoch)
    resegment(disks, { [A]: converted, [EPOCHS]: checkpoint('0 35', '3 50') })
    expect(outcomes(await copyLogs(disks.request))[0]).toBe('copied')
    expect(tree(join(disks.target, 't-0'))).toMatchObject({
      ...latin1({ [A]: converted }),
      [EPOCHS]: checkpoint('0 35', '3 50'),
    })
  })

  it.runIf(isLocal && process.geteuid?.() === 0)("runs as the broker's user in a directory of root", async () => {
    const { root, target, request } = await writeDisks()
    const [user, group] = [1234, 567]
    for (const name of ['', ...Object.keys(tree(root))]) chownSync(join(root, name), user, group)
    chownSync(target, 0, group)
    chmodSync(target, 0o2775)
    systemCalls()
    process.setegid!(group)
    process.seteuid!(user)
    const result = await copyLogs(request).finally(() => {
      process.seteuid!(0)
      process.setegid!(0)
    })
    expect(outcomes(result)).toEqual(['copied', 'copied'])
    expect(new Set(Object.keys(tree(target)).map((name) => statSync(join(target, name)).uid))).toEqual(new Set([user]))
  })

  it.runIf(isLocal && canMount()).each(['staging', 'displaced'])(
    'counts the %s folder of a killed run as free',
    async (left) => {
      const disks = await writeDisks()
      const small = join(disks.root, 'small')
      mkdirSync(small)
      execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=2800k', 'tmpfs', small])
      try {
        const [target, folder] = [join(small, 'target'), join(small, 'kept')]
        cpSync(disks.target, target, { recursive: true })
        writeFiles(target, { [`t-0/${segmentName(0, '.log.deleted')}`]: Buffer.alloc(800_000, 1) })
        const request = { ...disks.request, target: { broker: 2, dirs: [target] }, folder }
        await copyLogs(request, { stop: AbortSignal.abort() })
        const leftover =
          left === 'staging'
            ? join(target, `kafka-recovery-copy-0.${'a'.repeat(32)}-delete`, 'scratch', 'log')
            : join(folder, 't-0', 'displaced')
        mkdirSync(leftover, { recursive: true })
        writeFiles(leftover, { [A]: Buffer.alloc(800_000, 1) })
        expect((await previewCopy(request)).partitions).toMatchObject([{ refusal: null }, { refusal: null }])
        expect(outcomes(await copyLogs(request))).toEqual(['copied', 'copied'])
      } finally {
        execFileSync('umount', [small])
      }
    },
  )

  it('copies a .swap file instead of the segments that it replaces', async () => {
    const disks = await writeDisks()
    const cleaned = Buffer.concat([batches(25, 30), batches(40, 45)])
    resegment(disks, { [A]: null, [`${A}.swap`]: cleaned })
    expect(outcomes(await copyLogs(disks.request))[0]).toBe('copied')
    expect(segmentsOf(join(disks.target, 't-0'))).toEqual(latin1({ [A]: cleaned, [C]: THREE[C]! }))
  })

  it('keeps the start, the gaps and the cleaner offset of a compacted log', async () => {
    const disks = await writeDisks()
    const files = { [A]: Buffer.alloc(0), [B]: Buffer.concat([batches(35, 40), batches(45, 50)]) }
    resegment(disks, files)
    writeFiles(disks.source, { 'cleaner-offset-checkpoint': checkpoint('t 0 50') })
    expect(outcomes(await copyLogs(disks.request))[0]).toBe('copied')
    expect(Object.keys(segmentsOf(join(disks.target, 't-0'))).sort()).toEqual([segmentName(25), B, C])
    expect(offsetsOf(disks.target)).toEqual([25, 0, 55, 50])
  })

  const size = batches(20, 25).length
  const broken = (changes: Record<string, string | Buffer | null>) => (disks: Disks) => resegment(disks, changes)
  it.each<[string, (disks: Disks) => unknown, RegExp]>([
    ['a wrong CRC in an old segment', broken({ [B]: flipped(THREE[B]!, size + 70) }), /source is damaged.*35\.log/],
    ['a wrong CRC below the log start', broken({ [A]: flipped(THREE[A]!, 70) }), /source is damaged.*at byte 0/],
    ['a wrong CRC in the last batch', broken({ [C]: flipped(THREE[C]!, size + 70) }), /source is damaged|changed/],
    ['a wrong base offset', broken({ [B]: flipped(THREE[B]!, size + 7) }), /source is damaged/],
    ['a wrong leader epoch', broken({ [B]: flipped(THREE[B]!, size + 15) }), /source is damaged/],
    ['a missing segment', broken({ [B]: null }), /source is damaged: offsets from 35 on/],
    ['a missing first segment', broken({ [A]: null }), /source is damaged: offsets from 25 on|changed/],
    ['a truncated segment', broken({ [B]: batches(35, 45) }), /source is damaged: offsets from 45 on/],
    ['a tail that ends below the high watermark', broken({ [C]: '' }), /source is damaged|changed/],
    [
      'another topic in the source',
      broken({ 'partition.metadata': 'version: 0\ntopic_id: other' }),
      /source.t-0 holds another topic/,
    ],
    [
      'another topic in the cluster',
      ({ request }) => withFirst(request, { topicId: 'other' }),
      /target.t-0 holds another topic/,
    ],
    ['a target that is no replica', ({ target }) => writeFiles(target, { 't-0': null }), /broker 2 has no replica/],
    ['a source without the log', ({ source }) => writeFiles(source, { 't-0': null }), /broker 1 has no replica/],
    ['a -future folder', ({ target }) => writeFiles(target, { [FUTURE]: '' }), /is moving to .*-future/],
    ['a folder inside the replica', ({ target }) => writeFiles(target, { 't-0/old/': '' }), /not a regular file/],
    [
      'a changed source',
      ({ request }) => withFirst(request, { source: seenLog(1, [25, 55]) }),
      /source.t-0 has changed.*end 60.*end 55/,
    ],
    [
      'a changed target',
      ({ request }) => withFirst(request, { target: seenLog(2, [10, 35]) }),
      /target.t-0 has changed/,
    ],
    [
      'a replica in two directories',
      ({ root, target, request }) => {
        cpSync(target, join(root, 'second'), { recursive: true, filter: (path) => !path.includes('t-1') })
        return { ...request, target: { broker: 2, dirs: [target, join(root, 'second')] } }
      },
      /both .* have a folder t-0/,
    ],
  ])('refuses one partition for %s, and copies the other', async (_, spoil, reason) => {
    const disks = await writeDisks()
    const request = (spoil(disks) ?? disks.request) as CopyRequest
    const state = () => [
      offsetsOf(disks.target),
      Object.entries(tree(disks.target)).filter(([name]) => name.startsWith('t-0')),
    ]
    const before = state()
    const [first, second] = outcomes(await copyLogs(request))
    expect(first).toMatch(/^refused: [^\n]+$/)
    expect(first).toMatch(reason)
    expect(second).toBe('copied')
    expect(state()).toEqual(before)
  })

  it('reads a large segment once, writes what it verified, and reports progress throughout', async () => {
    const disks = await writeDisks()
    const large = largeSegment(35, 50, 700_000)
    resegment(disks, { [B]: large })
    const real = connect()
    const read = new Set<number>()
    const open: Files['open'] = async (path) => {
      const file = await real.open(path)
      if (!path.endsWith(`source/t-0/${B}`)) return file
      const failing = async (at: number, length: number) => {
        const bytes = await file.read(at, length)
        const isAgain = [...read].some((start) => start >= at && start < at + bytes.length)
        read.add(at).add(at + bytes.length - 1)
        return isAgain ? Buffer.alloc(bytes.length, 7) : bytes
      }
      return { ...file, read: failing }
    }
    const shares: number[] = []
    const onProgress = (done: number, total: number) => shares.push(done / total)
    const result = await copyLogs({ ...disks.request, disks: { ...real, open } }, { onProgress })
    expect(outcomes(result)).toEqual(['copied', 'copied'])
    expect(readFileSync(join(disks.target, 't-0', B)).equals(large)).toBe(true)
    expect(Math.max(...shares.map((share, index) => share - (shares[index - 1] ?? 0)))).toBeLessThan(0.26)
  })

  it('refuses a file that does not read back as it was written', async () => {
    const disks = await writeDisks()
    const old = tree(join(disks.target, 't-0'))
    resegment(disks, { [B]: largeSegment(35, 50, 700_000) })
    const onProgress = () => {
      for (const name of readdirSync(disks.target, { recursive: true, encoding: 'utf8' })) {
        const path = join(disks.target, name)
        if (name.endsWith('.part') && statSync(path).size > 1_000_000) writeFileSync(path, 'bad', { flag: 'r+' })
      }
    }
    expect(outcomes(await copyLogs(disks.request, { onProgress }))[0]).toMatch(/does not read back as it was written/)
    expect(tree(join(disks.target, 't-0'))).toEqual(old)
  })

  it.runIf(canMount()).each([
    ['beside a log directory on another file system', 'data', '20m', true],
    ['in the folder if the log directory is the mount', '', '20m', false],
    ['in the folder if the broker would have little room', 'data', '2500k', false],
  ])('keeps the old logs %s', async (_, below, size, isBeside) => {
    const disks = await writeDisks()
    const [mount, target] = [join(disks.root, 'mount'), join(disks.root, 'mount', below)]
    mkdirSync(mount)
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', mount])
    try {
      cpSync(disks.target, target, { recursive: true })
      writeFiles(target, { [`t-0/${segmentName(0)}`]: largeSegment(0, 10, 60_000) })
      const [old, request] = [contents(target), { ...disks.request, target: { broker: 2, dirs: [target] } }]
      const { bytes, displacedBytes, writtenBytes } = await previewCopy(request)
      expect(writtenBytes).toBe(isBeside ? bytes : bytes + displacedBytes)
      expect(outcomes(await copyLogs(request))).toEqual(['copied', 'copied'])
      expect(keptLog(disks.folder).startsWith(isBeside ? `${mount}/kafka-recovery-` : disks.folder)).toBe(true)
      expect(outcomes(await undoCopy(disks.folder))).toEqual(['restored', 'restored'])
      expect(contents(target)).toEqual(old)
    } finally {
      execFileSync('umount', ['--lazy', mount])
    }
  })

  const given = (change: (disks: Disks) => Partial<CopyRequest>) => async (disks: Disks) => change(disks)
  it.each<[string, (disks: Disks) => Promise<unknown>, RegExp]>([
    ['a running target', ({ target }) => lock(target), /^Node 2 is running/],
    ['a running source', ({ source }) => lock(source), /^Node 1 is running/],
    ['another cluster', given(() => ({ clusterId: 'other' })), /belongs to cluster SIMULATED-test/],
    ['another broker', given(({ target }) => ({ target: { broker: 3, dirs: [target] } })), /broker 2, not to broker 3/],
    ['one broker on both sides', given(({ request }) => ({ target: request.source })), /both source and target/],
    [
      'one directory on both sides',
      given(({ source }) => ({ target: { broker: 2, dirs: [source] } })),
      /not to broker 2/,
    ],
    [
      'a missing directory',
      given(({ root }) => ({ target: { broker: 2, dirs: [join(root, 'no')] } })),
      /no such directory/,
    ],
    [
      'a partition named twice',
      given(({ request }) => ({ partitions: [...request.partitions, ...request.partitions] })),
      /twice/,
    ],
    [
      'a folder in the target',
      given(({ target }) => ({ folder: join(target, 'a', 'b') })),
      /inside the Kafka log directory/,
    ],
    [
      'a folder in the source',
      given(({ source }) => ({ folder: join(source, 'a') })),
      /inside the Kafka log directory/,
    ],
    ['a folder with contents', given(({ root }) => ({ folder: root })), /is not empty/],
    [
      'a damaged checkpoint of the target',
      async ({ target }) => writeFiles(target, { 'log-start-offset-checkpoint': '0\n9\n' }),
      /damaged or unreadable offset checkpoints/,
    ],
  ])('refuses the whole copy for %s, and changes nothing', async (_, spoil, message) => {
    const disks = await writeDisks()
    const change = await spoil(disks)
    const request = { ...disks.request, ...(typeof change === 'object' ? change : {}) }
    const before = tree(disks.root)
    await expect(copyLogs(request)).rejects.toMatchObject({
      name: 'RefusedError',
      message: expect.stringMatching(message),
    })
    expect(tree(disks.root)).toEqual(before)
  })

  it.runIf(isLocal)("refuses a user who could not give the files the target's owner", async () => {
    const { request } = await writeDisks()
    const user = vi.spyOn(process, 'geteuid').mockReturnValue(4321)
    onTestFinished(() => user.mockRestore())
    await expect(copyLogs(request)).rejects.toThrow(/belongs to user \d+\. Run this as that user or as root/)
  })

  it('refuses a folder that is inside a log directory through a symbolic link', async () => {
    const { root, target, request } = await writeDisks()
    symlinkSync(join(target, 't-0'), join(root, 'link'))
    await expect(previewCopy({ ...request, folder: join(root, 'link', 'kept') })).rejects.toThrow(
      /inside the Kafka log directory/,
    )
  })

  it('refuses if a file of the source does not fit', async () => {
    const disks = await writeDisks()
    resegment(disks)
    truncateSync(join(disks.source, 't-0', A), 2 ** 43)
    await expect(copyLogs(disks.request)).rejects.toThrow(/free, and .* are needed/)
    expect(existsSync(disks.folder)).toBe(false)
  })

  it('neither reads nor needs space for an old log that stays on its file system', async () => {
    const { target, folder, request } = await writeDisks()
    const name = segmentName(0, '.log.deleted')
    writeFiles(target, { [`t-0/${name}`]: '' })
    truncateSync(join(target, 't-0', name), 2 ** 43)
    expect(outcomes(await copyLogs(request))).toEqual(['copied', 'copied'])
    expect(statSync(join(keptLog(folder), name)).size).toBe(2 ** 43)
  })
}

export function undoCases({ isLocal, copyLogs, previewUndo, undoCopy }: Place): void {
  async function copied(before: (disks: Disks) => void = () => {}) {
    const disks = await writeDisks()
    before(disks)
    const old = contents(disks.target)
    await copyLogs(disks.request)
    return { ...disks, old, displaced: keptLog(disks.folder) }
  }

  it('restores logs and checkpoints after a start of the broker, keeps the copy, and can be repeated', async () => {
    const { source, target, folder, request, old } = await copied()
    writeFiles(target, { [`t-0/${segmentName(25, '.index')}`]: '', [`t-0/${segmentName(60, '.snapshot')}`]: 'new' })
    expect(await previewUndo(folder)).toMatchObject({
      clusterId: request.clusterId,
      target: { broker: 2, dirs: [isLocal ? target : `broker-2:${target}`] },
      partitions: [{ refusal: null }, { refusal: null }],
    })
    for (const _ of [1, 2]) {
      expect(outcomes(await undoCopy(folder))).toEqual(['restored', 'restored'])
      expect(contents(target)).toEqual(old)
    }
    expect(segmentsOf(keptLog(folder, 'copied'))).toEqual(segmentsOf(join(source, 't-0')))
    expect(outcomes(await copyLogs(request))).toEqual(['copied', 'copied'])
    expect(offsetsOf(target)).toEqual([25, 0, 55, null])
  })

  it("restores a killed broker's log without indexes if a clean shutdown came between", async () => {
    const index = `t-0/${segmentName(10, '.index')}`
    const { target, folder, old } = await copied((disks) =>
      writeFiles(disks.target, { '.kafka_cleanshutdown': null, [index]: '' }),
    )
    writeFiles(target, { '.kafka_cleanshutdown': '' })
    await undoCopy(folder)
    expect(contents(target)).toEqual({ ...old, '.kafka_cleanshutdown': '', [index]: undefined })
  })

  const spoilSegment = (folder: string) => {
    const [name] = Object.keys(segmentsOf(folder))
    writeFiles(folder, { [name!]: flipped(readFileSync(join(folder, name!)), 70) })
  }
  it.each<[string, (disks: Disks & { displaced: string }) => void, RegExp]>([
    [
      'has led',
      ({ target }) => writeFiles(target, { [`t-0/${EPOCHS}`]: checkpoint('0 25', '3 50', '5 60') }),
      /has led or followed in epoch 5/,
    ],
    [
      'has grown',
      ({ target }) => writeFiles(target, { [`t-0/${segmentName(60)}`]: batches(60, 65) }),
      /has changed since the copy/,
    ],
    ['has other bytes', ({ target }) => spoilSegment(join(target, 't-0')), /has changed since the copy/],
    ['has a damaged displaced log', ({ displaced }) => spoilSegment(displaced), /displaced log is not whole/],
    [
      'lacks a displaced file',
      ({ displaced }) => writeFiles(displaced, { [EPOCHS]: null }),
      /displaced log is not whole/,
    ],
  ])('refuses a partition that %s', async (_, spoil, reason) => {
    const disks = await copied()
    spoil(disks)
    const before = tree(join(disks.target, 't-0'))
    expect(outcomes(await undoCopy(disks.folder))).toEqual([expect.stringMatching(reason), 'restored'])
    expect(tree(join(disks.target, 't-0'))).toEqual(before)
    expect(offsetsOf(disks.target)).toEqual([25, 0, 55, null])
  })

  it.each([
    ['restores', 'unwritten, with damage from before the copy', true, false],
    ['restores', 'moved', false, false],
    ['refuses', 'damaged since', false, true],
  ])('%s a large displaced segment that is %s', async (verdict, _, wasDamaged, isDamaged) => {
    const [name, whole] = [segmentName(0), largeSegment(0, 10, 60_000)]
    const damaged = flipped(whole, 300_000)
    const { target, folder, old, displaced } = await copied((disks) =>
      writeFiles(disks.target, { [`t-0/${name}`]: wasDamaged ? damaged : whole }),
    )
    if (isDamaged) writeFiles(displaced, { [name]: damaged })
    if (!wasDamaged) utimesSync(join(displaced, name), 1, 1)
    const [first] = outcomes(await undoCopy(folder))
    expect(first).toMatch(verdict === 'refuses' ? /displaced log is not whole/ : /^restored$/)
    if (verdict === 'restores') expect(contents(target)).toEqual(old)
  })

  it.runIf(isLocal)('resumes and undoes a folder of format 1, which has the hash of each whole file', async () => {
    const { target, folder, request, old, displaced } = await copied((disks) =>
      writeFiles(disks.target, { [`t-0/${segmentName(0)}`]: largeSegment(0, 10, 60_000) }),
    )
    const [{ id: _, ...header }, entry] = [
      (await readHeader(folder))!,
      (await readEntry(folder, request.partitions[0]!))!,
    ]
    const sha256Of = (name: string) =>
      createHash('sha256')
        .update(readFileSync(join(displaced, name)))
        .digest('hex')
    const files = entry.displaced.files.map(({ name, bytes }) => ({ name, bytes, sha256: sha256Of(name) }))
    await writeJournal(join(folder, 'copy.json'), { ...header, format: 1 })
    await writeEntry(folder, { ...entry, format: 1, state: 'copying', displaced: { ...entry.displaced, files } })
    expect(outcomes(await copyLogs(request))).toEqual(['copied', 'copied'])
    expect(outcomes(await undoCopy(folder))).toEqual(['restored', 'restored'])
    expect(contents(target)).toEqual(old)
    expect(outcomes(await copyLogs(request))).toEqual(['copied', 'copied'])
  })

  it("refuses a running broker, and another broker's disk", async () => {
    const { target, folder } = await copied()
    writeFiles(target, { 'meta.properties': 'node.id=3\ncluster.id=SIMULATED-test\n' })
    await expect(undoCopy(folder)).rejects.toThrow(/belongs to broker 3/)
    await lock(target)
    await expect(undoCopy(folder)).rejects.toMatchObject({ name: 'RefusedError', reason: 'running' })
  })

  it.each<[string, (text: string) => string, RegExp]>([
    ['an edited offset', (text) => text.replace('"logStart": 10', '"logStart": 39'), /checksum does not match/],
    ['a later format', (text) => text.replace('"format": 2', '"format": 3'), /line 2.*another format/],
    ['an unknown key', (text) => text.replace('{', '{"more": 1,'), /more/],
    ['a path as a file name', (text) => text.replace(`"${EPOCHS}"`, '"../x"'), /not the name of a file/],
    ['no end', (text) => text.slice(0, 100), /not JSON/],
  ])('rejects a journal with %s', async (_, edit, message) => {
    const { folder } = await copied()
    writeFiles(folder, { 't-0/journal.json': edit(tree(folder)['t-0/journal.json']!) })
    await expect(previewUndo(folder)).rejects.toMatchObject({
      name: 'InputFileError',
      message: expect.stringMatching(message),
    })
  })

  it('rejects a folder without a journal', async () => {
    await expect(previewUndo((await writeDisks()).source)).rejects.toThrow(/is not the folder of a copy/)
  })
}

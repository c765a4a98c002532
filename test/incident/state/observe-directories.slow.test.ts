import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  nodeDirectoriesStore,
  seenPlacementsOf,
  seenPlacementsText,
} from '../../../src/incident/files/seen-placements-file.js'
import { describeDirectories } from '../../../src/incident/state/directories.js'
import { observeDirectories, REPLICAS_KEPT } from '../../../src/incident/state/observe-directories.js'
import { findSeen, NOTHING_SEEN, type SeenCluster } from '../../../src/incident/state/seen-placements.js'
import type { ClusterSnapshot } from '../../../src/kafka/cluster/snapshot.js'
import { failed, logDir, partition, snapshotOf } from '../../assessment/repair/night.js'

const led = partition({ leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] })
const lost = partition({ offlineReplicas: [1] })
const good = snapshotOf({ partitions: [led], logDirs: [logDir({ holds: [[0, 100]] })] })
const broken = snapshotOf({ partitions: [lost], logDirs: [failed()], at: 10 })
const stopped = snapshotOf({
  partitions: [lost],
  brokers: [
    [1, 'down'],
    [2, 'up'],
  ],
  at: 20,
})

const noted = (...looks: readonly ClusterSnapshot[]) =>
  looks.reduce((seen, snapshot) => observeDirectories(seen, snapshot), NOTHING_SEEN)

const heldIn = (path: string, ...given: Parameters<typeof describeDirectories>) =>
  describeDirectories(...given).find((dir) => dir.broker === 1 && (dir.path ?? path) === path)!.held

describe('what a directory held', () => {
  test('is known after its broker was stopped, if anybody looked while it was up', () => {
    for (const looks of [[good], [broken], [good, broken]]) {
      const seen = noted(...looks)
      expect(heldIn('/data/b', stopped, observeDirectories(seen, stopped)).partitions).toEqual([lost])
    }
    expect(heldIn('/data/b', stopped, NOTHING_SEEN).source).toBe('unknown')
  })

  test('stays noted until all of it is in sync again', () => {
    let seen = noted(good, broken, stopped)
    const back = (isr: readonly number[], leader: number | null, at: number) =>
      snapshotOf({
        partitions: [partition({ leader, isr, elr: [], lastKnownElr: [] })],
        logDirs: [logDir({ holds: [[0, 5]] })],
        at,
      })
    for (const not of [back([], null, 30), back([2], 2, 40)]) {
      seen = observeDirectories(seen, not)
      expect(findSeen(seen, 1, '/data/b')!.lost!.replicas).toHaveLength(1)
    }
    expect(findSeen(observeDirectories(seen, back([1, 2], 2, 50)), 1, '/data/b')!.lost).toBeNull()
  })

  test('of a topic that was deleted and created again nothing is taken over', () => {
    const seen = observeDirectories(NOTHING_SEEN, broken)
    const anew = snapshotOf({ partitions: [partition({ topicId: 'another' })], brokers: [[1, 'down']] })
    expect(heldIn('/data/b', anew, seen)).toMatchObject({ partitions: [], source: 'noted' })
  })

  test('is kept in bounds: what failed directories held first', () => {
    const many = Array.from({ length: REPLICAS_KEPT }, (_, index): [number, number] => [index, 1])
    const before: SeenCluster = observeDirectories(NOTHING_SEEN, broken)
    const seen = observeDirectories(
      before,
      snapshotOf({ logDirs: [failed(), logDir({ path: '/data/c', holds: many })], partitions: [lost] }),
    )
    expect(findSeen(seen, 1, '/data/b')!.lost!.replicas).toHaveLength(1)
    expect(findSeen(seen, 1, '/data/c')!.replicas).toBeNull()
  })
})

describe('what several failed directories of a broker held', () => {
  const paths = ['/data/a', '/data/b', '/data/c'] as const
  const placed = fc.array(fc.constantFrom(...paths), { minLength: 1, maxLength: 5 })
  /** One reading: which directories have failed by then, and how many of the partitions exist already. */
  const look = fc.record({ failedPaths: fc.subarray([...paths]), made: fc.nat(5) })

  function reading(where: readonly string[], { failedPaths, made }: { failedPaths: string[]; made: number }) {
    const there = where.slice(0, Math.max(1, made))
    return snapshotOf({
      partitions: there.map((path, index) =>
        failedPaths.includes(path)
          ? partition({ partition: index, leader: 2, isr: [2], elr: [], lastKnownElr: [], offlineReplicas: [1] })
          : partition({ partition: index, leader: 2, isr: [1, 2], elr: [], lastKnownElr: [] }),
      ),
      logDirs: paths.map((path) =>
        failedPaths.includes(path)
          ? failed(path)
          : logDir({
              path,
              holds: there.flatMap((of, index): [number, number][] => (of === path ? [[index, 5]] : [])),
            }),
      ),
    })
  }

  test('is called exact only where it is, however often it is read; and nothing of it is left out', async () => {
    await fc.assert(
      fc.property(placed, fc.array(look, { minLength: 1, maxLength: 5 }), (where, looks) => {
        let seen = NOTHING_SEEN
        let most = 1
        for (const one of looks) {
          most = Math.max(most, one.made)
          const snapshot = reading(where, { ...one, made: most })
          seen = observeDirectories(seen, snapshot)
          for (const path of one.failedPaths) {
            const held = heldIn(path, snapshot, seen)
            const names = held.partitions.map((state) => state.partition)
            const truth = snapshot.partitions.flatMap((state, index) =>
              where[index] === path ? [state.partition] : [],
            )
            expect(names).toEqual(expect.arrayContaining(truth))
            if (held.exact) expect(names).toEqual(truth)
          }
          expect(observeDirectories(seen, snapshot)).toEqual(seen)
        }
      }),
    )
  })
})

const date = fc.date({ noInvalidDate: true, min: new Date(0), max: new Date('2100-01-01') })
const replica = fc.record({
  topic: fc.stringMatching(/^[a-z.]{1,8}$/),
  topicId: fc.option(fc.constantFrom('x', 'y'), { nil: null }),
  partition: fc.nat(2 ** 31 - 1),
  sizeBytes: fc.option(fc.nat(), { nil: null }),
  logEndOffset: fc.option(fc.maxSafeNat(), { nil: null }),
})
const seenClusters: fc.Arbitrary<SeenCluster> = fc.record({
  brokers: fc.array(
    fc.record({
      broker: fc.nat(),
      seenAt: date,
      logDirs: fc.array(fc.string()),
      metadataLogDir: fc.option(fc.string(), { nil: null }),
      processRoles: fc.array(fc.string()),
    }),
  ),
  directories: fc.array(
    fc.record({
      broker: fc.nat(),
      path: fc.string(),
      seenAt: date,
      replicas: fc.option(fc.array(replica), { nil: null }),
      lost: fc.option(fc.record({ since: date, exact: fc.boolean(), replicas: fc.array(replica) }), { nil: null }),
    }),
  ),
})
const plain = (seen: SeenCluster) =>
  seen.directories.map(({ replicas, lost: gone, ...dir }) => ({
    ...dir,
    replicas: replicas?.map((one) => JSON.stringify(one)).sort(),
    lost: gone?.replicas.map((one) => JSON.stringify(one)).sort(),
  }))

describe('the file', () => {
  let folder = ''
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'seen-'))
  })
  afterAll(() => rm(folder, { recursive: true, force: true }))

  test('any memory is read back as it was', async () => {
    await fc.assert(
      fc.property(seenClusters, (seen) => {
        const bytes = new TextEncoder().encode(seenPlacementsText('c', seen))
        expect(plain(seenPlacementsOf(bytes, 'c')!)).toEqual(plain(seen))
        expect(seenPlacementsOf(bytes, 'c')?.brokers).toEqual(seen.brokers)
        expect(seenPlacementsOf(bytes, 'another')).toBeNull()
      }),
    )
  })

  test('is for its owner alone', async () => {
    const storage = nodeDirectoriesStore(join(folder, 'seen'))
    expect(await storage.load('c')).toEqual(NOTHING_SEEN)
    const seen = observeDirectories(NOTHING_SEEN, broken)
    await storage.update('c', () => seen)
    expect(await storage.load('c')).toEqual(seen)
    const [name] = await readdir(join(folder, 'seen'))
    expect((await stat(join(folder, 'seen', name!))).mode & 0o777).toBe(0o600)
    expect((await stat(join(folder, 'seen'))).mode & 0o777).toBe(0o700)
  })

  test.each([
    ['{"placementsVersion":1,', 'is damaged'],
    ['{"placementsVersion":2,"clusterId":"c"}', 'has format 2, which needs a newer kafka-recovery'],
    ['\u0000', 'is damaged'],
  ])('%j: one that cannot be understood is reported, not written over', async (text, problem) => {
    const place = await mkdtemp(join(folder, 'aside-'))
    const storage = nodeDirectoriesStore(place)
    const seen = observeDirectories(NOTHING_SEEN, broken)
    await storage.update('c', () => seen)
    const [name = ''] = await readdir(place)
    await writeFile(join(place, name), text)
    await expect(storage.load('c')).rejects.toThrow(`${name} ${problem}`)
    await expect(storage.update('c', () => seen)).rejects.toThrow(`${name} ${problem}`)
    expect(await readFile(join(place, name), 'utf8')).toBe(text)
  })
})

test('what a failed directory held is known from the metadata alone where placements were not read', () => {
  const state = partition({ offlineReplicas: [1] })
  const snapshot = snapshotOf({
    partitions: [state],
    logDirs: [failed(), { ...logDir({ path: '/data/a' }), replicas: null }],
  })
  expect(describeDirectories(snapshot, observeDirectories(NOTHING_SEEN, snapshot))[1]!.held.partitions).toEqual([state])
})

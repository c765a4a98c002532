import { isUndefined, omitBy } from 'es-toolkit'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import {
  DECLARATION_LIFECYCLE,
  type Declaration,
  DISK_STATES,
  declarationAppliesToNextStart,
} from '../../../src/incident/detectors/declarations.js'
import { NOTHING_REMEMBERED, type RememberedFacts } from '../../../src/incident/detectors/remembered.js'
import {
  NO_PROGRESS,
  type Progress,
  type SeenLog,
  type WatchedPartition,
} from '../../../src/incident/state/progress.js'
import type { SeenCluster } from '../../../src/incident/state/seen-placements.js'
import { mergePlacements } from '../../../src/incident/state/seen-placements.js'
import { mergeProgress, mergeRemembered } from '../../../src/incident/updates/merge.js'
import { UNKNOWN_LOSS_CAUSES } from '../../../src/kafka/cluster/replica-log.js'
import { mergeRanges } from '../../../src/kafka/replication/ranges.js'
import { minutesIn, SAMPLE_PROGRESS, watchedPartition } from '../sample-progress.js'

const small = fc.integer({ min: 1, max: 3 })
const at = small.map(minutesIn)
const record = <T>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<T> =>
  fc.record(fields, { noNullPrototype: true }) as fc.Arbitrary<T>
const byBroker = <T extends { broker: number }>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> =>
  fc.uniqueArray(item, { selector: ({ broker }) => broker, maxLength: 3 })
const logs = fc
  .uniqueArray(fc.tuple(small, small), { selector: ([partition]) => partition, minLength: 1, maxLength: 3 })
  .map((all) => all.map(([partition, leaderEpoch]) => ({ topic: 't', topicId: 'id', partition, leaderEpoch })))

const declared = (
  disks: Declaration['disks'],
  minutes: number,
  phase: Declaration['phase'] = 'down',
  broker = 1,
): Declaration => ({
  broker,
  disks,
  logDir: null,
  mounts: [],
  at: minutesIn(minutes),
  by: 'operator',
  phase,
  lastLed: [],
})

const remembered: fc.Arbitrary<RememberedFacts> = record({
  servers: fc.subarray(['a:1', 'b:1']),
  seenEmpty: byBroker(
    fc.tuple(small, at, logs, small, fc.boolean()).map(([broker, seenAt, seen, end, unsure]) => {
      const held = [{ broker: 9, logEndOffset: end }]
      const all = seen.map((log) => ({ ...log, logDir: null, replicas: [], held, ...(unsure ? { unsure } : {}) }))
      return { broker, seenAt, partitions: all.slice(0, end - 1), elected: all.slice(end - 1) }
    }),
  ),
  wiped: fc
    .tuple(logs, at)
    .map(([all, seenAt]) => all.map((log) => ({ ...log, broker: 1, held: [], seenAt, noticedAt: seenAt }))),
  unreadDisks: byBroker(record({ broker: small, report: fc.constantFrom(null, '/a', '/b'), partitions: logs })),
  declarations: byBroker(
    fc
      .tuple(fc.constantFrom(...DISK_STATES), small, fc.constantFrom(...DECLARATION_LIFECYCLE), small)
      .map((args) => declared(...args)),
  ),
})

/** Every safety fact as a line. A weaker fact gives fewer lines. */
function facts({ seenEmpty, wiped, unreadDisks, declarations = [] }: RememberedFacts): string[] {
  return [
    ...seenEmpty.flatMap(({ broker, partitions, elected }) => [
      ...partitions.map(({ partition }) => `dangerous ${broker} ${partition}`),
      ...[...partitions, ...elected].flatMap(({ partition, unsure, held }) => [
        `empty ${broker} ${partition}`,
        ...(unsure ? [] : [`sure ${broker} ${partition}`]),
        ...Array.from({ length: held[0]!.logEndOffset }, (_, offset) => `held ${broker} ${partition} ${offset}`),
      ]),
    ]),
    ...wiped.map(({ partition }) => `wiped ${partition}`),
    ...unreadDisks.flatMap(({ broker, partitions }) =>
      partitions.map((log) => `unread ${broker} ${log.partition} ${log.leaderEpoch}`),
    ),
    ...declarations.filter(({ disks }) => disks !== 'intact').map(({ broker, disks }) => `${disks} ${broker}`),
  ]
}

describe('safety facts', () => {
  test('of both sides survive an import, and a second import changes nothing', async () => {
    await fc.assert(
      fc.property(remembered, remembered, (local, imported) => {
        const merged = mergeRemembered(local, imported)
        expect(facts(merged)).toEqual(expect.arrayContaining([...facts(local), ...facts(imported)]))
        expect(mergeRemembered(merged, imported)).toEqual(merged)
      }),
      { numRuns: 300 },
    )
  })

  test.each([
    [declared('emptied', 1), declared('intact', 2)],
    [declared('intact', 2), declared('emptied', 1)],
    [declared('intact', 1), declared('gone', 2)],
  ])('declarations that disagree are both set aside: $disks', (ours, theirs) => {
    const only = (declaration: Declaration): RememberedFacts => ({ ...NOTHING_REMEMBERED, declarations: [declaration] })
    const { declarations = [] } = mergeRemembered(only(ours), only(theirs))
    expect(declarations.filter(declarationAppliesToNextStart)).toEqual([])
    expect(declarations[0]).toEqual({ ...ours, contradiction: expect.stringContaining(`says ${theirs.disks}`) })
  })
})

const SAMPLE = watchedPartition('orders')
const logOf = (leaderEpoch: number, logEndOffset: number): SeenLog => ({
  log: { ...SAMPLE.logs[0]!.log, logEndOffset },
  leaderEpoch,
  source: 'broker',
})
const ranges = fc
  .array(small, { maxLength: 2 })
  .map((all) => mergeRanges(all.map((from) => ({ from, to: from, epoch: 4 }))))
const brokers = fc.subarray([1, 2, 3])
const unknownLosses = fc
  .tuple(brokers, fc.constantFrom(...UNKNOWN_LOSS_CAUSES))
  .map(([ids, cause]) => ids.map((broker) => ({ broker, cause })))

const progress: fc.Arbitrary<Progress> = record({
  id: at.map((time) => time.toISOString()),
  finishedAt: fc.constantFrom(null, minutesIn(9)),
  nodes: brokers.map((ids) => ids.map((id) => ({ id, isUnread: true as const }))),
  disks: byBroker(record({ broker: small, read: fc.subarray(['/mnt']), isGivenUp: fc.boolean() })),
  settings: fc.subarray(['a', 'b']).map((topics) => topics.map((topic) => ({ topic, before: true }))),
  timeline: fc
    .subarray([4, 5, 6])
    .map((all) => all.map((minutes) => ({ at: minutesIn(minutes), text: '', step: null }))),
  partitions: fc
    .tuple(record({ held: ranges, cut: ranges, produced: ranges, unknownLosses }), small, small)
    .map(([parts, leaderEpoch, end]) => [
      { ...SAMPLE, ...parts, state: { ...SAMPLE.state!, leaderEpoch }, logs: [logOf(leaderEpoch, end)] },
    ]),
}).map((parts) => ({ ...SAMPLE_PROGRESS, ...parts }))

describe('the progress', () => {
  test('keeps local settings, entries and cut offsets, and a second import changes nothing', async () => {
    await fc.assert(
      fc.property(progress, progress, (local, imported) => {
        const merged = mergeProgress(local, imported)
        expect(merged.settings).toEqual(expect.arrayContaining([...local.settings]))
        expect(merged.timeline).toEqual(expect.arrayContaining([...local.timeline, ...imported.timeline]))
        expect(merged.partitions[0]!.cut).toEqual(
          mergeRanges([...local.partitions[0]!.cut, ...imported.partitions[0]!.cut]),
        )
        expect(mergeProgress(merged, imported)).toEqual(merged)
        expect(mergeProgress(NO_PROGRESS, imported)).toEqual(imported)
      }),
      { numRuns: 300 },
    )
  })

  test('of a finished incident is not reopened by an earlier copy of it', () => {
    const timeline = [...SAMPLE_PROGRESS.timeline, { at: minutesIn(20), text: 'No step is left.', step: null }]
    const finished = { ...SAMPLE_PROGRESS, finishedAt: minutesIn(20), settings: [], asked: null, timeline }
    expect(mergeProgress(finished, SAMPLE_PROGRESS)).toEqual(finished)
    const next = { ...NO_PROGRESS, id: minutesIn(30).toISOString() }
    expect([mergeProgress(finished, next), mergeProgress(next, finished)]).toEqual([next, next])
  })

  test('shows a log as shrunk that a colleague without history saw short', () => {
    const short = watchedPartition('orders', { logs: [logOf(7, 4)], held: [{ from: 0, to: 3, epoch: 7 }] })
    const { partitions } = mergeProgress({ ...SAMPLE_PROGRESS, partitions: [short] }, SAMPLE_PROGRESS)
    expect(partitions[0]!.logs).toEqual([{ ...logOf(7, 4), hasShrunk: true }])
  })
})

test('a directory that was later seen empty keeps what it held and lost', () => {
  const replicas = [{ topic: 't', topicId: 'id', partition: 0, sizeBytes: 9, logEndOffset: 15 }]
  const lost = { since: minutesIn(1), exact: true, replicas }
  const before = { broker: 1, path: '/d', seenAt: minutesIn(1), replicas, lost }
  const after = {
    ...before,
    seenAt: minutesIn(2),
    replicas: [{ ...replicas[0]!, sizeBytes: 0, logEndOffset: 0 }],
    lost: null,
  }
  const only = (directory: SeenCluster['directories'][number]): SeenCluster => ({
    brokers: [],
    directories: [directory],
  })
  for (const merged of [mergePlacements(only(before), only(after)), mergePlacements(only(after), only(before))]) {
    expect(merged).toEqual(only({ ...before, seenAt: minutesIn(2) }))
  }
})

test('an import keeps what either replay has left out, unless the other has sent it, and all findings', () => {
  const range = (from: number, to: number) => [{ from, to, epoch: 1 }]
  const recordOf = (offset: number, changes: object): Progress => ({
    ...SAMPLE_PROGRESS,
    partitions: [watchedPartition('t', changes)],
    transactions: { checkedAt: minutesIn(offset), findings: [{ topic: 't', partition: 0, kind: 'merged', offset }] },
  })
  const a = recordOf(1, { produced: range(0, 9), leftOut: { deleted: range(0, 9), expired: [] } })
  const b = recordOf(2, { produced: range(5, 9), leftOut: undefined })
  for (const { partitions, transactions } of [mergeProgress(a, b), mergeProgress(b, a)]) {
    expect(partitions[0]?.leftOut).toEqual({ deleted: range(0, 4), expired: [] })
    expect(transactions?.findings).toHaveLength(2)
  }
})

test.each([
  ['the same incident', SAMPLE_PROGRESS],
  ['a later incident', { ...SAMPLE_PROGRESS, id: minutesIn(9_000).toISOString(), finishedAt: null }],
])('an import of %s keeps the unfinished repairs of both sides', (_, other) => {
  const repairOf = (topic: string) => ({
    topic,
    partition: 0,
    topicId: null,
    differences: [],
    from: [1, 2],
    kept: [1],
    to: [1, 2],
  })
  const local = { ...SAMPLE_PROGRESS, finishedAt: minutesIn(100), repairs: [repairOf('ours')] }
  const { repairs } = mergeProgress(local, { ...other, repairs: [repairOf('theirs')] })
  expect(repairs?.map(({ topic }) => topic).sort()).toEqual(['ours', 'theirs'])
})

test('an import keeps the deletions that either side has proven', () => {
  const proving = (epoch: number): Progress => {
    const proven = [{ from: 0, to: 9, epoch }]
    return { ...SAMPLE_PROGRESS, partitions: [{ ...SAMPLE, deletionEvidence: { proven, likely: proven } }] }
  }
  expect(mergeProgress(proving(1), proving(2)).partitions[0]?.deletionEvidence?.proven).toHaveLength(2)
})

describe('a finding that only one operator has', () => {
  const range = [{ from: 0, to: 9, epoch: 1 }]
  const atEpoch = (leaderEpoch: number, changes: object): Progress => ({
    ...SAMPLE_PROGRESS,
    partitions: [
      omitBy(
        { ...SAMPLE, state: { ...SAMPLE.state!, leaderEpoch }, produced: [], ...changes },
        isUndefined,
      ) as WatchedPartition,
    ],
  })
  const bothWays = (a: Progress, b: Progress) =>
    [mergeProgress(a, b), mergeProgress(b, a)].map(({ partitions }) => partitions[0])
  const leftWrong = { withheld: 0, overwritten: 5 }

  test.each([
    ['leftWrong', leftWrong, 'any'],
    ['check', { leaderEpoch: 7, compared: [1, 2], pending: [], differences: [{ broker: 1, from: 0, to: 9 }] }, 'any'],
    ['servedAgain', { from: 0, end: 10, provenEnd: 10 }, 'any'],
    ['damaged', [{ broker: 1, ranges: range }], 'any'],
    ['earlier', { cut: range, replayed: [], saved: [] }, 'any'],
    ['replayedElsewhere', range, 'the same'],
    ['commits', [{ group: 'billing', offset: 12 }], 'the same'],
  ])('%s survives an import', (key, value, epochs) => {
    const lacking = { [key]: undefined }
    for (const merged of bothWays(atEpoch(7, { [key]: value }), atEpoch(7, lacking)))
      expect(merged).toHaveProperty(key, value)
    for (const merged of bothWays(atEpoch(7, { [key]: value }), atEpoch(8, lacking)))
      expect(merged?.[key as keyof WatchedPartition]).toEqual(epochs === 'any' ? value : undefined)
  })

  test('the fault of a replay ends only with a replay after a later election', () => {
    const faulty = atEpoch(7, { produced: range, leftWrong })
    const faultsWith = (other: Progress) => bothWays(faulty, other).map((merged) => merged?.leftWrong)
    expect(faultsWith(atEpoch(8, { produced: range, leftWrong: undefined }))).toEqual([undefined, undefined])
    const withheld = atEpoch(7, { produced: range, leftWrong: { withheld: 2, overwritten: 0 } })
    expect(faultsWith(withheld)).toEqual(Array(2).fill({ withheld: 2, overwritten: 5 }))
  })
})

import { expect, test } from 'vitest'
import { consumerReportOf } from '../../../src/incident/consumers/consumer-report.js'
import { observeGroups, withGroupMoves } from '../../../src/incident/consumers/observe-groups.js'
import { withTruncations } from '../../../src/incident/consumers/observe-truncations.js'
import { progressOf, progressText } from '../../../src/incident/files/progress-file.js'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import type { PartitionCommits } from '../../../src/incident/state/group-events.js'
import { NO_PROGRESS, type Progress, type WatchedPartition } from '../../../src/incident/state/progress.js'
import { type Commit, mergeTruncations } from '../../../src/incident/state/truncation.js'
import { PartitionMap } from '../../../src/kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'

const ORDERS = { topic: 'orders', partition: 0 }
const OFFLINE: PartitionState = {
  ...ORDERS,
  topicId: null,
  leader: null,
  leaderEpoch: 5,
  replicas: [1, 2],
  isr: [],
  elr: [1],
  lastKnownElr: [],
  offlineReplicas: [1],
}
const LED: PartitionState = { ...OFFLINE, leader: 2, leaderEpoch: 6, isr: [2] }
/** Broker 2 took over at offset 100, and the log has grown to 300. */
const LOG: ReplicaLog = {
  kind: 'read',
  broker: 2,
  logStartOffset: 0,
  logEndOffset: 300,
  lastWrittenEpoch: { kind: 'epoch', epoch: 6 },
  epochs: [
    { epoch: 3, startOffset: 0 },
    { epoch: 6, startOffset: 100 },
  ],
  epochCoverage: 'whole',
  highWatermark: 300,
  sizeBytes: null,
  logDir: null,
}

const at = (offset: number, leaderEpoch: number | null = null, isActive = false): Commit => ({
  group: 'g',
  offset,
  leaderEpoch,
  isActive,
})

function takenOver(
  commit: Commit | null,
  losses: Partial<WatchedPartition> = { unknownLosses: [{ broker: 1, cause: 'unread' as const }] },
  state = OFFLINE,
): Progress {
  const before = { ...newlyWatched(ORDERS), state, ...(commit && { commits: [commit] }) }
  const evidence = { state: LED, replicas: [LOG], readAt: new Date(0) }
  const once = withTruncations(before, { ...before, ...losses, state: LED }, LED, evidence, [])
  expect(withTruncations(once, once, LED, evidence, [])).toEqual(once)
  return { ...NO_PROGRESS, partitions: [once] }
}

function read(progress: Progress, commit: Commit | null, notRead: readonly string[] = []): Progress {
  const partitions = new PartitionMap<PartitionCommits>()
  partitions.set(ORDERS, { state: LED, log: LOG, commits: commit === null ? [] : [commit] })
  return observeGroups(progress, { partitions, coordinated: new Map(), notRead })
}

const outcomeOf = (progress: Progress): string =>
  consumerReportOf(progress, new Set())
    .groups.map((one) => `${one.outcome} ${one.committed} ${one.skips}`)
    .join()

test.each<[string, Commit | null, (Commit | null)[], string]>([
  ['rests beyond the truncation', at(180), [at(180)], 'skips 180 80'],
  ['was behind it and reads on', at(100), [at(250), at(290)], ''],
  ['was behind it, and commits an old record late', at(90, 3), [at(120, 3)], 'goesBack 120 0'],
  ['was beyond it and commits on', at(180), [at(250)], 'maySkip 180 150'],
  ['may have been reset to the log end', at(180), [at(150)], 'maySkip 180 50'],
  ['is seen at the truncation again', at(180), [at(100), at(250)], 'wentBack 180 0'],
  ['has members at the same offset', at(180), [at(180, null, true), at(180)], 'maySkip 180 80'],
  ['commits epochs throughout', at(180, 3), [at(180, 3), at(250, 6)], 'wentBack 180 0'],
  ['commits an epoch only after its restart', at(180), [at(250, 6)], 'maySkip 180 150'],
  ['has lost its commit', at(180), [null], 'noOffset 180 0'],
  ['is first read within the grown log', null, [at(180)], 'maySkip null 80'],
  ['is first read beyond the grown log', null, [at(400)], 'skips 400 300'],
  ['is first read with an old epoch', null, [at(180, 3)], 'goesBack 180 0'],
  ['is first read with a new epoch', null, [at(180, 6)], 'wentBack null 0'],
  ['appears after all groups were read', null, [null, at(180)], ''],
])('the outcome of a group that %s', (_, early, later, expected) => {
  const progress = later.reduce((known, commit) => read(known, commit), takenOver(early))
  expect(outcomeOf(progress)).toBe(expected)
  expect(progressOf(Buffer.from(progressText('cluster', progress)))?.value).toEqual(progress)
})

test('a reading that misses a coordinator settles nothing', () => {
  const missed = read(takenOver(null), null, ['timed out'])
  expect(consumerReportOf(missed, new Set()).notRead).toEqual(['timed out'])
  expect(outcomeOf(read(missed, at(180)))).toBe('maySkip null 80')
  expect(outcomeOf(read(takenOver(at(180)), null, ['timed out']))).toBe('skips 180 80')
})

test('a copied log or an eligible leader puts no group in doubt, unless a commit proves a loss', () => {
  expect(consumerReportOf(takenOver(at(100), {}), new Set())).toEqual({ groups: [], lostCommits: [], notRead: [] })
  expect(outcomeOf(read(takenOver(null, undefined, { ...OFFLINE, elr: [2] }), at(180)))).toBe('')
  expect(outcomeOf(takenOver(at(180), {}))).toBe('skips 180 80')
})

test("a leader's stale tail lowers the truncation, and that of another replica does not", () => {
  expect(outcomeOf(takenOver(at(80), { cut: [{ from: 60, to: 199, epoch: 4 }] }))).toBe('skips 80 20')
  expect(outcomeOf(read(takenOver(at(80), { cut: [{ from: 0, to: 9, epoch: 2 }] }), at(80)))).toBe('')
})

test.each([
  ['a later leader', 7, ''],
  ['the old leader, in stale metadata', 5, 'skips 180 80'],
])('a group in a truncated range, once that range is on %s', (_, leaderEpoch, outcome) => {
  const [watched] = takenOver(at(180)).partitions
  const state = { ...LED, leaderEpoch }
  const evidence = { state, replicas: [{ ...LOG, epochs: LOG.epochs.slice(0, 1) }], readAt: new Date(0) }
  const partitions = [withTruncations(watched!, watched!, state, evidence, [])]
  expect(outcomeOf({ ...NO_PROGRESS, partitions })).toBe(outcome)
})

test('truncated offsets show a truncation whose outage no reading has seen', () => {
  const progress = takenOver(null, { cut: [{ from: 100, to: 199, epoch: 3 }] }, LED)
  expect(outcomeOf(read(progress, at(180)))).toBe('maySkip null 80')
})

test('the next reading settles an interrupted move, and an import does not reopen it', () => {
  const begun = withGroupMoves(takenOver(at(180)), [{ ...ORDERS, from: at(180), to: 100 }], false)
  expect(outcomeOf(read(begun, at(180)))).toBe('skips 180 80')
  const [open = [], moved = []] = [begun, read(begun, at(100))].map(({ partitions }) => partitions[0]?.truncations)
  for (const merged of [mergeTruncations(open, moved), mergeTruncations(moved, open)])
    expect(merged).toMatchObject([{ groups: [{ outcome: 'moved' }] }])
})

test('a group has one row if a later reading shows that the logs parted earlier', () => {
  const [watched] = takenOver(at(180)).partitions
  const truncations = [100, 90].map((offset) => ({ ...watched!.truncations![0]!, offset }))
  const { groups } = consumerReportOf({ ...NO_PROGRESS, partitions: [{ ...watched!, truncations }] }, new Set())
  expect(groups).toMatchObject([{ truncatedTo: 90, skips: 90 }])
})

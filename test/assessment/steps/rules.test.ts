import { describe, expect, test } from 'vitest'
import { assess } from '../../../src/assessment/assessment.js'
import { dryRunning } from '../../../src/assessment/dry-run.js'
import { startBlockersAssumingDisks } from '../../../src/assessment/steps/advise.js'
import type { WipedPartition } from '../../../src/incident/detectors/seen-partition.js'
import type { Reading } from '../../../src/incident/state/reading.js'
import { update } from '../../../src/incident/update.js'
import { runAtOnce } from '../../../src/lib/slices.js'
import { elect, fate, kill, LAGGING, replace, start, stop, write } from '../../robot/written-incident.js'
import { assessed, type Outage, pathOf, USUAL } from './assessed.js'

const ONLY_COPY = { partitions: [[1], [2]], history: [write(5), kill(1)] }
const FAILED_DIRECTORY: Outage = {
  partitions: [[[1, '/b']], [2]],
  history: [write(5), { failLogDir: { broker: 1, path: '/b' } }],
}
const READABLE: Outage = { ...USUAL, history: [...USUAL.history, fate(1, 'readable')], declared: { 1: 'readable' } }
const EMPTIED_LEADS = { partitions: [[1, 2, 3]], history: [...LAGGING, replace(1), start(1), write(4)] }
const ONE_DIRECTORY_REPLACED: Outage = {
  partitions: [
    [1, 2],
    [[1, '/b'], 2],
  ],
  history: [write(5), write(5, 1), stop(2), write(3, 1), kill(1), replace(1), start(1)],
}
/** Broker 1 led t-0 last, and runs with an empty log that Kafka elects at any start. Broker 3 has only t-1. */
const electedAtAnyStart = (other: 'readable' | 'gone'): Outage => ({
  partitions: [[1, 2], [3]],
  history: [
    ...[write(5), write(5, 1), stop(3), stop(2), kill(1)],
    ...[{ replaceLogDir: { broker: 1, path: '/a', electedAtOnce: false } }, start(1), fate(2, other)],
  ],
  declared: { 1: 'emptied', 2: other, 3: 'intact' },
  mounted: other === 'readable' ? [2] : [],
})
const UNCLEAN = {
  ...USUAL,
  partitions: [[1, 2], [3]],
  history: [write(5), stop(2), write(3), kill(1)],
  config: { 'unclean.leader.election.enable': 'true' },
}

/** The outage; its whole path, with the codes to acknowledge; the title of the step that the row is about; its verdict. */
const RULES: Record<string, readonly [Outage, string, RegExp, string | undefined]> = {
  'a down broker is asked about, and taken to be intact until then': [
    USUAL,
    'save declare-1 start-1',
    /^Declare the state of the disks of broker 1/,
    'waiting',
  ],
  'an intact last leader is started, and no one is elected': [
    { ...USUAL, declared: { 1: 'intact' } },
    'save start-1',
    /^Start broker 1\.$/,
    'waiting',
  ],
  'the best running replica is elected once the last leader is gone': [
    { ...USUAL, declared: { 1: 'gone' } },
    'elect',
    /^Elect broker 2 for t-0/,
    'ready',
  ],
  'an emptied last leader starts only after the election': [
    { ...USUAL, declared: { 1: 'emptied' } },
    'elect start-1',
    /^Start broker 1 with its empty/,
    'ready',
  ],
  'the later epoch is elected, and the diverged tail is saved first': [
    {
      partitions: [[1, 2, 3]],
      history: [
        write(10),
        stop(2),
        stop(3),
        write(5),
        kill(1),
        start(2),
        elect(2),
        write(1),
        start(3),
        stop(2),
        kill(3),
        start(1),
        start(2),
      ],
      declared: { 3: 'gone' },
    },
    'save elect(committedLoss) produce',
    /^Save up to 5 at-risk records/,
    'ready',
  ],
  'a partition of which no record was seen gets its intact replica at once': [
    { partitions: [[1, 2]], history: [stop(2), kill(1), start(2)], declared: { 1: 'gone' } },
    'elect replicate',
    /^Elect broker 2/,
    'ready',
  ],
  'an emptied log is elected only with an acknowledgement': [
    {
      partitions: [[1, 2]],
      history: [write(5), stop(2), kill(1), replace(2), start(2)],
      declared: { 1: 'gone', 2: 'emptied' },
    },
    'elect(empty) replicate',
    /^Elect broker 2/,
    'undecided',
  ],
  'a readable disk is asked for before anything is elected': [
    READABLE,
    'declare-1 elect(betterMissing)',
    /^Declare where this machine can read the disk of broker 1/,
    'ready',
  ],
  'a copy is offered where a readable disk has the best log': [
    { ...READABLE, mounted: [1] },
    'copyTarget elect(committedLoss,betterMissing) save-1 produce',
    /^Name the log directories of broker 2/,
    'undecided',
  ],
  'the only copy is saved from its disk before the partition comes back empty': [
    { ...ONLY_COPY, history: [...ONLY_COPY.history, fate(1, 'readable')], declared: { 1: 'readable' }, mounted: [1] },
    'save-1 recreate(recreateEmpty) produce',
    /^Save from the disk of broker 1: up to 5 at-risk records/,
    'undecided',
  ],
  'a partition without any replica left comes back empty': [
    { ...ONLY_COPY, declared: { 1: 'gone' } },
    'recreate(recreateEmpty)',
    /^Bring t-0 back EMPTY/,
    'undecided',
  ],
  'replicas move off a broker that is gone until min ISR holds': [
    {
      partitions: [[1, 2]],
      config: { 'min.insync.replicas': '2' },
      history: [write(5), kill(1)],
      declared: { 1: 'gone' },
    },
    'reassign',
    /^Move t-0 off/,
    undefined,
  ],
  'a failed directory is asked about, and its broker is restarted': [
    FAILED_DIRECTORY,
    'declare-1 stop-1(repairDisk) start-1(repairDisk)',
    /^Declare the state of \/b on broker 1/,
    'waiting',
  ],
  'a leader whose log begins late is asked about': [
    EMPTIED_LEADS,
    'declare-1 declare-2 declare-3 start-2(unreadLog) start-3(unreadLog)',
    /^Declare whether broker 1 still has/,
    undefined,
  ],
  'an emptied leader is saved and stopped, and the stop must hold before a start': [
    { ...EMPTIED_LEADS, declared: { 1: 'emptied' } },
    'disableUnclean save stop-1 declare-2 declare-3 hold-1 start-2 start-3 elect(betterMissing) start-1 produce restoreUnclean',
    /^Stop broker 1\./,
    undefined,
  ],
  'an empty log that may be unwritten is asked about before any start': [
    { ...ONE_DIRECTORY_REPLACED, declared: { 2: 'intact' } },
    'declare-1 start-2(unreadLog)',
    /^Declare whether broker 1 still has/,
    undefined,
  ],
  'an emptied replica that Kafka may elect is stopped': [
    { ...ONE_DIRECTORY_REPLACED, declared: { 1: 'emptied' } },
    'disableUnclean save stop-1 declare-2 hold-1 start-2 elect(betterMissing) start-1 restoreUnclean',
    /^Stop broker 1\./,
    undefined,
  ],
  'unclean election is off from the first step to the last': [
    UNCLEAN,
    'disableUnclean declare-1 declare-2 start-2 start-1 restoreUnclean',
    /^Switch unclean leader election off for topic t/,
    'waiting',
  ],
  'a new broker is asked for if none will return': [
    {
      partitions: [[1, 2]],
      history: [write(5), kill(1), kill(2), kill(3)],
      operator: { readsControllers: true },
      declared: { 1: 'gone', 2: 'gone', 3: 'gone' },
    },
    'chooseLeader',
    /^Remove what blocks/,
    'held',
  ],
}

describe('the rules', () => {
  test.each(Object.entries(RULES))('%s', async (_, [outage, path, title, verdict]) => {
    const assessment = await assessed(outage)
    expect(pathOf(assessment)).toBe(path)
    expect(assessment.steps.map((step) => step.title)).toContainEqual(expect.stringMatching(title))
    expect(assessment.verdicts.of({ topic: 't', partition: 0 })?.kind).toBe(verdict)
  })

  test('a healthy cluster has no step and no verdict', async () => {
    const { steps, verdicts } = await assessed({ partitions: [[1, 2]], history: [write(5)] })
    expect([steps, verdicts.all]).toEqual([[], []])
  })

  const alarm = (code: 'memoryFails' | 'noQuorum'): Partial<Reading> => ({
    alarms: [{ code, text: code, broker: null, partitions: [] }],
  })
  test.each<[string, Partial<Reading>, string, string]>([
    ['a record that cannot be kept is fixed first', alarm('memoryFails'), 'fixRecord save start-1', 'waiting'],
    ['nothing is forecast without a quorum', alarm('noQuorum'), 'restoreQuorum', 'held'],
    [
      'an interrupted election is undone before any other',
      { hasUnfinishedJournal: true },
      'save restoreAssignments start-1',
      'waiting',
    ],
    [
      'a disk that the profile can inspect is read before the start',
      { inspectable: new Set([1]) },
      'save inspect-1 start-1',
      'waiting',
    ],
  ])('%s', async (_, change, path, verdict) => {
    const { reading, incident } = await assessed({ ...USUAL, declared: { 1: 'intact' } })
    const assessment = assess({ ...reading, ...change }, incident)
    expect([pathOf(assessment), assessment.verdicts.all[0]?.kind]).toEqual([path, verdict])
  })
})

describe('the record', () => {
  test('of a wipe is acknowledged before anything is elected', async () => {
    const { reading, incident } = await assessed({ ...USUAL, declared: { 1: 'gone' } })
    const remembered = { ...incident.remembered, wiped: [{ topic: 'other', partition: 0 } as WipedPartition] }
    expect(pathOf(assess(reading, { ...incident, remembered }))).toBe('acknowledgeWiped(wiped) elect')
  })

  test.each([
    [29_000, 'wait-3 elect'],
    [30_000, 'elect'],
  ])('of a broker that has been silent for %i ms gives: %s', async (ms, path) => {
    const { reading, incident } = await assessed({ ...USUAL, declared: { 1: 'gone' } })
    const nodes = [{ id: 3, silentSince: new Date(reading.snapshot.readAt.getTime() - ms) }]
    expect(pathOf(assess(reading, { ...incident, progress: { ...incident.progress, nodes } }))).toBe(path)
  })
})

describe('a broker that has just started with a new disk, whose replicas are still listed as offline', () => {
  const outages: [string, Outage][] = [
    ['unwritten', { partitions: [[1, 2]], history: [stop(2), kill(1), replace(1), start(2)] }],
    ['written', { ...USUAL, history: [...USUAL.history, replace(1)] }],
    ['its only replica', { ...ONLY_COPY, history: [...ONLY_COPY.history, replace(1)] }],
  ]

  test.each(outages)('is waited for, at most 30 s: %s', async (_, outage) => {
    const { reading, incident } = await assessed({ ...outage, declared: { 1: 'emptied' } })
    const { snapshot } = reading
    const brokers = snapshot.brokers.map((broker) => ({ ...broker, state: 'up' as const }))
    let observed = incident
    const firstStepAfter = (ms: number) => {
      const at = new Date(snapshot.readAt.getTime() + ms)
      const later = { ...reading, snapshot: { ...snapshot, brokers, readAt: at } }
      observed = update(observed, { type: 'observed', reading: later, servers: [], at })
      return assess(later, observed).steps.find(({ kind }) => kind !== 'save')?.id
    }
    expect([firstStepAfter(1_000), firstStepAfter(30_000)]).toEqual(['wait-1', 'wait-1'])
    expect(firstStepAfter(31_000)).not.toBe('wait-1')
  })
})

describe('a voter that runs, but has not caught up', () => {
  /** Nodes 1, 2 and 3 are the voters, and node 1 runs as a controller only if its broker is down. */
  async function pathWhileBehind(outage: Outage, behind: number | null): Promise<string> {
    const { reading, incident } = await assessed(outage)
    const voters = [1, 2, 3].map((id) => ({ id, logEndOffset: 9, caughtUp: id !== behind }))
    const quorum = { leader: 2, highWatermark: 9, voters, observers: new Map() }
    const progress = {
      ...incident.progress,
      nodes: [1, 2, 3].map((id) => ({ id, voter: id === 1 ? { aloneSince: new Date(0) } : {} })),
    }
    return pathOf(assess({ ...reading, snapshot: { ...reading.snapshot, quorum } }, { ...incident, progress }))
  }

  test.each<[string, Outage, string]>([
    ['the restart of a controller with both roles', { ...USUAL, declared: { 1: 'intact' } }, 'start-1'],
    ['the stop for a repair', FAILED_DIRECTORY, 'stop-1'],
  ])('is waited for before %s, and the quorum is not given up', async (_, outage, step) => {
    const usual = await pathWhileBehind(outage, null)
    expect(usual).toContain(step)
    expect(await pathWhileBehind(outage, 3)).toBe(usual.replace(step, `wait-3-voterCaughtUp ${step}`))
  })

  test('does not delay the stop of an emptied leader', async () => {
    const history = [write(5), stop(2), write(3), kill(1), replace(1), start(1)]
    const outage: Outage = { partitions: [[1, 2]], history, declared: { 1: 'emptied' } }
    expect(await pathWhileBehind(outage, 3)).toMatch(/^(disableUnclean |save )*stop-1\(endQuorum\)/)
  })
})

describe('the start of a broker without a replica of an offline partition', () => {
  test('waits for the answer about a copy, which the election that it causes would rule out', async () => {
    expect(pathOf(await assessed(electedAtAnyStart('readable')))).toMatch(/^copyTarget .*start-3/)
  })

  test('shows in the dry run the election that it causes, although the operator has excluded that partition', async () => {
    const { reading, incident } = await assessed(electedAtAnyStart('gone'))
    const entries = new Map([['t-0', { topic: 't', partition: 0, choice: { kind: 'takenOut' } as const }]])
    const { steps } = runAtOnce(dryRunning(assess(reading, incident, { entries })))
    expect(steps.find(({ step }) => step.id === 'start-3')?.effects).toMatchObject([
      { partition: 0, leader: 1, isLostEntirely: true },
      { partition: 1, leader: 3, isLostEntirely: false },
    ])
  })
})

describe('a start', () => {
  test.each<[string, Outage, number, 'intact' | 'emptied', string]>([
    ['of the last leader with its disks is safe', ONLY_COPY, 1, 'intact', ''],
    ['must not empty the only copy', ONLY_COPY, 1, 'emptied', 'onlyCopy'],
    ['must not make a leader of an emptied log', USUAL, 1, 'emptied', 'wipes'],
    ['waits until unclean election is off', UNCLEAN, 2, 'intact', 'unclean'],
    [
      'must not follow an emptied leader',
      { ...EMPTIED_LEADS, declared: { 1: 'emptied' } },
      2,
      'intact',
      'emptiedLeader unreadDisk',
    ],
  ])('%s', async (_, outage, broker, disks, codes) => {
    const { reading, incident } = await assessed(outage)
    const blockers = startBlockersAssumingDisks(
      reading,
      incident,
      broker,
      disks === 'intact' ? [] : [{ path: null, disks }],
    )
    expect([...new Set(blockers.map(({ code }) => code))].join(' ')).toBe(codes)
  })
})

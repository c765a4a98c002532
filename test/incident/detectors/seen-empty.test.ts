import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Declaration } from '../../../src/incident/detectors/declarations.js'
import type { ReplicaLogLookup } from '../../../src/incident/detectors/held-logs.js'
import {
  NOTHING_REMEMBERED,
  type RememberedFacts,
  type RememberedFactsStore,
} from '../../../src/incident/detectors/remembered.js'
import {
  type BrokerSeenEmpty,
  emptiedBrokersSafeToStart,
  emptiedBrokersUnsafeToStart,
} from '../../../src/incident/detectors/seen-empty.js'
import {
  loadRememberedFactsByServers,
  rememberedFactsFileStore,
} from '../../../src/incident/detectors/seen-empty-file.js'
import { updateSeenEmptyLogs } from '../../../src/incident/detectors/seen-empty-now.js'
import { partitionAtEpoch } from '../../../src/incident/detectors/seen-partition.js'
import { acknowledgeWiped, keepFacts, loadFacts } from '../../../src/incident/incident-stores.js'
import type { Sighted } from '../../../src/incident/state/event.js'
import type { PartitionEvidence, ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import type { PartitionState, TopicConfig } from '../../../src/kafka/cluster/snapshot.js'
import { memoryStore } from '../../memory-store.js'
import { notRead, replicaLog } from '../../recovery/scenario-evidence.js'
import { NO_LOGS } from './detected.js'

const state = (more: Partial<PartitionState> = {}): PartitionState => ({
  topic: 'ledger',
  topicId: 'id',
  partition: 0,
  leader: null,
  leaderEpoch: 5,
  replicas: [1, 2],
  isr: [],
  elr: [],
  lastKnownElr: [1],
  offlineReplicas: [],
  ...more,
})
const JUDGED = {
  broker: 1,
  partitions: [{ topic: 'ledger', partition: 0 }],
}
const HELD = [{ broker: 2, logEndOffset: 13 }]
const EMPTY = {
  topic: 'ledger',
  topicId: 'id',
  partition: 0,
  leaderEpoch: 5,
  logDir: '/d1',
  replicas: [1, 2],
  held: HELD,
}
const SEEN: BrokerSeenEmpty = { broker: 1, seenAt: new Date(1000), partitions: [EMPTY], elected: [] }
/** The same, where its start costs nothing. */
const ELECTED: BrokerSeenEmpty = { ...SEEN, partitions: [], elected: [EMPTY] }
const NOW = new Date(2000)
const log = (broker: number, ...epochs: [number, number][]): ReplicaLog =>
  replicaLog(broker, { logStartOffset: 0, logEndOffset: epochs.length === 0 ? 0 : 13, epochs })
const OLD = log(2, [0, 0], [3, 10])

/** The logs of one partition in that state. */
function logs(partition: PartitionState, replicas: PartitionEvidence['replicas']): ReplicaLogLookup {
  const evidence = { state: partition, replicas, readAt: NOW }
  return {
    evidenceOf: (one) =>
      one.topic === partition.topic && one.partition === partition.partition ? evidence : undefined,
    offline: () => (partition.leader === null ? [evidence] : []),
  }
}

/** What `remember` needs of a snapshot. */
const READING = {
  clusterId: 'a',
  brokers: [{ id: 1, host: 'b1', port: 9092, rack: null, state: 'up' as const, error: null }],
  partitions: [state()],
  topicConfigs: new Map<string, TopicConfig>(),
  problems: [],
  readAt: NOW,
}
const NOTHING_SHOWN = { emptied: [], doubtful: [] }
const CONFIGS: ReadonlyMap<string, TopicConfig> = new Map([
  ['ledger', { minInsyncReplicas: 1, uncleanLeaderElection: false, cleanupPolicy: null, remoteStorage: null }],
])
function now(
  before: BrokerSeenEmpty[],
  partition: PartitionState,
  replicas?: PartitionEvidence['replicas'],
  emptied: Sighted['shown']['emptied'] = [],
) {
  const reading = replicas === undefined ? NO_LOGS : logs(partition, replicas)
  return updateSeenEmptyLogs(
    before,
    { emptied, doubtful: [] },
    { partitions: [partition], topicConfigs: CONFIGS, problems: [] },
    reading,
    NOW,
  )
}

describe('a broker that was seen with an empty log', () => {
  it('is remembered from the alarm, with its directory and what others held, and after it while it has a role', () => {
    const empty = { ...log(1), logDir: '/d1' }
    expect(now([], state(), [empty, OLD], [JUDGED]).seenEmpty).toEqual([{ ...SEEN, seenAt: NOW }])
    // Stopped, as the alarm says: no alarm any more.
    expect(now([SEEN], state()).seenEmpty).toEqual([SEEN])
    expect(now([SEEN], state(), [empty, OLD], [JUDGED]).seenEmpty).toEqual([{ ...SEEN, seenAt: NOW }])
  })

  it('stays remembered while it copies from another leader: records that came from there do not show its own disk', () => {
    const led = state({ leader: 2, leaderEpoch: 6, isr: [2] })
    const copied = log(1, [0, 0], [3, 10])
    expect(now([SEEN], led, [copied, OLD]).seenEmpty).toEqual([ELECTED])
    expect(now([SEEN], state(), [copied, OLD]).seenEmpty).toEqual([])
    expect(now([SEEN], { ...led, isr: [2, 1] }, [copied, OLD]).seenEmpty).toEqual([])
  })

  it('is remembered for the empty partitions of a mixed alarm, not for those where it has less', () => {
    expect(now([], state(), [log(1), OLD], [JUDGED]).seenEmpty).toMatchObject([{ broker: 1 }])
    expect(now([], state(), [log(1, [0, 0]), OLD], [JUDGED]).seenEmpty).toEqual([])
  })

  it('is remembered without an alarm, too, in whatever directory, where others hold records', () => {
    expect(now([], state(), [log(1), OLD]).seenEmpty).toMatchObject([{ broker: 1, partitions: [{ partition: 0 }] }])
    expect(now([], state(), [log(1), log(2)]).seenEmpty).toEqual([])
    expect(now([], state(), [log(1), notRead(2, 'down')]).seenEmpty).toEqual([])

    const other = state({ partition: 1, lastKnownElr: [2] })
    const at = (logDir: string) => ({ ...log(1), logDir })
    const reading = (logDir: string): ReplicaLogLookup => {
      const first = { state: state(), replicas: [at('/d1'), OLD], readAt: NOW }
      const second = { state: other, replicas: [at(logDir), OLD], readAt: NOW }
      return { evidenceOf: ({ partition }) => [first, second][partition], offline: () => [first, second] }
    }
    const seen = (logDir: string) =>
      updateSeenEmptyLogs(
        [],
        { emptied: [JUDGED], doubtful: [] },
        { partitions: [state(), other], topicConfigs: CONFIGS, problems: [] },
        reading(logDir),
        NOW,
      ).seenEmpty
    expect(seen('/d1')).toMatchObject([{ partitions: [{ partition: 0 }], elected: [{ partition: 1 }] }])
    expect(seen('/d2')).toMatchObject([{ partitions: [{ partition: 0 }], elected: [{ partition: 1 }] }])
  })

  it.each([
    ['it is in sync under another leader', state({ leader: 2, isr: [2, 1] }), [log(1, [0, 0]), OLD]],
    ['it is not a replica any more', state({ replicas: [2, 3] }), undefined],
    ['the topic was created again', state({ topicId: 'other' }), undefined],
    ['its log has older records: the original disk is back', state(), [log(1, [0, 0], [4, 12]), OLD]],
    ['the same, and it leads', state({ leader: 1, leaderEpoch: 6, isr: [1] }), [log(1, [4, 0]), OLD]],
  ] as const)('is forgotten once %s', (_, partition, replicas) => {
    for (const before of [SEEN, ELECTED]) {
      expect(now([before], partition, replicas)).toEqual({ seenEmpty: [], wiped: [] })
    }
  })

  // An empty log that led for a moment is named in ISR, ELR or last known ELR, after however many epochs. So is one that was in sync: no one can tell.
  it.each([
    ['it led and was stopped, with ELR', state({ leaderEpoch: 7, lastKnownElr: [1] })],
    ['the same, twice', state({ leaderEpoch: 9, elr: [1], lastKnownElr: [1] })],
    ['without ELR', state({ leaderEpoch: 8, isr: [1], elr: null, lastKnownElr: null })],
    ['with others in ELR', state({ leaderEpoch: 8, elr: [1, 2], lastKnownElr: [2] })],
    ['its roles are unknown', state({ leaderEpoch: 8, elr: null, lastKnownElr: null })],
    ['only the epoch has grown', state({ leaderEpoch: 6 })],
  ])('stays dangerous while no leader is there and it has a role: %s', (_, partition) => {
    for (const before of [SEEN, ELECTED]) {
      const { seenEmpty } = now([before], partition)
      expect(seenEmpty).toMatchObject([{ broker: 1, partitions: [{ partition: 0 }], elected: [] }])
      expect(emptiedBrokersUnsafeToStart(seenEmpty, { brokers: [] })).toEqual(seenEmpty)
    }
  })

  it.each([
    ['epoch of its own lead', log(1, [6, 0])],
    ['the epoch it was seen empty in', log(1, [5, 0])],
    ['unknown epochs', replicaLog(1, { logStartOffset: 0, logEndOffset: 9, epochs: [] })],
  ])('is not taken for the original disk by newer records: %s', (_, written) => {
    expect(now([SEEN], state({ leaderEpoch: 7 }), [written, OLD]).seenEmpty).toMatchObject([
      { partitions: [{ partition: 0 }] },
    ])
  })

  it.each([
    ['another leads', state({ leader: 2, leaderEpoch: 6, isr: [2] })],
    ['another led, and it has no role', state({ leaderEpoch: 7, elr: [2], lastKnownElr: [2] })],
    ['it is back, and copies', state({ leader: 2, leaderEpoch: 6, isr: [2, 3], replicas: [1, 2, 3] })],
  ])('is no danger, and refills when it starts, once %s', (_, partition) => {
    for (const before of [SEEN, ELECTED]) {
      const { seenEmpty } = now([before], partition, [notRead(1, 'down'), OLD])
      expect(seenEmpty).toMatchObject([{ broker: 1, partitions: [], elected: [{ partition: 0, logDir: '/d1' }] }])
      expect(emptiedBrokersUnsafeToStart(seenEmpty, { brokers: [] })).toEqual([])
      expect(emptiedBrokersSafeToStart(seenEmpty, { brokers: [] })).toEqual(seenEmpty)
    }
  })

  it.each([true, null])('is a danger without a role where unclean election is %s', (uncleanLeaderElection) => {
    const partition = state({ leaderEpoch: 7, elr: [2], lastKnownElr: [2] })
    const unclean = { minInsyncReplicas: 1, uncleanLeaderElection, cleanupPolicy: null, remoteStorage: null }
    const topicConfigs = new Map([['ledger', unclean]])
    const { seenEmpty } = updateSeenEmptyLogs(
      [SEEN],
      { emptied: [], doubtful: [] },
      { partitions: [partition], topicConfigs, problems: [] },
      NO_LOGS,
      NOW,
    )
    expect(seenEmpty).toMatchObject([{ partitions: [{ partition: 0 }] }])
  })

  it('is remembered of the same topic, whether or not a broker reports its id', () => {
    expect(now([SEEN], state({ topicId: null })).seenEmpty).toEqual([SEEN])
    const without = { ...SEEN, partitions: [{ ...EMPTY, topicId: null }] }
    expect(now([without], state()).seenEmpty).toEqual([SEEN])
  })

  it('learns what others hold when they are read later', () => {
    const unknown = { ...SEEN, partitions: [{ ...EMPTY, held: [] }] }
    expect(now([unknown], state(), [notRead(1, 'down'), OLD]).seenEmpty).toEqual([SEEN])
  })
})

describe('records that were seen, and are gone', () => {
  const whole = state({ leader: 1, leaderEpoch: 6, isr: [1, 2] })
  const wiped = { topic: 'ledger', topicId: 'id', partition: 0, leaderEpoch: 5, broker: 1, held: HELD }
  it.each([
    ['the emptied log leads, all follow', whole, [log(1), log(2)]],
    ['it was written to since', whole, [log(1, [6, 0]), log(2, [6, 0])]],
    ['another leads by now', state({ leader: 2, leaderEpoch: 7, isr: [1, 2] }), [log(1, [6, 0]), log(2, [6, 0])]],
  ])('are reported with what others held: %s', (_, partition, replicas) => {
    expect(now([SEEN], partition, replicas)).toEqual({
      seenEmpty: [],
      wiped: [{ ...wiped, seenAt: new Date(1000), noticedAt: NOW }],
    })
  })

  it.each([
    ['the old records are there', state({ leader: 2, leaderEpoch: 7, isr: [1, 2] }), [OLD, OLD]],
    [
      'retention removed them',
      state({ leader: 2, leaderEpoch: 7, isr: [1, 2] }),
      [OLD, replicaLog(2, { logStartOffset: 20, logEndOffset: 30, epochs: [[7, 20]] })],
    ],
  ])('are not reported where %s', (_, partition, replicas) => {
    expect(now([SEEN], partition, replicas)).toEqual({ seenEmpty: [], wiped: [] })
  })

  it('are not judged before the leader was read, nor while an unavailable replica may still have them', () => {
    expect(now([SEEN], whole).seenEmpty).toHaveLength(1)
    const third = state({ leader: 1, leaderEpoch: 6, isr: [1, 2], replicas: [1, 2, 3] })
    expect(now([SEEN], third, [log(1), log(2), notRead(3, 'down')])).toMatchObject({
      seenEmpty: [{ broker: 1 }],
      wiped: [],
    })
  })

  it('are reported as unknown where no other replica was read and the emptied log leads', () => {
    const unknown = { ...SEEN, partitions: [{ ...EMPTY, held: [] }] }
    expect(now([unknown], whole, [log(1), log(2)]).wiped).toMatchObject([{ partition: 0, held: [] }])
    const empty = { ...SEEN, partitions: [{ ...EMPTY, held: [{ broker: 2, logEndOffset: 0 }] }] }
    expect(now([empty], whole, [log(1), log(2)]).wiped).toEqual([])
  })

  it('are not reported where each replica was seen empty, one at a time: nothing was ever written there', () => {
    const unread = { ...EMPTY, held: [] }
    const each = [1, 2].map((broker): BrokerSeenEmpty => ({ ...SEEN, broker, partitions: [], elected: [unread] }))
    expect(now(each, whole, [log(1), log(2)]).wiped).toEqual([])
  })
})

const remember = (
  memory: RememberedFactsStore,
  last: RememberedFacts,
  shown: Sighted['shown'],
  snapshot: Sighted['snapshot'],
  logs: Sighted['logs'],
) => keepFacts(memory, 'a', { type: 'sighted', shown, snapshot, logs }, last)

describe('a memory of one cluster', () => {
  const reading = (part: Partial<PartitionState> = {}) => ({ ...READING, partitions: [state(part)] })
  const sync = state({ leader: 2, isr: [2, 1] })

  it('knows what it saw itself, also where that cannot be kept on a full disk', async () => {
    const full = memoryStore(NOTHING_REMEMBERED, new Error('ENOSPC'))
    const empty = logs(state(), [log(1), OLD])
    const seen = await remember(full, NOTHING_REMEMBERED, { emptied: [JUDGED], doubtful: [] }, reading(), empty)
    expect(seen.seenEmpty).toHaveLength(1)
    expect(seen.trouble).toContain('cannot be kept: ENOSPC')
    // Stopped, as the alarm says.
    expect((await remember(full, seen, NOTHING_SHOWN, reading(), NO_LOGS)).seenEmpty).toEqual(seen.seenEmpty)
    const wiped = await remember(full, seen, NOTHING_SHOWN, reading(sync), logs(sync, [log(1, [6, 0]), log(2, [6, 0])]))
    expect(wiped.wiped).toHaveLength(1)
    // Kept nowhere, and known all the while.
    const later = await remember(
      full,
      wiped,
      NOTHING_SHOWN,
      reading(sync),
      logs(sync, [log(1, [6, 0]), log(2, [6, 0])]),
    )
    expect(later.wiped).toHaveLength(1)
  })

  it('keeps what others saw meanwhile, and does not write it again and again', async () => {
    const newer: BrokerSeenEmpty = {
      ...SEEN,
      partitions: [1, 0].map((partition) => ({ ...EMPTY, partition, leaderEpoch: 8 })),
    }
    const memory = memoryStore<RememberedFacts>({ ...NOTHING_REMEMBERED, seenEmpty: [newer] })
    let last: RememberedFacts = { ...NOTHING_REMEMBERED, seenEmpty: [SEEN] }
    const partitions = [0, 1].map((partition) => state({ partition, leaderEpoch: 8 }))
    for (let look = 0; look < 5; look += 1) {
      last = await remember(memory, last, NOTHING_SHOWN, { ...reading(), partitions }, NO_LOGS)
      expect(last.seenEmpty).toMatchObject([{ broker: 1, elected: [] }])
      expect(last.seenEmpty[0]!.partitions.map(({ leaderEpoch }) => leaderEpoch)).toEqual([8, 8])
    }
    expect(memory.writes).toBeLessThanOrEqual(1)
    expect(memory.kept.servers).toEqual(['b1:9092'])
  })

  it('reports wiped partitions until they are acknowledged, by whichever program, or are gone', async () => {
    const memory = memoryStore<RememberedFacts>({ ...NOTHING_REMEMBERED, seenEmpty: [SEEN] })
    const gone = logs(sync, [log(1, [6, 0]), log(2, [6, 0])])
    const first = await remember(memory, NOTHING_REMEMBERED, NOTHING_SHOWN, reading(sync), gone)
    expect(first).toMatchObject({ seenEmpty: [], wiped: [{ partition: 0, held: HELD }] })
    expect((await remember(memory, first, NOTHING_SHOWN, reading(sync), gone)).wiped).toHaveLength(1)
    expect(await acknowledgeWiped(memory, 'a')).toHaveLength(1)
    expect((await remember(memory, first, NOTHING_SHOWN, reading(sync), gone)).wiped).toEqual([])

    const other = memoryStore<RememberedFacts>(first)
    expect((await remember(other, first, NOTHING_SHOWN, { ...reading(), partitions: [] }, NO_LOGS)).wiped).toEqual([])
  })
})

describe('on disk', () => {
  let folder: string
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'seen-empty-'))
  })
  afterEach(() => rm(folder, { recursive: true, force: true }))
  const wiped = { ...EMPTY, broker: 1, seenAt: new Date(3), noticedAt: new Date(4) }
  const { logDir: _, replicas: __, ...wipedPartition } = wiped
  const UNREAD = {
    broker: 3,
    report: '/reports/one.json',
    partitions: [{ ...partitionAtEpoch(EMPTY), unsure: true as const }],
  }
  const KEPT: RememberedFacts = { servers: ['b1:1'], seenEmpty: [SEEN], wiped: [wipedPartition], unreadDisks: [UNREAD] }

  it('outlives the program, for its owner alone, one file for each cluster', async () => {
    const storage = rememberedFactsFileStore(join(folder, 'seen'))
    expect(await storage.load('a')).toEqual(NOTHING_REMEMBERED)
    await storage.update('a', () => KEPT)
    expect(await rememberedFactsFileStore(join(folder, 'seen')).load('a')).toEqual(KEPT)
    await storage.update('a', () => ({ ...KEPT, seenEmpty: [ELECTED] }))
    expect((await storage.load('a')).seenEmpty).toEqual([ELECTED])
    expect(await storage.load('b')).toEqual(NOTHING_REMEMBERED)
    const [name = ''] = await readdir(join(folder, 'seen'))
    expect((await stat(join(folder, 'seen', name))).mode & 0o777).toBe(0o600)
    await storage.update('a', () => NOTHING_REMEMBERED)
    expect(await readdir(join(folder, 'seen'))).toEqual([])
  })

  it('keeps declarations on their own, and a reading carries them through', async () => {
    const declarations: Declaration[] = [
      {
        broker: 2,
        disks: 'gone',
        logDir: null,
        mounts: [],
        at: new Date(7),
        by: 'operator',
        phase: 'down',
        lastLed: [],
      },
    ]
    await rememberedFactsFileStore(folder).update(READING.clusterId, (kept) => ({ ...kept, declarations }))
    for (const shown of [NOTHING_SHOWN, { emptied: [JUDGED], doubtful: [] }]) {
      const empty = logs(state(), [log(1), OLD])
      const seen = await remember(rememberedFactsFileStore(folder), NOTHING_REMEMBERED, shown, READING, empty)
      expect(seen.declarations).toEqual(declarations)
      expect((await rememberedFactsFileStore(folder).load(READING.clusterId)).declarations).toEqual(declarations)
    }
  })

  it('is found by any server at which the cluster was reached', async () => {
    await rememberedFactsFileStore(folder, ['bastion:9092']).update('a', () => KEPT)
    await rememberedFactsFileStore(folder).update('b', () => ({ ...KEPT, servers: ['c:1'] }))
    for (const server of ['bastion:9092', 'b1:1']) {
      expect(await loadRememberedFactsByServers(folder, [server, 'other:1'])).toMatchObject([{ clusterId: 'a' }])
    }
    expect(await loadRememberedFactsByServers(folder, ['other:1'])).toEqual([])
    expect(await loadRememberedFactsByServers(join(folder, 'missing'), ['b1:1'])).toEqual([])
  })

  it('reads files of older versions: what they do not have is unknown', async () => {
    const storage = rememberedFactsFileStore(folder)
    await storage.update('a', () => KEPT)
    const [name = ''] = await readdir(folder)
    const old = { topic: 'ledger', topicId: 'id', partition: 0, leaderEpoch: 5 }
    const entry = { broker: 1, seenAt: new Date(1000).toISOString(), partitions: [old], elected: [] }
    await writeFile(join(folder, name), JSON.stringify({ clusterId: 'a', seenEmpty: [entry] }))
    const unknown = { ...old, logDir: null, replicas: [], held: [] }
    expect(await storage.load('a')).toEqual({
      ...NOTHING_REMEMBERED,
      seenEmpty: [{ ...SEEN, partitions: [unknown] }],
    })
    expect(await readFile(join(folder, name), 'utf8')).not.toContain('servers')
  })

  it.each([
    '',
    '{',
    '[]',
    '{"clusterId":"b","seenEmpty":[]}',
    '{"clusterId":"a","seenEmpty":[{"broker":"1"},3],"wiped":7}',
    '{"clusterId":"a","seenEmpty":[{"broker":1,"seenAt":"never","partitions":[]}]}',
    '{"clusterId":"a","seenEmpty":[],"wiped":[{}]}',
  ])('what cannot be understood, be it in part, is told apart from nothing: %s', async (text) => {
    const storage = rememberedFactsFileStore(folder)
    await storage.update('a', () => KEPT)
    const [name = ''] = await readdir(folder)
    await writeFile(join(folder, name), text)
    await expect(storage.load('a')).rejects.toThrow(/seen-empty-a.json is damaged, or not a file of this program$/)
    const recalled = await loadFacts(storage, 'a')
    expect(recalled).toMatchObject({ seenEmpty: [], trouble: expect.stringContaining('Start no broker') })
    // Nor is it replaced by what this run sees: it may hold more.
    const empty = logs(state(), [log(1), OLD])
    const shown = { emptied: [JUDGED], doubtful: [] }
    const seen = await remember(storage, recalled, shown, READING, empty)
    expect(seen).toMatchObject({ seenEmpty: [{ broker: 1 }], trouble: recalled.trouble })
    expect(await readFile(join(folder, name), 'utf8')).toBe(text)
  })

  it('a folder in place of the file is no memory either', async () => {
    await mkdir(join(folder, 'seen-empty-a.json'))
    expect((await loadFacts(rememberedFactsFileStore(folder), 'a')).trouble).toContain('seen-empty-a.json: ')
  })
})

import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { KAFKA_VARIANTS } from '../../../src/disks/inspection/node.js'
import { metadataBatches } from '../../hosts/metadata-log.js'
import { checkpoint, type DiskFiles, fileAt } from '../log-dir/made-disk.js'
import {
  BATCH_BYTES,
  type Case,
  idFile,
  judged,
  KILLED,
  logFiles,
  OTHER_ID,
  SUFFIX,
  segment,
  TOPIC_ID,
  without,
  zeros,
} from './judged-disk.js'

// Each expectation is what real brokers did in test/real-brokers/starts.

type Row = readonly [name: string, given: Case, start: string, ...faults: string[]]

function judge(rows: readonly Row[]): void {
  for (const [name, given, ...expected] of rows) {
    test(name, async () => {
      const { start, faults } = await judged(given)
      expect([start, ...faults]).toEqual(expected)
    })
  }
}

const [EPOCHS, ID] = ['t-0/leader-epoch-checkpoint', 't-0/partition.metadata']
const ALL = without(/./)
const joined = (...parts: Buffer[]) => Buffer.concat(parts)
const holed = (base: number) => segment(base, base + 10).fill(0, 3 * BATCH_BYTES, 4 * BATCH_BYTES)
const FOLLOWER = { leader: 2, isr: [2] }

describe.each(KAFKA_VARIANTS)('healthy disks of %s', (line) => {
  test.each([
    ['after a clean stop', {}],
    ['after a kill', KILLED],
    ['with half a batch after a kill', { ...KILLED, [fileAt(20)]: segment(20, 31).subarray(0, -9) }],
    ['with the remains of a deletion', { [fileAt(0, '.log.deleted')]: 'x', [`${EPOCHS}.tmp`]: '', 'notes.txt': 'x' }],
  ])('have no fault %s', async (_, b) => {
    const { start, faults, logs } = await judged({ line, b })
    expect([start, faults, logs]).toMatchObject(['starts', [], [{ served: true, damage: [] }]])
  })

  test.each(['delete', 'stray'])('have no fault with a -%s folder that Kafka has left open', async (suffix) => {
    const folder = `old-0${SUFFIX}-${suffix}`
    const padded = { [fileAt(20, '.index', folder)]: zeros(80), [fileAt(20, '.timeindex', folder)]: zeros(120) }
    expect(await judged({ line, b: { ...logFiles(folder, OTHER_ID), ...padded } })).toMatchObject({
      start: 'starts',
      faults: [],
    })
  })
})

describe('leader epochs', () => {
  const trimmed = { ...without(/\/0+\.\w+$/), 'log-start-offset-checkpoint': checkpoint('t 0 0') }
  const tiered = { hasRemoteStorage: true }
  judge([
    ['are written from the batches', { b: { [EPOCHS]: zeros() } }, 'starts', 'epochCheckpoint: offline: automatic'],
    [
      'that are damaged may end a start in ZooKeeper mode',
      { line: 'zookeeper', b: { [EPOCHS]: zeros() } },
      'unknown',
      'epochCheckpoint: unknown: automatic',
    ],
    [
      'that are damaged may cost a combined node all of its logs after a kill',
      { b: { ...KILLED, [EPOCHS]: zeros() }, config: { isController: true, voters: 3 } },
      'unknown',
      'epochCheckpoint: unknown: automatic',
    ],
    ...['0\n1\n5 0', '0\n'].map(
      (text): Row => [
        `that are cut off are written too (${text.length} bytes)`,
        { b: { [EPOCHS]: text, 'log-start-offset-checkpoint': checkpoint('t 0 0') } },
        'unknown',
        'epochCheckpoint: unknown: automatic',
      ],
    ),
    [
      'that Kafka will rebuild are no fault',
      { b: { ...KILLED, [EPOCHS]: null, 'recovery-point-offset-checkpoint': null } },
      'starts',
    ],
    [
      'of the newest batches, which a leader has dropped, are written at a risk',
      { b: { [EPOCHS]: checkpoint('0 0', '3 30') } },
      'starts',
      'droppedEpoch: starts: unprovenRemedy',
    ],
    ['of a leader without batches are no fault', { b: { [EPOCHS]: checkpoint('5 0', '6 30') } }, 'starts'],
    ['that are missing are written too', { b: { [EPOCHS]: null } }, 'starts', 'noEpochs: starts: automatic'],
    ...[zeros(), '', null, '0\n1\n5 0'].map(
      (text): Row => [
        `of remote segments are never guessed (${JSON.stringify(text?.length ?? null)} bytes)`,
        { b: { ...trimmed, [EPOCHS]: text }, config: tiered },
        'unknown',
        'remoteEpochs: destroys: no remedy',
      ],
    ),
    [
      'of a tiered log that begins at 0 are all on the disk',
      { b: { [EPOCHS]: zeros() }, config: tiered },
      'starts',
      'epochCheckpoint: offline: automatic',
    ],
    [
      'are only offered where tiering is unknown',
      { b: { ...trimmed, [EPOCHS]: zeros() }, config: null },
      'starts',
      'epochCheckpoint: offline: unprovenRemedy',
    ],
  ])
})

describe('a damaged log start', () => {
  const lost = { 'log-start-offset-checkpoint': zeros() }
  judge([
    ['is moved where no deleted record can reappear', { b: lost }, 'starts', 'logStartCheckpoint: offline: automatic'],
    [
      'is only offered after DeleteRecords',
      { b: { ...lost, [EPOCHS]: checkpoint('5 4') } },
      'starts',
      'logStartCheckpoint: offline: deletedRecords',
    ],
    [
      'gets no evidence from epochs that the program would write',
      { b: { ...lost, [EPOCHS]: zeros() } },
      'starts',
      'logStartCheckpoint: offline: deletedRecords',
    ],
  ])

  test.each([
    [{}, ['aside'], /^Move it out of the log directory\.$/],
    [{ [EPOCHS]: checkpoint('5 4') }, ['aside', 'write'], /^Move it out.* Write one without entries/],
  ])('has a remedy whose text names each change (%#)', async (files, kinds, text) => {
    const { findings } = await judged({ b: { ...lost, ...files } })
    expect(findings).toMatchObject([{ changes: kinds.map((kind) => ({ kind })), remedy: expect.stringMatching(text) }])
  })
})

describe('a topic id', () => {
  const [old, empty] = [{ [ID]: idFile(OTHER_ID) }, { [ID]: idFile(TOPIC_ID), [fileAt(0)]: '' }]
  judge([
    [
      'is written for the only folder of an in-sync replica',
      { b: { [ID]: null } },
      'starts',
      'noTopicId: empty: automatic',
    ],
    [
      'is only offered for another replica',
      { b: { [ID]: null }, state: FOLLOWER },
      'starts',
      'noTopicId: empty: unprovenRemedy',
    ],
    [
      'is only offered for a log with later epochs than the partition',
      { b: { [ID]: null }, state: { leaderEpoch: 1 } },
      'starts',
      'noTopicId: empty: unprovenRemedy',
    ],
    [
      'is only offered beside an empty log that has it',
      { a: empty, b: { [ID]: null } },
      'starts',
      'noTopicId: empty: unprovenRemedy',
    ],
    [
      'is missed in a folder that was emptied, which Kafka sets aside',
      {
        b: { ...ALL, 'recovery-point-offset-checkpoint': '', 'replication-offset-checkpoint': '' },
        prepare: (_, b) => mkdirSync(join(b, 't-0')),
      },
      'starts',
      'setAside: starts: no remedy',
    ],
    ['is not needed in ZooKeeper mode', { line: 'zookeeper', b: { [ID]: null } }, 'starts'],
    ['of another topic is never corrected by itself', { b: old }, 'starts', 'otherTopicId: empty: unprovenRemedy'],
    [
      'of a deleted topic is left to Kafka beside the new log',
      { a: empty, b: old },
      'starts',
      'setAside: starts: no remedy',
    ],
    [
      'of another topic holds a start that deletes it',
      { line: 'earlyKraft', b: old },
      'unknown',
      'otherTopicId: destroys: unprovenRemedy',
    ],
    [
      'of no topic holds a start that deletes it',
      { line: 'earlyKraft', b: logFiles('gone-0', OTHER_ID) },
      'unknown',
      'unknownLog: destroys: no remedy',
      'setAside: starts: no remedy',
    ],
    [
      'of no topic is only set aside from 3.7 on',
      { b: logFiles('gone-0', OTHER_ID) },
      'starts',
      'setAside: starts: no remedy',
    ],
  ])
})

describe('meta.properties', () => {
  const missing = { 'meta.properties': null }
  judge([
    ["is written where the logs are this broker's", { b: missing }, 'exits', 'noMeta: exits: automatic'],
    [
      "is only offered where they may be a follower's",
      { b: missing, state: FOLLOWER },
      'exits',
      'noMeta: exits: unprovenRemedy',
    ],
    [
      'is only offered where the topic ids are damaged too',
      { b: { ...missing, [ID]: zeros() } },
      'exits',
      'noMeta: exits: unprovenRemedy',
    ],
    [
      'is refused where none is its replica',
      { b: missing, state: { replicas: [2, 3], ...FOLLOWER } },
      'exits',
      'noMeta: exits: no remedy',
    ],
    [
      'that is only offered does not hide what a start would destroy',
      { line: 'zookeeper', b: { ...missing, ...KILLED, [fileAt(10)]: holed(10) }, state: { isr: [2] } },
      'unknown',
      'damagedSegment: destroys: no remedy',
      'noMeta: unknown: unprovenRemedy',
    ],
    ['is left to a broker in ZooKeeper mode', { line: 'zookeeper', b: missing }, 'starts'],
    [
      'is missed on a blank directory in ZooKeeper mode, which starts',
      { line: 'zookeeper', a: missing },
      'starts',
      'unformatted: empty: no remedy',
    ],
  ])

  test("is written in the format of the node's mode", async () => {
    const { findings } = await judged({ line: 'zookeeper', b: { 'meta.properties': zeros() } })
    expect(findings[0]?.changes.at(-1)).toMatchObject({ text: 'cluster.id=played\nbroker.id=1\nversion=0\n' })
  })
})

describe('the only folder with records', () => {
  const renamed = (suffix: string): DiskFiles => ({ ...ALL, ...logFiles(`t-0${SUFFIX}-${suffix}`) })
  judge([
    ['is renamed back from a stray', { b: renamed('stray') }, 'starts', 'stray: empty: automatic'],
    [
      'is renamed back for an offline partition, also outside the ISR',
      { b: renamed('stray'), state: { leader: null, isr: [2] } },
      'starts',
      'stray: empty: automatic',
    ],
    ['stays a stray of a follower whose leader runs', { b: renamed('stray'), state: FOLLOWER }, 'starts'],
    ['holds the start as a future log', { b: renamed('future') }, 'unknown', 'onlyCopy: destroys: unprovenRemedy'],
    [
      'does so without a cluster too',
      { b: renamed('future'), state: null },
      'unknown',
      'onlyCopy: destroys: unprovenRemedy',
    ],
    ['holds it as a deleted log', { b: renamed('delete') }, 'unknown', 'onlyCopy: destroys: unprovenRemedy'],
    ['is no fault as a deleted log of a follower', { b: renamed('delete'), state: FOLLOWER }, 'starts'],
    ['is no fault during a move', { a: logFiles(`t-0${SUFFIX}-future`) }, 'starts'],
    [
      'is not moved out under a foreign name',
      { b: { ...ALL, ...logFiles('t-0.bak') } },
      'exits',
      'foreignFolder: exits: no remedy',
      'missingLog: starts: no remedy',
    ],
    [
      'holds the start under the name of a partition that is not assigned',
      { b: { ...ALL, ...logFiles('t-7') } },
      'unknown',
      'missingLog: destroys: no remedy',
      'setAside: starts: no remedy',
    ],
    [
      'does not hold the start of a follower under that name',
      { b: { ...ALL, ...logFiles('t-7') }, state: FOLLOWER },
      'starts',
      'missingLog: starts: no remedy',
      'setAside: starts: no remedy',
    ],
    [
      "is not taken for the missing log if it has another topic's id",
      { b: { ...ALL, ...logFiles('u-0', OTHER_ID) } },
      'starts',
      'missingLog: starts: no remedy',
      'setAside: starts: no remedy',
    ],
  ])
})

describe('a segment', () => {
  const again = joined(segment(20, 30), segment(20, 25))
  const saved = { saved: new Map([['t-0', [{ from: 14, to: 29, epoch: 5 }]]]) }
  judge([
    [
      'with a tail of zeros is recovered by Kafka',
      { b: { [fileAt(20)]: joined(segment(20, 30), zeros()) } },
      'exits',
      'segmentEnd: exits: automatic',
    ],
    [
      'whose offsets go back holds the start',
      { b: { ...KILLED, [fileAt(20)]: again } },
      'unknown',
      'damagedSegment: destroys: unprovenRemedy',
    ],
    [
      'with a hole holds a start that truncates it',
      { b: { ...KILLED, [fileAt(10)]: holed(10) } },
      'unknown',
      'damagedSegment: destroys: no remedy',
    ],
    ['with a hole does not once it is saved', { b: { ...KILLED, [fileAt(10)]: holed(10) }, expected: saved }, 'starts'],
    ['with a hole does not for a follower', { b: { ...KILLED, [fileAt(10)]: holed(10) }, state: FOLLOWER }, 'starts'],
    [
      'with a hole is not vouched for where Kafka trusts it',
      { b: { [fileAt(0)]: holed(0) } },
      'unknown',
      'damagedSegment: unknown: no remedy',
    ],
    [
      'with a hole holds the start where it has no index',
      { b: { [fileAt(0)]: holed(0), [fileAt(0, '.index')]: null } },
      'unknown',
      'damagedSegment: destroys: no remedy',
    ],
    [
      'with zeros before later segments is cut',
      { b: { ...KILLED, [fileAt(10)]: joined(segment(10, 20), zeros()) } },
      'unknown',
      'damagedSegment: destroys: automatic',
    ],
    [
      'is not cut where a replica would keep a gap',
      { b: { ...KILLED, [fileAt(10)]: segment(10, 20).subarray(0, -9) } },
      'unknown',
      'damagedSegment: destroys: no remedy',
    ],
    [
      'that is copied is moved',
      { b: { [fileAt(20, ' - Copy.log')]: segment(20, 30) } },
      'exits',
      'misnamedFile: exits: automatic',
    ],
    [
      'that may be longer than the original is offered',
      { b: { [fileAt(20, ' - Copy.log')]: segment(20, 31) } },
      'exits',
      'misnamedFile: exits: unprovenRemedy',
    ],
    ...['.log.bak', '.log.deleted', '.log.cleaned', ' - Copy.log'].map(
      (suffix): Row => [
        `that is renamed to ${suffix} is offered back`,
        { b: { [fileAt(10)]: null, [fileAt(10, suffix)]: segment(10, 20) } },
        'unknown',
        'renamedSegment: unknown: unprovenRemedy',
      ],
    ),
    ...[
      ['.index', Buffer.alloc(16, 3)],
      ['.txnindex', zeros(34)],
    ].map(
      ([suffix, bytes]): Row => [
        `with a damaged ${suffix} gets new indexes`,
        { b: { [fileAt(10, suffix as string)]: bytes as Buffer } },
        'unknown',
        'damagedIndex: unknown: automatic',
      ],
    ),
    ...[10, 20].map(
      (base): Row => [
        `whose time index ends with zeros would expire (segment ${base})`,
        { b: { [fileAt(base, '.timeindex')]: zeros(24) } },
        'unknown',
        'damagedIndex: destroys: automatic',
      ],
    ),
    [
      'with the suffix of a temporary file may be passed over',
      { b: { [`${EPOCHS}.swap`]: 'x' } },
      'unknown',
      'misnamedFile: unknown: automatic',
    ],
    [
      'of another distribution is named, and stays',
      { b: { [fileAt(0, '.tierstate')]: 'x' } },
      'unknown',
      'foreignFile: unrecognised: no remedy',
    ],
  ])

  test('whose offsets go back loads up to its first offset, so that the steps save the rest', async () => {
    const { logs } = await judged({ b: { ...KILLED, [fileAt(20)]: again } })
    expect(logs).toMatchObject([{ offsets: { logEndOffset: 30 }, loaded: { endOffset: 20 } }])
  })
})

describe('the metadata log', () => {
  const at = (base: number) => fileAt(base, '.log', '__cluster_metadata-0')
  const batches = metadataBatches('t', TOPIC_ID, 3)
  const only = (a: DiskFiles, b: DiskFiles = {}): Case => ({ a, b, config: { isController: true }, state: null })
  const hole = { [at(0)]: joined(batches[0]!, zeros(batches[1]!.length), ...batches.slice(2)) }
  const whole = { [at(0)]: joined(...batches) }
  const lost = 'metadataLost: destroys: no remedy'
  judge([
    ['of the only voter has no fault', only(whole), 'starts'],
    ['of the only voter may end with half a batch', only({ [at(0)]: joined(...batches).subarray(0, -9) }), 'starts'],
    ['of the only voter proves a topic id', only(whole, { [ID]: null }), 'starts', 'noTopicId: empty: automatic'],
    ['holds the only voter if it is gone', only({}), 'unknown', lost],
    ['holds it with a hole', only(hole), 'unknown', lost],
    ['holds it without its first segment', only({ [at(2)]: joined(...batches.slice(2)) }), 'unknown', lost],
    [
      'holds it if it ends before a partition',
      only({ [at(0)]: batches[0]! }),
      'unknown',
      lost,
      'setAside: starts: no remedy',
    ],
    [
      'is missed on a node of unknown role without a cluster',
      { config: null, state: null },
      'unknown',
      'noMetadata: unrecognised: no remedy',
    ],
    ['of a broker is fetched again', { a: hole }, 'unknown', 'metadataSnapshot: unknown: automatic'],
    [
      'of one of three voters is not moved',
      { a: hole, config: { isController: true, voters: 3 } },
      'unknown',
      'metadataSnapshot: unknown: no remedy',
    ],
  ])

  test.each([
    [[1], 'automatic'],
    [[1, 2, 3], 'unprovenRemedy'],
    [undefined, 'no remedy'],
  ])('shows whether a node with bootstrap servers is the only voter (%j)', async (voters, remedy) => {
    const a = {
      [at(0)]: joined(...metadataBatches('t', TOPIC_ID, 1, voters)),
      '__cluster_metadata-0/quorum-state': zeros(),
    }
    const { faults } = await judged({ a, config: { isController: true, voters: null }, state: null })
    const ofStaticQuorum = voters === undefined ? ['noVoters: unrecognised: no remedy'] : []
    expect(faults).toEqual([`quorumState: exits: ${remedy}`, ...ofStaticQuorum])
  })

  test.each([
    ['begins a new epoch if the voters have no leader', new Map(), true],
    ['keeps its epoch beside a quorum, whose leader a new one would depose', new Map([[1, null]]), false],
  ])('of a voter with a damaged quorum state %s', async (_, quorumEpochs, isRaised) => {
    const batches = metadataBatches('t', TOPIC_ID, 1, [1, 2, 3])
    const a = { [at(0)]: joined(...batches), '__cluster_metadata-0/quorum-state': zeros() }
    const config = { isController: true, voters: null }
    const { findings } = await judged({ a, config, state: null, expected: { quorumEpochs } })
    const written = findings.flatMap(({ changes }) =>
      changes.flatMap((one) => ('text' in one ? JSON.parse(one.text) : [])),
    )
    const state = { leaderEpoch: batches.at(-1)!.readInt32BE(12) + 1, leaderId: -1, votedId: -1 }
    expect(findings.map(({ code }) => code)).toEqual(['quorumState'])
    expect(written).toMatchObject(isRaised ? [state] : [])
  })

  test('may not prevent a start before Kafka 3.7 if its quorum state is damaged', async () => {
    const { faults } = await judged({ line: 'earlyKraft', a: { '__cluster_metadata-0/quorum-state': zeros() } })
    expect(faults).toEqual(['quorumState: unknown: automatic'])
  })
})

test.each([true, false])('the inspection and the checks agree on a metadata directory (apart: %s)', async (isApart) => {
  const { inspection, faults } = await judged({ a: { 'ssl/key': 'x' }, config: { isMetadataApart: isApart } })
  expect(inspection.directories.map(({ isMetadataOnly = false }) => isMetadataOnly)).toEqual([isApart, false])
  expect(faults).toEqual(isApart ? [] : ['foreignFolder: exits: unprovenRemedy'])
})

describe('empty directories of another cluster', () => {
  async function adviceFor(given: Case) {
    const a = { 'meta.properties': 'cluster.id=other\nnode.id=1\nversion=1\n' }
    const { findings } = await judged({ a, b: ALL, ...given })
    return findings.find(({ code }) => code === 'otherCluster')?.remedy
  }

  test('may be formatted if they are all that the node has', async () => {
    expect(await adviceFor({})).toMatch(/^No directory of this node has a log .* format them/)
  })

  test.each<[string, Case]>([
    ['has a log', { b: {} }],
    ['was not read', { logDirs: (a, b) => [a, b, `${b}-unread`] }],
    ['was not read, and an unused one was', { logDirs: (a, b) => [a, `${b}-unread`] }],
    ['has a folder with contents', { b: { ...ALL, 'a/b/c/d/t-0/00000000000000000000.log': 'x' } }],
  ])('must not be formatted if another directory %s', async (_, given) => {
    expect(await adviceFor(given)).toContain('Do not edit the id or format')
  })

  test.each<[string, Case]>([
    ['on this machine', { expected: { layout: null } }],
    ['on the host', { isComplete: false }],
  ])('do not stand for the whole node if they are named by hand %s', async (_, given) => {
    expect(await adviceFor(given)).toMatch(/^These directories have .* Inspect .* Only if it has no other/)
  })
})

describe('a foreign folder', () => {
  judge([
    [
      'is moved if it is empty',
      { prepare: (_, b) => mkdirSync(join(b, 'x')) },
      'exits',
      'foreignFolder: exits: automatic',
    ],
    ['is only offered if it has files', { b: { 'ssl/key': 'x' } }, 'exits', 'foreignFolder: exits: unprovenRemedy'],
    [
      'stays if it is a directory of Kafka',
      { b: { 'm/meta.properties': 'x' } },
      'exits',
      'foreignFolder: exits: no remedy',
    ],
    ['stays if logs lie below it', { b: logFiles('backup/kafka/t-0') }, 'exits', 'foreignFolder: exits: no remedy'],
    [
      'is no fault in a separate metadata directory',
      { a: { 'ssl/key': 'x' }, config: { isMetadataApart: true } },
      'starts',
    ],
  ])

  test.each([
    [['ssl/key', 'lost+found/1'], 'The move includes ssl/key. If'],
    [['ssl/d', 'ssl/c', 'ssl/b', 'ssl/a', 'tmp/e'], 'The move includes ssl/a, ssl/b, ssl/c and 2 more. If'],
  ])('has its contents named in the risk of the move: %j', async (paths, risk) => {
    const { findings } = await judged({ b: Object.fromEntries(paths.map((path) => [path, 'x'])) })
    expect(findings.flatMap(({ cost }) => cost ?? [])).toEqual([expect.stringContaining(risk)])
  })
})

test('a damaged topic id is only moved out in ZooKeeper mode', async () => {
  const { findings } = await judged({ line: 'zookeeper', b: { [ID]: '' } })
  expect(findings).toMatchObject([{ code: 'damagedTopicId', changes: [{ kind: 'aside' }] }])
})

describe('a log-start checkpoint that is lost', () => {
  judge(
    [null, ''].flatMap((text): Row[] => {
      const lost = { 'log-start-offset-checkpoint': text }
      return [
        [`is no fault if nothing was deleted (${JSON.stringify(text)})`, { b: lost }, 'starts'],
        [
          `is replaced at a named risk if deleted records would reappear (${JSON.stringify(text)})`,
          { b: { ...lost, [EPOCHS]: checkpoint('5 4') } },
          'unknown',
          'noLogStart: unknown: deletedRecords',
        ],
      ]
    }),
  )

  test.each([null, '', zeros()])('leaves no fault once its remedy is done (%#)', async (text) => {
    const deleted = { [EPOCHS]: checkpoint('5 4') }
    const { findings } = await judged({ b: { ...deleted, 'log-start-offset-checkpoint': text } })
    const written = findings.flatMap(({ changes }) => changes ?? []).find((change) => change.kind === 'write')
    const { start, faults } = await judged({ b: { ...deleted, 'log-start-offset-checkpoint': written!.text } })
    expect([start, ...faults]).toEqual(['starts'])
  })
})

describe('the cache of remote indexes', () => {
  const cached = (name: string, bytes: Buffer | string): Case => ({ b: { [`remote-log-index-cache/${name}`]: bytes } })
  const name = `14_${OTHER_ID}`
  const damaged = ['unknown', 'cachedIndex: unknown: automatic'] as const
  judge([
    ['is no fault with a whole index', cached(`${name}.index`, Buffer.alloc(16, 1)), 'starts'],
    ['is no fault with an unfinished file', cached(`${name}.index.tmp`, 'x'), 'starts'],
    ['loses a file with another name', cached(`${name} - Copy.index`, ''), ...damaged],
    ['loses an index that is cut', cached(`${name}.timeindex`, Buffer.alloc(20, 1)), ...damaged],
    ['loses an index of zeros', cached(`${name}.txnindex`, zeros(34)), ...damaged],
  ])
})

describe.runIf(process.getuid?.() === 0)('the owner', () => {
  const chown = (uid: number, ...paths: string[]) => execFileSync('chown', ['-R', `${uid}:${uid}`, ...paths])
  const a = logFiles('u-0', OTHER_ID)
  const faultsOf = async (prepare: NonNullable<Case['prepare']>) => (await judged({ a, state: null, prepare })).faults

  test('of the other logs becomes the owner of a directory that belongs to root', async () => {
    expect(await faultsOf((first) => chown(999, first))).toEqual(['denied: offline: automatic'])
  })

  test('of the cache of remote indexes is checked too', async () => {
    const prepare = (first: string, second: string) => {
      chown(999, first, second)
      chown(0, join(second, 'remote-log-index-cache'))
    }
    const { faults } = await judged({ b: { [`remote-log-index-cache/0_${OTHER_ID}.txnindex`]: '' }, prepare })
    expect(faults).toEqual(['denied: unknown: automatic'])
  })

  test('of a separate metadata directory may not matter', async () => {
    const prepare = (first: string, second: string) => {
      chown(999, first, second)
      execFileSync('chown', ['0:0', first])
    }
    expect((await judged({ config: { isMetadataApart: true }, prepare })).faults).toEqual([
      'denied: unknown: automatic',
    ])
  })

  test('is asked for where two users own directories', async () => {
    expect(await faultsOf((first, second) => [chown(1001, first), chown(999, second)])).toEqual([
      'denied: unknown: unprovenRemedy',
    ])
  })
})

import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { sessionOptions } from '../../../src/kafka/cluster/session-options.js'
import { resolveConnection } from '../../../src/kafka/config/resolve-connection.js'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { documentOf, ownFolder, recovery, unclean } from '../../cli/harness.js'
import type { Robot } from '../guided/robot.js'
import { Site } from '../guided/site.js'
import { Operated } from '../guided/stage.js'
import { leaveTwoBehind } from '../harness/diverge.js'
import { startJavaClients } from '../harness/java-clients.js'
import { replicaBatches, valuesOf } from '../harness/replica-records.js'
import { authorizerAnswers } from './authorizer-answers.js'
import { type GuardedCluster, type Rights, startGuardedCluster, type User } from './guarded-cluster.js'

// Proves, with Kafka's own authorizer: a simulated one answers as it does; `check` names each right that is missing and the line that
// adds it, which Kafka's own kafka-acls takes; what can be read without it is read, and an election that needs it is not begun.

const TOPICS = ['open', 'secret']
/** All that the program needs to bring partitions online (docs/reference/configuration.md). */
const ALL = {
  cluster: ['ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS'],
  topics: { '*': ['DESCRIBE', 'READ', 'DESCRIBE_CONFIGS'] },
} satisfies Rights

interface Lacking extends User {
  readonly missing: readonly string[]
}

const LACKING: readonly Lacking[] = [
  { name: 'noAlter', allowed: { ...ALL, cluster: ['DESCRIBE', 'DESCRIBE_CONFIGS'] }, missing: ['Alter on Cluster'] },
  {
    name: 'noClusterDescribe',
    allowed: { ...ALL, cluster: ['DESCRIBE_CONFIGS'] },
    missing: ['Describe on Cluster', 'Alter on Cluster'],
  },
  {
    name: 'noClusterConfigs',
    allowed: { ...ALL, cluster: ['ALTER', 'DESCRIBE'] },
    missing: ['DescribeConfigs on Cluster'],
  },
  {
    name: 'noRead',
    allowed: { ...ALL, topics: { '*': ['DESCRIBE', 'DESCRIBE_CONFIGS'] } },
    missing: ['Read on Topic'],
  },
  {
    name: 'noTopicConfigs',
    allowed: { ...ALL, topics: { '*': ['DESCRIBE', 'READ'] } },
    missing: ['DescribeConfigs on Topic'],
  },
  {
    name: 'noTopicDescribe',
    allowed: { ...ALL, topics: { '*': ['DESCRIBE_CONFIGS'] } },
    missing: ['Describe on Topic', 'Read on Topic'],
  },
  {
    name: 'oneTopic',
    allowed: { ...ALL, topics: { open: ['DESCRIBE', 'READ', 'DESCRIBE_CONFIGS'] } },
    missing: ['Describe on Topic'],
  },
  {
    name: 'nothing',
    allowed: {},
    missing: [
      'Describe on Topic',
      'Read on Topic',
      'Describe on Cluster',
      'DescribeConfigs on Cluster',
      'Alter on Cluster',
    ],
  },
]

type Refusal = { readonly resource: 'CLUSTER' | 'TOPIC'; readonly operation: string; readonly name?: string }

/** A user who may do everything but these: what a scenario's `refuse` means. */
const DENIED: readonly { readonly name: string; readonly refuse: readonly Refusal[] }[] = [
  { name: 'deniedNothing', refuse: [] },
  ...['DESCRIBE', 'ALTER', 'DESCRIBE_CONFIGS'].map((operation) => ({
    name: `deniedCluster${operation.replace('_', '')}`,
    refuse: [{ resource: 'CLUSTER', operation }] as const,
  })),
  ...['DESCRIBE', 'READ', 'WRITE', 'DESCRIBE_CONFIGS'].map((operation) => ({
    name: `deniedTopic${operation.replace('_', '')}`,
    refuse: [{ resource: 'TOPIC', operation, name: 'secret' }] as const,
  })),
  { name: 'deniedTopics', refuse: [{ resource: 'TOPIC', operation: 'DESCRIBE' }] },
]

const deniedUsers = DENIED.map(
  ({ name, refuse }): User => ({
    name,
    allowed: { cluster: ['ALL'], topics: { '*': ['ALL'] } },
    denied: {
      cluster: refuse.filter(({ resource }) => resource === 'CLUSTER').map(({ operation }) => operation),
      topics: Object.fromEntries(
        refuse
          .filter(({ resource }) => resource === 'TOPIC')
          .map(({ operation, name: topic = '*' }) => [topic, [operation]]),
      ),
    },
  }),
)

/** What reading the records of any replica needs, and producing them again; Kafka gives Describe with each of both. */
const RECORD_USERS: readonly User[] = [
  { name: 'reader', allowed: { topics: { open: ['READ'] } } },
  { name: 'writer', allowed: { topics: { written: ['WRITE'] } } },
]

/** What `--consumers` reads. */
const EVERY = { '*': ['DESCRIBE'] }
const CONSUMER_USERS: readonly User[] = [
  { name: 'consumers', allowed: { ...ALL, groups: EVERY, transactionalIds: EVERY } },
  { name: 'groupsAlone', allowed: { topics: EVERY, groups: { readers: ['READ'] } } },
  {
    name: 'oneOfEach',
    allowed: { topics: ALL.topics, groups: { readers: ['DESCRIBE'] }, transactionalIds: { paying: ['DESCRIBE'] } },
  },
]

const folder = ownFolder()
let cluster: GuardedCluster
beforeAll(async () => {
  cluster = await startGuardedCluster([
    ...LACKING,
    ...deniedUsers,
    { name: 'all', allowed: ALL },
    ...RECORD_USERS,
    ...CONSUMER_USERS,
  ])
  await leaveTwoBehind(
    cluster.kafka,
    TOPICS.map((name) => ({ name, assignment: [[3, 1, 2]] })),
  )
})
afterAll(async () => {
  await cluster?.kafka.dispose()
})

const as = (user: string) => [
  '--bootstrap-server',
  cluster.bootstrapServers,
  '--command-config',
  cluster.clientFile(user),
]
const state = () => Promise.all(TOPICS.map((topic) => cluster.kafka.describe(topic)))

function expectNoJournal(): void {
  const journals = folder.path('home')
  const files = existsSync(journals) ? readdirSync(journals, { recursive: true }).map(String) : []
  expect(files.filter((file) => /journal/.test(file) && /\.\w+$/.test(file))).toEqual([])
}

describe('what an authorizer answers is what a simulated one answers', () => {
  it.each(DENIED)('$name', async ({ name, refuse }) => {
    const log = (logEndOffset: number) => ({ logDir: '/data/a', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })
    const simulator = await startSimulator(
      checkScenario(
        {
          clusterId: 'SIMULATED-authorizer',
          brokers: [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/data/a'] })),
          topics: TOPICS.map((topic) => ({
            name: topic,
            partitions: [
              {
                partition: 0,
                assignment: [3, 1, 2],
                leader: -1,
                leaderEpoch: 2,
                elr: [1],
                lastKnownElr: [1],
                logs: { 1: log(18), 2: log(15), 3: log(10) },
              },
            ],
          })),
          refuse,
        },
        'test',
      ),
    )
    try {
      const password = 'secret-of-all'
      const real = await authorizerAnswers(
        { host: '127.0.0.1', port: cluster.port(2) },
        { sasl: { mechanism: 'PLAIN', username: name, password } },
        2,
        TOPICS,
      )
      const port = simulator.ports.get(2) ?? 0
      const simulated = await authorizerAnswers({ host: '127.0.0.1', port }, { sasl: null }, 2, TOPICS)
      expect(simulated).toEqual(real)
    } finally {
      await simulator.stop()
    }
  })
})

interface Problem {
  readonly code: string
  readonly text: string
}

const permissionTexts = (problems: readonly Problem[]) =>
  problems.filter(({ code }) => code === 'permission' || code === 'hiddenTopics').map(({ text }) => text)

interface Checked {
  readonly name: string
  readonly granted: boolean | null
  readonly optional: boolean
  readonly fix: string
}

async function missingOf(user: string, kind: 'required' | 'optional' = 'required'): Promise<Checked[]> {
  const ran = await recovery('check', ...as(user), '--json')
  const permissions: Checked[] = documentOf(ran).permissions
  const missing = permissions.filter(({ granted }) => granted === false)
  expect(ran.exit, ran.stderr).toBe(missing.every(({ optional }) => optional) ? 0 : 1)
  return missing.filter(({ optional }) => optional === (kind === 'optional'))
}

function operator(user: string, site = new Site(cluster.kafka)): Promise<Robot> {
  return new Operated(site).robot(as(user))
}

async function obstaclesOf(robot: Robot): Promise<unknown[]> {
  return documentOf(await robot.run('recover', '--dry-run', '--json')).dryRun.obstacles
}

function lacking(permission: string, blocks: boolean): object {
  return { code: 'noPermission', text: expect.stringContaining(`lacks ${permission},`), blocks }
}

describe('without a right', () => {
  it('to change the cluster: all is read and planned, and no election is begun', async () => {
    const before = await state()
    const plan = documentOf(await recovery('plan', '--all-offline-partitions', ...as('noAlter'), '--json'))
    expect(
      plan.partitions.map(({ topic, designatedLeader }: Record<string, unknown>) => [topic, designatedLeader]),
    ).toEqual(TOPICS.map((topic) => [topic, 2]))
    for (const user of ['noAlter', 'noClusterDescribe']) {
      const ran = await unclean('--all-offline-partitions', '--automated-recovery', ...as(user), '--json')
      expect(ran.exit, ran.stderr).toBe(4)
      expect(documentOf(ran).error.message).toMatch(/lacks Alter on the cluster .*`kafka-recovery check`/)
    }
    // No one says that nothing is offline where topics are hidden.
    const blind = await unclean('--all-offline-partitions', '--automated-recovery', ...as('nothing'), '--json')
    expect(blind.stderr).toMatch(/topics may be hidden/)
    expect(await state()).toEqual(before)
    expectNoJournal()
  })

  it('that was withdrawn after the plan was made: the broker refuses, in one line, and nothing has changed', async () => {
    const before = await state()
    const { settings } = await resolveConnection({
      bootstrapServer: cluster.bootstrapServers,
      commandConfigFile: cluster.clientFile('noClusterDescribe'),
      brokerEndpoints: [],
      readOnly: false,
    })
    const connected = await connectCluster(sessionOptions(settings))
    const partitions = [{ topic: 'open', partition: 0 }]
    try {
      const refused = [
        connected.reorder([{ topic: 'open', partition: 0, replicas: [2, 3, 1] }], 10_000),
        connected.elect({ kind: 'unclean', partitions }, 10_000),
        connected.pendingMoves(partitions),
      ]
      const errors = (await Promise.allSettled(refused)).map((one) => (one.status === 'rejected' ? one.reason : null))
      for (const error of errors) {
        expect(error).toMatchObject({ reason: 'errorCode', retriable: false })
        expect(error.message).toMatch(
          /CLUSTER_AUTHORIZATION_FAILED: `kafka-recovery check` names the missing permission$/,
        )
      }
    } finally {
      await connected.close()
    }
    expect(await state()).toEqual(before)
  })

  it('to describe the cluster: partitions are shown and planned, log directories are unknown', async () => {
    const ran = await recovery('status', ...as('noClusterDescribe'), '--json')
    expect(ran.exit, ran.stderr).toBe(0)
    const { offlinePartitions, logDirs, problems } = documentOf(ran)
    expect(offlinePartitions).toHaveLength(2)
    expect(logDirs).toEqual([])
    const texts = permissionTexts(problems)
    for (const broker of [2, 3]) {
      expect(texts).toContain(`broker ${broker}: log directories are hidden (needs Describe on the cluster)`)
    }
    const planned = await recovery('plan', '--all-offline-partitions', ...as('noClusterDescribe'), '--json')
    expect(planned.exit, planned.stderr).toBe(0)
    expect(documentOf(planned).partitions).toHaveLength(2)
  })

  it('to read topics: they are left to the operator, by the name of what is missing', async () => {
    const planned = await recovery('plan', '--all-offline-partitions', ...as('noRead'), '--json')
    expect(planned.exit).toBe(1)
    const { partitions, skipped } = documentOf(planned)
    expect(partitions).toEqual([])
    for (const { reason } of skipped) expect(reason).toMatch(/READ/i)
  })

  it('to read topics: the recovery stops before a start can truncate what it cannot save', async () => {
    const robot = await operator('noRead')
    await robot.succeed('declare', '--broker', '1', '--disks', 'intact')
    expect(await obstaclesOf(robot)).toContainEqual(lacking('Read on topics open, secret', true))
    const ran = await robot.run('recover', '--yes', '--json')
    expect(ran.exit).not.toBe(0)
    expect(documentOf(ran).steps).toContainEqual(expect.objectContaining({ kind: 'chooseLeader', state: 'ready' }))
  })

  it('to change the cluster: the dry run names it', async () => {
    const robot = await operator('noAlter')
    await robot.succeed('declare', '--broker', '1', '--disks', 'gone')
    expect(await obstaclesOf(robot)).toEqual([lacking('Alter on the cluster', false)])
  })

  it('to describe the configuration of topics: said, and the rest is there', async () => {
    const { offlinePartitions, problems } = documentOf(await recovery('status', ...as('noTopicConfigs'), '--json'))
    expect(offlinePartitions).toHaveLength(2)
    expect(permissionTexts(problems)).toEqual([
      expect.stringMatching(/configuration of 2 topics could not be read.*needs DescribeConfigs on the topics/),
    ])
  })

  it('to see topics: those that are hidden are said to be, not taken for healthy', async () => {
    for (const [user, seen, hidden] of [
      ['noTopicDescribe', 0, /^at least 2 topics are hidden: open, secret; .*needs Describe on the topics/],
      ['oneTopic', 1, /^at least 1 topic is hidden: secret; .*needs Describe on the topics/],
    ] as const) {
      const { offlinePartitions, problems } = documentOf(await recovery('status', ...as(user), '--json'))
      expect(offlinePartitions).toHaveLength(seen)
      expect(permissionTexts(problems)).toEqual([expect.stringMatching(hidden)])
    }
    const named = await recovery('plan', 'secret-0', ...as('oneTopic'), '--json')
    expect(named.exit).toBe(1)
    expect(documentOf(named).skipped[0].reason).toMatch(/DESCRIBE/)
  })
})

describe('check', () => {
  it('nothing is missing: it says so', async () => {
    expect(await missingOf('all')).toEqual([])
  })

  it.each(LACKING)('$name: names what is missing, and the lines it prints add it', async ({ name, missing }) => {
    let left = await missingOf(name)
    expect(left.map((one) => one.name)).toEqual(missing)
    // What was hidden by one right may lack another.
    for (let round = 0; left.length > 0 && round < 3; round++) {
      await Promise.all(left.map(({ fix }) => cluster.runAcls(fix, name)))
      left = await missingOf(name)
    }
    expect(left).toEqual([])
  })
})

async function connectAs(user: string) {
  const { settings } = await resolveConnection({
    bootstrapServer: cluster.bootstrapServers,
    commandConfigFile: cluster.clientFile(user),
    brokerEndpoints: [],
    readOnly: false,
  })
  const connected = await connectCluster(sessionOptions(settings))
  onTestFinished(() => connected.close())
  await connected.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
  return connected
}

describe('records', () => {
  it('of a replica are read with Read on the topic alone, above the high watermark, too', async () => {
    const connected = await connectAs('reader')
    const limits = { maxBytes: 1_000_000, timeoutMs: 10_000 }
    expect(valuesOf(await replicaBatches(connected, 2, 'open'))).toHaveLength(15)
    expect(await connected.records.fetch(2, [{ topic: 'secret', partition: 0, offset: 0 }], limits)).toMatchObject([
      { kind: 'error', text: 'TOPIC_AUTHORIZATION_FAILED', retriable: false },
    ])
  })

  it('are produced with Write on the topic alone', async () => {
    await cluster.kafka.createTopic('written', [[2]])
    const connected = await connectAs('writer')
    const batch = encodeBatch({
      producer: { id: 2n ** 62n, epoch: 0, baseSequence: 0 },
      records: [{ offset: 0, timestamp: Date.now(), key: null, value: Buffer.from('v'), headers: [] }],
    })
    const produce = (topic: string) => connected.records.produce(2, { topic, partition: 0 }, batch, 10_000)
    expect(await produce('written')).toEqual({ kind: 'stored', baseOffset: 0 })
    expect(await produce('open')).toMatchObject({ kind: 'refused', name: 'TOPIC_AUTHORIZATION_FAILED' })
  })
})

it('consumer groups and transactions: what may be seen is read, and what may be hidden is said', async () => {
  const { kafka } = cluster
  const server = `127.0.0.1:${kafka.broker(2).port}`
  await kafka.createTopics([
    { name: '__consumer_offsets', assignment: [[2]], config: { 'cleanup.policy': 'compact' } },
    { name: 'consumed', assignment: [[2]] },
  ])
  await kafka.produce('consumed', 0, ['0', '1'], { acks: -1 })
  const clients = await startJavaClients(kafka.version)
  onTestFinished(() => clients.stop())
  for (const group of ['readers', 'others']) await clients.ask(`consume ${server} ${group} consumed 2 read_uncommitted`)
  expect(await clients.ask(`begin ${server} paying consumed`)).toBe('offset 2')

  const seenBy = async (user: string) => {
    const connected = await connectAs(user)
    const replicas = [{ topic: 'consumed', partition: 0, broker: 2 }]
    const groups = await connected.groupOffsets(replicas, 30_000)
    const transactions = await connected.transactions(replicas, 30_000)
    return {
      groups: groups.offsets.map(({ group, offset }) => [group, offset]),
      transactions: transactions.coordinated.map(({ transactionalId, state }) => [transactionalId, state]),
      notRead: [...groups.notRead, ...transactions.notRead],
    }
  }
  const hidden = 'transactions may be hidden: reading all of them needs Describe on every transactional id'
  expect(await seenBy('consumers')).toEqual({
    groups: [
      ['others', 2],
      ['readers', 2],
    ],
    transactions: [['paying', 'Ongoing']],
    notRead: [],
  })
  const moveAs = async (user: string) =>
    (await connectAs(user)).commitOffsets('readers', [{ topic: 'consumed', partition: 0, offset: 0 }], 10_000)
  expect(await moveAs('consumers')).toMatchObject([{ name: 'GROUP_AUTHORIZATION_FAILED' }])
  expect(await moveAs('groupsAlone')).toMatchObject([{ name: 'TOPIC_AUTHORIZATION_FAILED' }])
  expect(await seenBy('all')).toEqual({
    groups: [],
    transactions: [],
    notRead: [expect.stringMatching(/^broker 2: 2 groups \(.*\): needs Describe on the group$/), hidden],
  })
  expect(await seenBy('oneOfEach')).toEqual({
    groups: [['readers', 2]],
    transactions: [['paying', 'Ongoing']],
    notRead: ['groups may be hidden: listing all of them needs Describe on the cluster', hidden],
  })
})

it('exactly these rights are enough for an election', async () => {
  const file = folder.path('partitions.json')
  writeFileSync(file, JSON.stringify({ partitions: [{ topic: 'secret', partitions: [0] }] }))
  const ran = await unclean('--path-to-json-file', file, '--automated-recovery', ...as('all'), '--json')
  expect(ran.exit, ran.stderr).toBe(0)
  expect(documentOf(ran).summary).toEqual({ elected: 1 })
  expect(await cluster.kafka.describe('secret')).toMatchObject([{ leader: 2, replicas: [3, 1, 2] }])
})

it('a missing Write is named before the election, keeps nothing offline, and only postpones the replay', async () => {
  const { kafka } = cluster
  const missing = await missingOf('all', 'optional')
  expect(missing.map(({ name }) => name)).toEqual([
    'Write on Topic',
    'AlterConfigs on Topic',
    'AlterConfigs on Cluster',
  ])
  const site = new Site(kafka)
  await site.condemn(1, 'readable')
  const robot = await operator('all', site)
  await robot.follow(({ kind }) => kind === 'elect')
  expect(await obstaclesOf(robot)).toMatchObject([
    { text: expect.stringMatching(/lacks Write on topics? open/), blocks: false },
  ])

  const refused = await robot.run('recover', '--yes', '--accept', 'committedLoss,betterMissing')
  expect(await kafka.describe('open'), refused.stdout).toMatchObject([{ leader: 2 }])
  expect(await kafka.consume('open', 0)).toHaveLength(15)

  await cluster.runAcls(missing[0]?.fix ?? '', 'all')
  await expect.poll(() => obstaclesOf(robot)).toEqual([])
  const replayed = await robot.run('recover', '--yes')
  expect(await kafka.consume('open', 0)).toHaveLength(18)
  // This user may not read every group, so one of them may skip records after the truncation.
  expect([replayed.exit, replayed.stdout]).toEqual([1, expect.stringMatching(/needs\s+Describe\s+on\s+the\s+group/)])
})

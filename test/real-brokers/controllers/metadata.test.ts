import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import type { ReplicaHistory } from '../../../src/kafka/cluster/controllers/facts.js'
import {
  type Controllers,
  type ControllersRead,
  openControllers,
} from '../../../src/kafka/cluster/controllers/reader/controllers.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { BROKER_RESOURCE } from '../../../src/kafka/protocol/rpc/describe-configs.js'
import { IncrementalAlterConfigs } from '../../../src/kafka/protocol/rpc/incremental-alter-configs.js'
import { startCluster, type TestCluster } from '../harness/cluster.js'
import { CONTROLLER_PASSWORD, controllerLogins, NODE_USER } from '../harness/controller-logins.js'
import { type AdminJob, askAsAdmin } from '../harness/kafka-admin.js'
import { AlterReplicaLogDirs } from '../harness/rpcs.js'
import { until } from '../harness/until.js'

// One cluster for each version, and one story: each test goes on where the one before ended.

const UNCLEAN = 'unclean.leader.election.enable'
const OPERATIONS = ['CLUSTER_ACTION', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER']
/** Controller 100 keeps its whole log. The others trim theirs to this age, once a minute. ms */
const RETENTION_MS = 15_000
const SOON = { deadlineMs: 60_000, everyMs: 250 }
const PARTITIONS = [0, 1, 2, 3, 4, 5]
const VERSIONS = ['4.4.0', '3.9.2']

function metadataFolder({ folder }: TestCluster, id = 100): string {
  return join(folder, id === 100 ? 'controller' : `controller${id}`, 'metadata', '__cluster_metadata-0')
}

/** Waits until the folder has a snapshot that ends after this offset. */
function untilSnapshot(folder: string, offset: number): Promise<boolean> {
  const isLater = (name: string) => name.endsWith('.checkpoint') && Number(name.slice(0, 20)) > offset
  return until('a snapshot', () => (readdirSync(folder).some(isLater) ? { done: true } : { seen: 'none' }), SOON)
}

describe.each(VERSIONS)('the metadata log of Kafka %s', (version) => {
  let kafka: TestCluster
  /** Follows the log from the first test on. */
  let follower: Controllers
  const opened: Controllers[] = []
  let replacedAt: Date

  function open({ user = NODE_USER, ids = [100, 101, 102], readOnly = true } = {}): Controllers {
    const sasl = { mechanism: 'PLAIN', username: user, password: CONTROLLER_PASSWORD } as const
    const controllers = openControllers({
      endpoints: kafka.controllers
        .filter(({ id }) => ids.includes(id))
        .map(({ port }) => ({ host: '127.0.0.1', port })),
      transport: { clientId: 'test', tls: null, sasl, readOnly },
      requestTimeoutMs: 10_000,
    })
    opened.push(controllers)
    return controllers
  }

  function untilRead(
    what: string,
    wanted: (read: ControllersRead) => boolean,
    from = follower,
  ): Promise<ControllersRead> {
    return until(
      what,
      async () => {
        const read = await from.read()
        if (read.image !== null && wanted(read)) return { done: read }
        return { seen: [read.active, read.problems, [...(read.facts.history?.partitions ?? [])]] }
      },
      SOON,
    )
  }

  async function untilEqualToBrokers(): Promise<void> {
    const cluster = await connectCluster({
      bootstrapServers: [{ host: '127.0.0.1', port: kafka.anyBroker().port }],
      endpoints: new Map(),
      transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
      requestTimeoutMs: 10_000,
      replicaLogInfoApiKey: null,
    })
    const compare = async () => {
      const ours = (await follower.read()).image?.partitions ?? []
      const theirs = (await cluster.readPartitions(ours)).found
      return ours.length === 12 && isDeepStrictEqual(ours, theirs) ? { done: ours } : { seen: { ours, theirs } }
    }
    await until("the image to equal the brokers' view", compare, SOON).finally(() => cluster.close())
  }

  const directoryId = (path: string) =>
    /^directory\.id=(.*)$/m.exec(readFileSync(join(path, 'meta.properties'), 'utf8'))![1]
  const replicaOf = ({ facts }: ControllersRead, topic: string, partition: number): ReplicaHistory | undefined =>
    facts.history?.partitions.get(partitionName({ topic, partition }))?.replicas[0]
  const emptiedOf = ({ facts }: ControllersRead): string[] =>
    [...facts.history!.partitions].flatMap(([name, { replicas }]) =>
      replicas.filter(({ emptied }) => emptied !== null).map(({ broker }) => `${name} on ${broker}`),
    )
  const isReported = (read: ControllersRead, topic: string, broker: number): boolean =>
    PARTITIONS.every(
      (n) => replicaOf(read, topic, n)?.directory === directoryId(kafka.broker(broker).logDirOf(topic, n)),
    )

  beforeAll(async () => {
    kafka = await startCluster({
      version,
      controllers: 3,
      logDirsPerBroker: 3,
      config: {
        ...controllerLogins(OPERATIONS.map((operation) => `without_${operation}`)),
        // Longer than a restart takes: on 4.4.0 a broker then reports its new directories before it may register.
        'broker.session.timeout.ms': '25000',
        'controller.quorum.fetch.timeout.ms': '5000',
        'controller.quorum.election.timeout.ms': '2000',
        'replica.high.watermark.checkpoint.interval.ms': '1000',
      },
      controllerConfig: ({ id }) => ({
        'metadata.log.max.snapshot.interval.ms': '3000',
        ...(id === 100 ? {} : { 'metadata.max.retention.ms': String(RETENTION_MS) }),
        ...(id === 102 ? { [UNCLEAN]: 'true' } : {}),
      }),
      brokerConfig: ({ id }) => ({ 'broker.rack': `rack${id}` }),
    })
    follower = open()
  })

  afterAll(async () => {
    await Promise.all(opened.map((controllers) => controllers.close()))
    await kafka?.dispose()
  })

  test('a standby leads to the active controller, and the reader follows a failover', async () => {
    let { active } = await untilRead('an active controller', () => true)
    const standby = open({ ids: [active === 101 ? 102 : 101] })
    const first = await untilRead('all settings', ({ problems }) => problems.length === 0, standby)
    expect(first).toMatchObject({ clusterId: kafka.clusterId, active, facts: { uncleanLeaderElection: true } })
    expect(first.image?.elr).toBe(version === '4.4.0')
    expect(first.image?.brokers).toEqual(
      kafka.brokers.map(({ id, port }) => ({
        id,
        rack: `rack${id}`,
        fenced: false,
        listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port, securityProtocol: 'PLAINTEXT' }],
      })),
    )
    // A leader without a snapshot of the frozen controller's epoch would replace that controller's log with a newer one.
    for (const { id } of kafka.controllers) await untilSnapshot(metadataFolder(kafka, id), 0)
    do {
      const { id, process } = kafka.controllers.find((controller) => controller.id === active)!
      process.freeze()
      active = (
        await untilRead('another controller', (read) => read.active !== id, standby).finally(() => process.thaw())
      ).active
      await untilRead(
        'all voters',
        ({ quorum }) => quorum!.voters.every((voter) => voter.logEndOffset! >= quorum!.highWatermark),
        standby,
      )
    } while (active !== 100)
  })

  test('the image equals what the brokers report, and the reader is no observer', async () => {
    const config = { [UNCLEAN]: 'false', 'min.insync.replicas': '2' }
    await kafka.createTopics([
      { name: 'one', assignment: PARTITIONS.map(() => [1, 3]), config },
      { name: 'two', assignment: PARTITIONS.map(() => [2, 3]), config },
    ])
    for (const topic of ['one', 'two']) for (const n of PARTITIONS) await kafka.produce(topic, n, ['a', 'b'])
    await untilEqualToBrokers()
    const { quorum, image } = await follower.read()
    expect([...quorum!.observers.keys()].sort()).toEqual([1, 2, 3])
    expect(image?.topicConfigs.get('one')).toMatchObject({ minInsyncReplicas: 2, uncleanLeaderElection: false })
  })

  test('a missing permission gives one line that names it, and the rest is read', async () => {
    // Alter implies Describe, so the user without Describe is denied it.
    const jobs = OPERATIONS.flatMap((missing) =>
      OPERATIONS.map((operation): AdminJob => {
        const permission = operation === missing ? 'DENY' : 'ALLOW'
        return {
          kind: 'acl',
          permission,
          user: `without_${missing}`,
          operation,
          resource: 'CLUSTER',
          name: 'kafka-cluster',
        }
      }),
    )
    expect(new Set(await askAsAdmin(version, kafka.bootstrapServers, jobs))).toEqual(new Set(['ok']))
    const image = { partitions: expect.arrayContaining([expect.objectContaining({ topic: 'one' })]) }
    for (const [operation, name, rest] of [
      ['CLUSTER_ACTION', 'ClusterAction', { image: null, active: 100, facts: { uncleanLeaderElection: true } }],
      ['DESCRIBE', 'Describe', { image, active: 100, quorum: null, clusterId: kafka.clusterId }],
      ['DESCRIBE_CONFIGS', 'DescribeConfigs', { image, facts: { uncleanLeaderElection: null } }],
      ['ALTER', 'Alter', { image, clusterId: null, facts: { uncleanLeaderElection: true } }],
    ] as const) {
      const controllers = open({ user: `without_${operation}` })
      const problems = [{ code: 'permission', text: expect.stringContaining(`needs ${name} on the cluster`) }]
      await expect.poll(() => controllers.read(), { timeout: 20_000 }).toMatchObject({ ...rest, problems })
    }
    const withoutId = open({ user: 'without_ALTER' })
    expect((await withoutId.read('another')).problems).toMatchObject([{ code: 'mixedClusters' }])
    expect((await withoutId.read(kafka.clusterId!)).clusterId).toBe(kafka.clusterId)
  })

  test("a value for the whole cluster overrides the controllers' files, also where the log is not allowed", async () => {
    const configs = [{ name: UNCLEAN, configOperation: 0, value: 'false' }]
    const resources = [{ resourceType: BROKER_RESOURCE, resourceName: '', configs }]
    await kafka.anyBroker().ask(IncrementalAlterConfigs, { resources, validateOnly: false })
    for (const controllers of [follower, open({ user: 'without_CLUSTER_ACTION' })]) {
      await expect
        .poll(async () => (await controllers.read()).facts.uncleanLeaderElection, { timeout: 20_000 })
        .toBe(false)
    }
  })

  test('a moved replica and a failed directory are not emptied', async () => {
    await kafka.broker(3).stop()
    await untilRead('every directory', (read) => isReported(read, 'one', 1) && isReported(read, 'two', 2))
    const two = kafka.broker(2)
    const [target, source, failing] = two.logDirs as [string, string, string]
    const moved = PARTITIONS.find((n) => two.logDirOf('two', n) === source)!
    await two.ask(AlterReplicaLogDirs, { dirs: [{ path: target, topics: [{ name: 'two', partitions: [moved] }] }] })
    await untilRead('the move', (read) => replicaOf(read, 'two', moved)?.directory === directoryId(target))
    const lost = PARTITIONS.find((n) => n !== moved && two.logDirOf('two', n) === failing)!
    await two.failLogDir(failing)
    const read = await untilRead('the failure', (now) => replicaOf(now, 'two', lost)?.directory === null)
    expect(emptiedOf(read)).toEqual([])
    expect(read.facts.history?.brokers.get(2)?.replaced).toEqual([])
    await untilEqualToBrokers()
  })

  test('with all brokers down it shows who led last, and a topic setting can be changed', async () => {
    await Promise.all([kafka.broker(1).stop(), kafka.broker(2).stop()])
    const read = await untilRead(
      'all to be fenced',
      ({ image }) => image!.brokers.every(({ fenced }) => fenced),
      open(),
    )
    expect(new Set(read.image?.partitions.map(({ leader }) => leader))).toEqual(new Set([null]))
    const { lastLeader, replicas } = read.facts.history!.partitions.get('one-0')!
    expect(lastLeader).toEqual({ broker: 1, leaderEpoch: read.image!.partitions[0]!.leaderEpoch - 1 })
    expect(replicas[1]?.leftIsrAt).toBeInstanceOf(Date)
    const writer = open({ ids: [101], readOnly: false })
    expect(await writer.alterUncleanOverrides(new Map([['one', null]]), 10_000)).toMatchObject([
      { topic: 'one', code: 0 },
    ])
    await expect
      .poll(async () => Object.fromEntries(await writer.uncleanOverrides(['one', 'two'])), { timeout: 20_000 })
      .toEqual({ one: { value: null }, two: { value: false } })
  })

  test('a replaced or removed disk is emptied, one that is still failed is not; a later snapshot hides nothing', async () => {
    const [one, two] = [kafka.broker(1), kafka.broker(2)]
    const [kept, replaced, removed] = one.logDirs as [string, string, string]
    const gone = [replaced, removed].map(directoryId)
    const expected = PARTITIONS.filter((n) => one.logDirOf('one', n) !== kept).map((n) => `one-${n} on 1`)
    expect(expected).toHaveLength(4)
    await one.emptyLogDir(replaced)
    await one.setLogDirs(`log.dirs=${kept},${replaced}`)
    renameSync(two.logDirs[2]!, `${two.logDirs[2]}.unmounted`)
    writeFileSync(two.logDirs[2]!, '')
    await Promise.all([one.start({ format: true }), two.start()])
    const read = await untilRead('the new directories', (now) => isReported(now, 'one', 1))
    replacedAt = new Date()
    expect(emptiedOf(read)).toEqual(expected)
    expect(
      read.facts.history?.brokers
        .get(1)
        ?.replaced.map(({ directory }) => directory)
        .sort(),
    ).toEqual(gone.sort())
    expect(read.facts.history?.brokers.get(2)?.directories).toHaveLength(2)
    await untilEqualToBrokers()
    await Promise.all([one.stop(), two.stop()])

    await untilSnapshot(metadataFolder(kafka), read.quorum!.highWatermark)
    const fresh = await open().read()
    expect([fresh.active, fresh.facts.history?.since, emptiedOf(fresh)]).toEqual([100, null, expected])
  })

  test('a trimmed log gives the same partitions, and says from when on it knows their history', async () => {
    const before = await untilRead('all to be fenced', ({ image }) => image!.brokers.every(({ fenced }) => fenced))
    await kafka.controller.end('SIGTERM')
    const trimmed = await until(
      'the log to be trimmed, and the history to start before the newest snapshot',
      async () => {
        const controllers = open()
        const read = await controllers.read().finally(() => controllers.close())
        const since = read.facts.history?.since ?? null
        // The newest snapshot is about 3 s old. A read starts there if Kafka trims the log meanwhile or keeps no other.
        const isFromOldest = since !== null && since > replacedAt && Date.now() - since.getTime() > RETENTION_MS / 2
        return isFromOldest ? { done: read } : { seen: [since, read.problems] }
      },
      { everyMs: 2_000 },
    )
    expect(trimmed.image?.partitions).toEqual(before.image?.partitions)
    expect(emptiedOf(trimmed)).toEqual([])
    expect(replicaOf(trimmed, 'one', 0)?.directory).toBe(replicaOf(before, 'one', 0)?.directory)
  })
})

test.each(VERSIONS)('on Kafka %s, the history starts at an oldest snapshot of any earlier epoch', async (version) => {
  const config = { 'metadata.log.max.snapshot.interval.ms': '1000' }
  const kafka = await startCluster({ version, brokers: 1, config })
  onTestFinished(() => kafka.dispose())
  const folder = metadataFolder(kafka)
  const clientId = 'history-reader'
  const read = () => {
    const controllers = openControllers({
      endpoints: [{ host: '127.0.0.1', port: kafka.controllers[0]!.port }],
      transport: { clientId, tls: null, sasl: null, readOnly: true },
      requestTimeoutMs: 10_000,
    })
    return controllers.read().finally(() => controllers.close())
  }
  const untilLaterSnapshot = async () => {
    const quorum = await until('a quorum', async () => {
      const now = await read()
      return now.image === null ? { seen: now.problems } : { done: now.quorum! }
    })
    await untilSnapshot(folder, quorum.highWatermark)
  }
  await kafka.createTopic('one', [[1]])
  await kafka.broker(1).stop()

  for (const failedElections of [0, 40]) {
    await untilLaterSnapshot()
    await kafka.controller.end('SIGTERM')
    // This is the disk of a voter that has just received a snapshot: the next batch is of a later epoch.
    const names = readdirSync(folder).sort()
    const kept = [names.findLast((name) => name.endsWith('.checkpoint')), 'quorum-state', 'partition.metadata']
    for (const name of names) if (!kept.includes(name)) rmSync(join(folder, name))
    const state = JSON.parse(readFileSync(join(folder, 'quorum-state'), 'utf8'))
    state.leaderEpoch += failedElections
    writeFileSync(join(folder, 'quorum-state'), JSON.stringify(state))
    const restartedAt = Date.now()
    await kafka.controller.launch('start')
    await kafka.controller.untilAnswering()
    await untilLaterSnapshot()

    const { problems, facts } = await read()
    expect(problems).toEqual([])
    expect(facts.history?.since?.getTime()).toBeLessThan(restartedAt)
  }
  // A controller also logs an error if its own registration arrives before it is active, so the client id must match.
  const lines = (await kafka.controller.log()).split('\n')
  expect(lines.filter((line) => line.includes(' ERROR ') && line.includes(`clientId=${clientId},`))).toEqual([])
})

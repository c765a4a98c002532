import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type ConnectedCluster, connectCluster } from '../../src/kafka/cluster/connect.js'
import { reachabilityOf } from '../../src/kafka/replication/reachability.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { type ControllerCut, controllerCut } from './harness/controller-cut.js'
import { freePorts } from './harness/free-ports.js'

// What brokers say of a leader that has no address on the listener that is asked, of a broker that is cut off from the controller, and of a dead one
// when there is no controller to notice: on 4.4.0. Brokers 1 and 2 have a second listener, 3 has not; 1 reaches the controller by a proxy.

let kafka: TestCluster
let cut: ControllerCut
let external: readonly number[] = []

beforeAll(async () => {
  const ports = await freePorts(2)
  external = ports
  cut = await controllerCut([1])
  kafka = await startCluster({
    version: '4.4.0',
    ...cut.options,
    brokerConfig: ({ id, port }) => {
      const own = ports[id - 1]
      const listeners = [`PLAINTEXT://127.0.0.1:${port}`, ...(own === undefined ? [] : [`EXTERNAL://127.0.0.1:${own}`])]
      return {
        'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT',
        listeners: listeners.join(','),
        'advertised.listeners': listeners.join(','),
        'inter.broker.listener.name': 'PLAINTEXT',
      }
    },
  })
  await kafka.createTopic('three', [
    [3, 1, 2],
    [1, 2, 3],
  ])
  await kafka.createTopic('alone', [[3], [3]])
})

afterAll(async () => {
  cut?.close()
  await kafka?.dispose()
})

function connectTo(ports: readonly number[]): Promise<ConnectedCluster> {
  return connectCluster({
    bootstrapServers: ports.map((port) => ({ host: '127.0.0.1', port })),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: 93,
  })
}

const whole = { logDirs: true, elr: true, configs: true, quorum: true }

async function seen(cluster: ConnectedCluster) {
  const snapshot = await cluster.snapshot(whole)
  return {
    snapshot,
    brokers: snapshot.brokers.map(({ id, state }) => [id, state]),
    leaders: Object.fromEntries(snapshot.partitions.map((one) => [`${one.topic}-${one.partition}`, one.leader])),
    codes: snapshot.problems.map(({ code }) => code),
    ...reachabilityOf(snapshot),
  }
}

describe('on 4.4.0, in this order', () => {
  it('a leader without an address on this listener is not offline, nor is its broker down', async () => {
    const cluster = await connectTo(external)
    try {
      const { brokers, leaders, codes, notOnListener, viewIsOld } = await seen(cluster)
      expect(brokers).toEqual([
        [1, 'up'],
        [2, 'up'],
        [3, 'unreachable'],
      ])
      expect(leaders).toEqual({
        'alone-0': 'notOnListener',
        'alone-1': 'notOnListener',
        'three-0': 'notOnListener',
        'three-1': 1,
      })
      expect(codes).toEqual(['notOnListener'])
      expect(notOnListener).toHaveLength(3)
      expect(viewIsOld).toBeNull()
      const { found } = await cluster.readPartitions([
        { topic: 'three', partition: 0 },
        { topic: 'three', partition: 1 },
      ])
      expect(found.map(({ leader }) => leader)).toEqual(['notOnListener', 1])
    } finally {
      await cluster.close()
    }
  })

  it('once that broker is dead and fenced its partitions are offline, and it is down', async () => {
    await kafka.broker(3).kill()
    await kafka.untilFenced(3)
    const cluster = await connectTo(external)
    try {
      await expect.poll(async () => (await seen(cluster)).brokers).toContainEqual([3, 'down'])
      expect((await seen(cluster)).leaders).toMatchObject({ 'alone-0': null, 'alone-1': null })
    } finally {
      await cluster.close()
    }
    await kafka.start(3)
    await kafka.untilAlive([1, 2, 3])
  })

  it('a broker that is cut off from the controller is fenced and answers; the truth is read from another', async () => {
    await kafka.produce('three', 1, ['held by all'])
    cut.cut()
    // It does not hear that it is fenced: in the view of 2.
    await kafka.untilDescribed('three', 'broker 1 to lead nothing', (all) => all.every(({ leader }) => leader !== 1), {
      broker: kafka.broker(2),
    })
    // 1 is the only one that is named: the others are known from its old view.
    const cluster = await connectTo([kafka.broker(1).port])
    try {
      await expect.poll(async () => (await seen(cluster)).brokers).toContainEqual([1, 'fenced'])
      const { brokers, leaders, codes, viewIsOld } = await seen(cluster)
      expect(brokers).toEqual([
        [1, 'fenced'],
        [2, 'up'],
        [3, 'up'],
      ])
      expect(Object.values(leaders)).not.toContain(1)
      expect(codes).not.toContain('noQuorum')
      expect(viewIsOld).toBeNull()
      expect((await cluster.snapshot(whole)).brokers[0]?.error).toBeNull()
      // Its log and its records can be read, too: what an election cuts there is counted and saved.
      const partition = { topic: 'three', partition: 1 }
      const { found } = await cluster.readPartitions([partition])
      const [evidence] = await cluster.readReplicaLogs(found, { durationMs: 20_000, history: true })
      expect(evidence?.replicas.find(({ broker }) => broker === 1)).toMatchObject({
        kind: 'notRead',
        cause: 'fenced',
        shown: { logEndOffset: 1 },
      })
      const limits = { maxBytes: 10_000, timeoutMs: 10_000 }
      const [fetched] = await cluster.records.fetch(1, [{ ...partition, offset: 0 }], limits)
      if (fetched?.kind !== 'records') throw new Error(`a fenced broker answered ${JSON.stringify(fetched)}`)
      expect(fetched.bytes.toString('latin1')).toContain('held by all')
    } finally {
      await cluster.close()
    }
  })

  it('without a controller a dead broker stays listed: unreachable, its partitions apart, the view old', async () => {
    const cluster = await connectTo([kafka.broker(2).port])
    try {
      expect((await seen(cluster)).viewIsOld).toBeNull()
      await kafka.controller.end('SIGKILL')
      await kafka.broker(3).kill()
      await expect.poll(async () => (await seen(cluster)).codes).toContain('noQuorum')
      const { brokers, leaders, ledByUnreachable, viewIsOld } = await seen(cluster)
      expect(brokers).toContainEqual([3, 'unreachable'])
      expect(brokers).toContainEqual([2, 'up'])
      expect(leaders['alone-0']).toBe(3)
      expect(ledByUnreachable).toContainEqual({ topic: 'alone', partition: 0, leader: 3 })
      expect(viewIsOld).toMatch(/no controller was heard since .*; broker 3 is in it, and does not answer/)
    } finally {
      await cluster.close()
    }
  })
})

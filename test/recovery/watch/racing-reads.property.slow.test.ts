import { describe, expect, it } from 'vitest'
import { NOTHING_REMEMBERED, type RememberedFactsStore } from '../../../src/incident/detectors/remembered.js'
import type { Cluster } from '../../../src/kafka/cluster/cluster.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { watchCluster } from '../../../src/kafka/cluster/watcher.js'
import { monotonicTimers } from '../../../src/lib/clock.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'
import { memoryPorts, watchOn } from '../../console/steps-on.js'
import { memoryStore } from '../../memory-store.js'
import { readStatus } from '../../read-status.js'
import { RUNS } from '../../runs.js'

// In night-shift the start of broker 1 makes the empty log of broker 6 leader of ledger-0, and wipes brokers 4 and 5.

const LEDGER = { topic: 'ledger', partition: 0 }
/** `npm test` tries every fifth request of a whole read; the long run of the properties tries all. */
const STRIDE = RUNS < 1 ? 5 : 1
const NEVER_MS = 3_600_000

interface Night {
  readonly simulator: RunningSimulator
  readonly cluster: Cluster
  readonly memory: RememberedFactsStore
  /** Runs `read`, and starts broker 1 before its request of that number. Null: the read ended before that request. */
  race<Result>(request: number, read: () => Promise<Result>): Promise<{ readonly result: Result } | null>
  expectWipeRemembered(label: string): void
}

async function inNight<Result>(play: (night: Night) => Promise<Result>): Promise<Result> {
  const { events: _, ...scenario } = loadNamedScenario('night-shift')
  let requestsLeft = Number.POSITIVE_INFINITY
  let started: Promise<void> | null = null
  const simulator: RunningSimulator = await startSimulator(scenario, {
    onRequest: () => {
      if (--requestsLeft === 0) started = simulator.apply({ brokerUp: 1 })
      return started
    },
  })
  const held = [4, 5].map((broker) => ({
    broker,
    logEndOffset: simulator.inspect().partition('ledger', 0)?.logs.get(broker)?.logEndOffset,
  }))
  const cluster = await connectCluster({
    bootstrapServers: [{ host: '127.0.0.1', port: simulator.ports.get(4) ?? 0 }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
  })
  const memory = memoryStore(NOTHING_REMEMBERED)
  try {
    return await play({
      simulator,
      cluster,
      memory,
      async race(request, read) {
        requestsLeft = request
        const result = await read()
        return started === null ? null : { result }
      },
      expectWipeRemembered: (label) =>
        expect(memory.kept.wiped, label).toMatchObject([{ ...LEDGER, broker: 6, held: expect.arrayContaining(held) }]),
    })
  } finally {
    await cluster.close()
    await simulator.stop()
  }
}

/** Plays a new night for each request number, until `play` reports that the read has no such request. */
async function forEachRequest(
  play: (night: Night, request: number) => Promise<boolean>,
  stride = STRIDE,
): Promise<void> {
  let request = 1
  // The first requests make up the snapshot, whose parts can contradict each other, so none of them is left out.
  while (await inNight((night) => play(night, request))) request += request < 4 ? 1 : stride
  expect(request).toBeGreaterThan(10)
}

/** The cluster with a check of leaders and epochs that fails, and so finds no more than lagging metadata would. */
function withoutCheck(cluster: Cluster): Cluster {
  return { ...cluster, readPartitions: () => Promise.reject(new Error('connection lost')) }
}

describe('a broker that returns before any one request of a read', () => {
  it('leaves no offline partition with an unknown ELR in the snapshot', () =>
    forEachRequest(async ({ cluster, race }, request) => {
      const raced = await race(request, () =>
        cluster.snapshot({ logDirs: true, elr: true, configs: true, quorum: true }),
      )
      if (raced === null) return false
      expect(raced.result.partitions.filter(({ leader, elr }) => leader === null && elr === null)).toEqual([])
      return true
    }, 1))

  it('has the same status report the wipe, and no false alarm', () =>
    forEachRequest(async ({ simulator, cluster, memory, race, expectWipeRemembered }, request) => {
      await readStatus(cluster, 10_000, memory)
      const raced = await race(request, () => readStatus(cluster, 10_000, memory))
      if (raced === null) return false
      const { alarms, offline, snapshot } = raced.result
      const label = `request ${request}`
      expect(alarms, label).toMatchObject([{ code: 'wiped', partitions: [LEDGER] }])
      expectWipeRemembered(label)
      const leaderless = [...simulator.inspect().partitions()].filter(({ leader }) => leader === -1)
      expect(offline.map(partitionName).sort(), label).toEqual(leaderless.map(partitionName).sort())
      expect(snapshot.brokers[0], label).toMatchObject({ id: 1, state: 'up' })
      return true
    }))

  it.each([
    ['has the watcher report the wipe, and no false alarm', true],
    ['has the watcher report the wipe even if leaders cannot be checked again', false],
  ])('%s', (_, checked) =>
    forEachRequest(async ({ cluster, memory, race, expectWipeRemembered }, request) => {
      const watcher = watchCluster(cluster, { refreshMs: NEVER_MS, fullReadMs: NEVER_MS, clock: monotonicTimers })
      const live = watchOn({ cluster: checked ? cluster : withoutCheck(cluster), watcher, ports: memoryPorts(memory) })
      try {
        await live.readNow()
        const label = `request ${request}`
        const codes = new Set<string>()
        live.subscribe(() => codes.add(live.current().outage?.alarms[0]?.code ?? 'none'))
        if ((await race(request, () => live.readNow())) === null) return false
        const offline = live.current().outage?.partitions.map(partitionName)
        if (checked && offline?.includes('ledger-0')) expect([...codes], label).not.toContain('none')
        await live.readNow()
        expect(live.current().outage?.alarms, label).toMatchObject([{ code: 'wiped', partitions: [LEDGER] }])
        expectWipeRemembered(label)
        expect(
          live.current().notices.filter(({ kind }) => kind.startsWith('alarm')),
          label,
        ).toMatchObject([
          { kind: 'alarmRaised', code: 'emptyLogMayLead', broker: 6 },
          { kind: 'alarmCameTrue', broker: 6, partitions: [LEDGER] },
          { kind: 'alarmEnded', code: 'emptyLogMayLead' },
          { kind: 'alarmRaised', code: 'wiped' },
        ])
        return true
      } finally {
        await live.stop()
        watcher.stop()
      }
    }),
  )
})

describe('status', () => {
  it('reports a wipe that happens right after its first read of the logs', () =>
    inNight(async ({ simulator, cluster, memory, expectWipeRemembered }) => {
      const readPartitions: Cluster['readPartitions'] = async (partitions, options) => {
        await simulator.apply({ brokerUp: 1 })
        return cluster.readPartitions(partitions, options)
      }
      await readStatus({ ...cluster, readPartitions }, 10_000, memory)
      expectWipeRemembered('first read')
    }))

  it('reports logs as unread, and advises no start, while epochs keep changing', () =>
    inNight(async ({ cluster, memory }) => {
      const readPartitions: Cluster['readPartitions'] = async (partitions, options) => {
        const read = await cluster.readPartitions(partitions, options)
        return { ...read, found: read.found.map((state) => ({ ...state, leaderEpoch: state.leaderEpoch + 2 })) }
      }
      const { alarms, assessment } = await readStatus({ ...cluster, readPartitions }, 10_000, memory)
      expect(alarms).toContainEqual(expect.objectContaining({ code: 'unreadLogMayLead', broker: 6 }))
      expect(assessment.steps.filter(({ kind, state }) => kind === 'start' && state === 'ready')).toEqual([])
    }))
})

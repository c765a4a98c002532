import { writeFile } from 'node:fs/promises'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { connectCluster } from '../../src/kafka/cluster/connect.js'
import { LATEST_TIMESTAMP } from '../../src/kafka/protocol/rpc/list-offsets.js'
import { captureCluster } from '../../src/recovery/capture/scenario-of.js'
import { documentOf, ownFolder, recovery, unclean } from '../cli/harness.js'
import { diagnosisOf } from '../recovery/capture/diagnosis.js'
import { openCopy } from '../recovery/capture/open-copy.js'
import type { TestCluster } from './harness/cluster.js'
import { leaveLongerLogOnOlderEpoch, leaveTwoBehind } from './harness/diverge.js'
import { reachEmptiedLeader } from './harness/emptied-leader.js'
import type { DivergedPartition } from './harness/partition-writer.js'
import { listOffset } from './harness/raw-reads.js'
import { reusedCluster } from './harness/reused-cluster.js'

// The main job, end to end, by the real executables on real brokers.

const folder = ownFolder()
let kafka: TestCluster
beforeAll(async () => {
  kafka = await reusedCluster()
})

const server = () => ['--bootstrap-server', kafka.bootstrapServers]

/** All that an election or reassignment could change. */
const stateOf = (topics: readonly string[]) => Promise.all(topics.map((topic) => kafka.describe(topic)))

async function expectRecords(partitions: readonly DivergedPartition[], best: number): Promise<void> {
  for (const { topic, partition, logs } of partitions) {
    const records = await kafka.consume(topic, partition)
    expect(records.map(({ value }) => value)).toEqual(logs.get(best))
  }
}

/** Captures the real cluster, starts the copy in the simulator, and compares what is said of both. */
async function expectSameDiagnosisOfCopy(): Promise<void> {
  const durationMs = 30_000
  const real = await connectCluster({
    bootstrapServers: kafka.bootstrapServers.split(',').map((server) => {
      const [host = '', port] = server.split(':')
      return { host, port: Number(port) }
    }),
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
  })
  onTestFinished(() => real.close())
  const { scenario } = await captureCluster(real, { durationMs })
  const copy = await openCopy(scenario)
  onTestFinished(() => copy.close())
  const [before, after] = await Promise.all([diagnosisOf(real, durationMs), diagnosisOf(copy.cluster, durationMs)])
  expect(before.plan.partitions.length + before.plan.skipped.length).toBeGreaterThan(0)
  expect(after.plan).toEqual({ ...before.plan, clusterId: `SIMULATED-${before.plan.clusterId}` })
  const essence = ({ offlinePartitions, underMinIsr, alarms }: typeof before.status) => ({
    offlinePartitions,
    underMinIsr,
    alarms,
  })
  expect(essence(after.status)).toEqual(essence(before.status))
}

describe('three different logs', () => {
  const topics = ['lags', 'lags-too']
  const assignments = [
    [
      [1, 2, 3],
      [3, 1, 2],
    ],
    [[2, 3, 1]],
  ]
  let partitions: DivergedPartition[]

  beforeAll(async () => {
    partitions = await leaveTwoBehind(
      kafka,
      topics.map((name, i) => ({ name, assignment: assignments[i] ?? [] })),
    )
  })

  it('a captured copy in the simulator gets the same diagnosis and plan', expectSameDiagnosisOfCopy)

  it('a dry run changes nothing, and says whom Kafka itself would have taken', async () => {
    const before = await stateOf(topics)
    const ran = await unclean(...server(), '--all-offline-partitions', '--automated-recovery', '--dry-run', '--json')
    expect(ran.exit, ran.stderr).toBe(0)
    const { plan, outcome } = documentOf(ran)
    expect(outcome).toBeUndefined()
    const planned = plan.partitions.map((p: Record<string, unknown>) => [
      p.topic,
      p.partition,
      p.designatedLeader,
      p.kafkaWouldElect,
      p.method,
    ])
    expect(planned).toEqual([
      ['lags', 0, 2, 2, 'reorder'],
      ['lags', 1, 2, 3, 'reorder'],
      ['lags-too', 0, 2, 2, 'unclean'],
    ])
    expect(await stateOf(topics)).toEqual(before)
  })

  it('elects the replica with the best log everywhere; order and records are as they were', async () => {
    const ran = await unclean(...server(), '--all-offline-partitions', '--automated-recovery', '--json')
    expect(ran.exit, ran.stderr).toBe(0)
    const { summary, outcome } = documentOf(ran)
    expect(summary).toEqual({ elected: 3 })
    for (const entry of outcome) {
      expect(entry).toMatchObject({ result: 'elected', leader: 2, designatedLeader: 2, loss: { predicted: 0 } })
    }
    const after = await stateOf(topics)
    expect(after.map((described) => described.map(({ replicas, leader }) => [replicas, leader]))).toEqual(
      assignments.map((assignment) => assignment.map((replicas) => [replicas, 2])),
    )
    await expectRecords(partitions, 2)
  })

  it('a second run finds nothing to do', async () => {
    const ran = await unclean(...server(), '--all-offline-partitions', '--automated-recovery', '--json')
    expect([ran.exit, documentOf(ran).outcome]).toEqual([0, []])
  })
})

describe('a longer log on an older epoch', () => {
  let partitions: DivergedPartition[]
  const assignment = [[3, 1, 2]]

  beforeAll(async () => {
    await kafka.start(1)
    await kafka.untilAlive([1, 2, 3])
    partitions = await leaveLongerLogOnOlderEpoch(kafka, [{ name: 'older', assignment }])
  })

  it('loses the longer one: what it holds was never agreed on; the plan says so, and what is measured is what was said', async () => {
    const planFile = folder.path('older-plan.json')
    // 1 would lose more than it keeps: that is for a person to decide, and not done unasked.
    const unasked = await recovery('plan', 'older-0', ...server(), '--json')
    expect([unasked.exit, documentOf(unasked).skipped[0].code]).toEqual([1, 'contested'])
    const accepting = ['--accept', 'contested', '--output', planFile]
    const planned = await recovery('plan', 'older-0', ...server(), ...accepting, '--json')
    expect(planned.exit, planned.stderr).toBe(0)
    const [partition] = documentOf(planned).partitions
    expect(partition).toMatchObject({ designatedLeader: 2, kafkaWouldElect: 1, method: 'reorder' })
    expect(partition.warnings.map(({ code }: { code: string }) => code)).toContain('longestNotFirst')
    expect(partition.loss.atLeast).toBe(20)

    const ran = await recovery(
      'elect',
      '--plan',
      planFile,
      '--yes',
      '--accept=betterMissing,internalTopic,committedLoss',
      ...server(),
      '--json',
    )
    expect(ran.exit, ran.stderr).toBe(0)
    expect(documentOf(ran).outcome[0]).toMatchObject({
      result: 'elected',
      leader: 2,
      loss: { predicted: 20, committed: expect.any(Number) },
    })
    expect((await kafka.describe('older'))[0]?.replicas).toEqual(assignment[0])
    await expectRecords(partitions, 2)

    // No option has asked for a save.
    const { salvage } = documentOf(ran)
    expect(salvage).toMatchObject({ lost: 20, saved: 20 })
    expect(documentOf(await recovery('incident', 'show', '--json')).folders).toContain(salvage.folder)
    const replayed = await recovery('salvage', 'produce', salvage.folder, '--yes', ...server())
    const [longer = [], elected = []] = [1, 2].map((broker) => partitions[0]?.logs.get(broker))
    const values = (await kafka.consume('older', 0)).map(({ value }) => value)
    expect(values, replayed.stdout + replayed.stderr).toEqual([...elected, ...longer.slice(-20)])
  })
})

describe('state Z: the last known leader is alive, but emptied', () => {
  let partitions: DivergedPartition[]

  beforeAll(async () => {
    await kafka.start(3)
    await kafka.untilAlive([1, 2, 3])
    partitions = await reachEmptiedLeader(kafka, [{ name: 'ledger', assignment: [[1, 2, 3]] }])
  })

  it('a captured copy in the simulator gets the same alarm and plan', expectSameDiagnosisOfCopy)

  it('sends nothing at all, says who blocks and what to do now, and the data of the others is still there', async () => {
    const before = await stateOf(['ledger'])
    const ran = await unclean(...server(), '--path-to-json-file', await ledgerFile(), '--automated-recovery', '--json')
    expect(ran.exit).toBe(1)
    expect(documentOf(ran).outcome[0]).toMatchObject({ result: 'skipped', code: 'blocked' })
    expect(ran.stderr).toMatch(/ledger-0: .*stop broker 1/i)
    expect(await stateOf(['ledger'])).toEqual(before)
    const held = partitions[0]?.logs.get(2)?.length
    expect((await listOffset(kafka.broker(2), 'ledger', 0, LATEST_TIMESTAMP)).offset).toBe(held)
    const status = documentOf(await recovery('status', ...server(), '--json'))
    expect(status.alarms).toContainEqual(
      expect.objectContaining({ code: 'emptyLogMayLead', topic: 'ledger', partition: 0, broker: 1 }),
    )
  })

  it('after the advice was followed, the best replica leads, and the emptied one comes back as a follower', async () => {
    await kafka.broker(1).stop()
    await kafka.untilFenced(1)
    const ran = await unclean(...server(), '--path-to-json-file', await ledgerFile(), '--automated-recovery', '--json')
    expect(ran.exit, ran.stderr).toBe(0)
    expect(documentOf(ran).outcome[0]).toMatchObject({ result: 'elected', leader: 2 })
    await kafka.broker(1).start()
    await kafka.untilDescribed(
      'ledger',
      'led by 2, followed by 1',
      ([view]) => view?.leader === 2 && view.isr.includes(1),
    )
    await expectRecords(partitions, 2)
  })

  async function ledgerFile(): Promise<string> {
    const path = folder.path('ledger.json')
    await writeFile(path, JSON.stringify({ partitions: [{ topic: 'ledger', partitions: [0] }] }))
    return path
  }
})

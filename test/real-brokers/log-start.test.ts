import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { EARLIEST_TIMESTAMP } from '../../src/kafka/protocol/rpc/list-offsets.js'
import { documentOf, ownFolder, recovery, unclean } from '../cli/harness.js'
import { unwrapped } from '../cli/played.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { divergingEpoch, listOffset } from './harness/raw-reads.js'

// A log start that lies below the first entry of the leader epoch history. DeleteRecords writes the shortened history to disk at once, the log
// start only once a minute: a broker that is killed in between returns with all its records, and with the epochs of the newest ones alone.

const TOPIC = 'deleted'
const PARTITION = { topic: TOPIC, partition: 0 }

ownFolder()

/** The older versions run with the table of versions, which sets KAFKA_LINES. */
const VERSIONS = process.env.KAFKA_LINES === undefined ? ['4.4.0'] : ['4.0.2', '3.9.2']

describe.each(VERSIONS)('Kafka %s', (version) => {
  let kafka: TestCluster
  /** What an unbroken log answered, before anything was deleted. */
  let whole: number

  beforeAll(async () => {
    // No kill may come after the checkpoint of the log start by chance.
    kafka = await startCluster({ version, config: { 'log.flush.start.offset.checkpoint.interval.ms': '3600000' } })
    await kafka.createTopic(TOPIC, [[3, 2, 1]])
    await write(7, 'agreed')
    await lose(2)
    await lose(1)
    await write(2, 'of 3 alone')
    await lose(3)
    await kafka.start(1, 2)
    await kafka.untilDescribed(TOPIC, 'no leader', ([view]) => view?.leader === -1)
    await kafka.elect('unclean', TOPIC, 0)
    await kafka.untilDescribed(
      TOPIC,
      '1 and 2 in sync under 2',
      ([view]) => view?.leader === 2 && view.isr.length === 2,
    )
    await write(8, 'of 2 and 1')
    whole = (await listOffset(kafka.broker(2), TOPIC, 0, EARLIEST_TIMESTAMP)).leaderEpoch
    await kafka.deleteRecords(TOPIC, 0, 12, 2)
    await lose(2)
    await write(1, 'of 1 alone')
    await lose(1)
    await kafka.start(2, 3)
    await kafka.untilDescribed(
      TOPIC,
      'no leader, 1 offline',
      ([view]) => view?.leader === -1 && view.offlineReplicas.join() === '1',
    )
  })
  afterAll(async () => {
    await kafka?.dispose()
  })

  /** One batch for each record: a follower that keeps a part of a batch cannot append the rest, and never is in sync again. */
  async function write(count: number, text: string, topic = TOPIC): Promise<void> {
    for (let n = 0; n < count; n++) await kafka.produce(topic, 0, [`${text} ${n}`], { acks: -1 })
  }

  async function lose(id: number): Promise<void> {
    await kafka.broker(id).kill()
    await kafka.untilFenced(id)
  }

  it('ListOffsets reports the epoch at the log start only where the history reaches down to it', async () => {
    expect(whole).toBe(0)
    expect(await listOffset(kafka.broker(3), TOPIC, 0, EARLIEST_TIMESTAMP)).toEqual({
      errorCode: 0,
      offset: 0,
      leaderEpoch: 0,
    })
    expect(await listOffset(kafka.broker(2), TOPIC, 0, EARLIEST_TIMESTAMP)).toEqual({
      errorCode: 0,
      offset: 0,
      leaderEpoch: -1,
    })
    const invented = await divergingEpoch(kafka.broker(2), TOPIC, 0, 0)
    expect(invented.diverging).toEqual([0, 12])
  })

  it('finds the loss in the batches; Kafka truncates nothing, and leaves the logs different', async () => {
    const server = ['--bootstrap-server', kafka.bootstrapServers]
    const plan = documentOf(await recovery('plan', '--all-offline-partitions', ...server, '--json'))
    const [planned] = plan.partitions
    expect(planned).toMatchObject({ ...PARTITION, designatedLeader: 2, loss: { known: null } })
    expect(planned.loss.perReplica).toContainEqual(expect.objectContaining({ broker: 3, offsets: 2 }))
    expect(planned.evidence.replicas).toContainEqual(
      expect.objectContaining({
        broker: 2,
        logStartOffset: 0,
        epochCoverage: 'whole',
        historyStart: 12,
        epochs: [
          [0, 0],
          [expect.any(Number), 7],
        ],
      }),
    )
    expect(planned.warnings.map(({ code }: { code: string }) => code)).toContain('divergence')

    // A replay would come before the findings that the next test is about.
    const ran = await unclean(...server, '--all-offline-partitions', '--automated-recovery', '--no-salvage', '--json')
    expect(documentOf(ran).outcome).toEqual([expect.objectContaining({ result: 'elected', leader: 2 })])
    await kafka.untilDescribed(TOPIC, '3 in sync under 2', ([view]) => view?.leader === 2 && view.isr.length === 2)
    const under2 = await kafka.consume(TOPIC, 0)
    await kafka.reorder(TOPIC, 0, [3, 2, 1])
    await kafka.elect('preferred', TOPIC, 0)
    await kafka.untilDescribed(TOPIC, '3 to lead', ([view]) => view?.leader === 3)
    const under3 = await kafka.consume(TOPIC, 0)
    const at = (offset: number) => [under2, under3].map((log) => log.find((record) => record.offset === offset)?.value)
    expect([at(6), at(7), at(8), at(9)]).toEqual([
      ['agreed 6', 'agreed 6'],
      ['of 2 and 1 0', 'of 3 alone 0'],
      ['of 2 and 1 1', 'of 3 alone 1'],
      ['of 2 and 1 2', 'of 2 and 1 2'],
    ])
  })

  it('names the replica that differs and the deleted records, until the advised repairs are made', async () => {
    const status = async () =>
      unwrapped((await recovery('status', '--bootstrap-server', kafka.bootstrapServers)).stdout)
    const inSync = () => kafka.untilDescribed(TOPIC, 'all in sync', ([view]) => view?.isr.length === 3)
    await kafka.start(1)
    await inSync()
    expect(await status()).toMatch(/DIFFER: .* deleted-0 on broker 3 \(offsets 7 to 8\)\..* deleted-0 below offset 12/)

    await kafka.broker(3).stop()
    await kafka.untilFenced(3)
    for (const dir of kafka.broker(3).logDirs) rmSync(join(dir, 'deleted-0'), { recursive: true, force: true })
    await kafka.start(3)
    const [view] = await inSync()
    expect(await status()).not.toContain('DIFFER')
    await kafka.deleteRecords(TOPIC, 0, 12, view!.leader)
    expect(await status()).not.toContain('Old records')
  })

  it('knows the loss between two followers that share a record of their only epoch', async () => {
    const topics = ['first-epoch', 'later-epoch']
    await kafka.createTopic('first-epoch', [[1, 2, 3]])
    await kafka.createTopic('later-epoch', [[2, 3, 1]])
    await kafka.reorder('later-epoch', 0, [1, 2, 3])
    await kafka.elect('preferred', 'later-epoch', 0)
    await kafka.untilDescribed('later-epoch', '1 to lead', ([view]) => view?.leader === 1)
    for (const topic of topics) {
      await write(8, 'agreed', topic)
      await kafka.deleteRecords(topic, 0, 5, 1)
    }
    await lose(2)
    for (const topic of topics) await write(2, 'of 3 and 1', topic)
    await lose(3)
    for (const topic of topics) await write(1, 'of 1 alone', topic)
    await lose(1)
    await kafka.start(2, 3)
    for (const topic of topics) {
      await kafka.untilDescribed(topic, 'only 1 offline', ([view]) => view?.offlineReplicas.join() === '1')
      for (const id of [2, 3]) {
        const first = await listOffset(kafka.broker(id), topic, 0, EARLIEST_TIMESTAMP)
        expect(first).toMatchObject({ offset: 0, leaderEpoch: -1 })
      }
    }

    const server = ['--bootstrap-server', kafka.bootstrapServers]
    const plan = documentOf(await recovery('plan', '--all-offline-partitions', ...server, '--json'))
    for (const topic of topics) {
      const planned = plan.partitions.find((one: { topic: string }) => one.topic === topic)
      expect(planned).toMatchObject({ designatedLeader: 3, loss: { perReplica: [{ broker: 2, offsets: 0 }] } })
      expect(planned.warnings.map(({ code }: { code: string }) => code)).not.toContain('divergence')
    }
  })
})

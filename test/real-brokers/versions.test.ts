import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { ACCEPT_ALL, documentOf, ownFolder, recovery } from '../cli/harness.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { startJavaClients } from './harness/java-clients.js'
import { PartitionWriter } from './harness/partition-writer.js'
import { connectTo } from './harness/replica-records.js'
import { startZookeeperCluster } from './harness/zookeeper.js'
import { operatorsOverSsh } from './hosts/reached.js'
import { type Column, type Proven, recordCompatibility } from './versions/compatibility.js'
import { recoverWithClients } from './versions/guided-recovery.js'
import { type KafkaLine, linesToRun } from './versions/lines.js'

// The brokers that people run: each line reads, elects the best log where Kafka would take another, restores the order, saves records and produces them
// again, and shows a failed directory and an emptied leader, all on one cluster. A second cluster has a guided recovery.

const own = ownFolder()
const operator = operatorsOverSsh()
const results = new Map<KafkaLine, Proven>()
afterAll(async () => {
  if (process.env.KAFKA_LINES !== undefined) await recordCompatibility(results)
})

describe.each(linesToRun())('Kafka $version, $mode', (line) => {
  const proven: Record<Column, string> = {
    reading: '',
    election: '',
    salvage: '',
    'failed directory': '',
    'emptied leader': '',
    'guided recovery': '',
  }
  /** A test, and its cell in the table. */
  const proves = (column: Column, title: string, prove: () => Promise<void>) => {
    it(title, async () => {
      proven[column] = '**fails**'
      results.set(line, proven)
      await prove()
      proven[column] = 'yes'
    })
  }
  proves('guided recovery', 'recovers over ssh, and keeps every acknowledged record', () =>
    recoverWithClients(line, operator),
  )
  describe('single commands', () => singleCommands(line, proven, proves))
})

function singleCommands(
  { version, mode, disks }: KafkaLine,
  proven: Record<Column, string>,
  proves: (column: Column, title: string, prove: () => Promise<void>) => void,
): void {
  const assignment = [[3, 1, 2]]
  const others = mode === 'zookeeper' ? [4] : []
  let kafka: TestCluster
  let writer: PartitionWriter
  let server: string[]
  const held = (topic: string, broker: number) => writer.partitions.find((one) => one.topic === topic)?.logs.get(broker)

  const lose = async (broker: number) => {
    await kafka.broker(broker).kill()
    await kafka.untilFenced(broker)
  }

  /** Logs: 3 has 10 records, 2 has 15, 1 has 18 and is down. In ZooKeeper mode broker 4 keeps the controller. */
  beforeAll(async () => {
    const start = mode === 'zookeeper' ? startZookeeperCluster : startCluster
    kafka = await start({ version, brokers: 3 + others.length, logDirsPerBroker: disks })
    server = ['--bootstrap-server', kafka.bootstrapServers]
    // Else it is taken for a new cluster, where empty logs are a doubt, no alarm.
    await kafka.createTopic('__consumer_offsets', [[3]])
    writer = await PartitionWriter.onNew(
      kafka,
      ['lags', 'cut', 'emptied'].map((name) => ({ name, assignment })),
    )
    await writer.write(10, [1, 2, 3])
    await lose(3)
    await writer.untilIsr([1, 2])
    await writer.write(5, [1, 2])
    await lose(2)
    await writer.untilIsr([1])
    await writer.write(3, [1])
    await kafka.broker(1).kill()
    await kafka.start(2, 3)
    await kafka.untilAlive([2, 3, ...others])
    for (const { topic } of writer.partitions) {
      await kafka.untilDescribed(topic, 'without a leader', ([view]) => view?.leader === -1)
    }
  })
  afterAll(async () => {
    await kafka?.dispose()
  })

  proves('reading', 'reads states, logs and epochs', async () => {
    const checked = documentOf(await recovery('check', ...server, '--json'))
    expect(checked.capabilities.mode).toBe(mode)
    expect(checked.permissions.every(({ granted }: { granted: boolean | null }) => granted !== false)).toBe(true)
    const status = documentOf(await recovery('status', ...server, '--json'))
    expect(status.offlinePartitions).toHaveLength(3)
    const [compared] = documentOf(await recovery('replicas', 'lags-0', ...server, '--json')).partitions
    const read = compared.replicas.map((one: Record<string, unknown>) => [
      one.broker,
      one.logEndOffset,
      one.rank,
      one.epochs,
    ])
    expect(read).toEqual([
      [3, 10, 2, [[0, 0]]],
      [1, null, null, null],
      [2, 15, 1, expect.arrayContaining([[0, 0]])],
    ])
  })

  proves('election', 'elects the best log, where Kafka would take another, and restores the order', async () => {
    const file = own.path(`${version}-${mode}.json`)
    const plan = documentOf(await recovery('plan', 'lags-0', '--output', file, ...server, '--json'))
    expect(plan.partitions[0]).toMatchObject({ designatedLeader: 2, kafkaWouldElect: 3, method: 'reorder' })
    const ran = await recovery('elect', '--plan', file, '--yes', ...ACCEPT_ALL, ...server, '--json')
    expect(ran.exit, ran.stderr).toBe(0)
    expect(documentOf(ran).outcome).toEqual([expect.objectContaining({ result: 'elected', leader: 2, attempts: 1 })])
    expect((await kafka.describe('lags'))[0]?.replicas).toEqual(assignment[0])
    expect((await kafka.consume('lags', 0)).map(({ value }) => value)).toEqual(held('lags', 2))
  })

  it('reads and sets the offset of a group, and says where open transactions cannot be read', async () => {
    const clients = await startJavaClients(version)
    onTestFinished(() => clients.stop())
    // It has started since __consumer_offsets was made, and so knows how many partitions that has.
    const coordinator = `127.0.0.1:${kafka.broker(3).port}`
    expect(await clients.ask(`consume ${coordinator} readers lags 10 read_uncommitted`)).toBe('0')
    const connected = await connectTo(kafka)
    onTestFinished(() => connected.close())
    const replicas = [{ topic: 'lags', partition: 0, broker: 2 }]
    const groups = await connected.groupOffsets(replicas, 30_000)
    expect(groups).toMatchObject({ offsets: [{ group: 'readers', topic: 'lags', offset: 10 }], notRead: [] })
    const back = [{ topic: 'lags', partition: 0, offset: 4 }]
    expect(await connected.commitOffsets('readers', back, 30_000)).toMatchObject([{ code: 0 }])
    expect(await clients.ask(`consume ${coordinator} readers lags 1 read_uncommitted`)).toBe('4')
    const { notRead } = await connected.transactions(replicas, 30_000)
    // Logs tell of them since Kafka 2.8 (KIP-664); this cluster has no coordinator of transactions.
    if (version === '2.4.1') expect(notRead.join()).toMatch(/DescribeProducers/)
    else expect(notRead).toEqual([])
  })

  proves('salvage', 'saves what an election cuts, shows it, and produces it again', async () => {
    const folder = own.path(`saved-${version}-${mode}`)
    const options = ['--leader', 'cut-0=3', '--salvage', folder, ...ACCEPT_ALL, '--yes', '--json']
    const elected = await recovery('elect', ...options, ...server)
    expect(elected.exit, elected.stderr).toBe(0)
    expect((await kafka.consume('cut', 0)).map(({ value }) => value)).toEqual(held('cut', 3))
    const { records } = documentOf(await recovery('salvage', 'show', folder, '--json'))
    expect(records.map(({ value }: { value: { text: string } }) => value.text)).toEqual(held('cut', 2)?.slice(10))
    const produced = await recovery('salvage', 'produce', folder, '--yes', '--json', ...server)
    expect(produced.exit, produced.stderr + produced.stdout).toBe(0)
    expect((await kafka.consume('cut', 0)).map(({ value }) => value)).toEqual(held('cut', 2))
  })

  if (disks === 1) proven['failed directory'] = 'one directory only'
  else {
    proves('failed directory', 'shows a failed log directory', async () => {
      const broker = kafka.broker(3)
      const directory = broker.logDirOf('lags', 0)
      await broker.failLogDir(directory)
      const { logDirs } = documentOf(await recovery('status', ...server, '--json'))
      expect(logDirs).toContainEqual(expect.objectContaining({ broker: 3, path: directory, state: 'offline' }))
      await broker.undoFailedLogDir(directory)
    })
  }

  proves('emptied leader', 'shows a leader that came back with an empty log', async () => {
    await kafka.broker(2).kill()
    await kafka.broker(3).kill()
    for (const directory of kafka.broker(1).logDirs) await kafka.broker(1).emptyLogDir(directory)
    await kafka.broker(1).start({ format: true })
    // With directory ids (KRaft from 3.7 on) it may be up for a while before it leads.
    const code = expect.stringMatching(/^emptyLog(MayLead|Leads)$/)
    // Until the controller has noticed that it is back, and the others gone, the cluster tells another state.
    await expect
      .poll(async () => documentOf(await recovery('status', ...server, '--json')).alarms, { timeout: 120_000 })
      .toContainEqual(expect.objectContaining({ code, broker: 1, topic: 'emptied', partition: 0 }))
  })
}

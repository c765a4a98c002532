import { mkdtemp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFailed, onTestFinished, test } from 'vitest'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { bin } from '../../cli/harness.js'
import { startCluster, type TopicToCreate } from '../harness/cluster.js'
import { startJavaClients } from '../harness/java-clients.js'
import { expectInOrder } from '../harness/open-steps.js'
import { Robot } from './robot.js'
import { Site } from './site.js'

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
/** 150 partitions, which a consumer group reads. */
const READ = [...CODECS, 'transactions', 'compacted']
/** It is elected without a copy, to compare the predicted loss with what a consumer then misses. */
const ELECTED = 'elected'
const ALL = [...READ, ELECTED]

function topic(name: string, partitions: number, config = {}): TopicToCreate {
  const assignment = Array.from({ length: partitions }, (_, index) => [0, 1, 2].map((at) => ((index + at) % 3) + 1))
  return { name, assignment, config: { 'min.insync.replicas': '1', ...config } }
}

/** The cleaner may go on after the recovery, and never removes the last record of a key. */
function withoutSuperseded(records: readonly string[]): string[] {
  const kept = new Map<string, string>()
  for (const record of records) {
    const [name = '', offset, key] = record.split(' ')
    kept.set(`${name} ${name.startsWith('compacted') ? key : offset}`, record)
  }
  return [...kept.values()].sort()
}

test('the disk of a last leader that never returns gives the exact loss, and its copy keeps every offset', async () => {
  const java = await startJavaClients('4.4.0', 'MixedWorkload')
  onTestFinished(() => java.stop())
  const kafka = await startCluster({
    version: '4.4.0',
    logDirsPerBroker: 2,
    config: {
      'log.cleaner.enable': 'true',
      'log.cleaner.backoff.ms': '200',
      'log.flush.start.offset.checkpoint.interval.ms': '200',
      'log.initial.task.delay.ms': '0',
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'offsets.topic.replication.factor': '3',
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.replication.factor': '3',
      'transaction.state.log.min.isr': '1',
    },
  })
  onTestFinished(() => kafka.dispose())
  const ask = async (topics: readonly string[], command: string): Promise<string[]> => {
    const servers = kafka.brokers.filter(({ isRunning }) => isRunning).map(({ port }) => `127.0.0.1:${port}`)
    const [outcome, ...results] = (await java.ask(`${servers.join()} ${topics.join()} ${command}`)).split('\t')
    expect(outcome, command).toBe('ok')
    return results
  }
  const writeRound = async (round: number): Promise<void> => {
    for (const codec of CODECS) await ask([codec], `write ${codec} plain round-${round} 20`)
    await ask(['compacted', ELECTED], `write lz4 plain round-${round} 20`)
    await ask(['transactions'], `write zstd abort aborted-${round} 5`)
    await ask(['transactions'], `write gzip commit round-${round} 10`)
  }
  const ends = async (): Promise<Map<string, number>> =>
    new Map((await ask(ALL, 'ends')).map((line) => [line.split(' ')[0]!, Number(line.split(' ')[2])]))

  await kafka.createTopics([
    ...CODECS.map((codec) => topic(codec, 24)),
    topic('transactions', 15),
    topic('compacted', 15, { 'cleanup.policy': 'compact', 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0.01' }),
    topic(ELECTED, 3),
  ])
  await writeRound(1)
  await ask(READ, 'join readers earliest')
  await ask(['snappy'], 'trim 7')
  await kafka.broker(1).stop()
  await writeRound(2)
  const survivingEnds = await ends()
  await kafka.broker(2).stop()
  await writeRound(3)
  // The group's offsets now lie beyond the logs of both survivors.
  await ask(READ, 'join readers none')
  await writeRound(4)
  await ask(['lz4', 'transactions'], 'trim 29')
  const dead = kafka.broker(3)
  const checkpoints = async (kind: string): Promise<string> => {
    const read = dead.logDirs.map((dir) => readFile(join(dir, `${kind}-offset-checkpoint`), 'utf8'))
    return (await Promise.all(read)).join()
  }
  await expect.poll(async () => (await checkpoints('log-start')).match(/ 29$/gm)?.length).toBe(24 + 15)
  await expect.poll(async () => (await checkpoints('cleaner')).match(/^compacted /gm)?.length).toBe(15)
  const [before, trueEnds] = [await ask(ALL, 'read'), await ends()]
  expect(before.filter((record) => record.startsWith('compacted-0 ')).length).toBeLessThan(80)
  const site = new Site(kafka)
  await dead.kill()
  await site.condemn(3, 'readable')
  await kafka.start(1, 2)
  await kafka.untilFenced(3)

  const transcript: string[] = []
  onTestFailed(() => console.log(transcript.join('\n')))
  const home = await mkdtemp(join(kafka.folder, 'home-'))
  const robot = new Robot(site, home, ['--bootstrap-server', kafka.bootstrapServers], (line) => transcript.push(line))
  const predicted = async (): Promise<Map<string, number | null>> => {
    const accept = ['--accept', 'betterMissing,committedLoss,contested,internalTopic']
    const { stdout } = await robot.run('plan', '--all-offline-partitions', ...accept, '--json')
    const planned: { topic: string; partition: number; loss: { known: number | null } }[] =
      JSON.parse(stdout).partitions
    return new Map(
      planned.filter(({ topic }) => ALL.includes(topic)).map((one) => [partitionName(one), one.loss.known]),
    )
  }
  expect(new Set((await predicted()).values())).toEqual(new Set([null]))
  const inspection = join(home, 'broker-3.json')
  await execa(process.execPath, [
    bin('kafka-recovery'),
    'inspect',
    '--log-dir',
    ...dead.logDirs,
    '--output',
    inspection,
  ])
  await robot.succeed('incident', 'import', inspection)
  const loss = await predicted()
  expect(loss).toEqual(new Map([...trueEnds].map(([name, end]) => [name, end - survivingEnds.get(name)!])))
  expect(loss.size).toBe(153)

  const leaders = [0, 1, 2].flatMap((partition) => ['--leader', `${ELECTED}-${partition}=2`])
  await robot.succeed('elect', ...leaders, '--yes', '--accept', 'betterMissing,committedLoss,contested')
  const left = new Set(await ask([ELECTED], 'read'))
  for (const name of [0, 1, 2].map((partition) => `${ELECTED}-${partition}`)) {
    const missed = before.filter((record) => record.startsWith(`${name} `) && !left.has(record))
    expect(missed.length).toBe(loss.get(name))
  }

  site.acceptsCopy = true
  await robot.follow()
  expectInOrder(robot.did, 'declare 3', 'stop 1', 'copy 1', 'start 1', 'elect')
  const original = before.filter((record) => !record.startsWith(ELECTED))
  expect(withoutSuperseded(await ask(READ, 'read'))).toEqual(withoutSuperseded(original))
  // With "none", a committed offset that is missing or out of range fails the consumer.
  const resumed = await ask(READ, 'join readers none')
  expect(resumed.sort()).toEqual(original.filter((record) => record.includes(' round-4/')).sort())
  expect(resumed.length).toBe(135 * 20 + 15 * 10)
  const { totals } = JSON.parse(await robot.succeed('incident', 'show', '--json'))
  // Broker 2 still had the heads that DeleteRecords removed while it was down. They are no loss.
  expect(totals).toMatchObject({ cut: 120, saved: 120, produced: 120, unknown: 0 })
})

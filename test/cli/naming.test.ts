import { writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { leadersNamed, partitionsNamed, savedSelectionOf } from '../../src/cli/tasks/named-partitions.js'
import { ownFolder, simulators } from './harness.js'
import { runInProcess } from './in-process.js'

const folder = ownFolder()
const simulated = simulators()

const CLUSTER = {
  clusterId: 'SIMULATED-names',
  brokers: [{ id: 1, logDirs: ['/data'] }],
  topics: Object.entries({ orders: 3, 'orders-1': 1, 'events-2024-01': 2 }).map(([name, partitionCount]) => ({
    name,
    partitionCount,
  })),
}

function saved(name: string, text: string): string {
  writeFileSync(folder.path(name), text)
  return folder.path(name)
}

async function run(...words: string[]): Promise<{ exit: number; names: string; stderr: string }> {
  const { server } = await simulated(CLUSTER)
  const { exit, stdout, stderr } = await runInProcess([...words, '--json', ...server])
  const { partitions, outcome = partitions } = JSON.parse(stdout)
  const names = outcome.map((entry: { topic: string; partition: number }) => `${entry.topic}:${entry.partition}`)
  return { exit, names: names.join(' '), stderr }
}

const replicas = (...words: string[]): ReturnType<typeof run> => run('kafka-recovery', 'replicas', ...words)

describe('on the command line', () => {
  test.each([
    ['orders', 'orders:0 orders:1 orders:2'],
    ['orders orders-0', 'orders:0 orders:1 orders:2'],
    ['orders:1', 'orders:1'],
    ['orders:0,2,orders-1:0', 'orders:0 orders:2 orders-1:0'],
    ['orders-0, orders-2', 'orders:0 orders:2'],
    ['--topic orders --partition 0,2', 'orders:0 orders:2'],
    ['--topic events-2024-01,orders-1', 'events-2024-01:0 events-2024-01:1 orders-1:0'],
  ])('%s', async (line, names) => {
    expect(await replicas(...line.split(' '))).toEqual({ exit: 0, names, stderr: '' })
  })

  test("KIP-1275's tool takes --topic and --partition", async () => {
    const words = ['--show-replica-info', '--topic', 'orders', '--partition', '2']
    expect(await run('kafka-unclean-recovery', ...words)).toMatchObject({ exit: 0, names: 'orders:2' })
  })

  test('a name that is also a topic stays a partition, with a warning that names both readings', async () => {
    expect(await replicas('orders-1')).toEqual({
      exit: 0,
      names: 'orders:1',
      stderr: expect.stringMatching(/partition 1 of topic orders.*--topic orders-1 for that topic, or orders:1 for/),
    })
    expect(await replicas('events-2024-01')).toEqual({
      exit: 1,
      names: '',
      stderr: expect.stringContaining('Write --topic events-2024-01 for that topic'),
    })
  })

  test('an unknown topic stops the command', async () => {
    await expect(replicas('orders', 'ordres')).rejects.toMatchObject({
      exit: 1,
      message: expect.stringContaining('no topic ordres,'),
    })
  })

  test.each([
    ['orders 0', /'0' can be a partition number or a topic name/],
    ['orders-0,1', /'1' can be a partition number or a topic name/],
    ['orders:0-2', /is a range/],
    ['orders:0 orders-0', /orders-0 is named twice/],
    ['orders:2147483648', /is not a partition or topic/],
    [',', /names no partition/],
    ['orders --partition 0', /goes with exactly one --topic/],
    ['--topic a --partition 0 --topic b --partition 1', /goes with exactly one --topic/],
    ['--topic a:0 --partition 1', /goes with exactly one --topic/],
    ['--topic a --all-offline-partitions', /more than one option/],
    ['- --command-config -', /'-' is given twice/],
  ])('%s is refused', async (line, message) => {
    await expect(replicas(...line.split(' '))).rejects.toMatchObject({
      exit: 2,
      message: expect.stringMatching(message),
    })
  })

  test('--leader, --write-off and the salvage commands take the same spellings', () => {
    expect(leadersNamed(['a:0=2,a-1=3'])).toEqual([
      { topic: 'a', partition: 0, designatedLeader: 2 },
      { topic: 'a', partition: 1, designatedLeader: 3 },
    ])
    expect(() => leadersNamed(['a=2'])).toThrow('is not a TOPIC-PARTITION=BROKER')
    expect(partitionsNamed(['a:0,1', 'b-2'], '--write-off')).toEqual(['a-0', 'a-1', 'b-2'])
    expect(() => partitionsNamed(['a'], '--write-off')).toThrow("'a' is not a TOPIC-PARTITION")
    expect(savedSelectionOf({ topic: ['a-1,b'] })).toEqual({ topic: ['a-1', 'b'] })
    expect(savedSelectionOf({ topic: ['a:0,1'] })).toEqual({ topic: ['a'], partition: [0, 1] })
    expect(() => savedSelectionOf({ topic: ['a:0,b:1'] })).toThrow('goes with one topic')
  })
})

describe('in a file', () => {
  const fromFile = (text: string): ReturnType<typeof run> => replicas('--path-to-json-file', saved('list.txt', text))

  test('pasted describe output chooses the partitions that it lists, and names the lines around it', async () => {
    const text = [
      '$ kafka-topics.sh --describe --topic orders | grep none',
      'orders',
      'Topic: orders\tTopicId: x\tPartitionCount: 3\tReplicationFactor: 1\tConfigs: ',
      '\tTopic: orders\tPartition: 2\tLeader: none\tReplicas: 1\tIsr: ',
    ].join('\n')
    expect(await fromFile(text)).toEqual({
      exit: 0,
      names: 'orders:2',
      stderr: expect.stringMatching(/list\.txt: ignored 2 lines without a partition \(1, 2\)$/),
    })
  })

  test.each([
    '# offline {today}\norders-0  # the first\n\norders:2\norders-0\n',
    '\ufeff"Topic";"Partition"\r\n"orders";"0"\r\n;\r\n"orders";"2"\r\n',
    'replicas,Partition,Topic\n"1,2",0,orders\n,2,orders\n',
    'GROUP  TOPIC   PARTITION  LAG\ng      orders  0          -\ng      orders  2          7\n',
    '```\n\x1b[01;31morders\x1b[m-0\norders 2\n```\n',
  ])('%j', async (text) => {
    expect(await fromFile(text)).toEqual({ exit: 0, names: 'orders:0 orders:2', stderr: '' })
  })

  test('a file may list whole topics', async () => {
    expect((await fromFile('orders\n')).names).toBe('orders:0 orders:1 orders:2')
  })

  test.each([
    ['orders\norders-0\n', 'line 2: whole topics and single partitions are mixed'],
    ['orders,0\norders,\n', 'line 2: whole topics and single partitions are mixed'],
    ['topic,partition\norders,\n', 'line 2: expected a topic name in column 1 and a partition number in column 2'],
    ['topic,partition\norders,1,200\n', 'line 2: expected 2 columns'],
  ])('a title or a damaged row chooses nothing: %j', async (text, message) => {
    await expect(fromFile(text)).rejects.toThrow(message)
  })

  test('the wrong file is refused by line, and is not quoted', async () => {
    const refusal = await fromFile('\nssl.key.password=made-up\n').catch(String)
    expect(refusal).toContain('list.txt: line 2: a word is not a partition or topic')
    expect(refusal).not.toContain('made-up')
    await expect(fromFile('# nothing\n')).rejects.toThrow('names no partition')
  })
})

describe('client properties', () => {
  test('--admin.config is --command-config, also before the command', async () => {
    const path = saved('admin.properties', 'security.protocol=none-such\n')
    await expect(replicas('orders', '--admin.config', path)).rejects.toThrow('admin.properties:1')
    await expect(run('kafka-recovery', '--admin.config', path, 'status')).rejects.toThrow('admin.properties:1')
    await expect(replicas('orders', '--admin.config', path, '--command-config', 'b')).rejects.toThrow('takes one value')
  })

  test('a JAAS file gets a warning that does not quote it', async () => {
    const path = saved('jaas.conf', 'KafkaClient {\n  a.PlainLoginModule required\n  password="made-up\n  rest";\n};\n')
    const { exit, stderr } = await replicas('orders:0', '--command-config', path, '--verbose')
    expect(exit).toBe(0)
    expect(stderr).toContain('jaas.conf is a JAAS file, not client properties, so its login is not used')
    expect(stderr).not.toMatch(/made-up|rest"/)
  })

  test('a profile warns about a path that no later command can read, and refuses stdin', async () => {
    const add = (name: string, path: string): ReturnType<typeof runInProcess> =>
      runInProcess(['kafka-recovery', 'profiles', 'add', name, '--command-config', path])
    expect((await add('piped', '/dev/fd/63')).stderr).toContain('/dev/fd/63 exists only while this command runs')
    expect((await add('kept', saved('kept.properties', ''))).stderr).not.toContain('warning')
    await expect(add('stdin', '-')).rejects.toThrow("--command-config does not take '-'")
  })
})

test.each(['capture -', 'incident export -', 'salvage take --output o --report -'])(
  '%s makes or reads no file named -',
  async (line) => {
    await expect(runInProcess(['kafka-recovery', ...line.split(' ')])).rejects.toThrow("does not take '-'")
  },
)

import { expect, it, onTestFinished } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { mayHideTopics } from '../../../src/kafka/cluster/snapshot.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'

// Topics that a user may not see are missing in the metadata without a word: that there are some, or may be, is said anyway.

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g']
const log = { logDir: '/data/a', logStartOffset: 0, logEndOffset: 10, epochs: [[0, 0]] }

/** `silent`: the brokers that stop answering Metadata in mid-reading, once log directories are asked for. */
async function connectTo(refuse: readonly object[], down: boolean, silent: readonly number[] = []) {
  const asked: string[] = []
  const simulator = await startSimulator(
    checkScenario(
      {
        clusterId: 'SIMULATED-hidden',
        brokers: [1, 2].map((id) => ({ id, state: down && id === 1 ? 'down' : 'up', logDirs: ['/data/a'] })),
        topics: NAMES.map((name) => ({
          name,
          partitions: [{ partition: 0, assignment: [2], leader: 2, isr: [2], logs: { 2: log } }],
        })),
        refuse,
      },
      'test',
    ),
    {
      onRequest({ api }) {
        if (api === 'DescribeLogDirs' && !asked.includes(api))
          for (const broker of silent) simulator.addFault({ broker, api: 'Metadata', closeConnection: true })
        asked.push(api)
      },
    },
  )
  onTestFinished(() => simulator.stop())
  const bootstrapServers = simulator.bootstrapServers.split(',').map((server) => {
    const [host = '', port] = server.split(':')
    return { host, port: Number(port) }
  })
  const cluster = await connectCluster({
    bootstrapServers,
    endpoints: new Map(),
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: 93,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
  })
  onTestFinished(() => cluster.close())
  return { cluster, asked }
}

/** What a snapshot says of hidden topics, and whether more than the usual was asked for it. */
async function saidOf(refuse: readonly object[], { logDirs = true, down = false, silent = [] as number[] } = {}) {
  const { cluster, asked } = await connectTo(refuse, down, silent)
  const { problems, partitions } = await cluster.snapshot({ logDirs, elr: false, configs: false, quorum: false })
  const said = problems.filter(({ code }) => code === 'hiddenTopics').map(({ text }) => text)
  return { said, problems, partitions: partitions.length, metadata: asked.filter((api) => api === 'Metadata').length }
}

const topic = (name?: string) => ({ resource: 'TOPIC', operation: 'DESCRIBE', ...(name === undefined ? {} : { name }) })
const cluster = { resource: 'CLUSTER', operation: 'DESCRIBE' }

it.each([
  ['nothing is hidden', [], {}, []],
  ['nothing is hidden, a broker is down', [], { down: true }, []],
  ['one', [topic('c')], {}, [/^1 topic is hidden: c; how they are is not known \(needs Describe on the topics\)$/]],
  [
    'several, the first of them named',
    NAMES.slice(1).map(topic),
    {},
    [/^6 topics are hidden: b, c, d, e, f, \.\.\.; /],
  ],
  ['all, and with a broker down there may be more', [topic()], { down: true }, [/^at least 7 topics are hidden: a, /]],
  ['all, and no directory tells of them', [topic(), cluster], {}, [/^topics may be hidden; /]],
  ['all, and no directory was asked for', [topic()], { logDirs: false }, [/^topics may be hidden; /]],
] as const)('%s', async (_name, refuse, options, says) => {
  const { said } = await saidOf(refuse, options)
  expect(said).toEqual(says.map((text) => expect.stringMatching(text)))
})

it('costs no request where every broker tells its directories and all their topics are seen', async () => {
  const [open, guarded] = [await saidOf([]), await saidOf([topic('c')])]
  expect(guarded.metadata).toBe(open.metadata + 1)
  expect([open.partitions, guarded.partitions]).toEqual([7, 6])
})

it.each([1, 2])('finds a hidden topic although broker %i stops answering in mid-reading', async (broker) => {
  const { said } = await saidOf([topic('c')], { silent: [broker] })
  expect(said).toEqual([expect.stringMatching(/^1 topic is hidden: c;/)])
})

it.each([
  ['a topic is hidden', [topic('c')], false],
  ['nothing is hidden', [], true],
])('leaves open what is hidden, and blames no permission, if no broker answers and %s', async (_, refuse, down) => {
  const read = await saidOf(refuse, { down, silent: [1, 2] })
  expect(mayHideTopics(read)).toBe(true)
  expect(read.said).toEqual([])
  expect(read.problems.map(({ text }) => text).join()).not.toMatch(/Describe|permission/)
})

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { listLogFiles } from '../../src/disks/log-dir/log-files.js'
import { openLogDirs } from '../../src/disks/log-dir/mounted-log-dir.js'
import { localFiles } from '../../src/hosts/local-files.js'
import { FetchRecords, LOCAL_LOG_REPLICA_ID } from '../../src/kafka/protocol/rpc/fetch.js'
import { sendControl } from '../../src/simulator/control/control-client.js'
import { startControl } from '../../src/simulator/control/control-server.js'
import { ask, log, scenarioOf, start } from './client.js'
import { reassign } from './requests.js'

const epochs = [
  [0, 20],
  [3, 250],
] as const
const partition = (index: number, logDir: string) => ({
  partition: index,
  assignment: [1],
  leader: 1,
  logs: { 1: log(20, 400, epochs, { logDir, highWatermark: 300 }) },
})
const scenario = scenarioOf({ topics: [{ name: 't', partitions: [partition(0, '/data/a'), partition(1, '/data/b')] }] })

function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), 'write-disk-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

test('the disk of a dead broker holds what Fetch gave, and the salvage reader opens it', async () => {
  const simulator = await start(scenario)
  const wanted = { partition: 0, currentLeaderEpoch: -1, fetchOffset: 20n, partitionMaxBytes: 1e6 }
  const { responses } = await ask(simulator, 1, FetchRecords, 12, {
    replicaId: LOCAL_LOG_REPLICA_ID,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1e6,
    topics: [{ topic: 't', partitions: [wanted] }],
  })
  await simulator.apply({ failLogDir: { broker: 1, path: '/data/a' } })
  await simulator.apply({ brokerDown: 1 })
  const into = join(scratch(), 'disk')
  await simulator.writeDisk(1, '/data/a', into)

  const [dir] = await openLogDirs([into])
  expect(dir).toMatchObject({ broker: 1, clusterId: 'SIMULATED-test', warnings: [] })
  expect(dir!.checkpointsOf({ topic: 't', partition: 0 }).logStart).toBe(20)
  expect(readdirSync(into)).not.toContain('t-1')
  const files = await listLogFiles(localFiles, join(into, 't-0'), expect.unreachable)
  expect(files.epochs).toEqual(epochs.map(([epoch, startOffset]) => ({ epoch, startOffset })))
  expect(files.segments).toMatchObject([{ baseOffset: 20 }])
  expect(files.bytes).toBeGreaterThan(380 * 20)
  expect(readFileSync(files.segments[0]!.path).equals(responses[0]!.partitions[0]!.records!)).toBe(true)
  const topicId = simulator.inspect().partition('t', 0)!.topicId
  expect(readFileSync(join(into, 't-0', 'partition.metadata'), 'utf8')).toContain(`topic_id: ${topicId}`)
})

test('mount-dir writes into a new folder only, and reports a mistake in one line', async () => {
  const control = await startControl(await start(scenario), 0)
  onTestFinished(() => control.close())
  const mount = (...values: string[]) =>
    sendControl({ host: '127.0.0.1', port: Number(control.address.split(':')[1]) }, ['mount-dir', ...values])
  const into = scratch()
  expect(await mount('9', '/data/b', into)).toEqual({ error: 'there is no broker 9' })
  expect(await mount('1', '/no', into)).toEqual({ error: 'broker 1 has no log directory /no' })
  expect(await mount('1', '/data/b', 'disk')).toEqual({ error: 'mount-dir: "disk" is not an absolute path' })
  expect(await mount('1', '/data/b', into)).toEqual({ done: true })
  expect(await mount('1', '/data/a', into)).toEqual({ error: `${into} is not empty` })
  expect(readdirSync(into).filter((name) => name.startsWith('t-'))).toEqual(['t-1'])
})

test.each([
  ['a dead broker', { brokerDown: 2 }, { brokerUp: 2 }],
  [
    'a failed directory',
    { failLogDir: { broker: 2, path: '/data/b' } },
    { repairLogDir: { broker: 2, path: '/data/b' } },
  ],
])('%s keeps a log that was moved away, until the broker starts with it', async (_, failure, repair) => {
  const logs = { 1: log(20, 400, epochs), 2: log(20, 400, epochs, { logDir: '/data/b' }) }
  const simulator = await start(
    scenarioOf({
      brokers: [1, 2].map((id) => ({ id, logDirs: ['/data/a', '/data/b'] })),
      topics: [{ name: 't', partitions: [{ partition: 0, assignment: [1, 2], leader: 1, isr: [1, 2], logs }] }],
    }),
  )
  const folders = async (): Promise<string[]> => {
    const into = scratch()
    await simulator.writeDisk(2, '/data/b', into)
    return readdirSync(into).filter((name) => name.startsWith('t-'))
  }
  await simulator.apply(failure)
  expect(await reassign(simulator, 1, 't', 0, [1])).toBe(0)
  expect(await folders()).toEqual(['t-0'])
  await simulator.apply(repair)
  expect(await folders()).toEqual([])
})

import { writeFile } from 'node:fs/promises'
import { expect, onTestFinished, test } from 'vitest'
import { ACCEPT_LOSS, documentOf, ownFolder, recovery } from '../cli/harness.js'
import { startCluster } from './harness/cluster.js'
import { startJavaClients } from './harness/java-clients.js'
import { connectTo } from './harness/replica-records.js'
import { runWithTools } from './harness/tools-in-path.js'

const own = ownFolder()

test('a share group past the elected log skips new records, unless the printed reset is run', async () => {
  const config = {
    'share.coordinator.state.topic.num.partitions': '1',
    // A new member gets its partitions with a later heartbeat.
    'group.share.min.heartbeat.interval.ms': '200',
    'group.share.heartbeat.interval.ms': '200',
  }
  const kafka = await startCluster({ version: '4.4.0', config })
  onTestFinished(() => kafka.dispose())
  const clients = await startJavaClients(kafka.version, 'ShareConsumers')
  onTestFinished(() => clients.stop())
  await kafka.createTopics([
    { name: '__consumer_offsets', assignment: [[3]] },
    { name: '__share_group_state', assignment: [[3]] },
    { name: 'jobs', assignment: [[1, 2]] },
  ])
  const server = `127.0.0.1:${kafka.broker(3).port}`
  const writeFive = (): Promise<number> => kafka.produce('jobs', 0, ['a', 'b', 'c', 'd', 'e'], { acks: -1 })
  const readUpTo = (group: string, last: number): Promise<string> => clients.ask(`${server} ${group} jobs ${last}`)

  await writeFive()
  await readUpTo('behind', 4)
  await kafka.broker(2).kill()
  await kafka.untilFenced(2)
  await writeFive()
  for (const group of ['ignored', 'reset']) await readUpTo(group, 9)
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
  await kafka.start(2)
  await kafka.untilAlive([2, 3])

  const options = ['--consumers', '--json', '--bootstrap-server', server]
  const planned = documentOf(await recovery('plan', 'jobs-0', '--read-only', ...options)).consumers
  const unknown = { offset: null, offsetReason: expect.stringContaining('has a leader'), resetCommand: null }
  expect(planned.shareGroups).toMatchObject(['behind', 'ignored', 'reset'].map((group) => ({ group, ...unknown })))

  const { consumers } = documentOf(await recovery('elect', '--leader', 'jobs-0=2', '--yes', ...ACCEPT_LOSS, ...options))
  expect(consumers).toMatchObject({
    shareReaders: 3,
    shareGroups: ['ignored', 'reset'].map((group) => ({ group, offset: 10, logEndOffset: 5, skips: 5 })),
    notRead: [],
  })

  // New records make the lag positive again, and must not change the position that is read.
  await writeFive()
  await writeFive()
  const cluster = await connectTo(kafka)
  onTestFinished(() => cluster.close())
  const { shareOffsets } = await cluster.groupOffsets([{ topic: 'jobs', partition: 0 }], 30_000)
  expect(shareOffsets.map(({ offset }) => offset)).toEqual([5, 10, 10])

  await writeFile(own.path('reset.sh'), consumers.shareGroups[1].resetCommand)
  const reset = await runWithTools(own.path('.'), own.path('reset.sh'))
  expect(reset.exit, reset.said).toBe(0)
  const from = (first: number): string => `[${Array.from({ length: 15 - first }, (_, n) => first + n).join(', ')}]`
  expect(await readUpTo('ignored', 14)).toBe(from(10))
  expect(await readUpTo('behind', 14)).toBe(from(5))
  const { resetTo } = consumers.shareGroups[1]
  expect(resetTo).toBeLessThanOrEqual(5)
  expect(await readUpTo('reset', 14), reset.said).toBe(from(resetTo))
})

import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { Site } from '../guided/site.js'
import { Operated } from '../guided/stage.js'
import { startCluster } from '../harness/cluster.js'
import { DeleteTopics } from '../harness/rpcs.js'
import { BROKER_USER, operatorsOverSsh } from './reached.js'

const operator = operatorsOverSsh()
const SNAPSHOT_BYTES = 6_000_000

/** Each of these topics adds 64 kB of settings to the metadata. */
function bulkyTopics() {
  const list = Array.from({ length: 2_000 }, (_, index) => `${1_000_000 + index}:1000000`).join()
  const config = { 'leader.replication.throttled.replicas': list, 'follower.replication.throttled.replicas': list }
  return Array.from({ length: 100 }, (_, index) => ({ name: `bulk-${index}`, assignment: [[3]], config }))
}

test('after a blackout, a leftover holds no voter, and damage at the end of a large snapshot is found', async () => {
  const config = { 'metadata.log.max.record.bytes.between.snapshots': String(SNAPSHOT_BYTES) }
  const setup = { brokers: 3, combined: true, metadataInLogDir: false, uid: BROKER_USER, config }
  const kafka = await startCluster({ version: '4.4.0', ...setup })
  onTestFinished(() => kafka.dispose())
  const site = new Site(kafka)
  await site.startAll()
  const [first, second] = [kafka.broker(1), kafka.broker(2)]

  await kafka.createTopic('old', [[1]])
  await kafka.produce('old', 0, ['a', 'b'])
  const failed = first.logDirOf('old', 0)
  await first.failLogDir(failed)
  await second.ask(DeleteTopics, { topicNames: ['old'], timeoutMs: 30_000 })
  await kafka.createTopics(bulkyTopics())
  const folder = join(kafka.folder, 'broker2/metadata/__cluster_metadata-0')
  const largeSnapshot = () =>
    readdirSync(folder)
      .map((name) => join(folder, name))
      .findLast((path) => path.endsWith('.checkpoint') && statSync(path).size > SNAPSHOT_BYTES * 0.9)
  await expect.poll(largeSnapshot).toBeDefined()
  for (const node of kafka.brokers) node.freeze()
  await Promise.all(kafka.brokers.map((node) => node.kill()))
  await first.undoFailedLogDir(failed)

  const robot = await operator(new Operated(site))
  const inspected = async (id: number) => unwrapped((await robot.run('inspect', '--broker', String(id))).stdout)
  expect.soft(await inspected(1)).toMatch(/Kafka will start.*old-0 is left over from a deleted topic/)
  const bytes = readFileSync(largeSnapshot()!)
  writeFileSync(largeSnapshot()!, bytes.fill(0, bytes.length - 50, bytes.length))
  expect.soft(await inspected(2)).toMatch(/NOT KNOWN.*checkpoint is damaged/)

  await Promise.all(kafka.brokers.map((node) => node.launch()))
  await expect.poll(() => second.isRunning, { timeout: 120_000 }).toBe(false)
  await first.untilStarted()
  expect(readdirSync(failed)).not.toContain('old-0')
})

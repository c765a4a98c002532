import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { startCluster, type TestCluster } from './harness/cluster.js'

// Someone frees a full disk by removing the old segments of a stopped broker. That raises its log start, as a deletion does.

/** `unshown` is written in leader epoch 0, of which no broker reports the start. */
const TOPICS = ['follower', 'leader', 'unshown', 'deleted']
const WRITTEN = Array.from({ length: 21 }, (_, n) => `record ${n}`)
const KEPT_FROM = 12
const SEGMENT_MS = 1

ownFolder()
let kafka: TestCluster
afterAll(() => kafka?.dispose())

/** Each record gets a segment of its own. */
async function write(values: readonly string[]): Promise<void> {
  for (const value of values) {
    await Promise.all(TOPICS.map((topic) => kafka.produce(topic, 0, [value], { acks: -1 })))
    await setTimeout(5 * SEGMENT_MS)
  }
}

async function stop(id: number): Promise<void> {
  await kafka.broker(id).stop()
  await kafka.untilFenced(id)
}

function removeOldSegments(id: number, topic: string): void {
  const folder = join(kafka.broker(id).logDirOf(topic, 0), `${topic}-0`)
  for (const file of readdirSync(folder)) if (Number.parseInt(file, 10) < KEPT_FROM) rmSync(join(folder, file))
}

const served = async (topic: string) => (await kafka.consume(topic, 0)).map(({ value }) => value)

test('segments that were removed by hand cost no record, and a deletion is still repeated', async () => {
  kafka = await startCluster({ version: '4.4.0' })
  for (const topic of TOPICS) {
    await kafka.createTopic(topic, [topic === 'unshown' ? [3, 1, 2] : [1, 3, 2]], { 'segment.ms': `${SEGMENT_MS}` })
    if (topic === 'unshown') continue
    await kafka.reorder(topic, 0, [3, 1, 2])
    await kafka.elect('preferred', topic, 0)
    await kafka.untilDescribed(topic, '3 to lead', ([view]) => view?.leader === 3)
  }
  await write(WRITTEN.slice(0, -1))
  await stop(2)
  await write(WRITTEN.slice(-1))
  await kafka.deleteRecords('deleted', 0, KEPT_FROM, 3)
  await stop(1)
  await kafka.broker(3).kill()
  removeOldSegments(2, 'follower')
  removeOldSegments(2, 'unshown')
  removeOldSegments(1, 'leader')
  await kafka.start(1, 2)
  for (const topic of TOPICS)
    await kafka.untilDescribed(topic, 'no leader', ([view]) => view?.leader === -1 && view.offlineReplicas.length === 1)

  const server = ['--bootstrap-server', kafka.bootstrapServers]
  const run = async (...args: string[]) => {
    const ran = await recovery(...args, ...server)
    expect.soft(ran.exit, ran.stdout + ran.stderr).toBe(0)
    return ran
  }
  const accepting = ['--yes', '--accept', 'betterMissing,committedLoss,contested']
  await run('declare', '--broker', '3', '--disks', 'gone')
  await run('elect', '--leader', 'deleted-0=2', ...accepting)
  await run('recover', ...accepting)

  expect.soft(await served('follower')).toEqual(WRITTEN)
  expect.soft(await served('deleted')).toEqual(WRITTEN.slice(KEPT_FROM))
  const { folders } = documentOf(await run('incident', 'show', '--json'))
  for (const topic of ['leader', 'unshown']) {
    const replay = ['--topic', topic, '--include-deleted', '--yes']
    // Only one of the folders has records of the topic.
    for (const folder of folders) await recovery('salvage', 'produce', folder, ...replay, ...server)
    expect.soft(new Set(await served(topic)), topic).toEqual(new Set(WRITTEN))
  }
})

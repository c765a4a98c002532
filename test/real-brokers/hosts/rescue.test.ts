import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { sharedCluster } from '../guided/stage.js'
import { untilReplicaOnline, untilSessionOver } from '../harness/emptied-leader.js'
import { BROKER_USER, operatorsOverSsh } from './reached.js'

const current = sharedCluster({ brokers: 2, logDirsPerBroker: 1, uid: BROKER_USER })
const operator = operatorsOverSsh()
/** A segment for each batch. The test deletes the truncated ones itself, in the place of Kafka's timer. */
const CONFIG = { 'segment.ms': '1', 'message.timestamp.type': 'LogAppendTime', 'file.delete.delay.ms': '3600000' }

test('the segments that a follower has truncated to an emptied leader are linked, saved and replayed', async () => {
  const stage = current()
  const { kafka, auditor } = stage
  const [leader, follower] = [kafka.broker(1), kafka.broker(2)]
  await kafka.createTopics([{ name: 'orders', assignment: [[1, 2]], config: CONFIG }])
  for (const value of ['first', 'second', 'third', 'fourth']) await kafka.produce('orders', 0, [value], { acks: -1 })
  const folder = join(follower.logDirOf('orders', 0), 'orders-0')
  const truncated = () => readdirSync(folder).filter((name) => name.endsWith('.log.deleted'))
  await follower.kill()
  await kafka.untilFenced(2)
  await leader.stop()
  const stoppedAt = Date.now()
  for (const disk of leader.logDirs) await leader.emptyLogDir(disk)
  await follower.start()
  const robot = await operator(stage)
  await robot.run('status')
  await untilSessionOver(stoppedAt)
  await leader.start({ format: true })
  await untilReplicaOnline(kafka, 'orders')
  await kafka.elect('unclean', 'orders', 0)
  await expect.poll(truncated, { timeout: 60_000 }).toHaveLength(3)

  expect((await robot.run('recover', '--step', 'linkSegments', '--yes', '--read-only')).exit).toBe(4)
  const linked = await robot.succeed('recover', '--step', 'linkSegments', '--yes')
  expect(unwrapped(linked)).toContain('Hard-link the truncated segments')
  for (const name of truncated()) rmSync(join(folder, name))

  const said = unwrapped((await robot.run('recover', '--yes', '--accept', 'wiped')).stdout)
  expect(said).toContain('Save the records in the truncated segments')
  // Kafka truncates the segment of offset 0 in place.
  expect(await auditor.committedValues('orders', 0), said).toEqual(['second', 'third', 'fourth'])
})

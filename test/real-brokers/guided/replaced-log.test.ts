import { rename, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { followUpTo } from './robot.js'
import { sharedCluster } from './stage.js'

const current = sharedCluster({ version: '3.6.2', brokers: 1 })

test.each(['intact', 'readable'])(
  'the records of a failed directory that is %s are back, although Kafka has created their log again',
  async (disks) => {
    const stage = current()
    const { kafka } = stage
    const broker = kafka.broker(1)
    const topic = stage.topic(`replaced-${disks}`, [1])
    await kafka.createTopics([topic])
    const [old, added] = [['old 0', 'old 1', 'old 2'], ['new 0']]
    for (const each of [0, 1]) await kafka.produce(topic.name, each, old, { acks: -1 })
    // The first directory has the metadata log, without which the broker does not run.
    const partition = broker.logDirOf(topic.name, 0) === broker.logDirs[0] ? 1 : 0
    const failed = broker.logDirOf(topic.name, partition)
    const folder = join(failed, `${topic.name}-${partition}`)
    const checkpoint = join(folder, 'leader-epoch-checkpoint')

    // A zeroed checkpoint fails the directory while the broker loads it.
    await broker.stop()
    await writeFile(checkpoint, Buffer.alloc((await stat(checkpoint)).size))
    await broker.start()
    await expect.poll(() => kafka.produce(topic.name, partition, added, { acks: -1 })).toBe(0)

    const robot = await stage.robot()
    await robot.succeed('declare', '--broker', '1', '--disks', disks, '--log-dir', failed)
    // Only a disk that is kept needs a fix.
    const next = await followUpTo(robot, ({ kind }) => kind === 'fix' || kind === 'start')
    expect([...robot.did, next?.kind]).toEqual(['inspect 1', 'save 1', 'stop 1', disks === 'intact' ? 'fix' : 'start'])
    if (disks === 'intact') await rename(folder, join(kafka.folder, 'moved-out'))
    await robot.follow()
    expect(stage.transcript.join('\n')).not.toContain('It is not intact')
    const owed = [{ topic: topic.name, partition, values: [...old, ...added] }]
    await stage.expectRecovered(robot, owed, { cut: 3, saved: 3, produced: 3 })
  },
)

import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { type Disk, REMEDIED } from '../../hosts/faults.js'
import { sharedCluster } from '../guided/stage.js'
import { BROKER_USER, kindsDone, operatorsOverSsh } from './reached.js'
import { stoppedWithRecords } from './stopped.js'

function damage(disk: Disk, ...faults: readonly string[]): void {
  for (const name of faults) REMEDIED[name]!.make(disk)
  execFileSync('chown', ['-R', `${BROKER_USER}:${BROKER_USER}`, disk.a, disk.b])
}

describe('the only node is down, and the steps go on from its disks', () => {
  const current = sharedCluster({ brokers: 1, combined: true, uid: BROKER_USER })
  const operator = operatorsOverSsh()

  test.each([
    ['lost+found', 'is not the folder of a partition'],
    ['a zeroed topic id', 'partition.metadata is damaged'],
    ['no partition.metadata', 'partition.metadata is missing'],
    ['a stray', 'holds the records of a replica that Kafka has set aside'],
  ])('with a fresh state folder and %s', async (fault, cause) => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, fault.replace(/\W/g, '_'))
    damage(disk, fault)
    const robot = await operator(stage)
    expect(unwrapped(await robot.succeed('recover', '--yes'))).toContain(cause)
    await expectRecords()
    expect(await kindsDone(robot)).toEqual(['inspect', 'remedy', 'start'])
  })

  test('with a fresh state folder and no meta.properties, whose directory id its metadata log gives', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'no-meta')
    damage(disk, 'no meta.properties')
    const robot = await operator(stage)
    expect(unwrapped(await robot.succeed('recover', '--yes'))).not.toContain('Kafka assigns a new directory id')
    await expectRecords()
  })

  test('with the record of a finished incident', async () => {
    const stage = current()
    const robot = await operator(stage)
    const first = await stoppedWithRecords(stage, 'first')
    await robot.succeed('recover', '--yes')
    const second = await stoppedWithRecords(stage, 'second')
    damage(second.disk, 'lost+found', 'a zeroed topic id')
    await robot.succeed('recover', '--yes')
    await first.expectRecords()
    await second.expectRecords()
    expect((await kindsDone(robot)).slice(-3)).toEqual(['inspect', 'remedy', 'start'])
  })

  test('with the record of an incident that began while it ran', async () => {
    const stage = current()
    const broker = stage.kafka.broker(1)
    const robot = await operator(stage)
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'offline')
    damage(disk, 'a zeroed topic id')
    await broker.start()
    await robot.run('status')
    await broker.kill()
    mkdirSync(join(disk.a, 'lost+found'))
    // No look has shown why the directory failed while the node ran, so the disk may be dying.
    await robot.succeed('recover', '--yes', '--accept', 'repairDisk')
    await expectRecords()
    expect(await kindsDone(robot)).toEqual(['inspect', 'remedy', 'start'])
  })

  test('after a step has stopped it for the repair of an offline directory', async () => {
    const stage = current()
    const robot = await operator(stage)
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'repaired')
    damage(disk, 'a zeroed recovery-point checkpoint')
    await stage.kafka.start(1)
    const { stdout } = await robot.run('recover', '--yes')
    expect(unwrapped(stdout)).toContain('Stop broker 1 for the repair of its disk.')
    await robot.run('recover', '--step', 'stop-1', '--yes', '--accept', 'repairDisk')
    await robot.succeed('recover', '--yes')
    await expectRecords()
    expect(await kindsDone(robot)).toEqual(['inspect', 'stop', 'inspect', 'remedy', 'start'])
  })
})

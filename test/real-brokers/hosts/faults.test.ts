import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { makeHarmless, makeOtherCluster } from '../../hosts/faults.js'
import { sharedCluster } from '../guided/stage.js'
import { until } from '../harness/until.js'
import { hasOfflineDir, inspected, reactionOf } from './fault-cases.js'
import { BROKER_USER, operatorsOverSsh } from './reached.js'
import { stoppedWithRecords } from './stopped.js'

// Each of these faults needs steps of its own. Those that share one sequence of steps are tested by fault-cases.ts.

describe('a broker that does not start', () => {
  const current = sharedCluster({ brokers: 1, uid: BROKER_USER })
  const operator = operatorsOverSsh()

  test('is told from one whose files are only untidy', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'untidy')
    const robot = await operator(stage, true)
    makeHarmless(disk)
    execFileSync('chown', ['-R', `${BROKER_USER}:${BROKER_USER}`, disk.a, disk.b])
    expect((await inspected(robot)).faults).toMatchObject([{ code: 'setAside' }, { code: 'setAside' }])
    expect(await robot.succeed('recover', '--yes')).not.toContain('Remedy')
    await expectRecords()
  })

  test('is told from one whose checkpoints are empty', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'truncated')
    const robot = await operator(stage, true)
    for (const kind of ['replication', 'recovery-point', 'log-start', 'cleaner']) {
      truncateSync(join(disk.b, `${kind}-offset-checkpoint`))
    }
    truncateSync(join(disk.b, disk.log, 'leader-epoch-checkpoint'))
    expect((await inspected(robot)).faults).toMatchObject([{ code: 'noEpochs', reaction: 'starts' }])
    expect(await robot.succeed('recover', '--yes')).toContain('Made 2 changes')
    await expectRecords()
  })

  test('whose controllers are another cluster waits for the old ones', async () => {
    const stage = current()
    const { kafka } = stage
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'orphaned')
    const [robot, withoutControllers] = [await operator(stage, true), await operator(stage)]
    await robot.run('recover')
    const metadata = join(kafka.folder, 'controller', 'metadata')
    await kafka.controller.end('SIGTERM')
    renameSync(metadata, `${metadata}.old`)
    await kafka.controller.launch('format-and-start', ['--cluster-id', 'AAAAAAAAQACAAAAAAAAAqg'])
    await kafka.controller.untilAnswering()
    const log = await kafka.broker(1).log()

    const held = await robot.run('recover', '--yes')
    expect(held.exit).toBe(3)
    expect(unwrapped(held.stdout)).toMatch(/bring the old controllers back .* Do not edit a cluster id/)
    expect(held.stdout).not.toContain('have a leader')
    expect(await kafka.broker(1).log()).toBe(log)
    const remedy = expect.stringMatching(/old controllers\. Do not edit the id/)
    const fault = { code: 'otherCluster', reaction: 'exits', isAutomatic: false, remedy }
    expect((await inspected(robot)).faults).toMatchObject([fault, fault])

    expect(await reactionOf(stage, disk.log)).toBe('exits')
    expect(unwrapped(await withoutControllers.succeed('inspect', '--broker', '1'))).toMatch(
      /last run of broker 1 FAILED\. .*INCONSISTENT_CLUSTER_ID.*old controllers\. Do not edit the id/,
    )

    await kafka.controller.end('SIGTERM')
    rmSync(metadata, { recursive: true })
    renameSync(`${metadata}.old`, metadata)
    await kafka.controller.launch('start')
    await kafka.controller.untilAnswering()
    await robot.succeed('recover', '--yes')
    await expectRecords()
  })

  test('with another cluster id waits for its own meta.properties', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'foreign')
    const robot = await operator(stage, true)
    const [path, own] = [join(disk.b, 'meta.properties'), readFileSync(join(disk.b, 'meta.properties'))]
    makeOtherCluster(disk)
    expect(await reactionOf(stage, disk.log)).toBe('exits')
    expect(await inspected(robot)).toMatchObject({
      faults: [{ code: 'otherCluster' }],
      lastStart: expect.stringContaining('Do not edit'),
    })
    await robot.run('declare', '--broker', '1', '--disks', 'intact')
    expect(JSON.parse((await robot.run('recover', '--yes', '--json')).stdout).stopped).toBe('byHand')
    writeFileSync(path, own)
    await robot.succeed('recover', '--yes')
    await expectRecords()
  })

  test('on a full disk waits for room', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'full')
    const robot = await operator(stage, true)
    const [kept, image, ballast] = [`${disk.b}.kept`, `${disk.b}.image`, join(disk.b, 'ballast')]
    execFileSync('cp', ['-a', disk.b, kept])
    // Log recovery frees some blocks. Root's ballast also fills the reserved ones, so Kafka cannot use what it frees.
    execFileSync('/usr/sbin/mke2fs', ['-q', '-t', 'ext4', '-m', '10', image, '200m'])
    execFileSync('mount', ['-o', 'loop', image, disk.b])
    try {
      rmSync(join(disk.b, 'lost+found'), { recursive: true })
      execFileSync('sh', [
        '-c',
        `cp -a --sparse=always ${kept}/. ${disk.b}; chown -R ${BROKER_USER}:${BROKER_USER} ${disk.b}`,
      ])
      const fill = () => spawnSync('sh', ['-c', `cat /dev/zero >>${ballast}`])
      await stage.kafka.start(1)
      await until('the full directory to go offline', async () => {
        fill()
        return (await hasOfflineDir(stage)) ? { done: undefined } : { seen: 'online' }
      })
      await stage.kafka.broker(1).stop()
      fill()
      expect((await inspected(robot)).faults).toMatchObject([
        { code: 'full', remedy: expect.stringContaining('Delete no segment') },
      ])
      expect(await reactionOf(stage, disk.log)).toBe('exits')
      expect((await inspected(robot)).lastStart).toMatch(/No space left on device|InternalError/)
      expect(JSON.parse((await robot.run('recover', '--yes', '--json')).stdout).stopped).toBe('byHand')
      rmSync(ballast)
      await robot.succeed('recover', '--yes')
      await expectRecords()
    } finally {
      await stage.kafka.broker(1).stop()
      execFileSync('umount', [disk.b])
      rmSync(kept, { recursive: true })
      rmSync(image)
    }
    await stage.kafka.start(1)
  })
})

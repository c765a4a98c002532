import { execFileSync } from 'node:child_process'
import { closeSync, mkdirSync, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { REMEDIED } from '../../hosts/faults.js'
import { sharedCluster } from '../guided/stage.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { tear } from '../harness/torn-segment.js'
import { BROKER_USER, kindsDone, operatorsOverSsh } from './reached.js'
import { stoppedWithRecords } from './stopped.js'

const ALL = [1, 2, 3]
/** Without unsavedDisk: no disk may be given up. */
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic'

describe('with ssh to the hosts, no question about a disk is asked', () => {
  const current = sharedCluster({ brokers: 3, uid: BROKER_USER, config: BUSY_LOGS })
  const operator = operatorsOverSsh()

  test('a start that exits gives its cause, and the next run remedies every fault', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'faulty')
    const robot = await operator(stage, true)
    await robot.run('recover')
    mkdirSync(join(disk.b, 'lost+found'))
    const failed = await robot.run('recover', '--yes')
    expect(unwrapped(failed.stdout)).toMatch(/Broker 1 has exited\. Its log says: .*lost\+found/)
    const faults = [
      'a zeroed log-start checkpoint',
      'a zeroed epoch checkpoint',
      'a zeroed topic id',
      'no meta.properties',
      'a zeroed quorum state',
    ]
    for (const name of faults) REMEDIED[name]!.make(disk)
    execFileSync('chown', ['-R', '0:0', disk.b])
    // With its only topic id and its epochs damaged too, nothing proves whose directory it is, or where the log starts.
    expect((await robot.run('recover', '--yes')).stdout).toContain('--accept unprovenRemedy')
    await robot.succeed('recover', '--yes', '--accept', 'unprovenRemedy,deletedRecords')
    await expectRecords()
    expect([...new Set(await kindsDone(robot))]).toEqual(['inspect', 'remedy', 'start'])
  })

  test('the last leader has lost its tail: every acknowledged record keeps its offset', async () => {
    const stage = current()
    const { kafka, site } = stage
    const load = await stage.load('power-loss', [ALL, ALL], 2)
    await kafka.broker(3).stop()
    await load.untilFlowing(200)
    await site.kill(1, 2)
    await site.start(3)
    for (const { partition, lastKnownElr } of await kafka.describe('power-loss')) {
      tear(kafka.broker(lastKnownElr?.[0] ?? 0), {
        topic: 'power-loss',
        partition,
        share: 0.6,
        isIndexed: partition === 1,
      })
    }
    const robot = await operator(stage)
    await robot.succeed('recover', '--yes', '--accept', RISKS)
    expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0, unprocessed: 0, moved: 0 })
    expect(await kindsDone(robot)).not.toContain('declare')
  })

  test('a bad sector early in the large segment of the last leader costs no record', async () => {
    const stage = current()
    const { kafka, site } = stage
    await kafka.createTopic('bad-sector', [[1, 3]], { 'segment.ms': '3600000' })
    const values = Array.from({ length: 500 }, () => 'x'.repeat(1000))
    for (let batch = 0; batch < 80; batch += 1) await kafka.produce('bad-sector', 0, values, { acks: -1 })
    await kafka.broker(3).stop()
    await kafka.produce('bad-sector', 0, ['only on the last leader'], { acks: -1 })
    await site.kill(1)
    const segment = openSync(
      join(kafka.broker(1).logDirOf('bad-sector', 0), 'bad-sector-0', `${'0'.repeat(20)}.log`),
      'r+',
    )
    writeSync(segment, Buffer.alloc(4096), 0, 4096, 4096 * 1000)
    closeSync(segment)
    await site.start(3)
    const robot = await operator(stage)
    await robot.succeed('recover', '--yes', '--accept', RISKS)
    expect((await kafka.consume('bad-sector', 0)).length).toBe(40_001)
    expect(await kindsDone(robot)).not.toContain('fix')
  })

  test("after someone else's unclean election, what the old leader's start truncates is saved and replayed", async () => {
    const stage = current()
    const { kafka, site } = stage
    const load = await stage.load('passed-over', [ALL, ALL], 1)
    await Promise.all([2, 3].map((id) => kafka.broker(id).stop()))
    await load.untilFlowing(100)
    await site.kill(1)
    await kafka.start(2, 3)
    for (const { name, assignment } of load.topics)
      for (const partition of assignment.keys()) await kafka.elect('unclean', name, partition)
    await kafka.elect('unclean', '__consumer_offsets', 0)
    await kafka.untilDescribed('passed-over', 'to have leaders', (all) => all.every(({ leader }) => leader > 1))
    await load.untilFlowing(50)
    const robot = await operator(stage)
    await robot.succeed('recover', '--yes', '--accept', RISKS)
    expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
    expect(JSON.parse(await robot.succeed('incident', 'show', '--json')).totals.produced).toBeGreaterThanOrEqual(200)
    expect(await kindsDone(robot)).not.toContain('declare')
  })
})

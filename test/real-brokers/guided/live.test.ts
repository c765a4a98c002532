import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { chunks } from '../../../src/lib/groups.js'
import { unwrapped } from '../../cli/played.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { FLAWLESS } from '../harness/ledger.js'
import type { LiveLoad } from '../harness/live-load.js'
import { tear } from '../harness/torn-segment.js'
import { saveProfile } from './host-commands.js'
import type { Robot } from './robot.js'
import { type Stage, sharedCluster } from './stage.js'
import { expectTrueSummary } from './summary.js'

// A Java producer and a consumer group run through each incident, and their ledger judges it.

const ALL = [1, 2, 3]
/** Enough for any advice to be followed, so that the ledger judges it and no refusal does. */
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic,unsavedDisk,unreadLog'

/** Broker 1 leads partition 0, and broker 2 partition 1. */
function loaded(stage: Stage, name: string, minIsr: number): Promise<LiveLoad> {
  return stage.load(name, [ALL, [2, 1, 3]], minIsr)
}

/** Broker 3 stops and falls behind, brokers 1 and 2 are killed together, and broker 3 returns. */
async function twoKilledTogether(stage: Stage, topic: string, lastMoment = async () => {}): Promise<LiveLoad> {
  const load = await loaded(stage, topic, 2)
  await stage.kafka.broker(3).stop()
  await load.untilFlowing(200)
  await lastMoment()
  await stage.site.kill(1, 2)
  await stage.site.start(3)
  return load
}

/** Gives brokers 1 and 2 each uncommitted records that the other lacks. A simultaneous kill leaves them only by chance. */
async function crossTails({ kafka }: Stage, topic: string): Promise<void> {
  const writeTail = async (partition: number): Promise<void> => {
    // A fetch that is under way takes the first batch along.
    for (const n of [1, 2, 3]) await kafka.produce(topic, partition, [`tail ${n}`])
  }
  kafka.broker(2).freeze()
  await writeTail(0)
  await kafka.broker(1).kill()
  kafka.broker(2).thaw()
  await writeTail(1)
}

/** An operator whose profile stops and starts the brokers. `commands` lists each call. */
async function operator(stage: Stage): Promise<{ readonly robot: Robot; readonly commands: string[] }> {
  const robot = await stage.robot(['--profile', 'site'])
  const commands: string[] = []
  await saveProfile(robot.home, 'site', stage.kafka.bootstrapServers, {
    stop(id) {
      commands.push(`stop ${id}`)
      return stage.kafka.broker(id).stop()
    },
    // Like a service manager, it returns before the broker is up.
    start(id) {
      commands.push(`start ${id}`)
      return stage.kafka.broker(id).launch()
    },
  })
  return { robot, commands }
}

/** Every acknowledged record is there once and was processed, and the summary says so. */
async function expectNothingLost(robot: Robot, load: LiveLoad, isAllRead = false): Promise<void> {
  const verdict = await load.finish()
  expect(verdict.unprocessed).toBe(0)
  await expectTrueSummary(robot, verdict, isAllRead)
}

function pathsOf(stage: Stage, id: number): string[] {
  return stage.kafka.broker(id).logDirs.flatMap((path) => ['--log-dir', path])
}

describe('under a producer and a consumer group', () => {
  const current = sharedCluster({ brokers: 3, config: BUSY_LOGS })

  test('two brokers are killed together and their disks can be read: every record keeps its offset', async () => {
    const stage = current()
    const load = await twoKilledTogether(stage, 'killed-together', () => crossTails(stage, 'killed-together'))
    const { robot, commands } = await operator(stage)
    for (const id of [1, 2])
      await robot.succeed('declare', '--broker', `${id}`, '--disks', 'intact', ...pathsOf(stage, id))
    await robot.succeed('recover', '--yes', '--accept', RISKS)
    expect(await load.finish()).toEqual(FLAWLESS)
    await expectTrueSummary(robot, FLAWLESS, true)
    expect(commands.toSorted()).toEqual(['start 1', 'start 2'])
  })

  test('the last leader has lost its tail and no disk can be read: no acknowledged record is lost', async () => {
    const stage = current()
    const load = await twoKilledTogether(stage, 'power-loss')
    for (const { partition, lastKnownElr } of await stage.kafka.describe('power-loss')) {
      tear(stage.kafka.broker(lastKnownElr?.[0] ?? 0), { topic: 'power-loss', partition, share: 0.6 })
    }
    const { robot, commands } = await operator(stage)
    for (const id of [1, 2]) await robot.succeed('declare', '--broker', `${id}`, '--disks', 'intact')
    await robot.succeed('recover', '--yes', '--accept', RISKS)
    await expectNothingLost(robot, load)
    expect(commands.toSorted()).toEqual(['start 1', 'start 2'])
  })

  test('a rolling restart is no incident', async () => {
    const stage = current()
    const load = await loaded(stage, 'rolled', 2)
    const { robot } = await operator(stage)
    const stepsLeft = async () => JSON.parse(await robot.succeed('status', '--json')).steps.length
    for (const id of ALL) {
      await stage.kafka.broker(id).stop()
      await expect.poll(stepsLeft).toBeGreaterThan(0)
      await Promise.all([stage.site.start(id), stepsLeft()])
      await stage.kafka.untilDescribed('rolled', 'to be in sync', (all) => all.every(({ isr }) => isr.length === 3))
    }
    await expect.poll(stepsLeft, { timeout: 60_000 }).toBe(0)
    expect(await robot.run('incident', 'show')).toMatchObject({
      exit: 1,
      stderr: expect.stringContaining('no incident'),
    })
    expect(await load.finish()).toMatchObject({ missing: 0, moved: 0, duplicated: 0 })
  })

  test('topics that are unwritten, deleted, created again or grown during the outage raise no alarm', async () => {
    const stage = current()
    const { kafka, site, auditor } = stage
    const [unwritten, again, grown] = ['unwritten', 'again', 'grown'].map((name) => stage.topic(name, ALL))
    await kafka.createTopics([unwritten!, again!, grown!, { name: 'deleted', assignment: [ALL] }])
    for (const name of ['again', 'grown', 'deleted']) await kafka.produce(name, 0, ['old'], { acks: -1 })
    const load = await twoKilledTogether(stage, 'changed')
    const { robot } = await operator(stage)
    await robot.succeed('status')
    for (const name of ['again', 'deleted']) await auditor.deleteTopic(name)
    await auditor.createTopic('again', [3, 1, 2])
    await auditor.growTopic('grown', 3, [3, 1, 2])
    await site.kafka.produce('again', 0, ['new'])

    for (const id of [1, 2])
      await robot.succeed('declare', '--broker', `${id}`, '--disks', 'intact', ...pathsOf(stage, id))
    const said = unwrapped(await robot.succeed('recover', '--yes', '--accept', RISKS))
    expect(said).not.toMatch(/not intact|Unknown|ALL|left out\?/)
    await expectNothingLost(robot, load, true)
  })

  test('an emptied last leader costs the partitions that no one wrote to nothing but a note', async () => {
    const stage = current()
    const { kafka, site } = stage
    await kafka.createTopics([stage.topic('unused', [1, 2])])
    await kafka.broker(2).stop()
    await site.kill(1)
    await site.empty(1, kafka.broker(1).logDirs)
    await kafka.broker(1).formatMissingDirs()
    await site.start(2)
    const { robot } = await operator(stage)
    await robot.succeed('declare', '--broker', '1', '--disks', 'emptied')
    const { dryRun } = JSON.parse(await robot.succeed('recover', '--dry-run', '--json'))
    expect(dryRun.lostEntirely).toEqual([])
    await robot.succeed('recover', '--yes', '--accept', 'internalTopic')
    const { totals } = JSON.parse(await robot.succeed('incident', 'show', '--json'))
    expect(totals).toMatchObject({ cut: 0, lostEntirely: [] })
  })

  test('the keys of a compacted topic end with their newest values, although a producer races the replay', async () => {
    const stage = current()
    const { kafka, site } = stage
    const topic = stage.topic('table', [1, 2], { 'cleanup.policy': 'compact' })
    await kafka.createTopics([topic])
    const newest = new Map<string, string>()
    const write = async (keys: readonly number[], value: string): Promise<void> => {
      const records = keys.map((key) => `${key}=${value}`)
      await kafka.produce('table', 0, records, { acks: -1, isKeyed: true })
      for (const key of keys) newest.set(`${key}`, `${key}=${value}`)
    }
    const keys = Array.from({ length: 60_000 }, (_, key) => key)
    await write([0], 'first')
    await kafka.broker(2).stop()
    for (const some of chunks(keys, 10_000)) await write(some, 'saved')
    await site.kill(1)
    await site.condemn(1, 'readable')
    await site.start(2)
    const { robot } = await operator(stage)
    await robot.follow(({ kind }) => kind === 'produce')

    // Each key is written once at most, so no later write hides a value that was overwritten.
    let isReplayed = false
    const replay = robot.succeed('recover', '--yes').finally(() => {
      isReplayed = true
    })
    for (let key = keys.length - 1; !isReplayed && key > 0; key--) await write([key], 'newer')
    await replay
    const log = (await kafka.consume('table', 0)).map(({ value }) => value)
    const isSaved = (value: string): boolean => value.endsWith('=saved')
    const duringReplay = log.slice(log.findIndex(isSaved), log.findLastIndex(isSaved))
    expect(duringReplay.every(isSaved), 'the producer wrote nothing during the replay').toBe(false)
    const table = new Map(log.map((value) => [value.split('=')[0], value]))
    expect([...newest].filter(([key, value]) => table.get(key) !== value)).toEqual([])
  })

  test('the records of a dead leader are replayed as previewed, while the logs grow', async () => {
    const stage = current()
    const { kafka, site } = stage
    const load = await loaded(stage, 'replayed', 1)
    await Promise.all([2, 3].map((id) => kafka.broker(id).stop()))
    await load.untilFlowing(100)
    await site.kill(1)
    await site.condemn(1, 'readable')
    await site.start(2)
    const { robot, commands } = await operator(stage)
    await robot.succeed('declare', '--broker', '3', '--disks', 'intact')
    await robot.succeed('declare', '--broker', '1', '--disks', 'readable', ...pathsOf(stage, 1))
    // It stops at the offer of a copy, which the robot declines.
    await robot.run('recover', '--yes', '--accept', RISKS)
    const seen: string[] = []
    await robot.follow(({ id, kind }) => {
      seen.push(id)
      return kind === 'produce'
    })
    expect(seen.filter((id) => /^wait-\d/.test(id))).toEqual([])

    await load.untilFlowing()
    const salvages = join(robot.home, 'salvages')
    const folders = readdirSync(salvages).map((name) => join(salvages, name))
    // The count stays the same only once retention has passed all saved offsets of the expiring topic.
    const { partitions } = JSON.parse(await robot.succeed('incident', 'show', '--json'))
    const truncated = partitions.find(({ topic }: { topic: string }) => topic === 'replayed-expiring')?.cut ?? 0
    const offsets = async () => (await kafka.consume('replayed-expiring', 0)).map(({ offset }) => offset)
    let savedEnd: number | undefined
    const isPassed = async () => {
      const kept = await offsets()
      if (kept.length === 0) return false
      savedEnd ??= Math.max(...kept) + Number(truncated)
      return Math.min(...kept) > savedEnd
    }
    await expect.poll(isPassed, { timeout: 120_000, interval: 500 }).toBe(true)
    const preview = await robot.succeed('salvage', 'produce', ...folders, '--dry-run')
    const records = Number(/(\d+) records of \d partitions will be replayed/.exec(preview)?.[1])
    const said = unwrapped(await robot.succeed('recover', '--yes'))
    expect(said).toMatch(
      new RegExp(`${records} records of \\d partitions will be replayed .* Done: Replayed ${records} records`),
    )
    expect(said).not.toMatch(/Wait for|Not done|has changed/)

    expect(records).toBeGreaterThanOrEqual(200)
    await expectNothingLost(robot, load)
    expect(commands).toEqual(['start 3'])
  })
})

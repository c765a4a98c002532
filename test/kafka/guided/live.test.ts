import { readdirSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { FLAWLESS } from '../harness/ledger.js'
import { type LiveLoad, REPLICATED_OFFSETS, startLoad } from '../harness/live-load.js'
import { saveProfile } from './host-commands.js'
import type { Robot } from './robot.js'
import { type Stage, sharedCluster } from './stage.js'

// A Java producer and a consumer group run through each incident, and their ledger judges it.

const ALL = [1, 2, 3]
/** Enough for any advice to be followed, so that the ledger judges it and no refusal does. */
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic,unsavedDisk'

/** Broker 1 leads partition 0, and broker 2 partition 1. */
async function loaded(stage: Stage, name: string, minIsr: number): Promise<LiveLoad> {
  const topic = { ...stage.topic(name, ALL, { 'min.insync.replicas': String(minIsr) }), assignment: [ALL, [2, 1, 3]] }
  await stage.kafka.createTopics([topic])
  return startLoad(stage.kafka, [topic])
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

/**
 * Every acknowledged record is there once, and only replayed ones have moved. A replay that comes before the producer
 * has resumed puts records back at their old offsets.
 */
async function expectNothingLost(robot: Robot, load: LiveLoad): Promise<void> {
  const { totals } = JSON.parse(await robot.succeed('incident', 'show', '--json'))
  const verdict = await load.finish()
  expect(verdict).toMatchObject({ missing: 0, duplicated: 0, unprocessed: 0 })
  expect(verdict.moved).toBeLessThanOrEqual(totals.produced)
}

function pathsOf(stage: Stage, id: number): string[] {
  return stage.kafka.broker(id).logDirs.flatMap((path) => ['--log-dir', path])
}

describe('under a producer and a consumer group', () => {
  const current = sharedCluster({ brokers: 3, config: { ...REPLICATED_OFFSETS, 'broker.session.timeout.ms': '5000' } })

  test('two brokers are killed together and their disks can be read: every record keeps its offset', async () => {
    const stage = current()
    const load = await twoKilledTogether(stage, 'killed-together', () => crossTails(stage, 'killed-together'))
    const { robot, commands } = await operator(stage)
    for (const id of [1, 2])
      await robot.succeed('declare', '--broker', `${id}`, '--disks', 'intact', ...pathsOf(stage, id))
    await robot.succeed('recover', '--yes', '--accept', RISKS)
    expect(await load.finish()).toEqual(FLAWLESS)
    expect(commands.toSorted()).toEqual(['start 1', 'start 2'])
  })

  test('the last leader has lost its tail and no disk can be read: no acknowledged record is lost', async () => {
    const stage = current()
    const load = await twoKilledTogether(stage, 'power-loss')
    for (const { partition, lastKnownElr } of await stage.kafka.describe('power-loss')) {
      const dir = stage.kafka.broker(lastKnownElr?.[0] ?? 0).logDirOf('power-loss', partition)
      const segment = join(dir, `power-loss-${partition}`, '00000000000000000000.log')
      truncateSync(segment, Math.floor(statSync(segment).size * 0.6))
    }
    const { robot, commands } = await operator(stage)
    for (const id of [1, 2]) await robot.succeed('declare', '--broker', `${id}`, '--disks', 'intact')
    await robot.succeed('recover', '--yes', '--accept', RISKS)
    await expectNothingLost(robot, load)
    expect(commands.toSorted()).toEqual(['start 1', 'start 2'])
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
    const preview = await robot.succeed('salvage', 'produce', ...folders, '--dry-run')
    const records = Number(/their own topics: (\d+) records of 2 partitions/.exec(preview)?.[1])
    const said = unwrapped(await robot.succeed('recover', '--yes'))
    expect(said).toMatch(new RegExp(`their own topics: ${records} records .* Done: Replayed ${records} records`))
    expect(said).not.toMatch(/Wait for|Not done|has changed/)

    expect(records).toBeGreaterThanOrEqual(200)
    await expectNothingLost(robot, load)
    expect(commands).toEqual(['start 3'])
  })
})

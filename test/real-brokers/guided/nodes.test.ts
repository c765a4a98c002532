import { describe, expect, test, vi } from 'vitest'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import type { LiveLoad } from '../harness/live-load.js'
import { until } from '../harness/until.js'
import { saveProfile } from './host-commands.js'
import { followUpTo, untilNext } from './robot.js'
import { type Stage, sharedCluster } from './stage.js'

// In both incidents broker 3 is down with all acknowledged records, and broker 1, the last leader, has lost its disks.
// Broker 3 stays in the ELR until it registers, so Kafka elects the emptied broker exactly if that runs when 3 starts.

/** A consumer that cannot commit for a while may process records twice. */
const NOTHING_LOST = { missing: 0, moved: 0, duplicated: 0, outOfOrder: 0, unprocessed: 0 }

async function bothKilled(stage: Stage, name: string): Promise<LiveLoad> {
  const { kafka, site } = stage
  const replicas = [1, 3]
  const load = await stage.load(name, [replicas, replicas], 2)
  await site.kill(3)
  await kafka.broker(1).kill()
  await site.empty(1, kafka.broker(1).logDirs)
  return load
}

async function returnsEmptied({ kafka, site }: Stage, topic: string): Promise<void> {
  await site.start(1)
  await kafka.untilDescribed(topic, 'broker 1 to be the last known leader', (views) =>
    views.every(({ leader, elr, lastKnownElr }) => leader < 0 && elr?.join() === '3' && lastKnownElr?.join() === '1'),
  )
}

describe('three combined nodes', () => {
  const current = sharedCluster({ brokers: 3, combined: true, config: BUSY_LOGS })

  test('the quorum is brought back, and kept through a protective stop', async () => {
    const stage = current()
    const { kafka, site } = stage
    vi.stubEnv('KAFKA_RECOVERY_HOLD_MS', '2000')
    const load = await bothKilled(stage, 'combined')
    const robot = await stage.robot(['--profile', 'site'])
    const commands: string[] = []
    const note = (name: string) => async (id: number) => void commands.push(`${name} ${id}`)
    await saveProfile(robot.home, 'site', kafka.bootstrapServers, { stop: note('stop'), start: note('start') })
    /** With the settings that the steps name. */
    const asController = (isFormatted: boolean) =>
      kafka.broker(1).launchWith((own) => ({
        'process.roles': 'controller',
        listeners: own.listeners!.split(',').find((listener) => listener.startsWith('CONTROLLER:'))!,
        ...(isFormatted ? {} : { 'log.dirs': own['metadata.log.dir']! }),
      }))

    const restore = await untilNext(robot, 'the quorum to be missed', ({ kind }) => kind === 'restoreQuorum')
    expect(restore.controllerOnly).toEqual([1])
    expect(restore.reason).toContain('Do not restart broker 2')
    expect(await kafka.describe('combined')).toMatchObject([{ leader: 1 }, { leader: 1 }])
    const withBothRoles = await asController(false)
    await untilNext(robot, 'both brokers to be fenced', ({ id }) => id === 'declare-1')

    // Someone starts broker 1, although no step has asked for it.
    await withBothRoles()
    await returnsEmptied(stage, 'combined')
    const stop = await followUpTo(robot, ({ kind }) => kind === 'stop')
    expect(stop).toMatchObject({ broker: 1, accept: ['endQuorum'], controllerOnly: [1] })
    expect(JSON.parse((await robot.run('recover', '--yes', '--json', '--time-limit-ms', '1')).stdout).stopped).toBe(
      'decision',
    )

    await kafka.broker(1).stop()
    const restoreRoles = await asController(true)
    await untilNext(robot, 'node 1 to vote again', ({ kind }) => kind !== 'restoreQuorum' && kind !== 'stop')
    const start = await followUpTo(robot, ({ kind, broker }) => kind === 'start' && broker === 1)
    expect(start).toMatchObject({ restoreRoles: true, accept: [] })
    expect(JSON.parse((await robot.run('recover', '--yes', '--json', '--time-limit-ms', '1')).stdout).stopped).toBe(
      'byHand',
    )
    await restoreRoles()
    await site.start(1)
    await robot.follow()
    expect(await load.finish()).toMatchObject(NOTHING_LOST)
    expect(commands).toEqual([])
  })
})

describe('brokers under a supervisor', () => {
  const current = sharedCluster({ brokers: 3, config: BUSY_LOGS })

  test('no broker is started while the emptied one boots again', async () => {
    const stage = current()
    const { kafka } = stage
    const load = await bothKilled(stage, 'supervised')
    await returnsEmptied(stage, 'supervised')
    const robot = await stage.robot(['--profile', 'site'])
    const commands: string[] = []
    await saveProfile(robot.home, 'site', kafka.bootstrapServers, {
      async stop(id) {
        commands.push(`stop ${id}`)
        await kafka.broker(id).stop()
      },
      start(id) {
        commands.push(`start ${id}`)
        return kafka.broker(id).launch()
      },
    })
    await robot.succeed('declare', '--broker', '1', '--disks', 'emptied')
    await robot.succeed('declare', '--broker', '3', '--disks', 'intact')

    // The wait outlasts any boot, so the supervisor's start always comes first.
    vi.stubEnv('KAFKA_RECOVERY_HOLD_MS', '600000')
    const first = robot.run('recover', '--yes')
    await untilNext(robot, 'the stop to be seen', ({ id }) => id === 'hold-1')
    await until('broker 1 to exit', () => (kafka.broker(1).isRunning ? { seen: 'running' } : { done: undefined }))
    await kafka.broker(1).launch()
    expect((await first).stdout.replace(/\s+/g, ' ')).toContain('a supervisor is restarting it')
    expect(commands).toEqual(['stop 1'])

    vi.stubEnv('KAFKA_RECOVERY_HOLD_MS', '2000')
    await robot.succeed('recover', '--yes', '--accept', 'supervised,betterMissing,unreadLog')
    expect(await load.finish()).toMatchObject(NOTHING_LOST)
    expect(commands).toEqual(['stop 1', 'stop 1', 'start 3', 'start 1'])
  })
})

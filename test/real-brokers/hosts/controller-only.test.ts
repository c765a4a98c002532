import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { followUpTo, untilNext } from '../guided/robot.js'
import { sharedCluster } from '../guided/stage.js'
import { BROKER_USER, kindsDone, operatorsOverSsh } from './reached.js'

describe('three combined nodes without a quorum', () => {
  const config = { 'broker.session.timeout.ms': '5000' }
  const current = sharedCluster({ brokers: 3, combined: true, uid: BROKER_USER, config })
  const operator = operatorsOverSsh()

  test('a node is looked at, remedied and saved from while it runs as a controller only', async () => {
    const stage = current()
    const { kafka, site } = stage
    const [topic, node] = ['passed-over', kafka.broker(1)]
    const values: string[] = []
    const write = async (label: string): Promise<void> => {
      const written = Array.from({ length: 20 }, (_, index) => `${label}-${index}`)
      for (const partition of [0, 1]) await kafka.produce(topic, partition, written, { acks: -1 })
      values.push(...written)
    }
    await kafka.createTopics([stage.topic(topic, [1, 3])])
    await write('both')
    await kafka.broker(3).stop()
    await write('only-1')
    await node.kill()
    await kafka.start(3)
    await kafka.untilDescribed(topic, 'to be offline', (all) => all.every(({ leader }) => leader < 0))
    for (const partition of [0, 1]) await kafka.elect('unclean', topic, partition)
    await write('only-3')
    await kafka.broker(3).kill()
    mkdirSync(join(node.logDirs[1]!, 'lost+found'))

    const robot = await operator(stage)
    await untilNext(robot, 'the hosts to be read', ({ kind }) => kind === 'inspect')
    const restore = await followUpTo(robot, ({ kind }) => kind === 'restoreQuorum')
    expect(restore?.controllerOnly).toEqual([3])
    // Node 2 runs with the best metadata log, so the operator may as well start the other voter.
    const restoreRoles = await node.launchWith((own) => ({
      'process.roles': 'controller',
      listeners: own.listeners!.split(',').find((listener) => listener.startsWith('CONTROLLER:'))!,
    }))
    await untilNext(robot, 'node 1 to vote', ({ kind }) => kind !== 'restoreQuorum')
    const start = await followUpTo(robot, ({ kind, broker }) => kind === 'start' && broker === 1)
    expect(start).toMatchObject({ restoreRoles: true })
    expect(node.isRunning).toBe(true)
    expect(await kindsDone(robot)).toEqual(expect.arrayContaining(['inspect', 'remedy', 'save']))

    await restoreRoles()
    await site.start(1)
    await robot.follow()
    const owed = [0, 1].map((partition) => ({ topic, partition, values }))
    await stage.expectRecovered(robot, owed, { produced: 40 })
    expect(await kindsDone(robot)).not.toContain('declare')
  })
})

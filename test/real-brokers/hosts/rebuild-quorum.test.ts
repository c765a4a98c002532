import { mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { saveProfile } from '../guided/host-commands.js'
import { Site } from '../guided/site.js'
import { Operated } from '../guided/stage.js'
import { type ClusterOptions, startCluster } from '../harness/cluster.js'

const VALUES = ['a', 'b', 'c']

/** Two brokers with a topic beside dedicated controllers, and an operator who reaches the hosts of all nodes. */
async function withControllers(options: ClusterOptions) {
  const kafka = await startCluster({ brokers: 2, logDirsPerBroker: 1, ...options })
  const stage = new Operated(new Site(kafka))
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail' || process.env.SHOW_STEPS) console.log(stage.transcript.join('\n'))
    await kafka.dispose()
  })
  const homeOf = (id: number | string) => join(kafka.folder, `broker${id}`)
  for (const [index, { id }] of kafka.controllers.entries())
    symlinkSync(index === 0 ? 'controller' : `controller${id}`, homeOf(id))
  const controller = (node: number) => kafka.controllers.find(({ id }) => id === node)!.process
  const robot = await stage.robot(['--profile', 'site'])
  // Only controllers have these commands, so a step that stops or starts a broker fails the test.
  const commands = {
    stop: async (id: number) => controller(id).end('SIGTERM'),
    start: async (id: number) => controller(id).launch('start'),
  }
  await saveProfile(robot.home, 'site', kafka.bootstrapServers, commands, {
    hostPrefix: ['env'],
    serverProperties: join(homeOf('{broker}'), 'server.properties'),
    serverLog: join(homeOf('{broker}'), 'server.log'),
  })
  const topics: string[] = []
  const addTopic = async (name: string) => {
    await kafka.createTopics([{ name, assignment: [[1, 2]] }])
    await kafka.produce(name, 0, VALUES, { acks: -1 })
    topics.push(name)
  }
  const empty = async (id: number) => {
    await controller(id).end('SIGKILL')
    rmSync(join(homeOf(id), 'metadata'), { recursive: true })
    mkdirSync(join(homeOf(id), 'metadata'))
  }
  const status = async () => JSON.parse((await robot.run('status', '--json')).stdout)
  const untilNext = (kind: string) =>
    expect
      .poll(async () => (await status()).steps.find(({ state }: { state: string }) => state === 'ready')?.kind, {
        timeout: 60_000,
      })
      .toBe(kind)
  /** Every controller votes, no broker has exited, a new topic can be created, and each topic has its records. */
  const expectWell = async () => {
    const states = (await status()).voters.map(({ state }: { state: string }) => state).sort()
    expect(states).toEqual([...Array(kafka.controllers.length - 1).fill('follower'), 'leader'])
    await addTopic('after')
    expect(kafka.brokers.filter(({ isRunning }) => !isRunning)).toEqual([])
    for (const topic of topics)
      expect((await kafka.consume(topic, 0)).map(({ value }) => String(value))).toEqual(VALUES)
    await robot.succeed('status', '--exit-code')
  }
  await addTopic('before')
  return { kafka, robot, controller, addTopic, empty, status, untilNext, expectWell }
}

describe.each(['4.4.0', '3.9.2'])('%s', (version) => {
  test("a dynamic quorum whose survivor is behind is rebuilt from a broker's copy", async () => {
    const { robot, controller, addTopic, empty, untilNext, expectWell } = await withControllers({
      version,
      controllers: 3,
      dynamic: true,
    })
    await controller(100).end('SIGTERM')
    await addTopic('late')
    for (const id of [101, 102]) await empty(id)
    await untilNext('inspect')
    for (const id of [101, 102]) await robot.succeed('declare', '--broker', String(id), '--disks', 'emptied')
    const output = unwrapped(await robot.succeed('recover', '--yes', '--accept', 'staleMetadata'))
    expect(output).toMatch(/Rebuild the quorum on node 100.+Start controller 100.+Add node 10\d to the voters/)
    await expectWell()
  })

  test('the only controller of a static quorum gets its metadata back from a broker', async () => {
    const { robot, empty, untilNext, expectWell } = await withControllers({ version })
    await empty(100)
    await untilNext('inspect')
    await robot.succeed('declare', '--broker', '100', '--disks', 'emptied')
    await robot.succeed('recover', '--yes', '--accept', 'staleMetadata')
    await expectWell()
  })

  test('a voter that is dead and then returns on a new disk is a problem until it votes again', async () => {
    const { kafka, robot, controller, empty, status, untilNext, expectWell } = await withControllers({
      version,
      controllers: 3,
      dynamic: true,
    })
    await empty(102)
    await untilNext('inspect')
    expect((await status()).voters).toContainEqual(expect.objectContaining({ id: 102, state: 'down' }))
    await controller(102).launch('format-and-start', ['--cluster-id', kafka.clusterId!, '--no-initial-controllers'])
    await untilNext('addVoter')
    expect((await robot.run('status', '--exit-code')).stdout).toContain('node 102 CANNOT VOTE')
    await robot.succeed('recover', '--yes')
    await expectWell()
  })
})

import { mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { documentOf } from '../../cli/harness.js'
import { Robot } from '../guided/robot.js'
import { Site } from '../guided/site.js'
import { startCluster, type TestCluster } from '../harness/cluster.js'
import { freePorts } from '../harness/free-ports.js'
import { type AdminJob, askAsAdmin } from '../harness/kafka-admin.js'
import { PartitionWriter } from '../harness/partition-writer.js'
import { properties } from '../harness/server-properties.js'

// --bootstrap-controller through the command line. The brokers want no login, and the controller has a listener that does.

const MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const PASSWORD = 'secret-of-the-controller'
const GRANTED = {
  ops: ['CLUSTER_ACTION', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER'],
  noLog: ['DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER'],
}

const VERSIONS = ['4.4.0', '3.9.2']

describe.each(VERSIONS)('Kafka %s', (version) => {
  let kafka: TestCluster
  let site: Site
  let writer: PartitionWriter
  let controller: string
  const transcript: string[] = []

  /** An operator with a fresh state folder. */
  const operator = async (...connection: readonly string[]): Promise<Robot> =>
    new Robot(site, await mkdtemp(join(kafka.folder, 'home-')), connection, (line) => transcript.push(line))
  const brokers = (): string[] => ['--bootstrap-server', kafka.bootstrapServers]
  const loggedInAs = (user: string): string[] => [
    ...['--bootstrap-controller', controller],
    ...['--controller-config', join(kafka.folder, `${user}.properties`)],
  ]
  const kindsOf = ({ steps }: { steps: StepJson[] }): string[] => steps.map(({ kind }) => kind)

  beforeAll(async () => {
    const [port = 0, loginPort = 0] = await freePorts(2)
    controller = `127.0.0.1:${loginPort}`
    kafka = await startCluster({
      version,
      brokers: 4,
      logDirsPerBroker: 1,
      controllerAt: { host: '127.0.0.1', port },
      config: {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
        listeners: `CONTROLLER://127.0.0.1:${port},OPS://${controller}`,
        'controller.listener.names': 'CONTROLLER,OPS',
        'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,OPS:SASL_PLAINTEXT',
        'listener.name.ops.sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.ops.plain.sasl.jaas.config': `${MODULE} required user_ops="${PASSWORD}" user_noLog="${PASSWORD}";`,
      },
      brokerConfig: (broker) => ({
        listeners: `PLAINTEXT://127.0.0.1:${broker.port}`,
        'controller.listener.names': 'CONTROLLER',
      }),
    })
    site = new Site(kafka)
    const jobs = Object.entries(GRANTED).flatMap(([user, operations]) =>
      operations.map(
        (operation): AdminJob => ({
          kind: 'acl',
          permission: 'ALLOW',
          user,
          operation,
          resource: 'CLUSTER',
          name: 'kafka-cluster',
        }),
      ),
    )
    expect(new Set(await askAsAdmin(version, kafka.bootstrapServers, jobs))).toEqual(new Set(['ok']))
    for (const user of [...Object.keys(GRANTED), 'stranger']) {
      const login = {
        'security.protocol': 'SASL_PLAINTEXT',
        'sasl.mechanism': 'PLAIN',
        'sasl.jaas.config': `${MODULE} required username="${user}" password="${PASSWORD}";`,
      }
      await writeFile(join(kafka.folder, `${user}.properties`), properties(login))
    }
    // Brokers 1, 3 and 2 die in this order, with 10, 13 and 15 records. Broker 4 has no replica.
    const assignment = [
      [1, 2, 3],
      [3, 1, 2],
    ]
    writer = await PartitionWriter.onNew(kafka, [{ name: 'orders', assignment }])
    await writer.write(10, [1, 2, 3])
    await site.kill(1)
    await writer.write(3, [2, 3])
    await site.kill(3)
    await writer.write(2, [2])
    await site.kill(2)
  })
  afterAll(async () => {
    if (process.env.SHOW_STEPS) console.log(transcript.join('\n'))
    await kafka?.dispose()
  })

  test("the controllers' own setting replaces the precaution against unclean elections", async () => {
    const without = documentOf(await (await operator(...brokers())).run('status', '--json'))
    expect(without).toMatchObject({ uncleanElectionsByController: ['orders'], controllers: null })
    expect(kindsOf(without)).toContain('disableUnclean')
    const status = documentOf(await (await operator(...brokers(), ...loggedInAs('ops'))).run('status', '--json'))
    expect(status).toMatchObject({
      uncleanElectionsByController: [],
      controllers: { uncleanLeaderElection: false, replacedDisks: [] },
    })
    expect(kindsOf(status)).toContain('start')
    expect(kindsOf(status)).not.toContain('disableUnclean')
  })

  test('a missing permission or a refused login is one line, and check names the permission', async () => {
    for (const [user, says] of [
      ['noLog', /^warning: .*ClusterAction/],
      ['stranger', /^warning: no controller could be reached: .*login/],
    ] as const) {
      const { exit, stdout, stderr } = await (await operator(...brokers(), ...loggedInAs(user))).run('status')
      expect([exit, ...stderr.split('\n')]).toEqual([0, expect.stringMatching(says)])
      expect(stdout).toContain('2 of 2 OFFLINE')
      expect(stdout + stderr).not.toContain(PASSWORD)
    }
    const notGranted = async (user: string): Promise<unknown[]> => {
      const checked = await (await operator(...brokers(), ...loggedInAs(user))).run('check', '--json')
      const permissions: { name: string; granted: boolean | null }[] = documentOf(checked).permissions
      return [checked.exit, ...permissions.filter(({ granted }) => granted !== true).map(({ name }) => name)]
    }
    expect(await notGranted('noLog')).toEqual([1, 'ClusterAction on Cluster (controllers)'])
    expect(await notGranted('ops')).toEqual([0])
  })

  test('an address given with the wrong option is one line that names the right one', async () => {
    const login = ['--command-config', join(kafka.folder, 'ops.properties')]
    const asBroker = await (await operator('--bootstrap-server', controller, ...login)).run('status')
    expect(asBroker).toMatchObject({ exit: 3, stderr: expect.stringMatching(/^.*give it as --bootstrap-controller$/) })
    const asController = await (await operator('--bootstrap-controller', `127.0.0.1:${kafka.broker(4).port}`)).run(
      'status',
    )
    expect(asController).toMatchObject({
      exit: 3,
      stderr: expect.stringMatching(/^.*is a broker's listener, not a controller's.*$/),
    })
  })

  test('with every broker down and a fresh state folder, the steps lead to a healthy cluster without loss', async () => {
    await site.kill(4)
    await site.empty(1, kafka.broker(1).logDirs)
    const blind = await (await operator(...brokers())).run('status')
    expect(blind).toMatchObject({ exit: 3, stdout: '', stderr: expect.stringContaining('--bootstrap-controller') })

    const robot = await operator(...loggedInAs('ops'))
    const screen = await robot.run('status')
    expect(screen).toMatchObject({ exit: 3, stderr: '' })
    expect(screen.stdout).toContain('Every broker is down. This state comes from the controllers.')
    expect(documentOf(await robot.run('status', '--json'))).toMatchObject({
      cluster: { id: kafka.clusterId, brokers: kafka.brokers.map(({ id, port }) => ({ id, port, state: 'down' })) },
      offlinePartitions: [{ replicas: [1, 2, 3] }, { replicas: [3, 1, 2] }],
    })

    await robot.follow()
    expect(robot.did.filter((step) => step.startsWith('start'))).toEqual(['start 3', 'start 2', 'start 1'])
    await site.startAll()
    await writer.untilIsr([1, 2, 3])
    for (const { topic, partition, logs } of writer.partitions) {
      expect((await kafka.consume(topic, partition)).map(({ value }) => value)).toEqual(logs.get(2))
    }
    const after = await robot.run('status', '--json', '--exit-code')
    expect([after.exit, documentOf(after)]).toMatchObject([
      0,
      { fromControllers: false, controllers: { replacedDisks: [{ broker: 1, at: expect.any(String) }] } },
    ])
    expect(await robot.succeed('status')).toMatch(/^Disks +1 disk replaced on broker 1 at /m)
  })
})

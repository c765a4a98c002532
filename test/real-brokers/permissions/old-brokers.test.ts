import { expect, onTestFailed, onTestFinished, test } from 'vitest'
import { Site } from '../guided/site.js'
import { Operated } from '../guided/stage.js'
import { askAsAdmin } from '../harness/kafka-admin.js'
import { startZookeeperCluster } from '../harness/zookeeper.js'

test('Kafka 2.4: IdempotentWrite and min.insync.replicas are named before the election', async () => {
  const kafka = await startZookeeperCluster({
    version: '2.4.1',
    brokers: 2,
    config: {
      'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  })
  onTestFinished(() => kafka.dispose())
  const allow = (...operations: readonly string[]) => {
    const acl = {
      kind: 'acl',
      permission: 'ALLOW',
      user: 'ANONYMOUS',
      resource: 'CLUSTER',
      name: 'kafka-cluster',
    } as const
    return askAsAdmin(
      '4.4.0',
      kafka.bootstrapServers,
      operations.map((operation) => ({ ...acl, operation })),
    )
  }
  await kafka.createTopic('orders', [[1, 2]], { 'min.insync.replicas': '2' })
  await kafka.produce('orders', 0, ['on both'], { acks: -1 })
  // The brokers are the same user. The first ACL on the cluster denies it every other operation there.
  await allow('ALTER', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS')
  await kafka.broker(2).stop()
  await kafka.untilDescribed('orders', 'broker 2 to leave the ISR', ([partition]) => partition?.isr.length === 1)
  await kafka.produce('orders', 0, ['on broker 1'])
  await kafka.broker(1).stop()
  await kafka.start(2)
  await kafka.untilDescribed('orders', 'to be offline', ([partition]) => partition?.leader === -1)
  const site = new Site(kafka)
  await site.condemn(1, 'readable')
  const operated = new Operated(site)
  onTestFailed(() => console.log(operated.transcript.join('\n')))
  const robot = await operated.robot()

  expect(await robot.succeed('check')).toMatch(/IdempotentWrite on Cluster +NO/)
  await robot.follow(({ kind }) => kind === 'elect')
  const obstacles = async () => JSON.parse(await robot.succeed('recover', '--dry-run', '--json')).dryRun.obstacles
  const minIsr = { code: 'minIsr', text: expect.stringContaining('orders-0'), blocks: false }
  const permission = { code: 'noPermission', text: expect.stringContaining('IdempotentWrite'), blocks: false }
  expect(await robot.succeed('recover', '--dry-run')).toContain('lacks IdempotentWrite')
  expect(await obstacles()).toEqual([permission, minIsr])

  await robot.follow(({ kind }) => kind === 'produce')
  const replay = async (): Promise<string> => {
    const { stdout, stderr } = await robot.run('recover', '--yes')
    return stdout + stderr
  }
  expect(await replay()).toMatch(/IdempotentWrite/)
  await allow('IDEMPOTENT_WRITE')
  expect(await obstacles()).toEqual([minIsr])
  expect(await replay()).toMatch(/min\.insync\.replicas/)
})

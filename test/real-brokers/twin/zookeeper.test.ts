import { afterAll, beforeAll, expect, it } from 'vitest'
import type { TestCluster } from '../harness/cluster.js'
import { startZookeeperCluster } from '../harness/zookeeper.js'
import { Twins } from './twins.js'

// Twin tests (see twins.ts) in ZooKeeper mode, 3.9.2. Broker 4 has no replica: it is the controller.

let kafka: TestCluster
beforeAll(async () => {
  kafka = await startZookeeperCluster({ version: '3.9.2', brokers: 4 })
})
afterAll(() => kafka?.dispose())

const open = (...names: readonly string[]) =>
  Twins.open(
    kafka,
    names.map((name) => ({ name, assignment: [[3, 1, 2]] })),
    { personality: 'zookeeper', elr: false },
  )

it('an outage, our election, and a last leader that returns with empty disks: it leads at once, and wipes the others', async () => {
  const twins = await open('saved', 'blind', 'lost')
  try {
    await twins.write(10)
    await twins.kill(3)
    await twins.write(5)
    await twins.kill(2)
    await twins.write(3)
    await twins.stop(1)
    await twins.start(2, 3)
    const offline = { leader: null, isr: [1], elr: null, lastKnownElr: null }
    const decision = { designatedLeader: 2, kafkaWouldElect: 3, method: 'reorder' }
    expect(await twins.sameOf('saved')).toMatchObject({ ...offline, decision })
    expect(await twins.elect('preferred', 'saved', 0)).toBe(80)
    expect(await twins.recover([{ topic: 'saved', partition: 0 }])).toMatchObject([{ result: 'elected', leader: 2 }])
    expect(await twins.sameOf('saved')).toMatchObject({ leader: 2, replicas: [3, 1, 2] })
    expect(await twins.elect('unclean', 'blind', 0)).toBe(0)
    expect(await twins.sameOf('blind')).toMatchObject({ leader: 3 })

    await twins.replaceDisks(1)
    await twins.start(1)
    const { partitions } = await twins.same()
    expect(partitions['saved-0']).toMatchObject({ leader: 2, isr: [1, 2, 3] })
    expect(partitions['lost-0']).toMatchObject({ leader: 1, logs: { 2: expect.stringMatching(/^0 to 0, /) } })
  } finally {
    await twins.dispose()
  }
})

it('another controller elects no one; a setting that allows unclean elections does, at once', async () => {
  const twins = await open('waits', 'unclean')
  try {
    await twins.write(10)
    await twins.kill(3)
    await twins.write(5)
    await twins.kill(2, 1)
    await twins.start(2, 3)
    await twins.kill(4)
    await twins.start(4)
    expect(await twins.sameOf('waits')).toMatchObject({ leader: null, isr: [1] })
    await twins.configure('unclean', 'unclean.leader.election.enable', 'true')
    expect(await twins.sameOf('unclean')).toMatchObject({ leader: 3 })
    await twins.start(1)
    expect(await twins.sameOf('waits')).toMatchObject({ leader: 1, isr: [1, 2, 3] })
  } finally {
    await twins.dispose()
  }
})

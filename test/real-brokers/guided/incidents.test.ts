import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { leaveLongerLogOnOlderEpoch, leaveTwoBehind } from '../harness/diverge.js'
import { untilReplicaOnline } from '../harness/emptied-leader.js'
import { expectInOrder } from '../harness/open-steps.js'
import { PartitionWriter } from '../harness/partition-writer.js'
import { heldBy, type Owed } from './audit.js'
import { saveProfile } from './host-commands.js'
import { type Stage, sharedCluster } from './stage.js'

// Every topic has two partitions, so a total is twice the number of one partition unless one directory is affected.

const ALL = [1, 2, 3]
const NOTHING_CUT = { cut: 0, saved: 0, produced: 0 }

function allBack(records: number): typeof NOTHING_CUT {
  return { cut: records, saved: records, produced: records }
}

/** Logs of 15, 13 and 10 records, all brokers down. Broker 1 returns with the directory of partition 0 emptied, and leads. */
async function emptiedLeaderTakesWrites(stage: Stage, topic: string): Promise<Owed[]> {
  const { kafka, site } = stage
  const writer = await PartitionWriter.onNew(kafka, [stage.topic(topic, ALL)])
  await writer.write(10, ALL)
  await site.kill(3)
  await writer.write(3, [1, 2])
  await site.kill(2)
  await writer.write(2, [1])
  const one = kafka.broker(1)
  expect(one.logDirOf(topic, 0)).not.toBe(one.logDirOf(topic, 1))
  await one.kill()
  await site.start(1, [{ path: one.logDirOf(topic, 0), disks: 'emptied' }])
  // It leads at once if it returned within its old session, and otherwise at the next election.
  await untilReplicaOnline(kafka, topic)
  await kafka.elect('preferred', topic, 0)
  const added = ['new 0', 'new 1', 'new 2', 'new 3']
  expect(await kafka.produce(topic, 0, added, { acks: -1 })).toBe(0)
  expect(await kafka.produce(topic, 1, added, { acks: -1 })).toBe(15)
  return [...heldBy(writer.partitions.slice(0, 1), [2, 3]), ...heldBy(writer.partitions.slice(1), ALL)].map((owed) => ({
    ...owed,
    values: [...owed.values, ...added],
  }))
}

describe('three brokers, with ELR', () => {
  const current = sharedCluster({ brokers: 3 })

  test('an emptied leader takes writes, and is the only bootstrap server', async () => {
    const stage = current()
    const owed = await emptiedLeaderTakesWrites(stage, 'written-to')
    const robot = await stage.robot(['--bootstrap-server', `127.0.0.1:${stage.kafka.broker(1).port}`])
    await robot.follow()
    await stage.expectRecovered(robot, owed, allBack(4))
    expectInOrder(robot.did, 'save', 'stop 1', 'start 2', 'elect', 'start 1', 'produce')
  })

  test('an unread last leader starts first, and its tail is saved although it was killed', async () => {
    const stage = current()
    const { kafka, site } = stage
    const topic = stage.topic('last-first', ALL, { 'min.insync.replicas': '2' })
    const writer = await PartitionWriter.onNew(kafka, [topic])
    await writer.write(10, ALL)
    await kafka.broker(3).stop()
    await writer.write(3, [1, 2])
    await kafka.broker(1).stop()
    const tail = ['tail 0', 'tail 1']
    for (const partition of [0, 1]) await kafka.produce(topic.name, partition, tail)
    await site.kill(2)
    await site.start(3)
    const robot = await stage.robot()
    await robot.follow()
    const owed = heldBy(writer.partitions, ALL).map((one) => ({ ...one, values: [...one.values, ...tail] }))
    await stage.expectRecovered(robot, owed, { ...allBack(4), unknown: 0 })
    expectInOrder(robot.did, 'start 2', 'save', 'stop 2', 'start 1', 'start 2', 'produce')
  })

  test('the check fails for an operator who starts every broker instead', async () => {
    const stage = current()
    const owed = await emptiedLeaderTakesWrites(stage, 'reckless')
    await stage.kafka.start(2, 3)
    expect(await stage.auditor.faults(owed)).toEqual(['reckless-0 lacks 13 records, from "reckless-0 1+2+3 0" on'])
  })

  test('a colleague with a fresh state folder finds the emptied leader stopped', async () => {
    const stage = current()
    const owed = await emptiedLeaderTakesWrites(stage, 'taken-over')
    await stage.kafka.broker(1).stop()
    await stage.kafka.start(2, 3)
    const colleague = await stage.robot()
    await colleague.follow()
    await stage.expectRecovered(colleague, owed, allBack(4))
    expectInOrder(colleague.did, 'declare 1', 'elect', 'start 1')
  })

  test('diverged logs are saved before the last leader returns, and a colleague imports the incident', async () => {
    const stage = current()
    const partitions = await leaveLongerLogOnOlderEpoch(stage.kafka, [stage.topic('returns', ALL)])
    const [first, colleague] = [await stage.robot(), await stage.robot()]
    await first.follow(({ kind }) => kind === 'start')
    const file = join(first.home, 'handover.json')
    await first.succeed('incident', 'export', file)
    await colleague.succeed('incident', 'import', file)
    await colleague.follow()
    await stage.expectRecovered(colleague, heldBy(partitions, ALL), { ...allBack(40), unknown: 0 })
    expect(first.did).toContain('save')
    expect(colleague.did).toEqual(['start 3', 'produce'])
  })

  test('an emptied last leader is up and has not been elected yet', async () => {
    const stage = current()
    const { kafka, site } = stage
    // With min ISR 2, broker 2 stays in the ELR. Kafka elects broker 1 only when the return of broker 2 empties the ELR.
    const writer = await PartitionWriter.onNew(kafka, [stage.topic('not-elected', ALL, { 'min.insync.replicas': '2' })])
    await writer.write(10, ALL)
    await site.kill(3)
    await writer.write(3, [1, 2])
    await site.kill(2)
    await kafka.broker(1).kill()
    await site.start(1, [{ path: null, disks: 'emptied' }])
    await kafka.untilDescribed('not-elected', 'broker 1 to be the last known leader', (views) =>
      views.every(({ leader, elr, lastKnownElr }) => leader < 0 && elr?.join() === '2' && lastKnownElr?.join() === '1'),
    )
    const robot = await stage.robot()
    await robot.follow()
    await stage.expectRecovered(robot, heldBy(writer.partitions, [2, 3]), NOTHING_CUT)
    expectInOrder(robot.did, 'stop 1', 'elect', 'start 1')
  })

  test('the disk of a dead broker is readable and has the newest records', async () => {
    const stage = current()
    const partitions = await leaveTwoBehind(stage.kafka, [stage.topic('dead-disk', ALL)])
    await stage.site.condemn(1, 'readable')
    const robot = await stage.robot()
    await robot.follow()
    await stage.expectRecovered(robot, heldBy(partitions, ALL), { ...allBack(6), unknown: 0 })
  })

  test('the logs have diverged and the last leader is gone', async () => {
    const stage = current()
    const partitions = await leaveLongerLogOnOlderEpoch(stage.kafka, [stage.topic('leader-gone', ALL)])
    await stage.site.condemn(3, 'gone')
    const robot = await stage.robot()
    await robot.follow()
    await stage.expectRecovered(robot, heldBy(partitions, [1, 2]), { ...allBack(40), unknown: 2 })
    expectInOrder(robot.did, 'save', 'elect', 'produce')
  })
})

/** Broker 2 has 10 records of each partition. Broker 1 has 13, and the directory of one partition has failed. */
async function directoryFails(
  stage: Stage,
  topic: string,
  afterRepair: 'intact' | 'emptied',
): Promise<{ readonly owed: Owed[]; readonly path: string }> {
  const { kafka, site } = stage
  const writer = await PartitionWriter.onNew(kafka, [stage.topic(topic, [1, 2])])
  await writer.write(10, [1, 2])
  await site.kill(2)
  await writer.write(3, [1])
  const one = kafka.broker(1)
  // The first directory holds the metadata log, without which the broker exits.
  const [, path = ''] = one.logDirs
  const owed = writer.partitions.flatMap((log) => {
    const isLost = afterRepair === 'emptied' && one.logDirOf(topic, log.partition) === path
    return heldBy([log], isLost ? [2] : [1, 2])
  })
  await site.failDirectory(1, path, afterRepair)
  await kafka.untilDescribed(topic, 'one partition to be offline', (views) => views.some(({ leader }) => leader < 0))
  return { owed, path }
}

describe('four brokers, without ELR', () => {
  // The default session timeout of the harness fences live brokers while four start on a busy machine.
  const current = sharedCluster({ brokers: 4, elr: false, config: { 'broker.session.timeout.ms': '5000' } })

  test('a failed directory is repaired by one recover, which is killed and resumed', async () => {
    const stage = current()
    const { kafka, site } = stage
    const { owed, path } = await directoryFails(stage, 'repaired', 'intact')
    const robot = await stage.robot(['--profile', 'site'])
    const commands: string[] = []
    await saveProfile(robot.home, 'site', kafka.bootstrapServers, {
      async stop(id) {
        commands.push(`stop ${id}`)
        await kafka.broker(id).stop()
        // The program reads this directory, and starts no broker on it while the cause of its failure is there.
        await site.change(id, [{ path, disks: 'intact' }])
        killed.kill()
      },
      async start(id) {
        commands.push(`start ${id}`)
        await site.start(id)
      },
    })
    await robot.succeed('declare', '--broker', '2', '--disks', 'intact')
    await robot.succeed('declare', '--broker', '1', '--disks', 'intact', '--log-dir', path)
    const recover = ['recover', '--yes', '--accept', 'repairDisk,readFailingBroker']
    const killed = robot.launch(...recover)
    expect((await killed.ended).signal).toBe('SIGKILL')
    await robot.succeed(...recover)
    await stage.expectRecovered(robot, owed, { ...NOTHING_CUT, unknown: 0 })
    expect(commands).toEqual(['start 2', 'stop 1', 'start 1'])
  })

  test('a failed directory is replaced', async () => {
    const stage = current()
    const { owed } = await directoryFails(stage, 'replaced', 'emptied')
    const robot = await stage.robot()
    await robot.follow()
    await stage.expectRecovered(robot, owed, { ...NOTHING_CUT, unknown: 1 })
    expectInOrder(robot.did, 'start 2', 'elect', 'start 1')
  })

  test('a topic has unclean election on, and the first replica to start has the shortest log', async () => {
    const stage = current()
    const { kafka, site } = stage
    const topic = stage.topic('unclean', ALL, { 'unclean.leader.election.enable': 'true' })
    const writer = await PartitionWriter.onNew(kafka, [topic])
    await writer.write(10, ALL)
    await site.kill(2)
    await writer.write(3, [1, 3])
    await site.kill(3)
    await writer.write(2, [1])
    await site.kill(1)
    await site.condemn(1, 'gone')
    const robot = await stage.robot()
    await robot.follow()
    await stage.expectRecovered(robot, heldBy(writer.partitions, [2, 3]), { ...NOTHING_CUT, unknown: 2 })
    expectInOrder(robot.did, 'disableUnclean', 'start 2', 'start 3', 'elect', 'restoreUnclean')
  })

  test('partitions go offline during a reassignment', async () => {
    const stage = current()
    const { kafka, site } = stage
    const writer = await PartitionWriter.onNew(kafka, [stage.topic('moving', [1, 2])])
    await writer.write(10, [1, 2])
    await site.kill(2, 3)
    await writer.write(3, [1])
    // The new replica comes first and is empty, so Kafka's own unclean election would choose it.
    for (const { partition } of writer.partitions) expect(await kafka.reorder('moving', partition, [3, 2])).toBe(0)
    await site.kill(1)
    await site.condemn(1, 'readable')
    const robot = await stage.robot()
    await robot.follow()
    await stage.expectRecovered(robot, heldBy(writer.partitions, [1, 2]), { ...allBack(6), unknown: 0 })
    await kafka.untilDescribed('moving', 'the move to end', (views) =>
      views.every(({ replicas }) => replicas.join() === '3,2'),
    )
  })

  test('all replicas are gone: one topic comes back empty, and another is moved until min ISR holds', async () => {
    const stage = current()
    const { kafka, site } = stage
    const config = { 'min.insync.replicas': '2' }
    const lost = await PartitionWriter.onNew(kafka, [stage.topic('lost', [1, 2], config)])
    const short = await PartitionWriter.onNew(kafka, [stage.topic('short', ALL, config)])
    await lost.write(10, [1, 2])
    await short.write(10, ALL)
    await site.kill(1, 2)
    for (const id of [1, 2]) await site.condemn(id, 'gone')
    const robot = await stage.robot()
    await robot.follow()
    await stage.expectRecovered(robot, heldBy([...lost.partitions, ...short.partitions], [3]), {
      ...NOTHING_CUT,
      unknown: 2,
    })
    expectInOrder(robot.did, 'recreate', 'reassign')
    for (const topic of ['lost', 'short']) {
      await kafka.untilDescribed(topic, 'two replicas in sync', (views) => views.every(({ isr }) => isr.length === 2))
    }
  })
})

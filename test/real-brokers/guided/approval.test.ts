import { appendFileSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { startJavaClients } from '../harness/java-clients.js'
import { startLoad } from '../harness/live-load.js'
import { autoWithPerson } from './auto.js'
import { saveProfile } from './host-commands.js'
import { type Stage, sharedCluster } from './stage.js'

async function auto(stage: Stage, profile: object = {}, declaration: readonly string[] = []) {
  const { kafka } = stage
  const robot = await stage.robot()
  const { home } = robot
  if (declaration.length > 0) await robot.succeed('declare', ...declaration)
  const handlers = { stop: (id: number) => kafka.broker(id).stop(), start: (id: number) => kafka.broker(id).launch() }
  await saveProfile(home, 'site', kafka.bootstrapServers, handlers, profile)
  return autoWithPerson(stage, home)
}

/** Appends the only batch of a stopped broker's log again, at offset 1. The checksum does not cover the base offset. */
function repeatOnlyRecord(logDirs: readonly string[], partition: string): void {
  const segment = logDirs.map((dir) => join(dir, partition, `${'0'.repeat(20)}.log`)).find((path) => existsSync(path))!
  const batch = readFileSync(segment)
  batch.writeBigInt64BE(1n)
  appendFileSync(segment, batch)
}

describe('what a person confirms in Auto', () => {
  const config = {
    ...BUSY_LOGS,
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '3',
    'transaction.state.log.min.isr': '1',
  }
  const current = sharedCluster({ brokers: 3, config })

  test('one dry run covers two killed brokers whose disks cannot be read', async () => {
    const stage = current()
    const load = await stage.load(
      'killed',
      [
        [1, 2, 3],
        [2, 1, 3],
      ],
      2,
    )
    await stage.kafka.broker(3).stop()
    await load.untilFlowing(200)
    await stage.site.kill(1, 2)
    await stage.site.start(3)
    expect((await auto(stage)).confirmed).toEqual(['dry run'])
    expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
  })

  test('one dry run covers a copy under producers, and names the partitions that its stop takes offline', async () => {
    const stage = current()
    const { kafka, site } = stage
    const written = [stage.topic('shared', [2, 3]), stage.topic('alone', [2])]
    await kafka.createTopics([stage.topic('copied', [1, 2]), ...written])
    const load = await startLoad(kafka, written)
    await kafka.produce('copied', 0, ['shared'], { acks: -1 })
    await kafka.broker(2).stop()
    await kafka.produce('copied', 0, ['only on broker 1'])
    await kafka.produce('copied', 1, ['only on broker 1'])
    await site.kill(1)
    await site.condemn(1, 'readable')
    await site.start(2)
    await load.untilFlowing()
    await kafka.createTopics([stage.topic('tail', [2, 3])])
    await kafka.produce('tail', 0, ['shared'], { acks: -1 })
    site.acceptsCopy = true
    const serverProperties = join(kafka.folder, 'broker{broker}', 'server.properties')
    // Broker 2 stops with a record that its follower lacks. Under producers that happens only by chance.
    const stop = kafka.broker(2).stop.bind(kafka.broker(2))
    vi.spyOn(kafka.broker(2), 'stop').mockImplementationOnce(async () => {
      await stop()
      repeatOnlyRecord(kafka.broker(2).logDirs, 'tail-0')
    })
    const { confirmed, said } = await auto(stage, { hostPrefix: ['env'], serverProperties }, [
      '--broker',
      '1',
      '--disks',
      'readable',
      ...kafka.broker(1).logDirs.flatMap((path) => ['--log-dir', path]),
    ])
    expect(confirmed).toEqual(['dry run'])
    expect(said).toMatch(
      /bring 2 partitions online.*While broker 2 is stopped, 2 more partitions are offline \(alone-0 alone-1\)\..*Copied 2 logs.*Replayed 1 record/,
    )
    expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
  })

  test('the replay of transactions that only a dead disk holds is confirmed with its warning', async () => {
    const stage = current()
    const { kafka, site } = stage
    const java = await startJavaClients('4.4.0', 'MixedWorkload')
    onTestFinished(() => java.stop())
    const commit = async (topics: string) =>
      expect(await java.ask(`${kafka.bootstrapServers} ${topics} write lz4 commit output 5`)).toMatch(/^ok/)
    await kafka.createTopics([stage.topic('early', [1, 2]), stage.topic('late', [1, 2])])
    for (const partition of [0, 1]) await kafka.produce('late', partition, ['plain'], { acks: -1 })
    await commit('early')
    await kafka.broker(2).stop()
    await commit('early,late')
    await expect
      .poll(async () => (await java.ask(`${kafka.bootstrapServers} late read`)).match(/output/g)?.length)
      .toBe(10)
    await site.kill(1)
    await site.condemn(1, 'readable')
    await site.start(2)
    site.acceptsCopy = false
    const { confirmed, said } = await auto(stage)
    expect(confirmed).toEqual(['dry run', 'produce'])
    expect(said).toMatch(/transactional output in early, also .*transactional output in early, late, also/)
  })
})

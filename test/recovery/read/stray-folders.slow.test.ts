import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { partitionMetadataText } from '../../../src/disks/log-dir/log-copies.js'
import { played, unwrapped } from '../../cli/played.js'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAg'

/** Broker 1 is down with the only replica of t-0. Broker 2 leads t-1, and broker 11 has no replica. */
async function outage() {
  const log = { logDir: '/d', logStartOffset: 0, logEndOffset: 9, epochs: [[0, 0]] }
  const partitions = [1, 2].map((id, partition) => ({
    partition,
    assignment: [id],
    leader: id === 1 ? -1 : id,
    leaderEpoch: 1,
    isr: [id],
    logs: { [id]: log },
  }))
  const night = await played({
    clusterId: 'SIMULATED-strays',
    brokers: [1, 2, 11].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/d'] })),
    topics: [{ name: 't', id: TOPIC_ID, partitions }],
  })
  const diskOf = (broker: number | string): string => join(night.folder, `disk-${broker}`)
  for (const broker of [1, 2, 11]) mkdirSync(diskOf(broker))
  const run = (...args: string[]) => night.run(...args, '--host-prefix', 'env', '--host-log-dirs', diskOf('{broker}'))
  return {
    run,
    diskOf,
    writes: night.writes,
    setAside(broker: number, { topicId = TOPIC_ID, records = 'records' } = {}): void {
      const folder = join(diskOf(broker), `t-0.${'a'.repeat(32)}-stray`)
      mkdirSync(folder)
      writeFileSync(join(folder, 'partition.metadata'), partitionMetadataText(topicId))
      writeFileSync(join(folder, `${'0'.repeat(20)}.log`), records)
    },
    declareGone: () => run('declare', '--broker', '1', '--disks', 'gone'),
    ready: async (): Promise<StepJson[]> =>
      JSON.parse((await run('status', '--json')).stdout).steps.filter(({ state }: StepJson) => state === 'ready'),
  }
}

test('a broker without replicas is searched in every outage', async () => {
  const night = await outage()
  night.setAside(11)
  expect(await night.ready()).toMatchObject([{ id: 'returnLogs-11', formerIds: [1] }])
})

test.each([2, 11])('nothing is recreated or called lost while broker %d has a -stray folder', async (broker) => {
  const night = await outage()
  night.setAside(broker)
  await night.declareGone()
  // The first run ends the declaration, and the second must still find the folder.
  for (const _ of ['first', 'second']) {
    const text = unwrapped((await night.run('recover', '--yes', '--accept', 'recreateEmpty,fewerReplicas')).stdout)
    expect(text).toContain(`Broker ${broker} holds records of t-0 in -stray folders`)
    expect(text).not.toMatch(/LOST ENTIRELY|Lost:? +(ALL|at least|\d)/)
  }
  expect(night.writes).toEqual([])
})

test.each([
  ['is empty', { records: '' }],
  ['is of a deleted topic', { topicId: 'AAAAAAAAAAAAAAAAAAAAAw' }],
])('a folder that %s holds nothing up, and leaves no doubt', async (_, folder) => {
  const night = await outage()
  night.setAside(11, folder)
  await night.declareGone()
  expect(await night.ready()).toMatchObject([{ kind: 'recreate', reason: expect.not.stringContaining('-stray') }])
})

test.each([2, 11])('nothing is recreated or called lost while broker %d cannot be searched', async (broker) => {
  const night = await outage()
  rmSync(night.diskOf(broker), { recursive: true })
  await night.declareGone()
  const text = unwrapped((await night.run('recover', '--yes', '--accept', 'recreateEmpty,fewerReplicas')).stdout)
  expect(text).toContain(`The log directories of broker ${broker} could not be listed on its host`)
  expect(text).not.toMatch(/LOST ENTIRELY|Lost:? +(ALL|at least|\d)/)
  expect(night.writes).toEqual([])

  await night.run('recover', '--step', `findLogs-${broker}`, '--skip')
  expect(await night.ready()).toMatchObject([{ kind: 'recreate' }])
})

test('a broker that cannot be searched holds nothing up while a replica may return', async () => {
  const night = await outage()
  rmSync(night.diskOf(11), { recursive: true })
  expect((await night.ready()).map(({ kind }) => kind)).not.toContain('returnLogs')
})

test('after a skip, the recreation names the holders', async () => {
  const night = await outage()
  for (const broker of [2, 11]) night.setAside(broker)
  await night.declareGone()
  for (const broker of [2, 11]) await night.run('recover', '--step', `returnLogs-${broker}`, '--skip')
  await night.declareGone()
  expect(await night.ready()).toMatchObject([
    { kind: 'recreate', reason: expect.stringContaining('brokers 2 and 11 still') },
  ])
})

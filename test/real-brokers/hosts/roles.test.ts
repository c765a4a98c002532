import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { sharedCluster } from '../guided/stage.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import { BROKER_USER, operatorsOverSsh } from './reached.js'

const ALL = [1, 2, 3]
const RECOVER = [
  'recover',
  '--yes',
  '--accept',
  'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic',
]

const current = sharedCluster({
  version: '4.4.0',
  metadataInLogDir: true,
  brokers: 3,
  combined: true,
  uid: BROKER_USER,
  config: BUSY_LOGS,
})
const operator = operatorsOverSsh()

test('a node that comes up with both roles is stopped, and a colleague restores roles that were left changed', async () => {
  const stage = current()
  const { kafka } = stage
  const fileOf = (id: number) => join(kafka.folder, `broker${id}`, 'server.properties')
  const settings = () => ALL.map((id) => readFileSync(fileOf(id), 'latin1'))
  const before = settings()
  const load = await stage.load('orders', [ALL], 2)
  await load.untilFlowing(100)
  for (const node of kafka.brokers) node.freeze()
  await Promise.all(kafka.brokers.map((node) => node.kill()))

  const generating = await operator(stage, false, (id) => writeFileSync(fileOf(id), before[id - 1]!, 'latin1'))
  const { stdout, stderr } = await generating.run(...RECOVER)
  expect(unwrapped(stdout + stderr)).toMatch(/has started with the broker role.*It was stopped again/)
  const { nodes } = JSON.parse((await generating.run('status', '--json')).stdout)
  expect(nodes).toMatchObject(ALL.map(() => ({ process: 'stopped' })))

  // The second start fails, which leaves one marked node running and one stopped.
  let starts = 0
  const interrupted = await operator(stage, false, () => {
    if (++starts > 1) throw new Error('The start fails.')
  })
  await interrupted.run(...RECOVER)
  expect(settings().filter((text) => !before.includes(text))).toHaveLength(2)

  const colleague = await operator(stage)
  await colleague.succeed(...RECOVER)
  expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
  expect(settings()).toEqual(before)
})

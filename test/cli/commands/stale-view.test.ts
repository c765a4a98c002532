import { expect, test } from 'vitest'
import { withSession } from '../../../src/cli/tasks/session.js'
import { observeAndAssess } from '../../../src/recovery/read/observe-and-assess.js'
import { contextOf } from '../in-process.js'
import { played } from '../played.js'

test('metadata that lags behind the controller does not show that no step is left', async () => {
  const { server } = await played({
    clusterId: 'SIMULATED-stale',
    brokers: [{ id: 1, logDirs: ['/data'] }],
    topics: [],
  })
  await withSession(contextOf('', false, [], []), { bootstrapServer: server[1]! }, async ({ read, ports }) => {
    const { reading, incident, steps } = (await read()).assessment
    expect(steps).toEqual([])
    const problems = [{ code: 'staleView', broker: null, text: 'view may be stale' }] as const
    const stale = await observeAndAssess({ ...reading, snapshot: { ...reading.snapshot, problems } }, incident, ports)
    expect(stale.steps).toMatchObject([{ id: 'wait-freshView' }])
  })
})

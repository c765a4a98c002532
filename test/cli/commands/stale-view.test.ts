import { expect, test } from 'vitest'
import { withGuide } from '../../../src/cli/tasks/guide-session.js'
import { guideOf } from '../../../src/recovery/guide/read-guide.js'
import { contextOf } from '../in-process.js'
import { played } from '../played.js'

test('metadata that lags behind the controller does not show that no step is left', async () => {
  const { server } = await played({
    clusterId: 'SIMULATED-stale',
    brokers: [{ id: 1, logDirs: ['/data'] }],
    topics: [],
  })
  await withGuide(contextOf('', false, [], []), { bootstrapServer: server[1]! }, async ({ read, ports }) => {
    const { view, incident, steps } = (await read()).guide
    expect(steps).toEqual([])
    const problems = [{ code: 'staleView', broker: null, text: 'view may be stale' }] as const
    const stale = await guideOf({ ...view, snapshot: { ...view.snapshot, problems } }, incident, ports)
    expect(stale.steps).toMatchObject([{ id: 'wait-freshView' }])
  })
})

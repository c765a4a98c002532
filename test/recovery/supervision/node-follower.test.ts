import { expect, test } from 'vitest'
import type { Disks } from '../../../src/hosts/disks.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { NodeFollower } from '../../../src/recovery/supervision/node-follower.js'

test('a slow host is asked again at once while it shows the hold that a start is removing', async () => {
  let [nowMs, questions] = [0, 0]
  const disks = {
    processOf: async () => 'stopped',
    logSourcesOf: async () => ({ serverLog: null }),
    async stateOf() {
      nowMs += 2_000
      questions += 1
      const marks = questions === 1 ? [{ kind: 'held', undo: '' }] : []
      return { name: 'pod', phase: 'running', runId: 'a', uptimeMs: 0, restarts: 0, lastExit: null, marks }
    },
  } as unknown as Disks
  const step = {
    id: 'start-1',
    kind: 'start',
    title: '',
    reason: '',
    broker: 1,
    partitions: [],
    result: 'begun',
  } as const
  const progress = { ...NO_PROGRESS, timeline: [{ at: new Date(0), text: '', step }] }
  const follower = new NodeFollower(1, () => nowMs)
  for (let reading = 0; reading < 3; reading += 1) {
    follower.ask({ disks, host: null, progress, isListed: false, showsWork: false, isServing: false })
    await follower.answer(60_000)
  }
  expect([follower.node?.marks, questions]).toEqual([[], 2])
})

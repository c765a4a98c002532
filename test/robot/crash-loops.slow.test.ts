import { expect, test } from 'vitest'
import { blackoutOf, incidentOf } from './incident.js'
import { modelProgram } from './model-program.js'
import { runRobot } from './robot.js'
import { incidentOfCase, kill, write } from './written-incident.js'

const INCIDENTS = Math.ceil(10 * Number(process.env.FC_RUNS ?? 1))

test.each([
  ['an incident', incidentOf],
  ['a blackout', blackoutOf],
])('the steps recover %s whose faulty brokers are in a crash loop', async (_, draw) => {
  for (let [seed, left] = [0, INCIDENTS]; left > 0; seed += 1) {
    const incident = await draw(seed)
    if (!incident.faults?.length) continue
    const { failures, story } = await runRobot({ ...incident, restartsDownBrokers: 'faulty' }, modelProgram)
    expect(failures, story).toEqual([])
    if (story.includes('to end its restarts')) left -= 1
  }
})

test('a broker that its supervisor has restarted is awaited, and not looked at', async () => {
  const recovery = { reachesHosts: true, restartsDownBrokers: 'all' } as const
  const incident = incidentOfCase({ partitions: [[1, 2]], history: [write(5), kill(1)], recovery })
  const { failures, story } = await runRobot(incident, modelProgram)
  expect(failures, story).toEqual([])
  expect(story).toContain('step 1: Wait for broker 1')
})

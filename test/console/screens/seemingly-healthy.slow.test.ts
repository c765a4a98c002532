import { expect, test } from 'vitest'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { logOn } from '../../hosts/on-hosts.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

/** The first screen after broker 2, the only replica in sync, was fenced and has returned. */
async function screenWith(metadataDelayMs: number, unclean: string): Promise<string> {
  const logs = { 1: logOn('/a', 5), 2: logOn('/a', 9) }
  const partitions = [{ partition: 0, assignment: [2, 1], leader: 2, leaderEpoch: 1, isr: [2], logs }]
  const scenario = {
    clusterId: 'SIMULATED-healthy',
    bootstrapController: true,
    brokers: [
      { id: 1, logDirs: ['/a'], state: 'down' },
      { id: 2, logDirs: ['/a'] },
      { id: 3, logDirs: ['/a'], metadataDelayMs },
    ],
    topics: [{ name: 't', config: { 'unclean.leader.election.enable': unclean }, partitions }],
  }
  const data = await dataOf(checkScenario(scenario, 'test'), [{ brokerFenced: 2 }, { brokerUp: 1 }, { brokerUp: 2 }])
  return new DrawnConsole(data, { columns: 120, rows: 40 }).show('recovery').text
}

test('a broker with stale metadata is named', async () => {
  const text = await screenWith(600_000, 'false')
  expect(text).toContain('Broker 3 gives its clients stale metadata')
  expect(text).not.toContain('Nothing to recover')
})

test('a recent unclean election is an unknown loss', async () => {
  expect(await screenWith(0, 'true')).toMatch(/Lost +unknown in t-0.*no\s+reading\s+saw\s+an\s+unclean\s+election/s)
})

const TAIL = [{ epoch: 1, from: 5, to: 8 }]

test.each([
  [/FAILED +Online, but records are lost.*NOT SAVED/s, {}],
  [/FINISHED +Recovered/, { givenUp: TAIL }],
  [/FINISHED +Recovered/, { saved: [{ folder: '/saved', ranges: TAIL }] }],
])('a recovery that has truncated records ends as %s', async (ending, fate) => {
  const topics = [{ name: 't', partitionCount: 1, replicationFactor: 1, offlineShare: 0, seed: 1 }]
  const data = await dataOf(
    checkScenario({ clusterId: 'SIMULATED-ended', brokers: [{ id: 1, logDirs: ['/a'] }], topics }, 'test'),
  )
  const { incident } = data.steps.assessment!
  const partitions = [{ ...newlyWatched({ topic: 't', partition: 0 }), cut: TAIL, ...fate }]
  const assessment = {
    ...data.steps.assessment!,
    done: [{ id: 'start-1', kind: 'start', title: 'Start broker 1.', reason: '', broker: 1, partitions: [] }],
    incident: { ...incident, progress: { ...incident.progress, id: new Date().toISOString(), partitions } },
  }
  const ended = { ...data, steps: { ...data.steps, assessment } } as typeof data
  expect(new DrawnConsole(ended, { columns: 120, rows: 40 }).show('recovery').text).toMatch(ending)
})

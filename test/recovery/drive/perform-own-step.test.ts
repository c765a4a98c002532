import { expect, test } from 'vitest'
import { played } from '../../cli/played.js'

const POLICY_VIOLATION = 44
const log = { logDir: '/data', logStartOffset: 0, logEndOffset: 5, epochs: [[0, 0]] }

/** Both replicas are down and unclean election is on, so the first step switches that off. */
const UNCLEAN = {
  clusterId: 'SIMULATED-retries',
  brokers: [
    { id: 1, logDirs: ['/data'], state: 'down', stopped: 'kill' },
    { id: 2, logDirs: ['/data'], state: 'down', stopped: 'kill' },
    { id: 3, logDirs: ['/data'] },
  ],
  topics: [
    {
      name: 't',
      config: { 'unclean.leader.election.enable': 'true' },
      partitions: [
        { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 1, isr: [], elr: [1], logs: { 1: log, 2: log } },
      ],
    },
  ],
}

test.each([
  ['is tried again after one failure', 1, 'done'],
  ['ends the run at its second failure', 9, 'ready'],
])('a step %s', async (_, times, state) => {
  const night = await played(UNCLEAN)
  night.simulator.addFault({ api: 'IncrementalAlterConfigs', error: POLICY_VIOLATION, times })
  const { steps } = JSON.parse((await night.run('recover', '--yes', '--json')).stdout)
  expect(night.writes).toEqual(['IncrementalAlterConfigs', 'IncrementalAlterConfigs'])
  expect(steps).toContainEqual(expect.objectContaining({ id: 'disableUnclean', state }))
})

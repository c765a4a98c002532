import { join } from 'node:path'
import { expect, test } from 'vitest'
import { logTo } from '../cli/one-partition.js'
import { played, unwrapped } from '../cli/played.js'

/** Broker 1 leads with offsets 0-299, and broker 3 is down. */
function cluster(leaderEpoch: number, stopped: object) {
  const led = {
    partition: 0,
    assignment: [1, 3],
    leader: 1,
    leaderEpoch,
    isr: [1],
    logs: { 1: logTo(300), 3: stopped },
  }
  return played({
    clusterId: 'SIMULATED-restored',
    brokers: [1, 3].map((id) => ({ id, logDirs: ['/d'], ...(id === 3 && { state: 'down', stopped: 'clean' }) })),
    topics: [{ name: 't', config: { 'retention.ms': '-1' }, partitions: [led] }],
  })
}

test.each([2, 5])('a disk with records of epoch %i is saved under restored controllers in epoch 2', async (epoch) => {
  const original = await cluster(6, logTo(400, { 0: 0, [epoch]: 300 }))
  const disk = join(original.folder, 'disk')
  await original.simulator.writeDisk(3, '/d', disk)
  const { run, simulator } = await cluster(2, logTo(300))
  await run('declare', '--broker', '3', '--disks', 'intact', '--log-dir', disk)
  expect(unwrapped((await run('recover', '--yes')).stdout)).toMatch(/Saved 100 records.*Start broker 3/)
  await simulator.apply({ brokerUp: 3 })
  expect(unwrapped((await run('recover', '--yes')).stdout)).toContain('t-0 may have lost records')
})

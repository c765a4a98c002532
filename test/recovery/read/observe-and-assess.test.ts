import { expect, test } from 'vitest'
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js'
import { ACCEPT, logTo, onePartition } from '../../cli/one-partition.js'

test('what the replicas of a partition held is remembered while the brokers do not list its topic', async () => {
  const night = await onePartition({ 1: logTo(10), 2: logTo(15) }, { down: {}, state: { elr: [], lastKnownElr: [] } })
  await night.run('status')
  night.simulator.addFault({ api: 'Metadata', topic: 't', error: ErrorCode.LEADER_NOT_AVAILABLE })
  await night.run('status')
  night.simulator.clearFaults()
  await night.runAsColleague('elect', '--leader', 't-0=1', '--yes', ...ACCEPT)
  const { exit, stdout } = await night.run('recover', '--yes', '--json')
  expect([exit, JSON.parse(stdout).totals.cut]).toEqual([1, 5])
})

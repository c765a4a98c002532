import { expect, test } from 'vitest'
import { PRODUCER_RETRY_MS } from '../../../src/salvage/produce/retries.js'
import { played } from '../played.js'

const log = (logEndOffset: number) => ({ logDir: '/data', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

test.for([
  ['prints the abort of a transaction whose marker is truncated, also without a replay', 15, true],
  ['does not mention a transaction whose marker survives', 8, false],
] as const)('recover %s', async ([, endMarker, isOpen]) => {
  const offline = { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 1, elr: [1], lastKnownElr: [1] }
  const led = { partition: 0, assignment: [2], leader: 2, leaderEpoch: 0, isr: [2], logs: { 2: log(5) } }
  const night = await played({
    clusterId: 'SIMULATED-open',
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/data'], ...(id === 1 && { state: 'down' }) })),
    topics: [
      { name: 'output', partitions: [{ ...offline, logs: { 1: log(20), 2: log(10) } }] },
      { name: '__transaction_state', partitions: [led] },
    ],
    transactions: [
      {
        transactionalId: 'streams',
        producerId: 7,
        state: 'CompleteCommit',
        partitions: [{ topic: 'output', partition: 0, start: 5, endMarker }],
      },
    ],
  })
  await night.run('declare', '--broker', '1', '--disks', 'gone')
  const { exit, stdout, stderr } = await night.run('recover', '--yes', '--accept', 'betterMissing')
  expect(exit, stdout).toBe(isOpen ? 1 : 0)
  expect(stderr).toMatch(
    isOpen ? /kafka-transactions\.sh .* abort --topic output --partition 0 --start-offset 5/ : /^$/,
  )
  await night.simulator.apply({ deleteTopic: 'output' })
  expect((await night.run('recover', '--yes')).exit).toBe(0)
})

test('producers get their time to retry before the check, if the coordinators have lost records', async () => {
  const offline = { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 1, elr: [1], lastKnownElr: [1] }
  const led = { partition: 0, assignment: [2], leader: 2, leaderEpoch: 0, isr: [2], logs: { 2: log(5) } }
  const night = await played({
    clusterId: 'SIMULATED-late',
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/data'], ...(id === 1 && { state: 'down' }) })),
    topics: [
      { name: 'output', partitions: [led] },
      { name: '__transaction_state', partitions: [{ ...offline, logs: { 1: log(20), 2: log(10) } }] },
    ],
  })
  const lastAt = new Map<string, number>()
  night.beforeEachRequest(async (api) => void lastAt.set(api, performance.now()))
  await night.run('declare', '--broker', '1', '--disks', 'gone')
  await night.run('recover', '--yes', '--accept', 'betterMissing,internalTopic')
  expect(lastAt.get('DescribeProducers')! - lastAt.get('ElectLeaders')!).toBeGreaterThanOrEqual(PRODUCER_RETRY_MS)
})

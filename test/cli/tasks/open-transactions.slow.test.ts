import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js'
import { PRODUCER_RETRY_MS } from '../../../src/salvage/produce/retries.js'
import { transactionRecord } from '../../kafka/records/internal-bytes.js'
import { logAsCoordinator } from '../internal-topics.js'
import { played } from '../played.js'

const ABORT = ['recover', '--yes', '--accept', 'mayHaveCommitted']
const log = (logEndOffset: number) => ({ logDir: '/data', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** Broker 1 is down, and alone has the offsets 10-19 of the topic that is offline. */
function outageOf(offlineTopic: string, more: object = {}) {
  const offline = { leader: -1, leaderEpoch: 1, elr: [1], lastKnownElr: [1], logs: { 1: log(20), 2: log(10) } }
  const led = { assignment: [2], leader: 2, leaderEpoch: 0, isr: [2], logs: { 2: log(5) } }
  return played({
    clusterId: 'SIMULATED-open',
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/data'], ...(id === 1 && { state: 'down' }) })),
    topics: ['output', '__transaction_state'].map((name) => ({
      name,
      config: { 'retention.ms': '-1' },
      partitions: [{ partition: 0, assignment: [1, 2], ...(name === offlineTopic ? offline : led) }],
    })),
    ...more,
  })
}

const endingAt = (endMarker: number) => [
  {
    transactionalId: 'streams',
    producerId: 7,
    state: 'CompleteCommit',
    partitions: [{ topic: 'output', partition: 0, start: 5, endMarker }],
  },
]

test.for([
  ['asks to abort a transaction whose marker is truncated, also without a replay', 15, true],
  ['does not mention a transaction whose marker survives', 8, false],
] as const)('recover %s', async ([, endMarker, isOpen]) => {
  const night = await outageOf('output', { transactions: endingAt(endMarker) })
  await night.run('declare', '--broker', '1', '--disks', 'gone')
  const { exit, stdout, stderr } = await night.run('recover', '--yes', '--accept', 'betterMissing')
  expect(exit, stdout).toBe(isOpen ? 1 : 0)
  expect((stdout + stderr).includes('mayHaveCommitted')).toBe(isOpen)
  expect(night.writes).not.toContain('WriteTxnMarkers')
  await night.simulator.apply({ deleteTopic: 'output' })
  expect((await night.run('recover', '--yes')).exit).toBe(0)
})

test.for([
  ['writes over the offset of the marker', [], 'Replayed 10 records'],
  ['does not finish', [{ broker: 2, api: 'Produce', error: ErrorCode.INVALID_RECORD }], 'INVALID_RECORD'],
] as const)('recover aborts it also if the replay %s', async ([, faults, said]) => {
  const night = await outageOf('output', { transactions: endingAt(15), faults })
  const image = join(night.folder, 'disk')
  await night.simulator.writeDisk(1, '/data', image)
  await night.run('declare', '--broker', '1', '--disks', 'readable', '--log-dir', image)
  await night.run('recover', '--yes')
  await night.run('recover', '--step', 'copyTarget', '--skip')
  const { exit, stdout, stderr } = await night.run('recover', '--yes', '--accept', 'betterMissing,committedLoss')
  expect(exit).toBe(1)
  expect(stdout + stderr).toContain(said)
  await night.run(...ABORT)
  expect(night.writes).toContain('WriteTxnMarkers')
})

test('a user who may not see __transaction_state is told that the transactions are not checked', async () => {
  const refuse = [{ resource: 'TOPIC', operation: 'DESCRIBE', name: '__transaction_state' }]
  const night = await outageOf('output', { transactions: endingAt(15), refuse })
  await night.run('declare', '--broker', '1', '--disks', 'gone')
  const { exit, stdout } = await night.run('recover', '--yes', '--accept', 'betterMissing')
  expect(exit).toBe(1)
  expect(stdout).toMatch(/Not checked: the transactions of output-0.*__transaction_state/s)
})

async function withOpenTransaction(more: object = {}) {
  const night = await outageOf('output', { transactions: endingAt(15), ...more })
  await night.run('declare', '--broker', '1', '--disks', 'gone')
  await night.run('recover', '--yes', '--accept', 'betterMissing')
  return night
}

test('an open transaction fails every run until it is aborted, also if that step is skipped', async () => {
  const night = await withOpenTransaction()
  await expect(night.run(...ABORT, '--read-only')).rejects.toMatchObject({ reason: 'readOnly' })
  await night.run('recover', '--step', 'abortTransactions', '--skip')
  expect((await night.run(...ABORT)).exit).toBe(1)
  expect(night.writes).not.toContain('WriteTxnMarkers')
  expect((await night.run(...ABORT, '--step', 'abortTransactions')).stdout).toContain('output-0 at offset 5')
  expect((await night.run('recover', '--yes')).exit).toBe(0)
})

test('a refused abort names the permission, and is not called done', async () => {
  const night = await withOpenTransaction({
    faults: [{ api: 'WriteTxnMarkers', error: ErrorCode.CLUSTER_AUTHORIZATION_FAILED }],
  })
  const { exit, stdout, stderr } = await night.run(...ABORT)
  expect(exit).toBe(1)
  expect(stdout + stderr).toContain('ClusterAction')
})

test('producers get their time to retry before the check, if the coordinators have lost records', async () => {
  const night = await outageOf('__transaction_state')
  const lastAt = new Map<string, number>()
  night.beforeEachRequest(async (api) => void lastAt.set(api, performance.now()))
  await night.run('declare', '--broker', '1', '--disks', 'gone')
  await night.run('recover', '--yes', '--accept', 'betterMissing,internalTopic')
  expect(lastAt.get('DescribeProducers')! - lastAt.get('ElectLeaders')!).toBeGreaterThanOrEqual(PRODUCER_RETRY_MS)
})

const STATE = '__transaction_state'
const BILLING = { transactionalId: 'billing', producerId: 7 }

/** An outage that loses nothing has just ended. A transaction is open in output-0, which broker 1 leads. */
async function withReturnedLeader(transaction: object, more: object = {}) {
  const led = (partition: number, broker: number, end: number) => {
    const logs = { [broker]: { ...log(end), ...(end === 0 && { epochs: [] }) } }
    return { partition, assignment: [broker], leader: broker, leaderEpoch: 0, isr: [broker], logs }
  }
  const night = await played({
    clusterId: 'SIMULATED-hidden',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/data'] })),
    topics: [
      { name: 'output', partitions: [led(0, 1, 10), led(1, 3, 10)] },
      { name: STATE, partitions: [led(0, 2, 0)] },
    ],
    transactions: [{ ...BILLING, ...transaction }],
    ...more,
  })
  for (const broker of [1, 3]) await night.simulator.apply({ brokerDown: broker })
  await night.run('status')
  for (const broker of [1, 3]) await night.simulator.apply({ brokerUp: broker })
  return night
}

const OPEN = { topic: 'output', partition: 0, start: 5 }
const RUNNING = { state: 'Ongoing', partitions: [OPEN] }
const HANGING = { state: 'CompleteCommit', partitions: [{ ...OPEN, endMarker: 15 }] }
const WITHOUT_READ = { refuse: [{ resource: 'TOPIC', operation: 'READ', name: STATE }] }

test.for([
  ['runs, and the log has it in version 0', RUNNING, 'Ongoing', 0, {}, [0, false]],
  ['runs, and the log has it in version 1', RUNNING, 'Ongoing', 1, {}, [0, false]],
  ['runs, and the log may not be read', RUNNING, 'Ongoing', 1, WITHOUT_READ, [1, false]],
  ['has ended, as the log shows', HANGING, 'CompleteCommit', 1, {}, [0, true]],
  ['has ended, and the log may not be read', HANGING, 'CompleteCommit', 1, WITHOUT_READ, [1, false]],
] as const)(
  'a hidden transaction is aborted only with proof: it %s',
  async ([, given, state, version, more, result]) => {
    const night = await withReturnedLeader({ ...given, refused: true }, more)
    const states = (['Ongoing', state] as const).map((one) => transactionRecord(BILLING, one, 'output', version))
    await logAsCoordinator(night, STATE, states)
    expect([(await night.run(...ABORT)).exit, night.writes.includes('WriteTxnMarkers')]).toEqual(result)
  },
)

test('a log of __transaction_state with an unknown record proves nothing', async () => {
  const night = await withReturnedLeader({ ...RUNNING, refused: true })
  await night.simulator.apply({ appendRecords: { topic: STATE, partition: 0, records: 1 } })
  expect([(await night.run(...ABORT)).exit, night.writes.includes('WriteTxnMarkers')]).toEqual([1, false])
})

test('a coordinator that names the producer is proof, without its log', async () => {
  const night = await withReturnedLeader(HANGING, WITHOUT_READ)
  expect([(await night.run(...ABORT)).exit, night.writes.includes('WriteTxnMarkers')]).toEqual([0, true])
})

test.for([
  ['one of two leaders', { api: 'DescribeProducers', broker: 1, closeConnection: true }],
  ['the partition', { api: 'DescribeProducers', topic: 'output', partition: 0, error: ErrorCode.KAFKA_STORAGE_ERROR }],
  ['the coordinator', { api: 'ListTransactions', closeConnection: true }],
] as const)('recover fails while %s does not answer, and then aborts at once', async ([, fault]) => {
  const night = await withReturnedLeader(HANGING)
  night.simulator.addFault(fault)
  expect([(await night.run(...ABORT)).exit, night.writes.includes('WriteTxnMarkers')]).toEqual([1, false])
  night.simulator.clearFaults()
  expect([(await night.run(...ABORT)).exit, night.writes.includes('WriteTxnMarkers')]).toEqual([0, true])
})

test('a leader that falls silent between two reads has not ended its transaction', async () => {
  const night = await withReturnedLeader(HANGING)
  night.beforeEachRequest(async (api) => {
    if (api === 'ListTransactions') night.simulator.addFault({ api: 'DescribeProducers', closeConnection: true })
  })
  expect([(await night.run(...ABORT)).exit, night.writes.includes('WriteTxnMarkers')]).toEqual([1, false])
})

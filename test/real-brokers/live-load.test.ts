import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from './harness/cluster.js'
import { launchLoad } from './harness/live-load.js'
import { until } from './harness/until.js'

test('the clients of a slow load find the cluster again after the only broker that they know is lost', async () => {
  const kafka = await startCluster({ version: '3.9.2', brokers: 2 })
  onTestFinished(() => kafka.dispose())
  const payments = { name: 'payments', assignment: [[1]] }
  const orders = { name: 'orders', assignment: [[2]] }
  await kafka.createTopics([payments, orders, { name: '__transaction_state', assignment: [[1]] }])
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)

  // The transactional producer learns only of broker 2, and keeps asking it for the coordinator.
  const load = await launchLoad(kafka, [payments, orders], { slowdown: 5, transactional: 'payments' })
  const untilAcknowledged = (name: string, records: number) =>
    until(
      `acknowledgements in ${name}`,
      () =>
        load.ledgers.get(name)!.acknowledged.length >= records ? { done: undefined } : { seen: load.complaints() },
      { deadlineMs: 45_000 },
    )
  await untilAcknowledged('orders-0', 30)
  await kafka.broker(2).kill()
  await kafka.start(1)

  await untilAcknowledged('payments-0', 1)
  expect(load.complaints()).toContainEqual(expect.stringContaining('transactionalId=load'))
})

import { join } from 'node:path'
import { expect } from 'vitest'
import { consume, startClients, untilHealthy, untilPartition } from './cluster.js'
import { blockReplication, kubernetes, replacePod } from './deployments/kubernetes.js'
import { inGuest } from './guest.js'
import { crashLoop } from './incidents.js'
import type { Operator } from './operator.js'

const TOPIC = 'election'

/**
 * Node 3 falls behind the leader, node 2. Later node 1 does, and then the leader crashes. Kafka would elect node 3, which
 * comes first in the assignment. The program must elect node 1, so that only what the leader wrote alone is lost.
 */
export async function expectBestElected(operator: Operator): Promise<void> {
  const load = await startClients(TOPIC, { 'min.insync.replicas': '1' })
  const { acknowledged } = load.ledgers.get(`${TOPIC}-0`)!
  await blockReplication(2, 3)
  await untilPartition(TOPIC, 'node 3 to leave the ISR', ({ isrNodes }) => !isrNodes.includes(3))
  await load.untilFlowing()
  await blockReplication(2, 1)
  const replicated = acknowledged.map(({ offset, value }) => ({ offset, value: String(value) }))
  await untilPartition(TOPIC, 'node 1 to leave the ISR', ({ isrNodes }) => !isrNodes.includes(1))
  await crashLoop(kubernetes)
  await untilPartition(TOPIC, 'the partition to be offline', ({ leaderId }) => leaderId < 0)
  const writtenAlone = acknowledged.length - replicated.length

  const plan = join(operator.folder, 'plan.json')
  await operator.succeed('plan', '--topic', `${TOPIC}:0`, '--output', plan)
  await operator.succeed('elect', '--plan', plan, '--yes', '--accept', 'committedLoss,unread,betterMissing')
  await untilPartition(TOPIC, 'node 1 to lead', ({ leaderId }) => leaderId === 1)

  await inGuest(`rm ${kubernetes.logDirOf(2)}/*-offset-checkpoint`)
  await replacePod(2)
  await untilHealthy()
  const verdict = await load.finish()
  operator.note(JSON.stringify({ replicated: replicated.length, writtenAlone, ...verdict }))
  expect((await consume(TOPIC, 0)).slice(0, replicated.length)).toMatchObject(replicated)
  expect(verdict.missing).toBeLessThanOrEqual(writtenAlone)
  expect(verdict).toMatchObject({ moved: 0, duplicated: 0, outOfOrder: 0 })
}

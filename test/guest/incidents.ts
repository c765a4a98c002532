import { until } from '../real-brokers/harness/until.js'
import type { Deployment } from './deployments/deployment.js'
import { inGuest, PATIENTLY } from './guest.js'
import { NODES } from './nodes.js'

/** The restart after the kill, and one after a start that failed by itself. */
const RESTARTS_OF_A_LOOP = 2

interface Crash {
  readonly killed: readonly number[]
  /** These nodes get zeroed checkpoints, on which Kafka exits at each start. */
  readonly looping: readonly number[]
  readonly moreDamage?: string
}

/** The supervisor restarts a killed node at once, so the disks are damaged while the nodes are frozen. */
async function crash(deployment: Deployment, { killed, looping, moreDamage = '' }: Crash): Promise<void> {
  const before = await Promise.all(killed.map(async (node) => ({ node, ...(await deployment.processOf(node)) })))
  if (!before.every(({ pid }) => pid > 1)) throw new Error(`a node is not running: ${JSON.stringify(before)}`)
  const pids = before.map(({ pid }) => pid).join(' ')
  const checkpoints = looping.flatMap((node) =>
    ['replication', 'recovery-point'].map((kind) => `${deployment.logDirOf(node)}/${kind}-offset-checkpoint`),
  )
  await inGuest(
    `kill -STOP ${pids}`,
    ...checkpoints.map((file) => `head -c 80 /dev/zero >${file}`),
    moreDamage,
    `kill -KILL ${pids}`,
  )
  for (const { node, restarts } of before.filter((one) => looping.includes(one.node))) {
    const probe = async () => {
      const seen = await deployment.processOf(node)
      return seen.restarts >= restarts + RESTARTS_OF_A_LOOP ? { done: null } : { seen }
    }
    await until(`node ${node} to be in a crash loop`, probe, PATIENTLY)
  }
}

/** Node 2 crashes at each start, while the other two serve. */
export function crashLoop(deployment: Deployment): Promise<void> {
  return crash(deployment, { killed: [2], looping: [2] })
}

/** All nodes die at once, and two return into a crash loop. The leader of partition 0 has lost half of its log. */
export function powerLoss(deployment: Deployment, topic: string): Promise<void> {
  const segment = `${deployment.logDirOf(2)}/${topic}-0/${'0'.repeat(20)}.log`
  const moreDamage = `truncate --size $(($(stat --format %s ${segment}) / 2 + 1)) ${segment}`
  return crash(deployment, { killed: NODES, looping: [2, 3], moreDamage })
}

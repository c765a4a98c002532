import { until } from '../real-brokers/harness/until.js'
import type { Deployment } from './deployments/deployment.js'
import { inGuest, PATIENTLY } from './guest.js'
import { NODES } from './nodes.js'

/** The restart after the kill, and one after a start that failed by itself. */
const RESTARTS_OF_A_LOOP = 2

interface Crash {
  readonly killed: readonly number[]
  /** The nodes that fail each start from then on. */
  readonly looping: readonly number[]
  /** Commands for the guest's root. */
  readonly damage: readonly string[]
}

/** Kafka exits on such checkpoints at each start. */
function zeroedCheckpoints(deployment: Deployment, node: number): string[] {
  const folder = deployment.logDirOf(node)
  return ['replication', 'recovery-point'].map((kind) => `head -c 80 /dev/zero >${folder}/${kind}-offset-checkpoint`)
}

/** The supervisor restarts a killed node at once, so the disks are damaged while the nodes are frozen. */
export async function crash(deployment: Deployment, { killed, looping, damage }: Crash): Promise<void> {
  const before = await Promise.all(killed.map(async (node) => ({ node, ...(await deployment.processOf(node)) })))
  if (!before.every(({ pid }) => pid > 1)) throw new Error(`a node is not running: ${JSON.stringify(before)}`)
  const pids = before.map(({ pid }) => pid).join(' ')
  await inGuest(`kill -STOP ${pids}`, ...damage, `kill -KILL ${pids}`)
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
  return crash(deployment, { killed: [2], looping: [2], damage: zeroedCheckpoints(deployment, 2) })
}

/** All nodes die at once, and two return into a crash loop. The leader of partition 0 has lost half of its log. */
export function powerLoss(deployment: Deployment, topic: string): Promise<void> {
  const segment = `${deployment.logDirOf(2)}/${topic}-0/${'0'.repeat(20)}.log`
  const tear = `truncate --size $(($(stat --format %s ${segment}) / 2 + 1)) ${segment}`
  const looping = [2, 3]
  const damage = [...looping.flatMap((node) => zeroedCheckpoints(deployment, node)), tear]
  return crash(deployment, { killed: NODES, looping, damage })
}

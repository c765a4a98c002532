import { nodeStateOf, SILENCE_MS } from '../../incident/nodes/node-state.js'
import { isQuorumInSettings, type NodeOnHost, strandedBesideQuorum } from '../../kafka/cluster/nodes.js'
import { stopNodesForQuorum } from './restart-rules.js'
import type { ProposedStep } from './step.js'
import type { World } from './world.js'

const REASON =
  'It looks for the controllers at their former addresses until it is restarted. Its partitions are offline until later steps start the brokers again.'

/**
 * Proposes to stop the stranded brokers. A broker is stranded if the controllers work at new addresses, while it still
 * looks for them at the old ones. It keeps the addresses with which it started, and nothing shows whether those include
 * a new one. So it first gets `SILENCE_MS` to find the quorum, counted from when it was first seen stranded. It also
 * keeps serving until the settings name a voter, because its next start would fail.
 *
 * All of them stop before any starts. The quorum has fenced them without their knowing, so a restarted broker could
 * become the leader of a partition that another one still leads.
 */
export function stopStrandedBrokers(world: World, nodes: readonly NodeOnHost[]): ProposedStep[] {
  const { readAt } = world.reading.snapshot
  const hasHadTime = ({ id }: NodeOnHost): boolean => {
    const since = nodeStateOf(world, id).strandedSince ?? readAt
    return world.isForecast || readAt.getTime() - since.getTime() >= SILENCE_MS
  }
  const stranded = strandedBesideQuorum(nodes)
  if (!isQuorumInSettings(nodes) || !stranded.every(hasHadTime)) return []
  return stopNodesForQuorum(world, stranded, () => REASON)
}

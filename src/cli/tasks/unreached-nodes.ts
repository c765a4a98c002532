import type { Disks } from '../../hosts/disks.js'
import { type Hosts, localDisks } from '../../hosts/hosts.js'
import type { Supervisor } from '../../hosts/supervisor.js'
import type { UnnamedNode } from '../../hosts/supervisors/deployment.js'
import { NoBrokerReachableError } from '../../kafka/cluster/connections.js'
import type { SupervisedNode } from '../../kafka/cluster/supervised-node.js'
import { answeredWithin } from '../../lib/deadline.js'
import { failureOfStoppedNode } from '../../recovery/drive/inspection/last-failure.js'
import { readLastStartFromServerLog } from '../../recovery/drive/inspection/read-last-start.js'
import { readMarkedNodes } from '../../recovery/drive/nodes/release-holds.js'
import { RestartTracker } from '../../recovery/supervision/restart-tracker.js'
import { sightNode } from '../../recovery/supervision/sight-node.js'
import { HOST_PATIENCE_MS } from '../../recovery/supervision/supervision-reader.js'
import { markSentences, releaseRisks, supervisedSentences } from '../../views/supervised-nodes.js'
import type { CommandContext } from '../process/context.js'
import type { Output } from '../process/output.js'

/** How long an interrupted run still asks the supervisor for its holds. A second signal ends it at once. */
const AFTER_SIGNAL_MS = 5_000

type DescribedNode = Partial<SupervisedNode> & { readonly broker: number }

/** Prints why each node is down if no broker or disk gives an assessment, as when every pod is in a crash loop. */
export async function noteUnreachedNodes({ output, interruption }: CommandContext, hosts: Hosts): Promise<void> {
  const described = (await hosts.supervisor.findNodes()).map(({ broker, host }) => {
    const disks = hosts.disks(() => host)
    return answeredWithin(HOST_PATIENCE_MS.performed, describeNode(disks, broker))
  })
  noteNodes(
    output,
    (await interruption.whileReading(Promise.all(described))).flatMap((node) => node ?? []),
  )
}

async function describeNode(disks: Disks, broker: number): Promise<DescribedNode> {
  return { broker, ...new RestartTracker().after(await sightNode(disks, broker, false), Date.now(), null) }
}

/**
 * Prints which nodes a failed run leaves changed, such as those that it keeps stopped, and how to undo that by hand.
 */
export async function noteHolds(
  { output, interruption }: CommandContext,
  supervisor: Supervisor,
  disks: Disks,
  error: unknown,
): Promise<void> {
  // The session itself describes each node if no broker answers.
  if (error instanceof NoBrokerReachableError) return
  const reading = readMarkedNodes({ supervisor }, disks)
  const nodes =
    interruption.exit === null
      ? await interruption.whileReading(reading)
      : ((await answeredWithin(AFTER_SIGNAL_MS, reading)) ?? [])
  noteNodes(
    output,
    nodes.flatMap(({ broker, marks }) => (broker === null ? [] : { broker, marks })),
  )
}

function noteNodes(output: Output, nodes: readonly DescribedNode[]): void {
  const described = nodes.flatMap((node) => supervisedSentences(node.broker, node))
  for (const sentence of [...described, ...releaseRisks(nodes)]) output.note(sentence)
}

/** Warns of each node whose id is unknown, with the cause of its last failure and what would show the id. */
export async function noteUnnamedNodes(
  { output, interruption }: CommandContext,
  nodes: readonly UnnamedNode[],
): Promise<void> {
  const described = nodes.map(async ({ state, logCommand, howToIdentify }) => {
    const last = await readLastStartFromServerLog(localDisks, { serverLog: null, logCommand })
    // Such a node is in a crash loop, so its log may end with a start that is still under way.
    const { failure } = await failureOfStoppedNode(localDisks, undefined, state, last, true)
    return [
      `warning: Nothing shows the node id of ${state.name}.`,
      failure?.text,
      state.obstacle,
      typeof howToIdentify === 'string'
        ? howToIdentify
        : 'The command recover offers to hold it, and then reads the id on its disk.',
      ...state.marks.map((mark) => markSentences('It', mark)),
    ]
  })
  for (const sentences of await interruption.whileReading(Promise.all(described)))
    output.note(sentences.filter(Boolean).join(' '))
}

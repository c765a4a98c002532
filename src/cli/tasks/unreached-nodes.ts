import type { Disks } from '../../hosts/disks.js'
import type { Files } from '../../hosts/files.js'
import { type Hosts, localDisks } from '../../hosts/hosts.js'
import type { LogSources } from '../../hosts/layout.js'
import type { Supervisor } from '../../hosts/supervisor.js'
import type { UnnamedNode } from '../../hosts/supervisors/deployment.js'
import { NoBrokerReachableError } from '../../kafka/cluster/connections.js'
import type { SupervisedNode } from '../../kafka/cluster/supervised-node.js'
import { markOf, type SupervisedState } from '../../kafka/cluster/supervision.js'
import { answeredWithin } from '../../lib/deadline.js'
import { failureWithExit } from '../../recovery/drive/inspection/last-failure.js'
import { readLastStartFromServerLog } from '../../recovery/drive/inspection/read-last-start.js'
import { readMarkedNodes } from '../../recovery/drive/nodes/release-holds.js'
import { RestartTracker } from '../../recovery/supervision/restart-tracker.js'
import { sightNode } from '../../recovery/supervision/sight-node.js'
import { HOST_PATIENCE_MS } from '../../recovery/supervision/supervision-reader.js'
import { markSentences, releaseRisks, supervisedSentences } from '../../views/supervised-nodes.js'
import type { CommandContext } from '../process/context.js'
import type { Output } from '../process/output.js'

interface DescribedNode extends Partial<SupervisedNode> {
  readonly broker: number
  /** Why it has exited, if nothing restarts it. */
  readonly failure?: string
}

/** Says why each node is down, where neither a broker nor a disk gives an assessment, as when every pod is in a crash loop. */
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
  const sighting = await sightNode(disks, broker, false)
  const node = { broker, ...new RestartTracker().after(sighting, Date.now(), null) }
  // The restarts of a node have their cause already, and a hold has ended its last run by itself.
  if (sighting.state?.phase !== 'stopped' || markOf(node, 'held')) return node
  const failure = await lastFailureText(disks, await disks.logSourcesOf(broker), sighting.state)
  return { ...node, ...(failure !== undefined && { failure }) }
}

async function lastFailureText(
  files: Files,
  log: LogSources,
  { lastExit }: SupervisedState,
): Promise<string | undefined> {
  const last = await readLastStartFromServerLog(files, log)
  return failureWithExit(typeof last === 'string' ? null : (last?.failureIfRetried ?? null), lastExit)?.text
}

/** Prints the commands that undo what a run leaves behind when it ends with this error. */
export async function noteHolds(
  { output, interruption }: CommandContext,
  supervisor: Supervisor,
  disks: Disks,
  error: unknown,
): Promise<void> {
  // The session itself describes each node if no broker answers.
  if (interruption.exit !== null || error instanceof NoBrokerReachableError) return
  const nodes = await interruption.whileReading(readMarkedNodes({ supervisor }, disks))
  noteNodes(
    output,
    nodes.flatMap(({ broker, marks }) => (broker === null ? [] : { broker, marks })),
  )
}

function noteNodes(output: Output, nodes: readonly DescribedNode[]): void {
  const described = nodes.flatMap((node) => [
    ...(node.failure === undefined ? [] : [`Node ${node.broker} has exited. ${node.failure}`]),
    ...supervisedSentences(node.broker, node),
  ])
  for (const sentence of [...described, ...releaseRisks(nodes)]) output.note(sentence)
}

/** Warns of each node whose id is unknown, with the cause of its last failure and what would show the id. */
export async function noteUnnamedNodes(
  { output, interruption }: CommandContext,
  nodes: readonly UnnamedNode[],
): Promise<void> {
  const described = nodes.map(async ({ state, logCommand, wayOn }) => {
    const failure = await lastFailureText(localDisks, { serverLog: null, logCommand }, state)
    return [
      `warning: Nothing shows the node id of ${state.name}.`,
      failure,
      state.obstacle,
      typeof wayOn === 'string' ? wayOn : 'The command recover offers to hold it, and then reads the id on its disk.',
      ...state.marks.map((mark) => markSentences('It', mark)),
    ]
  })
  for (const sentences of await interruption.whileReading(Promise.all(described)))
    output.note(sentences.filter(Boolean).join(' '))
}

import type { Assessment } from '../assessment/assessment.js'
import { formerVotersOf, isController } from '../incident/nodes/node-state.js'
import { byLogEnd, type NodeOnHost } from '../kafka/cluster/nodes.js'
import { type ClusterSnapshot, isDedicatedController, type QuorumVoter } from '../kafka/cluster/snapshot.js'
import { isDynamic, majorityAmong } from '../kafka/cluster/voter-set.js'
import { failedVotersOf, type VoterState, voterLagOf, voterStateOf } from '../kafka/cluster/voters.js'
import { formatAddress } from '../kafka/protocol/transport/address.js'
import { count } from '../lib/text/wording.js'
import { type Document, table } from './document.js'
import type { Column } from './layout/columns.js'
import type { TextLine } from './lines.js'
import { documentText } from './render.js'

const PROCESSES = {
  stopped: 'stopped',
  controller: 'controller',
  starting: 'starting',
  serving: 'running',
} as const

/**
 * How a node's copy of the metadata log compares with the others, in a word or two. The voters with the newest log are
 * "best", unless a node without a vote has a newer one. They are then "behind".
 */
function verdictOf(
  { process, problem, log, isCurrent, standing, partsAt }: NodeOnHost,
  nodes: readonly NodeOnHost[],
): string {
  if (process === null && log === null) return 'not read'
  if (standing === 'rival' || standing === 'fork') return partsAt === undefined ? 'OTHER VOTERS' : 'OTHER HISTORY'
  if (problem !== null && process !== null) return 'cannot vote'
  if (log === null) return 'EMPTY'
  if (log.isDamaged) return 'DAMAGED'
  const better = comparedNodes(nodes).find((node) => !node.isCurrent && node.standing === 'best')
  return (better === undefined ? isCurrent : standing === 'best') ? 'best' : 'behind'
}

/** The voters, and any other node whose copy of the metadata log is of another history, or better than theirs. */
function comparedNodes(nodes: readonly NodeOnHost[]): NodeOnHost[] {
  const isAhead = ({ log }: NodeOnHost): boolean => nodes.every((one) => !one.isCurrent || byLogEnd(log, one.log) > 0)
  return nodes.filter(
    (node) => node.isVoter || (node.standing === 'best' ? isAhead(node) : node.standing !== undefined),
  )
}

/** The voters' metadata logs side by side. Empty if their hosts were not read. */
export function votersTable(nodes: readonly NodeOnHost[] = []): Document {
  return table<NodeOnHost>(
    [
      { title: 'VOTER', align: 'right', cell: ({ id, isVoter }) => (isVoter ? String(id) : `${id}, no vote`) },
      { title: 'HOST', cut: 'middle', drop: 1, cell: ({ host }) => host ?? '?' },
      { title: 'PROCESS', cell: ({ process }) => (process === null ? '?' : PROCESSES[process]) },
      { title: 'METADATA LOG', cell: (node) => verdictOf(node, nodes) },
      { title: 'EPOCH', align: 'right', cell: ({ log }) => (log === null ? '-' : count(log.epoch)) },
      { title: 'END OFFSET', align: 'right', cell: ({ log }) => (log === null ? '-' : count(log.offset)) },
    ],
    comparedNodes(nodes),
  )
}

const STATES: Readonly<Record<VoterState, string>> = {
  leader: 'leader',
  follower: 'follower',
  behind: 'BEHIND',
  replaced: 'CANNOT VOTE',
  down: 'DOWN',
}

/** The voters as the quorum's leader reports them, or else as their hosts show them. Empty if they are unknown. */
export function votersView({ nodes, quorum }: Pick<ClusterSnapshot, 'nodes' | 'quorum'>): Document {
  if (nodes !== undefined || quorum === null) return votersTable(nodes)
  const lagOf = (voter: QuorumVoter): string => {
    const lag = voterLagOf(voter, quorum)
    return lag === null ? '?' : count(lag)
  }
  const directory: Column<QuorumVoter> = { title: 'DIRECTORY ID', drop: 1, cell: (one) => one.directoryId ?? '?' }
  return table<QuorumVoter>(
    [
      { title: 'VOTER', align: 'right', cell: ({ id }) => String(id) },
      { title: 'STATE', cell: (voter) => STATES[voterStateOf(voter, quorum)] },
      {
        title: 'ADDRESS',
        cut: 'middle',
        drop: 2,
        cell: ({ listeners = [] }) => listeners.map(formatAddress)[0] ?? '?',
      },
      { title: 'LAG', align: 'right', cell: lagOf },
      ...(isDynamic(quorum.voters) ? [directory] : []),
    ],
    quorum.voters,
  )
}

/** `votersView` as text, below an empty line. A single node is left out, since it has no other log to compare with. */
export function voterLines(snapshot: ClusterSnapshot, width: number | null): TextLine[] {
  const view = snapshot.nodes?.length === 1 || snapshot.usesZookeeper ? [] : votersView(snapshot)
  return view.length === 0 ? [] : ['', ...documentText(view, { width, all: true })]
}

/** Such as "2 of 3 vote, and node 1 leads; node 3 DOWN". Empty unless a quorum works and has several voters. */
export function quorumSummary(snapshot: ClusterSnapshot): string {
  const { quorum, nodes } = snapshot
  if (nodes !== undefined || typeof quorum?.leader !== 'number' || quorum.voters.length < 2) return ''
  const failed = failedVotersOf(snapshot).map((voter) => `node ${voter.id} ${STATES[voterStateOf(voter, quorum)]}`)
  const { length } = quorum.voters
  const remarks = failed.length === 0 && majorityAmong(length) === length ? ['one failure ends the quorum'] : failed
  return [`${length - failed.length} of ${length} vote, and node ${quorum.leader} leads`, ...remarks].join('; ')
}

/** What to do about each dedicated controller that does not vote, once no step deals with it. */
export function failedControllerTexts({ reading: { snapshot } }: Assessment): string[] {
  return failedVotersOf(snapshot).flatMap(({ id, directoryId, isFetching }) => {
    if (!isDedicatedController(id, snapshot)) return []
    if (isFetching) return `Controller ${id} is still copying the metadata log.`
    return `Controller ${id} does not vote. If it runs, read its log. ${howToReplace(directoryId != null)}`
  })
}

/** What to do about each controller that a recovery has taken out of the voters, while the rest survive no failure. */
export function formerControllerTexts(assessment: Assessment): string[] {
  const { quorum } = assessment.reading.snapshot
  if (quorum === null || majorityAmong(quorum.voters.length) < quorum.voters.length) return []
  return formerVotersOf(assessment.incident.progress)
    .filter(({ id }) => isController(assessment, id))
    .map(({ id }) => `Controller ${id} no longer votes, so one failure ends the quorum. ${howToReplace(true)}`)
}

function howToReplace(isDynamicQuorum: boolean): string {
  const steps = isDynamicQuorum
    ? 'format it with --no-initial-controllers, start it, and run recover'
    : 'format it with the id of this cluster, and start it'
  return `To replace it, set up a machine with the same node.id and address, ${steps}.`
}

/** The table in one line, for a screen that has no room for it: "node 1 best, node 2 behind, node 3 EMPTY". */
export function votersText({ nodes = [] }: ClusterSnapshot): string {
  return comparedNodes(nodes)
    .map((node) => `node ${node.id} ${verdictOf(node, nodes)}`)
    .join(', ')
}

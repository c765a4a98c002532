import type { NodeOnHost } from '../kafka/cluster/nodes.js'
import type { ClusterSnapshot } from '../kafka/cluster/snapshot.js'
import { count } from '../lib/text/wording.js'
import { type Document, table } from './document.js'
import type { TextLine } from './lines.js'
import { documentText } from './render.js'

const PROCESSES = {
  stopped: 'stopped',
  controller: 'controller',
  starting: 'starting',
  serving: 'running',
} as const

function verdictOf({ process, problem, log, isCurrent }: NodeOnHost): string {
  if (process === null) return 'not read'
  if (problem !== null) return 'cannot vote'
  if (log === null) return 'EMPTY'
  if (log.isDamaged) return 'DAMAGED'
  return isCurrent ? 'best' : 'behind'
}

/** The voters' metadata logs side by side. Empty: their hosts were not read. */
export function votersTable(nodes: readonly NodeOnHost[] = []): Document {
  return table<NodeOnHost>(
    [
      { title: 'VOTER', align: 'right', cell: ({ id }) => String(id) },
      { title: 'HOST', cut: 'middle', drop: 1, cell: ({ host }) => host ?? '?' },
      { title: 'PROCESS', cell: ({ process }) => (process === null ? '?' : PROCESSES[process]) },
      { title: 'METADATA LOG', cell: verdictOf },
      { title: 'EPOCH', align: 'right', cell: ({ log }) => (log === null ? '-' : count(log.epoch)) },
      { title: 'END OFFSET', align: 'right', cell: ({ log }) => (log === null ? '-' : count(log.offset)) },
    ],
    nodes.filter(({ isVoter }) => isVoter),
  )
}

/** The same below an empty line. The only node has no other log to be compared with. */
export function voterLines({ nodes = [], usesZookeeper }: ClusterSnapshot, width: number | null): TextLine[] {
  return nodes.length < 2 || usesZookeeper ? [] : ['', ...documentText(votersTable(nodes), { width, all: true })]
}

/** The table in one line, for a screen that has no room for it: "node 1 best, node 2 behind, node 3 EMPTY". */
export function votersText({ nodes = [] }: ClusterSnapshot): string {
  return nodes.flatMap((node) => (node.isVoter ? `node ${node.id} ${verdictOf(node)}` : [])).join(', ')
}

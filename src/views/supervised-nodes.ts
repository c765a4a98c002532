import type { Assessment } from '../assessment/assessment.js'
import { nodeStatesOf } from '../incident/nodes/node-state.js'
import { wasHeldLast } from '../incident/nodes/restart-holds.js'
import type { Reading } from '../incident/state/reading.js'
import { restartsText, type SupervisedNode } from '../kafka/cluster/supervised-node.js'
import { markOf, type NodeMark } from '../kafka/cluster/supervision.js'
import { counted } from '../lib/text/wording.js'
import type { ReleaseOffer } from '../recovery/drive/ports/operator.js'
import { type Document, sentences } from './document.js'

// Describes nodes as their supervisor (systemd, Docker or Kubernetes) shows them. A mark is a temporary change that
// this program has made there. One kind is a hold, which keeps the node from starting until it is released.

const MARK_WORDS: Readonly<Record<NodeMark['kind'], { readonly label: string; readonly text: string }>> = {
  held: { label: 'held', text: 'has a hold by this program' },
  controllerOnly: { label: 'controller only', text: 'was set to run as a controller only by this program' },
  leftover: { label: 'change left', text: 'is not held, but a change by this program is left' },
}

/** A node's restarts and marks in a few words. Empty if it has neither. */
export function supervisedLabel({ restarts = null, marks = [], hang }: Partial<SupervisedNode> = {}): string {
  const restarting = restarts?.isCrashLoop ? `CRASH LOOP (${counted(restarts.count, 'restart')})` : 'restarting'
  return [
    ...(hang === undefined ? [] : ['HUNG']),
    ...(restarts === null ? [] : [restarting]),
    ...marks.map(({ kind }) => MARK_WORDS[kind].label),
  ].join(', ')
}

/** A node's exit or restarts with their cause, and its marks with the way to undo each. */
export function supervisedSentences(
  id: number,
  { restarts = null, marks = [], obstacle, hang, failure }: Partial<SupervisedNode> = {},
): string[] {
  return [
    ...(hang === undefined ? [] : [`Node ${id} hangs. ${hang}`]),
    ...(failure === undefined ? [] : [exitText([id], failure)]),
    ...(restarts === null ? [] : [restartsText(id, restarts)]),
    ...(obstacle === undefined ? [] : [obstacle]),
    ...marks.map((mark) => markSentences(`Node ${id}`, mark)),
  ]
}

function exitText(ids: readonly number[], failure: string): string {
  return `${ids.length === 1 ? `Node ${ids[0]} has` : `Nodes ${ids.join(', ')} have`} exited. ${failure}`
}

/** Why nodes have exited. Nodes with the same cause share their sentences. */
export function exitSentences({ supervised }: Reading): string[] {
  return [...Map.groupBy([...(supervised ?? [])], ([, { failure }]) => failure ?? '')].flatMap(([failure, nodes]) =>
    failure === ''
      ? []
      : exitText(
          nodes.map(([id]) => id),
          failure,
        ),
  )
}

export function markSentences(subject: string, { kind, undo }: NodeMark): string {
  return `${subject} ${MARK_WORDS[kind].text}. To undo that by hand: ${undo}`
}

/** What the undoing of these marks risks. Empty if none is a hold. */
export function releaseRisks(nodes: readonly Partial<Pick<SupervisedNode, 'marks'>>[]): string[] {
  const has = (kind: NodeMark['kind']): boolean => nodes.some(({ marks = [] }) => markOf({ marks }, kind) !== null)
  if (!has('held')) return []
  return [
    'Released nodes can start in any order. One with a damaged or emptied log can then lead, and the others truncate their records.',
    ...(has('controllerOnly') ? ['The quorum is interrupted if it depends on a temporary controller that stops.'] : []),
  ]
}

/** The offer to release held nodes. The risk comes before the commands, so that a short screen shows it. */
export function releaseView({ cause, nodes }: ReleaseOffer): Document {
  return [
    { sentence: `This run cannot go on: ${cause.replace(/\.$/, '')}.` },
    { sentence: 'Keep the holds if you can fix the cause. To give up this recovery, release them.' },
    ...sentences(releaseRisks(nodes), 'danger'),
    ...nodes.flatMap(({ name, release }) =>
      release === null
        ? []
        : [{ sentence: [`Release ${name}.`, ...release.notes].join(' ') }, { command: release.argv }],
    ),
  ]
}

export function allSupervisedSentences({ supervised }: Reading): string[] {
  return [...(supervised ?? [])].flatMap(([id, node]) => supervisedSentences(id, node))
}

/** The labels of all nodes in one phrase, such as "2, 3: held". Empty if no node has one. */
export function supervisedSummary({ supervised }: Reading): string {
  return [...Map.groupBy([...(supervised ?? [])], ([, node]) => supervisedLabel(node))]
    .flatMap(([label, nodes]) => (label === '' ? [] : `${nodes.map(([id]) => id).join(', ')}: ${label}`))
    .join('; ')
}

/** The changes of this program that outlast a run which stops here. */
export function heldSentences({ reading, incident }: Pick<Assessment, 'reading' | 'incident'>): string[] {
  const ofNodes = nodeStatesOf({ reading, incident }).flatMap(({ id, phase }) => {
    const { marks = [] } = reading.supervised?.get(id) ?? {}
    if (marks.length > 0) return supervisedSentences(id, { marks })
    return phase === 'stopped' && wasHeldLast(incident.progress, id)
      ? `Node ${id} stays down until a step starts it.`
      : []
  })
  return [...ofNodes, ...releaseRisks([...(reading.supervised?.values() ?? [])])]
}

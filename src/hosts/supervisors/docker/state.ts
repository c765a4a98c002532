import type { NodeMark, SupervisedState } from '../../../kafka/cluster/supervision.js'
import type { Container } from './container.js'
import { NODE_LABEL, POLICY_LABEL } from './own-containers.js'

/**
 * A node's container, and those that this program has created for it. `hold` never runs: it marks the node as kept
 * stopped, and its labels record the old restart policy. `twin` runs the node with the controller role only.
 */
export interface NodeContainers {
  readonly container: Container
  readonly hold: Container | null
  readonly twin: Container | null
}

/** The exit status after SIGKILL. */
const KILLED = 137

/** The restart policy from before the hold. Null if the node is not held, as when its container was recreated since. */
export function heldPolicyOf({ container, hold }: NodeContainers): string | null {
  return hold?.labels[NODE_LABEL] === container.id ? (hold.labels[POLICY_LABEL] ?? null) : null
}

/** @param previousExit how the process before the running one ended, if that is known */
export function supervisedState(
  now: NodeContainers,
  previousExit: Container['exit'],
  daemonNow: number,
): SupervisedState {
  const { container, twin } = now
  // After a reboot has stopped the twin, someone may have started the node's own container.
  const isTwinLast = twin !== null && (twin.phase === 'running' || Number(twin.startedAt) > Number(container.startedAt))
  const acting = isTwinLast && container.phase === 'stopped' ? twin : container
  const { name, phase, startedAt, finishedAt, restarts } = acting
  const exit = acting.exit ?? previousExit
  // Docker also reports a lack of memory that killed only another process, such as a health check.
  const event = exit?.isOutOfMemory && exit.status === KILLED ? 'outOfMemory' : null
  return {
    name: `container ${name}`,
    phase,
    runId: runIdOf(acting),
    uptimeMs: phase === 'running' && startedAt !== null ? Math.max(0, daemonNow - startedAt.getTime()) : null,
    restarts,
    lastExit: finishedAt && { at: finishedAt, status: exit?.status ?? null, event, startedAt: exit?.startedAt ?? null },
    marks: marksOf(now),
  }
}

/** Run ids sort by the time of their start. */
export function runIdOf({ id, startedAt }: Container): string | null {
  return startedAt && `${startedAt.toISOString()} ${id.slice(0, 12)}`
}

function marksOf(now: NodeContainers): NodeMark[] {
  const { container, hold, twin } = now
  const policy = heldPolicyOf(now)
  const marks: NodeMark[] = []
  if (twin !== null)
    marks.push({ kind: 'controllerOnly', undo: `Run "docker stop ${twin.name}" and "docker rm ${twin.name}".` })
  if (hold !== null && policy !== null)
    marks.push({
      kind: 'held',
      undo: `Run "docker update --restart ${policy} ${container.name}" and "docker rm ${hold.name}".`,
    })
  return marks
}

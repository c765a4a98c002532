import type { NodeExit } from './supervision.js'

/** A JVM that shuts down cleanly on SIGINT or SIGTERM exits with 128 plus that signal. */
const CLEAN_STATUSES = [0, 130, 143]
export const KILLED_STATUS = 137

const EVENT_TEXT: Readonly<Record<NonNullable<NodeExit['event']>, string>> = {
  outOfMemory:
    'It ran out of memory, and was killed. Raise its memory limit, free memory on its host, or lower -Xmx in KAFKA_HEAP_OPTS.',
  startTimeout:
    'Its supervisor stopped it, because its start timed out. Lengthen TimeoutStartSec or its startup probe.',
  failedProbe:
    'Kubernetes stopped it, because its liveness probe failed. If it was still starting, give it a longer startup probe.',
  stopTimeout: 'Its supervisor killed it, because its shutdown timed out. Lengthen TimeoutStopSec or its grace period.',
}

/** Says how a node's process failed, with advice if the exit shows a cause. Null if the exit was clean or is unknown. */
export function failedExitText(exit: NodeExit | null): string | null {
  if (exit?.event != null) return EVENT_TEXT[exit.event]
  if (exit?.status == null || CLEAN_STATUSES.includes(exit.status)) return null
  if (exit.status !== KILLED_STATUS) return `It exited with status ${exit.status}.`
  return 'It was killed with SIGKILL. Unless someone did that on purpose, search the kernel log for the OOM killer.'
}

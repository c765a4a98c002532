import type { Namespace } from './namespace.js'

const startedAt = '2026-01-01T00:00:00Z'

function crashing(exitCode: number, reason: string) {
  return {
    ready: false,
    restartCount: 5,
    state: { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 2m40s restarting failed container' } },
    lastState: { terminated: { exitCode, reason, startedAt, finishedAt: '2026-01-01T00:00:09Z' } },
  }
}

const CONTAINER_STATES = {
  ready: { ready: true, restartCount: 0, state: { running: { startedAt } } },
  unready: { ready: false, restartCount: 0, state: { running: { startedAt } } },
  crashLoop: crashing(1, 'Error'),
  outOfMemory: crashing(137, 'OOMKilled'),
}

/** Writes the status that a kubelet would report of a pod whose container is called `kafka`. */
export function reportPod(namespace: Namespace, pod: string, state: keyof typeof CONTAINER_STATES): Promise<void> {
  const container = CONTAINER_STATES[state]
  return namespace.setStatus(`pod/${pod}`, {
    phase: 'Running',
    conditions: [{ type: 'Ready', status: container.ready ? 'True' : 'False' }],
    containerStatuses: [{ name: 'kafka', image: '', imageID: '', ...container }],
  })
}

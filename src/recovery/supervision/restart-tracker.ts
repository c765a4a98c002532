import type { LoggedRun } from '../../disks/inspection/start-history.js'
import { LONGEST_PAUSE_MS, type SupervisedNode } from '../../kafka/cluster/supervised-node.js'
import { LAUNCH_MS, type NodeExit } from '../../kafka/cluster/supervision.js'
import { failureWithExit } from '../drive/inspection/last-failure.js'
import type { NodeSighting } from './sight-node.js'

/** A crash loop needs this many restarts. One alone may be a person's second try, or follow a single crash. */
const RESTARTS_OF_A_LOOP = 2

/** How long after an exit a restart is overdue. Supervisors may double the pause, and logs round to seconds. */
function overdueAfter(pauseMs: number): number {
  return Math.min(LONGEST_PAUSE_MS, 2 * pauseMs + 3_000)
}

/**
 * Decides from successive sightings of one node whether it is in a crash loop.
 *
 * A supervisor's restart count is no proof: a broker may have been restarted seven times in a year, and be starting
 * normally now. So a start must also have failed. The evidence is the server log, or two sightings of different young
 * processes. If the log has no INFO lines, it is the supervisor's report that the last process exited early.
 *
 * An unknown supervisor is recognised by its regular pauses. Example: three starts have failed, each 2 s after the
 * last. The node counts as restarting until 7 s have passed without a process. A later start is taken for a person's.
 */
export class RestartTracker {
  #lastRun: { readonly id: string; readonly seenAtMs: number; readonly isYoung: boolean } | null = null
  /** How often a young process was replaced between sightings, and the longest pause without a process. */
  #seen = { restarts: 0, pauseMs: 0 }
  /** For how long no process had been seen at the last sighting. */
  #idleMs = 0
  #requestedAtMs: number | null = null
  #last: SupervisedNode['restarts'] = null

  /** @param requestedAtMs when a step last started or held the node. Earlier restarts no longer count. */
  after(sighting: NodeSighting, nowMs: number, requestedAtMs: number | null): SupervisedNode {
    const { state, marks, run, process, logged } = sighting
    this.#countRestarts(sighting, nowMs, requestedAtMs)
    const ended = endedRunsOf(sighting)
    const failed = ended.slice(ended.findLastIndex(({ stage }) => stage === 'started') + 1)
    const inLog = restartsInLog(sighting, failed, nowMs - (requestedAtMs ?? Number.NEGATIVE_INFINITY))
    const count = state?.restarts ?? Math.max(inLog.restarts, this.#seen.restarts, this.#last?.count ?? 0)
    const hasStartFailed = logged.length > 0 ? failed.length > 0 : wasYoung(state?.lastExit ?? null)
    const isCrashLoop =
      count >= RESTARTS_OF_A_LOOP && (hasStartFailed || this.#seen.restarts > 0 || this.#last?.isCrashLoop === true)

    const quietMs = Math.min(sighting.logAgeMs ?? LAUNCH_MS, nowMs - (this.#lastRun?.seenAtMs ?? nowMs - LAUNCH_MS))
    const isRestartDue =
      (isCrashLoop || this.#last !== null) && quietMs < overdueAfter(Math.max(inLog.pauseMs, this.#seen.pauseMs))
    const isServing = (process === 'serving' || process === 'controller') && logged.at(-1)?.stage !== 'failed'
    const whileRunning = run !== null && run.uptimeMs < LAUNCH_MS && !isServing ? 'launched' : 'running'
    const otherwise = state?.phase ?? (isRestartDue ? 'restarting' : 'stopped')
    const phase = run !== null || isServing ? whileRunning : otherwise

    const isRestarted =
      isCrashLoop || this.#last !== null || (phase === 'launched' && (state?.restarts ?? inLog.restarts) > 0)
    const isShown = phase === 'restarting' || (isRestarted && phase !== 'running' && phase !== 'stopped')
    const failure =
      (failed.findLast((one) => one.failure !== null) ?? ended.at(-1))?.failure ??
      (isCrashLoop ? sighting.undatedFailure : null)
    const cause = failureWithExit(failure ?? null, state?.lastExit ?? null)?.text ?? this.#last?.cause ?? null
    this.#last = isShown ? { count, isCrashLoop, isLoading: mayBeLoading(sighting), cause } : null
    const { name = null, obstacle } = state ?? {}
    // After a failed start, an unknown supervisor may still restart the node. In a crash loop, that is already overdue.
    const hasJustFailed =
      state === null && phase === 'stopped' && failed.length > 0 && !isCrashLoop && quietMs < LONGEST_PAUSE_MS
    const node = {
      name,
      phase,
      marks,
      restarts: this.#last,
      ...(sighting.isLoading && { isLoading: true as const }),
      ...(hasJustFailed && { hasJustFailed }),
      ...(sighting.failure !== undefined && { failure: sighting.failure }),
      ...(sighting.hang !== undefined && { hang: sighting.hang }),
    } as const
    if (obstacle === undefined) return node
    // The step that holds a restarting node quotes its cause, so the obstacle belongs there.
    if (this.#last === null) return { ...node, obstacle }
    return { ...node, restarts: { ...this.#last, cause: [obstacle, cause].filter(Boolean).join(' ') } }
  }

  #countRestarts({ run, process, state }: NodeSighting, nowMs: number, requestedAtMs: number | null): void {
    const last = this.#lastRun
    const isOver = (run === null && process === 'serving') || state?.restarts === 0 || (run?.uptimeMs ?? 0) >= LAUNCH_MS
    const pauseMs = last === null ? 0 : nowMs - last.seenAtMs
    if (isOver || requestedAtMs !== this.#requestedAtMs || (run === null && pauseMs > LONGEST_PAUSE_MS)) {
      this.#seen = { restarts: 0, pauseMs: 0 }
      this.#lastRun = null
      this.#last = null
    } else if (run !== null && last?.isYoung && last.id !== run.id) {
      this.#seen = { restarts: this.#seen.restarts + 1, pauseMs: Math.max(this.#seen.pauseMs, this.#idleMs) }
    }
    this.#requestedAtMs = requestedAtMs
    this.#idleMs = run === null ? pauseMs : 0
    if (run !== null) this.#lastRun = { id: run.id, seenAtMs: nowMs, isYoung: run.uptimeMs < LAUNCH_MS }
  }
}

function wasYoung(exit: NodeExit | null): boolean {
  return exit?.at != null && exit.startedAt != null && exit.at.getTime() - exit.startedAt.getTime() < LAUNCH_MS
}

/** Whether the end of the log was written by the present process. A JVM needs a while before its first entry. */
function hasLogged({ run, process, logged, logAgeMs }: NodeSighting): boolean {
  if (run === null) return false
  if (process !== 'stopped') return true
  return logged.at(-1)?.stage === 'begun' && (logAgeMs ?? 0) <= run.uptimeMs + 1_000
}

function endedRunsOf(sighting: NodeSighting): readonly LoggedRun[] {
  const { logged } = sighting
  return hasLogged(sighting) && logged.at(-1)?.stage !== 'failed' ? logged.slice(0, -1) : logged
}

/** Whether the broker may be loading its logs. It locks its directories first; without a server log, that counts. */
function mayBeLoading({ run, process, logged }: NodeSighting): boolean {
  const stage = logged.at(-1)?.stage
  return run !== null && process !== 'stopped' && stage !== 'begun' && stage !== 'failed'
}

/** Counts the regularly spaced restarts after failed starts, within the last `sinceMs` of the server log. */
function restartsInLog(sighting: NodeSighting, failed: readonly LoggedRun[], sinceMs: number) {
  const { logged, run, logAgeMs } = sighting
  let [restarts, pauseMs] = [0, 0]
  for (const one of failed) {
    const next = logged[logged.indexOf(one) + 1]
    if (next === undefined) break
    const [own, nextMs] = [one.beforeEndMs, next.beforeEndMs?.first]
    const isCounted = own !== null && nextMs !== undefined && own.first + (logAgeMs ?? 0) <= sinceMs
    const gapMs = isCounted ? own.last - nextMs : Number.POSITIVE_INFINITY
    const isInRhythm = gapMs >= 0 && gapMs <= (restarts === 0 ? LONGEST_PAUSE_MS : overdueAfter(pauseMs))
    restarts = isInRhythm ? restarts + 1 : 0
    pauseMs = isInRhythm ? Math.max(pauseMs, gapMs) : 0
  }
  // The loop in the log may have ended long before the present process began.
  const idleMs = run === null || hasLogged(sighting) ? 0 : (logAgeMs ?? LAUNCH_MS) - run.uptimeMs
  return { restarts: idleMs > overdueAfter(pauseMs) ? 0 : restarts, pauseMs }
}

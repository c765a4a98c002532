import { counted } from '../../lib/text/wording.js'
import type { SupervisedState } from './supervision.js'

/**
 * The longest pause that a supervisor, such as systemd or Docker, is assumed to make before it restarts a failed node.
 * If the supervisor is unknown, a start after a longer pause does not count as its restart.
 */
export const LONGEST_PAUSE_MS = 60_000

/** The restarts of a node that has exited, and does not serve again yet. */
export interface NodeRestarts {
  /** The supervisor's count of restarts. If the supervisor is unknown, the number that the host shows. */
  readonly count: number
  /** Whether the node's starts keep failing. Otherwise the current or the next start may well succeed. */
  readonly isCrashLoop: boolean
  /** Whether the present process may be loading its logs, or has loaded them, and has not failed. */
  readonly isLoading: boolean
  /** Why the last process ended, in sentences. Null if neither its log nor its supervisor shows that. */
  readonly cause: string | null
}

/** A node's state according to its supervisor and its host. It has no times, so readings of a steady node are equal. */
export interface SupervisedNode extends Pick<SupervisedState, 'marks' | 'obstacle'> {
  /** The supervisor's name for the node. Null if the supervisor is unknown. */
  readonly name: string | null
  /** `launched` means that a process has run for a few minutes at most, and may not have locked its directories yet. */
  readonly phase: SupervisedState['phase'] | 'launched'
  /** Null if the node serves, stays stopped, or was started on request and has not exited since. */
  readonly restarts: NodeRestarts | null
  /** Set if the node's process has locked its directories, and its server log shows that it is loading their logs. */
  readonly isLoading?: true
  /** Set if the last start has only just failed, and nothing shows whether an unknown supervisor will try again. */
  readonly hasJustFailed?: true
  /**
   * Why the process failed, in sentences. Set if the supervisor leaves the node stopped, and no hold has stopped it.
   */
  readonly failure?: string
  /** The host's proof that the process cannot serve, as a sentence. Not answering this machine is no such proof. */
  readonly hang?: string
}

/** Keyed by node id. A node is absent if its host was not asked or has not answered. */
export type SupervisedNodes = ReadonlyMap<number, SupervisedNode>

/** Says how a node is being restarted, and why. */
export function restartsText(id: number, { count, isCrashLoop, isLoading, cause }: NodeRestarts): string {
  const state = isCrashLoop
    ? `Node ${id} is in a crash loop, with ${counted(count, 'restart')}.`
    : `Node ${id} is being restarted.`
  const loading = isCrashLoop && isLoading && 'It may be loading its logs now, and is left alone.'
  return [state, loading, cause].filter(Boolean).join(' ')
}

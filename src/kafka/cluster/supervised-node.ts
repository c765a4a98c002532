import { counted } from '../../lib/text/wording.js'
import type { SupervisedState } from './supervision.js'

/** A start that follows a failure later than this is not taken for that of an unknown supervisor. */
export const LONGEST_PAUSE_MS = 60_000

/** The restarts of a node that has exited, and does not serve again yet. */
export interface NodeRestarts {
  /** As the supervisor counts them. Without one, as many as the host shows. */
  readonly count: number
  /** Whether its starts keep failing. Otherwise the present or the next start may well succeed. */
  readonly isCrashLoop: boolean
  /** Whether the present process may be loading its logs, or has loaded them, and has not failed. */
  readonly isLoading: boolean
  /** Why the last process ended, in sentences. Null if neither its log nor its supervisor shows that. */
  readonly cause: string | null
}

/** What a node's supervisor and its host show together. It has no times, so two readings of a steady node are equal. */
export interface SupervisedNode extends Pick<SupervisedState, 'marks' | 'obstacle'> {
  /** The supervisor's name for the node. Null if the supervisor is unknown. */
  readonly name: string | null
  /** `launched` means that a process has run for a few minutes at most, and may not have locked its directories yet. */
  readonly phase: SupervisedState['phase'] | 'launched'
  /** Null if the node serves, stays stopped, or was started on request and has not exited since. */
  readonly restarts: NodeRestarts | null
  /** Its process holds its directories, and its server log shows that it loads their logs. */
  readonly isLoading?: true
  /** Its last start has only just failed, and nothing shows whether an unknown supervisor will try again. */
  readonly hasJustFailed?: true
  /** Why its process has failed, in sentences, if its supervisor leaves it stopped and no hold has stopped it. */
  readonly failure?: string
  /** A sentence with the host's proof that the process cannot serve. That it does not answer this machine is no proof. */
  readonly hang?: string
}

/** By node id. A node whose host was not asked or has not answered is absent. */
export type SupervisedNodes = ReadonlyMap<number, SupervisedNode>

/** Says how a node is being restarted, and why. */
export function restartsText(id: number, { count, isCrashLoop, isLoading, cause }: NodeRestarts): string {
  const state = isCrashLoop
    ? `Node ${id} is in a crash loop, with ${counted(count, 'restart')}.`
    : `Node ${id} is being restarted.`
  const loading = isCrashLoop && isLoading && 'It may be loading its logs now, and is left alone.'
  return [state, loading, cause].filter(Boolean).join(' ')
}

// A supervisor is whatever restarts a node's process: systemd, Docker or Kubernetes. These types are what it reports.

/** How a node's last process ended, as its supervisor recorded it. */
export interface NodeExit {
  /** By the host's clock. Null if it is not recorded. */
  readonly at: Date | null
  /** The exit status, or 128 plus the number of the signal. Null if it is not recorded. */
  readonly status: number | null
  /** Set if the kernel or the supervisor ended the process. */
  readonly event: 'outOfMemory' | 'startTimeout' | 'stopTimeout' | 'failedProbe' | null
  /** When that process had started. Null or absent if the supervisor no longer shows it. */
  readonly startedAt?: Date | null
}

/** A process that has run for longer is no longer part of a crash loop. */
export const LAUNCH_MS = 300_000

/** A temporary change by this program. It is marked where it was made, so that it is found without the state folder. */
export interface NodeMark {
  /**
   * - held: the node is stopped, and its supervisor is kept from restarting it. This is called a hold.
   * - controllerOnly: a combined node is set to run without its broker role.
   * - leftover: something else has undone a hold, and a part of that hold remains.
   */
  readonly kind: 'held' | 'controllerOnly' | 'leftover'
  /** A sentence that says how to undo the change by hand. */
  readonly undo: string
}

/** The code of a risk in every change that a supervisor makes. */
export type SupervisorRisk = 'untestedStrimzi'

/** What a supervisor reports about one node. */
export interface SupervisedState {
  /** The supervisor's own name for the node, such as `unit kafka.service` or `container kafka-1`. */
  readonly name: string
  /**
   * `restarting` means that no process runs, and that the supervisor will start one. `stopped` means that it will not.
   */
  readonly phase: 'running' | 'stopping' | 'restarting' | 'stopped'
  /** Differs for each process that the supervisor starts. Null if none has run. */
  readonly runId: string | null
  /** How long the current process has run. Null if none runs. */
  readonly uptimeMs: number | null
  /** The restarts that the supervisor has made by itself since the last start on request. Null if it counts none. */
  readonly restarts: number | null
  readonly lastExit: NodeExit | null
  readonly marks: readonly NodeMark[]
  /** A sentence on what keeps the node from starting or from serving, such as a claim that is not bound. */
  readonly obstacle?: string
}

/** The node's mark of this kind, if its state is known and it has one. */
export function markOf(
  node: Pick<SupervisedState, 'marks'> | null | undefined,
  kind: NodeMark['kind'],
): NodeMark | null {
  return node?.marks.find((mark) => mark.kind === kind) ?? null
}

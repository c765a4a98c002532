export type RefusalReason =
  | 'readOnly'
  /** The plan, or the journal, is of another cluster than the one connected to. */
  | 'otherCluster'
  /** An interrupted run has left assignments reordered, so `restore` must run first. */
  | 'unfinishedJournal'
  /** Another process is changing this cluster right now. */
  | 'running'
  /** The journal cannot be written, and nothing is written to a cluster without one. */
  | 'journalUnavailable'
  /** A plan that names a partition twice, or that does not fit together. */
  | 'malformedPlan'
  /** Saved records that do not fit this cluster, or that must not be produced. */
  | 'notProducible'
  /** A step of the guided recovery is not acknowledged, cannot be skipped, or cannot run on this cluster. */
  | 'step'
  /** The cluster, or the operator's answer, does not allow an election now. */
  | 'election'
  /** A declaration that the cluster contradicts. */
  | 'contradicted'

/** An operation was refused before it wrote anything (exit code 4). The one-line message says why, and what to do. */
export class RefusedError extends Error {
  override readonly name = 'RefusedError'
  constructor(
    readonly reason: RefusalReason,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options)
  }
}

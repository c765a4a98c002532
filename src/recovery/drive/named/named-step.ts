import type { Cluster } from '../../../kafka/cluster/cluster.js'
import { RefusedError } from '../../../lib/refused.js'
import { readOnlyText } from '../../../lib/text/wording.js'
import { DeclinedError } from '../perform/election.js'
import { type Operator, untilStopped } from '../ports/operator.js'

/**
 * A step that a command has built from what the operator named, such as the replay of a folder. No assessment proposes
 * it, so it has no forecast, and it needs no incident: the undo of a copy runs on a host that knows no cluster. Its work
 * keeps a journal of its own, and checks each partition or file again before it writes.
 */
export interface NamedStep<Result> {
  /**
   * The checks and the confirmation before a write. Absent if the step only reads, or if it does these itself, as an
   * election does.
   */
  readonly write?: {
    /** Ends the refusal of a read-only session, as in "nothing is replayed". */
    readonly refused: string
    /** Absent if the step sends no request. */
    readonly cluster?: Pick<Cluster, 'refuseMixedClusters'>
    /** Any further check that must pass before the operator is asked. @throws RefusedError */
    check?(): Promise<void>
    /** The phrase that a person types to confirm the step. Null if it can change nothing. */
    readonly phrase: string | null
  }
  perform(operator: Operator): Promise<Result>
}

interface NamedStepSession {
  readonly readOnly: boolean
}

/**
 * Checks that a named step is allowed, asks for its confirmation, and performs it. @throws RefusedError if nothing was
 * sent
 */
export async function takeNamedStep<Result>(
  step: NamedStep<Result>,
  session: NamedStepSession,
  operator: Operator,
): Promise<Result> {
  return (await confirmNamedStep(step, session, operator))()
}

/**
 * Checks and confirms a named step, and resolves to the function that performs it. A front end can use this to change
 * its display between the question and the work.
 */
export async function confirmNamedStep<Result>(
  step: NamedStep<Result>,
  { readOnly }: NamedStepSession,
  operator: Operator,
): Promise<() => Promise<Result>> {
  const { write } = step
  if (write === undefined) return () => step.perform(operator)
  if (readOnly) throw new RefusedError('readOnly', readOnlyText(write.refused))
  await untilStopped(Promise.all([write.check?.(), write.cluster?.refuseMixedClusters()]), operator.stop)
  if (write.phrase !== null && (await operator.confirm({ kind: 'named', phrase: write.phrase })) !== 'yes')
    throw new DeclinedError('step', 'it was not confirmed; nothing was sent')
  return () => {
    operator.progress({ type: 'writing' })
    return step.perform(operator)
  }
}

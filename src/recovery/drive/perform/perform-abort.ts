import { unendedTransactions } from '../../../assessment/consumers/hanging-transactions.js'
import { RequestFailedError } from '../../../kafka/cluster/cluster.js'
import type { OpenInLog, PartitionOffset } from '../../../kafka/cluster/consumers.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { shareText } from '../../../lib/text/wording.js'
import { findUnendedTransactions } from '../../read/check-transactions.js'
import type { StepOutcome } from '../ports/operator.js'
import type { ConfirmedStepPorts, StepJob } from '../ports/performing.js'

const placeOf = (one: PartitionOffset): string => `${partitionName(one)} at offset ${one.offset}`

/**
 * Aborts the transactions that the preview showed. The coordinators are asked again first: if a producer has resumed
 * since, its old records now belong to a live transaction, which must not be aborted. Afterwards, the leaders are read
 * to confirm that each transaction has ended.
 */
export async function performAbort(
  { assessment, step, action }: StepJob<'abortTransactions'>,
  ports: ConfirmedStepPorts,
): Promise<StepOutcome> {
  const { cluster, stop } = ports
  const shown = new Set(action.transactions.map(placeOf))
  const problems = new Map<string, string>()
  const aborted: string[] = []
  for (const open of (await unendedTransactions(cluster, step.partitions)).hanging) {
    const place = placeOf({ ...open, offset: open.startOffset })
    if (!shown.has(place) || stop.aborted) continue
    // 'no' means that no coordinator will write this transaction's marker.
    const problem =
      open.ends === 'no' ? await abort(open, ports) : 'it is no longer proven that no coordinator will end it'
    if (problem === null) aborted.push(`${place} (producer ${open.producerId})`)
    else problems.set(place, problem)
  }
  const findings = await findUnendedTransactions(cluster, step.partitions)
  const failures = findings.flatMap(({ kind, offset, ...partition }) => {
    if (offset === null) return kind === 'unread' ? `${partitionName(partition)}: it could not be read again` : []
    const place = placeOf({ ...partition, offset })
    return shown.has(place) ? `${place}: ${problems.get(place) ?? 'the transaction is still open'}` : []
  })
  // Mark each partition as 'ending', so that the next reading searches its batches. They show whether the producer had
  // begun another transaction without a marker in between, so that Kafka took the two for one.
  const ending = step.partitions.map(
    ({ topic, partition }) => ({ topic, partition, kind: 'ending', offset: null }) as const,
  )
  const checked = { partitions: step.partitions, findings: [...findings, ...ending] }
  return {
    isDone: failures.length === 0,
    text: `Aborted ${shareText(aborted.length, shown.size, 'transaction')}${aborted.length === 0 ? '' : `: ${aborted.join(', ')}`}.`,
    notes: failures,
    events: [{ type: 'transactionsChecked', ...checked, at: assessment.reading.snapshot.readAt }],
  }
}

/** Returns why the marker was not written, or null. */
async function abort(open: OpenInLog, { cluster, requestTimeoutMs }: ConfirmedStepPorts): Promise<string | null> {
  try {
    const [answer] = await cluster.abortTransaction(open, requestTimeoutMs)
    if (answer?.code === 0) return null
    return answer?.name === 'CLUSTER_AUTHORIZATION_FAILED'
      ? 'this user needs the permission ClusterAction on the cluster'
      : `its leader answered ${answer?.name ?? 'for no partition'}`
  } catch (error) {
    if (!(error instanceof RequestFailedError)) throw error
    return error.message
  }
}

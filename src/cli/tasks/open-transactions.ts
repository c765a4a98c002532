import { hangingTransactions } from '../../assessment/consumers/hanging-transactions.js'
import { openTransactionLines } from '../../assessment/consumers/impact-lines.js'
import { mayLackRecords } from '../../incident/ledger.js'
import { isRecent } from '../../incident/lifecycle.js'
import { INTERNAL_TOPICS } from '../../kafka/cluster/snapshot.js'
import type { SessionRead } from './session.js'

/**
 * Warns of the transactions whose end a truncation of this incident has removed, each with the command that aborts it.
 * They block read_committed consumers for good, also in a partition that is never replayed.
 */
export async function truncatedTransactionLines(
  { assessment, connected }: SessionRead,
  all: boolean,
): Promise<string[]> {
  const { progress } = assessment.incident
  const truncated = progress.partitions.filter(
    (watched) => mayLackRecords(watched) && !INTERNAL_TOPICS.has(watched.topic),
  )
  if (connected === null || truncated.length === 0 || !isRecent(progress, assessment.reading.snapshot.readAt)) return []
  const hanging = await hangingTransactions(connected.cluster, truncated).catch(() => null)
  if (hanging === null) return ['warning: the truncated partitions could not be checked for open transactions']
  if (hanging.length === 0) return []
  return [
    'warning: read_committed consumers do not get what comes after an open transaction:',
    ...openTransactionLines(hanging, all, connected.tools),
  ]
}

import { hangingTransactions } from '../../assessment/consumers/hanging-transactions.js'
import { openTransactionLines } from '../../assessment/consumers/impact-lines.js'
import { mayLackRecords } from '../../incident/ledger.js'
import { isRecent } from '../../incident/lifecycle.js'
import { replicaFindingsOf } from '../../incident/replica-checks.js'
import { INTERNAL_TOPICS, partitionName, partitionNamed } from '../../kafka/cluster/snapshot.js'
import type { SessionRead } from './session.js'

/**
 * Warns of the transactions that have lost their end marker in this incident, each with the command that aborts it.
 * They block read_committed consumers for good, also in a partition that is never replayed.
 */
export async function truncatedTransactionLines(
  { assessment, connected }: SessionRead,
  all: boolean,
): Promise<string[]> {
  const { progress } = assessment.incident
  const blocked = replicaFindingsOf(progress).transactions?.filter(({ kind }) => kind === 'open') ?? []
  const truncated = progress.partitions.filter(
    (watched) => mayLackRecords(watched) && !INTERNAL_TOPICS.has(watched.topic),
  )
  const affected = [...new Set([...blocked, ...truncated].map(partitionName))].map(partitionNamed)
  if (connected === null || affected.length === 0 || !isRecent(progress, assessment.reading.snapshot.readAt)) return []
  const hanging = await hangingTransactions(connected.cluster, affected).catch(() => null)
  if (hanging === null) return ['warning: the truncated partitions could not be checked for open transactions']
  if (hanging.length === 0) return []
  return [
    'warning: read_committed consumers do not get what comes after an open transaction:',
    ...openTransactionLines(hanging, all, connected.tools),
  ]
}

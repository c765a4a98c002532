import { rangesToReplay } from '../../incident/ledger/ledger.js'
import type { WatchedPartition } from '../../incident/state/record.js'
import { findPartition, hasLeader } from '../../kafka/cluster/partition-map.js'
import { isCompacted, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import type { Assessment } from '../assessment.js'
import type { ProposedStep } from './step.js'

/** Deletes the records again that a leader serves although another replica had deleted them. Proven ones come first. */
export function repeatDeletions(assessment: Assessment): ProposedStep | null {
  const { snapshot } = assessment.reading
  const serving = assessment.incident.progress.partitions.filter((watched) => {
    const state = watched.servedAgain && findPartition(snapshot.partitions, watched)
    return typeof state?.leader === 'number' && sameTopic(state, watched.state?.topicId ?? null)
  })
  for (const isProven of [true, false]) {
    const deletions = serving.flatMap((watched) => {
      const { topic, partition, servedAgain } = watched
      const offset = isProven ? servedAgain?.provenEnd : servedAgain?.likelyEnd
      if (servedAgain === undefined || offset === undefined || awaitsReplay(assessment, watched, offset)) return []
      return { topic, partition, from: servedAgain.from, offset }
    })
    if (deletions.length === 0) continue
    const action = { kind: 'repeatDeletion', deletions, isProven } as const
    return { action, partitions: deletions, accept: isProven ? [] : ['unprovenDeletion'] }
  }
  return null
}

/**
 * Whether the replay has to come first. It leaves out what lies below the leader's log start, and in a compacted topic
 * the keys whose tombstones may have. Example: offsets 5-7 of another branch are saved, and the deletion reaches 12.
 */
function awaitsReplay({ steps, reading }: Assessment, watched: WatchedPartition, offset: number): boolean {
  const replay = steps.find(({ kind }) => kind === 'produce')
  if (!replay?.partitions.some((one) => partitionName(one) === partitionName(watched))) return false
  const config = reading.snapshot.topicConfigs.get(watched.topic)
  const mayBeCompacted = config === undefined || isCompacted(config)
  return mayBeCompacted || rangesToReplay(watched, reading.missingFolders).some(({ from }) => from < offset)
}

/**
 * Aborts the transactions that no coordinator will end. Each may have committed: a coordinator keeps only the result of
 * its producer's last transaction, and does not report which partitions that one had.
 */
export function abortHangingTransactions({ incident, reading }: Assessment): ProposedStep | null {
  const transactions = (incident.progress.transactions?.findings ?? []).flatMap(({ topic, partition, kind, offset }) =>
    kind === 'open' && offset !== null && hasLeader({ topic, partition }, reading.snapshot)
      ? { topic, partition, offset }
      : [],
  )
  if (transactions.length === 0) return null
  const partitions = [...new Map(transactions.map((one) => [partitionName(one), one])).values()]
  return { action: { kind: 'abortTransactions', transactions }, partitions, accept: ['mayHaveCommitted'] }
}

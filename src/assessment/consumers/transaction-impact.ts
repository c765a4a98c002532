import type { CoordinatedTransaction, OpenInLog, TransactionsRead } from '../../kafka/cluster/consumers.js'

/** A transaction that is open in the designated leader's log. Until it ends, consumers with isolation.level=read_committed stop at its first record. */
export interface TransactionImpact extends OpenInLog {
  /** What its coordinator has of it; null: none reports it. */
  readonly coordinated: Pick<CoordinatedTransaction, 'transactionalId' | 'state'> | null
  /**
   * yes: its coordinator ends it once the partition has a leader. no: the coordinator has ended it already, and the log that has the end marker loses it.
   * unknown: not every coordinator could be read.
   */
  readonly ends: 'yes' | 'no' | 'unknown'
}

export function transactionImpact({
  openInLogs,
  coordinated,
  offline,
  partitions,
  notRead,
}: Pick<TransactionsRead, 'openInLogs' | 'coordinated' | 'offline' | 'partitions' | 'notRead'>): TransactionImpact[] {
  const allRead = partitions !== null && offline.length === 0 && notRead.length === 0
  return openInLogs.map((open) => {
    const found = coordinated.find(
      ({ producerId, partitions: some }) =>
        producerId === open.producerId &&
        some.some(({ topic, partition }) => topic === open.topic && partition === open.partition),
    )
    if (found === undefined) return { ...open, coordinated: null, ends: allRead ? 'no' : 'unknown' }
    return { ...open, coordinated: { transactionalId: found.transactionalId, state: found.state }, ends: 'yes' }
  })
}

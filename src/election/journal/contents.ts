import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { ProcessIdentity } from '../../lib/files/process-table.js'
import { JOURNAL_FORMAT, type JournalEntry, type JournalledOrder } from './entry.js'
import { LineReader, type LinesRead } from './read-lines.js'

/** A partition that, according to the journal, may still have the replica order of the election. */
export interface LeftOrder extends JournalledOrder {
  /** When the re-ordering was last journalled. All times here are by the writer's clock, and may be invalid dates. */
  readonly announcedAt: Date
  /** How often the re-ordering was journalled, which is the most requests that may have been sent. */
  readonly announcements: number
  /** When the cluster confirmed the re-ordering. Null if it is not known to have been applied. */
  readonly reorderedAt: Date | null
  /** When an election was last journalled, or null. Kafka may still apply it for some time after a crash. */
  readonly electionAt: Date | null
  /** When restoring the order was last journalled. If applied late, that request would change a later run's order. */
  readonly restoreAnnouncedAt: Date | null
  /** Why the last attempt did not restore the order, if that was reported to the operator. Otherwise null. */
  readonly reported: string | null
}

/** The state that a journal records, built from its readable lines. */
export interface JournalContents extends LinesRead {
  /** Null if no readable line names the cluster. */
  readonly clusterId: string | null
  readonly planId: string | null
  readonly startedAt: string | null
  readonly owner: ProcessIdentity | null
  /** The folder in which the truncated records were saved. Null if there is none, or no readable line names it. */
  readonly salvage: string | null
  readonly state: 'open' | 'suspended' | 'closed'
  /** The number of partitions for which an election was journalled. */
  readonly elections: number
  /** When `restore` first continued this journal in place of its writer, or null if it never has. */
  readonly takenOverAt: Date | null
  readonly left: readonly LeftOrder[]
}

/**
 * Reads a whole journal as a stream. Damaged lines are skipped and noted, so it throws only what `pieces` throws. An
 * incomplete last line was never synced, so the request that it announces was never sent.
 */
export async function readContents(pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<JournalContents> {
  let clusterId: string | null = null
  let opened = null as Extract<JournalEntry, { type: 'opened' }> | null
  let takenOverAt: Date | null = null
  let state: JournalContents['state'] = 'open'
  let foreign = 0
  let format = 0
  const elections = new Set<string>()
  const left = new Map<string, LeftOrder>()
  const mark = (named: readonly { topic: string; partition: number }[], change: Partial<LeftOrder>) => {
    for (const partition of named) {
      const order = left.get(partitionName(partition))
      if (order) left.set(partitionName(partition), { ...order, ...change })
    }
  }
  const lines = new LineReader(({ entry, at }) => {
    switch (entry.type) {
      case 'opened':
        opened = entry
        format = Math.max(format, entry.format)
        clusterId ??= entry.clusterId
        break
      case 'about-to-reorder':
        clusterId ??= entry.clusterId
        // Someone may have joined two journals. Orders of another cluster must not be restored on this one.
        if (entry.clusterId !== clusterId) foreign += 1
        else for (const order of entry.orders) announce(left, order, new Date(at))
        break
      case 'reordered':
        mark(entry.partitions, { reorderedAt: new Date(at) })
        break
      case 'put-back':
        for (const partition of entry.partitions) left.delete(partitionName(partition))
        break
      case 'left':
        for (const partition of entry.partitions) {
          if (partition.stands) mark([partition], { reported: partition.reason })
          else left.delete(partitionName(partition))
        }
        break
      case 'suspended':
        state = 'suspended'
        break
      case 'closed':
        state = 'closed'
        break
      case 'about-to-elect':
        mark(entry.partitions, { electionAt: new Date(at) })
        for (const partition of entry.partitions) elections.add(partitionName(partition))
        break
      case 'about-to-put-back':
        mark(entry.partitions, { restoreAnnouncedAt: new Date(at), reported: null })
        break
      case 'taken-over':
        takenOverAt ??= new Date(at)
        break
      case 'elected':
        break
    }
  })
  for await (const piece of pieces) {
    lines.push(piece)
    if (lines.hasGivenUp) break
  }
  const read = lines.end()
  return {
    clusterId,
    planId: opened?.planId ?? null,
    startedAt: opened?.startedAt ?? null,
    owner: opened?.owner ?? null,
    salvage: opened?.salvage ?? null,
    state,
    elections: elections.size,
    takenOverAt,
    left: [...left.values()],
    notes: foreign === 0 ? read.notes : [...read.notes, `${foreign} of its lines are of another cluster, and not used`],
    damaged: read.damaged || foreign > 0,
    newer: read.newer || format > JOURNAL_FORMAT,
    nextSeq: read.nextSeq,
  }
}

/** Records a re-ordering. A retry names the partition again, and the first original order is the one to restore. */
function announce(left: Map<string, LeftOrder>, order: JournalledOrder, announcedAt: Date): void {
  const known = left.get(partitionName(order)) ?? {
    ...order,
    announcements: 0,
    reorderedAt: null,
    electionAt: null,
    restoreAnnouncedAt: null,
  }
  left.set(partitionName(order), { ...known, announcedAt, announcements: known.announcements + 1, reported: null })
}

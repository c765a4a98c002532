import { diskLog } from '../../../kafka/cluster/replica-log.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { levelCell } from '../../components/levels.js'
import type { Look } from '../../components/look.js'

/** What the cells mean; beside the list that has them. */
export const LOGS_LEGEND = 'logs: a bar for each replica, full: as long as the longest'

/** Columns of the screen from which on the lists show them. */
const WIDE = 110

/** A picture beside numbers: only where no column gives way to it, and where it is looked at. */
export function showsLogLengths(width: number, { profile }: Pick<Look, 'profile'>): boolean {
  return width >= WIDE && !profile.screenReader
}

/** How long each replica's log is, in the order of the assignment; `?`: not read. */
export function logLengths({ state, evidence }: OfflinePartition, { glyphs }: Pick<Look, 'glyphs'>): string {
  const read = new Map<number, number>()
  for (const replica of evidence?.replicas ?? []) {
    const log = replica.kind === 'read' ? replica : diskLog(replica)?.log
    if (log !== undefined) read.set(log.broker, log.logEndOffset - log.logStartOffset)
  }
  const longest = Math.max(1, ...read.values())
  return state.replicas
    .map((broker) => {
      const length = read.get(broker)
      return length === undefined ? glyphs.unknown : levelCell(length / longest, glyphs)
    })
    .join('')
}

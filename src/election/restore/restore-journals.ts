import type { LeftOrder } from '../journal/contents.js'
import type { FoundJournal } from '../journal/found.js'

export interface Usable {
  readonly journal: FoundJournal
  readonly orders: readonly LeftOrder[]
}

/**
 * Selects this cluster's journals that can be restored, and explains the others in `notes`. They are sorted newest
 * first, because a later run's original order is the one that an earlier run left behind.
 */
export function restorableJournalsOf(
  journals: readonly FoundJournal[],
  clusterId: string,
): { usable: readonly Usable[]; notes: readonly string[]; complete: boolean } {
  const usable: Usable[] = []
  const notes: string[] = []
  let complete = true
  const incomplete = (note: string) => {
    complete = false
    notes.push(note)
  }
  for (const journal of [...journals].sort((a, b) => (a.name < b.name ? 1 : -1))) {
    const { path, contents, problem, holder } = journal
    if (contents === null) incomplete(`${path} cannot be read: ${problem ?? 'unknown reason'}`)
    else if (contents.newer) incomplete(`${path} is of a newer version of this program: restore with that one`)
    else if (holder === 'running')
      incomplete(`${path} is in use: process ${contents.owner?.pid ?? 'unknown'} is at work`)
    else if (contents.clusterId !== null && contents.clusterId !== clusterId) {
      notes.push(`${path} is of cluster ${contents.clusterId}, this is ${clusterId}: connect to that one to restore it`)
    } else {
      for (const note of contents.notes) notes.push(`${path}: ${note}`)
      if (contents.damaged) {
        incomplete(
          `${path} is damaged: assignments that a lost line named are not known; compare them by hand (kafka-topics --describe)`,
        )
      }
      if (holder === 'elsewhere') {
        notes.push(
          `${path} was written on host ${contents.owner?.host ?? 'unknown'}: continue only if that run has stopped`,
        )
      }
      usable.push({ journal, orders: contents.clusterId === null ? [] : contents.left })
    }
  }
  return { usable, notes, complete }
}

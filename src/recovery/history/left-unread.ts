import type { RememberedFactsStore } from '../../incident/detectors/remembered.js'
import type { UnreadDisk } from '../../incident/detectors/unread-disks.js'
import { loadFacts } from '../../incident/incident-stores.js'
import type { KeptRun } from './kept-run.js'

/**
 * The disks that this election left unread, as far as nothing was saved from them yet. Never rejects.
 * @param path of its report
 * @returns `trouble`: why that is not known, one line
 */
export async function leftUnread(
  memory: RememberedFactsStore,
  { plan }: Pick<KeptRun, 'plan'>,
  path: string,
): Promise<{ readonly disks: readonly UnreadDisk[]; readonly trouble: string | null }> {
  const { unreadDisks, trouble = null } = await loadFacts(memory, plan.clusterId)
  return { disks: unreadDisks.filter(({ report }) => report === path), trouble }
}

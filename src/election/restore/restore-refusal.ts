import type { Capabilities } from '../../kafka/cluster/cluster.js'
import { readOnlyText } from '../../lib/text/wording.js'

export const READ_ONLY = readOnlyText('nothing is restored')

/** Why orders may not be restored, in one line, found before anyone is asked to confirm; null: nothing is known that forbids it. */
export function restoreRefusal(
  { mayElect }: Pick<Capabilities, 'mayElect'>,
  { readOnly }: { readonly readOnly: boolean },
): string | null {
  if (readOnly) return READ_ONLY
  if (mayElect !== false) return null
  return 'not allowed: nothing is restored; this user lacks Alter on the cluster (AlterPartitionReassignments); `kafka-recovery check` prints the ACL to add, the journals stay as they are'
}

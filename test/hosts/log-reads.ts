import { onTestFinished, vi } from 'vitest'
import { METADATA_TOPIC } from '../../src/disks/log-dir/folder-names.js'
import { StoredLog } from '../../src/disks/log-dir/stored-log.js'

/** Observes the inspections in this process. The result gives the number of readings of each partition's folder. */
export function countLogReads(): () => Record<string, number> {
  const open = vi.spyOn(StoredLog, 'open')
  onTestFinished(() => open.mockRestore())
  return () => {
    const counts: Record<string, number> = {}
    for (const [{ path }, , depth] of open.mock.calls) {
      if (depth === 'tail' && !path.includes(METADATA_TOPIC)) counts[path] = (counts[path] ?? 0) + 1
    }
    return counts
  }
}

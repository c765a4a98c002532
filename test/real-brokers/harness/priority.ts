import { existsSync, readdirSync } from 'node:fs'
import { setPriority } from 'node:os'

const PREFERRED = -10

/**
 * A running broker that is kept from its heartbeats for 3 s is fenced, and its partitions get other leaders and epochs: seen while others started on a busy
 * machine. So what runs goes before what starts. Without effect for those who are not root.
 */
export function preferProcess(pid: number): void {
  // Linux knows the priority of a thread, not of a process.
  for (const thread of threadsOf(pid)) {
    try {
      setPriority(thread, PREFERRED)
    } catch {
      // Not allowed, or it has just ended.
    }
  }
}

function threadsOf(pid: number): number[] {
  const tasks = `/proc/${pid}/task`
  return existsSync(tasks) ? readdirSync(tasks).map(Number) : []
}

import { readContents } from '../../election/journal/contents.js'
import type { JournalStorage } from '../../election/journal/storage.js'
import type { ProcessTable } from '../../lib/files/process-table.js'
import { counted, utcText } from '../../lib/text/wording.js'
import type { EarlierRun } from './list-runs.js'

/** An election whose process was killed. It has written no report, but its journal shows what was sent. */
export interface InterruptedRun {
  readonly startedAt: Date
  readonly clusterId: string
  readonly planId: string | null
  /** The number of partitions that it had begun to elect. */
  readonly partitions: number
  /** The folder in which the truncated records were saved, or null. */
  readonly salvage: string | null
  /** Path of the journal. */
  readonly journal: string
}

/** Describes an interrupted run in one line. Its loss is unknown, because it was never measured. */
export function interruptedText({ startedAt, clusterId, partitions, journal }: InterruptedRun): string {
  return `INTERRUPTED, without a report: the election that began at ${utcText(startedAt)} on ${clusterId}, ${counted(partitions, 'partition')}; what it lost is unknown (${journal})`
}

/**
 * Finds the interrupted runs, newest first. `runs` are those with a report. Rejects only if the folder cannot be
 * listed.
 */
export async function interruptedRuns(
  storage: JournalStorage,
  processes: ProcessTable,
  runs: readonly EarlierRun[],
): Promise<InterruptedRun[]> {
  const found: InterruptedRun[] = []
  for (const name of (await storage.list()).filter((one) => one.endsWith('.jsonl')).sort()) {
    const run = await interruptedRun(storage, processes, runs, name).catch(() => null)
    if (run !== null) found.push(run)
  }
  return found.reverse()
}

async function interruptedRun(
  storage: JournalStorage,
  processes: ProcessTable,
  runs: readonly EarlierRun[],
  name: string,
): Promise<InterruptedRun | null> {
  const contents = await readContents(storage.read(name))
  const { clusterId, planId, owner, salvage, elections, takenOverAt } = contents
  if (clusterId === null || owner === null || contents.startedAt === null || elections === 0) return null
  // The run has closed its own journal, or its process may still be running.
  if (takenOverAt === null && (contents.state === 'closed' || processes.stateOf(owner) !== 'gone')) return null
  const startedAt = new Date(contents.startedAt)
  // A run that lost the cluster leaves its journal open too, but it has written a report.
  const isReported = runs.some(
    (run) => run.planId === planId && run.endedAt >= startedAt && (takenOverAt === null || run.endedAt <= takenOverAt),
  )
  if (isReported) return null
  return { startedAt, clusterId, planId, partitions: elections, salvage, journal: storage.pathOf(name) }
}

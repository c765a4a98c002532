import type { JournalEntry } from '../../election/journal/entry.js'
import { LineReader } from '../../election/journal/read-lines.js'
import type { JournalStorage } from '../../election/journal/storage.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { ProcessTable } from '../../lib/files/process-table.js'
import { counted, utcText } from '../../lib/text/wording.js'
import type { EarlierRun } from './list-runs.js'

/** An election that was killed: it has kept no report, and its journal says what was sent. */
export interface InterruptedRun {
  readonly startedAt: Date
  readonly clusterId: string
  readonly planId: string | null
  /** So many partitions it had begun to elect. */
  readonly partitions: number
  /** Where the records that it truncated were saved before; null: nowhere. */
  readonly salvage: string | null
  /** Path of the journal. */
  readonly journal: string
}

/** One line. What such an election has cut was never measured. */
export function interruptedText({ startedAt, clusterId, partitions, journal }: InterruptedRun): string {
  return `INTERRUPTED, without a report: the election that began at ${utcText(startedAt)} on ${clusterId}, ${counted(partitions, 'partition')}; what it lost is unknown (${journal})`
}

/** Newest first. `runs`: those with a report. Rejects only if the folder cannot be listed. */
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
  const { opened, elections, endedAt } = await readRunOf(storage, name)
  if (opened === null || opened.purpose !== 'apply' || elections.size === 0) return null
  // Closed by itself, or still at work.
  if (endedAt === 'closed' || (endedAt === null && processes.stateOf(opened.owner) !== 'gone')) return null
  const startedAt = new Date(opened.startedAt)
  // One that gave up on the cluster has a report.
  const isReported = runs.some(
    ({ planId, endedAt: reportedAt }) =>
      planId === opened.planId && reportedAt >= startedAt && (endedAt === null || reportedAt <= endedAt),
  )
  if (isReported) return null
  const { clusterId, planId, salvage = null } = opened
  return { startedAt, clusterId, planId, partitions: elections.size, salvage, journal: storage.pathOf(name) }
}

/** `endedAt`: when `restore` took it over; null: no one has closed it. */
async function readRunOf(storage: JournalStorage, name: string) {
  const opened: Extract<JournalEntry, { type: 'opened' }>[] = []
  const elections = new Set<string>()
  const ends: (Date | 'closed')[] = []
  const lines = new LineReader(({ entry, at }) => {
    if (entry.type === 'opened') opened.push(entry)
    if (entry.type === 'about-to-elect') for (const one of entry.partitions) elections.add(partitionName(one))
    if (entry.type === 'taken-over') ends.push(new Date(at))
    if (entry.type === 'closed') ends.push('closed')
  })
  for await (const piece of storage.read(name)) {
    lines.push(piece)
    if (lines.hasGivenUp) break
  }
  lines.end()
  return { opened: opened[0] ?? null, elections, endedAt: ends[0] ?? null }
}

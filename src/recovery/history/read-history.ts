import type { JournalPlace } from '../../election/journal/journal.js'
import { errorText } from '../../lib/text/error-text.js'
import { type InterruptedRun, interruptedRuns } from './interrupted-runs.js'
import { type EarlierRun, type EarlierRuns, earlierRuns } from './list-runs.js'

type Journals = Pick<JournalPlace, 'storage' | 'processes'>

interface Interruptions {
  /** Newest first. */
  readonly interrupted: readonly InterruptedRun[]
  /** Why the interrupted runs could not be listed, or null. */
  readonly problem: string | null
}

export type History = EarlierRuns & Interruptions

/**
 * Lists all elections of this machine: those with a report, and those that were killed before they wrote one.
 * @throws InputFileError if the folder of the reports cannot be read
 */
export async function readHistory(reportsFolder: string, journals: Journals): Promise<History> {
  const reported = await earlierRuns(reportsFolder)
  return { ...reported, ...(await readInterruptions(journals, reported.runs)) }
}

/** Lists the interrupted elections that began after the newest report. It reads no report, and never rejects. */
export async function interruptedSince(journals: Journals, newestReport: Date): Promise<Interruptions> {
  const { interrupted, problem } = await readInterruptions(journals, [])
  return { interrupted: interrupted.filter(({ startedAt }) => startedAt > newestReport), problem }
}

async function readInterruptions(
  { storage, processes }: Journals,
  runs: readonly EarlierRun[],
): Promise<Interruptions> {
  try {
    return { interrupted: await interruptedRuns(storage, processes, runs), problem: null }
  } catch (error) {
    return { interrupted: [], problem: `journals of interrupted elections cannot be looked for: ${errorText(error)}` }
  }
}

import { join } from 'node:path'
import { makeFolder } from '../../lib/files/make-folder.js'
import { writeNewFile } from '../../lib/files/new-file.js'
import { errorText } from '../../lib/text/error-text.js'
import { type KeptRun, keptRunPieces, runByThisUser } from './kept-run.js'

/** Where a report is, or one line that says why it is nowhere. */
export type SavedReport = { readonly path: string } | { readonly problem: string }

/** Writes the report of an election as a new file of this folder, which is made if it is missing. Never rejects: the election is done. */
export async function keepRun(folder: string, run: Omit<KeptRun, 'by'>): Promise<SavedReport> {
  const time = run.endedAt.toISOString().replace(/[:.]/g, '')
  const path = join(folder, `report-${time}-${run.plan.planId.slice(0, 8)}.json`)
  try {
    makeFolder(folder)
    await writeNewFile(path, keptRunPieces({ ...run, by: runByThisUser() }))
    return { path }
  } catch (error) {
    return { problem: errorText(error) }
  }
}

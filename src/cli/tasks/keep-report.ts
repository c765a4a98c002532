import { keepRun } from '../../election/history/keep-run.js'
import type { KeptRun } from '../../election/history/kept-run.js'
import type { SeenEmptyStorage } from '../../incident/detectors/remembered.js'
import { keepUnreadDisks } from '../../incident/detectors/unread-disks-memory.js'
import { stateFolders } from '../../kafka/config/state-folder.js'
import type { Output } from '../process/output.js'

/**
 * Keeps the report of a run that tried to elect something, and names it on stderr: a disk that turns up later is compared with the leaders in it.
 * Remembers which disks the elections left unread, so that the steps save them before their brokers start.
 */
export async function keepReport(
  output: Output,
  memory: SeenEmptyStorage,
  run: Omit<KeptRun, 'by' | 'endedAt'>,
): Promise<void> {
  const { report, plan } = run
  const { elected = 0, failed = 0, unknown = 0 } = report.summary
  const saved =
    elected + failed + unknown === 0 ? null : await keepRun(stateFolders().reports, { ...run, endedAt: new Date() })
  if (saved !== null && 'problem' in saved) output.note(`warning: the report could not be kept: ${saved.problem}`)
  const path = saved !== null && 'path' in saved ? saved.path : null
  if (path !== null) output.note(`report: ${path}`)
  const { disks, problem } = await keepUnreadDisks(memory, plan, report, path)
  if (problem !== null && disks.length > 0) output.note(`warning: ${problem}`)
}

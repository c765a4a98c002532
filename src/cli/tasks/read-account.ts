import type { Progress } from '../../incident/record.js'
import { repairRunsOf } from '../../incident/repair-runs.js'
import { stateFolders } from '../../kafka/config/state-folder.js'
import { endText } from '../../recovery/drive/run-command.js'
import { reportsOf } from '../../recovery/history/list-runs.js'
import { type Account, accountOf, isDuring } from '../../views/account.js'
import type { Output } from '../process/output.js'
import { seenFolder } from './journals.js'

/** The account of an incident, with the reports and repair runs that this machine has kept. */
export async function readAccount(output: Output, clusterId: string, progress: Progress): Promise<Account> {
  const folders = { reports: stateFolders().reports, seen: seenFolder() }
  const { account, problems } = await accountIn(folders, clusterId, progress)
  for (const problem of problems) output.note(`warning: ${problem}`)
  return account
}

/** The same from these folders. `problems`: reports that cannot be read, one line each. */
export async function accountIn(
  folders: { readonly reports: string; readonly seen: string },
  clusterId: string,
  progress: Progress,
): Promise<{ readonly account: Account; readonly problems: readonly string[] }> {
  const { reports, problems } = await reportsOf(folders.reports, clusterId, (at) => isDuring(progress, at))
  const repairs = (await repairRunsOf(folders.seen, clusterId)).map((run) => ({
    at: run.startedAt,
    text: `Repair of ${run.path} on broker ${run.broker}, command ${run.step}: ${endText(run)}.`,
  }))
  return { account: accountOf(progress, { reports, repairs }), problems }
}

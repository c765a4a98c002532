import { stateFolders } from '../../config/state-folder.js'
import { type Account, accountOf, isDuring } from '../../history/account.js'
import { reportsOf } from '../../history/list-runs.js'
import type { Progress } from '../../recovery/incident/record.js'
import { endText } from '../../repair/run-command.js'
import { repairRunsOf } from '../../repair/run-records.js'
import type { Output } from '../process/output.js'
import { seenFolder } from './journals.js'

/** The account of an incident, with the reports and repair runs that this machine has kept. */
export async function readAccount(output: Output, clusterId: string, progress: Progress): Promise<Account> {
  const { reports, problems } = await reportsOf(stateFolders().reports, clusterId, (at) => isDuring(progress, at))
  for (const problem of problems) output.note(`warning: ${problem}`)
  const repairs = (await repairRunsOf(seenFolder(), clusterId)).map((run) => ({
    at: run.startedAt,
    text: `Repair of ${run.path} on broker ${run.broker}, command ${run.step}: ${endText(run)}.`,
  }))
  return accountOf(progress, { reports, repairs })
}

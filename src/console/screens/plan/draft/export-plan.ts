import { join, resolve } from 'node:path'
import type { Plan } from '../../../../assessment/plan/plan.js'
import { planFileText } from '../../../../election/files/plan-json.js'
import { homeFolder } from '../../../../lib/files/home-folder.js'
import { checkNewFile, writeNewFile } from '../../../../lib/files/new-file.js'
import { errorText } from '../../../../lib/text/error-text.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { leadersIn, planToElect } from '../../../model/opened-plan.js'
import { renewPlan } from './follow.js'
import { changePlan } from './open-plan.js'

/** Writes the plan as a JSON file of the operator's choice; never over one that is there. */
export async function exportPlan(control: ConsoleControl<ConsoleData>, given: string | null): Promise<void> {
  const opened = control.data.plan
  if (opened === null) return
  const { planId } = opened
  if (opened.now !== null && isEmpty(planToElect(opened.now))) {
    control.notice('There is nothing in this plan to export.', 'warning')
    return
  }
  const path =
    given ??
    (await control.ask({
      label: 'Path of the new plan file (mode 0600: for you alone; an existing file is never overwritten):',
      initial: `plan-${new Date().toISOString().slice(0, 16).replaceAll(':', '')}.json`,
    }))
  if (path === null || path.trim() === '') return
  control.update(renewPlan)
  const { plan } = control.data
  if (plan?.planId !== planId || plan.now === null) return
  const absolute = absolutePath(path)
  const written = planToElect(plan.now)
  try {
    await checkNewFile(absolute)
    await writeNewFile(absolute, planFileText(written))
  } catch (error) {
    control.notice(errorText(error), 'danger')
    return
  }
  const leaders = leadersIn(written.partitions)
  changePlan(control, planId, (opened) => ({ ...opened, file: { path: absolute, kind: 'written', leaders } }))
  control.notice(`Written, mode 0600: ${absolute}   y copies the command that applies the plan`, 'ok')
}

function isEmpty({ partitions, skipped }: Plan): boolean {
  return partitions.length + skipped.length === 0
}

/** As a shell would take it from here: `~/` is the home folder, where there is one. */
export function absolutePath(path: string): string {
  const trimmed = path.trim()
  const home = trimmed.startsWith('~/') ? homeFolder() : null
  return resolve(home === null ? trimmed : join(home, trimmed.slice(2)))
}

/** The words of the command that applies a plan file on this cluster, as it can be typed here. */
export function electWords(
  { place: { program, connectionOptions }, saving }: Pick<ConsoleData, 'place' | 'saving'>,
  path: string,
): readonly string[] {
  return [...program, 'elect', '--plan', path, ...(saving.first ? [] : ['--no-salvage']), ...connectionOptions]
}

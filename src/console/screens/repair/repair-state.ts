import type { Assessment } from '../../../assessment/assessment.js'
import type { RepairChoices } from '../../../assessment/repair/checklist.js'
import { type Repair, type RepairTarget, repairOf, withChecklist } from '../../../assessment/repair/repair.js'
import { errorText } from '../../../lib/text/error-text.js'
import type { DirectoryQuery } from '../../../recovery/read/read-directories.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { topView } from '../../state/ui-state.js'

/** Ids of the screens of a repair. */
export const REPAIR_SCREEN = 'repair'
export const REPAIR_TEXT_SCREEN = 'repair-text'
export const REPAIR_GATE_SCREEN = 'repair-gate'
export const REPAIR_RETURN_SCREEN = 'repair-return'
export const REPAIR_COMMAND_SCREEN = 'repair-command'

/** A directory's name in maps and rows: "1 /data/b". */
export function repairKey({ broker, path }: RepairTarget): string {
  return `${broker} ${path}`
}

/** Which directory a view of a repair is about; null: it is none. */
function repairTarget({ params }: { readonly params: Readonly<Record<string, string>> }): RepairTarget | null {
  const { broker, logDir } = params
  return broker === undefined || logDir === undefined ? null : { broker: Number(broker), path: logDir }
}

/** The repair that a view is about; null: none, or it was never opened. */
export function repairStateOf(
  data: ConsoleData,
  view: { readonly params: Readonly<Record<string, string>> },
): RepairState | null {
  const target = repairTarget(view)
  return target === null ? null : (data.repairs.get(repairKey(target)) ?? null)
}

/** What a view of this repair is named by. */
export function repairParams({ broker, path }: RepairTarget): Readonly<Record<string, string>> {
  return { broker: String(broker), logDir: path }
}

/** Opens the Repair screen of a directory; it is read from then on as long as it shows. */
export function openRepair(control: ConsoleControl<ConsoleData>, target: RepairTarget): void {
  const { broker, path } = target
  control.update((data) => {
    if (data.repairs.has(repairKey(target))) return data
    const opened: RepairState = {
      broker,
      path,
      method: null,
      oldDiskBack: false,
      writtenOff: new Set(),
      repair: null,
      failure: null,
    }
    return { ...data, repairs: new Map(data.repairs).set(repairKey(target), opened) }
  }, 'now')
  control.open(REPAIR_SCREEN, repairParams(target))
}

export function changeRepair(
  control: ConsoleControl<ConsoleData>,
  target: RepairTarget,
  change: (state: RepairState) => RepairState,
): void {
  control.update((data) => {
    const state = data.repairs.get(repairKey(target))
    if (state === undefined) return data
    return { ...data, repairs: new Map(data.repairs).set(repairKey(target), change(state)) }
  }, 'now')
}

function queryOf({ broker, path, writtenOff }: RepairChoices): DirectoryQuery {
  // The console records the directories of the other brokers in the background.
  return { broker, path, writtenOff, skipsOthers: true }
}

function isAbout({ view }: Assessment, { broker, path }: RepairTarget): boolean {
  return view.directories?.broker === broker && view.directories.path === path
}

/** Called often: has the watcher read the directory whose repair is on the screen, and takes up its assessment. */
export function followRepair(control: ConsoleControl<ConsoleData>, { live }: Pick<ConsoleServices, 'live'>): void {
  const state = repairStateOf(control.data, topView(control.ui))
  live.follow(state && queryOf(state))
  const { assessment } = control.data.steps
  if (state === null || assessment === null || !isAbout(assessment, state)) return
  const shown = state.repair?.assessment.view
  if (
    shown &&
    (assessment.view.directories === shown.directories || assessment.view.snapshot.readAt < shown.snapshot.readAt)
  )
    return
  try {
    changeRepair(control, state, (now) => withAssessment(now, assessment))
  } catch (error) {
    const failure = errorText(error)
    if (failure !== state.failure) changeRepair(control, state, (now) => ({ ...now, failure }))
  }
}

/** The repair by a reading that begins now, for the check before a command. Rejects if there is none. */
export async function readRepairNow(
  control: ConsoleControl<ConsoleData>,
  { live }: Pick<ConsoleServices, 'live'>,
  { choices }: Pick<Repair, 'choices'>,
): Promise<Repair> {
  live.follow(queryOf(choices))
  const assessment = await live.assessNow()
  if (!isAbout(assessment, choices)) throw new Error('the directory could not be read again; nothing was run')
  changeRepair(control, choices, (now) => withAssessment(now, assessment))
  return control.data.repairs.get(repairKey(choices))?.repair ?? repairOf(assessment, choices)
}

/** The state in a new assessment that has the directories of its broker. */
export function withAssessment(state: RepairState, assessment: Assessment): RepairState {
  const repair = repairOf(assessment, choicesOf(state), state.repair)
  if (repair.phase !== 'emptyBack' && repair.phase !== 'nothing') return { ...state, repair, failure: null }
  // The ticks were for a failure that is over. A log that is empty now refutes whatever was said of the old disk.
  const refuted = repair.phase === 'emptyBack' && {
    oldDiskBack: false,
    method: state.method === 'keep' ? null : state.method,
  }
  return withChoices({ ...state, repair, failure: null }, { ticked: new Set(), ...refuted })
}

/** The state with other choices about its checklist. */
export function withChoices(
  state: RepairState,
  chosen: Partial<Pick<RepairState, 'method' | 'oldDiskBack' | 'ticked'>>,
): RepairState {
  const next = { ...state, ...chosen }
  return { ...next, repair: state.repair && withChecklist(state.repair, choicesOf(next), state.repair) }
}

/** Without the earlier repair, which would keep all earlier assessments in memory. */
function choicesOf({ repair: _, ...choices }: RepairState): Omit<RepairState, 'repair'> {
  return choices
}

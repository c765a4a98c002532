import type { Assessment } from '../../../assessment/assessment.js'
import type { RepairChoices } from '../../../assessment/repair/repair.js'
import { declaredInstead, type Repair, type RepairTarget, repairOf } from '../../../assessment/repair/repair.js'
import { errorText } from '../../../lib/text/error-text.js'
import type { DirectoryQuery } from '../../../recovery/read/read-directories.js'
import type { AppView, ConsoleControl } from '../../app/screen.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { topView, type ViewEntry } from '../../state/ui-state.js'

type Control = ConsoleControl<ConsoleData>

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

/** The repair that a view is about; null: none, or it was never opened. */
export function repairStateOf(data: ConsoleData, { params: { broker, logDir } }: ViewEntry): RepairState | null {
  return logDir === undefined ? null : (data.repairs.get(repairKey({ broker: Number(broker), path: logDir })) ?? null)
}

/** The same as it was read last; null: it was not yet. */
export function repairIn({ data, view }: Pick<AppView<ConsoleData>, 'data' | 'view'>): Repair | null {
  return repairStateOf(data, view)?.repair ?? null
}

/** What a view of this repair is named by. */
export function repairParams({ broker, path }: RepairTarget): Readonly<Record<string, string>> {
  return { broker: String(broker), logDir: path }
}

/** Opens the Repair screen of a directory; it is read from then on as long as it shows. */
export function openRepair(control: Control, target: RepairTarget): void {
  const { broker, path } = target
  control.update((data) => {
    if (data.repairs.has(repairKey(target))) return data
    const opened: RepairState = { broker, path, method: null, writtenOff: new Set(), repair: null, failure: null }
    return { ...data, repairs: new Map(data.repairs).set(repairKey(target), opened) }
  }, 'now')
  control.open(REPAIR_SCREEN, repairParams(target))
}

export function changeRepair(
  control: Control,
  target: RepairTarget,
  change: (state: RepairState) => RepairState,
  when: 'now' | 'soon' = 'now',
): void {
  control.update((data) => {
    const state = data.repairs.get(repairKey(target))
    if (state === undefined) return data
    return { ...data, repairs: new Map(data.repairs).set(repairKey(target), change(state)) }
  }, when)
}

function queryOf({ broker, path, writtenOff }: RepairChoices): DirectoryQuery {
  // The console records the directories of the other brokers in the background.
  return { broker, path, writtenOff, skipsOthers: true }
}

function isAbout({ reading }: Assessment, { broker, path }: RepairTarget): boolean {
  return reading.directories?.broker === broker && reading.directories.path === path
}

/** Called often: has the watcher read the directory whose repair is on the screen, and takes up its assessment. */
export function followRepair(control: Control, { live }: Pick<ConsoleServices, 'live'>): void {
  const state = repairStateOf(control.data, topView(control.ui))
  live.follow(state && queryOf(state))
  const { assessment } = control.data.steps
  if (state === null || assessment === null || !isAbout(assessment, state)) return
  const shown = state.repair?.assessment.reading
  if (
    shown &&
    (assessment.reading.directories === shown.directories || assessment.reading.snapshot.readAt < shown.snapshot.readAt)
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
  control: Control,
  { live }: Pick<ConsoleServices, 'live'>,
  { choices }: Pick<Repair, 'choices'>,
): Promise<Repair> {
  live.follow(queryOf(choices))
  const assessment = await live.assessNow()
  if (!isAbout(assessment, choices)) throw new Error('the directory could not be read again; nothing was done')
  changeRepair(control, choices, (now) => withAssessment(now, assessment))
  return control.data.repairs.get(repairKey(choices))?.repair ?? repairOf(assessment, choices)
}

/** Another method, or other write-offs, in the same assessment. */
export function changeChoices(control: Control, target: RepairTarget, chosen: Partial<RepairChoices>): void {
  changeRepair(control, target, (state) =>
    state.repair === null ? state : withAssessment({ ...state, ...chosen }, state.repair.assessment),
  )
}

/** The state in a new assessment that has the directories of its broker. */
function withAssessment(state: RepairState, assessment: Assessment): RepairState {
  const { broker, path, method, writtenOff, oldDiskBack = false } = state
  const choices = { broker, path, method, writtenOff, oldDiskBack }
  const repair = repairOf(assessment, choices, state.repair)
  // A later declaration, or a log that is empty now, refutes what was said here.
  const isEmptyNow = repair.phase === 'emptyBack' && (method === 'keep' || oldDiskBack)
  if (!isEmptyNow && (method === null || declaredInstead(method, repair) === null)) {
    return { ...state, repair, failure: null }
  }
  return withAssessment({ ...state, method: null, oldDiskBack: false, repair }, assessment)
}

import { type GateHold, toElect, writeOffCosts } from '../../../assessment/repair/gate.js'
import { isEmptied } from '../../../assessment/repair/host-work.js'
import { REPAIR_METHODS, type RepairMethod } from '../../../assessment/repair/method.js'
import { declaredInstead, type Repair, type RepairTarget } from '../../../assessment/repair/repair.js'
import type { RepairCommandName } from '../../../assessment/repair/repair-commands.js'
import { electRefusal } from '../../../assessment/repair/run-refusal.js'
import { partitionsText } from '../../../assessment/steps/words.js'
import { commandExitText, commandSucceeded } from '../../../hosts/run-command.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { RefusedError } from '../../../lib/refused.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { Driver } from '../../../recovery/drive/driver.js'
import { untilStopped } from '../../../recovery/drive/ports/operator.js'
import { declareDisksFromRepairMethod, repairCommandOf } from '../../../recovery/drive/repair-command.js'
import { type Document, facts, sentences, table } from '../../../views/document.js'
import type { Program } from '../../../views/program.js'
import { methodText } from '../../../views/repair.js'
import type { ActionContext, ConsoleControl } from '../../app/screen.js'
import { drive } from '../../drive/operator.js'
import { sessionOf } from '../../drive/steps.js'
import type { Action } from '../../engine/keys/registry.js'
import { type ConsoleData, confirmedIn, programIn } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { openPlan } from '../plan/draft/open-plan.js'
import { changeChoices, changeRepair, readRepairNow, repairIn } from './repair-state.js'

type Control = ConsoleControl<ConsoleData>
type Context = ActionContext<ConsoleData>

/** An action on the repair that the screen shows, once that is read. */
export function repairAction(
  scope: string,
  id: string,
  label: string,
  run: (repair: Repair, context: Context) => unknown,
): Omit<Action<Context>, 'keys'> {
  return {
    id: `${scope}.${id}`,
    label,
    scope,
    enabled: (context) => repairIn(context) !== null || 'the directory has not been read yet',
    run(context) {
      const repair = repairIn(context)
      return repair && run(repair, context)
    },
  }
}

/** Asks for the method, and declares the state of the directory that it implies, so that the steps follow it. */
export async function chooseMethod(
  control: Control,
  services: Pick<ConsoleServices, 'live' | 'recordPorts' | 'runs'>,
  shown: Repair,
): Promise<void> {
  if (services.runs.isBusy(control)) return
  const typed = await control.ask({
    title: `Repair of ${shown.path}`,
    label: `Type one of: ${REPAIR_METHODS.join(', ')}`,
    body: [
      ...sentences([`Now: ${methodText(shown)}. The steps follow your answer.`]),
      ...facts(
        ['keep', 'the cause is fixed, and the data stays (declares it intact)'],
        ['replace', 'a new, empty disk takes its place'],
        ['remove', 'it is taken out of log.dirs'],
      ),
      ...oldDiskFate(shown, programIn(control.data)),
    ],
  })
  if (typed === null) return
  const method = REPAIR_METHODS.find((one) => one === typed.trim())
  if (method === undefined)
    return control.notice(`Nothing was changed. The methods are: ${REPAIR_METHODS.join(', ')}.`, 'warning')
  const oldDiskBack =
    method === 'keep' && isEmptied(shown) && shown.brokerState === 'down' && (await isOldDiskBack(control, shown))
  // The broker may have started while the operator was typing.
  const repair = await readRepairNow(control, services, shown)
  const refusal = methodRefusal(repair, method, oldDiskBack)
  if (refusal !== null) return control.notice(`Nothing was changed: ${refusal}.`, 'warning')
  await declareDisksFromRepairMethod(repair, method, services.recordPorts)
  services.live.outdate()
  const after = await readRepairNow(control, services, shown)
  if (declaredInstead(method, after) !== null) {
    return control.notice(
      `Nothing was changed: all disks of broker ${after.broker} are treated as ${after.declared}.`,
      'warning',
    )
  }
  changeChoices(control, after, { method, oldDiskBack })
}

/** What "replace" and "remove" do with the records on the old disk, and how to have those saved. */
export function oldDiskFate(
  { broker, path, declared }: Pick<Repair, 'broker' | 'path' | 'declared'>,
  program: Program,
): Document {
  if (declared === 'readable')
    return sentences([
      'With "replace" or "remove", the old disk stays declared readable, so the steps save its records.',
    ])
  const lost =
    '"replace" and "remove" declare the data lost. If the old disk can still be read, cancel this, so that its records are saved first.'
  if (declared === null) return sentences([`${lost} Answer "readable" at the step that declares its state.`], 'warning')
  const words = [
    'declare',
    '--broker',
    String(broker),
    '--disks',
    'readable',
    '--log-dir',
    path,
    '--log-dir',
    'MOUNTED_DIR',
  ]
  return [
    ...sentences([`${lost} Mount it, and correct the declaration in another shell:`], 'warning'),
    { command: program(words) },
  ]
}

function methodRefusal(repair: Repair, method: RepairMethod, oldDiskBack: boolean): string | null {
  const { path, broker, brokerState, gate } = repair
  if (method !== 'keep') {
    const only = gate.blockers.flatMap(({ code, partition }) => (code === 'onlyCopy' ? (partition ?? []) : []))
    return only.length === 0 ? null : `${path} has the only copy of ${partitionsText(only)}. Write that off first (t)`
  }
  if (!isEmptied(repair) || (oldDiskBack && brokerState === 'down')) return null
  const stop = brokerState === 'down' ? '' : `. Stop broker ${broker} first`
  return `${path} was seen EMPTY, so it is not the old disk${stop}`
}

/** The operator's word declares nothing, so the steps and the checks of a start stay as strict as they were. */
async function isOldDiskBack(control: Control, { broker, path }: Repair): Promise<boolean> {
  const expected = `the old disk of broker ${broker} is back`
  const body = sentences([
    `${path} was seen EMPTY. Confirm only if you have put the ORIGINAL disk back, which cannot be checked from here.`,
    `The steps still treat it as emptied, and the start of broker ${broker} is still checked for safety.`,
  ])
  return (await control.ask({ label: `Type: ${expected}`, expected, body })) !== null
}

/** Opens the plan of exactly the partitions that block the start, to be previewed and confirmed like every plan. */
export function planForGate(control: Control, services: ConsoleServices, repair: Repair): void {
  const refusal = electRefusal(repair)
  if (refusal !== null) {
    control.notice(refusal, 'warning')
    return
  }
  const partitions = toElect(repair.gate)
  const title = `${partitionsText(partitions)}, so that broker ${repair.broker} can start safely`
  // What the broker led last could come back to it during the election.
  openPlan(control, services, { title, partitions, whileDown: repair.broker })
}

/** Gives these partitions up, so that they no longer block an empty disk. */
export async function writeOff(control: Control, repair: Repair, holds: readonly GateHold[]): Promise<void> {
  const { broker, path, choices } = repair
  const names = holds.map(partitionName)
  const expected = `write off ${names.length === 1 ? names[0] : `${names.length} ${confirmedIn(control.data)}`}`
  const body = [
    ...sentences(
      writeOffCosts(holds).map((cost) => `${cost}.`),
      'danger',
    ),
    ...sentences([`They then no longer block a start of broker ${broker} with an empty ${path}.`]),
    ...table([{ title: 'PARTITION', cut: 'middle', cell: partitionName }], holds),
  ]
  if ((await control.ask({ label: `Type: ${expected}`, expected, body })) === null) return
  changeChoices(control, repair, { writtenOff: new Set([...choices.writtenOff, ...names]) })
  control.notice(
    'The partitions are written off. On Repair, press w to declare the empty disk. The steps still elect what has a copy.',
    'warning',
  )
}

export function undoWriteOffs(control: Control, repair: Repair): void {
  const { path, declared } = repair
  changeChoices(control, repair, { writtenOff: new Set() })
  if (declared !== null && declared !== 'intact') {
    control.notice(`${path} is still treated as ${declared}. To keep its data, press w on Repair.`, 'warning')
  }
}

/** Lines of a command's output that are kept. */
const OUTPUT_LINES = 1_000

/** Takes the lines of one command, in place of those of the last one. */
export function keepOutput(control: Control, target: RepairTarget | null): (line: string) => void {
  let output: readonly string[] = []
  return (line) => {
    output = [...output.slice(1 - OUTPUT_LINES), line]
    if (target !== null) changeRepair(control, target, (state) => ({ ...state, output }), 'soon')
  }
}

const WORDS = { keep: '"keep" (w)', replace: '"replace" (w)', elect: 'elect the best of the others' }

/** Has the driver run a command out of turn, under the checks of `repair --run`. */
export async function runRepairCommand(
  control: Control,
  services: ConsoleServices,
  repair: Repair,
  name: Exclude<RepairCommandName, 'inspect'>,
): Promise<void> {
  const { broker, path, method, brokerState } = repair
  const session = { ...sessionOf(control.data, services, {}), read: () => readRepairNow(control, services, repair) }
  const demo = name === 'start' && brokerState === 'down' ? services.stepTools.demo : null
  const onOutput = keepOutput(control, repair)
  await drive(control, services, { title: `Repair of ${path}:`, onOutput }, async (operator) => {
    const command = await untilStopped(repairCommandOf(name, repair, session), operator.stop)
    if (typeof command === 'string')
      throw new RefusedError('step', `Nothing was run: ${command}. Press i for the work by hand.`)
    const order = {
      command,
      // The method is on the screen, and the confirmation names the old disk, so it counts as stated.
      method,
      readOnly: session.readOnly,
      words: { ...WORDS, step: name },
      notes: demo === null ? [] : [`The demo first does the work on ${path} for you.`],
      prepare: async () => demo?.repairDisk({ broker, path }, method),
    }
    const result = await new Driver(session, operator).takeRepairCommand(order, repair)
    if (result === null) return null
    if (result.droppedBytes > 0) {
      for (const line of [`${bytesText(result.droppedBytes)} were not shown; its last lines:`, ...result.output])
        onOutput(line)
    }
    return { isDone: commandSucceeded(result), text: `${name} of broker ${broker}: ${commandExitText(result)}.` }
  })
}

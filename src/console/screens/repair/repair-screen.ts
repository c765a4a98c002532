import { causeWork, START_BROKER, STOP_BROKER } from '../../../assessment/repair/host-work.js'
import { type Repair, stepsUpTo } from '../../../assessment/repair/repair.js'
import type { RepairCommandName } from '../../../assessment/repair/repair-commands.js'
import type { Step } from '../../../assessment/steps/step.js'
import { commandText } from '../../../lib/text/command-text.js'
import { counted } from '../../../lib/text/wording.js'
import { canDemoPerform, isStepOnHost } from '../../../recovery/drive/ceremony.js'
import { hostCommandOf } from '../../../recovery/drive/host-command.js'
import { type Document, sentences } from '../../../views/document.js'
import type { Column } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import type { Program } from '../../../views/program.js'
import {
  diskAdvice,
  hostAction,
  hostWork,
  repairHeadline,
  repairReport,
  repairSummary,
  restartCost,
} from '../../../views/repair.js'
import { hostAdvice } from '../../../views/steps-text.js'
import { documentScreen, lastOf, listScreen } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { type Advised, doStep, stepHint } from '../../drive/steps.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { notCurrentText, stepNumber } from '../../steps/step-lines.js'
import { checkByHand, chooseMethod, keepOutput, repairAction, runRepairCommand } from './repair-actions.js'
import { gateScreen, returnScreen } from './repair-lists.js'
import {
  REPAIR_COMMAND_SCREEN,
  REPAIR_GATE_SCREEN,
  REPAIR_RETURN_SCREEN,
  REPAIR_SCREEN,
  REPAIR_TEXT_SCREEN,
  repairIn,
  repairParams,
  repairStateOf,
} from './repair-state.js'

type View = AppView<ConsoleData>
type Context = ActionContext<ConsoleData>

/** Repair, and the lists and texts that its keys open. */
export function repairScreens(services: ConsoleServices): Screen<ConsoleData>[] {
  return [repairScreen(services), reportScreen(), outputScreen(), gateScreen(services), returnScreen()]
}

interface StepRow {
  readonly key: string
  /** As on Recovery. */
  readonly number: string
  readonly step: Step
  readonly isCurrent: boolean
}

/** The key of the first row, whichever step that is: the cursor stays on what is next. */
const NEXT = 'next'

const COLUMNS: readonly Column<StepRow>[] = [
  { title: 'STEP', align: 'right', cell: ({ number }) => number },
  {
    title: 'WHEN',
    cell({ step, isCurrent }) {
      if (!isCurrent) return span('muted', '?')
      return step.state === 'ready' ? span(step.isUrgent ? 'danger' : 'warning', 'NOW') : span('muted', 'later')
    },
  },
  { title: 'WHAT', cut: 'end', cell: ({ step }) => step.title },
]

const remembered = lastOf<StepRow>()

/** The steps of Recovery, up to the last one about this broker. */
function stepRows({ data, view }: View): readonly StepRow[] {
  const { assessment, isCurrent } = data.steps
  return remembered([assessment, isCurrent, view.params.broker], () =>
    stepsUpTo(assessment ?? { steps: [] }, Number(view.params.broker)).map((step, index) => {
      const number = stepNumber(data, step)
      return { key: index === 0 ? NEXT : step.id, number, step, isCurrent }
    }),
  )
}

/** One directory's diagnosis, above the steps that bring it back. */
function repairScreen(services: ConsoleServices): Screen<ConsoleData> {
  const summary = lastOf<Document[number]>()
  const screen = listScreen<ConsoleData, StepRow>({
    id: REPAIR_SCREEN,
    title: 'Repair of a log directory',
    key: ({ key }) => key,
    markable: false,
    sorts: [{ id: 'order', label: 'in order', compare: null }],
    all: stepRows,
    columns: () => COLUMNS,
    headTitle(view) {
      const repair = repairIn(view)
      return repair === null
        ? `${view.view.params.logDir} on broker ${view.view.params.broker}`
        : repairHeadline(repair)
    },
    head(view) {
      const { watched, steps } = view.data
      const repair = repairIn(view)
      const failure = repairStateOf(view.data, view.view)?.failure ?? watched.failure ?? steps.problem
      return summary([repair, failure], () => [
        ...sentences([failure && `Not read: ${failure}`], 'warning'),
        ...(repair === null ? sentences([failure === null ? 'Reading the directory.' : null]) : repairSummary(repair)),
      ])
    },
    heading: ({ view }) => `Steps for broker ${view.params.broker}`,
    empty({ data: { steps }, view }) {
      const [next] = steps.assessment?.steps ?? []
      const others = next === undefined ? '' : ` Next on Recovery (0): ${next.title}`
      return notCurrentText(steps) ?? `No step is left for broker ${view.params.broker}.${others}`
    },
    notes: ({ data }) => [...runState(data), ...(data.stepRun?.lines ?? []).slice(-2).map((line) => ({ line }))],
    // At 80 columns the key line has no room for these.
    position: ({ total }) => [span('muted', `${counted(total, 'step')}  i details  w method  t blockers  v return`)],
    detailsTitle: (row) => (row === null ? 'Details' : `Step ${row.number}`),
    details: (row, view) => (row === null ? [] : stepDetails(row.step, view, services)),
    detailRows: () => 5,
    actions: () => [...stepActions(services), ...directoryActions(services)],
  })
  return { ...screen, filters: false }
}

/** The step or command that runs, or ran last. */
function runState({ stepRun }: ConsoleData): Document {
  if (stepRun === null) return []
  const { title, state, text } = stepRun
  if (state === 'running') return sentences([`${title} This step is running, and ctrl-c stops it. ${text}`], 'warning')
  return sentences([state === 'done' ? text : `FAILED: ${text}`], state === 'done' ? 'ok' : 'danger')
}

function programIn({ place }: ConsoleData): Program {
  return (words) => [...place.program, ...words, ...place.connectionOptions]
}

function stepDetails(step: Step, view: View, { stepTools }: ConsoleServices): Document {
  const { place, steps } = view.data
  const repair = repairIn(view)
  if (steps.assessment === null) return []
  const isPlayed = stepTools.demo !== null && canDemoPerform(step)
  const command = isPlayed
    ? 'The demo does this for you on the simulated host.'
    : hostCommandOf(step, steps.assessment, place)
  const runs = typeof command === 'string' ? command : command && `Enter asks, then runs: ${commandText(command.argv)}`
  const isNow = step.state === 'ready' && steps.isCurrent
  return [
    ...sentences([isNow ? step.reason : `Not yet: the steps above come first. ${step.reason}`]),
    ...sentences(isNow ? [runs] : [], 'key'),
    ...(isNow && repair?.broker === step.broker ? workFor(step, repair, programIn(view.data)) : []),
    ...sentences(isNow ? [hostAdvice(step, steps.assessment)] : []),
  ]
}

/** What a ready step of the directory's broker takes on its host. */
function workFor({ action }: Step, repair: Repair, program: Program): Document {
  // The summary names what an empty disk would erase.
  const stopping = { ...repair.impact, emptiedLeads: [] }
  if (action.kind === 'stop') return [...restartCost(stopping, false), hostAction(STOP_BROKER, program)]
  if (action.kind === 'start') return [...diskAdvice(repair, program), hostAction(START_BROKER, program)]
  return action.kind === 'declare' && action.question === 'directory' ? hostWork(causeWork(repair), program) : []
}

function stepActions(services: ConsoleServices): Action<Context>[] {
  /** The step under the cursor if it can be done now, else why not. */
  const ready = (context: Context): Advised | string => {
    const { steps, stepRun } = context.data
    if (stepRun?.state === 'running') return 'a step is running: ctrl-c stops it'
    if (!steps.isCurrent || steps.assessment === null) return 'the steps are not current: wait a moment'
    const step = stepRows(context).find(({ key }) => key === context.row)?.step
    if (step === undefined) return 'no step is left for this broker'
    return step.state === 'ready' ? { step, assessment: steps.assessment } : 'the steps above come first'
  }
  const onReady = (run: (advised: Advised, context: Context) => unknown) => ({
    scope: REPAIR_SCREEN,
    enabled(context: Context) {
      const found = ready(context)
      return typeof found === 'string' ? found : true
    },
    run(context: Context) {
      const found = ready(context)
      return typeof found === 'string' ? undefined : run(found, context)
    },
  })
  const toNext = ({ control }: Context): void => control.changeList((list) => ({ ...list, cursor: NEXT }))
  return [
    {
      id: 'repair.do',
      keys: ['enter', 'right'],
      label: 'do this step, or show how to do it by hand',
      changes: true,
      hint(context) {
        const found = ready(context)
        return typeof found === 'string' ? '' : stepHint(context.data, services, found)
      },
      hintOrder: 10,
      ...onReady((advised, context) => {
        const { control, data, view } = context
        toNext(context)
        return doStep(control, services, advised, keepOutput(control, repairStateOf(data, view)))
      }),
    },
    { id: 'repair.next', keys: ['n'], label: 'move to the next step', scope: REPAIR_SCREEN, run: toNext },
    {
      id: 'repair.tick',
      keys: ['x'],
      label: 'say that you did this step by hand: the cluster is read to confirm it',
      ...onReady(({ step }, { control }) =>
        isStepOnHost(step) ? checkByHand(control, services, step) : control.notice('Enter does this step.', 'warning'),
      ),
    },
  ]
}

const COMMANDS: readonly (readonly [Exclude<RepairCommandName, 'inspect'>, label: string, ...keys: string[]])[] = [
  ['checkDisk', "check the disk with the profile's command", 'c'],
  ['restart', 'restart the broker with the same disk'],
  ['stop', 'stop the broker, whatever step is next'],
  ['start', 'start the broker, if nothing but write-offs blocks it'],
]

function directoryActions(services: ConsoleServices): Action<Context>[] {
  const opens = (id: string, screen: string, label: string) =>
    repairAction(REPAIR_SCREEN, id, label, (repair, { control }) => control.open(screen, repairParams(repair)))
  const key = (name: string, hint: string, hintOrder: number) => ({ keys: [name], hint, hintOrder })
  const method = 'declare the method: keep the directory, replace the disk, or remove it from log.dirs'
  return [
    {
      ...opens('text', REPAIR_TEXT_SCREEN, 'show the whole diagnosis and the work on the host'),
      ...key('i', 'details', 45),
    },
    {
      ...repairAction(REPAIR_SCREEN, 'method', method, (repair, { control }) =>
        chooseMethod(control, services, repair),
      ),
      ...key('w', 'method', 15),
      changes: true,
    },
    {
      ...opens('gate', REPAIR_GATE_SCREEN, 'list the partitions that block the start, and write them off'),
      ...key('t', 'blockers', 40),
    },
    { ...opens('return', REPAIR_RETURN_SCREEN, 'watch the replicas return'), ...key('v', 'return', 50) },
    {
      ...opens('output', REPAIR_COMMAND_SCREEN, 'show the output of the last command'),
      ...key('o', 'output', 25),
      enabled: ({ data, view }) => repairStateOf(data, view)?.output !== undefined || 'no command has printed anything',
    },
    ...COMMANDS.map(([name, label, ...keys]) => ({
      ...repairAction(REPAIR_SCREEN, name, label, (repair, { control }) =>
        runRepairCommand(control, services, repair, name),
      ),
      keys,
      changes: true as const,
    })),
  ]
}

/** What `repair --all` prints. */
function reportScreen(): Screen<ConsoleData> {
  return documentScreen<ConsoleData>({
    id: REPAIR_TEXT_SCREEN,
    title: 'Details of a repair',
    parts: (view) => [repairIn(view)],
    document(view) {
      const repair = repairIn(view)
      if (repair === null) return []
      const unread = sentences(repair.assessment.reading.directories?.problems ?? [], 'warning')
      return [...unread, ...repairReport(repair, programIn(view.data), true)]
    },
    empty: 'No line matches the filter.',
  })
}

function outputScreen(): Screen<ConsoleData> {
  const outputIn = ({ data, view }: View) => repairStateOf(data, view)?.output
  return documentScreen<ConsoleData>({
    id: REPAIR_COMMAND_SCREEN,
    title: 'Output of the last command',
    head: ({ data }) => runState(data),
    parts: (view) => [outputIn(view)],
    document: (view) => sentences(outputIn(view) ?? []),
    empty: 'No output.',
  })
}

import type { RepairCommandName } from '../../../assessment/repair/repair-commands.js'
import { type Document, sentences } from '../../../views/document.js'
import type { Line } from '../../../views/layout/line.js'
import { documentLines } from '../../../views/render.js'
import { diskAdvice, repairReport, repairSummary } from '../../../views/repair.js'
import { documentScreen, lastOf } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { panelColumns } from '../../components/panel.js'
import type { Action } from '../../engine/keys/registry.js'
import { type ConsoleData, programIn } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { chooseMethod, repairAction, runRepairCommand } from './repair-actions.js'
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

/** The lists and texts that the keys of Repair open. */
export function repairScreens(services: ConsoleServices): Screen<ConsoleData>[] {
  return [reportScreen(), outputScreen(), gateScreen(services), returnScreen()]
}

const summary = lastOf<Document[number]>()

/** What is known of the directory, and the work on its disk once the broker's start is next. */
export function diagnosisLines(view: View): Line[] {
  const { watched, steps } = view.data
  const repair = repairIn(view)
  const failure = repairStateOf(view.data, view.view)?.failure ?? watched.failure ?? steps.problem
  const next = steps.isCurrent ? steps.assessment?.steps[0] : undefined
  const starts = next?.kind === 'start' ? next.broker : null
  const document = summary([repair, failure, starts], () => [
    ...sentences([failure && `Not read: ${failure}`], 'warning'),
    ...(repair === null ? sentences([failure === null ? 'Reading the directory.' : null]) : repairSummary(repair)),
    ...(repair?.broker === starts && repair !== null ? diskAdvice(repair, programIn(view.data)) : []),
  ])
  const page = { width: panelColumns(view.body.columns), all: true, glyphs: view.look.glyphs }
  return documentLines(document, page).map((make) => make())
}

/** The step or command that runs, or ran last. */
function runState({ stepRun }: ConsoleData): Document {
  if (stepRun === null) return []
  const { title, state, text } = stepRun
  if (state === 'running') return sentences([`${title} This step is running, and ctrl-c stops it. ${text}`], 'warning')
  return sentences([state === 'done' ? text : `FAILED: ${text}`], state === 'done' ? 'ok' : 'danger')
}

const COMMANDS: readonly (readonly [Exclude<RepairCommandName, 'inspect'>, label: string, ...keys: string[]])[] = [
  ['checkDisk', "check the disk with the profile's command", 'c'],
  ['restart', 'restart the broker with the same disk'],
  ['stop', 'stop the broker, whatever step is next'],
  ['start', 'start the broker, if nothing but write-offs blocks it'],
]

export function directoryActions(services: ConsoleServices): Action<Context>[] {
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

import { createElement } from 'react'
import { chooseLeader, forget, takeOut } from '../../../assessment/plan/draft.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { count } from '../../../lib/text/wording.js'
import { comparisonView } from '../../../views/comparison.js'
import { plainText } from '../../../views/lines.js'
import { documentText } from '../../../views/render.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { Panels } from '../../components/panel.js'
import type { Action } from '../../engine/keys/registry.js'
import { copySequence } from '../../engine/terminal/sequences.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { indexOf, pageOf } from '../../state/list-state.js'
import type { ListRows } from '../../state/rows.js'
import { listOf, topView } from '../../state/ui-state.js'
import { planPartitions } from '../listing/list-actions.js'
import { readRecordTimes } from '../listing/record-times.js'
import { changeDraft } from '../plan/draft/change-draft.js'
import { comparePanels, notesOf, notesWindow, replicaRows, uncomparedNotes } from './compare-panels.js'
import { type Compared, type ComparedLogs, comparedPartition } from './compared.js'
import { COMPARE_SCREEN } from './open-compare.js'
import { askForRecords } from './records-screen.js'

type View = AppView<ConsoleData>
type Context = ActionContext<ConsoleData>
type Key = Omit<Action<Context>, 'scope'>

/** The rows of the view that lies under this one. Null: it has none. */
export type RowsBelow = (view: View) => ListRows | null

const nameIn = ({ view }: View): string => view.params.partition ?? ''
const comparedIn = (view: View): Compared => comparedPartition(view.data, nameIn(view))

/** An action that needs the partition's logs. `refusal`: why it does nothing without them. */
function onLogs(run: (found: ComparedLogs, context: Context) => unknown, refusal: string | false = false) {
  return {
    enabled: (context: Context) => comparedIn(context).kind === 'comparison' || refusal,
    run(context: Context) {
      const compared = comparedIn(context)
      return compared.kind === 'comparison' ? run(compared, context) : null
    },
  }
}

export function compareScreen(services: ConsoleServices, below: RowsBelow): Screen<ConsoleData> {
  // A partition that was named need not be among the rows below.
  const rowsBelow: RowsBelow = (view) => (view.view.params.named === undefined ? below(view) : null)
  const inList = (by: 1 | -1) => ({
    enabled: (context: Context) => rowsBelow(context) !== null || 'this partition was not opened from a list',
    run: (context: Context) => step(context, rowsBelow(context), by),
  })
  const keys: readonly Key[] = [
    {
      id: 'elect',
      keys: ['e'],
      label: 'elect this replica: choose it, and open the plan to apply',
      aliases: ['elect'],
      changes: true,
      hint: 'elect',
      hintOrder: 9,
      ...onLogs(async (found, context) => {
        const { partition, comparison } = found
        const isRanked =
          context.row === String(comparison.chosen) && !context.data.draft?.entries.has(partitionName(partition))
        // The best log needs no choice by hand, which would pass over the question about missing brokers.
        if (!isRanked && !choose(found, context)) return
        await planPartitions(context.control, services, partitionName(partition), [partition])
        if (topView(context.control.ui).screen !== COMPARE_SCREEN)
          context.control.notice('Nothing is sent yet. Press a to apply this plan, which asks first.', 'ok')
      }),
    },
    {
      id: 'choose',
      // Enter opens this screen, so a second Enter must not store a choice.
      keys: ['c'],
      label: 'choose this replica as the designated leader, by hand',
      changes: true,
      hint: 'choose',
      hintOrder: 10,
      ...onLogs(choose),
    },
    {
      id: 'takeOut',
      keys: ['-'],
      label: 'take this partition out of every plan',
      changes: true,
      hint: 'take out',
      hintOrder: 19,
      ...onLogs(({ partition }, { control }) => {
        changeDraft(control, (draft) => takeOut(draft, [partition]))
        control.notice('This partition is taken out, and no plan will include it. Press = to undo that.', 'ok')
      }),
    },
    {
      id: 'asByRank',
      keys: ['='],
      label: 'undo the choice made by hand',
      changes: true,
      ...onLogs(({ partition }, { control }) => {
        changeDraft(control, (draft) => forget(draft, [partition]))
        control.notice('Your choice is undone, and the best log will lead.', 'ok')
      }),
      enabled: (context) => context.data.draft?.entries.has(nameIn(context)) || 'nothing was decided by hand here',
    },
    { id: 'next', keys: ['n'], label: 'the next partition of the list', hint: 'next', hintOrder: 14, ...inList(1) },
    { id: 'previous', keys: ['N'], label: 'the previous partition of the list', ...inList(-1) },
    {
      id: 'details',
      keys: ['i'],
      label: 'sizes, directories, watermarks',
      hint: 'details',
      hintOrder: 16,
      run: toggleDetails,
    },
    {
      id: 'time',
      keys: ['T'],
      label: 'bytes and time of the last record of each replica (reads disks)',
      hint: 'times',
      hintOrder: 20,
      ...onLogs(({ partition: { state } }, context) => {
        if (context.view.params.details === undefined) toggleDetails(context)
        return readRecordTimes(context.control, services, [{ state, brokers: state.replicas }])
      }),
    },
    {
      id: 'records',
      keys: ['v'],
      label: 'the records where the logs part (reads disks)',
      hint: 'records',
      hintOrder: 15,
      ...onLogs(({ comparison }, { control }) => askForRecords(control, services, comparison)),
    },
    { id: 'copy', keys: ['y'], label: 'copy as text', run: copy },
    {
      id: 'plan',
      keys: ['p'],
      label: 'plan this partition',
      changes: true,
      hint: 'plan',
      hintOrder: 12,
      ...onLogs(
        ({ partition }, { control }) => planPartitions(control, services, partitionName(partition), [partition]),
        'there is nothing to plan here',
      ),
    },
    { id: 'scrollDown', keys: ['pagedown', 'ctrl+f', 'J'], label: 'scroll down', keysOnly: true, run: scroll(1) },
    { id: 'scrollUp', keys: ['pageup', 'ctrl+b', 'K'], label: 'scroll up', keysOnly: true, run: scroll(-1) },
  ]
  return {
    id: COMPARE_SCREEN,
    title: 'Compare',
    rows: (view) => replicaRows(comparedIn(view)),
    filters: false,
    render: (view) =>
      createElement(Panels, { rows: comparePanels(view, comparedIn(view), placeText(view, rowsBelow(view))) }),
    actions: keys.map((key) => ({ ...key, id: `${COMPARE_SCREEN}.${key.id}`, scope: COMPARE_SCREEN })),
  }
}

function scroll(pages: 1 | -1): (context: Context) => void {
  return (context) => {
    const window = notesWindow(context)
    window.top = Math.max(0, window.top + pages * pageOf(window))
    context.control.changeList((list) => ({ ...list }))
  }
}

function placeText(view: View, rows: ListRows | null): string {
  const below = view.ui.stack.at(-2)
  if (rows === null || below === undefined || rows.length === 0) return ''
  const index = indexOf(rows, nameIn(view), listOf(view.ui, below).index)
  return index === null ? 'not in the list any more' : `partition ${count(index + 1)} of ${count(rows.length)}`
}

function step(context: Context, rows: ListRows | null, by: 1 | -1): void {
  const { ui, control, view } = context
  const below = ui.stack.at(-2)
  if (rows === null || below === undefined) return
  const { index: last } = listOf(ui, below)
  // Where it has left the list, the next one took its place.
  const index = (indexOf(rows, nameIn(context), last) ?? last - (by > 0 ? 1 : 0)) + by
  if (index < 0 || index >= rows.length) {
    control.notice(`That was the ${by > 0 ? 'last' : 'first'} of the list.`, 'muted')
    return
  }
  const partition = rows.keyAt(index)
  control.changeList((list) => ({ ...list, cursor: partition, index }), below)
  control.replace(COMPARE_SCREEN, { ...view.params, partition })
}

/** Whether the replica under the cursor is now the chosen one. A notice says so, or why not. */
function choose({ partition, comparison }: ComparedLogs, { data: { outage, draft }, row, control }: Context): boolean {
  const refuse = (reason: string): false => {
    control.notice(reason, 'warning')
    return false
  }
  if (outage?.planning == null || draft === null) return false
  if (row === null) return refuse('Move to a replica first.')
  if (partition.outdated) return refuse('Wait until the logs are read again: the partition has changed.')
  const chosen = chooseLeader(draft, comparison.evidence, Number(row), outage.planning)
  if (chosen.kind === 'refused') return refuse(chosen.reason)
  changeDraft(control, () => chosen.draft)
  const done = `Chosen by hand: broker ${row} leads ${partitionName(partition)}.`
  control.notice(`${done} Nothing is sent yet: p plans the election, = undoes the choice.`, 'ok')
  return true
}

function toggleDetails({ control, view, list }: Context): void {
  const { details, ...params } = view.params
  control.replace(COMPARE_SCREEN, details === undefined ? { ...params, details: 'yes' } : params)
  control.changeList((other) => ({ ...other, cursor: list.cursor, index: list.index }))
}

/** Columns of the copied text. */
const COPY_WIDTH = 100

function copy(context: Context): void {
  const { data, control } = context
  const compared = comparedIn(context)
  const document =
    compared.kind === 'comparison'
      ? comparisonView(compared.comparison, notesOf(compared, data, compared.comparison.chosen), data.recordTimes)
      : uncomparedNotes(compared, nameIn(context), data)
  control.send(copySequence(documentText(document, { width: COPY_WIDTH, all: true }).map(plainText).join('\n')))
  control.notice('The text is copied, if the terminal allows it (OSC 52).', 'ok')
}

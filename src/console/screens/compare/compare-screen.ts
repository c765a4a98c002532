import { chooseLeader, forget, takeOut } from '../../../assessment/plan/draft.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import { type Line, plainText, span } from '../../../views/layout/line.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { body } from '../../components/body.js'
import { lookFor } from '../../components/look.js'
import { copySequence } from '../../engine/terminal/sequences.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { cursorOf, indexOf } from '../../state/list-state.js'
import type { ListRows } from '../../state/rows.js'
import { listOf } from '../../state/ui-state.js'
import { planPartitions } from '../listing/list-actions.js'
import { scopeOf } from '../listing/partition-lists.js'
import { readRecordTimes } from '../listing/record-times.js'
import { changeDraft } from '../plan/draft/change-draft.js'
import { groupName } from '../plan/draft/group-words.js'
import { compareLines } from './compare-lines.js'
import { type Compared, comparedPartition } from './compared.js'
import { COMPARE_SCREEN } from './open-compare.js'
import { askForRecords } from './records-screen.js'

type View = AppView<ConsoleData>
type Context = ActionContext<ConsoleData>

/** The rows of the view that lies under this one. Null: it has none. */
export type RowsBelow = (view: View) => ListRows | null

export function compareScreen(services: ConsoleServices, below: RowsBelow): Screen<ConsoleData> {
  /** The list that it was opened from; null: it was named, and what lies below has other rows. */
  const rowsBelow: RowsBelow = (view) => (view.view.params.named === undefined ? below(view) : null)
  const compared = ({ data, view }: View): Compared => comparedPartition(data, view.params.partition ?? '')
  const comparison = (view: View) => {
    const found = compared(view)
    return found.kind === 'comparison' ? found : null
  }
  const compares = (context: Context) => comparison(context) !== null
  const onBroker = (context: Context) => compares(context) && (context.row !== null || 'move to a replica first')
  return {
    id: COMPARE_SCREEN,
    title: 'Compare',
    rows: (view) => replicaRows(comparison(view)),
    filters: false,
    render: (view) => body(compareBody(view, compared(view), rowsBelow), view.body),
    actions: [
      {
        id: 'compare.choose',
        keys: ['c', 'enter'],
        label: 'choose this replica as the designated leader, by hand',
        changes: true,
        hint: 'choose',
        hintOrder: 10,
        scope: COMPARE_SCREEN,
        enabled: onBroker,
        run: (context) => choose(context, comparison(context)),
      },
      {
        id: 'compare.takeOut',
        keys: ['-'],
        label: 'take this partition out of every plan',
        changes: true,
        hint: 'take out',
        hintOrder: 12,
        scope: COMPARE_SCREEN,
        enabled: compares,
        run: (context) => {
          const found = comparison(context)
          if (found === null) return
          changeDraft(context.control, (draft) => takeOut(draft, [found.partition]))
          context.control.notice('Taken out: no plan will include this partition. Press = to undo.', 'ok')
        },
      },
      {
        id: 'compare.asByRank',
        keys: ['='],
        label: 'undo the choice made by hand',
        changes: true,
        scope: COMPARE_SCREEN,
        enabled: ({ data, view }) =>
          data.draft?.entries.has(view.params.partition ?? '') === true || 'nothing was decided by hand here',
        run: (context) => {
          const found = comparison(context)
          if (found === null) return
          changeDraft(context.control, (draft) => forget(draft, [found.partition]))
          context.control.notice('Choice undone: the best log leads again.', 'ok')
        },
      },
      {
        id: 'compare.next',
        keys: ['n'],
        label: 'the next partition of the list',
        hint: 'next',
        hintOrder: 14,
        scope: COMPARE_SCREEN,
        enabled: (context) => rowsBelow(context) !== null || 'this partition was not opened from a list',
        run: (context) => step(context, rowsBelow, 1),
      },
      {
        id: 'compare.previous',
        keys: ['N'],
        label: 'the previous partition of the list',
        scope: COMPARE_SCREEN,
        enabled: (context) => rowsBelow(context) !== null || 'this partition was not opened from a list',
        run: (context) => step(context, rowsBelow, -1),
      },
      {
        id: 'compare.details',
        keys: ['i'],
        label: 'sizes, directories, watermarks',
        hint: 'details',
        hintOrder: 16,
        scope: COMPARE_SCREEN,
        run: toggleDetails,
      },
      {
        id: 'compare.time',
        keys: ['T'],
        label: 'bytes and time of the last record of each replica (reads disks)',
        hint: 'times',
        hintOrder: 17,
        scope: COMPARE_SCREEN,
        enabled: compares,
        run: (context) => askForTimes(context, services, comparison(context)),
      },
      {
        id: 'compare.records',
        keys: ['v'],
        label: 'the records where the logs part (reads disks)',
        hint: 'records',
        hintOrder: 15,
        scope: COMPARE_SCREEN,
        enabled: compares,
        run: async (context) => {
          const found = comparison(context)
          if (found !== null) await askForRecords(context.control, services, found.partition, found.comparison)
        },
      },
      {
        id: 'compare.copy',
        keys: ['y'],
        label: 'copy as text',
        scope: COMPARE_SCREEN,
        run: (context) => {
          context.control.send(copySequence(copyText(context, compared(context))))
          context.control.notice('Copied, if the terminal allows it (OSC 52).', 'ok')
        },
      },
      {
        id: 'compare.plan',
        keys: ['p'],
        label: 'plan this partition',
        changes: true,
        hint: 'plan',
        hintOrder: 18,
        scope: COMPARE_SCREEN,
        enabled: (context) => compares(context) || 'there is nothing to plan here',
        run: async (context) => {
          const found = comparison(context)
          if (found !== null)
            await planPartitions(context.control, services, partitionName(found.partition), [found.partition])
        },
      },
      {
        id: 'compare.scrollDown',
        keys: ['pagedown', 'ctrl+f', 'J'],
        label: 'scroll down',
        scope: COMPARE_SCREEN,
        keysOnly: true,
        run: ({ control }) =>
          control.changeList((list) => ({ ...list, window: { ...list.window, top: list.window.top + 5 } })),
      },
      {
        id: 'compare.scrollUp',
        keys: ['pageup', 'ctrl+b', 'K'],
        label: 'scroll up',
        scope: COMPARE_SCREEN,
        keysOnly: true,
        run: ({ control }) =>
          control.changeList((list) => ({
            ...list,
            window: { ...list.window, top: Math.max(0, list.window.top - 5) },
          })),
      },
    ],
  }
}

/** Replicas by broker id; the cursor begins on the one that would lead. */
function replicaRows(found: Extract<Compared, { kind: 'comparison' }> | null): ListRows {
  const brokers = found?.comparison.replicas.map(({ broker }) => broker) ?? []
  const chosen = brokers.indexOf(found?.comparison.chosen ?? -1)
  return {
    length: brokers.length,
    total: brokers.length,
    sort: null,
    sorts: [],
    markable: false,
    start: Math.max(0, chosen),
    keyAt: (index) => String(brokers[index]),
  }
}

/** The lines in sight: without rules where they do not fit, then scrolled. */
function compareBody(view: View, compared: Compared, rowsBelow: RowsBelow): Line[] {
  const { data, body: size, look, list } = view
  const name = view.view.params.partition ?? ''
  const found = compared.kind === 'comparison' ? compared : null
  const { key } = cursorOf(list, replicaRows(found))
  const parts = {
    name,
    compared,
    place: placeText(view, rowsBelow),
    cursor: key === null ? null : Number(key),
    details: view.view.params.details !== undefined,
  }
  const roomy = compareLines(parts, data, size.columns, look, true)
  const lines = roomy.length <= size.rows ? roomy : compareLines(parts, data, size.columns, look, false)
  if (lines.length <= size.rows) {
    list.window.top = 0
    return lines
  }
  const room = size.rows - 1
  list.window.top = Math.max(0, Math.min(list.window.top, lines.length - room))
  const { top } = list.window
  const below = lines.length - top - room
  const more = [top > 0 ? `${look.glyphs.above} ${top}` : '', below > 0 ? `${look.glyphs.below} ${below}` : ''].filter(
    Boolean,
  )
  return [...lines.slice(top, top + room), [span('muted', ` ${more.join(' ')} more lines: PgDn PgUp`)]]
}

function placeText(view: View, rowsBelow: RowsBelow): string {
  const rows = rowsBelow(view)
  const below = view.ui.stack.at(-2)
  if (rows === null || below === undefined || rows.length === 0) return ''
  const index = indexOf(rows, view.view.params.partition ?? '', listOf(view.ui, below).index)
  const { group } = scopeOf(below)
  const where = group.length === 1 ? ` ${groupName(group)}` : ''
  return index === null
    ? `[not in the list any more, of ${wholeNumber(rows.length)}${where}]`
    : `[${wholeNumber(index + 1)} of ${wholeNumber(rows.length)}${where}]`
}

function step(context: Context, rowsBelow: RowsBelow, by: 1 | -1): void {
  const rows = rowsBelow(context)
  const below = context.ui.stack.at(-2)
  if (rows === null || below === undefined || rows.length === 0) return
  const list = listOf(context.ui, below)
  const here = indexOf(rows, context.view.params.partition ?? '', list.index)
  // Where it has left the list, the next one took its place.
  const at = here === null ? list.index - (by > 0 ? 1 : 0) : here
  const next = at + by
  if (next < 0 || next >= rows.length) {
    context.control.notice(by > 0 ? 'That was the last of the list.' : 'That was the first of the list.', 'muted')
    return
  }
  const key = rows.keyAt(next)
  const { details } = context.view.params
  context.control.changeList((state) => ({ ...state, cursor: key, index: next }), below)
  context.control.replace(COMPARE_SCREEN, { partition: key, ...(details === undefined ? {} : { details }) })
}

function choose(context: Context, found: Extract<Compared, { kind: 'comparison' }> | null): void {
  const { data, row, control } = context
  const evidence = found?.partition.evidence ?? null
  if (found === null || evidence === null || row === null || data.outage?.planning == null || data.draft === null)
    return
  if (found.partition.outdated) {
    control.notice('Wait until the logs are read again: the partition has changed.', 'warning')
    return
  }
  const chosen = chooseLeader(data.draft, evidence, Number(row), data.outage.planning)
  if (chosen.kind === 'refused') {
    control.notice(chosen.reason, 'warning')
    return
  }
  changeDraft(control, () => chosen.draft)
  const name = partitionName(found.partition)
  control.notice(
    `Chosen by hand: broker ${row} leads ${name}. Nothing is sent yet: p plans the election, = undoes the choice.`,
    'ok',
  )
}

/** Of every replica that is compared; the details are where they show. */
async function askForTimes(
  context: Context,
  services: ConsoleServices,
  found: Extract<Compared, { kind: 'comparison' }> | null,
): Promise<void> {
  if (found === null) return
  const { state } = found.partition
  if (context.view.params.details === undefined) toggleDetails(context)
  await readRecordTimes(context.control, services, [{ state, brokers: state.replicas }])
}

function toggleDetails({ control, view, list }: Context): void {
  const { details: shown, ...params } = view.params
  control.replace(COMPARE_SCREEN, shown === undefined ? { ...params, details: 'yes' } : params)
  control.changeList((other) => ({ ...other, cursor: list.cursor, index: list.index }))
}

/** The whole comparison with its details, as text without styles. */
function copyText(view: Context, compared: Compared): string {
  const plain = lookFor({ colours: false, attributes: false, unicode: false, addressable: true, screenReader: false })
  const parts = { name: view.view.params.partition ?? '', compared, place: '', cursor: null, details: true }
  const lines = compareLines(parts, view.data, 100, plain, true)
  return [parts.name, ...lines.map((line) => plainText(line).trimEnd())].join('\n')
}

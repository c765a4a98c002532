import { writeNewFile } from '../../../lib/files/new-file.js'
import { errorText } from '../../../lib/text/error-text.js'
import { terminalText } from '../../../lib/text/terminal-text.js'
import { counted } from '../../../lib/text/wording.js'
import { clockText, wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { cutEnd } from '../../../views/layout/cut.js'
import type { Token } from '../../../views/layout/line.js'
import { type Line, lineWidth, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { type ListLook, ListScreen } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { sparkline } from '../../components/levels.js'
import type { Look } from '../../components/look.js'
import type { ConsoleData } from '../../model/console-data.js'
import { offlineOver } from '../../model/offline-history.js'
import type { ListState } from '../../state/list-state.js'
import { createRows, type Rows } from '../../state/rows.js'
import { sentSoFar } from '../plan/run/runs.js'
import { noticeSentence, noticeToken, noticeWithin } from './notice-sentence.js'

export const ACTIVITY_SCREEN = 'activity'

type Context = ActionContext<ConsoleData>

/** Everything that this console noticed or sent, newest last. */
export function activityScreen(): Screen<ConsoleData> {
  const make = activityRows()
  const rowsOf = ({ data, list }: AppView<ConsoleData>) => make(data, list)
  return {
    id: ACTIVITY_SCREEN,
    title: 'Activity',
    rows: rowsOf,
    render: (view) => <ListScreen view={view} rows={rowsOf(view)} columns={NO_COLUMNS} look={LOOK} />,
    actions: [
      {
        id: 'activity.save',
        keys: ['x'],
        label: 'save as a file',
        hint: 'save',
        hintOrder: 20,
        scope: ACTIVITY_SCREEN,
        argument: 'FILE',
        run: (context, argument) => save(context, make(context.data, { filter: '', sort: null }).rows, argument),
      },
    ],
  }
}

async function save({ data, control }: Context, rows: readonly ActivityRow[], path: string | null): Promise<void> {
  const typed =
    path ??
    (await control.ask({
      label: `Path of the new file for ${counted(rows.length, 'line')} (readable by you alone, 0600):`,
    }))
  if (typed === null || typed.trim() === '') return
  try {
    await writeNewFile(typed.trim(), activityText(rows, data.outage?.clusterId ?? 'not known'))
    control.notice(`Saved: ${typed.trim()}`, 'ok')
  } catch (error) {
    control.notice(errorText(error), 'warning')
  }
}

const NO_COLUMNS: readonly Column<ActivityRow>[] = []

const LOOK: ListLook<ConsoleData, ActivityRow> = {
  head: ({ data, body, look }) => offlineLines(data, body.columns, look),
  line: ({ at, within, token }, { body, look }) => [
    span('muted', clockText(at, true)),
    '  ',
    span(token, within(body.columns - 13, look.glyphs.ellipsis)),
  ],
  empty({ data, list }) {
    if (list.filter !== '') return 'no row matches the filter'
    return data.watched.snapshot === null ? 'reading' : 'Nothing has happened since this console opened.'
  },
  // Where it does not fit into its row it is reported whole.
  details(row, { body }) {
    const whole = row === null ? [] : sentenceLines(terminalText(row.text), body.columns - 1, 'muted').slice(0, 6)
    return whole.length > 1 || lineWidth(whole[0] ?? '') > body.columns - 13 ? whole : []
  },
  notes: ({ data }) => [[span('muted', ` ${sentSoFar(data)}`)]],
}

/** Columns of the picture. */
const [LEAST, MOST] = [10, 60]

/** `Offline partitions: 16 now, 1,200 at most (03:12)  03:07 [.:#*-.] now`: as a picture where there is room, in words alone where it is spoken. */
export function offlineLines(
  { offlineHistory: history, now }: Pick<ConsoleData, 'offlineHistory' | 'now'>,
  width: number,
  { glyphs, profile }: Pick<Look, 'glyphs' | 'profile'>,
): Line[] {
  const [first] = history
  const last = history.at(-1)
  // One number says it all: the first screen has it.
  if (first === undefined || last === undefined || history.length === 1) return []
  const most = history.reduce((highest, one) => (one.offline > highest.offline ? one : highest))
  const words: Line = [
    ' Offline partitions: ',
    span(last.offline > 0 ? 'offline' : 'ok', `${wholeNumber(last.offline)} now`),
    `, ${wholeNumber(most.offline)} at most (${clockText(most.at)})`,
  ]
  const since = `  ${clockText(first.at)} [`
  const room = Math.min(MOST, width - lineWidth(words) - since.length - '] now'.length)
  if (profile.screenReader || room < LEAST) return [words]
  const picture = sparkline(offlineOver(history, now, room), glyphs)
  return [[...words, span('muted', since), span('offline', picture), span('muted', '] now')]]
}

interface ActivityRow {
  readonly at: Date
  readonly text: string
  /** The same in one line of so many columns: what happened is not cut off. */
  within(width: number, ellipsis: string): string
  readonly token: Token
  readonly sent: boolean
}

/** What was noticed and what was sent, oldest first. The last row is always the same to the cursor: who stands there sees what comes. */
const NEWEST = 'newest'

function activityRows(): (data: ConsoleData, list: Pick<ListState, 'filter' | 'sort'>) => Rows<ActivityRow> {
  const known = new WeakMap<object, ActivityRow>()
  const numbers = new WeakMap<ActivityRow, number>()
  let counter = 0
  let last: {
    readonly notices: ConsoleData['notices']
    readonly sent: ConsoleData['sent']
    readonly ran: ConsoleData['ran']
    readonly rows: readonly ActivityRow[]
  } | null = null
  const rowOf = (source: object, make: () => ActivityRow) => {
    let row = known.get(source)
    if (row === undefined) {
      row = make()
      known.set(source, row)
      counter += 1
      numbers.set(row, counter)
    }
    return row
  }
  const keyOf = (row: ActivityRow) => String(numbers.get(row) ?? 0)
  const make = createRows<ActivityRow>({
    key: keyOf,
    markable: false,
    words: ({ at, text }) => `${clockText(at, true)} ${text}`,
    sorts: [{ id: 'time', label: 'newest last', compare: null }],
  })
  return ({ notices, sent, ran }, list) => {
    if (last === null || last.notices !== notices || last.sent !== sent || last.ran !== ran) {
      const noticed = notices.map((notice) =>
        rowOf(notice, () => ({
          at: notice.at,
          text: noticeSentence(notice),
          within: (width, ellipsis) => cutEnd(noticeWithin(notice, width, ellipsis), width, ellipsis),
          token: noticeToken(notice),
          sent: false,
        })),
      )
      const ours = sent.map((entry) => rowOf(entry, () => ownRow(entry.at, `SENT: ${entry.text}`)))
      const commands = ran.map((entry) => rowOf(entry, () => ownRow(entry.at, `RAN: ${entry.text}`)))
      const rows = [...noticed, ...ours, ...commands].sort((a, b) => a.at.getTime() - b.at.getTime())
      last = { notices, sent, ran, rows }
    }
    const found = make(last.rows, list)
    const end = found.length - 1
    return { ...found, start: end, keyAt: (index) => (index === end ? NEWEST : found.keyAt(index)) }
  }
}

/** What this console did: its text begins with what weighs most. */
function ownRow(at: Date, text: string): ActivityRow {
  return { at, text, within: (width, ellipsis) => cutEnd(text, width, ellipsis), token: 'title', sent: true }
}

/** The whole list as text, for a file. */
function activityText(rows: readonly ActivityRow[], clusterId: string): string {
  return [`Cluster ${clusterId}`, ...rows.map(({ at, text }) => `${at.toISOString()}  ${text}`), ''].join('\n')
}

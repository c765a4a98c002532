import { writeNewFile } from '../../../lib/files/new-file.js'
import { errorText } from '../../../lib/text/error-text.js'
import { count, counted } from '../../../lib/text/wording.js'
import { sentences } from '../../../views/document.js'
import { clockText } from '../../../views/layout/amounts.js'
import { cutLine, type Line, lineWidth, span, type Token } from '../../../views/layout/line.js'
import { lastOf, rowsScreen } from '../../app/list-screen.js'
import type { ActionContext, Screen } from '../../app/screen.js'
import { sparkline } from '../../components/levels.js'
import { CURSOR_COLUMNS } from '../../components/list.js'
import type { Look } from '../../components/look.js'
import type { ConsoleData } from '../../model/console-data.js'
import { offlineOver } from '../../model/offline-history.js'
import { createRows } from '../../state/rows.js'
import { noticeSentence, noticeToken } from './notice-sentence.js'

export const ACTIVITY_SCREEN = 'activity'

interface ActivityRow {
  readonly at: Date
  readonly text: string
  readonly token: Token
}

/** The key of the last row, whichever that is: a cursor there follows what comes. */
const NEWEST = 'newest'

/** Everything that this console noticed, sent or ran, newest last. */
export function activityScreen(): Screen<ConsoleData> {
  const remembered = lastOf<ActivityRow>()
  const all = (data: ConsoleData) => remembered([data.notices, data.sent, data.ran], () => rowsOf(data))
  const filtered = createRows<ActivityRow>({
    key: ({ at, text }) => `${at.getTime()} ${text}`,
    markable: false,
    words: ({ at, text }) => `${clockText(at, true)} ${text}`,
    sorts: [{ id: 'time', label: 'newest last', compare: null }],
  })
  return rowsScreen<ConsoleData, ActivityRow>({
    id: ACTIVITY_SCREEN,
    title: 'Activity',
    rows({ data, list }) {
      const found = filtered(all(data), list)
      const end = found.length - 1
      return { ...found, start: end, keyAt: (index) => (index === end ? NEWEST : found.keyAt(index)) }
    },
    columns: () => [],
    line: ({ at, text, token }, { body, look }) =>
      cutLine(
        [span('muted', clockText(at, true)), '  ', span(token, text)],
        body.columns - CURSOR_COLUMNS,
        look.glyphs.ellipsis,
      ),
    head: ({ data, body, look }) => offlineLines(data, body.columns, look),
    empty({ data, list }) {
      if (list.filter !== '') return 'No row matches the filter.'
      return data.watched.snapshot === null
        ? 'The cluster is being read.'
        : 'Nothing has happened since this console opened.'
    },
    details: (row) => sentences([row?.text ?? null]),
    detailRows: () => 3,
    notes: ({ data }) => sentences([nothingSentText(data)], 'muted'),
    actions: [
      {
        id: 'activity.save',
        keys: ['x'],
        label: 'save as a file',
        hint: 'save',
        hintOrder: 20,
        scope: ACTIVITY_SCREEN,
        argument: 'FILE',
        run: (context, argument) => save(context, all(context.data), argument),
      },
    ],
  })
}

function rowsOf({ notices, sent, ran }: ConsoleData): ActivityRow[] {
  const own = (word: string, entries: ConsoleData['sent']) =>
    entries.map(({ at, text, label = word }): ActivityRow => ({ at, text: `${label}: ${text}`, token: 'title' }))
  const noticed = notices.map((notice) => ({ at: notice.at, text: noticeSentence(notice), token: noticeToken(notice) }))
  const rows = [...noticed, ...own('SENT', sent), ...own('RAN', ran)].sort((a, b) => a.at.getTime() - b.at.getTime())
  // The time and the text are a row's key, so a note that a step repeats is listed once.
  return [...new Map(rows.map((row) => [`${row.at.getTime()} ${row.text}`, row])).values()]
}

/** Null once any work has begun, also a command on a host: the rows then say what was done. */
export function nothingSentText({ sent, ran, stepRun, run, restore }: ConsoleData): string | null {
  const isUntouched = sent.length + ran.length === 0 && stepRun === null && run === null && restore?.kind !== 'running'
  return isUntouched ? 'Nothing has been sent.' : null
}

async function save(
  { data, control }: ActionContext<ConsoleData>,
  rows: readonly ActivityRow[],
  given: string | null,
): Promise<void> {
  const label = `Path of the new file for ${counted(rows.length, 'line')} (readable by you alone, 0600):`
  const path = (given ?? (await control.ask({ label })))?.trim() ?? ''
  if (path === '') return
  const lines = rows.map(({ at, text }) => `${at.toISOString()}  ${text}`)
  await writeNewFile(path, [`Cluster ${data.outage?.clusterId ?? 'not known'}`, ...lines, ''].join('\n')).then(
    () => control.notice(`Saved: ${path}`, 'ok'),
    (error: unknown) => control.notice(errorText(error), 'warning'),
  )
}

/** Columns of the picture. */
const [LEAST, MOST] = [10, 60]

/** `Offline partitions: 16 now, 1,200 at most (03:12)  03:07 [.:#*-.] now`. The picture is left out where it has no room or would be spoken. */
export function offlineLines(
  { offlineHistory: history, now }: Pick<ConsoleData, 'offlineHistory' | 'now'>,
  width: number,
  { glyphs, profile }: Pick<Look, 'glyphs' | 'profile'>,
): Line[] {
  const [first] = history
  const last = history.at(-1)
  // The header has the number while it has never changed.
  if (first === undefined || last === undefined || history.length === 1) return []
  const most = history.reduce((highest, one) => (one.offline > highest.offline ? one : highest))
  const words: Line = [
    'Offline partitions: ',
    span(last.offline > 0 ? 'offline' : 'ok', `${count(last.offline)} now`),
    `, ${count(most.offline)} at most (${clockText(most.at)})`,
  ]
  const since = `  ${clockText(first.at)} [`
  const room = Math.min(MOST, width - lineWidth(words) - since.length - '] now'.length)
  if (profile.screenReader || room < LEAST) return [words]
  const picture = sparkline(offlineOver(history, now, room), glyphs)
  return [[...words, span('muted', since), span('offline', picture), span('muted', '] now')]]
}

import { isPlanned } from '../../../assessment/plan/plan.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { comparisonNotes, comparisonTitle, replicaFacts } from '../../../views/comparison.js'
import { type Document, sentences } from '../../../views/document.js'
import { tableLayout } from '../../../views/layout/columns.js'
import { type Line, span, spansOf } from '../../../views/layout/line.js'
import { BAR_COLUMNS, type BarRow, barLegendLines, barRows, spokenRow } from '../../../views/log-bars.js'
import { documentLines } from '../../../views/render.js'
import type { AppView } from '../../app/screen.js'
import { CURSOR_COLUMNS, listLines } from '../../components/list.js'
import { PANEL_EDGES, type PanelProps, panelColumns, panelRows } from '../../components/panel.js'
import { firstShown, withMore } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import { cursorOf, type ListWindow } from '../../state/list-state.js'
import type { Rows } from '../../state/rows.js'
import { keptStopped } from '../../steps/step-lines.js'
import { choiceNotes, electionNotes, ledNotes, sinceText } from '../listing/partition-notes.js'
import type { Compared, ComparedLogs } from './compared.js'

type View = AppView<ConsoleData>

const notesWindows = new WeakMap<ListWindow, ListWindow>()

/** The notes scroll by themselves. Their window lasts as long as that of the replicas above them. */
export function notesWindow({ list }: View): ListWindow {
  const window = notesWindows.get(list.window) ?? { top: 0, height: 1 }
  notesWindows.set(list.window, window)
  return window
}

/** The replicas by broker. The cursor begins on the one that would lead. */
export function replicaRows(compared: Compared, cursor: number | null = null): Rows<BarRow> {
  const rows = compared.kind === 'comparison' ? barRows(compared.comparison, cursor) : []
  const start = rows.findIndex(({ replica, comparison }) => replica.broker === comparison.chosen)
  const keyAt = (index: number): string => String(rows[index]?.replica.broker)
  return { rows, length: rows.length, total: rows.length, sort: null, sorts: [], markable: false, start, keyAt }
}

/** The notes of `replicas`, with what only the console knows. */
export function notesOf(
  { comparison, partition, starts }: ComparedLogs,
  data: ConsoleData,
  leader: number | null,
): Document {
  const assessment = data.outage?.assessment
  if (assessment == null) return []
  const name = partitionName(partition)
  const isInPlan = data.plan?.scope.partitions.some(
    (one) => one.partition === partition.partition && one.topic === partition.topic,
  )
  return [
    ...choiceNotes(partition, data),
    ...comparisonNotes(comparison, assessment, {
      leader,
      starts,
      keptStopped: keptStopped(data.steps),
      numbers: data.numbers,
    }),
    ...sentences(
      [
        `${name} has been offline since ${sinceText(partition.since)}, and ${isInPlan ? 'is' : 'is not'} in the open plan.`,
      ],
      'muted',
    ),
    ...sentences(electionNotes(partition, data, 'compare'), 'muted'),
  ]
}

/** What there is to say of a partition whose logs are not compared. */
export function uncomparedNotes(
  compared: Exclude<Compared, ComparedLogs>,
  name: string,
  { watched }: ConsoleData,
): Document {
  if (compared.kind === 'notOffline' && watched.snapshot !== null) return ledNotes(compared.state, watched.snapshot)
  if (compared.kind === 'reading') return sentences([`The logs of ${name} are being read.`])
  return sentences([`${name} is not in the cluster any more, or is not shown to this user.`], 'warning')
}

/** Rows that the notes keep beside many replicas, borders included. */
const LEAST_NOTES = 3

/** The bars above, and below them notes that scroll. `place`: in the list from which it was opened. */
export function comparePanels(view: View, compared: Compared, place: string): PanelProps[][] {
  const { data, list, look, body } = view
  const { glyphs, profile } = look
  const { partition: name = '', details } = view.view.params
  const width = panelColumns(body.columns)
  const linesOf = (document: Document): Line[] =>
    documentLines(document, { width, all: true, glyphs }).map((make) => make())
  if (compared.kind !== 'comparison') {
    const lines = linesOf(uncomparedNotes(compared, name, data))
    return [[{ title: name, lines, footer: place, width: body.columns, height: body.rows }]]
  }
  const { key } = cursorOf(list, replicaRows(compared))
  const rows = replicaRows(compared, key === null ? null : Number(key))
  const leader = rows.rows[0]?.leader ?? null
  const columns = BAR_COLUMNS.filter(({ title }) => !profile.screenReader || title !== 'LOG')
  const layout = tableLayout(columns, rows.rows, width - CURSOR_COLUMNS, glyphs)
  const legend = profile.screenReader ? [] : barLegendLines(rows.rows, width, glyphs)
  const around = PANEL_EDGES + 1 + legend.length
  const height = Math.max(1, Math.min(rows.length, body.rows - around - LEAST_NOTES))
  const isElectable = compared.comparison.candidates.some(
    ({ broker, decided }) => String(broker) === key && isPlanned(decided),
  )
  const bars: PanelProps = {
    title: `${comparisonTitle(compared.comparison)}${leader === null ? '' : `; bars for electing broker ${leader}`}`,
    tone: 'key',
    lines: [
      [' '.repeat(CURSOR_COLUMNS), ...spansOf(layout.titles)],
      ...listLines({ rows, list, width, height, empty: '', row: layout.row }, glyphs),
      ...legend,
    ],
    footer: [
      ...(!isElectable
        ? []
        : [span('key', 'e'), ` elect broker ${leader}${place === '' && height === rows.length ? '' : '  '}`]),
      height < rows.length ? `${height} of ${rows.length} replicas fit; ${place}` : place,
    ],
    width: body.columns,
    height: around + height,
  }
  const lines = linesOf([
    ...(details === undefined ? [] : replicaFacts(compared.comparison, data.recordTimes)),
    ...(profile.screenReader ? sentences(rows.rows.map(spokenRow)) : []),
    ...notesOf(compared, data, leader),
  ])
  const room = panelRows(body.rows - bars.height)
  const window = notesWindow(view)
  window.top = firstShown(window.top, lines.length, room)
  window.height = room
  const notes: PanelProps = {
    title: withMore(
      details === undefined ? 'Verdict' : 'Details',
      window.top,
      lines.length - window.top - room,
      glyphs,
    ),
    lines: lines.slice(window.top),
    footer: lines.length > room ? [span('key', 'PgDn PgUp'), ' scroll'] : '',
    width: body.columns,
    height: body.rows - bars.height,
  }
  return [[bars], [notes]]
}

import { recordTimeKey } from '../../../recovery/read/last-record-time.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { type Line, span } from '../../../views/layout/line.js'
import { headingLines, sentenceLines, wholeSentences } from '../../../views/layout/sentence.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { body } from '../../components/body.js'
import { listPosition } from '../../components/list.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { cursorOf } from '../../state/list-state.js'
import type { Rows } from '../../state/rows.js'
import { openCompare } from '../compare/open-compare.js'
import { groupPlanActions, listPlanActions } from '../listing/list-actions.js'
import { openRow } from '../listing/open-row.js'
import { LOGS_LEGEND, partitionNotes, showsLogLengths } from '../listing/partition-cells.js'
import { type ListScope, type PartitionLists, scopeOf } from '../listing/partition-lists.js'
import { partitionTable } from '../listing/partition-table.js'
import { readRecordTimes } from '../listing/record-times.js'
import { GROUP_WORDS, groupName } from '../plan/draft/group-words.js'
import { GROUP_SCREEN, scopeParamsOfTopics, TOPICS_SCREEN } from './overview-screen.js'

type Context = ActionContext<ConsoleData>

/** With fewer rows the explanations give way to the list. */
const ROOMY = 17

/** Rows of all that stands around the list, the explanation included. */
const EXPLAINED = 10

/** The partitions of one group, as a list over the whole height. */
export function groupScreen(services: ConsoleServices, lists: PartitionLists): Screen<ConsoleData> {
  const rowsOf = ({ data, view, list }: AppView<ConsoleData>) => lists.rows(data, scopeOf(view), list)
  return {
    id: GROUP_SCREEN,
    title: 'Group',
    rows: rowsOf,
    render: (view) => body(groupLines(view, rowsOf(view)), view.body),
    actions: [
      openRow(GROUP_SCREEN, { label: 'compare the replicas of this partition', hint: 'compare' }, (row, { control }) =>
        openCompare(control, row),
      ),
      ...listPlanActions(GROUP_SCREEN, services, {
        rows: rowsOf,
        whole: ({ view }) => scopeName(scopeOf(view)),
        partitionsOf: (partition) => [partition],
        title: (rows) => rows,
        one: 'this partition',
      }),
      ...groupPlanActions(GROUP_SCREEN, services),
      {
        id: 'group.topics',
        keys: ['t'],
        label: 'roll up by topic',
        scope: GROUP_SCREEN,
        run: ({ control, view }: Context) => control.replace(TOPICS_SCREEN, scopeParamsOfTopics(scopeOf(view).group)),
      },
      {
        id: 'group.times',
        keys: ['T'],
        label: 'bytes and time of the last record, of the rows that show (reads disks)',
        scope: GROUP_SCREEN,
        run: (context: Context) => showTimes(context, services, rowsOf(context)),
      },
    ],
  }
}

/** Only of the log whose end shows, in the rows that show; hides the columns where all of that is known. */
async function showTimes(
  { control, data, list }: Context,
  services: ConsoleServices,
  { rows }: Rows<OfflinePartition>,
): Promise<void> {
  const { top, height } = list.window
  const wanted = rows.slice(top, top + height).flatMap((partition) => {
    const broker = partition.best?.broker
    const known = broker === undefined || data.recordTimes.has(recordTimeKey(partition, broker))
    return known ? [] : [{ state: partition.state, brokers: [broker] }]
  })
  const shows = !data.listsTimes || wanted.length > 0
  control.update((before) => ({ ...before, listsTimes: shows }), 'now')
  if (wanted.length > 0) await readRecordTimes(control, services, wanted)
}

/** "waiting partitions, topic orders" */
function scopeName({ group, topic, broker }: ListScope): string {
  return [
    groupName(group),
    ...(topic === undefined ? [] : [`topic ${topic}`]),
    ...(broker === undefined ? [] : [`with a replica on broker ${broker}`]),
  ].join(', ')
}

function groupLines(view: AppView<ConsoleData>, rows: Rows<OfflinePartition>): Line[] {
  const { data, body: size, list, look } = view
  const scope = scopeOf(view.view)
  const width = size.columns
  // A short list leaves the room that a long one takes.
  const roomy = size.rows >= ROOMY || rows.total + EXPLAINED <= size.rows
  const head: Line[] = [
    ...headingLines(scopeName(scope), listPosition(rows, list, look.glyphs), width),
    ...(roomy ? sentenceLines(GROUP_WORDS[scope.group].explanation, width, 'muted') : []),
  ]
  const { key, index } = cursorOf(list, rows)
  const under = key === null ? undefined : rows.rows[index]
  // What the list leaves is for the sentences.
  const spare = size.rows - head.length - 2 - Math.max(1, rows.length)
  const height = roomy ? Math.max(3, Math.min(8, spare)) : 2
  const more = (left: number) => `(${left} more: enter)`
  const said = under === undefined ? [] : partitionNotes(under, data, 'list')
  const detail = wholeSentences(said, width, height, look.glyphs.ellipsis, more, 'muted')
  while (detail.length < height) detail.push('')
  const legend = `+ ?: plus what unread replicas hold${showsLogLengths(width, look) ? `; ${LOGS_LEGEND}` : ''}`
  const foot: Line[] = [...detail, [span('muted', ` ${legend}`)]]

  const table = partitionTable(
    {
      rows,
      list,
      group: scope.group,
      draft: data.draft,
      times: data.listsTimes ? data.recordTimes : null,
      title: 'partition',
      width,
      height: Math.max(2, size.rows - head.length - foot.length),
      empty: list.filter === '' ? '   none' : `   none of ${rows.total} matches the filter`,
      active: true,
    },
    look,
  )
  return [...head, ...table, ...foot]
}

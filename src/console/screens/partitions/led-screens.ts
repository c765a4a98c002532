import type { PartitionState } from '../../../kafka/cluster/snapshot.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import { headingLines, sentenceLines } from '../../../views/layout/sentence.js'
import { rowsScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { openCompare } from '../compare/open-compare.js'
import { ledColumns } from '../listing/led-columns.js'
import { type LedGroup, type LedLists, type LedTopic, ledParams, ledScopeOf } from '../listing/led-lists.js'
import { openRow } from '../listing/open-row.js'

/** Partitions that have a leader: one group of them. */
export const LED_SCREEN = 'led'
export const LED_TOPICS_SCREEN = 'led-topics'

const NAMES: Readonly<Record<LedGroup, string>> = {
  underMinIsr: 'under min ISR',
  others: 'with a leader, not under min ISR',
}

/** With fewer rows the explanation gives way to the list. */
const ROOMY = 14

export function ledScreen(lists: LedLists): Screen<ConsoleData> {
  const rowsOf = ({ data, view, list }: AppView<ConsoleData>) => lists.rows(data, ledScopeOf(view), list)
  return rowsScreen<ConsoleData, PartitionState>({
    id: LED_SCREEN,
    title: 'Partitions with a leader',
    rows: rowsOf,
    columns: ({ data }) => ledColumns(data.watched.snapshot),
    head: headLines,
    empty: () => 'none',
    actions: [
      openRow(LED_SCREEN, { label: 'details of this partition', hint: 'details' }, (row, { control }) =>
        openCompare(control, row),
      ),
      {
        id: 'led.topics',
        keys: ['t'],
        label: 'roll up by topic',
        hint: 'by topic',
        hintOrder: 20,
        scope: LED_SCREEN,
        run: ({ control, view }) => control.replace(LED_TOPICS_SCREEN, ledParams({ group: ledScopeOf(view).group })),
      },
    ],
  })
}

function headLines({ view, body }: AppView<ConsoleData>) {
  const { group, topic } = ledScopeOf(view)
  const heading = `Partitions ${NAMES[group]}${topic === undefined ? '' : `, topic ${topic}`}`
  const explained =
    group === 'underMinIsr' && body.rows >= ROOMY
      ? sentenceLines(
          'Follow the steps (!) to bring more replicas in sync. Until then, writes with acks=all fail. No election is needed.',
          body.columns,
          'muted',
        )
      : []
  return [...headingLines(heading, '', body.columns), ...explained]
}

const TOPIC_COLUMNS: readonly Column<LedTopic>[] = [
  { title: 'topic', min: 20, want: 'rest', cut: 'middle', cell: ({ topic }) => topic },
  { title: 'partitions', min: 10, want: 10, align: 'right', cell: ({ partitions }) => wholeNumber(partitions) },
  {
    title: 'out of sync',
    min: 11,
    want: 11,
    align: 'right',
    cell: ({ outOfSync }) => span(outOfSync > 0 ? 'warning' : 'plain', wholeNumber(outOfSync)),
  },
]

export function ledTopicsScreen(lists: LedLists): Screen<ConsoleData> {
  const rowsOf = ({ data, view, list }: AppView<ConsoleData>) => lists.topics(data, ledScopeOf(view), list)
  return rowsScreen<ConsoleData, LedTopic>({
    id: LED_TOPICS_SCREEN,
    title: 'Topics with a leader',
    rows: rowsOf,
    columns: () => TOPIC_COLUMNS,
    head: ({ view }) => [[' ', span('title', `Partitions ${NAMES[ledScopeOf(view).group]}, by topic`)]],
    empty: () => 'none',
    actions: [
      openRow(LED_TOPICS_SCREEN, { label: "open this topic's partitions", hint: 'open' }, (row, { view, control }) =>
        control.open(LED_SCREEN, ledParams({ group: ledScopeOf(view).group, topic: row })),
      ),
      {
        id: 'led-topics.partitions',
        keys: ['t'],
        label: 'partition by partition',
        hint: 'partitions',
        hintOrder: 25,
        scope: LED_TOPICS_SCREEN,
        run: ({ control, view }) => control.replace(LED_SCREEN, ledParams({ group: ledScopeOf(view).group })),
      },
    ],
  })
}

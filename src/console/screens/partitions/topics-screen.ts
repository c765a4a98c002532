import { lossText } from '../../../lib/text/wording.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import { rowsScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { groupPlanActions, listPlanActions } from '../listing/list-actions.js'
import { openRow } from '../listing/open-row.js'
import { type PartitionLists, scopeOf, scopeParams, type TopicRollUp } from '../listing/partition-lists.js'
import { groupName } from '../plan/draft/group-words.js'
import { partitionsText } from '../plan/draft/plan-words.js'
import { countsOf } from './counts.js'
import { GROUP_SCREEN, TOPICS_SCREEN } from './overview-screen.js'

/** `underMinIsr`: by topic. */
const columnsFor = (underMinIsr: ReadonlyMap<string, number>): readonly Column<TopicRollUp>[] => [
  { title: 'topic', min: 20, want: 'rest', cut: 'middle', cell: ({ topic }) => topic },
  { title: 'offline', min: 10, want: 10, align: 'right', cell: ({ partitions }) => wholeNumber(partitions.length) },
  // Its other partitions: these have a leader.
  {
    title: 'under min ISR',
    min: 13,
    want: 13,
    align: 'right',
    drop: 1,
    cell: ({ topic }) => wholeNumber(underMinIsr.get(topic) ?? 0),
  },
  {
    title: 'lost at least',
    min: 18,
    want: 20,
    align: 'right',
    cell: ({ loss }) => (loss === null ? '-' : span(loss.known === null ? 'unknown' : 'plain', lossText(loss, 'cell'))),
  },
]

const NONE: ReadonlyMap<string, number> = new Map()

function underMinIsrIn({ watched: { snapshot } }: ConsoleData): ReadonlyMap<string, number> {
  return snapshot === null ? NONE : countsOf(snapshot).ledUnderMinIsrIn
}

/** A group by topic. */
export function topicsScreen(services: ConsoleServices, lists: PartitionLists): Screen<ConsoleData> {
  const rowsOf = ({ data, view, list }: AppView<ConsoleData>) => lists.topics(data, scopeOf(view), list)
  return rowsScreen<ConsoleData, TopicRollUp>({
    id: TOPICS_SCREEN,
    title: 'Topics of a group',
    rows: rowsOf,
    columns: ({ data }) => columnsFor(underMinIsrIn(data)),
    head: ({ view }) => [[' ', span('title', `${groupName(scopeOf(view).group)}, by topic`)]],
    empty: () => 'none',
    actions: [
      openRow(TOPICS_SCREEN, { label: "open this topic's partitions", hint: 'open' }, (row, { view, control }) =>
        control.open(GROUP_SCREEN, scopeParams({ group: scopeOf(view).group, topic: row })),
      ),
      ...listPlanActions(TOPICS_SCREEN, services, {
        rows: rowsOf,
        whole: ({ view }) => `topics of ${groupName(scopeOf(view).group)}`,
        partitionsOf: ({ partitions }) => partitions,
        title: (rows, partitions) => `${partitionsText(partitions)}, topics: ${rows}`,
        one: 'this topic',
      }),
      ...groupPlanActions(TOPICS_SCREEN, services),
      {
        id: 'topics.partitions',
        keys: ['t'],
        label: 'partition by partition',
        hint: 'partitions',
        hintOrder: 25,
        scope: TOPICS_SCREEN,
        run: ({ control, view }) => control.replace(GROUP_SCREEN, scopeParams({ group: scopeOf(view).group })),
      },
    ],
  })
}

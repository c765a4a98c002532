import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { isUnderMinIsr } from '../../../kafka/replication/in-sync.js'
import { groupBy } from '../../../lib/groups.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { capitalized, count, counted, utcText } from '../../../lib/text/wording.js'
import { recordTimeKey } from '../../../recovery/read/last-record-time.js'
import { lossOver, type OfflinePartition } from '../../../recovery/watch/outage.js'
import { type Document, sentences } from '../../../views/document.js'
import type { Column } from '../../../views/layout/columns.js'
import { span, spansOf } from '../../../views/layout/line.js'
import { lossCell, partitionColumns, verdictCell, verdictSentences } from '../../../views/partitions.js'
import { serviceFaultTexts, serviceNoteTexts } from '../../../views/service.js'
import { type ListLook, lastOf, listScreen, rowsScreen } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { listPosition } from '../../components/list.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import type { Rows } from '../../state/rows.js'
import { nothingSentText } from '../activity/activity-screen.js'
import { replicaBarTable } from '../compare/compared.js'
import { openCompare } from '../compare/open-compare.js'
import { groupPlanActions, listPlanActions } from '../listing/list-actions.js'
import { openPartitions, PARTITIONS_SCREEN, scopeOf, TOPICS_SCREEN } from '../listing/open-partitions.js'
import { openRow } from '../listing/open-row.js'
import { choiceNotes, electionNotes, ledNotes, sinceText } from '../listing/partition-notes.js'
import { readRecordTimes } from '../listing/record-times.js'
import { lossWeight, offlineAmong, partitionRows, type Row, rowContext, scopedRows } from './partition-rows.js'
import { summary, summaryTitle } from './summary.js'

type View = AppView<ConsoleData>
type Context = ActionContext<ConsoleData>

/** "offline partitions of topic orders with a replica on broker 2" */
function scopeName({ view }: View): string {
  const { isOffline, topic, broker, logDir } = scopeOf(view)
  const place =
    logDir === undefined
      ? `with a replica on broker ${broker}`
      : `with an offline replica in ${logDir} of broker ${broker}`
  const parts = [
    isOffline ? 'offline partitions' : 'partitions',
    topic && `of topic ${topic}`,
    broker !== undefined && place,
  ]
  return parts.filter(Boolean).join(' ')
}

function emptyText({ data, list, view }: View): string {
  if (data.outage === null) return 'The brokers and partitions are being read. What is offline is not known yet.'
  if (list.filter !== '') return 'Nothing matches the filter. Press esc to clear it.'
  if (view.params.logDir !== undefined) return 'No replica is offline because of this directory.'
  return view.params.isOffline === undefined
    ? 'No partition is offline or under min ISR. Press / to find any partition.'
    : 'None is offline.'
}

/** The summary is of the whole cluster, so a list of a part has none. */
const AROUND: Pick<ListLook<ConsoleData, never>, 'head' | 'headTitle' | 'empty'> = {
  headTitle: ({ data }) => summaryTitle(data),
  head: ({ data, view }) => (Object.keys(view.params).length > 0 ? [] : summary(data)),
  empty: emptyText,
}

/** A healthy cluster has no rows, and can still be searched. */
function searchable(screen: Screen<ConsoleData>): Screen<ConsoleData> {
  const total = ({ data }: View): number => data.watched.snapshot?.partitions.length ?? 0
  return { ...screen, filtered: (view) => ({ length: screen.rows?.(view).length ?? 0, total: total(view) }) }
}

/** The partitions of a scope, worst first, and the same by topic. */
export function partitionScreens(services: ConsoleServices): Screen<ConsoleData>[] {
  return [partitionsScreen(services), topicsScreen(services)].map(searchable)
}

function partitionsScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = partitionRows()
  const scope = PARTITIONS_SCREEN
  return rowsScreen<ConsoleData, Row>({
    ...AROUND,
    id: scope,
    title: 'Partitions',
    heading: (view) => capitalized(scopeName(view)),
    rows,
    columns: ({ data }) => columnsOf(data),
    details: (row, { data }) => (row === null ? [] : rowNotes(row, data)),
    picture: (row, { data, body, look }) => replicaBarTable(data, partitionName(row), body.columns, look),
    detailsTitle: (row) => (row === null ? 'Details' : partitionName(row)),
    detailRows: () => 3,
    position: (shown, { data, list, look }) => [
      ...(shown.total === 0 ? [] : [...spansOf(listPosition(shown, list, look.glyphs)), '. ']),
      span('muted', nothingSentText(data) ?? ''),
    ],
    actions: [
      openRow(scope, { label: 'compare the replicas of this partition', hint: 'compare' }, (row, { control }) =>
        openCompare(control, row),
      ),
      ...listPlanActions(scope, services, {
        rows,
        whole: scopeName,
        partitionsOf: (row) => offlineAmong([row]),
        title: (selected) => selected,
        one: 'this partition',
      }),
      ...groupPlanActions(scope, services),
      {
        id: 'partitions.topics',
        keys: ['t'],
        label: 'roll up by topic',
        hint: 'by topic',
        hintOrder: 25,
        scope,
        run: ({ control, view }) =>
          view.params.topic === undefined ? control.open(TOPICS_SCREEN, view.params) : control.back(),
      },
      {
        id: 'partitions.all',
        keys: ['o'],
        label: 'only the offline partitions',
        scope,
        enabled: ({ data, view }) =>
          view.params.isOffline === undefined && (data.outage?.partitions.length !== 0 || 'nothing is offline'),
        run({ control, view, list: { filter } }) {
          openPartitions(control, { ...scopeOf(view), isOffline: true })
          control.changeList((list) => ({ ...list, filter, cursor: null }))
        },
      },
      {
        id: 'partitions.times',
        keys: ['T'],
        label: 'bytes and time of the last record, of the rows that show (reads disks)',
        scope,
        run: (context) => showTimes(context, services, rows(context)),
      },
    ],
  })
}

function columnsOf(data: ConsoleData): Column<Row>[] {
  const { name, verdict, loss, replicas, best } = partitionColumns(rowContext(data))
  const offline = (cell: (row: OfflinePartition) => string) => (row: Row) => ('group' in row ? cell(row) : '')
  if (!data.listsTimes) {
    return [
      name,
      verdict,
      loss,
      replicas,
      best,
      { title: 'SINCE', drop: 4, cell: offline(({ since }) => sinceText(since)) },
    ]
  }
  const size = ({ best: log }: OfflinePartition): string =>
    log === null ? '-' : log.sizeBytes === null ? '?' : bytesText(log.sizeBytes)
  const time = (row: OfflinePartition): string => {
    const read = row.best === null ? undefined : data.recordTimes.get(recordTimeKey(row, row.best.broker))
    return row.best === null
      ? '-'
      : read?.kind === 'time'
        ? utcText(read.at).slice(0, 16)
        : read?.kind === 'none'
          ? 'none'
          : '?'
  }
  return [
    name,
    { ...verdict, min: 22, drop: 2 },
    loss,
    best,
    { title: 'SIZE', align: 'right', drop: 1, cell: offline(size) },
    { title: 'LAST RECORD (UTC)', cell: offline(time) },
  ]
}

/** The reason of the row's verdict, then what its election would lose. */
export function rowNotes(row: Row, data: ConsoleData): Document {
  const { watched, steps } = data
  const assessment = data.outage?.assessment
  if (!('group' in row) && assessment && rowContext(data).unserved?.has(partitionName(row)))
    return sentences([...serviceFaultTexts(assessment), ...serviceNoteTexts(assessment)], 'offline')
  if (!('group' in row)) return watched.snapshot === null ? [] : ledNotes(row, watched.snapshot)
  if (row.evidence === null) return sentences(['Its logs are being read.'])
  const verdict =
    steps.isCurrent && steps.assessment !== null ? verdictSentences(steps.assessment, row, data.numbers) : []
  return [...choiceNotes(row, data), ...sentences([[...verdict, ...electionNotes(row, data, 'list')].join(' ')])]
}

/** Reads the best known replica of each visible row. Where all of that is known, the key hides the columns again. */
async function showTimes(
  { control, data, list }: Context,
  services: ConsoleServices,
  { rows }: Rows<Row>,
): Promise<void> {
  const { top, height } = list.window
  const wanted = offlineAmong(rows.slice(top, top + height)).flatMap(({ state, best }) =>
    best === null || data.recordTimes.has(recordTimeKey(state, best.broker)) ? [] : { state, brokers: [best.broker] },
  )
  control.update((before) => ({ ...before, listsTimes: !data.listsTimes || wanted.length > 0 }), 'now')
  if (wanted.length > 0) await readRecordTimes(control, services, wanted)
}

interface TopicRow extends Pick<OfflinePartition, 'topic' | 'loss'> {
  readonly offline: readonly OfflinePartition[]
  readonly underMinIsr: number
  /** That of its worst partition. */
  readonly verdict: ReturnType<typeof verdictCell>
}

function topicRows(rows: readonly Row[], data: ConsoleData): TopicRow[] {
  const context = rowContext(data)
  return [...groupBy(rows, ({ topic }) => topic)].map(([topic, own]) => {
    const offline = offlineAmong(own)
    const underMinIsr = own.filter((row) => !('group' in row) && isUnderMinIsr(row, context.snapshot)).length
    return {
      topic,
      offline,
      underMinIsr,
      loss: lossOver(offline),
      verdict: own[0] === undefined ? '' : verdictCell(own[0], context),
    }
  })
}

const topicLoss = (row: TopicRow): number => (row.offline.length === 0 ? -1 : lossWeight(row))

const TOPIC_COLUMNS: readonly Column<TopicRow>[] = [
  { title: 'TOPIC', cut: 'middle', cell: ({ topic }) => topic },
  { title: 'OFFLINE', align: 'right', cell: ({ offline }) => count(offline.length) },
  { title: 'UNDER MIN ISR', align: 'right', drop: 2, cell: ({ underMinIsr }) => count(underMinIsr) },
  { title: 'LOSS', align: 'right', cell: ({ loss }) => lossCell(loss) },
  { title: 'WORST VERDICT', cut: 'end', drop: 1, cell: ({ verdict }) => verdict },
]

function topicsScreen(services: ConsoleServices): Screen<ConsoleData> {
  const [partitions, topics] = [scopedRows(), lastOf<TopicRow>()]
  const scope = TOPICS_SCREEN
  return listScreen<ConsoleData, TopicRow>({
    ...AROUND,
    id: scope,
    title: 'Partitions by topic',
    heading: (view) => `${capitalized(scopeName(view))}, by topic`,
    key: ({ topic }) => topic,
    sorts: [
      { id: 'worst', label: 'worst first', compare: null },
      { id: 'name', label: 'by name', compare: (a, b) => (a.topic < b.topic ? -1 : 1) },
      { id: 'many', label: 'most offline first', compare: (a, b) => b.offline.length - a.offline.length },
      { id: 'lost', label: 'most truncated first', compare: (a, b) => topicLoss(b) - topicLoss(a) },
    ],
    all(view) {
      const rows = partitions(view)
      return topics([rows], () => topicRows(rows, view.data))
    },
    columns: () => TOPIC_COLUMNS,
    actions: (rows) => [
      openRow(scope, { label: "open this topic's partitions", hint: 'open' }, (topic, { view, control }) =>
        openPartitions(control, { ...scopeOf(view), topic }),
      ),
      ...listPlanActions(scope, services, {
        rows,
        whole: (view) => `topics of the ${scopeName(view)}`,
        partitionsOf: ({ offline }) => offline,
        title: (selected, number) => `${counted(number, 'partition')}, topics: ${selected}`,
        one: 'this topic',
      }),
      ...groupPlanActions(scope, services),
      {
        id: 'topics.partitions',
        keys: ['t'],
        label: 'partition by partition',
        hint: 'partitions',
        hintOrder: 25,
        scope,
        run: ({ control }) => control.back(),
      },
    ],
  })
}

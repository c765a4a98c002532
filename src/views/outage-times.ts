import { lastEndOf, type OutagePeriod } from '../incident/outcome/outage-periods.js'
import { type RecordWindow, widestWindow } from '../incident/outcome/record-windows.js'
import { WHOLE_CLUSTER } from '../incident/state/service-history.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { count, counted, utcText } from '../lib/text/wording.js'
import { type Document, type Fact, section, sentences, table } from './document.js'
import { EXAMPLES, listText } from './grouping.js'
import type { IncidentSummary } from './incident-summary.js'
import type { Column } from './layout/columns.js'

// The times in an incident's summary. A period is the time for which a topic was offline or refused writes. A window is
// the time in which the truncated records were written, so that producers know what to send again.

/**
 * An outage is known only from readings. If the one before its beginning is at most this much older, the text says
 * "since 14:02:10". Otherwise it says "since before 14:02:10".
 */
const WATCHED_MS = 5_000
const TOPICS_NAMED = 3

const STATES: Readonly<Record<OutagePeriod['state'], string>> = {
  offline: 'Offline',
  refusingWrites: 'No writes',
  unknown: 'Not known',
}

const FATES: Readonly<Record<RecordWindow['fate'], string>> = { lost: 'Lost', maybeLost: 'Maybe lost', saved: 'Saved' }

type Times = Pick<IncidentSummary, 'startedAt' | 'outages' | 'recordWindows'>

/** One fact for each kind of outage, and the records to send again. Each covers all of its topics. */
export function closingTimeFacts({ startedAt, outages, recordWindows }: Times): Fact[] {
  const timeText = timeTextOn(startedAt)
  const byState = Map.groupBy(outages, ({ state }) => state)
  const periods = (['offline', 'refusingWrites'] as const).flatMap((state): Fact[] => {
    const some = byState.get(state) ?? []
    const [first] = some
    if (first === undefined) return []
    const endedBy = lastEndOf(some.map((period) => period.endedBy))
    const texts = new Set(some.map((period) => periodText(period, timeText)))
    const whole = periodText({ ...first, endedBy, isIntermittent: first.isIntermittent || texts.size > 1 }, timeText)
    return [
      [
        STATES[state],
        `${namesText(
          some.map(({ topic }) => topic),
          TOPICS_NAMED,
        )}: ${whole} (UTC)`,
      ],
    ]
  })
  const lost = recordWindows.filter(({ fate }) => fate !== 'saved')
  // A window without a beginning must not widen the others, or their producers would send everything again.
  const resend = [...Map.groupBy(lost, ({ from }) => from === null).values()].map((some): Fact => {
    const written = windowText(widestWindow(some), timeText)
    return [
      'To resend',
      `${listText(some.flatMap(partitionNames), TOPICS_NAMED)}: records written ${written} (UTC)`,
      'warning',
    ]
  })
  return [...periods, ...resend]
}

/** The periods and windows of each topic. Topics with equal times share a row. Unless `all`, long lists are shortened. */
export function timeSections({ startedAt, outages, recordWindows }: Times, all: boolean): Document {
  const timeText = timeTextOn(startedAt)
  const periods = outages.map((one) => ({
    names: [one.topic],
    partitions: one.partitions,
    kind: STATES[one.state],
    when: periodText(one, timeText),
  }))
  const windows = recordWindows.map((one) => ({
    names: partitionNames(one),
    partitions: one.partitions.length,
    kind: FATES[one.fate],
    when: windowText(one, timeText),
  }))
  const isAnyLost = recordWindows.some(({ fate }) => fate !== 'saved')
  return [
    ...section('Outages (UTC)', groupedTable(periods, ['STATE', 'WHEN', 'OF TOPICS'], all)),
    ...section(
      'Truncated records (UTC)',
      groupedTable(windows, ['RECORDS', 'WRITTEN', 'NAMES'], all),
      sentences([isAnyLost ? BOUNDS : null]),
    ),
  ]
}

const BOUNDS =
  'A loss lies between the last record before the logs differ and the outage. Producers have to send those records again, which duplicates any that were kept or replayed.'

/** A window is named by its partitions, because sending the whole topic again would duplicate the other ones. */
function partitionNames({ topic, partitions }: RecordWindow): string[] {
  return partitions.map((partition) => partitionName({ topic, partition }))
}

interface Row {
  /** Topics or partitions. */
  readonly names: readonly string[]
  readonly partitions: number | null
  readonly kind: string
  readonly when: string
}

function groupedTable(
  rows: readonly Row[],
  [kind, when, names]: readonly [string, string, string],
  all: boolean,
): Document {
  const groups = [...Map.groupBy(rows, (row) => `${row.kind} ${row.when}`).values()]
  // Each kind gets its share of the rows, so that many outages of one kind do not hide another.
  const byKind = [...Map.groupBy(groups, ([first]) => first?.kind).values()]
  const listed = all ? groups : byKind.flatMap((some) => some.slice(0, Math.ceil(EXAMPLES / byKind.length)))
  const partitionsIn = (some: readonly Row[]): string =>
    some.some(({ partitions }) => partitions === null)
      ? 'all'
      : count(some.reduce((sum, row) => sum + (row.partitions ?? 0), 0))
  const namesIn = (some: readonly Row[]): string[] => some.flatMap((row) => row.names)
  const columns: Column<readonly Row[]>[] = [
    { title: kind, cell: ([first]) => first?.kind ?? '' },
    { title: when, cell: ([first]) => first?.when ?? '' },
    { title: 'PARTITIONS', align: 'right', drop: 1, cell: partitionsIn },
    { title: names, cut: 'end', cell: (some) => namesText(namesIn(some), all ? Infinity : TOPICS_NAMED) },
  ]
  const more = groups.length === listed.length ? '' : `${counted(groups.length - listed.length, 'more row')} and `
  const isShortened = !all && (more !== '' || listed.some((some) => namesIn(some).length > TOPICS_NAMED))
  return [
    ...table(columns, listed),
    ...sentences([isShortened ? `incident show --markdown lists ${more}all names.` : null]),
  ]
}

function namesText(names: readonly string[], limit: number): string {
  return names.includes(WHOLE_CLUSTER.topic) ? 'all topics' : listText([...new Set(names)], limit)
}

type TimeText = (at: Date, rounding?: 'up') => string

/**
 * Times on the day on which the incident began have no date. An upper bound is rounded up, or a record of the same
 * second would lie outside it.
 */
function timeTextOn(startedAt: Date | null): TimeText {
  const day = startedAt === null ? '' : `${utcText(startedAt).split(' ')[0]} `
  return (at, rounding) => {
    const text = utcText(new Date(at.getTime() + (rounding === 'up' ? 999 : 0))).replace(' UTC', '')
    return text.startsWith(day) ? text.slice(day.length) : text
  }
}

/** "since before 14:02:10, over by 14:05:33". */
function periodText({ beganAfter, beganBy, endedBy, isIntermittent }: OutagePeriod, timeText: TimeText): string {
  const wasWatched = beganAfter !== null && beganBy.getTime() - beganAfter.getTime() <= WATCHED_MS
  const end = endedBy === null ? 'not over' : `over by ${timeText(endedBy, 'up')}`
  return `${isIntermittent ? 'at times ' : ''}since ${wasWatched ? '' : 'before '}${timeText(beganBy, 'up')}, ${end}`
}

function windowText({ from, to }: Pick<RecordWindow, 'from' | 'to'>, timeText: TimeText): string {
  if (from === null) return to === null ? 'at an unknown time' : `any time before ${timeText(to, 'up')}`
  return to === null ? `from ${timeText(from)} on` : `from ${timeText(from)} to ${timeText(to, 'up')}`
}

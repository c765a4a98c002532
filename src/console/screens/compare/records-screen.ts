import type { Comparison } from '../../../assessment/comparison/comparison.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { systemClock } from '../../../lib/clock.js'
import { brokerList } from '../../../lib/text/wording.js'
import { compareRecords } from '../../../salvage/compare/diverging-records.js'
import { type Document, facts, sentences } from '../../../views/document.js'
import { ageText } from '../../../views/layout/amounts.js'
import { type RecordRow, recordColumns, seenHeading, seenNotes, seenRows } from '../../../views/records-text.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { AppView, ConsoleControl, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'

const RECORDS_SCREEN = 'records'

/** The number of first records of each replica beyond the point where the logs part, and of last ones. */
const RECORDS = 5

/** Asks first, since brokers read their disks for it. */
export async function askForRecords(
  control: ConsoleControl<ConsoleData>,
  { cluster, requestTimeoutMs }: ConsoleServices,
  { evidence, differing, candidates }: Comparison,
): Promise<void> {
  if (differing.length === 0) {
    const why =
      candidates.length === 0
        ? 'no running broker reported a log of this partition'
        : 'the logs of the running brokers are the same to their ends'
    return control.notice(`There is nothing to look at: ${why}.`, 'muted')
  }
  const name = partitionName(evidence.state)
  const answer = await control.ask({
    label: `Read records of ${brokerList(differing)}?`,
    body: sentences([
      `This makes these brokers read segments of ${name} from their disks. An error on a failing disk would take the whole directory offline. A broker with a failed directory is not asked.`,
    ]),
    expected: 'y',
  })
  if (answer === null) return
  const show = (records: ConsoleData['records']) => control.update((data) => ({ ...data, records }), 'now')
  show({ name, seen: null, readAt: new Date() })
  control.open(RECORDS_SCREEN, { partition: name })
  const options = { records: RECORDS, clock: systemClock, timeoutMs: requestTimeoutMs }
  const [seen] = await compareRecords(cluster, [evidence], options)
  if (seen !== undefined && control.data.records?.name === name) show({ name, seen, readAt: new Date() })
}

export function recordsScreen(): Screen<ConsoleData> {
  const rows = lastOf<RecordRow>()
  const seenIn = ({ data: { records }, view }: AppView<ConsoleData>) =>
    records?.name === view.params.partition ? (records?.seen ?? null) : null
  return listScreen<ConsoleData, RecordRow>({
    id: RECORDS_SCREEN,
    title: 'Records',
    key: ({ broker, cells }) => `${broker} ${cells.offset}`,
    markable: false,
    sorts: [{ id: 'log', label: 'by replica and offset', compare: null }],
    all(view) {
      const seen = seenIn(view)
      return rows([seen], () => (seen === null ? [] : seenRows(seen)))
    },
    columns: recordColumns,
    heading(view) {
      const seen = seenIn(view)
      return seen === null ? 'Records' : seenHeading(seen)
    },
    detailsTitle: (_, { data: { now, records } }) =>
      `Read ${ageText(now.getTime() - (records?.readAt ?? now).getTime())}`,
    notes(view) {
      const seen = seenIn(view)
      return seen === null ? [] : seenNotes(seen)
    },
    empty: (view) => (seenIn(view) === null ? 'The records are being read.' : 'There is no record to show.'),
    details: recordDetails,
    detailRows: () => 4,
  })
}

/** The record under the cursor, with all that its row has no room for. */
export function recordDetails(row: RecordRow | null): Document {
  if (row === null) return []
  const { time, key, value, headers, note } = row.cells
  const parts = { Time: time, Key: key, Notes: note, Value: value, Headers: headers }
  return facts(...Object.entries(parts).filter(([, text]) => text !== ''))
}

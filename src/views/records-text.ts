import { partitionName } from '../kafka/cluster/snapshot.js'
import { count, offsetsText } from '../lib/text/wording.js'
import type { SeenPartition, SeenReplica } from '../salvage/compare/diverging-records.js'
import { type RecordCells, recordCells } from '../salvage/show/record-cells.js'
import type { ShownEntry } from '../salvage/show/shown-record.js'
import { type Document, sentences, table } from './document.js'
import type { Column } from './layout/columns.js'
import type { TextLine } from './lines.js'
import { documentText } from './render.js'

// Tables of single records: the saved ones for `salvage show`, and for `replicas` those from the offset at which the
// logs of a partition diverge. A `SeenPartition` has the latter, and its `parts` says whether the logs do diverge.

interface RecordRow {
  readonly cells: RecordCells
  /** The broker that holds the record. Absent if all rows come from one log. */
  readonly broker?: number
}

/** The columns for broker, headers and notes appear only if some row has a value for them. */
function recordColumns(rows: readonly RecordRow[]): Column<RecordRow>[] {
  const optional: readonly Column<RecordRow>[] = [
    { title: 'HEADERS', cut: 'end', drop: 3, cell: ({ cells }) => cells.headers },
    { title: 'NOTES', cut: 'end', cell: ({ cells }) => cells.note },
  ]
  const holder: Column<RecordRow> = { title: 'BROKER', align: 'right', cell: ({ broker }) => String(broker ?? '') }
  const isUsed = ({ cell }: Column<RecordRow>): boolean => rows.some((row) => cell(row, null) !== '')
  return [
    ...[holder].filter(isUsed),
    { title: 'OFFSET', align: 'right', cell: ({ cells }) => cells.offset },
    { title: 'EPOCH', align: 'right', cell: ({ cells }) => cells.epoch },
    { title: 'TIME (UTC)', drop: 2, cell: ({ cells }) => cells.time },
    { title: 'KEY', min: 10, cut: 'end', cell: ({ cells }) => cells.key },
    { title: 'VALUE', min: 12, cut: 'end', cell: ({ cells }) => cells.value },
    ...optional.filter(isUsed),
  ]
}

export function recordsText(entries: readonly ShownEntry[], width: number | null): TextLine[] {
  const rows = entries.map((entry) => ({ cells: recordCells(entry) }))
  return documentText(table(recordColumns(rows), rows), { width, all: true })
}

/** The first and last records of each replica beyond the point where the logs diverge. */
function seenRows({ replicas }: SeenPartition): RecordRow[] {
  return replicas.flatMap((replica) =>
    replica.kind === 'notRead'
      ? []
      : [...replica.first, ...replica.last].map((entry) => ({ broker: replica.broker, cells: recordCells(entry) })),
  )
}

function seenHeading({ from, parts, ...partition }: SeenPartition): string {
  const name = partitionName(partition)
  if (from === null) return `${name}: no two logs can be compared`
  return parts
    ? `${name} from offset ${count(from)} on, where the logs diverge`
    : `${name}: no difference between the logs that can be compared, up to their end at offset ${count(from)}`
}

/** Explains which replicas and records the table leaves out. */
function seenNotes({ parts, replicas }: SeenPartition): Document {
  const leftOut = (replica: SeenReplica): string | null => {
    const broker = `Broker ${replica.broker}`
    if (replica.kind === 'notRead') return `${broker} was not read: ${replica.reason}.`
    if (replica.first.length === 0) return parts ? `${broker} has no record from there on.` : null
    return replica.between === 0
      ? null
      : `${broker}: first and last records, with ${offsetsText(replica.between)} between them.`
  }
  return sentences(replicas.map(leftOut))
}

export function divergingRecordsView(partition: SeenPartition): Document {
  const rows = seenRows(partition)
  return [
    { line: '' },
    { sentence: seenHeading(partition) },
    ...table(recordColumns(rows), rows),
    ...seenNotes(partition),
  ]
}

import { useContext } from 'react'
import { counted } from '../../lib/text/wording.js'
import type { Document } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { span } from '../../views/layout/line.js'
import { useCursor } from '../hooks/use-cursor.js'
import { LookContext } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'
import { useKeys } from '../terminal/use-keys.js'
import { Hints } from './hints.js'
import { Lines, linesOf } from './line.js'
import { FRAME, Panel } from './panel.js'
import { positionText, Table } from './table.js'

interface DetailsTabProps<Row> {
  readonly title: string
  readonly columns: readonly Column<Row>[]
  readonly rows: readonly Row[]
  readonly keyOf: (row: Row) => string
  /** Returns the title and the text of the lower panel. `row` is undefined if the list is empty. */
  readonly details: (row: Row | undefined) => readonly [string, Document]
  readonly show: (title: string, document: Document) => void
}

/** A table, with the details of the selected row below it. Enter opens the details in full. */
export function DetailsTab<Row>({ title, columns, rows, keyOf, details, show }: DetailsTabProps<Row>) {
  const look = useContext(LookContext)
  const { width, height } = useContext(Room)
  const cursor = useCursor(rows, { keyOf })
  const [heading, document] = details(cursor.row)
  useKeys({ enter: () => show(heading, document) })
  const lines = linesOf(document, width - FRAME.width, look)
  const listHeight = Math.min(cursor.rows.length + 1 + FRAME.height, Math.floor(height * 0.6))
  const room = height - 1 - listHeight - FRAME.height
  const more = `${look.glyphs.below} ${counted(lines.length - room, 'more line')}: enter`
  return (
    <>
      <Panel title={title} footer={positionText(cursor)} height={listHeight}>
        <Table columns={columns} cursor={cursor} />
      </Panel>
      <Panel title={heading} footer={lines.length > room ? [span('key', more)] : ''} height={room + FRAME.height}>
        <Lines lines={lines.slice(0, room)} />
      </Panel>
      <Hints
        hints={[
          ['r', 'recover'],
          ['d', 'dry run'],
          ['enter', 'details'],
          ['i', 'incident'],
          ['?', 'help'],
          ['q', 'quit'],
        ]}
      />
    </>
  )
}

import { clamp } from 'es-toolkit'
import { useContext, useMemo, useState } from 'react'
import type { Document } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { LookContext } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'
import { useKeys } from '../terminal/use-keys.js'
import { type Hint, Hints } from './hints.js'
import { Lines, linesOf } from './line.js'
import { FRAME, Panel } from './panel.js'
import { Table } from './table.js'

interface SelectProps<Option> {
  readonly title: string
  readonly columns: readonly Column<Option>[]
  readonly options: readonly Option[]
  /** The index that is selected at first. With -1 nothing is selected, so that Enter alone gives no answer. */
  readonly initial: number
  /** Returns the help text for the selected option, which is shown below the list. */
  readonly explain: (option: Option | undefined) => Document
  readonly onSelect: (option: Option) => void
  readonly onCancel: () => void
}

/** A choice among options that do not change while it is open. */
export function Select<Option>({ title, columns, options, initial, explain, onSelect, onCancel }: SelectProps<Option>) {
  const look = useContext(LookContext)
  const { width, height } = useContext(Room)
  const [index, select] = useState(initial)
  const row = options[index]
  const move = (by: number): void => select(clamp(index + by, 0, options.length - 1))
  useKeys({ enter: () => (row === undefined ? undefined : onSelect(row)), esc: onCancel })
  const help = useMemo(() => linesOf(explain(row), width - FRAME.width, look), [explain, row, width, look])
  const listHeight = Math.min(
    options.length + 1 + FRAME.height,
    Math.max(Math.floor(height * 0.6), height - 1 - FRAME.height - help.length),
  )
  const helpHeight = height - 1 - listHeight
  const enter: Hint | false = row !== undefined && ['enter', 'choose']
  return (
    <>
      <Panel title={title} height={listHeight}>
        <Table columns={columns} cursor={{ rows: options, index, row, move }} />
      </Panel>
      <Panel title="" height={helpHeight}>
        <Lines lines={help.slice(0, helpHeight - FRAME.height)} />
      </Panel>
      <Hints hints={[[`${look.glyphs.above}${look.glyphs.below}`, 'select'], enter, ['esc', 'cancel']]} />
    </>
  )
}

import { count } from '../../lib/text/wording.js'
import type { ActionContext } from './screen.js'

/** Says that the filter of the list that is shown passes none of its rows; null: it does, or there is none. */
export function noMatchText<Data>({
  screen,
  ...view
}: Pick<ActionContext<Data>, 'screen' | 'data' | 'ui' | 'view' | 'list' | 'body' | 'look'>): string | null {
  const filter = view.list.filter.trim()
  const rows = screen.rows?.(view)
  if (filter === '' || rows === undefined) return null
  const { length, total } = screen.filtered?.(view) ?? rows
  return length > 0 || total === 0 ? null : `No row of ${count(total)} matches "${filter}".`
}

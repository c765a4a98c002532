import type { ActionContext } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'

type Context = ActionContext<ConsoleData>

/** Enter on a row. On one that has left the list it does nothing: never what took its place. */
export function openRow(
  screen: string,
  names: { readonly label: string; readonly hint: string },
  open: (row: string, context: Context) => unknown,
): Action<Context> {
  return {
    id: `${screen}.open`,
    keys: ['enter', 'right'],
    ...names,
    hintOrder: 10,
    scope: screen,
    enabled: ({ row }) => row !== null,
    run: (context) => (context.row === null ? null : open(context.row, context)),
  }
}

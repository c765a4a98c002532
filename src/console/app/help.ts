import { groupBy } from '../../lib/groups.js'
import { pad } from '../../views/layout/cut.js'
import { type Line, span } from '../../views/layout/line.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import { actionName, keyLabel, type Registry } from '../engine/keys/registry.js'
import { type ActionContext, actionScopes, type Screen } from './screen.js'

/** Columns for the keys. */
const KEYS = 22

/** Cursor keys of lists without a filter. */
const MOVES: ReadonlySet<string> = new Set(
  ['down', 'up', 'pageDown', 'pageUp', 'first', 'last'].map((id) => `list.${id}`),
)

/** Legend of symbols. */
const SIGNS: readonly (readonly [string, string])[] = [
  ['>', 'the row that keys act on'],
  ['~', 'that row has left the list: keys act on nothing until the cursor is moved'],
  ['*', 'marked; on Recovery, the partition whose replicas are shown while the steps have the focus'],
  ['1,200 + ?', 'at least 1,200 offsets, plus what unread replicas hold'],
  ['ALL', 'every record is affected; "ALL in 2" means every record of 2 partitions'],
  ['truncated', 'removed from a log; saved records can be replayed'],
  ['lost', 'truncated and not saved, or on no disk any more'],
  ['later', 'a step whose turn comes after the others'],
]

/** The help of a screen: every action that it offers, scope by scope. */
export function helpLines<Data>(screen: Screen<Data>, registry: Registry<ActionContext<Data>>, width: number): Line[] {
  const titles: Readonly<Record<string, string>> = { list: 'Lists', global: 'Everywhere', [screen.id]: screen.title }
  const entry = (keys: string, text: string): Line[] =>
    wrapSentence(text, width - KEYS - 2).map((part, at) => [
      ' ',
      span('key', pad(at === 0 ? keys : '', KEYS, 'left')),
      ` ${part}`,
    ])
  const scopes = registry.help(actionScopes(screen)).flatMap(({ scope, actions }): Line[] => {
    const offered = scope === 'list' && screen.filters === false ? actions.filter(({ id }) => MOVES.has(id)) : actions
    // Of the actions that share their keys, the first that is possible runs: they stand together, under one key.
    const lines = [...groupBy(offered, ({ id, keys }) => keys.join(' ') || id).values()].flatMap((sharing) =>
      sharing.flatMap((action, place) =>
        action.keys.length === 0
          ? entry(`:${actionName(action)}`, '')
          : entry(place === 0 ? action.keys.map(keyLabel).join(' ') : '  otherwise', actionName(action)),
      ),
    )
    return [[span('title', titles[scope] ?? scope)], ...lines, '']
  })
  return [...scopes, [span('title', 'Signs')], ...SIGNS.flatMap(([sign, meaning]) => entry(sign, meaning))]
}

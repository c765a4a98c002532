/**
 * Something that is done to a broker of the copy. `disk`: old, as it was; `empty`: all its log directories are replaced. `killed`: it starts as after a kill, and
 * is no eligible leader any more (KIP-966).
 */
export type Change =
  | { readonly kind: 'stop'; readonly broker: number }
  | { readonly kind: 'start'; readonly broker: number; readonly disk: 'old' | 'empty' | 'killed' }

/** "start 3", "start 3 empty", "start 3 killed", "stop 3"; null: none of them. */
export function parseChange(text: string): Change | null {
  const [, verb, id, disk] = /^(start|stop) (\d{1,9})(?: (empty|killed))?$/.exec(text.trim()) ?? []
  if (id === undefined) return null
  const broker = Number(id)
  if (verb === 'stop') return disk === undefined ? { kind: 'stop', broker } : null
  return { kind: 'start', broker, disk: disk === 'empty' || disk === 'killed' ? disk : 'old' }
}

/** As parseChange takes it. */
export function changeText(change: Change): string {
  const { kind, broker } = change
  return kind === 'stop' || change.disk === 'old' ? `${kind} ${broker}` : `${kind} ${broker} ${change.disk}`
}

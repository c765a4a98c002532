import type { CommandContext } from './context.js'

const readers = new WeakSet<CommandContext>()

/** Notes that this run changes no cluster, node or disk, and records no decision about one. */
export function markAsReading(context: CommandContext): void {
  readers.add(context)
}

/** A run counts as writing unless it is marked, so that a new command is guarded from the start. */
export function mayWrite(context: CommandContext): boolean {
  return !readers.has(context)
}

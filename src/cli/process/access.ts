import type { CommandContext } from './context.js'

const readers = new WeakSet<CommandContext>()

/**
 * Marks a run as one that only reads. If the cluster was only guessed, `TargetGuard` warns such a run, whereas it
 * refuses a run that may write.
 */
export function markAsReading(context: CommandContext): void {
  readers.add(context)
}

/** A run counts as writing unless it is marked, so that a new command is guarded from the start. */
export function mayWrite(context: CommandContext): boolean {
  return !readers.has(context)
}

import type { Command } from 'commander'
import type { Interruption } from './interruption.js'
import type { Output } from './output.js'

/** What every command receives besides its options. */
export interface CommandContext {
  readonly output: Output
  readonly interruption: Interruption
  /** `kafka-recovery` or `kafka-unclean-recovery`: how messages name this program. */
  readonly program: string
}

/** Builds a program's commands; `finish` gets the exit code of the one that ran. */
export type BuildProgram = (context: CommandContext, finish: (exit: number) => void) => Command

/** Runs a command and returns its exit code. A failure that stops the command early is thrown. */
export type CommandHandler<Options> = (
  context: CommandContext,
  options: Options,
  args: readonly string[],
) => Promise<number>

/** Gives a command its handler. */
export type Run = <Options>(command: Command, load: () => Promise<CommandHandler<Options>>) => void

import { type ConnectionOptions, connectionWords, startedAs } from './command-line.js'
import { type Document, sentences } from './document.js'

/** Makes a whole command of this program from its arguments. */
export type Program = (words: readonly string[]) => readonly string[]

/** This program as it was started, on the cluster that these options name. */
export function programOn(connection: ConnectionOptions): Program {
  return (words) => [...startedAs('kafka-recovery'), ...words, ...connectionWords(connection)]
}

/** What to do next, and the command that does it. */
export function nextCommand(why: string, command: readonly string[]): Document {
  return [...sentences([`next: ${why}:`]), { command }]
}

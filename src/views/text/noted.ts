import type { Output } from '../../cli/process/output.js'
import type { ReadProblem } from '../../kafka/cluster/snapshot.js'
import { type Remark, reasonLines } from './grouping.js'

/**
 * What was not done, on stderr. For a script each is one line, `topic-partition: code: reason` (docs/commands.md). On a terminal those with the same
 * reason are one line, and none at all where stdout, on the same terminal, has the reasons (`isInText`).
 */
export function noteReported(output: Output, reported: readonly Remark[], all: boolean, isInText = false): void {
  const script = output.stderrColumns === null
  if (!script && isInText && output.columns !== null) return
  for (const line of reasonLines(reported, all || script)) output.note(line)
}

/** What could not be read, on stderr, one line each, the same line once. */
export function noteProblems(output: Output, problems: readonly ReadProblem[]): void {
  for (const text of new Set(problems.map(({ text }) => text))) output.note(`warning: ${text}`)
}

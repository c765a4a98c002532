import type { RecoveryReport } from '../../election/apply/outcome.js'
import type { ReadProblem } from '../../kafka/cluster/snapshot.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { formatCommand } from '../../views/command-line.js'
import { type Remark, reasonLines } from '../../views/grouping.js'
import { failuresOf } from '../../views/report.js'
import type { Output } from './output.js'

/**
 * What was not done, on stderr. For a script each is one line, `topic-partition: code: reason` (docs/reference/scripts.md). On a terminal those with the same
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

/** On stderr: each partition that was not done, and where some assignment is not known to be as before. */
export function noteFailures(
  output: Output,
  report: RecoveryReport,
  all: boolean,
  connection: ConnectionOptions,
  failures: readonly Remark[] = failuresOf(report),
): void {
  noteReported(output, failures, all, !output.json)
  if (report.openJournal !== null) {
    output.note(`some assignments are not known to be as before (${report.openJournal}); restore them with:`)
    for (const line of formatCommand(connection, ['restore'], output.stderrColumns)) output.note(line)
  }
}

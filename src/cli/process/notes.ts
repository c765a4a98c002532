import type { RecoveryReport } from '../../election/apply/outcome.js'
import type { ReadProblem } from '../../kafka/cluster/snapshot.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { formatCommand } from '../../views/command-line.js'
import { type Remark, reasonLines } from '../../views/grouping.js'
import { failuresOf } from '../../views/report.js'
import type { Output } from './output.js'

/**
 * Prints on stderr why partitions were not handled. A script gets one line for each, `topic-partition: code: reason`
 * (docs/reference/scripts.md). On a terminal, partitions with the same reason share a line. Nothing is printed if
 * stdout is a terminal too and already shows the reasons (`isInText`).
 */
export function noteReported(output: Output, reported: readonly Remark[], all: boolean, isInText = false): void {
  const isScript = output.stderrColumns === null
  if (!isScript && isInText && output.columns !== null) return
  for (const line of reasonLines(reported, all || isScript)) output.note(line)
}

/** Prints a warning on stderr for each distinct problem of a read. */
export function noteProblems(output: Output, problems: readonly ReadProblem[]): void {
  for (const text of new Set(problems.map(({ text }) => text))) output.note(`warning: ${text}`)
}

/** Prints on stderr the partitions that failed, and how to restore assignments that may still be changed. */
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

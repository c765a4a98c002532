import type { Directory } from '../../incident/state/directories.js'
import { clusterHeading } from '../../views/cluster-heading.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { formatCommand } from '../../views/command-line.js'
import { logDirsReport } from '../../views/log-dirs.js'
import { documentText } from '../../views/render.js'
import { dangerLines, nextStepLines, screenWidth } from '../../views/steps-text.js'
import { directoryToJson } from '../json/directory-json.js'
import type { AllOption, JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { EXIT } from '../process/exit.js'
import { noteProblems } from '../process/notes.js'
import { withCluster } from '../tasks/connected.js'
import { assessmentFor } from '../tasks/incident-ports.js'

export const logDirs: CommandHandler<ConnectionOptions & JsonOption & AllOption> = (context, options) =>
  withCluster(context, options, async (connected) => {
    const { name, readOnly, connection } = connected
    const { output } = context
    const assessment = await context.interruption.whileReading(assessmentFor(connected, { directories: {} }))
    noteProblems(output, assessment.reading.snapshot.problems)
    for (const problem of assessment.reading.directories?.problems ?? []) output.note(`warning: ${problem}`)
    const { snapshot } = assessment.reading
    const directories = assessment.reading.directories?.all ?? []
    if (output.json) {
      for (const line of dangerLines(assessment, screenWidth(output.columns))) output.note(line)
      output.document({ logDirs: directories.flatMap(directoryToJson), problems: snapshot.problems })
      return exitOf(directories)
    }
    output.text([
      clusterHeading(snapshot, name, readOnly),
      ...documentText(logDirsReport(directories, options.all === true), { width: output.columns, all: true }),
    ])
    const failed = directories.find(({ standing }) => standing.kind === 'failed')
    if (failed !== undefined) {
      const words = ['repair', '--broker', String(failed.broker)]
      output.text(['For the steps of its repair, run:', ...formatCommand(connection, words, output.columns)])
    }
    output.text(nextStepLines(assessment, connection, output.columns))
    return exitOf(directories)
  })

/** Fails if a live broker did not report its directories or denied the request, because the list is then incomplete. */
function exitOf(directories: readonly Directory[]): number {
  return directories.some(({ standing }) => standing.kind === 'notTold' || standing.kind === 'notAllowed')
    ? EXIT.failed
    : EXIT.done
}

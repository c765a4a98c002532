import type { Assessment } from '../../assessment/assessment.js'
import type { DirectoryQuery } from '../../recovery/guide/read-directories.js'
import { noteProblems } from '../../views/text/noted.js'
import type { CommandContext } from '../process/context.js'
import type { Connected } from './connected.js'
import { guideFor } from './guide-session.js'

/** The assessment with log directories. `isRepeated`: what cannot be read was reported with the first reading. */
export async function assessDirectories(
  { output, interruption }: CommandContext,
  connected: Connected,
  query: DirectoryQuery,
  isRepeated = false,
): Promise<Assessment> {
  const assessment = await interruption.whileReading(guideFor(connected, { directories: query }))
  if (isRepeated) return assessment
  const { snapshot, directories } = assessment.view
  // A repair shows the brokers that are down.
  noteProblems(
    output,
    snapshot.problems.filter(({ code }) => query.broker === undefined || code !== 'brokerDown'),
  )
  for (const problem of directories?.problems ?? []) output.note(`warning: ${problem}`)
  return assessment
}

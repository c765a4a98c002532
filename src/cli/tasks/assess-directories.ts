import type { Assessment } from '../../assessment/assessment.js'
import type { DirectoryQuery } from '../../recovery/read/read-directories.js'
import type { CommandContext } from '../process/context.js'
import { noteProblems } from '../process/notes.js'
import type { Connected } from './connected.js'
import { assessmentFor } from './session.js'

/** The assessment with log directories. `isRepeated`: what cannot be read was reported with the first reading. */
export async function assessDirectories(
  { output, interruption }: CommandContext,
  connected: Connected,
  query: DirectoryQuery,
  isRepeated = false,
): Promise<Assessment> {
  const assessment = await interruption.whileReading(assessmentFor(connected, { directories: query }))
  if (isRepeated) return assessment
  const { snapshot, directories } = assessment.reading
  // A repair shows the brokers that are down.
  noteProblems(
    output,
    snapshot.problems.filter(({ code }) => query.broker === undefined || code !== 'brokerDown'),
  )
  for (const problem of directories?.problems ?? []) output.note(`warning: ${problem}`)
  return assessment
}

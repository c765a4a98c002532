import type { Inspection } from '../../disks/inspection/inspection.js'
import { systemClock } from '../../lib/clock.js'
import { counted } from '../../lib/text/wording.js'
import {
  type InspectionImportPorts,
  importInspectionIntoIncident,
} from '../../recovery/drive/inspection/join-inspection.js'
import { EXAMPLES, listsEach } from '../../views/grouping.js'
import { nextStepLines } from '../../views/steps-text.js'
import { stepsToJson } from '../json/steps-json.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import type { IncidentOptions } from './incident-cluster.js'
import { type Session, type SessionRead, withSession } from './session.js'

/** The ports for importing an inspection. They include this reading's cluster if a broker answers. */
export function importPortsOf({ ports }: Session, { connected }: SessionRead): InspectionImportPorts {
  const requestTimeoutMs = connected?.requestTimeoutMs ?? 0
  return { ...ports, cluster: connected?.cluster ?? null, clock: systemClock, requestTimeoutMs }
}

/** `incident import` of a file from `inspect`. */
export function importInspection(
  context: CommandContext,
  options: IncidentOptions,
  inspection: Inspection,
  file: string,
): Promise<number> {
  return withSession(context, options, async (session) => {
    const { output } = context
    const { broker, host, inspectedAt } = inspection
    const reading = await session.read()
    const { clusterId } = reading.assessment.reading.snapshot
    if (options.cluster !== undefined && options.cluster !== clusterId) {
      throw new CliError(EXIT.refused, `--cluster is ${options.cluster}, but these servers are of cluster ${clusterId}`)
    }
    const { logs, text, notes } = await importInspectionIntoIncident(
      reading.assessment,
      inspection,
      importPortsOf(session, reading),
      file,
    )
    const { assessment, connection } = await session.read()
    const shown = listsEach(notes.length, false) ? notes : notes.slice(0, EXAMPLES)
    for (const note of shown) output.note(`warning: ${note}`)
    if (shown.length < notes.length) output.note(`--json lists ${counted(notes.length - shown.length, 'more warning')}`)
    if (output.json) {
      output.document({ clusterId, broker, host, inspectedAt, logs, warnings: notes, steps: stepsToJson(assessment) })
    } else output.text([text, ...nextStepLines(assessment, connection, output.columns)])
    return EXIT.done
  })
}

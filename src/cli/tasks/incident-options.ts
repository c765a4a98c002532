import { record } from '../../incident/incident-stores.js'
import { withAddedOptions } from '../../incident/state/recovery-options.js'
import { update } from '../../incident/update.js'
import { recordOptions, unknownTopicText } from '../../recovery/drive/approval/choose-options.js'
import { skipsTakenBackEvent } from '../../recovery/drive/perform/perform.js'
import { CliError, EXIT } from '../process/exit.js'
import { type Session, type SessionRead, withIncident } from './session.js'

interface IncidentFlags {
  readonly salvage?: string
  readonly skipReplay?: readonly string[]
  readonly dryRun?: boolean
}

/**
 * Undoes an earlier skip of the step with this id, and returns a reading that proposes the step again. A dry run does
 * not store the change.
 */
export async function withStepTakenUp(
  session: Session,
  read: SessionRead,
  id: string,
  dryRun = false,
): Promise<SessionRead> {
  const event = skipsTakenBackEvent(read.assessment, id)
  if (event === null) return read
  if (dryRun) return withIncident(read, update(read.assessment.incident, event))
  await record(session.ports, read.assessment.reading.snapshot.clusterId, event)
  return session.read()
}

/**
 * Stores --salvage and --skip-replay in the incident state, so that later runs follow them too, and returns a reading
 * that has them. A dry run does not store them.
 */
export async function withIncidentFlags(
  session: Session,
  read: SessionRead,
  { salvage, skipReplay = [], dryRun = false }: IncidentFlags,
): Promise<SessionRead> {
  if (salvage === undefined && skipReplay.length === 0) return read
  const unknown = unknownTopicText(read.assessment, skipReplay)
  if (unknown !== null) throw new CliError(EXIT.usage, `--skip-replay: ${unknown}`)
  const { reading, incident } = read.assessment
  const added = { topicsNotReplayed: skipReplay, ...(salvage !== undefined && { salvageFolder: salvage }) }
  const options = withAddedOptions(incident.progress.options, added)
  if (!dryRun) {
    await recordOptions(read.assessment, options, session.ports)
    return session.read()
  }
  return withIncident(read, update(incident, { type: 'optionsChosen', options, at: reading.snapshot.readAt }))
}

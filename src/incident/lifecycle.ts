import { declarationAppliesToNextStart } from './detectors/declarations.js'
import { type Incident, NO_PROGRESS, type Progress } from './record.js'

/** How long after its last step an incident is still shown, and can still go on. ms */
const RECENT_MS = 12 * 3_600_000

/** Whether steps were left when the cluster was last read. */
export function isOpen({ id, finishedAt }: Progress): boolean {
  return id !== null && finishedAt === null
}

/** Whether the incident is open, or has ended so recently that its losses are still reported. */
export function isRecent({ finishedAt }: Progress, now: Date): boolean {
  return finishedAt === null || now.getTime() - finishedAt.getTime() < RECENT_MS
}

export function isDuring({ id, finishedAt }: Progress, at: Date): boolean {
  return id !== null && at >= new Date(id) && (finishedAt === null || at <= finishedAt)
}

/** The record that a reading at this time belongs to: the present one, or a new one. */
export function begun(incident: Incident, at: Date): Incident {
  const { progress } = incident
  if (progress.id !== null && isRecent(progress, at)) return incident
  return { ...incident, progress: { ...(progress.id === null ? progress : NO_PROGRESS), id: at.toISOString() } }
}

/** The record after a reading that has no step. */
export function finished({ remembered, progress }: Incident, at: Date): Incident {
  if (!isOpen(progress)) return { remembered, progress }
  if (progress.isRoutine) return { remembered, progress: NO_PROGRESS }
  const { declarations = [], ...rest } = remembered
  // Only a broker that will not return outlasts the incident.
  const lasting = declarations.filter(declarationAppliesToNextStart)
  const timeline = [...progress.timeline, { at, text: 'No step is left.', step: null }]
  return {
    remembered: lasting.length === 0 ? rest : { ...rest, declarations: lasting },
    progress: { ...progress, finishedAt: at, asked: null, timeline },
  }
}

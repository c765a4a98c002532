import { dryRunning } from '../../assessment/dry-run.js'
import { partitionsText } from '../../assessment/steps/words.js'
import { brokerDisksLookup } from '../../incident/disks/disks.js'
import type { IncidentEvent } from '../../incident/state/event.js'
import { update } from '../../incident/update.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { runAtOnce } from '../../lib/slices.js'
import { declarationOf } from '../../recovery/drive/declarations/declare.js'
import { type SessionRead, withIncident } from './session.js'

/** `keep` fixes the cause and keeps the data, `replace` uses an empty disk, and `remove` shortens log.dirs. */
export type RepairMethod = 'keep' | 'replace' | 'remove'

/** What a method declares about a log directory. Nothing is recorded yet. */
export interface MethodDeclaration {
  readonly events: readonly IncidentEvent[]
  /** The reading, with the steps that follow from the declaration. */
  readonly read: SessionRead
  /** Why it must not be recorded, or null. */
  readonly refusal: string | null
}

/**
 * Translates `repair --method` into a declaration about a log directory: `keep` says that it is intact, and the other
 * methods that it is emptied. The result has a refusal if that would give up the only copy of a partition which
 * `writtenOff` does not name.
 *
 * Nothing is declared about a directory that works, or a broker whose disks are all lost. An old disk that was declared
 * readable is not declared emptied, because records can still be saved from it.
 */
export async function methodDeclarationOf(
  read: SessionRead,
  { broker, logDir, method }: { readonly broker: number; readonly logDir: string; readonly method: RepairMethod },
  writtenOff: readonly string[],
): Promise<MethodDeclaration> {
  const { assessment } = read
  const { failedDirs, pending } = brokerDisksLookup(assessment.incident)(broker)
  const disks = method === 'keep' ? 'intact' : 'emptied'
  const before = pending.find((fact) => fact.logDir === logDir)?.disks
  const isUp = assessment.reading.planning.brokers.get(broker) === 'up'
  const works = !failedDirs.includes(logDir) && (isUp || (disks === 'intact' && before === undefined))
  const isAllLost = pending.some((fact) => fact.logDir === null && fact.disks !== 'intact')
  if (works || isAllLost || before === disks || (before === 'readable' && disks === 'emptied'))
    return { events: [], read, refusal: null }
  // The path is the broker's. A directory of that name on this machine must not be taken for the broker's disk.
  const identify = (): Promise<never> => Promise.reject(new Error(`${logDir}: was not seen to fail`))
  const statement = { broker, disks, logDirs: [logDir], isOldDiskBack: false } as const
  const { events } = await declarationOf(assessment, statement, { identify })
  const after = withIncident(read, events.reduce(update, assessment.incident))
  const spared = new Set([...writtenOff, ...lostEntirelyIn(read).map(partitionName)])
  const lost = lostEntirelyIn(after).filter((partition) => !spared.has(partitionName(partition)))
  const refusal = `${logDir} has the only copy of ${partitionsText(lost)}. Use --method keep, or give up ALL records of each partition with --write-off`
  return { events, read: after, refusal: lost.length === 0 ? null : refusal }
}

function lostEntirelyIn({ assessment }: SessionRead) {
  return runAtOnce(dryRunning(assessment)).totals.lostEntirely
}

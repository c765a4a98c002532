import type { CopyCheck, CopyResult } from '../../../disks/copy/request.js'
import type { Change } from '../../../disks/remedy/changes.js'
import type { RemedyJournal } from '../../../disks/remedy/journal.js'
import { undoRemedy } from '../../../disks/remedy/undo.js'
import type { Disks } from '../../../hosts/disks.js'
import type { NodeChange } from '../../../hosts/supervisor.js'
import { type IncidentStores, record } from '../../../incident/incident-stores.js'
import { counted } from '../../../lib/text/wording.js'
import { type ChangePorts, performChange } from '../nodes/perform-change.js'
import { offerRelease, type ReleasePorts } from '../nodes/release-holds.js'
import { undoLogCopyAndUpdateIncident } from '../perform/perform-copy.js'
import type { NamedStep } from './named-step.js'

// The named steps that change a host.

const refused = 'nothing is changed'

/**
 * Holds restarting nodes down, and resolves to the errors of the holds that have failed. `stillNeeded` is called after
 * the confirmation, and returns the holds that are needed by then.
 */
export function holdStep(
  ports: Omit<ChangePorts, 'operator'>,
  phrase: string,
  stillNeeded: () => Promise<readonly NodeChange[]>,
): NamedStep<unknown[]> {
  return {
    write: { refused, phrase },
    async perform(operator) {
      // Two nodes that restart together can form a quorum, so no hold waits for another.
      const holds = (await stillNeeded()).map((change) => performChange('stop', change, { ...ports, operator }))
      return (await Promise.allSettled(holds)).flatMap((result) =>
        result.status === 'rejected' ? [result.reason] : [],
      )
    },
  }
}

/** Offers a person to release the holds of a run that cannot go on. The offer has its own preview and confirmation. */
export function releaseStep(ports: Omit<ReleasePorts, 'operator'>, cause: string): NamedStep<boolean> {
  return { perform: (operator) => offerRelease(cause, { ...ports, operator }) }
}

/** Undoes a log copy. `check` lists only the logs that the preview has shown. */
export function undoCopyStep(
  stores: IncidentStores,
  disks: Disks,
  folder: string,
  check: CopyCheck,
): NamedStep<CopyResult<'restored'>> {
  return {
    write: { refused, phrase: `undo ${check.partitions.length} broker ${check.target.broker}` },
    perform({ stop, progress }) {
      const onProgress = (done: number, total: number): void =>
        progress({ type: 'count', phase: 'undo', done, total, unit: 'byte' })
      return undoLogCopyAndUpdateIncident(stores, folder, check, { stop, onProgress }, disks)
    },
  }
}

/** The journal of one node, and those of its changes that are still in place. */
export interface RemedyToUndo {
  readonly journal: RemedyJournal
  readonly changes: readonly Change[]
}

/** Undoes a remedy, or the parts of a rebuild in turn, up to the first that fails. `broker` is the node that the phrase names. */
export function undoRemedyStep(
  stores: IncidentStores,
  disks: Disks,
  broker: number,
  parts: readonly RemedyToUndo[],
): NamedStep<{ readonly problem: string | null; readonly text: string }> {
  return {
    write: { refused, phrase: `undo ${parts.flatMap(({ changes }) => changes).length} node ${broker}` },
    async perform() {
      const texts: string[] = []
      for (const part of parts) {
        const { problem, text } = await undoAndRecord(stores, disks, part)
        texts.push(text)
        if (problem !== null) return { problem, text: texts.join(' ') }
      }
      return { problem: null, text: texts.join(' ') }
    },
  }
}

async function undoAndRecord(stores: IncidentStores, disks: Disks, { journal, changes }: RemedyToUndo) {
  const { clusterId, broker, faults } = journal
  const problem = await undoRemedy(disks, journal)
  const at = new Date()
  const text = problem === null ? `Undid ${counted(changes.length, 'change')} on node ${broker}.` : `${problem}.`
  const step = { id: `undo-${at.getTime()}`, kind: 'undoRemedy', title: text, reason: '', broker, partitions: [] }
  if ((await stores.progress.load(clusterId)).id !== null) {
    await record(
      stores,
      clusterId,
      { type: 'hostRead', broker, logDir: null, faults, via: null, at },
      { type: 'step', step, result: problem === null ? 'done' : 'failed', text, at },
    )
  }
  return { problem, text }
}

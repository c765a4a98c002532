import type { Assessment } from '../../../assessment/assessment.js'
import { isOutageOver } from '../../../assessment/steps/phases.js'
import {
  deleteSavedCopies,
  readSavedCopies,
  rebuildFoldersIn,
  type SavedCopy,
  whyCopiesAreKept,
} from '../../../disks/rebuild/saved-copies.js'
import { COPIES_DELETED_KIND } from '../../../incident/outcome/saved-metadata.js'
import { defaultSalvageFolders } from '../../../kafka/config/state-folder.js'
import { errorText } from '../../../lib/text/error-text.js'
import { type StepPortsWithOptionalCluster, salvageFolderOf } from '../ports/performing.js'
import { deleteAndRecord } from './delete-needless-saves.js'

/**
 * Deletes the copies of the metadata log that rebuilds have left on this machine, once they are proven needless. It finds
 * them on disk and not in the incident state, so those of an interrupted run or an earlier incident are deleted too.
 */
export class MetadataCopySweeper {
  /** A run asks at each of its turns, and a large log takes seconds to read. */
  readonly #read = new Map<string, readonly SavedCopy[] | null>()
  readonly #settled = new Set<string>()

  /** @returns whether anything was deleted */
  async sweep(assessment: Assessment, ports: StepPortsWithOptionalCluster): Promise<boolean> {
    const { snapshot, isLive } = assessment.reading
    // The hosts' metadata logs are compared only while the quorum is in doubt.
    if (ports.readOnly || !isLive || snapshot.nodes !== undefined || !isOutageOver(assessment)) return false
    const parents = new Set([ports.folders.salvages, salvageFolderOf(assessment, ports), ...defaultSalvageFolders()])
    let hasDeleted = false
    for (const folder of (await Promise.all([...parents].map(rebuildFoldersIn))).flat()) {
      if (this.#settled.has(folder)) continue
      const keep = (cause: string): false => {
        if (assessment.steps.length > 0) return false
        this.#settled.add(folder)
        const text = `The copies of the metadata log in ${folder} are kept, because ${cause}. They hold credentials, so delete that folder once you know that the cluster lacks nothing.`
        ports.onEvent({ type: 'note', text })
        return false
      }
      const isDeleted = await this.#sweepFolder(folder, assessment, ports, keep).catch((error: unknown) =>
        keep(`of an error (${errorText(error)})`),
      )
      hasDeleted ||= isDeleted
    }
    return hasDeleted
  }

  async #sweepFolder(
    folder: string,
    { reading: { snapshot }, incident }: Assessment,
    ports: StepPortsWithOptionalCluster,
    keep: (cause: string) => false,
  ): Promise<boolean> {
    if (!this.#read.has(folder)) this.#read.set(folder, await readSavedCopies(folder, snapshot))
    const copies = this.#read.get(folder)
    if (copies == null) return false
    const cause = whyCopiesAreKept(copies, snapshot)
    if (cause !== null) return keep(cause)
    this.#settled.add(folder)
    const deletion = {
      clusterId: snapshot.clusterId,
      kind: COPIES_DELETED_KIND,
      what: `the copies of the metadata log from ${folder}`,
      reason: 'They hold credentials, and the quorum no longer needs them.',
      partitions: [],
      events: [],
      isOutsideIncident: incident.progress.id === null,
    }
    return deleteAndRecord(deletion, () => deleteSavedCopies(folder), ports)
  }
}

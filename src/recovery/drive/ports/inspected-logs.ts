import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { type InspectOptions, inspectDirs } from '../../../disks/inspection/inspect-dirs.js'
import type { InspectedLog, Inspection } from '../../../disks/inspection/inspection.js'
import { entriesIn, mapEntries } from '../../../disks/log-dir/entries.js'
import { METADATA_TOPIC, parseFolder } from '../../../disks/log-dir/folder-names.js'
import type { MountedLogDir } from '../../../disks/log-dir/mounted-log-dir.js'

/**
 * The logs that one run has read during a blackout, so that it reads each of them once.
 *
 * A disk is examined before its voter starts, again once the quorum has fenced its broker, and around each remedy. The
 * locks, listings, checkpoints and the metadata log are read each time. A partition's log is reused if it was sound, and
 * its checkpoints and the name, size, owner, mode and time of each file are the same. Example: a supervisor starts
 * broker 2 between two looks, and Kafka recovers orders-0. That rewrites its indexes, so the log is read again. A
 * damaged log is always read again, because a remedy may change it, and a restored file can keep its size and time.
 */
export class InspectedLogCache {
  /** By the path of the log's folder. */
  readonly #logs = new Map<string, { readonly fingerprint: string; readonly log: InspectedLog }>()

  /**
   * Inspects like `inspectDirs`, but reuses cached logs. If the caller passes `unchanged`, only those logs are reused.
   */
  async inspect(dirs: readonly MountedLogDir[], options: InspectOptions): Promise<Inspection> {
    // The fingerprints come first, so that a change during the inspection makes them differ from the next ones.
    const fingerprints = new Map((await Promise.all(dirs.map((dir) => fingerprintsIn(dir, options)))).flat())
    const same = [...fingerprints].flatMap(([path, fingerprint]) => {
      const known = this.#logs.get(path)
      return known?.fingerprint === fingerprint ? [[path, known.log] as const] : []
    })
    const inspection = await inspectDirs(dirs, { ...options, unchanged: options.unchanged ?? new Map(same) })
    for (const directory of inspection.directories) {
      for (const log of directory.logs) {
        const path = join(directory.path, log.folder)
        const fingerprint = fingerprints.get(path)
        if (fingerprint !== undefined && isSound(log)) this.#logs.set(path, { fingerprint, log })
        else this.#logs.delete(path)
      }
    }
    return inspection
  }

  clear(): void {
    this.#logs.clear()
  }
}

function isSound({ topicId, damage, warnings, flaws = [] }: InspectedLog): boolean {
  return topicId !== null && damage.length + warnings.length + flaws.length === 0
}

/** For each partition's folder, a digest of all that its inspection depends on, except the contents of its files. */
function fingerprintsIn(dir: MountedLogDir, { isCompacted, stop }: InspectOptions) {
  const logs = [...dir.folders.values()].flat().flatMap((folder) => {
    const name = parseFolder(folder)
    return name === null || name.topic === METADATA_TOPIC ? [] : { name, path: join(dir.path, folder) }
  })
  const fingerprintOf = async ({ name, path }: (typeof logs)[number]): Promise<readonly [string, string]> => {
    const facts = [
      dir.directoryId,
      dir.checkpointsOf(name),
      isCompacted?.(name.topic),
      await entriesIn(dir.files, path),
    ]
    return [path, createHash('sha256').update(JSON.stringify(facts)).digest('base64')]
  }
  return mapEntries(dir.path, logs, fingerprintOf, stop)
}

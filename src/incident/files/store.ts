import { copyFile } from 'node:fs/promises'
import type { ClusterStore } from '../../lib/files/cluster-store.js'
import { freeName } from '../../lib/files/free-name.js'
import { nodeClusterStore, type StoredFormat, storedAt } from '../../lib/files/node-cluster-store.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { NO_PROGRESS, type Progress } from '../state/progress.js'
import { PROGRESS_FORMAT, parsingProgress, progressLines } from './progress-file.js'

const FORMAT: StoredFormat<Progress> = {
  prefix: 'incident-',
  version: { key: 'format', newest: PROGRESS_FORMAT },
  nothing: NO_PROGRESS,
  parse: (bytes) => runInSlices(parsingProgress(bytes), sharedSlices),
  text: progressLines,
  async beforeWrite(path, kept, next) {
    if (kept.id === null || kept.id === next.id || kept.isRoutine) return
    const began = kept.id.replace(/\.\d+Z$/, 'Z').replace(/\W/g, '')
    const dated = `${path.slice(0, -'.json'.length)}.${began}`
    // Each restart of a broker replaces the finished incident for a while, and must not add another copy of it.
    await copyFile(path, next.isRoutine ? `${dated}.json` : freeName(dated, '.json'))
  },
}

/** The parts of one command share a store, because it caches the parsed file, which can take many megabytes. */
let last: { readonly folder: string; readonly store: ClusterStore<Progress> } | null = null

/**
 * The current or last incident of each cluster, in `incident-<cluster>.json`. The file of an incident that another
 * replaces stays as `incident-<cluster>.<time at which it began>.json`.
 */
export function nodeProgressStore(folder: string): ClusterStore<Progress> {
  if (last?.folder !== folder) last = { folder, store: nodeClusterStore(folder, FORMAT) }
  return last.store
}

/** Loads the incidents of the clusters that were reached at one of these servers. Unreadable files are skipped. */
export async function progressAt(
  folder: string,
  servers: readonly string[],
): Promise<{ readonly clusterId: string; readonly progress: Progress }[]> {
  return (await storedAt(folder, FORMAT, servers)).map(({ clusterId, value }) => ({ clusterId, progress: value }))
}

import { copyFile } from 'node:fs/promises'
import { freeName } from '../../folders/free-name.js'
import type { ClusterStore } from '../files/cluster-store.js'
import { allStored, nodeClusterStore, type StoredFormat } from '../files/node-cluster-store.js'
import { NO_PROGRESS, type Progress } from './record.js'
import { PROGRESS_FORMAT, progressOf, progressText } from './record-file.js'

const FORMAT: StoredFormat<Progress> = {
  prefix: 'incident-',
  version: { key: 'format', newest: PROGRESS_FORMAT },
  nothing: NO_PROGRESS,
  parse: progressOf,
  text: progressText,
  async beforeWrite(path, kept, next) {
    if (kept.id === null || kept.id === next.id) return
    const began = kept.id.replace(/\.\d+Z$/, 'Z').replace(/\W/g, '')
    await copyFile(path, freeName(`${path.slice(0, -'.json'.length)}.${began}`, '.json'))
  },
}

/**
 * The current or last incident of each cluster, in `incident-<cluster>.json`. The file of an incident that another
 * replaces stays as `incident-<cluster>.<time at which it began>.json`.
 */
export function nodeProgressStore(folder: string): ClusterStore<Progress> {
  return nodeClusterStore(folder, FORMAT)
}

/** The records of clusters that were reached at one of these servers. Files that cannot be read are left out. */
export async function progressAt(
  folder: string,
  servers: readonly string[],
): Promise<{ readonly clusterId: string; readonly progress: Progress }[]> {
  return (await allStored(folder, FORMAT))
    .filter(({ value }) => value.servers.some((server) => servers.includes(server)))
    .map(({ clusterId, value }) => ({ clusterId, progress: value }))
}

import { noteLogDirs } from '../../lib/files/log-directories.js'
import { storedClusterIds } from '../../lib/files/node-cluster-store.js'
import { incidentStateFolder, localStores } from './journals.js'

/**
 * Registers the log directories in every cluster's incident state as places not to write to, because a broker that is
 * down reports none. A missing state folder or a damaged file is reported by the commands that need it.
 */
export async function noteRecordedLogDirs(): Promise<void> {
  try {
    for (const clusterId of await storedClusterIds(incidentStateFolder())) {
      await Promise.allSettled([declared, watched, placed].map(async (dirsOf) => noteLogDirs(await dirsOf(clusterId))))
    }
  } catch {
    // There is no state folder.
  }
}

async function declared(clusterId: string): Promise<(string | null)[]> {
  const { declarations = [] } = await localStores().memory.load(clusterId)
  return declarations.flatMap(({ logDir, mounts }) => [logDir, ...mounts])
}

async function watched(clusterId: string): Promise<(string | null)[]> {
  const { failedDirs, partitions, copies = [] } = await localStores().progress.load(clusterId)
  return [
    ...failedDirs.map(({ path }) => path),
    ...partitions.flatMap(({ logs }) => logs.map(({ log }) => log.logDir)),
    ...copies.flatMap(({ dirs }) => dirs),
  ]
}

async function placed(clusterId: string): Promise<(string | null)[]> {
  const { brokers, directories } = await localStores().directories.load(clusterId)
  return [
    ...brokers.flatMap(({ logDirs, metadataLogDir }) => [...logDirs, metadataLogDir]),
    ...directories.map(({ path }) => path),
  ]
}

import { join } from 'node:path'
import { pathOnHost } from '../../lib/files/host-path.js'
import { META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import type { MetadataLog } from './metadata-log.js'

/**
 * Tells the operator how to rewrite a lost meta.properties when no other disk or node has the cluster id. The metadata
 * log does not hold that id, so no remedy can write the file. A start script that formats would reject an invented id.
 * @param isOnlyDir whether this is the node's only directory, and so has the directory id that the node registered
 */
export function lostIdentityAdvice(
  dir: string,
  id: number,
  { image, voters }: MetadataLog,
  isOnlyDir: boolean,
): string {
  const registered = isOnlyDir ? (image?.history.brokers.get(id)?.directories ?? []) : []
  // A dynamic quorum identifies a voter by the id of its metadata directory, which need not be in log.dirs.
  const directoryId =
    voters?.find((voter) => voter.id === id)?.directoryId ?? (registered.length === 1 ? registered[0] : undefined)
  const lines = ['version=1', `node.id=${id}`, ...(directoryId === undefined ? [] : [`directory.id=${directoryId}`])]
  return `write ${pathOnHost(join(dir, META_PROPERTIES))} with the lines ${lines.join(', ')} and cluster.id=ID, and run this again. The ID is the deployment's CLUSTER_ID, and clients log it as "Cluster ID". Do not format or empty the disk`
}

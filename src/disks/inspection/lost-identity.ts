import { join } from 'node:path'
import { pathOnHost } from '../../lib/files/host-path.js'
import { META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import type { MetadataLog } from './metadata-log.js'

/**
 * A clause that says how to write a meta.properties whose cluster id no other disk or node has. The metadata log does not
 * hold that id, so no remedy can write it. A start script that formats would reject an invented one.
 * @param isOnlyDir whether the node has no other directory, so that the id which it registered is this one's
 */
export function lostIdentityAdvice(
  dir: string,
  id: number,
  { image, voters }: MetadataLog,
  isOnlyDir: boolean,
): string {
  const registered = isOnlyDir ? (image?.history.brokers.get(id)?.directories ?? []) : []
  // A dynamic quorum knows its voter by the id of this directory, which may be none of the broker's log directories.
  const directoryId =
    voters?.find((voter) => voter.id === id)?.directoryId ?? (registered.length === 1 ? registered[0] : undefined)
  const lines = ['version=1', `node.id=${id}`, ...(directoryId === undefined ? [] : [`directory.id=${directoryId}`])]
  return `write ${pathOnHost(join(dir, META_PROPERTIES))} with the lines ${lines.join(', ')} and cluster.id=ID, and run this again. The ID is the deployment's CLUSTER_ID, and clients log it as "Cluster ID". Do not format or empty the disk`
}

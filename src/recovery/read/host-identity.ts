import { throughHold } from '../../disks/copy/held-dirs.js'
import { type Identity, metaIn } from '../../disks/log-dir/mounted-log-dir.js'
import type { Disks } from '../../hosts/disks.js'
import { HostError, nullIfUnreadable } from '../../hosts/files.js'
import { nodeIdIn } from '../../hosts/find-node.js'
import { UNNAMED_NODE } from '../../hosts/hosts.js'
import { errorText } from '../../lib/text/error-text.js'

/**
 * Whether a host has the broker that is expected there. `problem` is a sentence.
 * - own: a disk names this broker and cluster.
 * - blank: the broker's settings are there, but no disk names a cluster.
 * - other: the host has another node, or a node of another cluster.
 * - unknown: the host cannot be read.
 */
export type HostIdentity =
  { readonly kind: 'own' } | { readonly kind: 'blank' | 'other' | 'unknown'; readonly problem: string }

/** Reads the node id and cluster id in each readable log directory of a node. @throws InputFileError in one line */
export async function identitiesOn(disks: Disks, node: number): Promise<Identity[]> {
  const { logDirs } = await disks.layoutOf(node)
  const read = await Promise.all(logDirs.map((dir) => metaIn(throughHold(disks), dir).catch(nullIfUnreadable)))
  return read.filter((meta) => meta !== null)
}

/** Checks whether a host has this broker of this cluster. It only reads, and never rejects. */
export async function identifyHost(disks: Disks, broker: number, clusterId: string): Promise<HostIdentity> {
  try {
    const id = nodeIdIn((await disks.settingsOf(broker)).values) ?? broker
    if (id !== broker) return { kind: 'other', problem: `It has node ${id}.` }
    const metas = await identitiesOn(disks, broker)
    if (metas.some((meta) => meta.broker === broker && meta.clusterId === clusterId)) return { kind: 'own' }
    const other = metas.find((meta) => meta.broker !== broker || meta.clusterId !== null)
    if (other === undefined) return { kind: 'blank', problem: 'Its disks name no cluster.' }
    const owner = other.broker === broker ? `cluster ${other.clusterId}` : `node ${other.broker}`
    return { kind: 'other', problem: `Its disks belong to ${owner}.` }
  } catch (error) {
    const any = error instanceof HostError ? null : await disks.settingsOf(UNNAMED_NODE).catch(() => null)
    return { kind: any?.found?.ids.includes(broker) === false ? 'other' : 'unknown', problem: errorText(error) }
  }
}

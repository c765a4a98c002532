import { randomBytes } from 'node:crypto'
import { basename, join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { type Ownership, unusable } from '../../hosts/files.js'
import { byLogEnd, type NodeOnHost } from '../../kafka/cluster/nodes.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { RefusedError } from '../../lib/refused.js'
import { throughHold, withHold } from '../copy/held-dirs.js'
import { replaceFileChanges } from '../inspection/check.js'
import { type MetadataLog, readMetadataLog } from '../inspection/metadata-log.js'
import { asideFoldersOf } from '../log-dir/aside-folder.js'
import { ownershipIn } from '../log-dir/entries.js'
import { METADATA_FOLDER } from '../log-dir/folder-names.js'
import { isBlankDir, META_PROPERTIES, metaIn, metaPropertiesText } from '../log-dir/mounted-log-dir.js'
import type { Change } from '../remedy/changes.js'
import { applyRemedy } from '../remedy/remedy.js'

// The changes to one node's disk during a rebuild, which restores a lost KRaft quorum from the best copy of the
// metadata log. Each change is made while the node cannot start, and has a journal of its own from which it can be
// undone.

/** What the parts of one rebuild share. `folder` is on this machine, and takes the saved copies and the journals. */
export interface Rebuild {
  readonly disks: Disks
  readonly clusterId: string
  readonly folder: string
}

/**
 * Formats a node whose directories are all blank, by writing a meta.properties into each. That is all that Kafka needs
 * to join an existing quorum, since it adds a directory id at its first start.
 * @param namedDir a directory that gets its id at once, because the rebuilt log names it
 * @throws RefusedError if a directory is not blank
 */
export async function format(rebuild: Rebuild, node: number, namedDir: string | null): Promise<void> {
  const { disks } = rebuild
  const { logDirs } = await disks.layoutOf(node)
  await remedy(rebuild, node, `format-${node}`, logDirs, async () => {
    const changes: Change[] = []
    for (const dir of logDirs) {
      if (!isBlankDir(await disks.list(dir)) || (await metaIn(throughHold(disks), dir).catch(unusable)) !== null)
        throw new RefusedError('step', `${pathOnHost(dir)} on node ${node} is not empty, so it was not formatted.`)
      changes.push(...(await identityChanges(rebuild, node, dir, dir === namedDir ? newDirectoryId() : null)))
    }
    return changes
  })
}

/** Returns the id of a formatted directory. One that Kafka has never used gets an id now, for the voter set of the rebuilt log. */
export async function ensureDirectoryId(rebuild: Rebuild, node: number, dir: string): Promise<string> {
  const meta = await metaIn(throughHold(rebuild.disks), dir)
  if (meta === null) throw new RefusedError('step', `${pathOnHost(dir)} on node ${node} has no ${META_PROPERTIES}.`)
  if (meta.directoryId !== null) return meta.directoryId
  const directoryId = newDirectoryId()
  await remedy(rebuild, node, `identity-${node}`, [dir], () => identityChanges(rebuild, node, dir, directoryId, true))
  return directoryId
}

/** Kafka's tools would take an id that begins with a dash for an option. */
function newDirectoryId(): string {
  return randomBytes(16).toString('base64url').replace(/^-/, 'K')
}

async function identityChanges(
  { disks, clusterId }: Rebuild,
  broker: number,
  dir: string,
  directoryId: string | null,
  exists = false,
): Promise<Change[]> {
  const text = metaPropertiesText({ broker, clusterId, directoryId }, true)
  const user = { ...(await ownerOf(disks, broker, dir)), mode: 0o644 }
  return replaceFileChanges(join(dir, META_PROPERTIES), text, exists, { user })
}

async function ownerOf(disks: Disks, node: number, dir: string): Promise<Ownership> {
  const { uid, gid } = (await disks.layoutOf(node)).user ?? (await ownershipIn(disks, dir))
  return { uid, gid, mode: (await disks.stat(dir)).mode }
}

/** Changes a node's metadata folder, unless its log has changed since it was saved. */
export async function changeMetadata(
  rebuild: Rebuild,
  { id, metadataDir }: NodeOnHost,
  saved: ReadonlyMap<number, MetadataLog>,
  changesOf: (path: string, owner: Ownership, exists: boolean) => Change[],
): Promise<void> {
  const { disks } = rebuild
  const dir = metadataDir ?? ''
  return remedy(rebuild, id, `node-${id}`, [dir], async () => {
    const { end } = await readMetadataLog(disks, dir, 'recent')
    if (byLogEnd(end, saved.get(id)?.end ?? null) !== 0)
      throw new RefusedError('step', `The metadata log of node ${id} has changed since it was saved.`)
    const path = join(dir, METADATA_FOLDER)
    return changesOf(path, await ownerOf(disks, id, dir), (await disks.stat(path).catch(unusable)) !== null)
  })
}

/** Holds a node down, and makes the changes that `plan` then gives. @throws RefusedError */
async function remedy(
  { disks, clusterId, folder }: Rebuild,
  broker: number,
  part: string,
  dirs: readonly string[],
  plan: () => Promise<Change[]>,
): Promise<void> {
  const places = { clusterId, broker, name: basename(folder), dirs: await asideFoldersOf(disks, dirs), faults: [] }
  const journal = join(folder, part)
  const problem = await withHold(disks, { broker, dirs }, async (held) =>
    applyRemedy(held, { ...places, changes: await plan() }, journal, () => {}),
  )
  if (problem !== null) throw new RefusedError('step', `${problem}. The journal is in ${journal}.`)
}

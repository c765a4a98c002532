import { join } from 'node:path'
import { placeOfLog } from '../../disks/copy/held-dirs.js'
import { findUnusedDirsAround, findUnusedDirsInside } from '../../disks/inspection/former-dirs.js'
import { intactEndOf, isWhole, type MetadataLog, readMetadataLog } from '../../disks/inspection/metadata-log.js'
import { METADATA_FOLDER } from '../../disks/log-dir/folder-names.js'
import { type Identity, isBlankDir, metaIn } from '../../disks/log-dir/mounted-log-dir.js'
import type { Disks } from '../../hosts/disks.js'
import { errorCode, unreadable, unusable } from '../../hosts/files.js'
import { nodeIdIn } from '../../hosts/find-node.js'
import { localDisks } from '../../hosts/hosts.js'
import type { NodeSettings } from '../../hosts/layout.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { type Found, votersOf } from './found-node.js'

/** Returns the node id in the settings on a host, or else the one in a meta.properties there. */
export async function idOf(disks: Disks, node: number): Promise<number> {
  const { values, file } = await disks.settingsOf(node)
  const given = nodeIdIn(values)
  if (given !== undefined) return given
  const { logDirs } = await disks.layoutOf(node)
  const meta = (await Promise.all(logDirs.map((dir) => metaIn(disks, dir)))).find((one) => one !== null)
  if (meta === undefined)
    throw new InputFileError(
      `${file ?? logDirs.join(', ')}: names no node; give --server-properties with its id, or run inspect --broker ID for the remedy`,
    )
  return meta.broker
}

/** Reads one node on its host: its settings, its process, its meta.properties and its metadata log. */
export async function readNode(disks: Disks, id: number, host: string | null): Promise<Found> {
  const [settings, { logDirs, config, serverLog }] = [await disks.settingsOf(id), await disks.layoutOf(id)]
  const own = await idOf(disks, id)
  if (own !== id) throw new InputFileError(`the host settings lead to node ${own} instead`)
  const holders = await Promise.all(logDirs.map((dir) => disks.stat(join(dir, METADATA_FOLDER)).catch(unusable)))
  const metadataDir = config?.metadataDir ?? logDirs.find((_, index) => holders[index] !== null) ?? null
  const dirs = [...new Set([metadataDir ?? [], logDirs].flat())]
  const [process, metas, log] = await Promise.all([
    disks.processOf(id),
    Promise.all(dirs.map((dir) => metaIn(disks, dir).catch(unusable))),
    readRecent({ disks, metadataDir: dirs[0] ?? '' }),
  ])
  await refuseUnreadLog(disks, dirs[0] ?? '', log)
  const meta = metas.find((one) => one !== null) ?? deployedIdentity(id, settings, log)
  const contents = meta === null ? await Promise.all(dirs.map((dir) => namesIn(disks, dir))) : null
  const missingDirs = dirs.filter((_, index) => contents?.[index] === null)
  const isEmpty = intactEndOf(log) === null && contents?.every((names) => isBlankDir(names ?? [])) === true
  const inside = dirs.flatMap((dir, index) => contents?.[index]?.map((name) => join(dir, name)) ?? [])
  const unused = isEmpty
    ? await Promise.all([
        findUnusedDirsInside(disks, inside, dirs),
        findUnusedDirsAround(disks, dirs, dirs, { broker: id, hasServerLog: serverLog !== null }),
      ])
    : []
  const formerDirs = unused.flat().map(({ path }) => path)
  return {
    id,
    host,
    disks,
    settings,
    config,
    metadataDir,
    process,
    log,
    hasOneDir: dirs.length === 1,
    isBlank: isEmpty && formerDirs.length === 0,
    ...(formerDirs.length > 0 && { formerDirs }),
    ...(missingDirs.length > 0 && { missingDirs }),
    meta,
  }
}

/** Lists a folder, or returns null if it does not exist. @throws InputFileError if it cannot be listed */
function namesIn(disks: Disks, folder: string): Promise<readonly string[] | null> {
  return disks.list(folder).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') return null
    throw unreadable(folder, errorCode(error))
  })
}

/**
 * Throws InputFileError if the metadata log only seems empty or damaged because this program cannot list its folder, or
 * may not open one of its files.
 */
async function refuseUnreadLog(disks: Disks, dir: string, { end, damage }: MetadataLog): Promise<void> {
  if (end === null) await namesIn(disks, join(dir, METADATA_FOLDER))
  const code = damage && (await disks.open(damage.path).then((file) => file.close(), errorCode))
  if (damage !== null && code === 'EACCES') throw unreadable(damage.path, code)
}

/** Reads a metadata directory that was copied to this machine, as if it were a node. @throws InputFileError */
export async function readCopy(dir: string): Promise<Found> {
  const place = { disks: localDisks, metadataDir: dir }
  const [meta, log] = [await metaIn(localDisks, dir).catch(unusable), await readRecent(place)]
  if (meta === null || intactEndOf(log) === null)
    throw new InputFileError(
      `--metadata-copy ${dir}: needs both the meta.properties and the ${METADATA_FOLDER} of a node`,
    )
  const settings = { file: null, values: new Map(), overridden: [], isControllerOnly: false }
  return {
    ...place,
    id: meta.broker,
    host: null,
    process: null,
    settings,
    config: null,
    hasOneDir: false,
    isBlank: false,
    meta,
    log,
  }
}

/** If the only voter has lost its meta.properties, its cluster id is the one that its settings give for formatting. */
function deployedIdentity(broker: number, settings: NodeSettings, log: MetadataLog): Identity | null {
  const clusterId = settings.values.get('cluster.id')?.trim()
  const isOnlyVoter =
    votersOf({ log, settings })
      .map(({ id }) => id)
      .join() === String(broker)
  return clusterId && isOnlyVoter && isWhole(log) ? { broker, clusterId, directoryId: null } : null
}

export async function readRecent({ disks, metadataDir }: Pick<Found, 'disks' | 'metadataDir'>) {
  return readMetadataLog(disks, await placeOfLog(disks, metadataDir ?? '', METADATA_FOLDER), 'recent')
}

import { randomBytes } from 'node:crypto'
import { basename, join } from 'node:path'
import { bootstrapAdvice } from '../../../assessment/steps/quorum-text.js'
import { eventsOfRebuild } from '../../../assessment/steps/rebuild-effects.js'
import { throughHold, withHold } from '../../../disks/copy/held-dirs.js'
import { isWhole, type MetadataLog, readMetadataLog } from '../../../disks/inspection/metadata-log.js'
import { asideFolderOf, parentStateOf } from '../../../disks/log-dir/aside-folder.js'
import { ownershipIn } from '../../../disks/log-dir/entries.js'
import { METADATA_FOLDER } from '../../../disks/log-dir/folder-names.js'
import { isBlankDir, META_PROPERTIES, metaIn, metaPropertiesText } from '../../../disks/log-dir/mounted-log-dir.js'
import { buildMetadataLog, EPOCH_JUMP, saveMetadataLog } from '../../../disks/rebuild/metadata-folder.js'
import type { Change } from '../../../disks/remedy/changes.js'
import { applyRemedy } from '../../../disks/remedy/remedy.js'
import type { Disks } from '../../../hosts/disks.js'
import { type Ownership, unusable } from '../../../hosts/files.js'
import { record } from '../../../incident/incident-stores.js'
import { byLogEnd, type NodeOnHost } from '../../../kafka/cluster/nodes.js'
import { pathOnHost } from '../../../lib/files/host-path.js'
import { RefusedError } from '../../../lib/refused.js'
import { counted } from '../../../lib/text/wording.js'
import type { StepOutcome } from '../ports/operator.js'
import {
  brokerDiskAccess,
  type StepJob,
  type StepPortsWithOptionalCluster,
  suggestedCommandLine,
} from '../ports/performing.js'
import { timestampedFolderPath } from './perform-save.js'

/** What the parts of one rebuild share. `folder` is on this machine, and takes the saved copies and the journals. */
interface Rebuild {
  readonly disks: Disks
  readonly clusterId: string
  readonly folder: string
}

/**
 * Saves every copy of the metadata log, and gives one controller the best. Each node's part is a remedy with a journal of
 * its own, and the order makes every interruption safe. Blank disks are formatted first, which loses nothing. The other
 * voters' copies are moved out last, when the rebuilt log has all that they have. If a kill comes before that, the next
 * reading finds them to be rivals of the rebuilt log.
 */
export async function performRebuild(
  { assessment, action }: StepJob<'rebuildQuorum'>,
  performer: StepPortsWithOptionalCluster,
): Promise<StepOutcome> {
  const { clusterId, nodes = [] } = assessment.reading.snapshot
  const { clock, stop } = performer
  const disks = brokerDiskAccess(performer.hosts, assessment)
  const folder = timestampedFolderPath(performer.folders.salvages, 'remedy', clock.now())
  const rebuild = { disks, clusterId, folder }
  const saved = await saveCopies(rebuild, nodes, performer)
  const [source, target] = [saved.get(action.source.id), nodes.find(({ id }) => id === action.broker)]
  const grown = nodes.find(({ id, log }) => byLogEnd(saved.get(id)?.end ?? null, log) !== 0)
  if (grown !== undefined || source === undefined || !isWhole(source) || target?.metadataDir == null)
    throw new RefusedError(
      'step',
      `The copy of node ${(grown ?? action.source).id} has changed since it was compared. Nothing was changed.`,
    )
  stop.throwIfAborted()

  await record(performer, clusterId, ...eventsOfRebuild(action, nodes, clock.now()))
  for (const id of action.formatted) await format(rebuild, id, action.isDynamic)

  const epoch = Math.max(...[...saved.values()].map(({ seenEpoch }) => seenEpoch)) + EPOCH_JUMP
  const voter = action.isDynamic ? await voterOf(disks, target, target.metadataDir) : null
  const best = { ...source, dir: copyFolderOf(rebuild, action.source.id), end: action.source.end }
  const built = await buildMetadataLog(best, join(folder, 'rebuilt'), { epoch, voter })
  if ((built.damage ?? built.bypassed) !== null || byLogEnd(built.end, { epoch, offset: best.end.offset + 1 }) !== 0)
    throw new RefusedError('step', `The rebuilt log in ${folder} does not read back whole, and was not installed.`)
  const from = join(folder, 'rebuilt', METADATA_FOLDER)
  await changeMetadata(rebuild, target, saved, (path, owner, replaces) => [
    { kind: 'install', path, from, replaces, owner },
  ])
  for (const node of nodes.filter(({ id }) => action.cleared.includes(id)))
    await changeMetadata(rebuild, node, saved, (path) => [{ kind: 'aside', path }])
  return {
    isDone: true,
    text: `Saved ${counted(saved.size, 'copy', 'copies')} of the metadata log in ${folder}, and rebuilt the quorum on node ${target.id} from that of node ${action.source.id}. Until that node starts, undo-remedy can reverse all of it.`,
    notes: [
      ...bootstrapAdvice(action),
      'The saved copies hold ACLs, SCRAM credentials and settings.',
      'Delete them once the quorum works.',
    ],
    undo: suggestedCommandLine(performer, 'undo-remedy', folder),
  }
}

function copyFolderOf({ folder }: Rebuild, node: number): string {
  return join(folder, `copy-${node}`)
}

async function saveCopies(
  rebuild: Rebuild,
  nodes: readonly NodeOnHost[],
  { stop, onEvent }: StepPortsWithOptionalCluster,
): Promise<Map<number, MetadataLog>> {
  const held = nodes.flatMap(({ id, log, metadataDir }) =>
    log === null || metadataDir === null ? [] : { id, metadataDir },
  )
  const saved = new Map<number, MetadataLog>()
  for (const { id, metadataDir } of held) {
    stop.throwIfAborted()
    saved.set(id, await saveMetadataLog(rebuild.disks, metadataDir, copyFolderOf(rebuild, id)))
    onEvent({ type: 'count', done: saved.size, total: held.length, unit: 'file' })
  }
  return saved
}

async function voterOf(disks: Disks, { id, controller }: NodeOnHost, dir: string) {
  const directoryId = (await metaIn(throughHold(disks), dir))?.directoryId
  if (directoryId == null || controller?.listener == null)
    throw new RefusedError('step', `${dir} has no directory.id. Format node ${id} with --no-initial-controllers.`)
  return { id, directoryId, endpoints: [controller.listener] }
}

/** Gives each blank directory of a node a meta.properties, which is all that Kafka needs to join an existing quorum. */
async function format(rebuild: Rebuild, node: number, hasDirectoryIds: boolean): Promise<void> {
  const { disks, clusterId } = rebuild
  const { logDirs } = await disks.layoutOf(node)
  await remedy(rebuild, node, `format-${node}`, logDirs, async () => {
    const changes: Change[] = []
    for (const dir of logDirs) {
      if (!isBlankDir(await disks.list(dir)) || (await metaIn(throughHold(disks), dir).catch(unusable)) !== null)
        throw new RefusedError('step', `${pathOnHost(dir)} on node ${node} is not empty, so it was not formatted.`)
      // Kafka would add a directory id itself, but the rebuilt log names it before the first start. Its tools would take an id
      // that begins with a dash for an option.
      const directoryId = hasDirectoryIds ? randomBytes(16).toString('base64url').replace(/^-/, 'K') : null
      const text = metaPropertiesText({ broker: node, clusterId, directoryId }, true)
      changes.push({
        kind: 'write',
        path: join(dir, META_PROPERTIES),
        text,
        owner: { ...(await ownerOf(disks, node, dir)), mode: 0o644 },
      })
    }
    return changes
  })
}

async function ownerOf(disks: Disks, node: number, dir: string): Promise<Ownership> {
  const { uid, gid } = (await disks.layoutOf(node)).user ?? (await ownershipIn(disks, dir))
  return { uid, gid, mode: (await disks.stat(dir)).mode }
}

/** Changes a node's metadata folder, unless its log has changed since it was saved. */
async function changeMetadata(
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
  const asides = dirs.map(async (dir) => {
    const real = await disks.realPath(dir)
    return [dir, asideFolderOf(real, await parentStateOf(disks, real), new Set())] as const
  })
  const places = { clusterId, broker, name: basename(folder), dirs: new Map(await Promise.all(asides)), faults: [] }
  const journal = join(folder, part)
  const problem = await withHold(disks, { broker, dirs }, async (held) =>
    applyRemedy(held, { ...places, changes: await plan() }, journal, () => {}),
  )
  if (problem !== null) throw new RefusedError('step', `${problem}. The journal is in ${journal}.`)
}

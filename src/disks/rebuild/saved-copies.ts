import { readdir, rename, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { unusable } from '../../hosts/files.js'
import { localDisks } from '../../hosts/hosts.js'
import { isOfOtherHistory } from '../../kafka/cluster/controllers/quorum-epochs.js'
import { hasUserTopics } from '../../kafka/cluster/metadata-copies.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { isWhole, type MetadataLog, readMetadataLog } from '../inspection/metadata-log.js'
import { readRemedies } from '../remedy/journal.js'
import { EPOCH_JUMP } from './metadata-folder.js'

// A rebuild of the quorum leaves every node's copy of the metadata log, and the rebuilt log, in its folder on this
// machine. They hold SCRAM credentials, delegation tokens and passwords in clear text, so they are kept only until the
// cluster has all that they have. An undo needs none of them: it takes the originals that were moved aside on the hosts.

const COPY = /^copy-\d+$/
const REBUILT = 'rebuilt'
/** A log gets this suffix before it is deleted, so that an interrupted deletion leaves no half of it to be judged. */
const NEEDLESS = '.needless'

export function copyFolderIn(folder: string, node: number): string {
  return join(folder, `copy-${node}`)
}

export function rebuiltFolderIn(folder: string): string {
  return join(folder, REBUILT)
}

async function foldersIn(parent: string): Promise<string[]> {
  const entries = (await readdir(parent, { withFileTypes: true }).catch(unusable)) ?? []
  return entries.flatMap((entry) => (entry.isDirectory() ? entry.name : []))
}

function isLog(name: string): boolean {
  return COPY.test(name) || name === REBUILT
}

/** The names of the metadata logs in a rebuild's folder, and of those that are being deleted. */
async function logsIn(folder: string): Promise<string[]> {
  return (await foldersIn(folder)).filter((name) => isLog(basename(name, NEEDLESS)))
}

/** The folders of rebuilds below `parent` that still hold a metadata log, whichever cluster they are of. */
export async function rebuildFoldersIn(parent: string): Promise<string[]> {
  const remedies = (await foldersIn(parent))
    .filter((name) => name.startsWith('remedy-'))
    .map((name) => join(parent, name))
  const logs = await Promise.all(remedies.map(logsIn))
  return remedies.filter((_, index) => logs[index]?.length)
}

type Cluster = Pick<ClusterSnapshot, 'clusterId' | 'partitions' | 'quorum' | 'controllers'>
export type SavedCopy = Pick<MetadataLog, 'end' | 'epochs' | 'seenEpoch' | 'topics' | 'damage'>

/**
 * Reads the copies in a rebuild's folder, or returns null if they are not of this cluster. A rebuild that ended before its
 * first change has no journal, and is recognized by a topic id.
 */
export async function readSavedCopies(folder: string, cluster: Cluster): Promise<SavedCopy[] | null> {
  const [journal] = await readRemedies(folder).catch((error: unknown) => {
    if (error instanceof InputFileError) return []
    throw error
  })
  if (journal !== undefined && journal.clusterId !== cluster.clusterId) return null
  const logs = await logsIn(folder)
  // The rebuilt log is made from a copy, and so counts only if the operator has deleted those.
  const names = logs.some((name) => COPY.test(name)) ? logs.filter((name) => COPY.test(name)) : logs.filter(isLog)
  const copies: SavedCopy[] = []
  for (const name of names) copies.push(await readMetadataLog(localDisks, join(folder, name), 'copy'))
  // Without any, only the rest of an interrupted deletion is left.
  return journal !== undefined || copies.length === 0 || sharesTopic(copies, cluster) ? copies : null
}

function sharesTopic(copies: readonly SavedCopy[], { partitions }: Cluster): boolean {
  return partitions.some(({ topicId }) => copies.some(({ topics }) => topicId !== null && topics?.has(topicId)))
}

/**
 * Says why the copies of one rebuild may still be needed, as a clause, or returns null if they are proven needless.
 *
 * If the quorum works in an epoch that only a rebuild reaches, it continues one of these copies. A topic that it lacks
 * was then deleted, provided that every copy had it. Example: only the copy of broker 1 has the topic orders. The rebuild
 * is undone, broker 1 is lost, and a second rebuild takes the copy of broker 2. Only the first folder still has orders.
 *
 * Any other quorum has to have reached the end of each copy, and to have each of its topics.
 */
export function whyCopiesAreKept(copies: readonly SavedCopy[], cluster: Cluster): string | null {
  const { quorum, controllers, partitions } = cluster
  if (copies.length === 0) return null
  if (quorum?.leaderEpoch === undefined) return 'the state of the quorum could not be read'
  const { leaderEpoch, highWatermark } = quorum
  const isRebuilt = copies.every(({ seenEpoch }) => leaderEpoch >= seenEpoch + EPOCH_JUMP)
  // Formatted controllers that have elected each other have no topics, and no rebuild continues their log.
  const sources = copies.filter(hasUserTopics)
  const listed = new Set(partitions.map(({ topicId }) => topicId))
  const isMissing = (id: string): boolean =>
    !listed.has(id) && !(isRebuilt && sources.every(({ topics }) => topics?.has(id)))
  if (sources.some(({ topics }) => [...(topics ?? [])].some(([id, fate]) => fate === 'exists' && isMissing(id))))
    return 'they have a topic that the cluster does not list'
  const live = controllers?.history?.epochs
  const isReached = (copy: SavedCopy): boolean =>
    isWhole(copy) &&
    copy.topics !== null &&
    (copy.end?.epoch ?? 0) <= leaderEpoch &&
    (copy.end?.offset ?? 0) <= highWatermark &&
    (live === undefined || !isOfOtherHistory(copy.epochs, live))
  const isContinued = isRebuilt || (sharesTopic(copies, cluster) && copies.every(isReached))
  return isContinued ? null : 'the quorum does not run on the rebuilt log, and may lack changes that they have'
}

/** Deletes the metadata logs in a rebuild's folder. Its journals stay. */
export async function deleteSavedCopies(folder: string): Promise<void> {
  const kept = (await logsIn(folder)).filter(isLog)
  for (const name of kept.toSorted((a, b) => Number(COPY.test(a)) - Number(COPY.test(b))))
    await rename(join(folder, name), join(folder, name + NEEDLESS))
  for (const name of await logsIn(folder)) await rm(join(folder, name), { recursive: true })
}

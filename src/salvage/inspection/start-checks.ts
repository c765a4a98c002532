import { basename, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Reaction } from '../../incident/start-faults.js'
import { partitionName, someNames } from '../../kafka/cluster/snapshot.js'
import { bytesText } from '../../lib/text/bytes.js'
import { epochsText } from '../log-dir/checkpoints.js'
import { TOPIC_ID_FILE, topicIdText } from '../log-dir/log-copies.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import { HELD_META, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import type { Change } from '../remedy/changes.js'
import {
  clusterOf,
  endOf,
  hasOtherId,
  hasWholeId,
  historyOf,
  holdsRecords,
  isBlank,
  isCountedOn,
  isEmpty,
  isSuperseded,
  loadedOf,
  mayBeAssigned,
  type Scene,
  stateOf,
  unclaimedId,
} from './scene.js'
import { type DirFacts, type LogFacts, METADATA_FOLDER } from './start-facts.js'

/** One file or folder with a fault. */
export interface Hit {
  readonly path: string
  /** Absent: that of the check. */
  readonly reaction?: Reaction
  /** Null: it takes a person. */
  readonly changes: readonly Change[] | null
}

export interface StartCheck {
  readonly reaction: Reaction
  /** Follows the path in a sentence. */
  readonly is: string
  /** What Kafka writes to server.log. Absent: nothing that sets it apart. */
  readonly phrase?: RegExp
  /** What the changes do. Absent: there are never any. */
  readonly remedy?: string
  /** What a person does where there are no changes. */
  readonly byHand?: string | ((dir: DirFacts, scene: Scene) => string)
  readonly cost?: string | ((dir: DirFacts, scene: Scene) => string | null)
  find(dir: DirFacts, scene: Scene): readonly Hit[]
}

/** Kafka needs room for checkpoints and for the metadata log before it serves anything. */
const LEAST_FREE = { bytes: 10 * 1024 * 1024, inodes: 100 }
const MOVE = 'Move it out of the log directory.'
const REBUILD_EPOCHS =
  'Move it out, with the recovery-point checkpoint and .kafka_cleanshutdown, and Kafka rebuilds it.'
const REAPPEAR = 'Records that were deleted with DeleteRecords, and are still in a segment, reappear.'
const WRITE_TOPIC_ID = `Write the topic's id into it, as "version: 0" and "topic_id: ID".`
const FIND_TOPIC_ID = `Write the id that kafka-topics --describe shows into the file, as "version: 0" and "topic_id: ID". With connection options, inspect looks it up.`

const aside = (path: string): Change => ({ kind: 'aside', path })

/** Kafka's reactions and the remedies, as measured on 4.4.0. No remedy deletes a file, or changes a cluster id. */
export const START_CHECKS = {
  otherCluster: {
    reaction: 'exits',
    is: 'names another cluster',
    phrase: /Invalid cluster\.id|INCONSISTENT_CLUSTER_ID/,
    byHand:
      'Mount the right disk, restore meta.properties from a backup, or point the broker at its old controllers. Do not edit the id or format: every log can become a stray. If the old metadata is lost, save the disk with salvage take --log-dir.',
    find: (dir, scene) => inMeta(dir, (dir.meta?.clusterId ?? clusterOf(scene)) !== clusterOf(scene), null),
  },
  otherNode: {
    reaction: 'exits',
    is: 'names another node',
    phrase: /Stored node id|Stored broker\.id/,
    remedy: "Write this broker's node id into it.",
    byHand: "Mount this broker's own disk. Only if this is it, correct node.id in the file.",
    find(dir, scene) {
      const { meta } = dir
      if (meta === null || meta.broker === scene.broker || meta.clusterId !== clusterOf(scene)) return []
      // It may be the disk of another broker or of a controller, in the wrong host or behind a wrong setting.
      const isReplica = (log: LogFacts): boolean => mayBeAssigned(log, scene) && !hasOtherId(log, scene)
      const isOwn =
        scene.directoryIds.length > 0
          ? scene.directoryIds.includes(meta.directoryId ?? '')
          : scene.brokers?.includes(meta.broker) === false && dir.logs.some(isReplica)
      return inMeta(dir, true, isOwn ? writeMeta(dir, scene, meta.directoryId) : null)
    },
  },
  held: {
    reaction: 'exits',
    is: 'is the meta.properties that an interrupted copy or remedy has moved',
    byHand: 'After a copy, run its step again, or undo-copy. After a remedy, move it back over meta.properties.',
    find: ({ path, meta, names }) => when(meta === null && names.includes(HELD_META), join(path, HELD_META), null),
  },
  unformatted: {
    reaction: 'exits',
    is: 'has neither meta.properties nor a log',
    phrase: /No readable meta\.properties files found/,
    byHand: 'Mount its volume. Only if it is a new disk, format it with kafka-storage format --ignore-formatted.',
    find: (dir) => when(dir.meta === null && isBlank(dir), dir.path, null),
  },
  noMeta: {
    reaction: 'exits',
    is: 'is missing or damaged',
    phrase: /No `meta\.properties` found/,
    remedy: 'Write it again. If you moved it to hold the broker down, this releases the broker.',
    byHand:
      'If these logs are of this cluster, restore the file from a backup. Formatting would change the directory id.',
    cost: costOfNewId,
    find(dir, scene) {
      if (dir.meta !== null || isBlank(dir) || dir.names.includes(HELD_META)) return []
      // Giving another cluster's logs this cluster's id would turn them into strays.
      const named = scene.partitions === null ? [] : dir.logs.filter((log) => hasWholeId(log, scene))
      const isOwn =
        named.length > 0
          ? named.some((log) => log.topicId === stateOf(log, scene)?.topicId)
          : scene.dirs.some(({ meta }) => meta?.clusterId === clusterOf(scene))
      return inMeta(dir, true, isOwn ? writeMeta(dir, scene, unclaimedId(scene)) : null)
    },
  },
  sameDirectoryId: {
    reaction: 'exits',
    is: 'has the directory id of another directory',
    phrase: /Duplicate directory ID/,
    remedy: 'Write it again without that id.',
    cost: costOfNewId,
    find(dir, scene) {
      const id = dir.meta?.directoryId ?? null
      const isSecond = id !== null && scene.dirs.find(({ meta }) => meta?.directoryId === id) !== dir
      const isOwn = dir.meta?.broker === scene.broker && dir.meta.clusterId === clusterOf(scene)
      return inMeta(dir, isSecond && isOwn, writeMeta(dir, scene, unclaimedId(scene)))
    },
  },
  denied: {
    reaction: 'offline',
    is: "may not be used by the broker's user",
    phrase: /AccessDeniedException|Permission denied|Could not read file/,
    remedy: 'Give it to the user that owns the other logs.',
    byHand: "Give the log directories to the broker's user with chown.",
    find: ({ denied }, { owner: { uid, gid } }) =>
      denied.map(({ path, info, needs }) => {
        const before = { uid: info.uid, gid: info.gid, mode: info.mode }
        return { path, changes: [{ kind: 'own', path, before, owner: { uid, gid, mode: info.mode | (needs << 6) } }] }
      }),
  },
  full: {
    reaction: 'exits',
    is: 'is on a full disk',
    phrase: /No space left on device|Disk quota exceeded|InternalError: a fault occurred/,
    byHand: waysToMakeRoom,
    find: ({ path, space: { freeBytes, freeInodes } }) =>
      when(freeBytes < LEAST_FREE.bytes || (freeInodes !== null && freeInodes < LEAST_FREE.inodes), path, null),
  },
  foreignFolder: {
    reaction: 'exits',
    is: 'is not the folder of a partition',
    phrase: /is not in the form of topic-partition/,
    remedy: MOVE,
    byHand: 'Move it out of the log directory, to a file system that lasts.',
    find: ({ foreign, isMountPoint }) =>
      foreign.map(({ path, isEmpty }) => ({ path, changes: isEmpty || !isMountPoint ? [aside(path)] : null })),
  },
  twin: {
    reaction: 'exits',
    is: 'is also in another log directory',
    phrase: /Duplicate log directories/,
    remedy: 'Move it out: the other folder has all of its records.',
    byHand: 'Save both with salvage take --log-dir, and move the one with the older epoch or the shorter log out.',
    find: (dir, scene) =>
      dir.logs.flatMap((log) => {
        const [kept, ...others] = loadedOf(log, scene).sort((a, b) => endOf(b) - endOf(a))
        if (kept === undefined || !others.includes(log)) return []
        const isSame = log.topicId === kept.topicId && isDeepStrictEqual(historyOf(log), historyOf(kept))
        const isSafe = isEmpty(log) || (isSame && kept.damage.length === 0 && !dir.isMountPoint)
        return [{ path: log.path, changes: isSafe ? [aside(log.path)] : null }]
      }),
  },
  logStartCheckpoint: {
    reaction: 'offline',
    is: 'is damaged',
    phrase: /Error while reading checkpoint file .*log-start-offset-checkpoint/,
    remedy: MOVE,
    cost: REAPPEAR,
    find: (dir) => checkpointHits(dir, true),
  },
  epochCheckpoint: {
    reaction: 'offline',
    is: 'is damaged',
    phrase: /Error while reading checkpoint file .*leader-epoch-checkpoint/,
    remedy: `Write it again from the leader epochs of the batches. By hand: ${REBUILD_EPOCHS}`,
    byHand: REBUILD_EPOCHS,
    find: eachLog(({ epochsFile }) => epochsFile === 'damaged', EPOCH_CHECKPOINT, writeEpochs),
  },
  checkpoint: {
    reaction: 'offline',
    is: 'is damaged',
    phrase: /Error while reading checkpoint file/,
    remedy: MOVE,
    cost: 'Kafka writes it again; the start, replication or compaction may take longer once.',
    find: (dir) => checkpointHits(dir, false),
  },
  damagedTopicId: {
    reaction: 'exits',
    is: 'is damaged',
    phrase: /Error while reading partition metadata file|base64-encoded UUID|PartitionMetadataReadBuffer/,
    remedy: WRITE_TOPIC_ID,
    byHand: `${FIND_TOPIC_ID} If the topic was deleted, move the whole folder out.`,
    find: ({ logs }, scene) =>
      logs
        .filter((log) => typeof log.idText === 'string' && !hasWholeId(log, scene))
        .map((log) => ({
          path: join(log.path, TOPIC_ID_FILE),
          ...(log.idText?.includes('\0') && { reaction: 'offline' as const }),
          changes: writeTopicId(log, scene),
        })),
  },
  noTopicId: {
    reaction: 'empty',
    is: 'is missing',
    remedy: WRITE_TOPIC_ID,
    byHand: FIND_TOPIC_ID,
    // Brokers that note no directory id give such a log its topic id.
    find: eachTopicId(
      (log, scene, { meta }) => log.idText === null && meta?.directoryId !== null && mayBeAssigned(log, scene),
    ),
  },
  otherTopicId: {
    reaction: 'empty',
    is: 'has another topic id, though the cluster counts on this replica',
    remedy: WRITE_TOPIC_ID,
    cost: 'If the topic was deleted and created again just as the broker stopped, its old records return.',
    find: eachTopicId((log, scene) => hasOtherId(log, scene) && isCountedOn(log, scene)),
  },
  stray: {
    reaction: 'empty',
    is: 'holds the records of a replica that Kafka has set aside',
    remedy: 'Move the new empty log out, rename the stray back, and write its topic id.',
    cost: REAPPEAR,
    find: (dir, scene) =>
      dir.logs.flatMap((log) => {
        const [name, state] = [partitionName(log), stateOf(log, scene)]
        const isOwn = (one: LogFacts): boolean =>
          one.role === 'stray' && endOf(one) > 0 && (one.topicId ?? state?.topicId) === state?.topicId
        const empty = scene.current.get(name) ?? []
        if (!isOwn(log) || !isCountedOn(log, scene) || !empty.every(isEmpty)) return []
        const strays = scene.dirs.flatMap(({ logs }) => logs.filter((one) => isOwn(one) && partitionName(one) === name))
        if (strays.sort((a, b) => endOf(b) - endOf(a))[0] !== log) return []
        const to = join(dir.path, name)
        const id = log.topicId === null ? (writeTopicId(log, scene, to) ?? []) : []
        const back: Change = { kind: 'rename', path: log.path, to }
        return [{ path: log.path, changes: [...empty.map(({ path }) => aside(path)), back, ...id] }]
      }),
  },
  quorumState: {
    reaction: 'exits',
    is: 'is damaged',
    phrase: /Error while reading the Quorum status/,
    remedy: MOVE,
    byHand:
      'On a broker without the controller role, move it out. A controller keeps its vote there: first see that the other voters have a leader.',
    find({ path: dir, metadata }, { isVoter }) {
      const path = join(dir, METADATA_FOLDER, 'quorum-state')
      const isDamaged = metadata?.isQuorumStateDamaged === true && metadata.damagedSnapshot === null
      return when(isDamaged, path, isVoter === false ? [aside(path)] : null)
    },
  },
  metadataSnapshot: {
    reaction: 'exits',
    is: 'is damaged',
    phrase: /CorruptRecordException/,
    remedy: `Move ${METADATA_FOLDER} out; the broker fetches it from the controllers again.`,
    byHand: `On a broker without the controller role, whose controllers have its cluster id, move ${METADATA_FOLDER} out. On a controller it may be the only copy of the metadata.`,
    find({ path, metadata, meta }, { isVoter, clusterId, partitions }) {
      // With the metadata of another cluster, every log becomes a stray.
      const isSafe = isVoter === false && partitions !== null && meta?.clusterId === clusterId
      const snapshot = metadata?.damagedSnapshot ?? ''
      return when(snapshot !== '', snapshot, isSafe ? [aside(join(path, METADATA_FOLDER))] : null)
    },
  },
  otherStray: {
    reaction: 'starts',
    is: 'holds records that Kafka has set aside, and does not serve',
    byHand:
      "If they are not of a deleted topic or a moved replica, move the new empty folder out, rename the stray back, and see that its partition.metadata has the topic's id.",
    find: eachLog((log, scene) => {
      if (log.role !== 'stray' || endOf(log) === 0 || !mayBeAssigned(log, scene)) return false
      const isReplaced = scene.current.get(partitionName(log))?.some(holdsRecords) === true
      return !isReplaced && (scene.partitions === null || hasOtherId(log, scene))
    }),
  },
  setAside: {
    reaction: 'starts',
    is: 'is no replica of this broker, and is renamed to a stray',
    find: eachLog((log, scene) => {
      const isOfOtherTopic = hasOtherId(log, scene) && !isCountedOn(log, scene)
      return log.role === 'current' && (!mayBeAssigned(log, scene) || isSuperseded(log, scene) || isOfOtherTopic)
    }),
  },
  noEpochs: {
    reaction: 'starts',
    is: 'is empty, so the log has lost its leader epochs',
    find: eachLog((log) => log.epochsFile === 'empty' && holdsRecords(log), EPOCH_CHECKPOINT),
  },
} as const satisfies Record<string, StartCheck>

export type FaultCode = keyof typeof START_CHECKS

function when(isFound: boolean, path: string, changes: Hit['changes']): Hit[] {
  return isFound ? [{ path, changes }] : []
}

function inMeta({ path }: DirFacts, isFound: boolean, changes: Hit['changes']): Hit[] {
  return when(isFound, join(path, META_PROPERTIES), changes)
}

type OfLog<Result> = (log: LogFacts, scene: Scene, dir: DirFacts) => Result

/** @param file the one in the log's folder that has the fault */
function eachLog(isFound: OfLog<boolean>, file = '', changesOf?: OfLog<Hit['changes']>): StartCheck['find'] {
  return (dir, scene) =>
    dir.logs
      .filter((log) => isFound(log, scene, dir))
      .map((log) => ({ path: join(log.path, file), changes: changesOf?.(log, scene, dir) ?? null }))
}

function eachTopicId(isWrong: OfLog<boolean>): StartCheck['find'] {
  const isFound: OfLog<boolean> = (log, scene, dir) =>
    holdsRecords(log) && isWrong(log, scene, dir) && !isSuperseded(log, scene)
  return eachLog(isFound, TOPIC_ID_FILE, (log, scene) => writeTopicId(log, scene))
}

function costOfNewId(_: DirFacts, scene: Scene): string | null {
  const cost =
    'Kafka assigns a new directory id, and its partitions may stay without a leader until you restart the broker again.'
  return unclaimedId(scene) === null ? cost : null
}

function writeMeta({ path: dir, names }: DirFacts, scene: Scene, directoryId: string | null): Change[] {
  const path = join(dir, META_PROPERTIES)
  const lines = [`cluster.id=${clusterOf(scene)}`, `node.id=${scene.broker}`, 'version=1']
  const text = `${[...lines, ...(directoryId === null ? [] : [`directory.id=${directoryId}`])].join('\n')}\n`
  return [...(names.includes(META_PROPERTIES) ? [aside(path)] : []), { kind: 'write', path, text, owner: scene.owner }]
}

function checkpointHits({ damagedCheckpoints }: DirFacts, isOfLogStart: boolean): Hit[] {
  return damagedCheckpoints
    .filter(({ name }) => name.startsWith('log-start') === isOfLogStart)
    .map(({ path }) => ({ path, changes: [aside(path)] }))
}

function writeEpochs({ path: folder, offsets }: LogFacts, { owner }: Scene): Change[] | null {
  if (offsets === null) return null
  const path = join(folder, EPOCH_CHECKPOINT)
  return [aside(path), { kind: 'write', path, text: epochsText(offsets.epochs), owner }]
}

/** Without the cluster, the other logs of the topic give its id, if they agree. `folder`: where the log will be. */
function writeTopicId(log: LogFacts, scene: Scene, folder = log.path): Change[] | null {
  const topicId = scene.knownIds.get(log.topic) ?? (scene.partitions === null ? scene.agreedIds.get(log.topic) : null)
  if (topicId == null) return null
  const path = join(folder, TOPIC_ID_FILE)
  const write: Change = { kind: 'write', path, text: topicIdText(topicId), owner: scene.owner }
  return log.idText === null ? [write] : [aside(path), write]
}

/** None of them removes the only copy of a record. */
function waysToMakeRoom({ logs, space }: DirFacts, { dirs, spare }: Scene): string {
  const bytesOf = (some: readonly LogFacts[]): string =>
    bytesText(some.reduce((sum, { offsets }) => sum + (offsets?.sizeBytes ?? 0), 0))
  const deleted = logs.filter(({ role }) => role === 'delete')
  const copies = logs.filter((log) => log.role === 'current' && spare.has(partitionName(log)))
  const roomy = dirs.find((other) => other.space.freeBytes > Math.max(space.freeBytes, 10 * LEAST_FREE.bytes))
  const ways = [
    "grow the volume, or remove files that are not Kafka's",
    deleted.length > 0 &&
      `move the -delete folders, such as ${basename(deleted[0]?.path ?? '')}, to another disk (${bytesOf(deleted)})`,
    roomy !== undefined && `move whole partition folders to ${roomy.path} (${bytesText(roomy.space.freeBytes)} free)`,
    copies.length > 0 &&
      `move ${someNames(copies)} to another disk (${bytesOf(copies)}): a running leader holds all of it, and it is copied back, so lower its retention first`,
  ]
  return `Make room: ${ways.filter(Boolean).join('; or ')}. Delete no segment: it may be the only copy.`
}

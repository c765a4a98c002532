import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Reaction } from '../../incident/start-faults.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { CHECK_AFTER_RENAME, parseFolder } from '../log-dir/folder-names.js'
import { TOPIC_ID_FILE, topicIdText } from '../log-dir/log-copies.js'
import {
  aside,
  eachLog,
  everywhere,
  ifRecordsMayMove,
  ofEachLog,
  provenIf,
  type Remedy,
  rewrite,
  type StartCheck,
  saveAdvice,
  when,
} from './check.js'
import {
  endOf,
  hasOtherId,
  hasPresentId,
  hasWholeId,
  holdsRecords,
  isCountedOn,
  isEmpty,
  isLedElsewhere,
  isSaved,
  isTiered,
  mayBeAssigned,
  mayRevealDeleted,
  namesakesOf,
  type Scene,
  stateOf,
} from './scene.js'
import type { DirFacts, LogFacts } from './start-facts.js'

const WRITE_TOPIC_ID = `Write the topic's id into it, as "version: 0" and "topic_id: ID". In ZooKeeper mode, only move it out.`
const FIND_TOPIC_ID = `Write the id that kafka-topics --describe shows into the file, as "version: 0" and "topic_id: ID". With connection options, inspect looks it up.`
const OLD_TOPIC = 'If the topic was deleted and created again, this is a log of the old one, and its records return.'
const RENAME_BACK = `Move the empty log of that partition out, if there is one, and rename this folder back. ${CHECK_AFTER_RENAME}`

/** Which folder Kafka takes for a replica, and what becomes of the others. */
export const FOLDER_CHECKS = {
  twin: {
    reactions: everywhere('exits'),
    is: 'is also in another log directory',
    remedy: 'Move it out: it is empty, or of a deleted topic, or the other folder has the same records.',
    byHand: 'Save both with salvage take --log-dir, and move the one with the older epoch or the shorter log out.',
    find: ofEachLog((log, scene, dir) => {
      const [kept, ...others] = loadedOf(log, scene).toSorted((a, b) => keepingOrder(a, b, scene))
      if (kept === undefined || !others.includes(log)) return []
      const isSame = log.topicId === kept.topicId && isDeepStrictEqual(historyOf(log), historyOf(kept)) && isSound(kept)
      const isOld = hasOtherId(log, scene) && hasPresentId(kept, scene)
      const remedy = { changes: [aside(log.path)] }
      const safe = isEmpty(log) && !hasPresentId(log, scene) === !hasPresentId(kept, scene) ? remedy : null
      // Kafka notices a twin only once it has loaded both folders.
      const reaction = isSound(kept) && (isSound(log) || isEmpty(log)) ? undefined : 'unknown'
      return when(true, log.path, safe ?? (isSame || isOld ? ifRecordsMayMove(dir, remedy) : null), reaction)
    }),
  },
  damagedTopicId: {
    reactions: everywhere('exits'),
    is: 'is damaged',
    remedy: WRITE_TOPIC_ID,
    risk: OLD_TOPIC,
    byHand: `${FIND_TOPIC_ID} If the topic was deleted, or the folder has a suffix, move the whole folder out.`,
    find: ofEachLog((log, scene) => {
      if (log.idText === null || hasWholeId(log, scene)) return []
      const remedy = log.role === 'current' ? writeTopicId(log, scene) : null
      return when(true, join(log.path, TOPIC_ID_FILE), remedy, reactionToId(log.idText))
    }),
  },
  noTopicId: {
    // In ZooKeeper mode, the controller gives such a log its topic id.
    reactions: { kraft: 'empty', earlyKraft: 'unknown', zookeeper: null },
    is: 'is missing',
    remedy: WRITE_TOPIC_ID,
    risk: OLD_TOPIC,
    byHand: FIND_TOPIC_ID,
    find: eachLog(
      (log, scene) =>
        holdsRecords(log) && log.idText === null && mayBeAssigned(log, scene) && !isSuperseded(log, scene),
      TOPIC_ID_FILE,
      writeTopicId,
    ),
  },
  otherTopicId: {
    reactions: { kraft: 'empty', earlyKraft: 'destroys', zookeeper: 'unknown' },
    is: 'has another topic id, though the cluster counts on this replica',
    remedy: WRITE_TOPIC_ID,
    risk: OLD_TOPIC,
    byHand: 'If the topic was deleted and created again, move the folder out.',
    find: eachLog(isMisnamed, TOPIC_ID_FILE, (log, scene) => provenIf(false, writeTopicId(log, scene)?.changes ?? [])),
  },
  stray: {
    reactions: everywhere('empty'),
    is: 'holds the records of a replica that Kafka has set aside',
    remedy: RENAME_BACK,
    risk: OLD_TOPIC,
    find: eachLog(
      (log, scene) => log.role === 'stray' && isOnlyCopy(log, scene) && isCountedOn(log, scene),
      '',
      renameBack,
    ),
  },
  onlyCopy: {
    reactions: everywhere('destroys'),
    is: 'is the only folder with records of its partition, and has a suffix that lets Kafka delete it',
    remedy: RENAME_BACK,
    risk: 'A -future folder may be an unfinished move, which lacks the newest records. A -delete folder may have been deleted on purpose.',
    find: eachLog(
      (log, scene) =>
        (log.role === 'future' || log.role === 'delete') &&
        isOnlyCopy(log, scene) &&
        (log.role === 'future' ? !isLedElsewhere(log, scene) : isCountedOn(log, scene)),
      '',
      renameBack,
    ),
  },
  oddFuture: {
    reactions: everywhere('unknown'),
    is: 'is a move between directories that Kafka cannot have left like this',
    byHand: "If the partition's own folder has all of its records, move this one out of the log directory.",
    find: eachLog((log, scene, dir) => {
      if (log.role !== 'future' || isOnlyCopy(log, scene)) return false
      const isAlike = (other: LogFacts): boolean => other !== log && partitionName(other) === partitionName(log)
      const futures = scene.dirs.flatMap(({ logs }) =>
        logs.filter((other) => other.role === 'future' && isAlike(other)),
      )
      const isBeside = dir.logs.some((other) => other.role === 'current' && isAlike(other))
      return isBeside || futures.length > 0 || (log.idText === null && scene.line !== 'zookeeper')
    }),
  },
  unknownLog: {
    reactions: { kraft: null, earlyKraft: 'destroys', zookeeper: null },
    is: 'has a topic id that the cluster does not know, and this version of Kafka deletes such a log',
    byHand: (_, scene) =>
      `If its topic was deleted, go on without this step. Otherwise move the folder out, or save its records with ${saveAdvice(scene)}.`,
    find: eachLog((log, scene) => isOfNoTopic(log, scene) && !isMisnamed(log, scene) && !isSaved(log, scene)),
  },
  missingLog: {
    reactions: everywhere('starts'),
    is: 'is listed in a checkpoint, and has no folder in these directories',
    byHand:
      'If it was moved or renamed, put it back. Otherwise the replica starts empty, and as a leader of a tiered topic it deletes the remote segments.',
    find: (dir, scene) =>
      dir.missingLogs.flatMap((name) => {
        const state = scene.partitions.get(name)
        if (!scene.missingLogs.includes(name) || state?.replicas.includes(scene.broker) !== true) return []
        const mayLead = (state.leader ?? scene.broker) === scene.broker
        const isRenamed = scene.dirs.some(({ logs, isScanned }) =>
          logs.some(
            (log) => log.topicId === state.topicId && endOf(log) > 0 && !(isScanned && mayBeAssigned(log, scene)),
          ),
        )
        const reaction = isTiered(state, scene) === true || isRenamed ? 'destroys' : undefined
        return when(true, join(dir.path, name), null, mayLead ? reaction : undefined)
      }),
  },
  inPlaceOfLog: {
    reactions: everywhere('unknown'),
    is: 'has the name of a partition, and is no folder',
    byHand: 'Move it out of the log directory.',
    find: ({ entries, isScanned }, scene) =>
      entries
        .filter(
          ({ name, info }) => isScanned && info.kind !== 'directory' && parseFolder(name) && scene.partitions.has(name),
        )
        .map(({ path }) => ({ path, remedy: null })),
  },
  otherStray: {
    reactions: everywhere('starts'),
    is: 'holds records that Kafka has set aside, and does not serve',
    byHand: `If they are not of a deleted topic or a moved replica, move the new empty folder out, rename the stray back, and see that its partition.metadata has the topic's id. ${CHECK_AFTER_RENAME}`,
    find: eachLog((log, scene) => {
      if (log.role !== 'stray' || endOf(log) === 0 || !mayBeAssigned(log, scene)) return false
      const isReplaced = namesakesOf(log, scene).some(holdsRecords)
      return !isReplaced && (stateOf(log, scene) === undefined || hasOtherId(log, scene))
    }),
  },
  setAside: {
    reactions: everywhere('starts'),
    is: 'does not count as a replica of this broker, and Kafka does not serve it',
    find: (dir, scene) =>
      dir.logs
        .filter((log) => log.role === 'current' && (!dir.isScanned || isRightlySetAside(log, scene)))
        .map(({ path }) => ({ path, remedy: null })),
  },
} as const satisfies Record<string, StartCheck>

/** Whether Kafka leaves a current log unserved, and no other check has a reason to object. */
function isRightlySetAside(log: LogFacts, scene: Scene): boolean {
  if (!mayBeAssigned(log, scene)) return true
  if (hasOtherId(log, scene)) return !isMisnamed(log, scene)
  return scene.line === 'kraft' && log.idText === null && (!holdsRecords(log) || isSuperseded(log, scene))
}

/** The current logs of that name which Kafka does not set aside before it looks for twins. */
function loadedOf(log: LogFacts, scene: Scene): readonly LogFacts[] {
  const named = namesakesOf(log, scene)
  if (scene.line !== 'kraft') return named
  return named.filter((one) => one.idText !== null && !hasOtherId(one, scene) && mayBeAssigned(one, scene))
}

/** Whether another folder of that name is the replica: it has the present topic id, and records unless this one has none. */
function isSuperseded(log: LogFacts, scene: Scene): boolean {
  const isReplica = (other: LogFacts): boolean =>
    hasWholeId(other, scene) &&
    !hasOtherId(other, scene) &&
    (holdsRecords(other) || !holdsRecords(log) || hasOtherId(log, scene))
  return namesakesOf(log, scene).some((other) => other !== log && isReplica(other))
}

/** Whether a log has the id of another topic, and the broker has no other folder for a replica that was in sync. */
function isMisnamed(log: LogFacts, scene: Scene): boolean {
  return holdsRecords(log) && hasOtherId(log, scene) && isCountedOn(log, scene) && !isSuperseded(log, scene)
}

function isOfNoTopic(log: LogFacts, scene: Scene): boolean {
  if (!holdsRecords(log) || !hasWholeId(log, scene) || !scene.hasAllPartitions) return false
  return !scene.topicIds.has(log.topicId) && namesakesOf(log, scene).length === 1
}

/** Whether a folder with a suffix is the longest of the present topic, while no current log has a record. */
function isOnlyCopy(log: LogFacts, scene: Scene): boolean {
  const isCandidate = (one: LogFacts): boolean =>
    one.role !== 'current' && partitionName(one) === partitionName(log) && endOf(one) > 0 && !hasOtherId(one, scene)
  if (!isCandidate(log) || !mayBeAssigned(log, scene) || !namesakesOf(log, scene).every(isEmpty)) return false
  return scene.dirs.flatMap(({ logs }) => logs.filter(isCandidate)).sort((a, b) => endOf(b) - endOf(a))[0] === log
}

/** Only Kafka's own stray with the present topic id is proven to be the replica. A later look writes a missing id. */
function renameBack(log: LogFacts, scene: Scene, dir: DirFacts): Remedy {
  const back = { kind: 'rename', path: log.path, to: join(dir.path, partitionName(log)) } as const
  const changes = [...namesakesOf(log, scene).map(({ path }) => aside(path)), back]
  const remedy = provenIf(log.role === 'stray' && hasPresentId(log, scene), changes)
  return remedy.accept === undefined && mayRevealDeleted(log, scene) ? { changes, accept: 'deletedRecords' } : remedy
}

/**
 * A broker that was in sync has had a log of the present topic. So if this is its only folder of that name, in all of
 * its directories, and has no epoch that the partition has not reached, it is that log. Otherwise it may be left from a
 * topic that was deleted while its directory was offline. Without a cluster, other logs of the topic suggest the id.
 */
function writeTopicId(log: LogFacts, scene: Scene): Remedy | null {
  const state = stateOf(log, scene)
  const siblings = scene.hasAllPartitions
    ? []
    : [...scene.current.values()].flat().filter(({ topic }) => topic === log.topic)
  const [agreed, other] = new Set(siblings.filter((one) => hasWholeId(one, scene)).map(({ topicId }) => topicId))
  const topicId = state?.topicId ?? (other === undefined ? agreed : null)
  if (topicId == null || isSuperseded(log, scene)) return null
  const isAllRead = scene.layout === null || scene.dirs.length >= scene.layout.logDirs.length
  const isOnly = isAllRead && namesakesOf(log, scene).length === 1
  const fitsEpochs = (log.offsets?.latestEpoch ?? 0) <= (state?.leaderEpoch ?? -1)
  const path = join(log.path, TOPIC_ID_FILE)
  // In ZooKeeper mode, Kafka writes the present id into a missing file by itself.
  const changes =
    scene.line === 'zookeeper' ? [aside(path)] : rewrite(path, topicIdText(topicId), log.idText !== null, scene)
  return provenIf(isEmpty(log) || (isCountedOn(log, scene) && isOnly && fitsEpochs), changes)
}

/** @param text undefined: the file cannot be read */
function reactionToId(text: string | undefined): Reaction {
  if (text === '' || /^version: 0\ntopic_id: [\w-]{1,20}$/.test(text ?? '')) return 'exits'
  return text?.replaceAll('\0', '') === '' ? 'offline' : 'unknown'
}

/** The twin that stays has the present topic id, the most records, and its entries in the checkpoints of its directory. */
function keepingOrder(a: LogFacts, b: LogFacts, scene: Scene): number {
  const isListed = ({ offsets }: LogFacts): number => Number(offsets?.highWatermark != null)
  const startOf = ({ offsets }: LogFacts): number => offsets?.logStartOffset ?? 0
  const byId = Number(hasOtherId(a, scene)) - Number(hasOtherId(b, scene))
  return byId || endOf(b) - endOf(a) || startOf(b) - startOf(a) || isListed(b) - isListed(a)
}

function historyOf({ offsets }: LogFacts): unknown {
  return [offsets?.firstSegmentOffset, offsets?.logEndOffset, offsets?.sizeBytes, offsets?.epochs.at(-1)?.epoch]
}

function isSound({ damage, flaws, epochsFile, oddFiles, idText, topicId }: LogFacts): boolean {
  const areFilesSound = epochsFile !== 'refused' && oddFiles.length === 0 && (idText === null || topicId !== null)
  return damage.length === 0 && flaws === undefined && areFilesSound
}

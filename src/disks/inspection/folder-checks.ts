import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { KafkaReaction } from '../../incident/state/start-faults.js'
import { partitionName, someNames } from '../../kafka/cluster/snapshot.js'
import { count } from '../../lib/text/wording.js'
import { CHECK_AFTER_RENAME, parseFolder } from '../log-dir/folder-names.js'
import { partitionMetadataText, TOPIC_ID_FILE } from '../log-dir/log-copies.js'
import {
  type BrokerFacts,
  currentLogsOfPartition,
  endOffsetOfLog,
  hasCurrentTopicId,
  hasOtherTopicId,
  hasParsableTopicId,
  hasUnreadDir,
  isCurrentLogWithRecords,
  isEmptyOnDisk,
  isLedByOtherBroker,
  isOfDeletedTopic,
  isSavedToLogEnd,
  isTiered,
  mayBeAssignedToBroker,
  mayRevealDeletedRecords,
  partitionStateOfLog,
  wasInSyncOrOnlyReplica,
} from './broker-facts.js'
import {
  faultIf,
  faultInEachLogWhere,
  findFaultsInEachLog,
  moveAsideChange,
  type Remedy,
  remedyAutomaticIfProven,
  replaceFileChanges,
  type StartCheck,
  salvageCommandText,
  sameReactionInAllKafkaVariants,
} from './check.js'
import type { LogDirFacts, LogFacts } from './start-facts.js'

const WRITE_TOPIC_ID = `Write the topic's id into it, as "version: 0" and "topic_id: ID". In ZooKeeper mode, only move it out.`
const FIND_TOPIC_ID = `Write the id that kafka-topics --describe shows into the file, as "version: 0" and "topic_id: ID". With connection options, inspect looks it up.`
const OLD_TOPIC = 'If the topic was deleted and created again, this is a log of the old one, and its records return.'
const RENAME_BACK = `Move the empty log of that partition out, if there is one, and rename this folder back. ${CHECK_AFTER_RENAME}`

/** These checks find which folder Kafka uses for a replica, and what Kafka does with the partition's other folders. */
export const REPLICA_FOLDER_CHECKS = {
  twin: {
    reactions: sameReactionInAllKafkaVariants('exits'),
    is: 'is also in another log directory',
    remedy: 'Move it out: it is empty, or of a deleted topic, or the other folder has all of its records.',
    byHand: twinAdvice,
    find: findFaultsInEachLog((log, facts) => {
      // Kafka exits if two log directories hold the same partition. The extra folder is moved out only if it is empty,
      // belongs to a deleted topic, or has the same topic id as the folder that is kept, and no other records.
      const [kept, ...others] = twinsBestFirst(log, facts)
      if (kept === undefined || !others.includes(log)) return []
      const isCovered =
        isDeepStrictEqual(fingerprintOf(log), fingerprintOf(kept)) ||
        (isLedByOtherBroker(log, facts) && isContinuedBy(log, kept))
      const isSame = log.topicId === kept.topicId && isCovered && isSound(kept)
      const isOld = hasOtherTopicId(log, facts) && hasCurrentTopicId(kept, facts)
      const remedy = { changes: [moveAsideChange(log.path)] }
      const isEmpty = isEmptyOnDisk(log) && !hasCurrentTopicId(log, facts) === !hasCurrentTopicId(kept, facts)
      // Kafka notices a duplicate only after it has loaded both folders, so damage in either may stop it earlier.
      const reaction = isSound(kept) && (isSound(log) || isEmptyOnDisk(log)) ? undefined : 'unknown'
      return faultIf(true, log.path, isEmpty || isSame || isOld ? remedy : null, reaction)
    }),
  },
  damagedTopicId: {
    reactions: sameReactionInAllKafkaVariants('exits'),
    is: 'is damaged',
    remedy: WRITE_TOPIC_ID,
    risk: OLD_TOPIC,
    byHand: `${FIND_TOPIC_ID} If the topic was deleted, or the folder has a suffix, move the whole folder out, and keep it.`,
    find: findFaultsInEachLog((log, facts) => {
      if (log.idText === null || hasParsableTopicId(log, facts)) return []
      const remedy = log.role === 'current' ? topicIdRemedy(log, facts) : null
      return faultIf(true, join(log.path, TOPIC_ID_FILE), remedy, reactionToId(log.idText))
    }),
  },
  noTopicId: {
    // In ZooKeeper mode, the controller gives such a log its topic id.
    reactions: { kraft: 'empty', earlyKraft: 'unknown', zookeeper: null },
    is: 'is missing',
    remedy: WRITE_TOPIC_ID,
    risk: OLD_TOPIC,
    byHand: FIND_TOPIC_ID,
    find: faultInEachLogWhere(
      (log, facts) =>
        isCurrentLogWithRecords(log) &&
        log.idText === null &&
        mayBeAssignedToBroker(log, facts) &&
        !isSuperseded(log, facts),
      TOPIC_ID_FILE,
      topicIdRemedy,
    ),
  },
  otherTopicId: {
    reactions: { kraft: 'empty', earlyKraft: 'destroys', zookeeper: 'unknown' },
    is: 'has another topic id, though the cluster counts on this replica',
    remedy: WRITE_TOPIC_ID,
    risk: OLD_TOPIC,
    byHand: 'If the topic was deleted and created again, move the folder out, and keep it.',
    find: faultInEachLogWhere(hasWrongTopicId, TOPIC_ID_FILE, (log, facts) =>
      remedyAutomaticIfProven(false, topicIdRemedy(log, facts)?.changes ?? []),
    ),
  },
  stray: {
    reactions: sameReactionInAllKafkaVariants('empty'),
    is: 'holds the records of a replica that Kafka has set aside',
    remedy: RENAME_BACK,
    risk: OLD_TOPIC,
    find: faultInEachLogWhere(
      (log, facts) => log.role === 'stray' && isOnlyCopy(log, facts) && mayBeNeededToLead(log, facts),
      '',
      renameBack,
    ),
  },
  onlyCopy: {
    reactions: sameReactionInAllKafkaVariants('destroys'),
    is: 'is the only folder with records of its partition, and has a suffix that lets Kafka delete it',
    remedy: RENAME_BACK,
    risk: 'A -future folder may be an unfinished move, which lacks the newest records. A -delete folder may have been deleted on purpose.',
    find: faultInEachLogWhere(
      (log, facts) =>
        (log.role === 'future' || log.role === 'delete') &&
        isOnlyCopy(log, facts) &&
        (log.role === 'future' ? !isLedByOtherBroker(log, facts) : wasInSyncOrOnlyReplica(log, facts)),
      '',
      renameBack,
    ),
  },
  oddFuture: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'is a move between directories that Kafka cannot have left like this',
    byHand:
      "If the partition's own folder has all of its records, move this one out of the log directory, and keep it.",
    find: faultInEachLogWhere((log, facts, dir) => {
      if (log.role !== 'future' || isOnlyCopy(log, facts)) return false
      const isAlike = (other: LogFacts): boolean => other !== log && partitionName(other) === partitionName(log)
      const futures = facts.dirs.flatMap(({ logs }) =>
        logs.filter((other) => other.role === 'future' && isAlike(other)),
      )
      const isBeside = dir.logs.some((other) => other.role === 'current' && isAlike(other))
      return isBeside || futures.length > 0 || (log.idText === null && facts.kafkaKind !== 'zookeeper')
    }),
  },
  unknownLog: {
    reactions: { kraft: null, earlyKraft: 'destroys', zookeeper: null },
    is: 'has a topic id that the cluster does not know, and this version of Kafka deletes such a log',
    byHand: (_, facts) =>
      `If its topic was deleted, go on without this step. Otherwise move the folder out and keep it, or save its records with ${salvageCommandText(facts)}.`,
    find: faultInEachLogWhere(
      (log, facts) =>
        hasUnknownTopicId(log, facts) &&
        !hasWrongTopicId(log, facts) &&
        !isSavedToLogEnd(log, facts) &&
        !isLeftover(log, facts),
    ),
  },
  missingLog: {
    reactions: sameReactionInAllKafkaVariants('starts'),
    is: 'is listed in a checkpoint, and has no folder in these directories',
    byHand:
      'If it was moved or renamed, put it back. Otherwise the replica starts empty, and as a leader of a tiered topic it deletes the remote segments.',
    find: (dir, facts) =>
      dir.missingLogs.flatMap((name) => {
        const state = facts.partitions.get(name)
        if (!facts.missingLogs.includes(name) || state?.replicas.includes(facts.broker) !== true) return []
        // Kafka recreates a missing log empty. That can destroy records if this broker may lead, and either the topic
        // is tiered or the log may be misplaced. It may be misplaced if a folder with records and the topic's id lies
        // in a metadata-only directory, or is named after a partition that is not assigned to this broker.
        const mayLead = (state.leader ?? facts.broker) === facts.broker
        const mayBeMisplaced = facts.dirs.some(({ logs, isScanned }) =>
          logs.some(
            (log) =>
              log.topicId === state.topicId &&
              endOffsetOfLog(log) > 0 &&
              !(isScanned && mayBeAssignedToBroker(log, facts)),
          ),
        )
        const reaction = isTiered(state, facts) === true || mayBeMisplaced ? 'destroys' : undefined
        return faultIf(true, join(dir.path, name), null, mayLead ? reaction : undefined)
      }),
  },
  inPlaceOfLog: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'has the name of a partition, and is no folder',
    byHand: 'Move it out of the log directory, and keep it.',
    find: ({ entries, isScanned }, facts) =>
      entries
        .filter(
          ({ name, info }) => isScanned && info.kind !== 'directory' && parseFolder(name) && facts.partitions.has(name),
        )
        .map(({ path }) => ({ path, remedy: null })),
  },
  otherStray: {
    reactions: sameReactionInAllKafkaVariants('starts'),
    is: 'holds records that Kafka has set aside, and does not serve',
    byHand: `If they are not of a deleted topic or a moved replica, move the new empty folder out, rename the stray back, and see that its partition.metadata has the topic's id. ${CHECK_AFTER_RENAME}`,
    find: faultInEachLogWhere((log, facts) => {
      if (log.role !== 'stray' || endOffsetOfLog(log) === 0 || !mayBeAssignedToBroker(log, facts)) return false
      const isReplaced = currentLogsOfPartition(log, facts).some(isCurrentLogWithRecords)
      return !isReplaced && (partitionStateOfLog(log, facts) === undefined || hasOtherTopicId(log, facts))
    }),
  },
  deletedTopic: {
    reactions: sameReactionInAllKafkaVariants('starts'),
    is: 'is left over from a deleted topic, and Kafka sets it aside or deletes it',
    find: faultInEachLogWhere(isLeftover),
  },
  setAside: {
    reactions: sameReactionInAllKafkaVariants('starts'),
    is: 'does not count as a replica of this broker, and Kafka does not serve it',
    find: (dir, facts) =>
      dir.logs
        .filter(
          (log) =>
            log.role === 'current' && (!dir.isScanned || (isRightlySetAside(log, facts) && !isLeftover(log, facts))),
        )
        .map(({ path }) => ({ path, remedy: null })),
  },
} as const satisfies Record<string, StartCheck>

/** Whether Kafka is right not to serve this log, and the metadata log proves that its topic was deleted. */
function isLeftover(log: LogFacts, facts: BrokerFacts): boolean {
  return log.role === 'current' && isOfDeletedTopic(log, facts) && isRightlySetAside(log, facts)
}

/** Whether Kafka is right not to serve this log, for example because it is no longer assigned to this broker. */
function isRightlySetAside(log: LogFacts, facts: BrokerFacts): boolean {
  if (!mayBeAssignedToBroker(log, facts)) return true
  if (hasOtherTopicId(log, facts)) return !hasWrongTopicId(log, facts)
  return (
    facts.kafkaKind === 'kraft' && log.idText === null && (!isCurrentLogWithRecords(log) || isSuperseded(log, facts))
  )
}

/**
 * Lists the partition's logs that Kafka checks for duplicates. From 3.7 on, KRaft skips the logs that it renames to
 * strays: those without partition.metadata, with another topic's id, or not assigned to this broker.
 */
function logsCheckedForDuplicates(log: LogFacts, facts: BrokerFacts): readonly LogFacts[] {
  const named = currentLogsOfPartition(log, facts)
  if (facts.kafkaKind !== 'kraft') return named
  return named.filter((one) => one.idText !== null && !hasOtherTopicId(one, facts) && mayBeAssignedToBroker(one, facts))
}

/**
 * Whether another folder of the partition is the real replica. That folder needs a valid topic id that is not known to
 * differ from the current one. It also needs records, unless this log has none or belongs to another topic.
 */
function isSuperseded(log: LogFacts, facts: BrokerFacts): boolean {
  const isReplica = (other: LogFacts): boolean =>
    hasParsableTopicId(other, facts) &&
    !hasOtherTopicId(other, facts) &&
    (isCurrentLogWithRecords(other) || !isCurrentLogWithRecords(log) || hasOtherTopicId(log, facts))
  return currentLogsOfPartition(log, facts).some((other) => other !== log && isReplica(other))
}

/**
 * Whether a log with records has another topic's id, although the broker was in sync or is the only replica. The
 * partition may have other folders, as long as none of them can be the real replica (`isSuperseded`).
 */
function hasWrongTopicId(log: LogFacts, facts: BrokerFacts): boolean {
  return (
    isCurrentLogWithRecords(log) &&
    hasOtherTopicId(log, facts) &&
    wasInSyncOrOnlyReplica(log, facts) &&
    !isSuperseded(log, facts)
  )
}

function hasUnknownTopicId(log: LogFacts, facts: BrokerFacts): boolean {
  if (!isCurrentLogWithRecords(log) || !hasParsableTopicId(log, facts) || !facts.hasAllPartitions) return false
  return !facts.topicIds.has(log.topicId) && currentLogsOfPartition(log, facts).length === 1
}

/**
 * Whether this -stray, -future or -delete folder is the broker's best remaining copy of a partition that may be
 * assigned to it. Every folder of the partition without a suffix must be empty. This folder must have records, and the
 * highest log end among the suffixed folders. Suffixed folders with another topic's id do not count.
 */
function isOnlyCopy(log: LogFacts, facts: BrokerFacts): boolean {
  const isCandidate = (one: LogFacts): boolean =>
    one.role !== 'current' &&
    partitionName(one) === partitionName(log) &&
    endOffsetOfLog(one) > 0 &&
    !hasOtherTopicId(one, facts)
  if (
    !isCandidate(log) ||
    !mayBeAssignedToBroker(log, facts) ||
    !currentLogsOfPartition(log, facts).every(isEmptyOnDisk)
  )
    return false
  return (
    facts.dirs
      .flatMap(({ logs }) => logs.filter(isCandidate))
      .sort((a, b) => endOffsetOfLog(b) - endOffsetOfLog(a))[0] === log
  )
}

/**
 * Whether a -stray folder may be the best log of its partition. That is so if the broker was in sync or is the only
 * replica. In an offline partition, a replica that has left the ISR can have the best log too. Example: two brokers die
 * one after the other, and the last leader loses its unflushed tail.
 */
function mayBeNeededToLead(log: LogFacts, facts: BrokerFacts): boolean {
  const isOffline = partitionStateOfLog(log, facts)?.leader === null
  return wasInSyncOrOnlyReplica(log, facts) || (isOffline && hasCurrentTopicId(log, facts))
}

/**
 * Builds the remedy that renames a folder back to its partition's name. It is automatic only for a -stray folder with
 * the current topic id, in which no deleted records can reappear. It does not write partition.metadata: if that file is
 * missing, the next inspection reports it.
 */
function renameBack(log: LogFacts, facts: BrokerFacts, dir: LogDirFacts): Remedy {
  const back = { kind: 'rename', path: log.path, to: join(dir.path, partitionName(log)) } as const
  const changes = [...currentLogsOfPartition(log, facts).map(({ path }) => moveAsideChange(path)), back]
  const remedy = remedyAutomaticIfProven(log.role === 'stray' && hasCurrentTopicId(log, facts), changes)
  return remedy.accept === undefined && mayRevealDeletedRecords(log, facts)
    ? { changes, accept: 'deletedRecords' }
    : remedy
}

/**
 * Builds the remedy that writes the topic's id into partition.metadata. If the list of the cluster's partitions is
 * incomplete and lacks the id, the id is taken from the topic's other logs on this broker, provided that they agree.
 * Returns null if no id is found, or if another folder is the real replica.
 * The remedy is automatic if the log is empty, or is proven to belong to the current topic. The proof requires that the
 * broker was in sync or is the only replica, all directories were read, the partition has no other folder without a
 * suffix, and the log has no epoch above the partition's leader epoch. Otherwise the folder may be left from a topic
 * that was deleted while its directory was offline, so the operator has to accept that risk.
 */
function topicIdRemedy(log: LogFacts, facts: BrokerFacts): Remedy | null {
  const state = partitionStateOfLog(log, facts)
  const siblings = facts.hasAllPartitions
    ? []
    : [...facts.current.values()].flat().filter(({ topic }) => topic === log.topic)
  const [agreed, other] = new Set(
    siblings.filter((one) => hasParsableTopicId(one, facts)).map(({ topicId }) => topicId),
  )
  const topicId = state?.topicId ?? (other === undefined ? agreed : null)
  if (topicId == null || isSuperseded(log, facts)) return null
  const isOnly = !hasUnreadDir(facts) && currentLogsOfPartition(log, facts).length === 1
  const fitsEpochs = (log.offsets?.latestEpoch ?? 0) <= (state?.leaderEpoch ?? -1)
  const path = join(log.path, TOPIC_ID_FILE)
  // In ZooKeeper mode, Kafka writes the current id into a missing file by itself, so moving the file out is enough.
  const changes =
    facts.kafkaKind === 'zookeeper'
      ? [moveAsideChange(path)]
      : replaceFileChanges(path, partitionMetadataText(topicId), log.idText !== null, facts)
  return remedyAutomaticIfProven(
    isEmptyOnDisk(log) || (wasInSyncOrOnlyReplica(log, facts) && isOnly && fitsEpochs),
    changes,
  )
}

/** Kafka's reaction to a damaged partition.metadata. `text` is undefined if the file cannot be read. */
function reactionToId(text: string | undefined): KafkaReaction {
  // As measured on 4.4.0, Kafka exits on an empty or cut-off file, and takes the directory offline for a zeroed one.
  if (text === '' || /^version: 0\ntopic_id: [\w-]{1,20}$/.test(text ?? '')) return 'exits'
  return text?.replaceAll('\0', '') === '' ? 'offline' : 'unknown'
}

function twinsBestFirst(log: LogFacts, facts: BrokerFacts): LogFacts[] {
  return logsCheckedForDuplicates(log, facts).toSorted((a, b) => keepingOrder(a, b, facts))
}

/** Advises which of two duplicate folders to keep. Both are saved first, as each may have records of its own. */
function twinAdvice({ logs }: LogDirFacts, facts: BrokerFacts, paths: readonly string[]): string {
  const moved = logs.filter(({ path }) => paths.includes(path))
  const described = (log: LogFacts): string =>
    log.offsets === null ? log.path : `${log.path} (end offset ${count(endOffsetOfLog(log))})`
  const [first, ...more] = moved.flatMap((log) => {
    const [kept = log] = twinsBestFirst(log, facts)
    const why = hasBegunAgainAfter(log, kept) ? ', which began again at offset 0 and lacks the older records' : ''
    return `Keep ${described(kept)}, and move out ${described(log)}${why}.`
  })
  const names =
    more.length === 0 ? '' : ` Also move out these folders of the same directory: ${someNames(moved.slice(1))}.`
  return `First save the topic from each of the two directories, with "salvage take --log-dir DIR --topic TOPIC --output FOLDER". ${first}${names} After the start, replay the records that the topic lacks with salvage produce.`
}

/**
 * Whether Kafka created this log while the directory of `older` was missing. Its epochs are then the newer ones, and it
 * may have grown longer, but it has none of the older records. Example: `older` has offsets 0-99 of epoch 0, and this log
 * has 0-4 of epoch 2.
 */
function hasBegunAgainAfter({ offsets: own }: LogFacts, { offsets: older }: LogFacts): boolean {
  const [first, last] = [own?.epochs[0], older?.epochs.at(-1)]
  return first?.startOffset === 0 && last !== undefined && first.epoch > last.epoch && older?.sizeBytes !== 0
}

/**
 * Sorts duplicate logs so that the one to keep is first. A log with another topic's id goes last, and before it one
 * that began again. Among the rest, it prefers the higher log end, then the higher log start, and then a log with an
 * entry in the high watermark checkpoint.
 */
function keepingOrder(a: LogFacts, b: LogFacts, facts: BrokerFacts): number {
  const isListed = ({ offsets }: LogFacts): number => Number(offsets?.highWatermark != null)
  const startOf = ({ offsets }: LogFacts): number => offsets?.logStartOffset ?? 0
  const byId = Number(hasOtherTopicId(a, facts)) - Number(hasOtherTopicId(b, facts))
  const byOrigin = Number(hasBegunAgainAfter(a, b)) - Number(hasBegunAgainAfter(b, a))
  return (
    byId || byOrigin || endOffsetOfLog(b) - endOffsetOfLog(a) || startOf(b) - startOf(a) || isListed(b) - isListed(a)
  )
}

/**
 * Whether the second log contains the first: it covers all of its offsets, and has its last batch in the same leader
 * epoch. Example: a directory fails at the start of Kafka 3.9, which copies its replicas from their leaders into
 * another directory. The old folders remain.
 */
function isContinuedBy({ offsets: own, damage }: LogFacts, { offsets: longer }: LogFacts): boolean {
  if (own === null || longer === null || damage.length > 0) return false
  const [last, other] = [own, longer].map(({ epochs }) =>
    epochs.findLast(({ startOffset }) => startOffset < own.logEndOffset),
  )
  const isWithin = longer.logStartOffset <= own.logStartOffset && own.logEndOffset <= longer.logEndOffset
  return isWithin && last !== undefined && isDeepStrictEqual(last, other)
}

function fingerprintOf({ offsets }: LogFacts): unknown {
  return [offsets?.firstSegmentOffset, offsets?.logEndOffset, offsets?.sizeBytes, offsets?.epochs.at(-1)?.epoch]
}

function isSound({ damage, flaws, epochsFile, oddFiles, idText, topicId }: LogFacts): boolean {
  const areFilesSound = epochsFile !== 'refused' && oddFiles.length === 0 && (idText === null || topicId !== null)
  return damage.length === 0 && flaws === undefined && areFilesSound
}

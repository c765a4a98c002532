import { join } from 'node:path'
import type { KafkaReaction } from '../../incident/state/start-faults.js'
import { epochsText, isDamagedCheckpoint, LOG_START_CHECKPOINT } from '../log-dir/checkpoints.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import type { SegmentFlaw } from '../log-dir/segment-flaws.js'
import { type Change, isDraft } from '../remedy/changes.js'
import {
  type BrokerFacts,
  isCurrentLogWithRecords,
  isLedByOtherBroker,
  isOfDeletedTopic,
  isOnlyReplica,
  isSavedToLogEnd,
  isTiered,
  mayBeAssignedToBroker,
} from './broker-facts.js'
import {
  type FaultyPath,
  faultIf,
  faultInEachLogWhere,
  findFaultsInEachLog,
  MOVE_OUT_OF_LOG_DIR_TEXT,
  moveAsideChange,
  type Remedy,
  remedyAutomaticIfProven,
  replaceFileChanges,
  type StartCheck,
  salvageCommandText,
  sameReactionInAllKafkaVariants,
} from './check.js'
import type { LogDirFacts, LogFacts, UnexpectedLogFile } from './start-facts.js'

const MAY_BE_TIERED =
  'It is not known whether the topic is tiered. If it is, the epochs of its remote segments are lost, and the leader deletes those segments.'
const REBUILD_EPOCHS =
  'move it out with the recovery-point checkpoint and .kafka_cleanshutdown, and Kafka rebuilds it from the segments on this disk.'
const WRITE_EPOCHS = `Write it again from the leader epochs of the batches. By hand, unless the topic is tiered: ${REBUILD_EPOCHS}`
const FIX_EPOCH_CHECKPOINT_BY_HAND = `Copy the file from another replica that was in sync. Without one, ${REBUILD_EPOCHS}`
/** Kafka ignores up to this many bytes at the end of a segment, since they are too few for a batch header. */
const HEADER_BYTES = 17
/** Kafka parses the name of every file with one of these extensions as an offset. */
const PARSED_NAME = /\.(log|index|timeindex|txnindex|snapshot|cleaned|swap)$/

/** The checks of the files inside a log's folder: segments, indexes and the leader epoch checkpoint. */
export const SEGMENT_CHECKS = {
  remoteEpochs: {
    reactions: sameReactionInAllKafkaVariants('destroys'),
    is: 'is damaged or missing, and no other file has the leader epochs of the remote segments',
    byHand:
      'A leader deletes each remote segment whose epoch is not in that file. Copy the file from another replica that was in sync, or write it from the leader epoch index of the newest remote segment and the epochs that inspect shows.',
    find: faultInEachLogWhere(
      (log, facts) => lacksEpochs(log) && hasRemoteEpochs(log, facts) === true,
      EPOCH_CHECKPOINT,
    ),
  },
  tieredLog: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'is a damaged log of a tiered topic',
    endsOnceSecured: true,
    byHand:
      'If it leads with a shorter log, it can delete remote segments. Let another replica lead, or copy the remote segments first, and then go on without this step.',
    find: faultInEachLogWhere(
      (log, facts) =>
        log.role === 'current' &&
        log.damage.length > 0 &&
        isTiered(log, facts) === true &&
        !isLedByOtherBroker(log, facts),
    ),
  },
  epochCheckpoint: {
    reactions: sameReactionInAllKafkaVariants('offline'),
    is: 'is damaged',
    remedy: WRITE_EPOCHS,
    risk: MAY_BE_TIERED,
    byHand: FIX_EPOCH_CHECKPOINT_BY_HAND,
    find: findFaultsInEachLog((log, facts, dir) => {
      if ((log.epochsFile !== 'refused' && log.epochsFile !== 'odd') || !mayWriteEpochs(log, facts, dir)) return []
      const reaction = log.epochsFile === 'odd' ? 'unknown' : undefined
      return faultIf(true, join(log.path, EPOCH_CHECKPOINT), writeEpochs(log, facts), reaction)
    }),
  },
  noEpochs: {
    reactions: sameReactionInAllKafkaVariants('starts'),
    is: 'is missing or empty, so the log has lost its leader epochs',
    remedy: WRITE_EPOCHS,
    risk: MAY_BE_TIERED,
    find: faultInEachLogWhere(
      (log, facts, dir) =>
        (log.epochsFile === 'missing' || log.epochsFile === 'empty') &&
        lacksEpochs(log) &&
        !(recoversEverySegment(dir) && hasRemoteEpochs(log, facts) === false) &&
        log.offsets?.sizeBytes !== 0 &&
        mayBeAssignedToBroker(log, facts) &&
        mayWriteEpochs(log, facts, dir),
      EPOCH_CHECKPOINT,
      writeEpochs,
    ),
  },
  // A follower that has copied such batches asks the leader where their epoch ends. The leader knows no such epoch, so
  // the follower truncates them, fetches them again, and never joins the ISR.
  droppedEpoch: {
    reactions: sameReactionInAllKafkaVariants('starts'),
    is: 'lacks the leader epoch of the newest batches, so followers may never copy them',
    remedy: WRITE_EPOCHS,
    risk: "No checksum covers a batch's leader epoch, so the batch may be wrong instead of the file.",
    find: faultInEachLogWhere(
      (log, facts, dir) =>
        log.hasDroppedEpoch === true &&
        log.role === 'current' &&
        hasRemoteEpochs(log, facts) === false &&
        !isLedByOtherBroker(log, facts) &&
        mayBeAssignedToBroker(log, facts) &&
        mayWriteEpochs(log, facts, dir),
      EPOCH_CHECKPOINT,
      (log, facts) => {
        const remedy = writeEpochs(log, facts)
        return remedy && remedyAutomaticIfProven(false, remedy.changes)
      },
    ),
  },
  segmentEnd: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'ends with bytes that are no batch, although the broker stopped cleanly',
    remedy: 'Move its offset index out, and Kafka recovers this segment as after a crash.',
    find: eachFlaw((flaw, path) => {
      if (!endsAsAfterCrash(flaw) || flaw.recovery !== 'none') return []
      const exits = flaw.rest === 'zeros' && flaw.restBytes > HEADER_BYTES && flaw.unsoundIndexes.length === 0
      return faultIf(true, path, { changes: rebuildIndexes(path) }, exits ? 'exits' : undefined)
    }),
  },
  damagedIndex: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'does not fit its segment',
    remedy: "Move the segment's offset index out, and Kafka rebuilds all of its indexes.",
    find: eachFlaw((flaw, path, log) => {
      // Kafka never closes a -stray or -delete log, so the time indexes of such a log stay padded with zeros. The
      // padding matters only once the folder is renamed back, and the next inspection reports it then.
      const isLeftOpen = log.role === 'stray' || log.role === 'delete'
      const names = flaw.unsoundIndexes.filter((name) => !(isLeftOpen && isTimeIndex(name)))
      return names.flatMap((name, index) => {
        const remedy = { changes: index === 0 ? rebuildIndexes(path) : [] }
        return faultIf(flaw.rest === 'none', join(log.path, name), remedy, isTimeIndex(name) ? 'destroys' : undefined)
      })
    }),
  },
  damagedSegment: {
    reactions: sameReactionInAllKafkaVariants('destroys'),
    is: 'is damaged',
    endsOnceSecured: true,
    remedy: 'Move it out, and put a copy of its intact batches in its place.',
    risk: 'The bytes after those batches may have held records. The log then lacks them, and only the moved file has what is left.',
    byHand(dir, facts) {
      const logs = dir.logs.filter(({ flaws }) => flaws?.some((flaw) => reactionToDamage(flaw) !== null))
      return logs.length > 0 && logs.every((log) => isLedByOtherBroker(log, facts))
        ? "Another broker leads its partition. Move the partition's folder out of the log directory, and keep it. The broker then copies the leader's log."
        : `Kafka keeps at most the batches before the damage. Save the records with ${salvageCommandText(facts, logs)}, and then go on without this step.`
    },
    find: eachFlaw((flaw, path, log, facts) => {
      const reaction = reactionToDamage(flaw)
      if (reaction === null) return []
      const remedy = truncateAtDamage(flaw, path, log, facts)
      const isSecured =
        flaw.recovery !== 'none' &&
        (isLedByOtherBroker(log, facts) || isSavedToLogEnd(log, facts) || isOfDeletedTopic(log, facts))
      return faultIf(remedy !== null || !isSecured, path, remedy, reaction)
    }),
  },
  renamedSegment: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'may be a segment that has lost its name',
    remedy: 'Rename it back.',
    risk: 'Someone may have renamed it because it is damaged, or it may be another file.',
    find: findFaultsInEachLog(({ oddFiles }) =>
      oddFiles.flatMap((file) => {
        if (
          file.segment === null ||
          file !== oddFiles.find((one) => isRenamedSegment(one) && one.segment?.path === file.segment?.path)
        )
          return []
        // The file may be a replacement segment that an interrupted remedy left under its temporary name (`isDraft`).
        // Renaming such a file is safe, because a remedy moves the original out only after the replacement is complete.
        return faultIf(
          true,
          file.path,
          remedyAutomaticIfProven(isDraft(file.name), [{ kind: 'rename', path: file.path, to: file.segment.path }]),
        )
      }),
    ),
  },
  misnamedFile: {
    reactions: sameReactionInAllKafkaVariants('exits'),
    is: 'has the extension of a segment or an index, but its name is no offset',
    remedy: MOVE_OUT_OF_LOG_DIR_TEXT,
    risk: 'It may hold records that no segment of the log has.',
    find: (dir) =>
      foldersIn(dir).flatMap((folder) =>
        folder.oddFiles
          .filter((file) => PARSED_NAME.test(file.name) && !isRenamedSegment(file))
          .flatMap(({ path, name, info, segment }) => {
            const isSegment = /\.log(\.|$)/.test(name) && info.size > 0
            const isCopy = (segment?.size ?? -1) >= info.size && folder.isSound
            const remedy = remedyAutomaticIfProven(!isSegment || isCopy, [moveAsideChange(path)])
            // An exit is not certain for a numeric name, a temporary file or an entry that is not a regular file. For
            // example, versions differ in whether they parse the name of a temporary file.
            const mayParse = /^[+-]?\d+\.|\.(swap|cleaned)$/.test(name) || info.kind !== 'file'
            return faultIf(true, path, remedy, mayParse ? 'unknown' : undefined)
          }),
      ),
  },
  foreignFile: {
    // Some distributions of Kafka keep their own files in a log's folder, so no remedy moves an unknown file.
    reactions: sameReactionInAllKafkaVariants('unrecognised'),
    is: 'is not a file that Apache Kafka writes',
    find: (dir) =>
      foldersIn(dir)
        .flatMap(({ oddFiles, isServed }) => (isServed ? oddFiles : []))
        .filter((file) => !PARSED_NAME.test(file.name) && !isRenamedSegment(file) && !isDraft(file.name))
        .map(({ path }) => ({ path, remedy: null })),
  },
} as const satisfies Record<string, StartCheck>

function foldersIn({
  logs,
  metadata,
  isScanned,
}: LogDirFacts): { oddFiles: readonly UnexpectedLogFile[]; isSound: boolean; isServed: boolean }[] {
  const ofLogs = (isScanned ? logs : []).map(({ oddFiles, damage, flaws, role }) => ({
    oddFiles,
    isSound: damage.length === 0 && flaws === undefined,
    isServed: role === 'current',
  }))
  if (metadata === null) return ofLogs
  const oddFiles = metadata.oddFiles.filter((file) => !isRenamedSegment(file))
  return [...ofLogs, { oddFiles, isSound: metadata.damage === null, isServed: true }]
}

function isTimeIndex(name: string): boolean {
  return name.endsWith('.timeindex')
}

function isRenamedSegment({ name, info, segment }: UnexpectedLogFile): boolean {
  return segment?.size === null && info.kind === 'file' && name.includes('.log')
}

function eachFlaw(
  find: (flaw: SegmentFlaw, path: string, log: LogFacts, facts: BrokerFacts) => readonly FaultyPath[],
): StartCheck['find'] {
  return findFaultsInEachLog((log, facts) =>
    (log.flaws ?? []).flatMap((flaw) => find(flaw, join(log.path, flaw.file), log, facts)),
  )
}

function endsAsAfterCrash({ rest, leavesGap }: SegmentFlaw): boolean {
  return leavesGap === undefined && (rest === 'zeros' || rest === 'torn')
}

/** Moves a segment's offset index aside, which makes Kafka recover the segment and rebuild all of its indexes. */
function rebuildIndexes(segment: string): Change[] {
  return [moveAsideChange(segment.replace(/log$/, 'index'))]
}

/** Kafka's reaction to a damaged segment. Null if another check covers the flaw, or Kafka would remove no batch. */
function reactionToDamage(flaw: SegmentFlaw): KafkaReaction | null {
  const { rest, recovery } = flaw
  if (rest === 'none' || endsAsAfterCrash(flaw)) return null
  // Kafka does not read a flushed segment at its start, so the damage shows only when that part is fetched.
  if (recovery === 'none') return 'unknown'
  // Recovery destroys records if it deletes later segments, or if intact batches follow the damage.
  return recovery === 'log' || rest === 'records' || rest === 'repeats' ? 'destroys' : null
}

/**
 * Builds the remedy that truncates a segment at its damage. There is no remedy if the segment is damaged from its first
 * byte, or if truncation would lose intact batches with later offsets or leave a gap that another replica could fill. A
 * replica with a gap counts as in sync, and never fetches the missing offsets. Example: if segment 100 is intact up to
 * offset 119 and segment 200 follows, the replica would lack 120 to 199 for good.
 */
function truncateAtDamage(flaw: SegmentFlaw, path: string, log: LogFacts, facts: BrokerFacts): Remedy | null {
  const { rest, leavesGap = false, intactBytes: bytes } = flaw
  if (rest === 'records' || (leavesGap && !isOnlyReplica(log, facts)) || (bytes === 0 && rest === 'damaged'))
    return null
  const { uid, gid, mode } = facts.user
  return remedyAutomaticIfProven(rest === 'zeros' && !leavesGap, [
    moveAsideChange(path),
    { kind: 'cut', path, bytes, owner: { uid, gid, mode } },
  ])
}

/** Whether Kafka will recover all segments and rebuild the epochs, as after an unclean stop without recovery points. */
function recoversEverySegment({ isCleanShutdown, checkpoints }: LogDirFacts): boolean {
  return !isCleanShutdown && !checkpoints.some(({ name }) => name === 'recovery-point-offset-checkpoint')
}

function lacksEpochs(log: LogFacts): boolean {
  if (log.epochsFile === 'refused' || log.epochsFile === 'odd') return true
  const hasBatches =
    (log.offsets?.epochs.length ?? 0) > 0 || (log.offsets?.sizeBytes === 0 && log.offsets.logEndOffset > 0)
  return log.epochsFile !== 'sound' && isCurrentLogWithRecords(log) && hasBatches
}

/**
 * Whether some of the log's epochs may exist only in remote storage, or null if that is unknown. Example: offsets 0 to
 * 3 of epoch 0 are remote, and epoch 2 is on the disk. A checkpoint rebuilt from the disk has only epoch 2, so the
 * leader would delete all remote segments of epoch 0.
 */
function hasRemoteEpochs(log: LogFacts, facts: BrokerFacts): boolean | null {
  if (log.role !== 'current' || log.offsets?.firstSegmentOffset === 0) return false
  return isTiered(log, facts) ?? (facts.layout?.config?.hasRemoteStorage || null)
}

/**
 * Whether leader-epoch-checkpoint may be rebuilt now. It may not if `hasRemoteEpochs` is true. For a log with records
 * whose folder has no suffix, a damaged log-start-offset-checkpoint must be fixed first. Until then, only the first
 * entry of leader-epoch-checkpoint shows where the log starts, and a rebuilt entry could show a wrong offset.
 */
function mayWriteEpochs(log: LogFacts, facts: BrokerFacts, { checkpoints }: LogDirFacts): boolean {
  const isStartLost = checkpoints.some(({ name, state }) => name === LOG_START_CHECKPOINT && isDamagedCheckpoint(state))
  return hasRemoteEpochs(log, facts) !== true && !(isStartLost && isCurrentLogWithRecords(log))
}

/**
 * Builds the remedy that writes leader-epoch-checkpoint from the log's batches. Kafka itself rebuilds this file only
 * after an unclean stop. The remedy does not fake an unclean stop, because Kafka would remove the broker from every
 * ELR.
 */
function writeEpochs(log: LogFacts, facts: BrokerFacts): Remedy | null {
  const { offsets, epochsFile, path } = log
  if (offsets === null) return null
  const changes = replaceFileChanges(
    join(path, EPOCH_CHECKPOINT),
    epochsText(offsets.epochs),
    epochsFile !== 'missing',
    facts,
  )
  return remedyAutomaticIfProven(hasRemoteEpochs(log, facts) === false, changes)
}

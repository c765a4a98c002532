import { join } from 'node:path'
import type { Reaction } from '../../incident/start-faults.js'
import { epochsText, isDamagedCheckpoint, LOG_START_CHECKPOINT } from '../log-dir/checkpoints.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import type { SegmentFlaw } from '../log-dir/segment-flaws.js'
import { type Change, isDraft } from '../remedy/changes.js'
import {
  aside,
  eachLog,
  everywhere,
  type Hit,
  ifRecordsMayMove,
  MOVE,
  ofEachLog,
  provenIf,
  type Remedy,
  rewrite,
  type StartCheck,
  saveAdvice,
  when,
} from './check.js'
import { holdsRecords, isLedElsewhere, isOnlyReplica, isSaved, isTiered, mayBeAssigned, type Scene } from './scene.js'
import type { DirFacts, LogFacts, OddFile } from './start-facts.js'

const WRITE_EPOCHS = 'Write it again from the leader epochs of the batches.'
const MAY_BE_TIERED =
  'It is not known whether the topic is tiered. If it is, the epochs of its remote segments are lost, and the leader deletes those segments.'
const OTHER_EPOCHS =
  'Copy the file from another replica that was in sync. Without one, move it out with the recovery-point checkpoint and .kafka_cleanshutdown, and Kafka rebuilds it from the segments on this disk.'
/** Kafka ignores fewer bytes than the beginning of a batch header. */
const HEADER_BYTES = 17
/** Kafka takes the beginning of each name with such an ending for an offset. */
const PARSED_NAME = /\.(log|index|timeindex|txnindex|snapshot|cleaned|swap)$/

/** The files in the folder of a log. */
export const SEGMENT_CHECKS = {
  remoteEpochs: {
    reactions: everywhere('destroys'),
    is: 'is damaged or missing, and no other file has the leader epochs of the remote segments',
    byHand:
      'A leader deletes each remote segment whose epoch is not in that file. Copy the file from another replica that was in sync, or write it from the leader epoch index of the newest remote segment and the epochs that inspect shows.',
    find: eachLog((log, scene) => lacksEpochs(log) && hasRemoteEpochs(log, scene) === true, EPOCH_CHECKPOINT),
  },
  tieredLog: {
    reactions: everywhere('unknown'),
    is: 'is a damaged log of a tiered topic',
    byHand:
      'If it leads with a shorter log, it can delete remote segments. Let another replica lead, or copy the remote segments first, and then go on without this step.',
    find: eachLog(
      (log, scene) =>
        log.role === 'current' && log.damage.length > 0 && isTiered(log, scene) === true && !isLedElsewhere(log, scene),
    ),
  },
  epochCheckpoint: {
    reactions: everywhere('offline'),
    is: 'is damaged',
    remedy: WRITE_EPOCHS,
    risk: MAY_BE_TIERED,
    byHand: OTHER_EPOCHS,
    find: ofEachLog((log, scene, dir) => {
      if ((log.epochsFile !== 'refused' && log.epochsFile !== 'odd') || !mayWriteEpochs(log, scene, dir)) return []
      const reaction = log.epochsFile === 'odd' ? 'unknown' : undefined
      return when(true, join(log.path, EPOCH_CHECKPOINT), writeEpochs(log, scene), reaction)
    }),
  },
  noEpochs: {
    reactions: everywhere('starts'),
    is: 'is missing or empty, so the log has lost its leader epochs',
    remedy: WRITE_EPOCHS,
    risk: MAY_BE_TIERED,
    find: eachLog(
      (log, scene, dir) =>
        (log.epochsFile === 'missing' || log.epochsFile === 'empty') &&
        lacksEpochs(log) &&
        log.offsets?.sizeBytes !== 0 &&
        mayBeAssigned(log, scene) &&
        mayWriteEpochs(log, scene, dir),
      EPOCH_CHECKPOINT,
      writeEpochs,
    ),
  },
  segmentEnd: {
    reactions: everywhere('unknown'),
    is: 'ends with bytes that are no batch, although the broker stopped cleanly',
    remedy: 'Move its offset index out, and Kafka recovers this segment as after a crash.',
    find: eachFlaw((flaw, path) => {
      if (!endsAsAfterCrash(flaw) || flaw.recovery !== 'none') return []
      const exits = flaw.rest === 'zeros' && flaw.restBytes > HEADER_BYTES && flaw.unsoundIndexes.length === 0
      return when(true, path, { changes: rebuildIndexes(path) }, exits ? 'exits' : undefined)
    }),
  },
  damagedIndex: {
    reactions: everywhere('unknown'),
    is: 'does not fit its segment',
    remedy: "Move the segment's offset index out, and Kafka rebuilds all of its indexes.",
    find: eachFlaw((flaw, path, log) => {
      // Kafka never closes a stray or a log that it is about to delete, so their time indexes stay padded with zeros.
      // That matters only once such a folder is renamed back, and the next look then finds it.
      const isLeftOpen = log.role === 'stray' || log.role === 'delete'
      const names = flaw.unsoundIndexes.filter((name) => !(isLeftOpen && isTimeIndex(name)))
      return names.flatMap((name, index) => {
        const remedy = { changes: index === 0 ? rebuildIndexes(path) : [] }
        return when(flaw.rest === 'none', join(log.path, name), remedy, isTimeIndex(name) ? 'destroys' : undefined)
      })
    }),
  },
  damagedSegment: {
    reactions: everywhere('destroys'),
    is: 'is damaged',
    remedy: 'Move it out, and put a copy of its intact batches in its place.',
    risk: 'The bytes after those batches may have held records. The log then lacks them, and only the moved file has what is left.',
    byHand: (dir, scene) =>
      `Kafka keeps at most the batches before the damage. Save the records with ${saveAdvice(
        scene,
        dir.logs.filter(({ flaws }) => flaws !== undefined),
      )}, and then go on without this step.`,
    find: eachFlaw((flaw, path, log, scene, dir) => {
      const reaction = reactionToDamage(flaw)
      if (reaction === null) return []
      const remedy = cutAtDamage(flaw, path, log, scene)
      const isSecured = flaw.recovery !== 'none' && (isLedElsewhere(log, scene) || isSaved(log, scene))
      const offered = remedy && ifRecordsMayMove(dir, remedy)
      return when(offered !== null || !isSecured, path, offered, reaction)
    }),
  },
  renamedSegment: {
    reactions: everywhere('unknown'),
    is: 'may be a segment that has lost its name',
    remedy: 'Rename it back.',
    risk: 'Someone may have renamed it because it is damaged, or it may be another file.',
    find: ofEachLog(({ oddFiles }) =>
      oddFiles.flatMap((file) => {
        if (
          file.segment === null ||
          file !== oddFiles.find((one) => isRenamedSegment(one) && one.segment?.path === file.segment?.path)
        )
          return []
        // A remedy moves a segment out only once the copy that replaces it is complete.
        return when(
          true,
          file.path,
          provenIf(isDraft(file.name), [{ kind: 'rename', path: file.path, to: file.segment.path }]),
        )
      }),
    ),
  },
  misnamedFile: {
    reactions: everywhere('exits'),
    is: 'has the extension of a segment or an index, but its name is no offset',
    remedy: MOVE,
    risk: 'It may hold records that no segment of the log has.',
    byHand: 'Move it out of the log directory, to a file system that lasts.',
    find: (dir) =>
      foldersIn(dir).flatMap((folder) =>
        folder.oddFiles
          .filter((file) => PARSED_NAME.test(file.name) && !isRenamedSegment(file))
          .flatMap(({ path, name, info, segment }) => {
            const isSegment = /\.log(\.|$)/.test(name) && info.size > 0
            const isCopy = (segment?.size ?? -1) >= info.size && folder.isSound
            const remedy = provenIf(!isSegment || isCopy, [aside(path)])
            // Versions differ in whether they parse the name of a temporary file.
            const mayParse = /^[+-]?\d+\.|\.(swap|cleaned)$/.test(name) || info.kind !== 'file'
            return when(
              true,
              path,
              isSegment && !isCopy ? ifRecordsMayMove(dir, remedy) : remedy,
              mayParse ? 'unknown' : undefined,
            )
          }),
      ),
  },
  foreignFile: {
    // Distributions of Kafka keep files of their own here, so none is moved.
    reactions: everywhere('unrecognised'),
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
}: DirFacts): { oddFiles: readonly OddFile[]; isSound: boolean; isServed: boolean }[] {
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

function isRenamedSegment({ name, info, segment }: OddFile): boolean {
  return segment?.size === null && info.kind === 'file' && name.includes('.log')
}

function eachFlaw(
  find: (flaw: SegmentFlaw, path: string, log: LogFacts, scene: Scene, dir: DirFacts) => readonly Hit[],
): StartCheck['find'] {
  return ofEachLog((log, scene, dir) =>
    (log.flaws ?? []).flatMap((flaw) => find(flaw, join(log.path, flaw.file), log, scene, dir)),
  )
}

function endsAsAfterCrash({ rest, leavesGap }: SegmentFlaw): boolean {
  return leavesGap === undefined && (rest === 'zeros' || rest === 'torn')
}

/** Kafka recovers a segment that has no offset index, and writes all of its indexes again. It loses no intact batch here. */
function rebuildIndexes(segment: string): Change[] {
  return [aside(segment.replace(/log$/, 'index'))]
}

/** Null: another check has this flaw, or Kafka removes only bytes that are no batch. */
function reactionToDamage(flaw: SegmentFlaw): Reaction | null {
  const { rest, recovery } = flaw
  if (rest === 'none' || endsAsAfterCrash(flaw)) return null
  if (recovery === 'none') return 'unknown'
  return recovery === 'log' || rest === 'records' || rest === 'repeats' ? 'destroys' : null
}

/**
 * A replica with a gap in its offsets counts as in sync, and never fetches them again. So a segment is cut only if no
 * intact batch is lost by it, and either no offset is missing afterwards or no other replica could have them.
 */
function cutAtDamage(flaw: SegmentFlaw, path: string, log: LogFacts, scene: Scene): Remedy | null {
  const { rest, leavesGap = false, intactBytes: bytes } = flaw
  if (rest === 'records' || (leavesGap && !isOnlyReplica(log, scene)) || (bytes === 0 && rest === 'damaged'))
    return null
  const { uid, gid, mode } = scene.user
  return provenIf(rest === 'zeros' && !leavesGap, [
    aside(path),
    { kind: 'cut', path, bytes, owner: { uid, gid, mode } },
  ])
}

function lacksEpochs(log: LogFacts): boolean {
  if (log.epochsFile === 'refused' || log.epochsFile === 'odd') return true
  const hasBatches =
    (log.offsets?.epochs.length ?? 0) > 0 || (log.offsets?.sizeBytes === 0 && log.offsets.logEndOffset > 0)
  return log.epochsFile !== 'sound' && holdsRecords(log) && hasBatches
}

/**
 * Whether some of the log's epochs may be only in remote storage. Null: unknown. Example: with epoch 0 in remote segments
 * up to offset 3 and epoch 2 on the disk, the batches give 2@4 alone, and the leader deletes all segments of epoch 0.
 */
function hasRemoteEpochs(log: LogFacts, scene: Scene): boolean | null {
  if (log.role !== 'current' || log.offsets?.firstSegmentOffset === 0) return false
  return isTiered(log, scene) ?? (scene.layout?.config?.hasRemoteStorage || null)
}

/** A lost log start has to be settled first: the first epoch is the evidence for it, and must not be our own. */
function mayWriteEpochs(log: LogFacts, scene: Scene, { checkpoints }: DirFacts): boolean {
  const isStartLost = checkpoints.some(({ name, state }) => name === LOG_START_CHECKPOINT && isDamagedCheckpoint(state))
  return hasRemoteEpochs(log, scene) !== true && !(isStartLost && holdsRecords(log))
}

/**
 * Kafka rebuilds this file only after an unclean stop, and then for all logs of the directory. That would cost the broker
 * its place in every ELR, so the file is written from the same batches that Kafka would read.
 */
function writeEpochs(log: LogFacts, scene: Scene): Remedy | null {
  const { offsets, epochsFile, path } = log
  if (offsets === null) return null
  const changes = rewrite(join(path, EPOCH_CHECKPOINT), epochsText(offsets.epochs), epochsFile !== 'missing', scene)
  return provenIf(hasRemoteEpochs(log, scene) === false, changes)
}

import { join } from 'node:path'
import { TOPIC_ID_FILE, topicIdText } from '../log-dir/log-copies.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import { aside, type Hit, inKraft, MOVE, provenIf, type StartCheck, saveAdvice, when } from './check.js'
import { METADATA_FOLDER, QUORUM_STATE } from './metadata-log.js'
import { holdsRecords, type Scene, stateOf } from './scene.js'
import { BOOTSTRAP_FILE, type DirFacts, type LogFacts, type MetadataFacts } from './start-facts.js'

const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** The metadata log. A broker fetches its copy again, but that of the only voter is all that knows the topics. */
export const METADATA_CHECKS = {
  metadataLost: {
    reactions: inKraft('destroys'),
    is: 'is missing, damaged or older than the logs, and no other controller is known to have the metadata',
    byHand: (_, scene) =>
      `Kafka sets aside or deletes each log whose topic it does not know. Restore the folder from a backup, or from a broker that has a copy. If the metadata is lost for good, save the disks with ${saveAdvice(scene)}, and replay them into a new cluster.`,
    find(dir, scene) {
      const isLost = mayBeOnlyCopy(scene)
        ? isMetadataLost(dir.metadata, scene)
        : scene.ranToTheEnd && hasNewerLog(scene)
      return when(
        isLost && dir === scene.metadataDir,
        dir.metadata?.damage?.path ?? join(dir.path, METADATA_FOLDER),
        null,
      )
    },
  },
  noMetadata: {
    reactions: inKraft('unrecognised'),
    is: 'has no metadata log, nor has any other directory that was read',
    byHand: `If metadata.log.dir is a separate directory, add it with --log-dir: other faults may show only then. If ${METADATA_FOLDER} is lost on the only controller, do not start it: Kafka would set every log aside, or delete it.`,
    find(dir, scene) {
      const isUnseen =
        dir === scene.dirs[0] && scene.metadataDir === undefined && scene.layout?.config?.metadataDir == null
      return when(isUnseen && mayBeOnlyCopy(scene), dir.path, null, scene.role === 'onlyVoter' ? 'unknown' : undefined)
    },
  },
  metadataSnapshot: {
    reactions: inKraft('unknown'),
    is: 'is damaged',
    remedy: `Move ${METADATA_FOLDER} out; the broker fetches it from the controllers again.`,
    byHand: `On a broker without the controller role, whose controllers have its cluster id, move ${METADATA_FOLDER} out. On a controller it may be the only copy of the metadata.`,
    find: inMetadata(({ damage, path }, scene, { meta }) => {
      if (!isDamaged(damage) || mayBeOnlyCopy(scene)) return []
      // With the metadata of another cluster, every log becomes a stray.
      const isSafe = scene.role === 'broker' && scene.hasAllPartitions && meta?.clusterId === scene.clusterId
      return when(true, damage.path, isSafe ? { changes: [aside(path)] } : null)
    }),
  },
  quorumState: {
    // 3.6 discards a file that it cannot parse.
    reactions: { kraft: 'exits', earlyKraft: 'unknown', zookeeper: null },
    is: 'is damaged',
    remedy: MOVE,
    byHand:
      'On a broker without the controller role, move it out. A controller keeps its vote there: first see that the other voters have a leader.',
    find: inMetadata(({ quorumState, path: folder }, { role }) => {
      if (quorumState === null || isJson(quorumState)) return []
      const path = join(folder, QUORUM_STATE)
      // A voter that forgets its vote can vote twice in one epoch, which takes a second candidate.
      const remedy = role === 'broker' || role === 'onlyVoter' ? { changes: [aside(path)] } : null
      return when(true, path, remedy, quorumState.includes('}') ? 'unknown' : undefined)
    }),
  },
  metadataFile: {
    reactions: inKraft('unknown'),
    is: 'is damaged',
    remedy: 'Move it out: Kafka starts without it, and writes again what it needs.',
    risk: 'The metadata log has no record, so a controller starts the cluster with default features.',
    find: inMetadata(({ path, idText, epochsFile, hasSegment }, _, dir) => {
      const isIdDamaged = idText !== null && idText?.trimEnd() !== topicIdText(METADATA_TOPIC_ID)
      // Kafka recovers this log at each start, and with it the leader epochs.
      const damaged = [
        isIdDamaged && TOPIC_ID_FILE,
        (epochsFile === 'refused' || epochsFile === 'odd') && EPOCH_CHECKPOINT,
      ]
      const bootstrap = join(dir.path, BOOTSTRAP_FILE)
      return [
        ...damaged.flatMap((name) =>
          name ? when(true, join(path, name), { changes: [aside(join(path, name))] }) : [],
        ),
        ...when(dir.isBootstrapDamaged, bootstrap, provenIf(hasSegment, [aside(bootstrap)])),
      ]
    }),
  },
  misplacedMetadata: {
    reactions: inKraft('exits'),
    is: 'is a metadata log outside the directory of the metadata log',
    byHand:
      'If it is the real one, correct metadata.log.dir or the order of log.dirs, or move it back. Otherwise move it out of the log directory.',
    find: (dir, { metadataDir }) =>
      when(
        dir.metadata !== null && metadataDir !== undefined && dir !== metadataDir,
        join(dir.path, METADATA_FOLDER),
        null,
      ),
  },
} as const satisfies Record<string, StartCheck>

function inMetadata(
  find: (metadata: MetadataFacts, scene: Scene, dir: DirFacts) => readonly Hit[],
): StartCheck['find'] {
  return (dir, scene) => (dir === scene.metadataDir && dir.metadata !== null ? find(dir.metadata, scene, dir) : [])
}

/** Without its role, only a cluster that answers shows that other nodes have the metadata. */
function mayBeOnlyCopy({ role, hasAllPartitions }: Scene): boolean {
  return role === 'onlyVoter' || (role === null && !hasAllPartitions)
}

/** Half a batch at the end is what any crash leaves. */
function isDamaged(damage: MetadataFacts['damage']): damage is NonNullable<MetadataFacts['damage']> {
  return damage !== null && damage.of !== 'end'
}

function logsWithRecords({ dirs }: Scene): LogFacts[] {
  return dirs.flatMap((dir) => dir.logs.filter(holdsRecords))
}

function isMetadataLost(metadata: MetadataFacts | null, scene: Scene): boolean {
  if (metadata === null || !metadata.hasSegment) return logsWithRecords(scene).length > 0
  return isDamaged(metadata.damage) || (scene.role === 'onlyVoter' && hasNewerLog(scene))
}

/** A node makes the folder of a partition, and notes a leader epoch in it, only after the metadata log has them. */
function hasNewerLog(scene: Scene): boolean {
  const isAhead = (log: LogFacts): boolean => {
    const state = stateOf(log, scene)
    if (state === undefined)
      return log.offsets?.highWatermark != null || (log.topicId !== null && !scene.topicIds.has(log.topicId))
    return log.topicId === state.topicId && (log.offsets?.latestEpoch ?? 0) > state.leaderEpoch
  }
  return scene.hasAllPartitions && logsWithRecords(scene).some(isAhead)
}

function isJson(text: string): boolean {
  try {
    return typeof JSON.parse(text) === 'object'
  } catch {
    return false
  }
}

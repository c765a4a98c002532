import { join } from 'node:path'
import { HELD_META, HOLDING_LINE, META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import type { Change } from '../remedy/changes.js'
import { everywhere, type Hit, provenIf, type Remedy, rewrite, type StartCheck, when } from './check.js'
import { clusterOf, hasPresentId, hasWholeId, holdsRecords, isCountedOn, mayBeAssigned, type Scene } from './scene.js'
import type { DirFacts, LogFacts } from './start-facts.js'

const NEW_ID =
  'Kafka assigns a new directory id, and its partitions may stay without a leader until you restart the broker again.'
const OTHER_DISK = "If this is another broker's disk, this broker serves its logs as its own."

/** Whose directory it is, by meta.properties. No remedy changes a cluster id. */
export const IDENTITY_CHECKS = {
  held: {
    reactions: everywhere('exits'),
    is: 'still holds the broker down after an interrupted copy or remedy',
    remedy: `Release the broker: move ${HELD_META} back over it.`,
    find: (dir) => inMeta(dir, isHeld(dir), { changes: [{ kind: 'release', path: join(dir.path, META_PROPERTIES) }] }),
  },
  otherCluster: {
    reactions: everywhere('exits'),
    is: 'names another cluster',
    byHand:
      'Mount the right disk, restore meta.properties from a backup, or point the broker at its old controllers. Do not edit the id or format: every log can become a stray. If the old metadata is lost, save the disk with salvage take --log-dir.',
    find: (dir, scene) =>
      inMeta(dir, isWhole(dir) && (dir.meta?.clusterId ?? clusterOf(scene)) !== clusterOf(scene), null),
  },
  otherNode: {
    reactions: everywhere('exits'),
    is: 'names another node',
    remedy: "Write this broker's node id into it.",
    risk: OTHER_DISK,
    byHand:
      "Mount this broker's own disk. Correct node.id in the file only if you are sure that this disk is the right one.",
    find(dir, scene) {
      const { meta } = dir
      if (meta === null || meta.broker === scene.broker || meta.clusterId !== clusterOf(scene) || !isWhole(dir))
        return []
      // It may be the disk of another broker or of a controller, in the wrong host or behind a wrong setting.
      const isRegistered = scene.directoryIds.includes(meta.directoryId ?? '')
      const mayBeOwn = scene.directoryIds.length === 0 && scene.brokers?.includes(meta.broker) === false
      const isOffered = isRegistered || (mayBeOwn && dir.logs.some((log) => isOwnReplica(log, scene)))
      return inMeta(dir, true, isOffered ? provenIf(isRegistered, writeMeta(dir, scene, meta.directoryId)) : null)
    },
  },
  unformatted: {
    reactions: { kraft: 'exits', earlyKraft: 'exits', zookeeper: 'empty' },
    is: 'has neither meta.properties nor a log',
    byHand: (_, { line }) =>
      line === 'zookeeper'
        ? 'Mount its volume. Skip this step only if it is a new disk.'
        : 'Mount its volume. Only if it is a new disk, format it with "kafka-storage format --ignore-formatted --cluster-id ID --config FILE".',
    find: (dir) =>
      when(dir.meta === null && isBlank(dir), dir.path, null, dir.metaText === null ? undefined : 'unknown'),
  },
  noMeta: {
    // In ZooKeeper mode, Kafka writes a missing file by itself.
    reactions: { kraft: 'exits', earlyKraft: 'exits', zookeeper: 'unknown' },
    is: 'is missing or damaged',
    remedy: 'Write it again. If you moved it to hold the broker down, this releases the broker.',
    risk: OTHER_DISK,
    cost: (dir, scene) => (scene.line === 'kraft' && directoryIdOf(dir, scene) === null ? NEW_ID : null),
    byHand:
      "If these logs are this broker's, restore the file from a backup. Formatting would change the directory id.",
    isMetFirst: true,
    find(dir, scene) {
      if (isWhole(dir) || (dir.meta === null && isBlank(dir))) return []
      const owned = ownership(dir, scene)
      const hasId = scene.layout?.config?.hasNodeId === true || scene.dirs.some(isWhole)
      if (scene.line === 'zookeeper' && dir.metaText === null && hasId && owned === 'proven') return []
      const isOffered = owned !== 'none' && clusterOf(scene) !== null && scene.line !== null
      const remedy = provenIf(owned === 'proven', writeMeta(dir, scene, directoryIdOf(dir, scene)))
      const path = join(dir.path, META_PROPERTIES)
      return when(true, path, isOffered ? remedy : null, dir.metaText === null ? undefined : 'unknown')
    },
  },
  sameDirectoryId: {
    reactions: { kraft: 'exits', earlyKraft: null, zookeeper: 'unknown' },
    is: 'has the directory id of another directory',
    remedy: 'Write it again without that id.',
    risk: 'If this directory is a copy of the other one, its logs are old copies.',
    cost: (_, scene) => (unclaimedId(scene) === null ? NEW_ID : null),
    find(dir, scene) {
      const id = dir.meta?.directoryId ?? null
      const isSecond = id !== null && scene.dirs.find(({ meta }) => meta?.directoryId === id) !== dir
      const isOwn = dir.meta?.broker === scene.broker && dir.meta.clusterId === clusterOf(scene)
      const hasTwins = dir.logs.some(({ folder }) => (scene.current.get(folder)?.length ?? 0) > 1)
      return inMeta(
        dir,
        isSecond && isOwn && isWhole(dir),
        provenIf(!hasTwins, writeMeta(dir, scene, unclaimedId(scene))),
      )
    },
  },
  newDirectoryId: {
    reactions: { kraft: 'unrecognised', earlyKraft: null, zookeeper: null },
    is: 'does not have the directory id that the cluster has for its logs',
    byHand: 'If its partitions have no leader after the start, restart the broker a second time.',
    find(dir, { directoryIds }) {
      const id = dir.meta?.directoryId ?? null
      const isNew = id === null || (directoryIds.length > 0 && !directoryIds.includes(id))
      return inMeta(dir, isNew && isWhole(dir) && dir.isScanned && dir.logs.some(holdsRecords), null)
    },
  },
} as const satisfies Record<string, StartCheck>

function inMeta({ path }: DirFacts, isFound: boolean, remedy: Remedy | null): Hit[] {
  return when(isFound, join(path, META_PROPERTIES), remedy)
}

function isHeld({ metaText, entries }: DirFacts): boolean {
  return metaText === null ? entries.some(({ name }) => name === HELD_META) : metaText.startsWith(HOLDING_LINE)
}

function isBlank({ logs, metadata }: DirFacts): boolean {
  return logs.length === 0 && metadata === null
}

/** Whether meta.properties has the keys that Kafka needs, nothing but settings, and is not cut off. */
function isWhole({ meta, metaText }: DirFacts): boolean {
  if (meta === null || metaText === null) return false
  const lines = metaText.split(/\r?\n/).filter((line) => !/^\s*(#|$)/.test(line))
  const isSetting = (line: string): boolean => /^\s*[\w.]+\s*[=:][ -~]+$/.test(line)
  const isCutOff = /(cluster|directory)\.id=[\w-]{0,21}$/.test(metaText)
  const hasKeys = /^\s*node\.id/m.test(metaText)
    ? /^\s*version\s*[=:]\s*1/m.test(metaText) && meta.clusterId !== null
    : true
  return lines.every(isSetting) && !isCutOff && hasKeys
}

/**
 * What the logs show of a directory without a usable meta.properties. none: no log is a replica of this broker, and
 * giving it this broker's ids would turn them all into strays. proven: each log is such a replica, and one is a log
 * that no other broker has, or that this broker had in sync and has in no other directory.
 */
function ownership(dir: DirFacts, scene: Scene): 'proven' | 'possible' | 'none' {
  if (scene.directoryIds.includes(dir.meta?.directoryId ?? '')) return 'proven'
  const logs = dir.logs.filter(({ role }) => role === 'current')
  const own = logs.filter((log) => isOwnReplica(log, scene))
  if (own.length === 0) {
    const mayBeOwn = (log: LogFacts): boolean =>
      mayBeAssigned(log, scene) && !(scene.hasAllPartitions && hasWholeId(log, scene))
    const isUnknown = logs.length === 0 || logs.some(mayBeOwn)
    return isUnknown && scene.dirs.some((other) => isWhole(other) && other.meta?.broker === scene.broker)
      ? 'possible'
      : 'none'
  }
  const isAlone = own.every(({ folder }) => scene.current.get(folder)?.length === 1)
  const isNeeded = own.some((log) => isCountedOn(log, scene))
  return isAlone && isNeeded && logs.every((log) => mayBeAssigned(log, scene)) ? 'proven' : 'possible'
}

function isOwnReplica(log: LogFacts, scene: Scene): boolean {
  return mayBeAssigned(log, scene) && hasPresentId(log, scene)
}

/** The registered id that no directory has. Null: there is none, or it is unknown which directory had it. */
function unclaimedId({ directoryIds, dirs, layout }: Scene): string | null {
  const scanned = dirs.filter(({ isScanned }) => isScanned)
  const claimed = new Set(scanned.filter(isWhole).flatMap(({ meta }) => meta?.directoryId ?? []))
  const [only = null, ...others] = directoryIds.filter((id) => !claimed.has(id))
  const isAllRead = dirs.length >= (layout?.logDirs.length ?? 0)
  return others.length === 0 && scanned.length - claimed.size === 1 && isAllRead ? only : null
}

/** The id that a damaged file still has, or else the one that is left over. */
function directoryIdOf({ metaText, isScanned }: DirFacts, scene: Scene): string | null {
  return /^directory\.id=([\w-]{22})$/m.exec(metaText ?? '')?.[1] ?? (isScanned ? unclaimedId(scene) : null)
}

function writeMeta({ path: dir, metaText }: DirFacts, scene: Scene, directoryId: string | null): Change[] {
  const path = join(dir, META_PROPERTIES)
  const node =
    scene.line === 'zookeeper' ? [`broker.id=${scene.broker}`, 'version=0'] : [`node.id=${scene.broker}`, 'version=1']
  const lines = [
    `cluster.id=${clusterOf(scene)}`,
    ...node,
    ...(directoryId === null ? [] : [`directory.id=${directoryId}`]),
  ]
  return rewrite(path, `${lines.join('\n')}\n`, metaText !== null, scene)
}

import { join } from 'node:path'
import { storageFormatCommand } from '../../kafka/cluster/format-command.js'
import { HELD_META, holdStateOf, isBlankDir, META_PROPERTIES, metaPropertiesText } from '../log-dir/mounted-log-dir.js'
import type { Change } from '../remedy/changes.js'
import {
  type BrokerFacts,
  expectedClusterIdOf,
  hasCurrentTopicId,
  hasParsableTopicId,
  hasUnreadDir,
  isCurrentLogWithRecords,
  mayBeAssignedToBroker,
  wasInSyncOrOnlyReplica,
} from './broker-facts.js'
import {
  type FaultyPath,
  faultIf,
  type Remedy,
  remedyAutomaticIfProven,
  replaceFileChanges,
  type StartCheck,
  sameReactionInAllKafkaVariants,
} from './check.js'
import { lostIdentityAdvice } from './lost-identity.js'
import { mayKnowTopics } from './metadata-log.js'
import type { LogDirFacts, LogFacts } from './start-facts.js'

const NEW_ID =
  'Kafka assigns a new directory id, and its partitions may stay without a leader until you restart the broker again.'
export const OTHER_CLUSTER_ADVICE =
  'Mount the right disk, restore meta.properties from a backup, or point the broker at its old controllers. Do not edit the id'
const RELEASE = `Release the broker: move ${HELD_META} back over it.`
const OTHER_DISK = "If this is another broker's disk, this broker serves its logs as its own."

/** These checks verify the cluster, node and directory ids in meta.properties. No remedy changes a cluster id. */
export const IDENTITY_CHECKS = {
  held: {
    reactions: sameReactionInAllKafkaVariants('exits'),
    is: 'was not restored after an interrupted copy or remedy',
    remedy: RELEASE,
    byHand: (dir) =>
      holdOf(dir) === 'overwritten'
        ? `Something else, such as a start script, has written it since. Move ${META_PROPERTIES} out of the log directory, and run recover again to restore ${HELD_META}. Only if the broker has run with the new file, move ${HELD_META} out instead.`
        : RELEASE,
    find(dir, { dirs }) {
      const path = join(dir.path, META_PROPERTIES)
      // A release covers all directories, and fails on an overwritten hold. So those are reported first, and alone.
      return dirs.some((one) => holdOf(one) === 'overwritten')
        ? faultIf(holdOf(dir) === 'overwritten', path, null, 'unknown')
        : faultIf(holdOf(dir) === 'held', path, { changes: [{ kind: 'release', path }] })
    },
  },
  otherCluster: {
    reactions: sameReactionInAllKafkaVariants('exits'),
    is: 'names another cluster',
    byHand: (_, facts) => otherClusterAdvice(facts),
    find: (dir, facts) =>
      metaFaultIf(
        dir,
        hasValidMeta(dir) && (dir.meta?.clusterId ?? expectedClusterIdOf(facts)) !== expectedClusterIdOf(facts),
        null,
      ),
  },
  otherNode: {
    reactions: sameReactionInAllKafkaVariants('exits'),
    is: 'names another node',
    remedy: "Write this broker's node id into it.",
    risk: OTHER_DISK,
    byHand:
      "Mount this broker's own disk. Correct node.id in the file only if you are sure that this disk is the right one.",
    find(dir, facts) {
      const { meta } = dir
      if (
        meta === null ||
        meta.broker === facts.broker ||
        meta.clusterId !== expectedClusterIdOf(facts) ||
        !hasValidMeta(dir)
      )
        return []
      // A wrong mount or setting may have brought another node's disk here, so a remedy is offered in only two cases.
      // Either this broker registered the directory id in the file. Or its registered directory ids are unknown, no
      // broker has the node id in the file, and the disk holds a replica of this broker.
      const isRegistered = facts.directoryIds.includes(meta.directoryId ?? '')
      const mayBeOwn = facts.directoryIds.length === 0 && facts.brokers?.includes(meta.broker) === false
      const isOffered = isRegistered || (mayBeOwn && dir.logs.some((log) => isOwnReplica(log, facts)))
      return metaFaultIf(
        dir,
        true,
        isOffered ? remedyAutomaticIfProven(isRegistered, writeMeta(dir, facts, meta.directoryId)) : null,
      )
    },
  },
  unformatted: {
    reactions: { kraft: 'exits', earlyKraft: 'exits', zookeeper: 'empty' },
    is: 'has neither meta.properties nor a log',
    remedy: 'Format it with the id of this cluster; the controller then fetches the metadata from the quorum.',
    risk: "If the controller's volume is only not mounted, it runs on the disk below the mount point.",
    byHand: (_, { kafkaKind, layout }) =>
      kafkaKind === 'zookeeper'
        ? 'Mount its volume. Skip this step only if it is a new disk.'
        : `Mount its volume. Only if it is a new disk, format it with ${formatCommandOf('ID', layout)}.`,
    find(dir, facts) {
      // Formatting is offered only for a controller's directory that holds no partitions. The controller then starts
      // with an empty metadata log, and the recovery steps never let such voters outvote the others.
      const isForMetadata = !dir.isScanned || facts.brokers?.includes(facts.broker) === false
      const isOffered =
        isForMetadata &&
        facts.layout?.config?.isController === true &&
        facts.role !== 'onlyVoter' &&
        facts.clusterId !== null
      const remedy = isOffered ? remedyAutomaticIfProven(false, writeMeta(dir, facts, null)) : null
      return faultIf(dir.meta === null && isBlank(dir), dir.path, remedy, dir.metaText === null ? undefined : 'unknown')
    },
  },
  noMeta: {
    reactions: { kraft: 'exits', earlyKraft: 'exits', zookeeper: 'unknown' },
    is: 'is missing or damaged',
    remedy: 'Write it again. If you moved it to hold the broker down, this releases the broker.',
    risk: OTHER_DISK,
    cost: (dir, facts) => (facts.kafkaKind === 'kraft' && recoverDirectoryId(dir, facts) === null ? NEW_ID : null),
    byHand: ({ path, metadata }, facts) =>
      metadata !== null && expectedClusterIdOf(facts) === null
        ? `If these logs are this node's, ${lostIdentityAdvice(path, facts.broker, metadata, facts.dirs.length === 1)}.`
        : "If these logs are this broker's, restore the file from a backup. Formatting would change the directory id.",
    isMetFirst: true,
    find(dir, facts) {
      if (hasValidMeta(dir) || (dir.meta === null && isBlank(dir))) return []
      const owned = ownership(dir, facts)
      const hasId = facts.layout?.config?.hasNodeId === true || facts.dirs.some(hasValidMeta)
      // In ZooKeeper mode, Kafka rewrites a missing meta.properties. That is no fault if the settings or another
      // directory give the broker id, and this directory is proven to belong to the broker.
      if (facts.kafkaKind === 'zookeeper' && dir.metaText === null && hasId && owned === 'proven') return []
      const isOffered = owned !== 'none' && expectedClusterIdOf(facts) !== null && facts.kafkaKind !== null
      const remedy = remedyAutomaticIfProven(owned === 'proven', writeMeta(dir, facts, recoverDirectoryId(dir, facts)))
      const path = join(dir.path, META_PROPERTIES)
      return faultIf(true, path, isOffered ? remedy : null, dir.metaText === null ? undefined : 'unknown')
    },
  },
  sameDirectoryId: {
    reactions: { kraft: 'exits', earlyKraft: null, zookeeper: 'unknown' },
    is: 'has the directory id of another directory',
    remedy: 'Write it again without that id.',
    risk: 'If this directory is a copy of the other one, its logs are old copies.',
    cost: (_, facts) => (unclaimedId(facts) === null ? NEW_ID : null),
    find(dir, facts) {
      const id = dir.meta?.directoryId ?? null
      const isSecond = id !== null && facts.dirs.find(({ meta }) => meta?.directoryId === id) !== dir
      const isOwn = dir.meta?.broker === facts.broker && dir.meta.clusterId === expectedClusterIdOf(facts)
      const hasTwins = dir.logs.some(({ folder }) => (facts.current.get(folder)?.length ?? 0) > 1)
      return metaFaultIf(
        dir,
        isSecond && isOwn && hasValidMeta(dir),
        remedyAutomaticIfProven(!hasTwins, writeMeta(dir, facts, unclaimedId(facts))),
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
      return metaFaultIf(
        dir,
        isNew && hasValidMeta(dir) && dir.isScanned && dir.logs.some(isCurrentLogWithRecords),
        null,
      )
    },
  },
} as const satisfies Record<string, StartCheck>

function metaFaultIf({ path }: LogDirFacts, isFound: boolean, remedy: Remedy | null): FaultyPath[] {
  return faultIf(isFound, join(path, META_PROPERTIES), remedy)
}

function holdOf({ metaText, entries }: LogDirFacts): ReturnType<typeof holdStateOf> {
  const hasHeldMeta = entries.some(({ name }) => name === HELD_META)
  return holdStateOf(metaText, hasHeldMeta)
}

function otherClusterAdvice(facts: BrokerFacts): string {
  if (!hasNothingToLose(facts))
    return `${OTHER_CLUSTER_ADVICE} or format: every log can become a stray. If the old metadata is lost, save the disk with salvage take --log-dir.`
  const format = `empty them, and format them with ${formatCommandOf(expectedClusterIdOf(facts) ?? 'ID', facts.layout)}.`
  // Directories that were named by hand need not be all that the node has.
  return facts.layout?.isComplete === true
    ? `No directory of this node has a log or knows a topic. If these are the right disks, ${format}`
    : `These directories have no log and know no topic. Inspect them together with all others in the node's log.dirs and metadata.log.dir. Only if it has no other, and these are the right disks, ${format}`
}

/**
 * Whether all known directories were read, and have no partition's log, no metadata log that may know a topic, and no
 * other folder with contents. Such a metadata log may be the other cluster's last copy.
 */
function hasNothingToLose(facts: BrokerFacts): boolean {
  const isEmpty = ({ logs, metadata, foreign, unusedDirs }: LogDirFacts): boolean =>
    logs.length === 0 &&
    !mayKnowTopics(metadata) &&
    foreign.every(({ name, names }) => names?.length === 0 || (name === 'lost+found' && names === null)) &&
    unusedDirs.every(({ place }) => place !== 'inside')
  return !hasUnreadDir(facts) && facts.dirs.every(isEmpty)
}

function isBlank({ entries }: LogDirFacts): boolean {
  return isBlankDir(entries.map(({ name }) => name))
}

/** Whether meta.properties has the keys that Kafka needs, contains only settings, and is not cut off. */
function hasValidMeta({ meta, metaText }: LogDirFacts): boolean {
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
 * Judges whether a directory without a usable meta.properties belongs to this broker.
 * - proven: the broker registered its directory id. Or all of its logs without a suffix may be assigned to the broker,
 *   and those with the current topic id are in no other directory and include an in-sync or sole replica.
 * - none: nothing links it to this broker. Giving it this broker's ids would turn all of its logs into strays.
 * - possible: anything in between.
 */
function ownership(dir: LogDirFacts, facts: BrokerFacts): 'proven' | 'possible' | 'none' {
  if (facts.directoryIds.includes(dir.meta?.directoryId ?? '')) return 'proven'
  const logs = dir.logs.filter(({ role }) => role === 'current')
  const own = logs.filter((log) => isOwnReplica(log, facts))
  if (own.length === 0) {
    const mayBeOwn = (log: LogFacts): boolean =>
      mayBeAssignedToBroker(log, facts) && !(facts.hasAllPartitions && hasParsableTopicId(log, facts))
    const isUnknown = logs.length === 0 || logs.some(mayBeOwn)
    return isUnknown && facts.dirs.some((other) => hasValidMeta(other) && other.meta?.broker === facts.broker)
      ? 'possible'
      : 'none'
  }
  const isAlone = own.every(({ folder }) => facts.current.get(folder)?.length === 1)
  const isNeeded = own.some((log) => wasInSyncOrOnlyReplica(log, facts))
  return isAlone && isNeeded && logs.every((log) => mayBeAssignedToBroker(log, facts)) ? 'proven' : 'possible'
}

function isOwnReplica(log: LogFacts, facts: BrokerFacts): boolean {
  return mayBeAssignedToBroker(log, facts) && hasCurrentTopicId(log, facts)
}

/**
 * Returns the directory id that the broker registered but that no directory has now. Returns null unless all
 * directories were read, there is exactly one such id, and exactly one log directory has no id of its own.
 */
function unclaimedId(facts: BrokerFacts): string | null {
  const scanned = facts.dirs.filter(({ isScanned }) => isScanned)
  const claimed = new Set(scanned.filter(hasValidMeta).flatMap(({ meta }) => meta?.directoryId ?? []))
  const [only = null, ...others] = facts.directoryIds.filter((id) => !claimed.has(id))
  return others.length === 0 && scanned.length - claimed.size === 1 && !hasUnreadDir(facts) ? only : null
}

/**
 * Recovers a directory's id from its damaged meta.properties. If the file does not show it, the result is `unclaimedId`
 * for a directory in log.dirs, and null for a metadata-only directory.
 */
function recoverDirectoryId({ metaText, isScanned }: LogDirFacts, facts: BrokerFacts): string | null {
  return /^directory\.id=([\w-]{22})$/m.exec(metaText ?? '')?.[1] ?? (isScanned ? unclaimedId(facts) : null)
}

/** Builds the format command for this node. A controller whose settings list no voters belongs to a dynamic quorum. */
function formatCommandOf(clusterId: string, layout: BrokerFacts['layout']): string {
  const { isController, voters, hasUnreadVoters } = layout?.config ?? {}
  return storageFormatCommand(clusterId, isController === true && voters === null && !hasUnreadVoters)
}

function writeMeta({ path: dir, metaText }: LogDirFacts, facts: BrokerFacts, directoryId: string | null): Change[] {
  const text = metaPropertiesText(
    { broker: facts.broker, clusterId: expectedClusterIdOf(facts), directoryId },
    facts.kafkaKind !== 'zookeeper',
  )
  return replaceFileChanges(join(dir, META_PROPERTIES), text, metaText !== null, facts)
}

import { basename } from 'node:path'
import { type Files, type Ownership, unusable } from '../../hosts/files.js'
import type { Layout, NodeConfig } from '../../hosts/layout.js'
import { type Entry, mostCommonOwner } from '../log-dir/entries.js'
import type { MetadataLog } from './metadata-log.js'

/**
 * The kinds of Kafka that treat a disk differently. `kraft` is KRaft from 3.7 on, which has directory ids and renames
 * an unknown log to a stray. `earlyKraft` is KRaft before 3.7, which deletes such a log.
 */
export const KAFKA_VARIANTS = ['kraft', 'earlyKraft', 'zookeeper'] as const
export type KafkaVariant = (typeof KAFKA_VARIANTS)[number]

/** A node's role in the KRaft quorum. An `onlyVoter` holds the only authoritative copy of the metadata log. */
export type QuorumRole = 'broker' | 'voter' | 'onlyVoter'

/** The user that the broker runs as. `mode` holds the permissions that a remedy gives to a file that it writes. */
export interface BrokerOsUser extends Ownership {
  /** False if the files suggest several users, of which this is the most likely. */
  readonly isCertain: boolean
}

/**
 * Detects the kind of Kafka that last wrote the disks, which is the one that will start unless it is being upgraded.
 * Returns null if server.properties and the meta.properties files do not show it.
 * @param metaVersions the `version` of each meta.properties, which is 0 in ZooKeeper mode
 */
export function detectKafkaVariant(
  config: NodeConfig | null,
  metaVersions: readonly number[],
  hasDirectoryIds: boolean,
): KafkaVariant | null {
  const mode = config?.mode ?? modeOfMetaVersions(metaVersions)
  if (mode !== 'kraft') return mode
  if (hasDirectoryIds) return 'kraft'
  return metaVersions.length === 0 ? null : 'earlyKraft'
}

/** The mode in which the directories were formatted, or null if there is none or they disagree. */
export function modeOfMetaVersions(metaVersions: readonly number[]): NodeConfig['mode'] {
  if (new Set(metaVersions).size !== 1) return null
  return metaVersions[0] === 0 ? 'zookeeper' : 'kraft'
}

/**
 * Detects the node's role in the quorum. The number of voters can come from its settings, its metadata log and the
 * cluster. A voter is an `onlyVoter` if all of these sources that know the number agree that it is 1. Returns null if
 * it is unknown whether the node is a voter, or if it is a voter and no source knows the number.
 * @param clusterVoters the voters that the cluster has reported, or null if it has not
 */
export function detectQuorumRole(
  broker: number,
  config: NodeConfig | null,
  onDisk: MetadataLog['voters'],
  clusterVoters: readonly number[] | null,
): QuorumRole | null {
  const byDisk = onDisk?.length === 1 ? onDisk[0]?.id === broker : undefined
  const votes = config?.mode == null ? (clusterVoters?.includes(broker) ?? byDisk) : config.isController
  if (votes === undefined) return null
  // A controller outside the voter set only observes, and fetches the metadata log as a broker does.
  if (!votes || clusterVoters?.includes(broker) === false) return 'broker'
  const counts = [config?.voters, onDisk?.length, clusterVoters?.length].filter((count) => count != null)
  if (counts.length === 0) return null
  return counts.every((count) => count === 1) ? 'onlyVoter' : 'voter'
}

/**
 * Detects the user that the broker runs as. The best evidence is its process or service, then the owner of server.log,
 * and then the owners of the log directories. Files owned by root are ignored, because a restore can leave a whole
 * directory owned by root, and a broker that does run as root can use any file. Example: if root and user 999 own the
 * directories, the result is 999. If users 1001 and 999 own them, the result is uncertain.
 * @param tops the entries of each log directory
 */
export async function detectBrokerOsUser(
  files: Files,
  tops: readonly (readonly Entry[])[],
  layout: Layout | null,
): Promise<BrokerOsUser> {
  const owners = tops.flatMap((entries) => mostCommonOwner(entries) ?? []).filter(({ uid }) => uid !== 0)
  if (layout?.user != null) {
    const { uid, gid } = owners.find((owner) => owner.uid === layout.user?.uid) ?? layout.user
    return { uid, gid, mode: 0o644, isCertain: true }
  }
  const log = layout?.serverLog ?? ''
  const writer = basename(log) === 'server.log' ? await files.stat(log).catch(unusable) : null
  if (writer !== null && writer.uid !== 0) {
    const isCertain = tops.flat().some(({ info }) => info.uid === writer.uid)
    const { gid } = owners.find(({ uid }) => uid === writer.uid) ?? writer
    return { uid: writer.uid, gid, mode: 0o644, isCertain }
  }
  const share = (uid: number): number => tops.flat().filter(({ info }) => info.uid === uid).length
  const { uid = 0, gid = 0 } = owners.toSorted((a, b) => share(b.uid) - share(a.uid))[0] ?? {}
  return { uid, gid, mode: 0o644, isCertain: owners.every((owner) => owner.uid === uid) }
}

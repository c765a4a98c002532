import { basename } from 'node:path'
import { type Files, type Ownership, unusable } from '../files/files.js'
import type { Layout, NodeConfig } from '../files/layout.js'
import { type Entry, mostCommonOwner } from '../log-dir/entries.js'
import type { MetadataLog } from './metadata-log.js'

/**
 * The kinds of Kafka that treat a disk differently. kraft: KRaft from 3.7 on, which notes directory ids and renames a
 * log that it does not know to a stray. earlyKraft: KRaft before that, which deletes such a log.
 */
export const LINES = ['kraft', 'earlyKraft', 'zookeeper'] as const
export type Line = (typeof LINES)[number]

/** onlyVoter: its metadata log is the cluster's only one that counts. */
export type Role = 'broker' | 'voter' | 'onlyVoter'

/** The user that the broker runs as, with the mode of a new file. */
export interface User extends Ownership {
  /** False: the files allow several users, and this is the likeliest. */
  readonly isCertain: boolean
}

/**
 * The disks show the version that wrote them last, which is the one that starts unless it is being upgraded.
 * Null: neither server.properties nor any meta.properties shows the mode.
 * @param metaVersions of the meta.properties files, which is 0 in ZooKeeper mode
 */
export function lineOf(
  config: NodeConfig | null,
  metaVersions: readonly number[],
  hasDirectoryIds: boolean,
): Line | null {
  const [version, other] = new Set(metaVersions)
  const byDisks = version === undefined || other !== undefined ? null : version === 0 ? 'zookeeper' : 'kraft'
  const mode = config?.mode ?? byDisks
  if (mode !== 'kraft') return mode
  if (hasDirectoryIds) return 'kraft'
  return version === undefined ? null : 'earlyKraft'
}

/**
 * A node is the only voter if everything that counts the voters says so: its settings, its metadata log and the
 * cluster. Null: nothing shows whether it votes, or whether others do.
 * @param clusterVoters as the cluster has reported them. Null: it has not.
 */
export function roleOf(
  broker: number,
  config: NodeConfig | null,
  onDisk: MetadataLog['voters'],
  clusterVoters: readonly number[] | null,
): Role | null {
  const byDisk = onDisk?.length === 1 ? onDisk[0]?.id === broker : undefined
  const votes = config?.mode == null ? (clusterVoters?.includes(broker) ?? byDisk) : config.isController
  if (votes === undefined) return null
  if (!votes) return 'broker'
  const counts = [config?.voters, onDisk?.length, clusterVoters?.length].filter((count) => count != null)
  if (counts.length === 0) return null
  return counts.every((count) => count === 1) ? 'onlyVoter' : 'voter'
}

/**
 * The broker's process or service names it. Otherwise it is the owner of server.log, which Kafka itself writes. Without
 * one, the owners of the log directories have to agree. Root counts as an owner in neither case: a restore leaves a whole
 * directory to root, and a broker that does run as root may use anything. Example: directories of root and of 999 give
 * 999; those of 1001 and of 999 leave the user uncertain.
 * @param tops the entries of each log directory
 */
export async function userOf(files: Files, tops: readonly (readonly Entry[])[], layout: Layout | null): Promise<User> {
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

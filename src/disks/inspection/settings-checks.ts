import { join } from 'node:path'
import type { NodeConfig } from '../../hosts/layout.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { isDynamic } from '../../kafka/cluster/voter-set.js'
import { METADATA_FOLDER } from '../log-dir/folder-names.js'
import { type BrokerFacts, endOffsetOfLog, isCurrentLogWithRecords } from './broker-facts.js'
import { faultIf, reactionOnlyInKraft, type StartCheck } from './check.js'
import { FORMER_DIRECTORY_CHECK } from './former-dir-check.js'
import { isWhole, type MetadataLog } from './metadata-log.js'

/**
 * These checks compare a node's settings with those under which its disks were written. They give advice, and have no
 * remedy. A start command can override the settings that were read, so a fault here blocks a start only if it endangers
 * records.
 */
export const SETTINGS_CHECKS = {
  zookeeperDisk: {
    reactions: reactionOnlyInKraft('unrecognised'),
    is: 'was written in ZooKeeper mode, but the settings are for KRaft',
    byHand:
      'Restore the old settings, with zookeeper.connect and without process.roles, and a Kafka before 4.0. Only a migration brings the topics to KRaft. Do not format the disk or delete meta.properties. If the cluster was migrated, the metadata log of this node is missing instead.',
    find: (dir, facts) =>
      faultIf(
        dir === facts.metadataDir && isUnmigrated(facts),
        dir.path,
        null,
        facts.role === 'broker' ? undefined : 'destroys',
      ),
  },
  zookeeperStrays: {
    reactions: reactionOnlyInKraft('unrecognised'),
    is: 'was written in ZooKeeper mode, and a start in KRaft mode has set all of its records aside',
    byHand: `Keep a copy of the -stray folders. If the cluster was never migrated, restore the old settings, move ${METADATA_FOLDER} out, and rename those folders back.`,
    find({ path, logs }, { formattedFor, role }) {
      const filled = logs.filter((log) => endOffsetOfLog(log) > 0)
      const areSetAside = filled.length > 0 && filled.every((log) => log.role === 'stray')
      // A migration needs controllers of its own, so a migrated broker does not vote.
      return faultIf(formattedFor === 'zookeeper' && role !== 'broker' && areSetAside, path, null)
    },
  },
  kraftDisk: {
    reactions: { kraft: null, earlyKraft: null, zookeeper: 'unrecognised' },
    is: 'was written in KRaft mode, but the settings are for ZooKeeper',
    byHand: 'Restore the old settings, with process.roles. Do not edit or delete meta.properties.',
    find: (dir, { dirs, layout, formattedFor }) =>
      faultIf(dir === dirs[0] && formattedFor === 'kraft' && layout?.config?.isMigrating !== true, dir.path, null),
  },
  noVoters: {
    reactions: reactionOnlyInKraft('unrecognised'),
    is: 'was written by a static quorum, but the settings name no voters',
    byHand:
      'Restore controller.quorum.voters: a static quorum elects no leader with controller.quorum.bootstrap.servers alone. Do not format the disk.',
    find: (dir, { metadataDir, layout }) =>
      faultIf(
        dir === metadataDir && dir.metadata !== null && lacksStaticVoters(layout?.config ?? null, dir.metadata),
        join(dir.path, METADATA_FOLDER),
        null,
      ),
  },
  formerDirectory: FORMER_DIRECTORY_CHECK,
} as const satisfies Record<string, StartCheck>

/**
 * Whether the settings are for KRaft, although the disks were written in ZooKeeper mode and never migrated. Version 0
 * in meta.properties does not prove that, because a migrated broker can keep it. But a migrated broker has a metadata
 * log, or else the other controllers know its partitions.
 */
export function isUnmigrated({ layout, formattedFor, dirs, role, voters, partitions }: BrokerFacts): boolean {
  if (layout?.config?.mode !== 'kraft' || formattedFor !== 'zookeeper') return false
  if (dirs.some(({ metadata }) => metadata !== null)) return false
  const logs = dirs.flatMap((dir) => dir.logs.filter(isCurrentLogWithRecords))
  const hasOtherVoters = role !== 'onlyVoter' && voters !== null
  return logs.length > 0 && !(hasOtherVoters && logs.some((log) => partitions.has(partitionName(log))))
}

/**
 * Whether a controller finds its voters neither in its settings nor in its metadata log. A dynamic quorum records them
 * there with their directory ids. An empty log proves nothing, since a new controller joins such a quorum with one.
 */
export function lacksStaticVoters(config: NodeConfig | null, log: MetadataLog): boolean {
  return (
    config?.isController === true &&
    config.voters === null &&
    !config.hasUnreadVoters &&
    isWhole(log) &&
    !isDynamic(log.voters)
  )
}

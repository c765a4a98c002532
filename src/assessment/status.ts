import type { Alarm } from '../incident/detectors/alarm.js'
import type { Reading } from '../incident/state/reading.js'
import { failsClients } from '../kafka/cluster/service.js'
import type { ClusterSnapshot, LogDir, PartitionState } from '../kafka/cluster/snapshot.js'
import { failedVotersOf } from '../kafka/cluster/voters.js'
import { isUnderMinIsr, isUnderReplicated } from '../kafka/replication/in-sync.js'
import { type Reachability, reachabilityOf } from '../kafka/replication/reachability.js'

export interface ClusterStatus {
  readonly snapshot: ClusterSnapshot
  /** By topic, then partition. */
  readonly offline: readonly PartitionState[]
  /** Fewer in-sync replicas than min.insync.replicas, as far as the topic's configuration could be read; offline ones too. */
  readonly underMinIsr: readonly PartitionState[]
  readonly failedLogDirs: readonly LogDir[]
  readonly alarms: readonly Alarm[]
  readonly reachability: Reachability
  readonly doubts: Reading['doubts']
  /** Nothing of the above, every broker up, every voter caught up, and all of it could be read. */
  readonly healthy: boolean
  /** Partitions with a leader and a replica out of sync. They still serve, so `healthy` and exit codes ignore them. */
  readonly underReplicated: readonly PartitionState[]
}

/** What is wrong with a cluster. */
export function statusOf({ snapshot, alarms, doubts, ordersLeft, service, leftOutDirs }: Reading): ClusterStatus {
  const offline = snapshot.partitions.filter(({ leader }) => leader === null)
  const underMinIsr = snapshot.partitions.filter((state) => isUnderMinIsr(state, snapshot))
  const failedLogDirs = (snapshot.logDirs ?? []).filter(({ state }) => state === 'offline')
  const reachability = reachabilityOf(snapshot)
  return {
    snapshot,
    offline,
    underMinIsr,
    underReplicated: snapshot.partitions.filter((state) => state.leader !== null && isUnderReplicated(state)),
    failedLogDirs,
    alarms,
    reachability,
    doubts,
    healthy:
      ordersLeft.length === 0 &&
      leftOutDirs === undefined &&
      !failsClients(service) &&
      failedVotersOf(snapshot).length === 0 &&
      offline.length + underMinIsr.length + failedLogDirs.length + alarms.length + reachability.unserved.length === 0 &&
      // The controllers are an optional source: that this program cannot read them is no fault of the cluster.
      snapshot.problems.every(({ code }) => code === 'controllers') &&
      snapshot.brokers.every(({ state }) => state === 'up'),
  }
}

/** A log directory fails once its disk is full. */
const NEARLY_FULL = 0.95

/** The log directories that are nearly full, the fullest first. */
export function nearlyFullDirsOf({ logDirs }: ClusterSnapshot): (LogDir & { readonly share: number })[] {
  return (logDirs ?? [])
    .map((dir) => ({
      ...dir,
      share: dir.totalBytes && dir.usableBytes !== null ? 1 - dir.usableBytes / dir.totalBytes : 0,
    }))
    .filter(({ share, state }) => state === 'online' && share >= NEARLY_FULL)
    .sort((a, b) => b.share - a.share)
}

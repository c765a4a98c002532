import { partitionsText } from '../../assessment/steps/words.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { reportedLog, reportedLogsOf } from '../../kafka/cluster/replica-log.js'
import type { ServiceFault } from '../../kafka/cluster/service.js'
import {
  answeringBrokers,
  type ClusterSnapshot,
  knownLeader,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { bytesText } from '../../lib/text/bytes.js'
import { readThrottlesOn } from '../wait/follower-lag.js'
import type { Search } from './blocking-batches.js'

/** Something that is normal for a moment, and a fault if it lasts. */
interface Suspect {
  /** It stays the same for as long as nothing has advanced. */
  readonly key: string
  readonly fault: ServiceFault
  /** Where a damaged batch would explain it. */
  readonly searches: readonly Search[]
}

export interface Suspects {
  readonly suspects: readonly Suspect[]
  readonly notes: readonly string[]
  readonly notChecked: readonly string[]
}

const ANSWER_MS = 10_000

/** A follower stops within one fetch of the damage, and a coordinator anywhere in its log. */
const FETCHES = { follower: 2, coordinator: 256 }

/** The coordinators that have not loaded a partition which they lead. */
export async function unloadedCoordinators(
  cluster: Pick<Cluster, 'unloadedCoordinators' | 'leaderStarts'>,
  snapshot: ClusterSnapshot,
  partitions: readonly PartitionState[],
): Promise<Suspects> {
  const { unloaded, notChecked } = await cluster.unloadedCoordinators(partitions, answeringBrokers(snapshot))
  const starts =
    unloaded.length === 0
      ? null
      : await cluster.leaderStarts(
          unloaded.map(({ state }) => state),
          ANSWER_MS,
        )
  const suspects = [...Map.groupBy(unloaded, ({ leader, error }) => `${leader} ${error}`)].flatMap(
    ([key, same]): Suspect | [] => {
      const [first] = same
      if (first === undefined) return []
      const { leader, error } = first
      const names = same.map(({ state: { topic, partition } }) => ({ topic, partition }))
      const isLoading = error === 'COORDINATOR_LOAD_IN_PROGRESS'
      const fault: ServiceFault = {
        code: isLoading ? 'loadingCoordinator' : 'failedCoordinator',
        broker: leader,
        partitions: names,
        cause: `The coordinator on broker ${leader} has not loaded ${partitionsText(names)} (${error}), so the groups or transactions there cannot work.`,
        fix: isLoading
          ? 'A large log can take minutes.'
          : `Restart broker ${leader}, so that another replica becomes the coordinator.`,
      }
      const searches = same.map(({ state }) => ({
        state,
        leader,
        offset: starts?.get(state)?.offset ?? 0,
        fetches: FETCHES.coordinator,
      }))
      return { key: isLoading ? key : `${key} ${names.map(partitionName)}`, fault, searches: isLoading ? [] : searches }
    },
  )
  return { suspects, notes: [], notChecked }
}

/**
 * The running followers that lag, one suspect for each leader that they copy from. A fetcher takes its partitions in
 * turn, so it has stalled only if none of them advances. A throttled one can pause for long, and is no suspect.
 */
export async function laggingFollowers(
  cluster: Pick<Cluster, 'readReplicaLogs' | 'throttles'>,
  snapshot: ClusterSnapshot,
  partitions: readonly PartitionState[],
): Promise<Suspects> {
  const brokers = answeringBrokers(snapshot)
  const asked = partitions.flatMap((state) => {
    const leader = knownLeader(state.leader)
    const behind = state.replicas.filter(
      (id) => brokers.includes(id) && !state.isr.includes(id) && !state.offlineReplicas.includes(id),
    )
    return leader !== null && brokers.includes(leader) && behind.length > 0
      ? { ...state, replicas: [leader, ...behind] }
      : []
  })
  const read =
    asked.length === 0
      ? []
      : await cluster.readReplicaLogs(asked, { durationMs: ANSWER_MS, history: false, placements: true })
  const lagging = read.flatMap(({ state, replicas }) => {
    const logs = reportedLogsOf({ replicas })
    const ahead = logs.find(({ broker }) => broker === state.leader)
    return logs.flatMap((log) =>
      ahead !== undefined && log.logEndOffset < ahead.logEndOffset ? { state, log, ahead } : [],
    )
  })
  const notChecked = read.some(({ replicas }) => !replicas.every(reportedLog))
    ? ['whether all lagging followers advance (not all logs were reported)']
    : []
  const suspects: Suspect[] = []
  for (const [pair, same] of Map.groupBy(lagging, ({ log, ahead }) => `${ahead.broker} ${log.broker}`)) {
    const [leader = 0, follower = 0] = pair.split(' ').map(Number)
    const names = same.map(({ state: { topic, partition } }) => ({ topic, partition }))
    if (
      (
        await readThrottlesOn(
          cluster,
          names.map((name) => ({ ...name, leader, follower })),
        )
      )?.length !== 0
    ) {
      notChecked.push(`whether broker ${follower} catches up (its replication may be throttled)`)
      continue
    }
    suspects.push({
      key: `${pair} ${same.map(({ state, log }) => `${partitionName(state)} ${state.leaderEpoch} ${log.logEndOffset}`)}`,
      fault: {
        code: 'stalledFollower',
        broker: follower,
        partitions: names,
        cause: `Broker ${follower} lags behind broker ${leader} in ${partitionsText(names)}, and copies nothing.`,
        fix: `Check that it can reach broker ${leader}, and read its log. A fetcher that has given a partition up goes on after a restart of broker ${follower}.`,
      },
      searches: same.map(({ state, log, ahead }) => ({
        state,
        leader,
        offset: log.logEndOffset,
        fetches: FETCHES.follower,
        ...(log.logEndOffset >= (ahead.highWatermark ?? ahead.logEndOffset) && { heir: follower }),
      })),
    })
  }
  const notes = (lagging.length === 0 ? [] : (snapshot.logDirs ?? [])).flatMap(({ broker, path, usableBytes }) => {
    const needed = lagging
      .filter(({ log }) => log.broker === broker && log.logDir === path)
      .reduce((sum, { log, ahead }) => sum + (ahead.sizeBytes ?? 0) - (log.sizeBytes ?? 0), 0)
    return usableBytes === null || needed <= usableBytes
      ? []
      : `Broker ${broker} needs ${bytesText(needed)} in ${path} to catch up, and has ${bytesText(usableBytes)}. Enlarge that disk or move replicas off it, or it fails.`
  })
  return { suspects, notes, notChecked }
}

import { ErrorCode } from '../protocol/error-codes.js'
import { DescribeQuorum, METADATA_TOPIC } from '../protocol/rpc/describe-quorum.js'
import { ZERO_UUID } from '../protocol/schema/types.js'
import type { BrokerLink } from './broker-link.js'
import { knownOffsetFromWire, offsetFromWire } from './offset.js'
import type { Quorum } from './snapshot.js'
import { isDynamic } from './voter-set.js'

export type QuorumRead =
  | {
      readonly kind: 'read'
      readonly quorum: Quorum & { readonly leader: number | null }
      /** Brokers whose view of the metadata lags behind the controller's. */
      readonly behind: ReadonlySet<number>
    }
  | { readonly kind: 'noQuorum'; readonly text: string }
  | { readonly kind: 'notAllowed' }
  /** ZooKeeper mode. */
  | { readonly kind: 'notOffered' }

/**
 * Brokers fetch metadata all the time, with a no-op record every 500 ms. One that lags by this long has a stale view.
 */
const STALE_AFTER_MS = 3_000

/** @throws TransportError */
export async function readQuorum(link: BrokerLink, timeoutMs: number): Promise<QuorumRead> {
  if ((await link.versionFor(DescribeQuorum, timeoutMs)) === null) return { kind: 'notOffered' }
  const { body } = await link.request(
    DescribeQuorum,
    { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] },
    { timeoutMs },
  )
  const partition = body.topics[0]?.partitions[0]
  const errorCode = body.errorCode !== 0 ? body.errorCode : (partition?.errorCode ?? 0)
  if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return { kind: 'notAllowed' }
  if (errorCode !== 0 || partition === undefined || partition.leaderId < 0) {
    return { kind: 'noQuorum', text: `no voter leads: DescribeQuorum answered ${errorCode}` }
  }
  // A new leader knows its high watermark only once a majority has fetched from it.
  const highWatermark = knownOffsetFromWire(partition.highWatermark)
  if (highWatermark === null)
    return { kind: 'noQuorum', text: `no majority of the voters follows their leader, node ${partition.leaderId}` }
  const leaderTime = partition.currentVoters.find(
    (voter) => voter.replicaId === partition.leaderId,
  )?.lastCaughtUpTimestamp
  const isRecent = (at: bigint): boolean =>
    leaderTime !== undefined && leaderTime > 0n && at > 0n && leaderTime - at <= BigInt(STALE_AFTER_MS)
  const isCaughtUp = (replica: (typeof partition.currentVoters)[number]): boolean =>
    replica.replicaId === partition.leaderId ||
    // The log of an idle quorum may not grow, so the offset of a dead replica can stay at the high watermark.
    (replica.logEndOffset >= partition.highWatermark &&
      (replica.lastFetchTimestamp <= 0n || isRecent(replica.lastFetchTimestamp))) ||
    isRecent(replica.lastCaughtUpTimestamp)
  const replicas = newestOfEach([...partition.observers, ...partition.currentVoters])
  const observers = newestOfEach(partition.observers)
  // A voter is judged by its own entry. An observer with the same id is its node on another disk, and has no vote.
  const voters = partition.currentVoters.map((voter) => ({
    id: voter.replicaId,
    directoryId: voter.replicaDirectoryId === ZERO_UUID ? null : voter.replicaDirectoryId,
    listeners: body.nodes.find(({ nodeId }) => nodeId === voter.replicaId)?.listeners ?? [],
    logEndOffset: knownOffsetFromWire(voter.logEndOffset),
    caughtUp: isCaughtUp(voter),
    ...(!isCaughtUp(voter) && isRecent(voter.lastFetchTimestamp) && { isFetching: true as const }),
  }))
  const joinable = observers.filter((one) => isCaughtUp(one) && one.replicaDirectoryId !== ZERO_UUID)
  return {
    kind: 'read',
    behind: new Set(replicas.flatMap((replica) => (isCaughtUp(replica) ? [] : replica.replicaId))),
    quorum: {
      leader: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      highWatermark,
      voters,
      observers: new Map(observers.map((one) => [one.replicaId, offsetFromWire(one.logEndOffset)])),
      ...(isDynamic(voters) && { joinable: new Map(joinable.map((one) => [one.replicaId, one.replicaDirectoryId])) }),
    },
  }
}

/**
 * Keeps the entry with the highest offset for each id, which is the one that still fetches. A broker whose metadata
 * directory was formatted again is also listed with its old directory id for some minutes (measured on 4.4.0).
 */
function newestOfEach<Entry extends { readonly replicaId: number; readonly logEndOffset: bigint }>(
  entries: readonly Entry[],
): Entry[] {
  const newest = new Map<number, Entry>()
  for (const entry of entries) {
    const known = newest.get(entry.replicaId)
    if (known === undefined || entry.logEndOffset > known.logEndOffset) newest.set(entry.replicaId, entry)
  }
  return [...newest.values()]
}

import type { CopyTarget } from '../../incident/state/progress.js'
import { hasRole, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import {
  lacksRecordsOf,
  mayReturnWithRecords,
  type Partition,
  type Replica,
  replicaOnBroker,
  replicasAndOldDisksBestFirst,
} from './partition.js'
import { LOG_COPY_STEP_KEYS } from './step-key.js'
import type { World } from './world.js'

/** A possible log copy: an offline partition's best log is on a readable disk (`source`), and could replace one of `targets`. */
export interface LogCopyOffer {
  readonly partition: Partition
  readonly source: Replica
  readonly targets: readonly Replica[]
}

function isCopyDeclined({ settled }: World): boolean {
  return LOG_COPY_STEP_KEYS.some((key) => settled.has(key))
}

const cache = new WeakMap<World, readonly LogCopyOffer[]>()

/** The log copy for which the operator has named a target, with the logs that are still to be copied. Null if there is none. */
export function pendingLogCopy(
  world: World,
): { readonly target: CopyTarget; readonly offers: readonly LogCopyOffer[] } | null {
  const target = world.copies.find(({ phase }) => phase === 'named')
  if (target === undefined) return null
  const names = new Set(target.partitions)
  const offers = logCopyOffers(world).filter(({ partition }) => names.has(partitionName(partition.state)))
  return offers.length === 0 ? null : { target, offers }
}

/**
 * The offline partitions whose best log can be copied to a surviving replica, which keeps the original offsets. They
 * are not elected, and their brokers are not started, until the copy is made or declined. Example: broker 1 is dead,
 * but its disk has offsets 0-14, and broker 2 has 0-9. After an election, 10-14 could only be replayed.
 */
export function logCopyOffers(world: World): readonly LogCopyOffer[] {
  const known = cache.get(world)
  if (known !== undefined) return known
  const hasSource = [...world.hosts.values()].some(({ disks }) => disks.mounts.length > 0)
  const offers = !hasSource || isCopyDeclined(world) ? [] : offersIn(world)
  cache.set(world, offers)
  return offers
}

function offersIn(world: World): LogCopyOffer[] {
  const { partitions, copies, reading } = world
  const named = new Map(copies.flatMap((copy) => copy.partitions.map((name) => [name, copy])))
  return partitions.flatMap((partition) => {
    const { state } = partition
    if (state.leader !== null || partition.replicas.every(({ fate }) => fate !== 'readable')) return []
    const name = partitionName(state)
    const earlier = named.get(name)
    // A new copy is offered only if the cluster runs and the operator has not chosen a leader for the partition.
    if (earlier === undefined && (!reading.isLive || partition.choice?.kind === 'leader')) return []
    // Each partition gets one attempt. If one target has refused the log, stopping another one would be in vain.
    if (earlier !== undefined && earlier.phase !== 'named') return []
    // Offer no copy during a reassignment, which can remove the target, or with tiered storage, which is untested.
    if (reading.moveTargets.has(name) || reading.snapshot.topicConfigs.get(state.topic)?.remoteStorage === true)
      return []
    // Offer no copy while an unread replica may return with records, since its log may make the copy unnecessary. Do
    // not wait for a replica that may be emptied and is in the ISR, ELR or last known ELR, because Kafka could elect
    // its empty log when it returns.
    const isAwaited = (replica: Replica): boolean => !replica.isSuspect || !hasRole(replica.broker, state)
    if (
      partition.replicas.some((replica) => replica.log === null && mayReturnWithRecords(replica) && isAwaited(replica))
    )
      return []
    // An interrupted copy may have left the whole log on the target without its checkpoints, so ignore the target's
    // log.
    const rivals = partition.replicas.filter(({ broker }) => earlier?.folder === undefined || broker !== earlier.broker)
    const source = bestOnReadableDisk(state, rivals)
    const targets = partition.replicas.filter(
      (replica) => canTake(world, replica) && (earlier?.broker ?? replica.broker) === replica.broker,
    )
    return source === null || targets.length === 0 ? [] : [{ partition, source, targets }]
  })
}

/**
 * Returns the replica to copy from, or null. Its log must be on a mounted old disk ('readable'), be undamaged
 * (`isExact`) and rank first. It must also hold records that are missing from each known log whose broker runs or will
 * return.
 */
function bestOnReadableDisk(state: PartitionState, replicas: readonly Replica[]): Replica | null {
  const [best] = replicasAndOldDisksBestFirst({ state, replicas }, ({ source }) => source === 'disk')
  if (best?.fate !== 'readable' || !best.isExact) return null
  const isNeeded = replicas.every(({ log, returns }) => log === null || !returns || lacksRecordsOf(log, best))
  return isNeeded ? replicaOnBroker(replicas, best.broker) : null
}

/** Whether a replica can be the target of a copy: its broker must be able to start with all its directories intact. */
function canTake({ hosts }: World, { broker, access, fate, returns }: Replica): boolean {
  const host = hosts.get(broker)
  if (host === undefined || host.failedDirs.length > 0) return false
  if (host.state === 'up') return access === 'live'
  return (
    host.state === 'down' && returns && fate === 'kept' && host.disks.pending.every(({ disks }) => disks === 'intact')
  )
}

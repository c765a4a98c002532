import type { CopyTarget } from '../../incident/record.js'
import { hasRole, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { lacks, mayHold, type Partition, type Replica, rankedWithDisks, replicaOn } from './partition.js'
import { COPY_KEYS } from './step.js'
import type { World } from './world.js'

/** An offline partition whose best log is on a readable disk, and the replicas that could take it. */
export interface CopyOffer {
  readonly partition: Partition
  readonly source: Replica
  readonly targets: readonly Replica[]
}

function isDeclined({ settled }: World): boolean {
  return COPY_KEYS.some((key) => settled.has(key))
}

const cache = new WeakMap<World, readonly CopyOffer[]>()

/** The copy that the operator has named a target for, with the logs that are still to be copied. Null: none is. */
export function openCopy(world: World): { readonly target: CopyTarget; readonly offers: readonly CopyOffer[] } | null {
  const target = world.copies.find(({ phase }) => phase === 'named')
  if (target === undefined) return null
  const names = new Set(target.partitions)
  const offers = copyOffers(world).filter(({ partition }) => names.has(partitionName(partition.state)))
  return offers.length === 0 ? null : { target, offers }
}

/** These partitions are not elected, and their brokers not started, until the copy is made or declined. */
export function copyOffers(world: World): readonly CopyOffer[] {
  const known = cache.get(world)
  if (known !== undefined) return known
  const hasSource = [...world.hosts.values()].some(({ disks }) => disks.mounts.length > 0)
  const offers = !hasSource || isDeclined(world) ? [] : offersIn(world)
  cache.set(world, offers)
  return offers
}

function offersIn(world: World): CopyOffer[] {
  const { partitions, copies, reading } = world
  const named = new Map(copies.flatMap((copy) => copy.partitions.map((name) => [name, copy])))
  return partitions.flatMap((partition) => {
    const { state } = partition
    if (state.leader !== null) return []
    const name = partitionName(state)
    const earlier = named.get(name)
    // One attempt for each partition: what one target refuses, the next would be stopped for in vain.
    if (earlier === undefined ? !reading.isLive || partition.choice?.kind === 'leader' : earlier.phase !== 'named')
      return []
    // A pending move can drop the target, and the remote segments of a tiered log were not measured with a copy.
    if (reading.moveTargets.has(name) || reading.snapshot.topicConfigs.get(state.topic)?.remoteStorage === true)
      return []
    // An unread replica that will return may make the copy needless. One that may lead with an empty log is not awaited.
    const isAwaited = (replica: Replica): boolean => !replica.isSuspect || !hasRole(replica.broker, state)
    if (partition.replicas.some((replica) => replica.log === null && mayHold(replica) && isAwaited(replica))) return []
    // An interrupted run may have left the whole log on the target, and not yet its checkpoints.
    const rivals = partition.replicas.filter(({ broker }) => earlier?.folder === undefined || broker !== earlier.broker)
    const source = bestOnReadableDisk(state, rivals)
    const targets = partition.replicas.filter(
      (replica) => canTake(world, replica) && (earlier?.broker ?? replica.broker) === replica.broker,
    )
    return source === null || targets.length === 0 ? [] : [{ partition, source, targets }]
  })
}

/** The mounted disk that will not be used again, if its log is the best and no replica that returns has all of it. */
function bestOnReadableDisk(state: PartitionState, replicas: readonly Replica[]): Replica | null {
  const [best] = rankedWithDisks({ state, replicas }, ({ source }) => source === 'disk')
  if (best?.fate !== 'readable' || !best.isExact) return null
  const isNeeded = replicas.every(({ log, returns }) => log === null || !returns || lacks(log, best))
  return isNeeded ? replicaOn(replicas, best.broker) : null
}

/** The broker has to start again with all of its directories as they are. */
function canTake({ hosts }: World, { broker, access, fate, returns }: Replica): boolean {
  const host = hosts.get(broker)
  if (host === undefined || host.failedDirs.length > 0) return false
  if (host.state === 'up') return access === 'live'
  return (
    host.state === 'down' && returns && fate === 'kept' && host.disks.pending.every(({ disks }) => disks === 'intact')
  )
}

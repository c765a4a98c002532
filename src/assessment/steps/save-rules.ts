import { rangesOf } from '../../incident/observe-partitions.js'
import { lastLeader } from '../../kafka/cluster/snapshot.js'
import { byEpoch, distinctOffsets } from '../../kafka/replication/loss.js'
import { type LostRange, mergeRanges, withoutRanges } from '../../kafka/replication/ranges.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { copyOffers } from './copy-offers.js'
import { findingsOf, indexOf, MOST_SAVES } from './findings.js'
import { lookAtHosts } from './host-rules.js'
import { mayHold, type Partition, type Replica, replicaOn, type Unsaved } from './partition.js'
import { type ProposedStep, stepKey, type WantedRecords } from './step.js'
import { leadsAloneWithoutHistory, type World } from './world.js'

/**
 * A killed broker can lose records that it had not flushed, and still be elected. So the newest records of the best live
 * log are saved before an unread replica may lead: this many bytes over all partitions, which takes seconds.
 */
const PRECAUTION_BYTES = 64 * 1024 * 1024
/** Maximum offsets of one partition in that precaution, until such a replica is about to start. */
const PRECAUTION_OFFSETS = 1_000
/** The size that is assumed for a record where the broker does not report that of the log. Bytes. */
const ASSUMED_RECORD_BYTES = 10_000

interface Wanted {
  readonly partition: Partition
  readonly replicas: WantedRecords['replicas']
  readonly diverged: readonly LostRange[]
}

/**
 * urgent: what another log is known to lack, and what was written to an emptied log or to the last leader alone.
 * doubtful: also what a leader that was not read may lack above any high watermark. newest: also the precaution below it.
 * deep: that precaution without its limit of offsets.
 */
type Extent = 'urgent' | 'doubtful' | 'newest' | 'deep'

/** The records of a partition that a step needs saved. Only `AHEAD` is asked about partitions with a leader. */
type Due = (partition: Partition) => readonly Unsaved[]

const AHEAD: Due = (partition) => findingsOf(partition).unsaved

/** Saves ahead of any decision. A precaution against an unread log waits for a look at its host, which may make it needless. */
export function saveAhead(world: World): ProposedStep | null {
  const isLookDue = lookAtHosts(world).some(({ action }) => !world.settled.has(stepKey(action)))
  return saveFromBrokers(world, null, AHEAD, isLookDue ? 'urgent' : 'newest')
}

/** Saves what a start or an election would truncate. Null: all of it that is in reach is saved. */
export function saveBefore(world: World, due: Due): ProposedStep | null {
  return saveFromBrokers(world, null, due) ?? saveFromDisk(world, due)
}

/** The whole precaution, before a start that may make a leader of a replica that was not read. */
export function saveBeforeUnread(world: World): ProposedStep | null {
  return saveFromBrokers(world, null, () => NONE, 'deep')
}

/**
 * The records that running brokers have to give. `toStop`: only those of a broker that is about to be stopped, and
 * without precautions if Kafka may elect it at any moment.
 */
export function saveFromBrokers(
  world: World,
  toStop: { readonly broker: number; readonly isUrgent: boolean } | null = null,
  due = AHEAD,
  extent: Extent = toStop?.isUrgent === true ? 'urgent' : 'newest',
): ProposedStep | null {
  const isFailing = (broker: number): boolean => (world.hosts.get(broker)?.failedDirs.length ?? 0) > 0
  const wantedOf = (failing: boolean): Wanted[] => {
    const isSource = ({ source, broker }: Replica): boolean =>
      source === 'broker' && (toStop === null || broker === toStop.broker) && isFailing(broker) === failing
    const wanted = wantedFrom(world, isSource, extent, due)
    return toStop === null ? wanted : [...wanted, ...takenAway(world, isSource, extent, wanted)]
  }
  // Reading a broker with a failed directory is a risk, so it gives only what no other broker has.
  const healthy = wantedOf(false)
  if (healthy.length > 0) return saveDraft(healthy, null, [])
  const failing = [...world.hosts.keys()].some(isFailing) ? wantedOf(true) : []
  if (failing.length === 0) return null
  const brokers = [...new Set(failing.flatMap(({ replicas }) => replicas.map(({ broker }) => broker)))]
  brokers.sort((a, b) => a - b)
  return { ...saveDraft(failing, null, brokers), accept: ['readFailingBroker'] }
}

/**
 * The logs that a stop puts out of reach while an unavailable replica may hold other records. That one can be elected
 * before the broker is back. A log that may have been emptied is saved whole if it is small, also before an urgent stop.
 */
function takenAway(
  { partitions }: World,
  isSource: (replica: Replica) => boolean,
  extent: Extent,
  wanted: readonly Wanted[],
): Wanted[] {
  const covered = new Set(wanted.map(({ partition }) => partition))
  const contested = partitions.flatMap((partition) => {
    const { state, replicas, saves } = partition
    const own = replicas.find(isSource)
    const isAlone = state.leader === null || (state.leader === own?.broker && state.isr.length === 1)
    const hasRival = replicas.some((replica) => replica.access === 'away' && !replica.hasFollowed && mayHold(replica))
    const isDue = own !== undefined && isAlone && hasRival && saves < MOST_SAVES && !covered.has(partition)
    return isDue ? [{ partition, own }] : []
  })
  return contested.flatMap(({ partition, own }) => {
    const { broker, log } = own
    const isWhole =
      log !== null && leadsAloneWithoutHistory(broker, partition.state, log) && (log.sizeBytes ?? 0) <= PRECAUTION_BYTES
    const newest = extent === 'newest' ? newestRecords(partition, own, PRECAUTION_BYTES / contested.length, extent) : []
    const ranges = isWhole ? withoutRanges(rangesOf(log), partition.secured) : newest
    return ranges.length === 0 ? [] : [{ partition, replicas: [{ broker, ranges }], diverged: [] }]
  })
}

/** The records that a mounted disk has to give, one broker at a time. */
export function saveFromDisk(world: World, due = AHEAD): ProposedStep | null {
  for (const { id, disks } of world.hosts.values()) {
    if (disks.mounts.length === 0) continue
    const toCopy = new Set(copyOffers(world).map(({ source }) => source))
    const wanted = wantedFrom(
      world,
      (replica) => replica.broker === id && replica.source === 'disk' && !toCopy.has(replica),
      'doubtful',
      due,
    )
    if (wanted.length > 0) return saveDraft(wanted, { broker: id, mounts: disks.mounts }, [])
  }
  return null
}

/** Saves these offsets from a broker's mounted disk. */
export function saveFromMounts(
  { hosts }: World,
  broker: number,
  parts: readonly { readonly partition: Partition; readonly ranges: readonly LostRange[] }[],
): ProposedStep {
  const wanted = parts.map(
    ({ partition, ranges }): Wanted => ({ partition, replicas: [{ broker, ranges }], diverged: ranges }),
  )
  return saveDraft(wanted, { broker, mounts: hosts.get(broker)?.disks.mounts ?? [] }, [])
}

function wantedFrom(world: World, isSource: (replica: Replica) => boolean, extent: Extent, due: Due): Wanted[] {
  const hasPrecaution = extent === 'newest' || extent === 'deep'
  const { toSave, offline } = indexOf(world)
  const exposedCount = hasPrecaution ? toSave.filter((one) => findingsOf(one).exposed.length > 0).length : 0
  const wanted: Wanted[] = []
  for (const partition of due === AHEAD ? toSave : offline) {
    const unsaved = due(partition)
    const exposed = hasPrecaution ? firstSource(partition, findingsOf(partition).exposed, isSource) : undefined
    if (unsaved.length === 0 && exposed === undefined) continue
    const newest =
      exposed === undefined ? [] : newestRecords(partition, exposed, PRECAUTION_BYTES / exposedCount, extent)
    const entries = unsaved.filter(({ replica }) => isSource(replica))
    if (entries.length + newest.length === 0) continue
    const replicas: WantedRecords['replicas'][number][] = []
    let diverged: readonly LostRange[] = NONE
    for (const replica of partition.replicas) {
      const entry = entries.find((candidate) => candidate.replica === replica)
      const own: readonly LostRange[] = entry?.diverged ?? NONE
      const isTailDue = extent !== 'urgent' || replica.isRefilled || replica.broker === lastLeader(partition.state)
      const tail = isTailDue ? (entry?.doubtful ?? NONE) : NONE
      const ranges = mergeRanges(own.concat(tail, replica === exposed ? newest : NONE))
      if (ranges.length > 0) replicas.push({ broker: replica.broker, ranges })
      if (own.length > 0) diverged = diverged.concat(own)
    }
    if (replicas.length > 0) wanted.push({ partition, replicas: orNone(replicas), diverged })
  }
  return wanted
}

function firstSource(
  { replicas }: Partition,
  brokers: readonly number[],
  isSource: (replica: Replica) => boolean,
): Replica | undefined {
  for (const broker of brokers) {
    const replica = replicaOn(replicas, broker)
    if (replica !== null && isSource(replica)) return replica
  }
  return undefined
}

/** The share of each partition grows as others recover, so it is saved again only if much of it is unsaved. */
function newestRecords({ secured }: Partition, { log }: Replica, bytes: number, extent: Extent): readonly LostRange[] {
  if (log === null) return []
  const { logStartOffset, logEndOffset, sizeBytes } = log
  const unsavedOfLast = (offsets: number): readonly LostRange[] =>
    withoutRanges(byEpoch(log, logEndOffset - Math.max(1, Math.floor(offsets)), logEndOffset), secured)
  const share = bytes / (sizeBytes ? sizeBytes / (logEndOffset - logStartOffset) : ASSUMED_RECORD_BYTES)
  if (unsavedOfLast(extent === 'deep' ? share / 4 : 1).length === 0) return []
  return unsavedOfLast(extent === 'deep' ? share : Math.min(PRECAUTION_OFFSETS, share))
}

function saveDraft(
  wanted: readonly Wanted[],
  disk: { readonly broker: number; readonly mounts: readonly string[] } | null,
  failingBrokers: readonly number[],
): ProposedStep {
  const records = wanted.map(({ partition: { state }, replicas }) => ({
    topic: state.topic,
    partition: state.partition,
    replicas,
  }))
  const offsets = wanted.reduce((sum, { diverged }) => sum + distinctOffsets(diverged), 0)
  return { action: { kind: 'save', disk, records, offsets, failingBrokers }, partitions: records }
}

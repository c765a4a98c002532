import { nodeStateOf } from '../../incident/nodes/node-state.js'
import type { PartitionRanges } from '../../incident/state/event.js'
import { lastLeader } from '../../kafka/cluster/snapshot.js'
import { distinctOffsets, rangesOf } from '../../kafka/replication/loss.js'
import { mergeRanges, type OffsetRange, withoutRanges } from '../../kafka/replication/ranges.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { rangesOnlyInReplacedLog } from './at-stake.js'
import { logCopyOffers } from './copy-offers.js'
import { MAX_SAVES_OF_EMPTIED_LEADER, partitionsByRisk, risksOfPartition } from './findings.js'
import { inspectDisksOnHosts } from './host-rules.js'
import {
  mayReturnWithRecords,
  type Partition,
  type Replica,
  replicaOnBroker,
  type UnsavedOffsets,
} from './partition.js'
import {
  exceedsShare,
  newestRecords,
  nextOfUnknownBranch,
  precautionBytesOf,
  precautionLimitText,
  precautionShareOf,
} from './precaution.js'
import type { ProposedStep, RecordsToSave, StopCause } from './step.js'
import { stepKey } from './step-key.js'
import { brokerExaminedBy } from './step-queries.js'
import type { World } from './world.js'

// The rules that save records to local files before a leader change truncates them. `diverged` offsets are those that a
// possible leader is known to lack, and `doubtful` ones those that it may lack. The precaution also saves the best
// running log (`exposed`), in case an unread replica becomes leader with less. `secured` offsets are saved already, or
// given up by the operator. A replica's `source` says whether its records can be read from its broker or its disk.

/** Maximum bytes of a precaution, or of one emptied log, before the stop of a broker that endangers records. */
const URGENT_SAVE_BYTES = 64 * 1024 * 1024

interface Wanted {
  readonly partition: Partition
  readonly replicas: RecordsToSave['replicas']
  readonly diverged: readonly OffsetRange[]
  /** Whether the precaution leaves older records of the log unsaved. */
  readonly isCapped?: boolean
}

/**
 * How much a save covers. Each level includes the ones before it.
 * - urgent: what another log is known to lack, and the at-risk tail of an emptied log or of the last leader.
 * - doubtful: also the records above the high watermark of any other replica, which an unread leader may lack.
 * - precaution: also the best live log, which an unread leader may lack (see precaution.ts).
 */
type SaveExtent = 'urgent' | 'doubtful' | 'precaution'

/**
 * Returns the records of a partition that must be saved before a step. `UNSAVED_FINDINGS` is called for every partition
 * with something to save. Any other function of this type is called only for offline partitions.
 */
type DueRecords = (partition: Partition) => readonly UnsavedOffsets[]

const UNSAVED_FINDINGS: DueRecords = (partition) => risksOfPartition(partition).unsaved

/**
 * Saves at-risk records from running brokers before any decision. While the disks on a host are still to be inspected,
 * the extent is only 'urgent', because reading those logs may make the precautionary save needless.
 *
 * The precaution is saved at once if such a broker is starting, restarting or hung, and no step has started it. Its
 * disks cannot be inspected in time, and it may lead with an unread log within seconds.
 */
export function saveAtRiskRecordsFirst(world: World): ProposedStep | null {
  const looks = inspectDisksOnHosts(world).filter(({ action }) => !world.settled.has(stepKey(action)))
  const mayLeadUnread = looks
    .flatMap((look) => brokerExaminedBy(look) ?? [])
    .map((broker) => nodeStateOf(world, broker))
    .some(({ phase, isStartedByStep }) => ['starting', 'looping', 'hung'].includes(phase) && !isStartedByStep)
  return saveFromBrokers(world, null, UNSAVED_FINDINGS, looks.length > 0 && !mayLeadUnread ? 'urgent' : 'precaution')
}

/** Saves the records that a start or an election would truncate. Returns null once all that can be read are saved. */
export function saveBeforeTruncation(world: World, due: DueRecords): ProposedStep | null {
  return saveFromBrokers(world, null, due) ?? saveFromDisk(world, due)
}

/**
 * The step that saves at-risk records from running brokers, or null if there are none.
 *
 * `toStop` limits the save to a broker that is about to be stopped, and the cause of that stop sets how long the save
 * may take. If Kafka may elect the broker at any moment, or it hangs, the default `extent` is 'urgent'. If it leads
 * with an emptied log, the precaution is limited to `URGENT_SAVE_BYTES`, because any replica that returns in the
 * meantime would truncate to that log.
 */
export function saveFromBrokers(
  world: World,
  toStop: { readonly broker: number; readonly cause: StopCause } | null = null,
  due = UNSAVED_FINDINGS,
  extent: SaveExtent = toStop?.cause === 'mayLead' || toStop?.cause === 'restarts' ? 'urgent' : 'precaution',
): ProposedStep | null {
  const isFailing = (broker: number): boolean => (world.hosts.get(broker)?.failedDirs.length ?? 0) > 0
  const maxBytes = Math.min(precautionBytesOf(world.reading), toStop?.cause === 'leads' ? URGENT_SAVE_BYTES : Infinity)
  const wantedOf = (failing: boolean): Wanted[] => {
    const isSource = ({ source, broker }: Replica): boolean =>
      source === 'broker' && (toStop === null || broker === toStop.broker) && isFailing(broker) === failing
    const wanted = wantedFrom(world, isSource, extent, due, maxBytes)
    if (toStop === null) return wanted
    // Records that are left unsaved before a stop stay on the broker's disk, so the step does not warn of its limit.
    const beforeStop = wanted.map((one) => ({ ...one, isCapped: false }))
    return [...beforeStop, ...unreachableAfterStop(world, isSource, extent, wanted, maxBytes)]
  }
  // An I/O error during a read takes a whole directory offline, so a broker with a failed directory is read last.
  const healthy = wantedOf(false)
  if (healthy.length > 0) return saveStep(world, healthy, null, [])
  const failing = [...world.hosts.keys()].some(isFailing) ? wantedOf(true) : []
  if (failing.length === 0) return null
  const brokers = [...new Set(failing.flatMap(({ replicas }) => replicas.map(({ broker }) => broker)))]
  brokers.sort((a, b) => a - b)
  return { ...saveStep(world, failing, null, brokers), accept: ['readFailingBroker'] }
}

/**
 * The records to save before a broker stops, because they cannot be read while it is down, and a replica that is
 * unavailable now could be elected meanwhile. Normally they are saved as a precaution is. If the broker leads alone
 * with a log that looks emptied and is not known to exceed `URGENT_SAVE_BYTES`, that log is saved whole, even before
 * an urgent stop. A leader's log, which producers keep extending, is left out after `MAX_SAVES_OF_EMPTIED_LEADER` saves.
 * What stays unsaved is not lost by this: if a rival is elected, the broker's disk is asked for before it starts again.
 */
function unreachableAfterStop(
  { partitions, origins }: World,
  isSource: (replica: Replica) => boolean,
  extent: SaveExtent,
  wanted: readonly Wanted[],
  maxBytes: number,
): Wanted[] {
  const covered = new Set(wanted.map(({ partition }) => partition))
  const contested = partitions.flatMap((partition) => {
    const { state, replicas, saves } = partition
    const own = replicas.find(isSource)
    const isAlone = state.leader === null || (state.leader === own?.broker && state.isr.length === 1)
    const hasRival = replicas.some(
      (replica) => replica.access === 'away' && !replica.hasFollowed && mayReturnWithRecords(replica),
    )
    const maySave = state.leader === null || saves < MAX_SAVES_OF_EMPTIED_LEADER
    const isDue = own !== undefined && isAlone && hasRival && maySave && !covered.has(partition)
    return isDue ? [{ partition, own }] : []
  })
  const share = precautionShareOf(
    contested.map(({ own }) => own),
    maxBytes,
  )
  return contested.flatMap(({ partition, own }) => {
    const { broker, log } = own
    const isWhole =
      log !== null && origins.mayLeadAloneEmptied(partition.state, log) && (log.sizeBytes ?? 0) <= URGENT_SAVE_BYTES
    const newest = extent === 'precaution' ? newestRecords(partition, own, share) : []
    const ranges = isWhole ? withoutRanges(rangesOf(log), partition.secured) : newest
    return ranges.length === 0 ? [] : [{ partition, replicas: [{ broker, ranges }], diverged: [] }]
  })
}

/** The step that saves at-risk records from a mounted disk, one broker at a time. Logs that can be copied are left out. */
export function saveFromDisk(world: World, due = UNSAVED_FINDINGS): ProposedStep | null {
  for (const { id, disks } of world.hosts.values()) {
    if (disks.mounts.length === 0) continue
    const toCopy = new Set(logCopyOffers(world).map(({ source }) => source))
    const wanted = wantedFrom(
      world,
      (replica) => replica.broker === id && replica.source === 'disk' && !toCopy.has(replica),
      'doubtful',
      due,
    )
    const next = wanted.length > 0 ? wanted : wantedFromReplacedLogs(world, id)
    if (next.length > 0) return saveStep(world, next, { broker: id, mounts: disks.mounts }, [])
  }
  return null
}

function wantedFromReplacedLogs({ partitions }: World, broker: number): Wanted[] {
  return partitions.flatMap((partition) => {
    const { replacedLogs, secured } = partition
    const replaced = replacedLogs.find((log) => log.broker === broker)
    if (replaced === undefined) return []
    const diverged = withoutRanges(rangesOnlyInReplacedLog(partition, broker), secured)
    const doubtful = withoutRanges(nextOfUnknownBranch(replaced.leftBehind ?? NONE, secured), secured)
    const ranges = mergeRanges(diverged.concat(doubtful))
    return ranges.length === 0 ? [] : { partition, replicas: [{ broker, ranges }], diverged }
  })
}

/** The step that saves exactly the given offsets from a broker's mounted disk. */
export function saveRangesFromDisk(
  world: World,
  broker: number,
  parts: readonly { readonly partition: Partition; readonly ranges: readonly OffsetRange[] }[],
): ProposedStep {
  const wanted = parts.map(
    ({ partition, ranges }): Wanted => ({ partition, replicas: [{ broker, ranges }], diverged: ranges }),
  )
  return saveStep(world, wanted, { broker, mounts: world.hosts.get(broker)?.disks.mounts ?? [] }, [])
}

function wantedFrom(
  world: World,
  isSource: (replica: Replica) => boolean,
  extent: SaveExtent,
  due: DueRecords,
  maxBytes = 0,
): Wanted[] {
  const hasPrecaution = extent === 'precaution'
  const { toSave, offline } = partitionsByRisk(world)
  const exposedIn = (one: Partition): Replica | null =>
    replicaOnBroker(one.replicas, risksOfPartition(one).exposed[0] ?? null)
  const share = hasPrecaution ? precautionShareOf(toSave.map(exposedIn), maxBytes) : 0
  const wanted: Wanted[] = []
  for (const partition of due === UNSAVED_FINDINGS ? toSave : offline) {
    const unsaved = due(partition)
    const isExposed = hasPrecaution && !isReadByEarlierLooks(world, partition)
    const exposed = isExposed ? firstSource(partition, risksOfPartition(partition).exposed, isSource) : undefined
    if (unsaved.length === 0 && exposed === undefined) continue
    const newest = exposed === undefined ? [] : newestRecords(partition, exposed, share)
    const entries = unsaved.filter(({ replica }) => isSource(replica))
    if (entries.length + newest.length === 0) continue
    const replicas: RecordsToSave['replicas'][number][] = []
    let diverged: readonly OffsetRange[] = NONE
    for (const replica of partition.replicas) {
      const entry = entries.find((candidate) => candidate.replica === replica)
      const own: readonly OffsetRange[] = entry?.diverged ?? NONE
      const isTailDue = extent !== 'urgent' || replica.isRefilled || replica.broker === lastLeader(partition.state)
      const tail = isTailDue ? (entry?.doubtful ?? NONE) : NONE
      const ranges = mergeRanges(own.concat(tail, replica === exposed ? newest : NONE))
      if (ranges.length > 0) replicas.push({ broker: replica.broker, ranges })
      if (own.length > 0) diverged = diverged.concat(own)
    }
    const isCapped = exposed !== undefined && exceedsShare(exposed, share)
    if (replicas.length > 0) wanted.push({ partition, replicas: orNone(replicas), diverged, isCapped })
  }
  return wanted
}

/** Whether earlier steps of the forecast read every unread replica on its host, which makes the precaution needless. */
function isReadByEarlierLooks({ reading, hosts }: World, { replicas }: Partition): boolean {
  if (reading.hostsVia === undefined) return false
  const unread = replicas.filter((one) => mayReturnWithRecords(one) && (one.log === null || one.isPartlyChecked))
  return unread.length > 0 && unread.every(({ broker }) => hosts.get(broker)?.isAssumedRead)
}

function firstSource(
  { replicas }: Partition,
  brokers: readonly number[],
  isSource: (replica: Replica) => boolean,
): Replica | undefined {
  for (const broker of brokers) {
    const replica = replicaOnBroker(replicas, broker)
    if (replica !== null && isSource(replica)) return replica
  }
  return undefined
}

function saveStep(
  { reading }: World,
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
  const reachedCap = wanted.some(({ isCapped }) => isCapped) ? precautionLimitText(reading) : undefined
  return { action: { kind: 'save', disk, records, offsets, failingBrokers }, partitions: records, reachedCap }
}

/** The offset ranges that a save step should save, merged over all replicas of each partition. */
export function offsetRangesToSave({ records }: { readonly records: readonly RecordsToSave[] }): PartitionRanges[] {
  return records.map(({ topic, partition, replicas }) => ({
    topic,
    partition,
    ranges: mergeRanges(replicas.flatMap(({ ranges }) => ranges)),
  }))
}

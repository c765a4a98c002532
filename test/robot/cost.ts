import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import { epochSpans, type ReplicaLog } from '../../src/simulator/model/replica-log.js'
import type { Incident } from './incident.js'
import { placesIn, type RecordId } from './records.js'
import type { World } from './world.js'

const LOSSES = [
  'acknowledged lost for good',
  'committed internal offsets',
  'committed offsets',
  'uncommitted lost for good',
  'uncommitted offsets',
] as const

/** Numbers of records, in the order of LOSSES: one record of an earlier kind outweighs all of the later kinds. */
export type Cost = readonly number[]

export const FREE: Cost = LOSSES.map(() => 0)

export function sumOf(costs: readonly Cost[]): Cost {
  return FREE.map((_, kind) => costs.reduce((total, cost) => total + cost[kind]!, 0))
}

/** The gravest kind of loss in which two costs differ; -1 if they are equal. */
export function decidingKind(a: Cost, b: Cost): number {
  return a.findIndex((records, kind) => records !== b[kind])
}

export function compareCosts(a: Cost, b: Cost): number {
  const kind = decidingKind(a, b)
  return kind < 0 ? 0 : a[kind]! - b[kind]!
}

export function lossName(kind: number): string {
  return LOSSES[kind]!
}

export function costText(cost: Cost): string {
  return cost.flatMap((records, kind) => (records === 0 ? [] : `${records} ${LOSSES[kind]}`)).join(', ') || 'nothing'
}

/** What a recovery can still lose of one partition. */
export class Stake {
  /** The logs that survive when the recovery begins, by broker. */
  readonly logs = new Map<number, ReplicaLog>()
  readonly #records: readonly { id: RecordId; isCommitted: boolean; hasOffset: boolean }[]

  constructor(
    world: World,
    incident: Incident,
    readonly partition: SimulatedPartition,
  ) {
    for (const disk of world.disks.filter((one) => world.isLive(one) || world.fateOf(one) !== 'emptied')) {
      const replica = world.replicasOn(disk).find((one) => one.partition === partition)
      if (replica !== undefined) this.logs.set(disk.broker, replica.log)
    }
    const current = new Set(placesIn(partition, this.#currentLog(world, incident)))
    const all = new Set([...this.logs.values()].flatMap((log) => placesIn(partition, log)))
    this.#records = [...all].map((id) => ({ id, isCommitted: world.committed.has(id), hasOffset: current.has(id) }))
  }

  /**
   * The log whose records still have their offsets. An election has superseded what the leader lacks or, without a
   * leader, what the log with the newest epoch lacks. A log that began again empty gives way to the older history if
   * the operator can know of the lost disk, or if it has fewer committed records.
   */
  #currentLog(world: World, { readsControllers }: Incident): ReplicaLog | null {
    const { partition } = this
    const led = this.logs.get(partition.registration.current.leader)
    const currentOf = (logs: ReplicaLog[]) => logs.find((log) => log === led) ?? logs.sort(newestFirst)[0] ?? null
    const firstEpoch = (log: ReplicaLog) => epochSpans(log)[0]?.epoch ?? Number.POSITIVE_INFINITY
    const all = [...this.logs.values()]
    const oldest = Math.min(...all.map(firstEpoch))
    const [latest, older] = [currentOf(all), currentOf(all.filter((log) => firstEpoch(log) === oldest))]
    const isKnownLost = [...this.logs].some(([broker, log]) => {
      const disk = world.disksOf(broker, log.logDir)[0]!
      const isEmptied = world.fateOf(disk) === 'emptied' || (readsControllers && disk.wasReplaced)
      return isEmptied && latest !== null && firstEpoch(log) === firstEpoch(latest)
    })
    const committedIn = (log: ReplicaLog | null) => placesIn(partition, log).filter((id) => world.committed.has(id))
    return isKnownLost || committedIn(latest).length < committedIn(older).length ? older : latest
  }

  /** Whether a leader with these records has none of those that had their offsets. */
  isWipedBy(kept: ReadonlySet<RecordId>): boolean {
    const current = this.#records.filter(({ hasOffset }) => hasOffset)
    return current.length > 0 && !current.some(({ id }) => kept.has(id))
  }

  /**
   * @param kept the records that the last leader holds at their first offsets
   * @param exists whether a record is in a salvage or on a disk
   */
  costOf(kept: ReadonlySet<RecordId>, exists: (record: RecordId) => boolean): Cost {
    const cost = [...FREE]
    const committedOffsets = this.partition.topic.name.startsWith('__') ? 1 : 2
    for (const { id, isCommitted, hasOffset } of this.#records) {
      if (kept.has(id)) continue
      if (!exists(id)) cost[isCommitted ? 0 : 3]! += 1
      if (hasOffset) cost[isCommitted ? committedOffsets : 4]! += 1
    }
    return cost
  }
}

/** By the epoch of the last record, then by the log end. */
export function newestFirst(a: ReplicaLog, b: ReplicaLog): number {
  const epochOf = (log: ReplicaLog) => epochSpans(log).at(-1)?.epoch ?? -1
  return epochOf(b) - epochOf(a) || b.logEndOffset - a.logEndOffset
}

/** Call it when the recovery begins, and its result when the recovery has ended. */
export function costMeter(world: World, incident: Incident): (saved: Iterable<RecordId>) => Cost {
  const stakes = world.partitions.map((partition) => new Stake(world, incident, partition))
  return (saved) => {
    const existing = new Set([...saved, ...world.records()])
    const costs = stakes.map((stake) => {
      const { partition } = stake
      const kept = new Set(placesIn(partition, partition.log(partition.registration.current.leader)))
      return stake.costOf(kept, (record) => existing.has(record))
    })
    return sumOf(costs)
  }
}

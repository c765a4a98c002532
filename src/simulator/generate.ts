import { brokerLists } from '../lib/shared-lists.js'
import type { SimulatedBroker } from './model/broker.js'
import { hash } from './model/hash.js'
import { type LogSource, SimulatedPartition, type SimulatedTopic } from './model/partition.js'
import type { Registration } from './model/registration.js'
import { BYTES_PER_OFFSET, type EpochEntry, type ReplicaLog } from './model/replica-log.js'
import { WrittenRecords } from './model/written-records.js'

/**
 * A topic described only by its size, for tests of scale. Everything derives from `seed`, the topic name and the
 * partition number:
 * - Replicas are assigned round-robin. The preferred leader leads if it is alive.
 * - `offlineShare` of the partitions have no leader. If brokers are down, one of them is the last leader, and is in the
 *   ELR and the last known ELR. No live broker is eligible, so the partition stays offline. If none is down, the ISR,
 *   ELR and last known ELR are empty, as after an unclean restart of all brokers.
 * - The logs of an offline partition differ. Followers lag by up to a few hundred offsets, and one in five has a longer
 *   tail on an older epoch. The logs of an online partition are equal.
 * - A partition with no live broker is offline too, in addition to that share.
 *
 * Logs are computed on each access and equal lists are shared, so that 200,000 partitions start in two seconds.
 */
export interface GeneratedTopic {
  readonly name: string
  readonly partitionCount: number
  readonly replicationFactor: number
  readonly offlineShare: number
  readonly seed: number
}

interface Placement {
  readonly replicas: readonly number[]
  readonly offline: boolean
  /** The current leader, or the last one if the partition is offline. */
  readonly lastLeader: number
}

export function generatePartitions(
  topic: SimulatedTopic,
  spec: GeneratedTopic,
  brokers: readonly SimulatedBroker[],
  minIsr: number,
  elrEnabled: boolean,
  bornAt: number,
): SimulatedPartition[] {
  const salt = hash(spec.seed, ...[...spec.name].map((character) => character.codePointAt(0) ?? 0))
  const byId = new Map(brokers.map((broker) => [broker.id, broker]))
  const places = new Placements(spec, salt, byId)
  const source: LogSource = (index, broker) => {
    const host = byId.get(broker)
    const place = places.of(index)
    return host === undefined || !place.replicas.includes(broker) ? null : generateLog(salt, index, place, host)
  }
  // Computed on first access to a record, from the logs as generated, even if they have changed since.
  const written = (index: number) => {
    const logs = places.of(index).replicas.map((broker) => source(index, broker))
    return new WrittenRecords(
      logs.flatMap((log) => (log === null ? [] : [{ log }])),
      bornAt,
    )
  }
  const contents = { logs: null, source, written }
  const partitions: SimulatedPartition[] = []
  for (let index = 0; index < spec.partitionCount; index++) {
    const place = places.of(index)
    const isUsable = (id: number): boolean => places.isUsable(index, id)
    const registration = register(place, isUsable, minIsr, elrEnabled, lastEpochOf(salt, index))
    partitions.push(new SimulatedPartition(topic, index, registration, contents))
  }
  return partitions
}

class Placements {
  readonly #spec: GeneratedTopic
  readonly #salt: number
  readonly #brokers: ReadonlyMap<number, SimulatedBroker>
  readonly #all: readonly number[]
  readonly #alive: readonly number[]
  readonly #down: readonly number[]
  readonly #failed: ReadonlySet<string>

  constructor(spec: GeneratedTopic, salt: number, brokers: ReadonlyMap<number, SimulatedBroker>) {
    this.#spec = spec
    this.#salt = salt
    this.#brokers = brokers
    this.#all = [...brokers.keys()]
    // Copy the initial state, so that later events do not change what is generated.
    this.#alive = [...brokers.values()].filter((broker) => broker.isUp).map(({ id }) => id)
    this.#failed = new Set(
      [...brokers.values()].flatMap(({ id, failedLogDirs }) => [...failedLogDirs].map((dir) => `${id} ${dir}`)),
    )
    this.#down = this.#all.filter((id) => !this.#alive.includes(id))
  }

  of(index: number): Placement {
    const roundRobin = this.#roundRobin(index)
    const wanted = fraction(hash(this.#salt, index, 1)) < this.#spec.offlineShare
    const replicas = brokerLists.of(
      wanted ? this.#withOneDown(roundRobin, index) : this.#withOneAlive(roundRobin, index),
    )
    const usable = replicas.find((id) => this.isUsable(index, id))
    if (!wanted && usable !== undefined) return { replicas, offline: false, lastLeader: usable }
    const gone = replicas.find((id) => !this.isUsable(index, id))
    return { replicas, offline: true, lastLeader: gone ?? replicas[0] ?? 0 }
  }

  /** Whether the replica's broker was up and its log directory online when the scenario began. */
  isUsable(index: number, id: number): boolean {
    const host = this.#brokers.get(id)
    if (host === undefined || !this.#alive.includes(id)) return false
    return this.#failed.size === 0 || !this.#failed.has(`${id} ${directoryOf(this.#salt, index, host)}`)
  }

  /** Spreads replicas as Kafka does: the first round-robin, and the others at a growing distance from it. */
  #roundRobin(index: number): number[] {
    const count = this.#all.length
    const first = (index + this.#salt) % count
    const distance = Math.floor(index / count)
    const replicas: number[] = []
    for (let replica = 0; replica < this.#spec.replicationFactor; replica++) {
      const step = replica === 0 ? 0 : 1 + ((distance + replica - 1) % Math.max(1, count - 1))
      replicas.push(this.#all[(first + step) % count] ?? 0)
    }
    return replicas
  }

  #withOneDown(replicas: readonly number[], index: number): readonly number[] {
    const down = this.#down[hash(this.#salt, index, 2) % Math.max(1, this.#down.length)]
    if (down === undefined || replicas.some((id) => this.#down.includes(id))) return replicas
    return [down, ...replicas.slice(1)]
  }

  #withOneAlive(replicas: readonly number[], index: number): readonly number[] {
    const alive = this.#alive[hash(this.#salt, index, 3) % Math.max(1, this.#alive.length)]
    if (alive === undefined || replicas.some((id) => this.#alive.includes(id))) return replicas
    return [alive, ...replicas.slice(1)]
  }
}

function register(
  place: Placement,
  isUsable: (id: number) => boolean,
  minIsr: number,
  elrEnabled: boolean,
  lastEpoch: number,
): Registration {
  const { replicas, lastLeader } = place
  const common = { replicas, removing: brokerLists.of([]), adding: brokerLists.of([]) }
  if (!place.offline) {
    const isr = brokerLists.of(replicas.filter(isUsable))
    const wanted = Math.min(minIsr, replicas.length) - isr.length
    const elr = elrEnabled ? replicas.filter((id) => !isUsable(id)).slice(0, Math.max(0, wanted)) : []
    return {
      ...common,
      leader: lastLeader,
      leaderEpoch: lastEpoch,
      isr,
      elr: brokerLists.of(elr),
      lastKnownElr: brokerLists.of([]),
    }
  }
  const roles = isUsable(lastLeader) ? [] : [lastLeader]
  return {
    ...common,
    leader: -1,
    leaderEpoch: lastEpoch + 1,
    isr: brokerLists.of(elrEnabled ? [] : roles),
    elr: brokerLists.of(elrEnabled ? roles : []),
    lastKnownElr: brokerLists.of(elrEnabled ? roles : []),
  }
}

function lastEpochOf(salt: number, index: number): number {
  return 1 + (hash(salt, index, 4) % 6)
}

function generateLog(salt: number, index: number, place: Placement, host: SimulatedBroker): ReplicaLog {
  const lastEpoch = lastEpochOf(salt, index)
  const length = 1000 + (hash(salt, index, 5) % 20_000)
  const logStartOffset = hash(salt, index, 6) % 3 === 0 ? Math.floor(length / 4) : 0
  const history: EpochEntry[] = []
  for (let epoch = 0; epoch <= lastEpoch; epoch++) {
    history.push([epoch, Math.floor((length * epoch) / (lastEpoch + 1))])
  }
  let end = length
  let epochs = history
  if (place.offline && host.id !== place.lastLeader) {
    const kind = hash(salt, index, host.id, 7) % 5
    if (kind === 0) {
      // This replica once led, or missed the last epoch, so it has a longer tail on an older epoch.
      epochs = history.slice(0, -1)
      end = length + (hash(salt, index, host.id, 8) % 300)
    } else {
      end = Math.max(logStartOffset, length - (hash(salt, index, host.id, 9) % 400))
    }
  }
  let first = 0
  epochs.forEach(([, start], position) => {
    if (start <= logStartOffset) first = position
  })
  const kept = epochs
    .slice(first)
    .map(([epoch, start]): EpochEntry => [epoch, Math.max(start, logStartOffset)])
    .filter(([, start]) => start < end)
  return {
    logDir: directoryOf(salt, index, host),
    logStartOffset,
    logEndOffset: end,
    highWatermark: place.offline ? Math.max(logStartOffset, Math.min(end, length - 400)) : end,
    epochs: kept,
    sizeBytes: (end - logStartOffset) * BYTES_PER_OFFSET,
  }
}

/** Uses the scenario's initial log.dirs, so that removing a directory later does not move other replicas. */
function directoryOf(salt: number, index: number, host: SimulatedBroker): string {
  const dirs = host.configuredLogDirs
  return dirs[hash(salt, index, host.id, 11) % dirs.length] ?? ''
}

function fraction(value: number): number {
  return value / 2 ** 32
}

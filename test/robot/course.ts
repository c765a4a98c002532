import { type ChangeRequest, changePartition } from '../../src/simulator/controller/partition-change.js'
import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import type { Registration } from '../../src/simulator/model/registration.js'
import { emptyLog, type ReplicaLog } from '../../src/simulator/model/replica-log.js'
import { type Cost, newestFirst, Stake } from './cost.js'
import { canMount, type Incident } from './incident.js'
import { placesIn } from './records.js'
import type { World } from './world.js'

export type HostAct = { readonly kind: 'start' | 'stop'; readonly broker: number }

/** An election without a broker takes the live log that is newest then. */
export type PartitionAct =
  | { readonly kind: 'elect'; readonly broker: number | null }
  | { readonly kind: 'copy'; readonly broker: number; readonly from: number }

export type Act = HostAct | PartitionAct

const EMPTY = 0

/** A partition between two acts. A log is an index into the logs with which the recovery began. */
interface State {
  registration: Registration
  readonly online: Set<number>
  readonly logs: Map<number, number>
  readonly saved: Set<number>
}

/** Equal states are one object, which remembers where each act leads. */
export interface Position {
  readonly state: Readonly<State>
  readonly next: Map<number, Position>
  cost?: Cost
}

/**
 * What becomes of one partition under any acts, by the rules of the simulator's controller. Unclean election is off,
 * all that is live or mounted is saved at once, and followers catch up at once. An emptied replica may lead as soon as
 * its broker has started, since no operator can count on the moment before.
 */
export class Course {
  readonly start: Position
  readonly #stake: Stake
  readonly #logs: ReplicaLog[] = [emptyLog('')]
  readonly #positions = new Map<string, Position>()

  constructor(
    private readonly world: World,
    private readonly incident: Incident,
    readonly partition: SimulatedPartition,
  ) {
    this.#stake = new Stake(world, incident, partition)
    const registration = partition.registration.current
    const state: State = { registration, online: new Set(), logs: new Map(), saved: new Set() }
    for (const broker of registration.replicas) {
      const log = this.#stake.logs.get(broker)
      const disk = world.disksOf(broker, partition.log(broker)!.logDir)[0]!
      const index = log === undefined ? EMPTY : this.#logs.push(log) - 1
      // A failed directory that cannot be repaired returns empty.
      state.logs.set(broker, disk.ruin === null || world.dead.has(broker) ? index : EMPTY)
      if (world.isLive(disk)) state.online.add(broker)
      else if (canMount(world, incident, disk)) state.saved.add(index)
    }
    this.start = this.#positionOf(state)
  }

  /** An act that is not possible changes nothing. */
  after(position: Position, act: Act): Position {
    const key = keyOf(act)
    let next = position.next.get(key)
    if (next === undefined) {
      const { registration, online, logs, saved } = position.state
      const state = { registration, online: new Set(online), logs: new Map(logs), saved: new Set(saved) }
      this.#do(state, act)
      next = this.#positionOf(state)
      position.next.set(key, next)
    }
    return next
  }

  /** The cost of ending here. */
  costOf(position: Position): Cost {
    const { registration, logs, saved } = position.state
    const recordsOf = (log: number) => placesIn(this.partition, this.#logs[log]!)
    if (position.cost === undefined) {
      const existing = new Set([...saved].flatMap(recordsOf))
      const kept = new Set(recordsOf(logs.get(registration.leader) ?? EMPTY))
      position.cost = this.#stake.costOf(kept, (record) => existing.has(record))
    }
    return position.cost
  }

  isWiped({ state: { registration, logs } }: Position): boolean {
    return this.#stake.isWipedBy(new Set(placesIn(this.partition, this.#logs[logs.get(registration.leader) ?? EMPTY]!)))
  }

  #positionOf(state: State): Position {
    const { registration, online, logs, saved } = state
    for (const broker of online) saved.add(logs.get(broker)!)
    const { leader, isr, elr, lastKnownElr } = registration
    const sets = [isr, elr, lastKnownElr, online, saved].map((set) => [...set].sort())
    const key = [leader, [...logs.values()], ...sets].join(' ')
    if (!this.#positions.has(key)) this.#positions.set(key, { state, next: new Map() })
    return this.#positions.get(key)!
  }

  #do(state: State, act: Act): void {
    const { registration, online, logs, saved } = state
    if (act.kind === 'start') this.#start(state, act.broker)
    else if (act.kind === 'stop') {
      online.delete(act.broker)
      this.#leaveIsr(state, act.broker)
    } else if (registration.leader >= 0) return
    else if (act.kind === 'copy') {
      // A copy keeps the log that it displaces.
      saved.add(logs.get(act.broker)!)
      logs.set(act.broker, logs.get(act.from)!)
    } else {
      const logOf = (broker: number) => this.#logs[logs.get(broker)!]!
      const live = registration.replicas.filter((id) => online.has(id))
      const leader = act.broker ?? live.sort((a, b) => newestFirst(logOf(a), logOf(b)))[0]
      if (leader === undefined || !online.has(leader)) return
      state.registration = { ...registration, leader, isr: [leader], elr: [], lastKnownElr: [] }
      this.#catchUp(state)
    }
  }

  #start(state: State, broker: number): void {
    const { cluster } = this.world
    const { isUp, stoppedCleanly, failedLogDirs } = this.world.broker(broker)
    const isClean = (isUp || stoppedCleanly) && failedLogDirs.size === 0
    const { isr, elr, replicas } = state.registration
    if (cluster.elrEnabled && !isClean && [...isr, ...elr].includes(broker)) {
      this.#touch(state, { uncleanShutdown: broker, isr: isr.filter((id) => id !== broker) })
    } else if (!cluster.usesZookeeper) this.#leaveIsr(state, broker)
    if (replicas.includes(broker)) state.online.add(broker)
    this.#touch(state, {})
    if (this.incident.balancesLeaders) this.#touch(state, { election: 'preferred' })
  }

  #leaveIsr(state: State, broker: number): void {
    const { isr } = state.registration
    if (isr.includes(broker)) this.#touch(state, { isr: isr.filter((id) => id !== broker) })
  }

  #touch(state: State, request: Partial<ChangeRequest>): void {
    const { cluster } = this.world
    const changed = changePartition(state.registration, {
      election: 'online',
      minIsr: cluster.controllerMinIsr(this.partition),
      elrEnabled: cluster.elrEnabled,
      isAcceptable: (broker) => state.online.has(broker),
      ...request,
    })
    state.registration = changed ?? state.registration
    this.#catchUp(state)
  }

  #catchUp(state: State): void {
    const { leader, isr } = state.registration
    if (leader < 0) return
    for (const broker of state.online) state.logs.set(broker, state.logs.get(leader)!)
    const joining = [...state.online].filter((id) => !isr.includes(id))
    if (joining.length > 0) this.#touch(state, { isr: [...isr, ...joining] })
  }
}

const KINDS = { start: 0, stop: 1, elect: 2, copy: 3 }

/** Broker ids are below 100. */
function keyOf(act: Act): number {
  return KINDS[act.kind] + 4 * ((act.broker ?? 0) + 100 * (act.kind === 'copy' ? act.from : 0))
}

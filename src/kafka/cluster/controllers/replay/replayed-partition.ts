import { brokerLists, NONE, orNone } from '../../../../lib/shared-lists.js'
import { LEADER_UNCHANGED, type RecordData } from '../../../protocol/metadata-log/record-schemas.js'
import type { PendingMove } from '../../cluster.js'
import { hasRole, lastLeader, type PartitionState } from '../../snapshot.js'
import type { PartitionHistory } from '../facts.js'
import { isRealDirectory, type ReplayedBroker } from './replayed-broker.js'
import { ReplicaPast } from './replica-past.js'

type Brokers = ReadonlyMap<number, ReplayedBroker>

/** A partition's state in the replay. A healthy partition keeps no history, since a cluster may have 200,000. */
export class ReplayedPartition {
  /** Its `offlineReplicas` are updated only by `stateFor`. */
  state: PartitionState
  /** The replicas' directory ids, in the order of the assignment. Empty if this version of Kafka records none. */
  #directories: readonly string[]
  #adding: readonly number[]
  #removing: readonly number[]
  /** The last leader, if the partition went offline after the snapshot. */
  #ledBy: PartitionHistory['lastLeader'] = null
  #caughtUpAt: Date | null = null
  #pasts: readonly ReplicaPast[] = NONE

  constructor(topic: string, topicId: string, record: RecordData<'Partition'>, directories: readonly string[]) {
    this.state = {
      topic,
      topicId,
      partition: record.partitionId,
      leader: record.leader < 0 ? null : record.leader,
      leaderEpoch: record.leaderEpoch,
      replicas: record.replicas,
      isr: record.isr,
      elr: record.eligibleLeaderReplicas ?? NONE,
      lastKnownElr: record.lastKnownElr ?? NONE,
      offlineReplicas: brokerLists.of(NONE),
    }
    this.#directories = directories
    this.#adding = record.addingReplicas
    this.#removing = record.removingReplicas
  }

  /** Undefined if the broker has no replica of this partition, or if no directory is recorded. */
  directoryOn(broker: number): string | undefined {
    return this.#directories[this.state.replicas.indexOf(broker)]
  }

  pastOf(broker: number): ReplicaPast | undefined {
    return this.#pasts.find((past) => past.broker === broker)
  }

  ensurePast(broker: number): ReplicaPast {
    const known = this.pastOf(broker)
    if (known !== undefined) return known
    const past = new ReplicaPast(broker)
    this.#pasts = this.#pasts.concat(past)
    return past
  }

  /** Applies a change like Kafka's PartitionRegistration.merge. `directories` are the record's, as a shared list. */
  change(
    record: RecordData<'PartitionChange'>,
    directories: readonly string[] | null,
    at: Date,
    brokers: Brokers,
  ): void {
    const before = this.state
    const keepsLeader = record.leader === LEADER_UNCHANGED
    const replicas = record.replicas ?? before.replicas
    if (directories !== null) this.#noteReassigned(replicas, directories, at, brokers)
    this.#directories = directories ?? (record.replicas === null ? this.#directories : NONE)
    this.#adding = record.addingReplicas ?? this.#adding
    this.#removing = record.removingReplicas ?? this.#removing
    this.state = {
      ...before,
      leader: keepsLeader ? before.leader : record.leader < 0 ? null : record.leader,
      leaderEpoch: keepsLeader ? before.leaderEpoch : before.leaderEpoch + 1,
      replicas,
      isr: record.isr ?? before.isr,
      elr: record.eligibleLeaderReplicas ?? before.elr,
      lastKnownElr: record.lastKnownElr ?? before.lastKnownElr,
    }
    const { leader } = this.state
    if (typeof leader === 'number' && leader !== before.leader && !hasRole(leader, before)) {
      for (const broker of before.replicas) this.ensurePast(broker).passedOver = { leaderEpoch: before.leaderEpoch }
    }
    if (leader !== null) this.#ledBy = null
    else if (typeof before.leader === 'number') this.#ledBy = { broker: before.leader, leaderEpoch: before.leaderEpoch }
    for (const broker of before.isr) {
      if (this.state.isr.includes(broker)) continue
      const past = this.ensurePast(broker)
      past.leftIsrAt = at
      past.isSucceeded = true
    }
    const isHandedOn = before.leader !== null && typeof leader === 'number' && before.isr.includes(leader)
    if (!isHandedOn) for (const past of this.#pasts) past.isSucceeded = false
    if (this.isInSync && before.isr.length < replicas.length && keepsLeader) this.#caughtUpAt = at
    this.#settlePasts()
  }

  clearElr(): void {
    const { elr, lastKnownElr } = this.state
    if (elr?.length === 0 && lastKnownElr?.length === 0) return
    this.#ledBy = this.state.leader === null ? this.#lastLeader() : null
    this.state = { ...this.state, elr: NONE, lastKnownElr: NONE }
  }

  get isInSync(): boolean {
    const { leader, isr, replicas } = this.state
    return leader !== null && isr.length >= replicas.length
  }

  get pendingMove(): PendingMove | null {
    const [adding, removing] = [this.#adding, this.#removing]
    if (adding.length === 0 && removing.length === 0) return null
    return { target: this.state.replicas.filter((id) => !removing.includes(id)), adding, removing }
  }

  /** The state with the offline replicas that a broker would report: unregistered, fenced, or in a failed directory. */
  stateFor(brokers: Brokers): PartitionState {
    const offlineReplicas = brokerLists.of(
      this.state.replicas.filter((id, index) => {
        const broker = brokers.get(id)
        return broker?.registration?.fenced !== false || !broker.hasOnline(this.#directories[index])
      }),
    )
    if (offlineReplicas !== this.state.offlineReplicas) this.state = { ...this.state, offlineReplicas }
    return this.state
  }

  history(brokers: Brokers): PartitionHistory {
    return {
      lastLeader: this.#lastLeader(),
      ...(this.#caughtUpAt && { caughtUpAt: this.#caughtUpAt }),
      replicas: this.state.replicas.map((broker, index) => {
        const directory = this.#directories[index]
        const past = this.pastOf(broker)
        return {
          broker,
          directory:
            isRealDirectory(directory) && brokers.get(broker)?.hasOnline(directory) !== false ? directory : null,
          leftIsrAt: past?.leftIsrAt ?? null,
          ...(past !== undefined && this.state.isr.includes(broker) && { hasRejoined: true }),
          ...(past?.passedOver === undefined ? {} : { passedOver: past.passedOver }),
          ...(past?.isSucceeded === true && past.leftIsrAt !== null && { isSucceeded: true }),
          emptied: past?.emptied ?? null,
        }
      }),
    }
  }

  #lastLeader(): PartitionHistory['lastLeader'] {
    const { leader, leaderEpoch } = this.state
    if (typeof leader === 'number') return { broker: leader, leaderEpoch }
    if (this.#ledBy !== null) return this.#ledBy
    const broker = lastLeader(this.state)
    return broker === null || broker < 0 ? null : { broker, leaderEpoch: null }
  }

  /**
   * Notes the replicas whose log directory changes. If the broker started without the old directory, it cannot have
   * moved the log from there. Otherwise the change is a move, unless the broker's next registration shows a new disk.
   */
  #noteReassigned(replicas: readonly number[], directories: readonly string[], at: Date, brokers: Brokers): void {
    const { leaderEpoch } = this.state
    for (const [index, id] of replicas.entries()) {
      const [from, to, broker] = [this.directoryOn(id), directories[index], brokers.get(id)]
      if (from === to || !isRealDirectory(from) || !isRealDirectory(to) || broker === undefined) continue
      if (broker.startedWithout(from)) {
        const { registeredAt } = broker.history
        broker.noteLeftOut(from, registeredAt)
        this.ensurePast(id).reassigned({ directory: from, at: registeredAt, leaderEpoch }, to)
      } else {
        this.pastOf(id)?.reassigned(null, to)
        broker.noteReport({ partition: this, from, to, leaderEpoch, at: at.getTime() })
      }
    }
  }

  /** Updates the history of each replica that is in the ISR, and drops the histories that are no longer needed. */
  #settlePasts(): void {
    const { leader, isr, replicas } = this.state
    for (const past of this.#pasts) {
      if (!isr.includes(past.broker)) continue
      past.leftIsrAt = null
      past.passedOver = undefined
      if (this.isInSync || (leader !== null && leader !== past.broker)) past.caughtUp()
    }
    const kept = this.#pasts.filter((past) => replicas.includes(past.broker) && (!this.isInSync || past.awaitsReport))
    if (kept.length < this.#pasts.length) this.#pasts = orNone(kept)
  }
}

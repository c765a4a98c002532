import { hasRole, lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { stateAfterReturn } from '../../kafka/replication/return-effect.js'
import { type Cost, costOf, FREE, isCheaper, plus } from './cost.js'
import { findingsOf } from './findings.js'
import { lacks, leaderAfterStart, ranked, stopsOf } from './findings-offline.js'
import { leaderCost } from './leader-cost.js'
import type { Partition, Replica, World } from './world.js'

/** The election of a running replica. */
export interface Election {
  readonly broker: number
  readonly cost: Cost
}

const ONE_ELECTION = costOf({ elections: 1 })
const EXPOSED = costOf({ remote: 1 })

/** What an offline partition costs under each order in which its brokers start. Equal partitions share one. */
export class Outlook {
  /** The brokers whose start brings a replica back, ascending. */
  readonly brokers: readonly number[]
  /** The best election before any start. Null: no replica runs. */
  readonly election: Election | null
  /** The leader is settled: it was chosen by hand, or Kafka elects it at the next occasion whatever is chosen. */
  readonly #isForced: boolean
  readonly #running: readonly Replica[]
  readonly #waiting = new Map<string, Cost | null>()

  constructor(
    private readonly partition: Partition,
    obeysDesignation: boolean,
  ) {
    const { state, copies, choice } = partition
    const { starts, touched } = findingsOf(partition)
    this.brokers = starts.map(({ broker }) => broker).sort((a, b) => a - b)
    this.#running = copies.filter(({ access }) => access === 'live')
    const chosen = this.#running.find(({ broker }) => choice?.kind === 'leader' && choice.broker === broker)
    const forced = touched?.access === 'live' && !obeysDesignation ? touched : (chosen ?? null)
    this.#isForced = forced !== null
    this.election = this.#elect(state, this.#running, forced)
  }

  /** The cost if no one is elected before the first of these brokers starts. Null: none of them has a replica. */
  waiting(order: readonly number[]): Cost | null {
    const key = order.join()
    if (!this.#waiting.has(key)) this.#waiting.set(key, this.#start(this.partition.state, this.#running, order))
    return this.#waiting.get(key) ?? null
  }

  /** Whether waiting for these starts gains nothing. */
  electsNow(order: readonly number[]): boolean {
    const waiting = this.#isForced ? null : this.waiting(order)
    return this.election !== null && (waiting === null || !isCheaper(waiting, this.election.cost))
  }

  least(order: readonly number[]): Cost {
    return (this.electsNow(order) ? this.election?.cost : this.waiting(order)) ?? FREE
  }

  /** Of equally cheap replicas the one that ranks first. */
  #elect(state: PartitionState, running: readonly Replica[], only: Replica | null = null): Election | null {
    let best: Election | null = null
    for (const leader of only === null ? new Set([...ranked(state, running), ...running]) : [only]) {
      const takeover = { state, leader, running, isClean: leader.stop === 'clean', isChosen: only === null }
      const cost = plus(leaderCost(this.partition, takeover), ONE_ELECTION)
      if (best === null || isCheaper(cost, best.cost, 'tailMoved')) best = { broker: leader.broker, cost }
    }
    return best
  }

  /** The mean over the kinds of stop that the first broker may have had, each followed by the best that is left. */
  #start(state: PartitionState, running: readonly Replica[], [broker, ...later]: readonly number[]): Cost | null {
    const { copies } = this.partition
    const started = copies.find((copy) => copy.broker === broker)
    if (started === undefined) return null
    const alive = copies.filter((copy) => copy.access === 'silent' || running.includes(copy))
    const costs = stopsOf(started).map((stop): Cost => {
      const leader = leaderAfterStart(state, alive, started, stop)
      if (leader !== null) {
        const isClean = (leader === started ? stop : leader.stop) === 'clean'
        return leaderCost(this.partition, { state, leader, running, isClean, isChosen: false })
      }
      const [next, all] = [stateAfterReturn(state, { broker: started.broker, stop }), [...running, started]]
      const elected = this.#elect(next, all)?.cost ?? FREE
      const waiting = this.#start(next, all, later)
      const cost = waiting !== null && isCheaper(waiting, elected) ? waiting : elected
      // The last leader is elected as soon as the ELR is empty, which a broker that returns by itself can bring about.
      return started.isSuspect && started.broker === lastLeader(state) ? plus(cost, EXPOSED) : cost
    })
    return costs.reduce((mean, cost) => plus(mean, cost, 1 / costs.length), FREE)
  }
}

/** By the replicas, which a forecast save leaves as they are: the costs take everything in reach to be saved. */
const outlooks = new WeakMap<Partition['copies'], Outlook>()
const classes = new WeakMap<World['incident'], Map<string, Outlook>>()

/** `partition`: one without a leader. */
export function outlookOf({ view, incident }: World, partition: Partition): Outlook {
  const known = outlooks.get(partition.copies)
  if (known !== undefined) return known
  const shared = classes.get(incident) ?? new Map<string, Outlook>()
  classes.set(incident, shared)
  const obeys = view.planning.elections === 'designated'
  const key = classOf(partition, obeys)
  const outlook = (key === null ? undefined : shared.get(key)) ?? new Outlook(partition, obeys)
  if (key !== null) shared.set(key, outlook)
  outlooks.set(partition.copies, outlook)
  return outlook
}

/** The running replica to elect now. Null: there is none, or the partition has a leader. */
export function candidateOf(world: World, partition: Partition): Replica | null {
  const broker = partition.state.leader === null ? outlookOf(world, partition).election?.broker : undefined
  return partition.copies.find((copy) => copy.broker === broker) ?? null
}

/** All that decides the costs of a partition whose likely leaders cost no known offset. Null: one may. */
function classOf(partition: Partition, obeys: boolean): string | null {
  const { state, copies } = partition
  if (partition.choice?.kind === 'leader') return null
  const { live } = findingsOf(partition)
  const { isr, elr, lastKnownElr } = state
  const isRival = ({ broker, access }: Replica): boolean => access === 'away' || hasRole(broker, state)
  let key = `${obeys} ${live?.broker} ${isr.length} ${elr?.length} ${lastKnownElr?.length}`
  for (const copy of copies) {
    const { broker, access, log, held } = copy
    if (held !== null && held !== log) return null
    // The best running replica lacks only superseded records of the other running ones, and those are saved.
    const matters = (other: Replica): boolean => copy !== live || isRival(other)
    const lacksAny = log !== null && copies.some((other) => matters(other) && lacks(log, other))
    if (lacksAny && copy.returns && (copy === live || isRival(copy))) return null
    const roles = [isr.includes(broker), elr?.includes(broker), lastKnownElr?.includes(broker)]
    const facts = [copy.returns, copy.isSuspect, copy.isOwed, copy.mayHaveGrown, copy.awaitsRepair]
    const flags = [...roles, ...facts, log === null, log !== null && isEmptyLog(log)]
    key += ` ${broker}${access}${copy.fate}${copy.source}${copy.stop}${flags.reduce((bits, is) => 2 * bits + (is ? 1 : 0), 0)}`
  }
  return key
}

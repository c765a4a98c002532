import { hasRole, lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { stateAfterReturn } from '../../kafka/replication/return-effect.js'
import { type Cost, costOf, FREE, isCheaper, leaderCost, plus } from './cost.js'
import { findingsOf, leaderAfterStart, stopsOf } from './findings.js'
import { lacks, type Partition, type PartitionClass, type Replica, ranked, replicaOn, rolesOf } from './partition.js'
import type { World } from './world.js'

/** The election of a running replica. */
export interface Election {
  readonly broker: number
  readonly cost: Cost
}

const ONE_ELECTION = costOf({ elections: 1 })
const ONE_RESTART = costOf({ restarts: 1 })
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
    { reading }: Pick<World, 'reading'>,
    private readonly mayStopAgain: boolean,
  ) {
    const obeysDesignation = reading.planning.elections === 'designated'
    const { state, replicas, choice } = partition
    const { starts, touched } = findingsOf(partition)
    this.brokers = starts.map(({ broker }) => broker).sort((a, b) => a - b)
    this.#running = replicas.filter(({ access }) => access === 'live')
    const chosen = this.#running.find(({ broker }) => choice?.kind === 'leader' && choice.broker === broker)
    const byKafka = obeysDesignation ? null : replicaOn(this.#running, touched?.broker ?? null)
    const forced = byKafka ?? chosen ?? null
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

  /**
   * The mean over the kinds of stop that the first broker may have had, each followed by the best that is left.
   * `saved`: the replicas that have run, and were stopped again.
   */
  #start(
    state: PartitionState,
    running: readonly Replica[],
    [broker, ...later]: readonly number[],
    saved: readonly Replica[] = [],
  ): Cost | null {
    const { replicas } = this.partition
    const started = replicas.find((replica) => replica.broker === broker)
    if (started === undefined) return null
    const alive = replicas.filter((replica) => replica.access === 'silent' || running.includes(replica))
    const costs = stopsOf(started).map((stop): Cost => {
      const leader = leaderAfterStart(state, alive, started, stop)
      if (leader !== null) {
        const isClean = (leader === started ? stop : leader.stop) === 'clean'
        return leaderCost(this.partition, { state, leader, running: [...running, ...saved], isClean, isChosen: false })
      }
      const [next, all] = [stateAfterReturn(state, { broker: started.broker, stop }), [...running, started]]
      const isUnread = started.log === null && !started.isSuspect
      const stopsAgain = this.mayStopAgain && isUnread && started.broker === lastLeader(state) && later.length > 0
      const restarted = stopsAgain ? this.#start(next, running, [...later, started.broker], [started]) : null
      const cost = [this.#start(next, all, later, saved), restarted && plus(restarted, ONE_RESTART)].reduce<Cost>(
        (least, other) => (other !== null && isCheaper(other, least) ? other : least),
        this.#elect(next, all)?.cost ?? FREE,
      )
      // The last leader is elected as soon as the ELR is empty, which a broker that returns by itself can bring about.
      return started.isSuspect && started.broker === lastLeader(state) ? plus(cost, EXPOSED) : cost
    })
    return costs.reduce((mean, cost) => plus(mean, cost, 1 / costs.length), FREE)
  }
}

/** Null: each partition of the class has its own. */
const ofClasses = new WeakMap<PartitionClass, Outlook | null>()
/** By the replicas, which a forecast save leaves as they are: the costs take everything in reach to be saved. */
const ofPartitions = new WeakMap<Partition['replicas'], Outlook>()
/** Classes that differ only in the order of their offsets share an outlook too. */
const ofRoles = new WeakMap<World['classes'], Map<string, Outlook>>()

/** `partition`: one without a leader. */
export function outlookOf(world: World, partition: Partition): Outlook {
  const { peers, replicas, choice } = partition
  const shared = choice?.kind === 'leader' ? null : ofClasses.get(peers)
  if (shared === undefined) {
    ofClasses.set(peers, costsOffsets(partition) ? null : sharedOutlook(world, partition))
    return outlookOf(world, partition)
  }
  if (shared !== null) return shared
  const own = ofPartitions.get(replicas) ?? newOutlook(world, partition)
  ofPartitions.set(replicas, own)
  return own
}

function newOutlook(world: World, partition: Partition): Outlook {
  return new Outlook(partition, world, mayStopAgain(world, lastLeader(partition.state)))
}

/**
 * Whether a last leader can be stopped again if its start shows that it was killed. That is offered once, and never for
 * a voter, whose stop can end the quorum.
 *
 * It lets the last leader start first while no disk is read. Say that brokers 1 and 2 are in the ELR, and 2 led last.
 * If 2 stopped cleanly, it leads with all records. If not, it leaves the ELR, and its log can be saved. But should 1
 * then return from a kill too, the ELR is empty, Kafka elects 2, and 1 truncates whatever 2 had not flushed. With 2
 * stopped again, 1 either leads or is read first.
 */
export function mayStopAgain({ reading, incident, settled }: World, broker: number | null): boolean {
  const { voters = reading.snapshot.quorum?.voters ?? [], timeline } = incident.progress
  const key = `stopAgain-${broker}`
  return !voters.some(({ id }) => id === broker) && !settled.has(key) && !timeline.some(({ step }) => step?.id === key)
}

function sharedOutlook(world: World, partition: Partition): Outlook {
  const { classes } = world
  const known = ofRoles.get(classes) ?? new Map<string, Outlook>()
  const empty = partition.replicas.map(({ log }) => log !== null && isEmptyLog(log))
  const key = `${rolesOf(partition)} ${findingsOf(partition).live} ${empty} ${mayStopAgain(world, lastLeader(partition.state))}`
  const outlook = known.get(key) ?? newOutlook(world, partition)
  ofRoles.set(classes, known.set(key, outlook))
  return outlook
}

/** The running replica to elect now. Null: there is none, or the partition has a leader. */
export function candidateOf(world: World, partition: Partition): Replica | null {
  const broker = partition.state.leader === null ? outlookOf(world, partition).election?.broker : undefined
  return replicaOn(partition.replicas, broker ?? null)
}

/** Whether a likely leader may cost known offsets. If none does, the roles decide every cost. */
function costsOffsets(partition: Partition): boolean {
  const { state, replicas } = partition
  const { live } = findingsOf(partition)
  // A suspect log can cost more than a shorter one, so any running replica may then be elected in its place.
  const isContested = replicaOn(replicas, live)?.isSuspect === true
  const isRival = ({ broker, access }: Replica): boolean => isContested || access === 'away' || hasRole(broker, state)
  return replicas.some((replica) => {
    const { broker, log, held, returns } = replica
    if (held !== null && held !== log) return true
    if (log === null || !returns || (broker !== live && !isRival(replica))) return false
    // The best running replica lacks only superseded records of the other running ones, and those are saved.
    return replicas.some((other) => (broker !== live || isRival(other)) && lacks(log, other))
  })
}

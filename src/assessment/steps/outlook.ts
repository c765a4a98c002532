import { votersOf } from '../../incident/nodes/node-state.js'
import { hasRole, lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { stateAfterReturn } from '../../kafka/replication/return-effect.js'
import { addCosts, costFromHarms, costOfElecting, isCheaper, type RecoveryCost, ZERO_COST } from './cost.js'
import { leaderAfterStart, possibleStopKinds, risksOfPartition } from './findings.js'
import {
  lacksRecordsOf,
  type Partition,
  type PartitionClass,
  type Replica,
  replicaOnBroker,
  replicaStateKey,
  replicasBestFirst,
} from './partition.js'
import type { World } from './world.js'

/** The election of a running replica, with what it costs. */
interface PricedElection {
  readonly broker: number
  readonly cost: RecoveryCost
}

const ONE_ELECTION = costFromHarms({ elections: 1 })
const ONE_RESTART = costFromHarms({ restarts: 1 })
const ONE_REMOTE_RISK = costFromHarms({ remote: 1 })

/**
 * Prices one offline partition under any order in which its brokers may start, and compares electing now with waiting.
 * A cost counts the records that are truncated, the worst harm first (see cost.ts). A replica is live if its broker
 * runs and reports its log, and suspect if that log was emptied or has shrunk. Partitions with equal costs share one
 * instance. Example: broker 2 runs with offsets 0-9, and broker 1 is in the ELR, down, with 0-14. Electing broker 2
 * truncates five offsets, while starting broker 1 loses nothing, so it waits.
 */
export class ElectOrWaitCosts {
  /** The ids of the brokers whose start brings back a replica of this partition, in ascending order. */
  readonly brokers: readonly number[]
  /**
   * The election that would be held if the partition did not wait for a start. Its leader is the one that the operator
   * or Kafka determines (see `#isForced`), or else the cheapest live replica. Null if no replica is live.
   */
  readonly election: PricedElection | null
  /** The broker of the cheapest live replica, whichever one is elected. Null if no replica is live. */
  readonly cheapest: number | null
  /** Whether the operator has chosen the leader, or Kafka will elect its own pick whichever replica is requested. */
  readonly #isForced: boolean
  readonly #running: readonly Replica[]
  readonly #waiting = new Map<string, RecoveryCost | null>()

  constructor(
    private readonly partition: Partition,
    { reading }: Pick<World, 'reading'>,
    private readonly mayStopLastLeaderAfterUncleanReturn: boolean,
  ) {
    const obeysDesignation = reading.planning.elections === 'designated'
    const { state, replicas, choice } = partition
    const { starts, touched } = risksOfPartition(partition)
    this.brokers = starts.map(({ broker }) => broker).sort((a, b) => a - b)
    this.#running = replicas.filter(({ access }) => access === 'live')
    const chosen = this.#running.find(({ broker }) => choice?.kind === 'leader' && choice.broker === broker)
    const byKafka = obeysDesignation ? null : replicaOnBroker(this.#running, touched?.broker ?? null)
    const forced = byKafka ?? chosen ?? null
    this.#isForced = forced !== null
    this.election = this.#elect(state, this.#running, forced)
    this.cheapest = (forced === null ? this.election : this.#elect(state, this.#running))?.broker ?? null
  }

  /** The cost if no leader is elected before the first broker of `order` starts. Null if that broker has no replica here. */
  costOfWaiting(order: readonly number[]): RecoveryCost | null {
    const key = order.join()
    if (!this.#waiting.has(key)) this.#waiting.set(key, this.#start(this.partition.state, this.#running, order))
    return this.#waiting.get(key) ?? null
  }

  /**
   * Whether to elect a leader now. A replica must be live, and either the operator or Kafka determines the leader, or
   * waiting for the starts in `order` costs no less.
   */
  electsNow(order: readonly number[]): boolean {
    const waiting = this.#isForced ? null : this.costOfWaiting(order)
    return this.election !== null && (waiting === null || !isCheaper(waiting, this.election.cost))
  }

  /** The cost of the option that `electsNow` takes under this order of starts: electing now, or waiting. */
  leastCost(order: readonly number[]): RecoveryCost {
    return (this.electsNow(order) ? this.election?.cost : this.costOfWaiting(order)) ?? ZERO_COST
  }

  /** The cheapest election among `running`, or that of `only` if it is given. `replicasBestFirst` breaks a tie. */
  #elect(state: PartitionState, running: readonly Replica[], only: Replica | null = null): PricedElection | null {
    let best: PricedElection | null = null
    for (const leader of only === null ? new Set([...replicasBestFirst(state, running), ...running]) : [only]) {
      const takeover = { state, leader, running, isClean: leader.stop === 'clean', isChosen: only === null }
      const cost = addCosts(costOfElecting(this.partition, takeover), ONE_ELECTION)
      if (best === null || isCheaper(cost, best.cost, 'tailMoved')) best = { broker: leader.broker, cost }
    }
    return best
  }

  /**
   * The cost of starting the first broker of the order, and then doing whatever is cheapest: electing, starting the
   * next one, or stopping this one again. If its kind of stop is unknown, the result is the mean over both kinds.
   * `saved` lists the replicas that have run and were stopped again, so that their records are saved.
   */
  #start(
    state: PartitionState,
    running: readonly Replica[],
    [broker, ...later]: readonly number[],
    saved: readonly Replica[] = [],
  ): RecoveryCost | null {
    const { replicas } = this.partition
    const started = replicas.find((replica) => replica.broker === broker)
    if (started === undefined) return null
    const alive = replicas.filter((replica) => replica.access === 'silent' || running.includes(replica))
    const costs = possibleStopKinds(started).map((stop): RecoveryCost => {
      const leader = leaderAfterStart(state, alive, started, stop)
      if (leader !== null) {
        const isClean = (leader === started ? stop : leader.stop) === 'clean'
        return costOfElecting(this.partition, {
          state,
          leader,
          running: [...running, ...saved],
          isClean,
          isChosen: false,
        })
      }
      const [next, all] = [stateAfterReturn(state, { broker: started.broker, stop }), [...running, started]]
      const isUnread = started.log === null && !started.isSuspect
      const stopsAgain =
        this.mayStopLastLeaderAfterUncleanReturn && isUnread && started.broker === lastLeader(state) && later.length > 0
      const restarted = stopsAgain ? this.#start(next, running, [...later, started.broker], [started]) : null
      const cost = [
        this.#start(next, all, later, saved),
        restarted && addCosts(restarted, ONE_RESTART),
      ].reduce<RecoveryCost>(
        (least, other) => (other !== null && isCheaper(other, least) ? other : least),
        this.#elect(next, all)?.cost ?? ZERO_COST,
      )
      // A suspect last leader that runs without leading costs one 'remote' (see `HARMS`), because an unplanned restart
      // of another broker can empty the ELR, and Kafka then elects the last leader.
      return started.isSuspect && started.broker === lastLeader(state) ? addCosts(cost, ONE_REMOTE_RISK) : cost
    })
    return costs.reduce((mean, cost) => addCosts(mean, cost, 1 / costs.length), ZERO_COST)
  }
}

/**
 * An "outlook" is a partition's `ElectOrWaitCosts`. This caches it for a whole class, or holds null if each partition
 * of the class needs its own (see `costDependsOnOffsets`).
 */
const outlooksByClass = new WeakMap<PartitionClass, ElectOrWaitCosts | null>()
/** Caches each partition's outlook by its array of replicas. A save that the dry run simulates keeps both unchanged. */
const outlooksByReplicas = new WeakMap<Partition['replicas'], ElectOrWaitCosts>()
/** Caches outlooks by `replicaStateKey`, so that classes which differ only in the order of their offsets share one. */
const outlooksByRoles = new WeakMap<World['classes'], Map<string, ElectOrWaitCosts>>()

/** The cached `ElectOrWaitCosts` of a partition, which must be offline. */
export function electOrWaitCostsOf(world: World, partition: Partition): ElectOrWaitCosts {
  const { peers, replicas, choice } = partition
  const shared = choice?.kind === 'leader' ? null : outlooksByClass.get(peers)
  if (shared === undefined) {
    outlooksByClass.set(peers, costDependsOnOffsets(partition) ? null : sharedOutlook(world, partition))
    return electOrWaitCostsOf(world, partition)
  }
  if (shared !== null) return shared
  const own = outlooksByReplicas.get(replicas) ?? newOutlook(world, partition)
  outlooksByReplicas.set(replicas, own)
  return own
}

function newOutlook(world: World, partition: Partition): ElectOrWaitCosts {
  return new ElectOrWaitCosts(partition, world, mayStopLastLeaderAfterUncleanReturn(world, lastLeader(partition.state)))
}

/**
 * Whether a last leader can be stopped again if its start shows that it was killed. That is offered once, and never for
 * a voter, whose stop can end the quorum.
 *
 * This option lets the last leader start first although no disk has been read. Example: brokers 1 and 2 are in the ELR
 * and were both killed. Broker 2 led last, and starts first. Its unclean return removes it from the ELR.
 * - Without the stop, broker 1 returns and also leaves the ELR. Kafka then elects broker 2 as the last known leader, and
 *   broker 1 truncates whatever broker 2 had not flushed.
 * - With the stop, Kafka cannot elect broker 2, so the log of broker 1 can be read before any election.
 */
export function mayStopLastLeaderAfterUncleanReturn(
  { reading, incident, settled }: World,
  broker: number | null,
): boolean {
  const { timeline } = incident.progress
  const key = `stopAgain-${broker}`
  return (
    !votersOf({ reading, incident }).some((id) => id === broker) &&
    !settled.has(key) &&
    !timeline.some(({ step }) => step?.id === key)
  )
}

function sharedOutlook(world: World, partition: Partition): ElectOrWaitCosts {
  const { classes } = world
  const known = outlooksByRoles.get(classes) ?? new Map<string, ElectOrWaitCosts>()
  const codes = replicaStateKey(partition)
  for (const { log } of partition.replicas) codes.push(Number(log !== null && isEmptyLog(log)))
  codes.push(Number(mayStopLastLeaderAfterUncleanReturn(world, lastLeader(partition.state))))
  // One character for each code, because printing some 70 numbers takes longer than all the rest.
  const key = `${String.fromCharCode(...codes)}${risksOfPartition(partition).live}`
  const outlook = known.get(key) ?? newOutlook(world, partition)
  outlooksByRoles.set(classes, known.set(key, outlook))
  return outlook
}

/**
 * The running replica to elect now: the one that the operator or Kafka determines, or else the cheapest. Null if no
 * replica is live, or the partition has a leader.
 */
export function electionCandidateOf(world: World, partition: Partition): Replica | null {
  const broker = partition.state.leader === null ? electOrWaitCostsOf(world, partition).election?.broker : undefined
  return replicaOnBroker(partition.replicas, broker ?? null)
}

/**
 * Whether the partition's costs may depend on its offsets, because electing the best live replica or another possible
 * leader (`isRival`) may truncate known records. If not, partitions with equal replica states can share their costs.
 */
function costDependsOnOffsets(partition: Partition): boolean {
  const { state, replicas } = partition
  const { live } = risksOfPartition(partition)
  // A suspect log can cost more than a shorter one, so any running replica may then be elected in its place.
  const isContested = replicaOnBroker(replicas, live)?.isSuspect === true
  const isRival = ({ broker, access }: Replica): boolean => isContested || access === 'away' || hasRole(broker, state)
  return replicas.some((replica) => {
    const { broker, log, held, returns } = replica
    if (held !== null && held !== log) return true
    if (log === null || !returns || (broker !== live && !isRival(replica))) return false
    // The best live replica is compared only with its rivals. The extra records of any other replica are superseded, so
    // they are saved and add no cost.
    return replicas.some((other) => (broker !== live || isRival(other)) && lacksRecordsOf(log, other))
  })
}

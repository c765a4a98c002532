import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import type { Scenario } from '../../src/simulator/scenario.js'
import { Random } from './random.js'
import { idsIn, idsOnLeader, nameOf, type RecordId } from './records.js'
import { type Disk, type Fate, type Move, type StartFault, World } from './world.js'

/** Something that happens by itself during the recovery. Its details are drawn from the state at that moment. */
export interface Mishap {
  readonly kind: 'brokerReturns' | 'brokerDies' | 'timer' | 'killedRun' | 'lostState'
  /** The number of steps that the robot has done by then. */
  readonly afterSteps: number
  /** It happens before this request of the next read, counted from 0. */
  readonly atRequest: number
}

export interface Incident {
  readonly seed: number
  readonly mode: 'elr' | 'noElr' | 'zookeeper'
  /** The healthy cluster before the history. */
  readonly scenario: Scenario
  /** What happened before the operator was paged; it ends with the fates. */
  readonly history: readonly Move[]
  /** What the last leader of each offline partition held when it stopped leading. */
  readonly offlineRecords: readonly RecordId[]
  /** Whether the operator can mount intact disks, too. Readable ones can always be mounted. */
  readonly mountsIntact: boolean
  /**
   * Whether the operator mounts no intact disk, and only the first directory of a readable one, until a step asks for a
   * path. No seed draws this, because the oracle expects every disk that can be mounted to be read.
   */
  readonly mountsOnRequest?: boolean
  /** Whether that operator also passes over the offer in a question about a disk's state, and waits for a 'mount' question. */
  readonly ignoresOffers?: boolean
  /** Whether the operator can write the directories of a surviving broker, and so accepts a copy. */
  readonly acceptsCopy: boolean
  /** Whether the operator imports an inspection of each down broker whose disks can be read on its host. */
  readonly inspects: boolean
  /** Whether the program is given the controllers' address. */
  readonly readsControllers: boolean
  /** Whether the program has a shell on the brokers' hosts. Only then do `faults` exist, since nothing else shows them. */
  readonly reachesHosts?: boolean
  /** See World. Absent: every second seed has them. */
  readonly hasRecordedDirs?: boolean
  readonly faults?: readonly (Pick<Disk, 'broker' | 'path'> & NonNullable<Disk['fault']>)[]
  readonly hasProducers: boolean
  /** Whether they also write between any two requests of the program. */
  readonly hasBusyProducers?: boolean
  /** Running brokers that a supervisor starts again after each stop. */
  readonly supervised?: readonly number[]
  /**
   * Which down brokers a supervisor restarts. Those with a fault are in a crash loop. With `afterLook`, the others are
   * restarted once a step has read their disks. No seed draws this.
   */
  readonly restartsDownBrokers?: 'faulty' | 'all' | 'afterLook'
  /** auto.leader.rebalance.enable */
  readonly balancesLeaders: boolean
  readonly mishaps: readonly Mishap[]
}

/** An operator who uses neither the controllers, nor inspections, nor copies. */
export const PLAIN_OPERATOR = { acceptsCopy: false, inspects: false, readsControllers: false }

/**
 * lostTails: killed brokers lose unflushed records. crossedTails: in-sync replicas are killed together, each leader with
 * an uncommitted tail. electedAtOnce: an emptied replica can lead as soon as its broker has started.
 * busyProducers, supervisors: see Incident. combinedNodes: three of the brokers are the controllers.
 * hostAccess: the program looks at the disks, some of which have a fault.
 */
const HAZARDS = {
  lostTails: 0.35,
  crossedTails: 0.3,
  electedAtOnce: 0.3,
  busyProducers: 0.4,
  supervisors: 0.3,
  combinedNodes: 0.35,
  hostAccess: 0.3,
}
export type Hazard = keyof typeof HAZARDS

export const ALL_HAZARDS = Object.keys(HAZARDS) as Hazard[]

/** What the operator uses, instead of what the seed draws, and the hazards that the seed may draw. */
export type Given = Partial<typeof PLAIN_OPERATOR> & { readonly hazards?: readonly Hazard[] }

/** Whether the program can read this disk while its broker does not serve it: by the operator's path, or on its host. */
export function canMount(world: World, { mountsIntact, reachesHosts = false }: Incident, disk: Disk): boolean {
  const fate = world.fateOf(disk)
  return fate === 'readable' || (fate === 'intact' && mountsIntact) || (reachesHosts && fate !== 'gone')
}

/** Topics with this name are never written. */
export const UNWRITTEN = 'unwritten'

export const FATES: Readonly<Record<Fate, number>> = { intact: 6, emptied: 2, readable: 1, gone: 1 }

export async function incidentOf(
  seed: number,
  { hazards: allowed = ALL_HAZARDS, ...given }: Given = {},
): Promise<Incident> {
  const chance = new Random(seed + 2 ** 28)
  // Each hazard has random numbers of its own, so that an incident without it stays as it is.
  const draws = (hazard: Hazard) =>
    new Random(seed + 2 ** 24 * (1 + ALL_HAZARDS.indexOf(hazard))).chance(HAZARDS[hazard])
  const hazards = allowed.filter(draws)
  const random = new Random(seed)
  const mode = random.weighted({ elr: 2, noElr: 1, zookeeper: 1 })
  const habits = new Random(seed + 2 ** 30)
  const [acceptsCopy, inspects] = [habits.chance(0.6), habits.chance(0.4)]
  const operator = { acceptsCopy, inspects, readsControllers: habits.chance(0.5) && mode !== 'zookeeper', ...given }
  const scenario = clusterOf(random, seed, mode)

  const world = new World(scenario)
  const past = new History(world, random, operator.readsControllers, hazards, chance)
  const { history, offlineRecords } = await past.draw()
  const mishaps = Array.from({ length: random.pick([0, 0, 1, 1, 2, 3])! }, () => ({
    kind: random.weighted({ brokerReturns: 2, brokerDies: 2, timer: 1, killedRun: 2, lostState: 2 }),
    afterSteps: random.between(1, 8),
    atRequest: random.chance(0.5) ? 0 : random.between(1, 4),
  }))
  const [mountsIntact, hasProducers, balancesLeaders] = [random.chance(0.5), random.chance(0.6), random.chance(0.5)]
  const up = world.brokers.filter(({ isUp }) => isUp).map(({ id }) => id)
  const voters = hazards.includes('combinedNodes') && mode !== 'zookeeper' ? votersOf(world, chance) : null
  return {
    seed,
    mode,
    scenario: voters === null ? scenario : { ...scenario, quorum: { voters } },
    history: voters === null ? history : [{ keepsVoters: true }, ...history, { keepsVoters: false }],
    offlineRecords,
    ...operator,
    mountsIntact,
    ...(hazards.includes('hostAccess') && { reachesHosts: true, faults: faultsIn(world, new Random(seed + 2 ** 23)) }),
    hasProducers,
    hasBusyProducers: hazards.includes('busyProducers'),
    supervised: hazards.includes('supervisors') ? up : [],
    balancesLeaders,
    mishaps,
  }
}

/**
 * All nodes lose power, with unflushed tails and faults on their disks, and up to two voters' disks are emptied. The
 * program has a shell on the hosts, and no record of the time before.
 */
export async function blackoutOf(seed: number): Promise<Incident> {
  const random = new Random(seed + 2 ** 22)
  const mode = random.weighted({ elr: 2, noElr: 1 })
  const scenario = { ...clusterOf(random, seed, mode), quorum: { voters: [1, 2, 3] } }
  const world = new World(scenario)
  const past = await new History(world, random, true, ['lostTails'], random).drawBlackout()
  return {
    seed,
    mode,
    scenario,
    ...past,
    ...PLAIN_OPERATOR,
    // Only the controllers can switch unclean elections off while no broker runs.
    readsControllers: true,
    mountsIntact: false,
    reachesHosts: true,
    hasRecordedDirs: false,
    faults: faultsIn(world, random),
    hasProducers: random.chance(0.6),
    balancesLeaders: random.chance(0.5),
    mishaps: random.chance(0.3) ? [{ kind: 'killedRun', afterSteps: random.between(1, 12), atRequest: 0 }] : [],
  }
}

/** A directory that has failed under a running broker can only have the fault that does not end the process. */
export function faultsIn(world: World, random: Random): NonNullable<Incident['faults']> {
  const unused = world.disks.filter((disk) => !world.isLive(disk) && world.fateOf(disk) === 'intact')
  return unused.flatMap((disk) => {
    const { broker, path } = disk
    const held = random.pick(world.replicasOn(disk).filter(({ log }) => log.logEndOffset > 0))
    const noTopicId = held === undefined || world.cluster.usesZookeeper ? 0 : 3
    const drawn = random.weighted<StartFault>({ foreignFolder: 2, checkpoint: 2, full: 2, noTopicId })
    const is = world.broker(broker).isUp ? 'checkpoint' : drawn
    return random.chance(0.5) ? [{ broker, path, is, log: held === undefined ? '' : nameOf(held.partition) }] : []
  })
}

/** Null: no majority would return, or nothing would answer the first read. */
function votersOf({ brokers, dead }: World, random: Random): number[] | null {
  const voters = random.shuffled(brokers.map(({ id }) => id)).slice(0, 3)
  return voters.filter((id) => dead.has(id)).length <= 1 && brokers.some(({ isUp }) => isUp) ? voters.sort() : null
}

/** The world of an incident at the moment when the recovery begins. */
export async function played(incident: Incident, world = new World(incident.scenario)): Promise<World> {
  const { seed, mode, scenario, history, mountsIntact } = incident
  world.story.push(`seed ${seed}, ${mode}; the operator mounts ${mountsIntact ? 'intact and ' : 'only '}readable disks`)
  const sources = (['acceptsCopy', 'inspects', 'readsControllers', 'reachesHosts'] as const).filter(
    (key) => incident[key],
  )
  world.story.push(`  ${sources.join(', ')}`)
  for (const { name, config } of scenario.topics) world.story.push(`  ${name} ${JSON.stringify(config)}`)
  world.story.push('history')
  for (const move of history) await world.play(move)
  world.reachesHosts = incident.reachesHosts === true
  world.hasRecordedDirs = world.reachesHosts && (incident.hasRecordedDirs ?? seed % 2 === 1)
  for (const { broker, path, ...fault } of world.reachesHosts ? (incident.faults ?? []) : []) {
    world.disksOf(broker, path)[0]!.fault = fault
  }
  for (const { id, isUp } of incident.restartsDownBrokers === undefined ? [] : world.brokers) {
    if (isUp || world.dead.has(id)) continue
    if (world.hasFault(id)) world.crashLooping.add(id)
    else if (incident.restartsDownBrokers === 'all') world.booting.add(id)
  }
  world.story.push('the recovery begins', ...world.describe())
  return world
}

function clusterOf(random: Random, seed: number, mode: Incident['mode']): Scenario {
  const brokers = Array.from({ length: random.between(3, 5) }, (_, index) => ({
    id: index + 1,
    logDirs: random.chance(0.5) ? ['/a'] : ['/a', '/b'],
  }))
  const names = ['orders', ...random.shuffled(['clicks', 'ledger', UNWRITTEN, '__consumer_offsets'])]
  const topics: Scenario['topics'] = []
  for (let left = random.between(2, 6); left > 0;) {
    const count = topics.length === names.length - 1 ? left : random.between(1, Math.min(left, 3))
    left -= count
    const replicas = random.pick([1, 2, 2, 2, 3, 3, 3, 3])!
    const config: Record<string, string> = { 'min.insync.replicas': String(random.between(1, Math.min(2, replicas))) }
    if (random.chance(0.25)) config['unclean.leader.election.enable'] = 'true'
    const partitions = Array.from({ length: count }, (_, partition) => {
      const hosts = random.shuffled(brokers).slice(0, replicas)
      const assignment = hosts.map(({ id }) => id)
      const logs = hosts.map(({ id, logDirs }, position) => {
        const epochs: [number, number][] = position === 0 ? [[0, 0]] : []
        return [id, { logDir: random.pick(logDirs)!, logStartOffset: 0, logEndOffset: 0, epochs }] as const
      })
      return { partition, assignment, leader: assignment[0]!, isr: assignment, logs: Object.fromEntries(logs) }
    })
    topics.push({ name: names[topics.length]!, config, partitions })
  }
  const personality = mode === 'zookeeper' ? 'zookeeper' : 'stock'
  return { clusterId: `SIMULATED-robot-${seed}`, personality, elr: mode === 'elr', brokers, topics }
}

export function appendTo({ topic, index }: SimulatedPartition, random: Random): Move {
  return { appendRecords: { topic: topic.name, partition: index, records: random.between(1, 4) } }
}

export type Past = Pick<Incident, 'history' | 'offlineRecords'>

/** Plays a history on the simulator's controller, so that each state is one that a cluster can reach. */
export class History {
  readonly #moves: Move[] = []
  readonly #lastLed = new Map<SimulatedPartition, readonly RecordId[]>()
  /** Records that a killed broker has lost or never replicated. Where that was the last copy, no one can know of them. */
  readonly #unflushed = new Set<RecordId>()

  constructor(
    protected readonly world: World,
    protected readonly random: Random,
    private readonly mayAllBeDown: boolean,
    private readonly hazards: readonly Hazard[],
    /** Draws the details of the hazards. */
    private readonly chance: Random,
  ) {}

  async draw(): Promise<Past> {
    const { world, random } = this
    if (this.hazards.includes('electedAtOnce')) await this.play({ electsEmptiedAtOnce: true })
    await this.write(1)
    for (let left = random.between(2, 12); left > 0; left--) await this.trouble()
    if (this.hazards.includes('crossedTails')) await this.#crossTails()
    // Most pages are about an offline partition; the rest have only a broker or a directory down.
    const isOffline = () => world.partitions.some(({ registration }) => registration.current.leader < 0)
    if (random.chance(0.85)) while (!isOffline()) await this.stop()
    if (world.disks.every((disk) => world.isLive(disk))) await this.stop()
    return this.sealed()
  }

  /** Ends the history with the fates of the disks that are out of service. */
  protected async sealed(fates = FATES): Promise<Past> {
    while (!this.mayAllBeDown && !this.world.brokers.some(({ isUp }) => isUp)) await this.start()
    await this.#sealFates(fates)
    return this.#drawn()
  }

  /** Whether the history may still decide what has become of this disk. */
  protected isUndecided(_disk: Disk): boolean {
    return true
  }

  async drawBlackout(): Promise<Past> {
    const { world, random } = this
    await this.play({ keepsVoters: true })
    await this.write(1)
    if (random.chance(0.4)) await this.stop()
    await this.write(1)
    const up = random.shuffled(world.brokers.filter(({ isUp }) => isUp).map(({ id }) => id))
    await this.play({ blackout: up })
    for (const id of up) await this.#loseTails(id)
    await this.play({ keepsVoters: false })
    for (const broker of random.shuffled([1, 2, 3]).slice(0, random.pick([0, 0, 1, 1, 2]))) {
      await this.play({ fate: { broker, is: 'emptied' } })
    }
    return this.#drawn()
  }

  #drawn(): Past {
    const { world } = this
    const offline = world.partitions.filter(({ registration }) => registration.current.leader < 0)
    const existing = new Set(world.records())
    const offlineRecords = offline
      .flatMap((partition) => this.#lastLed.get(partition) ?? [])
      .filter((record) => existing.has(record) || !this.#unflushed.has(record))
    return { history: this.#moves, offlineRecords }
  }

  protected async play(move: Move): Promise<void> {
    this.#moves.push(move)
    await this.world.play(move)
    for (const partition of this.world.partitions) {
      if (partition.registration.current.leader >= 0) this.#lastLed.set(partition, idsOnLeader(partition))
    }
  }

  protected async trouble(): Promise<void> {
    const kind = this.random.weighted({ stop: 7, return: 4, diverge: 3, elect: 2, fail: 2, replace: 2 })
    if (kind === 'stop') await this.stop()
    else if (kind === 'return') await this.start()
    else if (kind === 'diverge') await this.#diverge()
    else if (kind === 'elect') await this.elect(this.world.partitions)
    else if (kind === 'fail') await this.#fail()
    else await this.#replace()
  }

  /** Producers write with acks=1 here, so a leader may be alone with its newest records. */
  protected async write(share = 0.6): Promise<void> {
    for (const partition of this.world.partitions) {
      const isWritten = partition.topic.name !== UNWRITTEN && partition.registration.current.leader >= 0
      if (isWritten && this.random.chance(share)) await this.play(appendTo(partition, this.random))
    }
  }

  protected async stop(broker = this.random.pick(this.world.brokers.filter(({ isUp }) => isUp))?.id): Promise<void> {
    if (broker === undefined || !this.world.broker(broker).isUp) return
    const kill = this.random.chance(0.5)
    await this.play({ brokerDown: { broker, kill } })
    if (kill) await this.#loseTails(broker)
    await this.write()
  }

  async #loseTails(broker: number): Promise<void> {
    if (!this.hazards.includes('lostTails') || this.chance.chance(0.4)) return
    for (const partition of this.world.cluster.partitionsOn(broker).filter(() => this.chance.chance(0.6))) {
      const records = this.chance.between(1, 5)
      for (const record of idsIn(partition, partition.log(broker)).slice(1).slice(-records)) this.#unflushed.add(record)
      await this.play({ loseTail: { broker, topic: partition.topic.name, partition: partition.index, records } })
    }
  }

  /** The other brokers may stop before and return after, which leaves them live and stale. */
  async #crossTails(): Promise<void> {
    const { world, chance } = this
    for (const { id } of world.brokers) if (chance.chance(0.7)) await this.start(id)
    const up = chance.shuffled(world.brokers.filter(({ isUp }) => isUp).map(({ id }) => id))
    const killed = up.slice(0, chance.pick([2, 2, 2, 3]))
    const stale = up.filter((id) => !killed.includes(id) && chance.chance(0.7))
    for (const id of stale) await this.stop(id)
    await this.write(0.9)
    for (const partition of world.partitions) {
      const { topic, index, registration } = partition
      const { leader: broker } = registration.current
      if (topic.name === UNWRITTEN || !killed.includes(broker) || chance.chance(0.2)) continue
      const records = chance.between(1, 3)
      await this.play({ unreplicated: { broker, topic: topic.name, partition: index, records } })
      for (const record of idsOnLeader(partition).slice(-records)) this.#unflushed.add(record)
    }
    await this.play({ killTogether: killed })
    for (const id of killed) await this.#loseTails(id)
    for (const id of stale) await this.start(id)
  }

  protected async start(broker = this.random.pick(this.world.brokers.filter(({ isUp }) => !isUp))?.id): Promise<void> {
    if (broker === undefined || this.world.broker(broker).isUp) return
    const { canRun, logDirs } = this.world.broker(broker)
    if (!canRun) await this.play({ repairLogDir: { broker, path: logDirs[0]! } })
    await this.play({ brokerUp: broker })
    await this.write()
  }

  /** An earlier unclean election, by hand. */
  protected async elect(among: readonly SimulatedPartition[]): Promise<void> {
    const choices = among.flatMap((partition) => {
      const { leader, replicas } = partition.registration.current
      const online = leader < 0 ? replicas.filter((id) => this.world.cluster.isReplicaOnline(partition, id)) : []
      return online.map((id) => ({ topic: partition.topic.name, partition: partition.index, leader: id }))
    })
    const elect = this.random.pick(choices)
    if (elect === undefined) return
    await this.play({ elect })
    await this.write(0.9)
  }

  /** Two replicas lead in turn, each without the other. Single moves rarely line up like this. */
  async #diverge(): Promise<void> {
    const partition = this.random.pick(this.world.partitions)!
    const { leader: first, replicas } = partition.registration.current
    const second = this.random.pick(replicas.filter((id) => id !== first))
    if (first < 0 || second === undefined) return
    for (const id of replicas) if (id !== first) await this.stop(id)
    await this.stop(first)
    await this.start(second)
    await this.elect([partition])
    if (this.random.chance(0.3)) return
    await this.stop(second)
    await this.start(first)
  }

  async #fail(): Promise<void> {
    const disk = this.random.pick(this.world.disks.filter((one) => this.world.isLive(one)))
    if (disk === undefined) return
    await this.play({ failLogDir: { broker: disk.broker, path: disk.path } })
    await this.write()
  }

  async #replace(): Promise<void> {
    const disk = this.random.pick(this.world.disks.filter((one) => !this.world.isLive(one)))
    if (disk === undefined) return
    await this.play({
      replaceLogDir: { broker: disk.broker, path: disk.path, electedAtOnce: this.random.chance(0.3) },
    })
    await this.start(disk.broker)
  }

  async #sealFates(fates: typeof FATES): Promise<void> {
    const { world, random } = this
    for (const { id: broker, isUp, failedLogDirs, logDirs } of world.brokers) {
      if (isUp) {
        const paths = [...failedLogDirs].filter((path) => this.isUndecided(world.disksOf(broker, path)[0]!))
        for (const path of paths) await this.play({ fate: { broker, path, is: random.weighted(fates) } })
        continue
      }
      if (!world.disksOf(broker).every((disk) => this.isUndecided(disk))) continue
      const drawn = random.weighted(fates)
      // The robot cannot add a broker.
      const is = world.dead.size === world.brokers.length - 1 && drawn !== 'emptied' ? 'intact' : drawn

      if (is === 'emptied' && logDirs.length > 1 && random.chance(0.6)) {
        await this.play({ fate: { broker, is: 'intact' } })
        await this.play({ fate: { broker, path: random.pick(logDirs)!, is } })
      } else await this.play({ fate: { broker, is } })
    }
  }
}

import type { SimulatedPartition } from '../../src/simulator/model/partition.js'
import { FATES, History, type Incident, type Past } from './incident.js'
import { Random } from './random.js'
import type { Disk, World } from './world.js'

/** How often each thing happens in a gap. */
const EPISODES = { startOne: 3, repairAll: 5, colleague: 3, retention: 3, rollingRestart: 1, trouble: 2 }
/**
 * How often a gap ends in each outage.
 * - ledAlone: one broker takes records without the others, and dies. It is often one that the first recovery dealt with.
 * - maintenance: one broker is stopped cleanly, as in the middle of a rolling restart.
 * - drawn: a history like that of any other incident.
 */
const OUTAGES = { ledAlone: 3, maintenance: 2, drawn: 2 }
/** A minute, an hour, a night and a month. A finished incident can be continued for 12 hours. */
const PAUSES_IN_MINUTES = [1, 60, 13 * 60, 30 * 24 * 60]

/** What happens to a cluster while the program does not run, up to the next outage. */
export class Gap extends History {
  /**
   * @param troubled the brokers that had a disk out of service when the first recovery began
   * @param colleague recovers the cluster with another state folder
   */
  constructor(
    world: World,
    private readonly first: Incident,
    private readonly troubled: readonly number[],
    protected readonly colleague: () => Promise<unknown>,
  ) {
    const random = new Random(first.seed + 2 ** 21)
    super(world, random, first.readsControllers, [], random)
  }

  override async draw(): Promise<Past> {
    const { world, random } = this
    const shown = [...world.shownDisks]
    world.servedDisks.clear()
    await this.play({ pause: { minutes: 1 } })
    await this[random.weighted({ startOne: 1, repairAll: 2, colleague: 2 })]()
    for (let left = random.between(0, 3); left > 0; left--) await this[random.weighted(EPISODES)]()
    await this.play({ pause: { minutes: random.pick(PAUSES_IN_MINUTES)! } })
    const outage = random.weighted(OUTAGES)
    world.story.push(`the second outage: ${outage}`)
    const past = await (outage === 'drawn' ? super.draw() : this[outage]())
    world.shownDisks.clear()
    for (const disk of shown) if (!world.servedDisks.has(disk)) world.shownDisks.add(disk)
    return past
  }

  /** The operator's answers about a disk stay true until its broker runs again. */
  protected override isUndecided(disk: Disk): boolean {
    return disk.ruin === null && this.world.servedDisks.has(disk)
  }

  /** A start by hand. It takes a new machine for a dead broker, a new disk for a ruined one, and a remedy for a fault. */
  protected override async start(broker = this.random.pick(this.#idsOf('down'))): Promise<void> {
    const { world } = this
    if (broker === undefined || world.broker(broker).isUp) return
    if (world.dead.has(broker)) await this.play({ newBroker: broker })
    for (const disk of world.disksOf(broker)) {
      const directory = { broker, path: disk.path }
      disk.fault = null
      if (disk.ruin !== null) await this.play({ replaceLogDir: directory })
      else if (world.isFailed(disk)) await this.play({ repairLogDir: directory })
    }
    await super.start(broker)
  }

  protected startOne(): Promise<void> {
    return this.start()
  }

  /** Someone starts every broker, elects what stays offline, and gives each partition its first replicas again. */
  protected async repairAll(): Promise<void> {
    const { world } = this
    for (const { id, failedLogDirs } of this.random.shuffled(world.brokers)) {
      if (failedLogDirs.size > 0) await this.stop(id)
      await this.start(id)
    }
    for (const partition of world.partitions) await this.elect([partition])
    for (const { name: topic, partitions = [] } of this.first.scenario.topics) {
      for (const { partition, assignment: replicas } of partitions) {
        const now = world.cluster.partition(topic, partition)!.registration.current.replicas
        if (`${now}` !== `${replicas}`) await this.play({ reassign: { topic, partition, replicas } })
      }
    }
  }

  /**
   * Retention deletes all but the newest record. It passes over a partition with a replica out of sync, since the oracle
   * would demand that replica's expired records.
   */
  protected async retention(): Promise<void> {
    await this.write(1)
    for (const partition of this.world.partitions.filter((one) => this.#isInSync(one))) {
      const offset = partition.log(partition.registration.current.leader)!.logEndOffset - 1
      if (offset > 0)
        await this.play({ deleteRecords: { topic: partition.topic.name, partition: partition.index, offset } })
    }
    // A kill before the next checkpoint would bring the records back.
    await this.play({ pause: { minutes: 1 } })
  }

  protected async rollingRestart(): Promise<void> {
    for (const broker of this.#idsOf('up')) {
      await this.play({ brokerDown: broker })
      await this.start(broker)
    }
  }

  protected async ledAlone(): Promise<Past> {
    const { world, random } = this
    const broker = random.pick(random.chance(0.8) ? this.troubled : this.#idsOf('up')) ?? 1
    await this.start(broker)
    const others = random.shuffled(this.#idsOf('up')).filter((id) => id !== broker)
    for (const id of others) await this.stop(id)
    await this.write(1)
    await this.stop(broker)
    for (const id of others) if (random.chance(0.85)) await this.start(id)
    if (random.chance(0.5)) for (const partition of world.partitions) await this.elect([partition])
    return this.sealed()
  }

  protected async maintenance(): Promise<Past> {
    if (this.random.chance(0.7)) await this.retention()
    const up = this.#idsOf('up')
    if (up.length > 1) await this.play({ brokerDown: this.random.pick(up)! })
    return this.sealed({ ...FATES, emptied: 0, readable: 0, gone: 0 })
  }

  #idsOf(state: 'up' | 'down'): number[] {
    return this.world.brokers.filter(({ isUp }) => isUp === (state === 'up')).map(({ id }) => id)
  }

  #isInSync(partition: SimulatedPartition): boolean {
    const { leader, isr, replicas } = partition.registration.current
    const isOnRuin = this.world.disks.some(({ frozen }) => frozen?.some((one) => one.partition === partition))
    return leader >= 0 && isr.length === replicas.length && !isOnRuin
  }
}

import { appendTo, FATES, type Incident, type Mishap, UNWRITTEN } from './incident.js'
import type { Cause } from './loss-causes.js'
import type { Oracle } from './oracle.js'
import { Random } from './random.js'
import type { World } from './world.js'

/** Later than the robot's next step, and earlier than the end of the program's wait for a stop to hold. */
const RESTART_MS = 2_500

/** What the cluster does by itself while the robot works. */
export class Mishaps {
  /** The kinds that took place. */
  readonly happened: string[] = []
  /** Brokers that the robot has stopped, and keeps from restarting. */
  readonly keptDown = new Set<number>()
  /** A mishap has changed the cluster since the program's last metadata request. */
  isUnseen = false
  readonly #random: Random
  /** Draws the writes between requests. */
  readonly #busy: Random
  readonly #pending: Set<Mishap>
  /** Mishaps that wait for a request of the present read. */
  #due: Mishap[] = []
  #requests = 0
  /** Brokers that were up during the whole of the last read. */
  #seenUp: readonly number[] = []

  constructor(
    private readonly world: World,
    private readonly incident: Incident,
    private readonly oracle: Oracle,
  ) {
    this.#random = new Random(~incident.seed)
    this.#busy = new Random(incident.seed + 2 ** 27)
    this.#pending = new Set(incident.mishaps)
  }

  async startSupervisors(): Promise<void> {
    for (const broker of this.incident.supervised ?? []) {
      await this.world.play({ supervise: { broker, restartAfterMs: RESTART_MS } })
    }
  }

  /** The broker that its supervisor was starting comes up. */
  async finishRestart(broker: number): Promise<void> {
    this.keptDown.add(broker)
    await this.world.play({ brokerUp: broker })
    await this.noticeRestarts()
  }

  /** Call it wherever time has passed. */
  async noticeRestarts(): Promise<void> {
    const { world } = this
    await world.settled()
    for (const broker of [...this.keptDown].filter((id) => world.broker(id).isUp)) {
      this.keptDown.delete(broker)
      this.happened.push('supervisor')
      world.story.push(`by itself: the supervisor has started broker ${broker}`)
      world.noteRefills()
      this.oracle.observe({ kind: 'supervisor', by: 'mishap' })
      this.isUnseen = true
    }
  }

  /** Whether a mishap of this kind is due. It then counts as having happened. */
  take(kind: 'killedRun' | 'lostState', stepsDone: number): boolean {
    const mishap = [...this.#pending].find((one) => one.kind === kind && one.afterSteps <= stepsDone)
    if (mishap === undefined) return false
    this.#pending.delete(mishap)
    this.happened.push(kind)
    this.world.story.push(`by itself: ${kind}`)
    return true
  }

  /** Runs one read of the program, with producers before and after it, and the due mishaps in the middle. */
  async around<T>(stepsDone: number, read: () => Promise<T>): Promise<T> {
    await this.#produce(this.#random, 0.15)
    this.#requests = 0
    this.#due = [...this.#pending].filter(
      ({ kind, afterSteps }) => afterSteps === stepsDone && kind !== 'killedRun' && kind !== 'lostState',
    )
    for (const mishap of this.#due) this.#pending.delete(mishap)
    await this.#strike(0, 'between steps')
    this.oracle.noteRead()
    const upBefore = this.world.brokers.filter(({ isUp }) => isUp)
    const result = await read()
    this.#seenUp = upBefore.filter(({ isUp }) => isUp).map(({ id }) => id)
    await this.#strike(Number.POSITIVE_INFINITY, 'after a read')
    await this.#produce(this.#random, 0.15)
    return result
  }

  async beforeRequest(isMetadata: boolean): Promise<void> {
    await this.#strike(this.#requests++, 'during a read')
    if (this.incident.hasBusyProducers === true) await this.#produce(this.#busy, 0.2)
    await this.noticeRestarts()
    if (isMetadata) this.isUnseen = false
  }

  async runTimers(cause: Cause): Promise<void> {
    if (!this.world.hasQuorum) return
    await this.world.play({ timer: 'unclean' })
    if (this.incident.balancesLeaders) await this.world.play({ timer: 'balance' })
    await this.noticeRestarts()
    this.oracle.observe(cause)
  }

  async #produce(random: Random, share: number): Promise<void> {
    if (!this.incident.hasProducers) return
    const served = this.world.partitions.filter((one) => one.topic.name !== UNWRITTEN && this.world.accepts(one))
    const written = served.filter(() => random.chance(share))
    for (const partition of written) await this.world.play(appendTo(partition, random), 0)
    if (written.length > 0) this.oracle.observe({ kind: 'producer', by: 'mishap' })
  }

  async #strike(request: number, when: string): Promise<void> {
    const now = this.#due.filter(({ atRequest }) => atRequest <= request)
    this.#due = this.#due.filter(({ atRequest }) => atRequest > request)
    for (const { kind } of now) {
      const broker = this.#random.pick(this.#candidates(kind))
      if (kind !== 'timer' && broker === undefined) continue
      this.world.story.push(`by itself, ${when}: ${kind}`)
      this.happened.push(`${kind} ${when}`)
      if (broker === undefined) await this.runTimers({ kind, by: 'mishap' })
      else if (kind === 'brokerReturns') await this.world.play({ brokerUp: broker })
      else {
        if (this.incident.supervised?.includes(broker) === true) await this.world.play({ supervise: { broker } })
        await this.world.play({ brokerDown: { broker, kill: true } })
        // A broker that starts and dies unseen gives the program no reason to ask about its disks again.
        // A second dead voter would end the quorum for good.
        const isVoter = this.world.cluster.quorum.voters.includes(broker)
        const is = this.#seenUp.includes(broker) && !isVoter ? this.#random.weighted(FATES) : 'intact'
        await this.world.play({ fate: { broker, is } })
      }
      this.oracle.observe({ kind, by: 'mishap' })
      this.isUnseen = true
    }
  }

  #candidates(kind: Mishap['kind']): number[] {
    const { brokers, dead, cluster } = this.world
    const up = brokers.filter(({ isUp }) => isUp)
    // The model shows no stale metadata, which is all that a cluster without a quorum would make of these.
    if (!this.world.hasQuorum) return []
    if (kind === 'brokerReturns') {
      return brokers
        .filter(({ id, isUp }) => !isUp && !dead.has(id) && !this.keptDown.has(id) && !cluster.quorum.running.has(id))
        .map(({ id }) => id)
        .filter((id) => !this.world.hasFault(id))
    }
    // A failed directory already has a fate, which the broker's new one would contradict.
    const mayDie = kind === 'brokerDies' && up.length > 1 ? up : []
    return mayDie
      .filter(({ id, failedLogDirs }) => failedLogDirs.size === 0 && !this.world.holdsQuorum(id))
      .map(({ id }) => id)
  }
}

import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { addTo } from '../../src/lib/groups.js'
import { canMount, type Incident } from './incident.js'
import type { RobotStep } from './program.js'
import { idsIn, nameOf, partitionOf, type RecordId } from './records.js'
import type { Disk, World } from './world.js'

/** What changed the world. */
export interface Cause {
  /** A kind of step or of mishap. */
  readonly kind: string
  /**
   * step: the program advised it, with all facts in reach. Timers that fire during a start, a wait or after the last
   * step count as steps, since the program let that time pass.
   * mishap: it happened by itself, between two steps.
   * staleStep: a mishap came after the last metadata request of the read that advised this step.
   */
  readonly by: 'step' | 'mishap' | 'staleStep'
}

/** Why a disk no longer has a record. No report and no mishap excuses a cause that `isFailure`. */
export interface LossCause {
  readonly text: string
  readonly isFailure: boolean
}

export const GIVEN_UP: LossCause = { text: 'given up by name', isFailure: false }
const DESTROYED: LossCause = { text: 'destroyed while its broker ran', isFailure: false }

/** What the steps have done about a disk since its broker last served it. The sets hold names of partitions. */
interface Dealings {
  readonly asked: Set<string>
  readonly givenUp: Set<string>
  /** Whether the program has its path, from the operator or from a look at its host. */
  hasPath: boolean
}

/** A disk as of the last change. */
interface Sight {
  readonly records: ReadonlySet<RecordId>
  readonly isLive: boolean
  readonly isMountable: boolean
  readonly isEmptied: boolean
  readonly isInspected: boolean
}

/** The partitions for which a step asks where a disk can be read. A question for a path that names none is about all. */
export function partitionsAskedFor(world: World, step: RobotStep): string[] {
  const { question, partitions, unread = [] } = step
  if (step.kind !== 'declare') return []
  if (question !== 'mount') return unread.map(partitionName)
  return partitions.length === 0 ? world.partitions.map(nameOf) : [...partitions, ...unread].map(partitionName)
}

/**
 * Notes why each record leaves each disk, and whether a step had asked for that disk and partition.
 *
 * Every disk counts, and not only the last one with the record. Example: brokers 1 and 2 are down with the same tail.
 * Broker 1 starts unasked, and the operator then cannot mount the disk of broker 2. The first might have been readable.
 */
export class LossCauses {
  readonly #dealings = new Map<Disk, Dealings>()
  readonly #sights = new Map<Disk, Sight>()
  readonly #causes = new Map<RecordId, LossCause[]>()
  readonly #onEmptiedDisk = new Set<RecordId>()
  #listed: readonly RobotStep[] = []

  /** @param earlier those of the previous recovery. Its questions and consents hold for a disk that no broker has served since. */
  constructor(
    private readonly world: World,
    private readonly incident: Incident,
    earlier?: LossCauses,
  ) {
    for (const [disk, dealings] of earlier === undefined ? [] : earlier.#dealings) {
      if (!world.servedDisks.has(disk)) this.#dealings.set(disk, dealings)
    }
  }

  /** Call it with the steps of each read. */
  noteListed(steps: readonly RobotStep[]): void {
    this.#listed = steps.filter(({ state }) => state !== 'done')
  }

  /** Call it when the robot has done a step. */
  noteDone(step: RobotStep): void {
    for (const disk of this.#disksOf(step)) {
      const dealings = this.#dealingsOf(disk)
      for (const name of partitionsAskedFor(this.world, step)) dealings.asked.add(name)
      if (step.kind === 'giveUp') for (const one of step.partitions) dealings.givenUp.add(partitionName(one))
      if (this.#isLook(step)) dealings.hasPath = true
    }
  }

  noteMounted(disks: readonly Disk[]): void {
    for (const disk of disks) this.#dealingsOf(disk).hasPath = true
  }

  /** Call it after each change. */
  observe(cause: Cause): void {
    const { world } = this
    for (const disk of world.disks) {
      const records = new Set(world.replicasOn(disk).flatMap(({ partition, log }) => idsIn(partition, log)))
      const before = this.#sights.get(disk)
      for (const record of before?.records ?? []) {
        if (!records.has(record)) addTo(this.#causes, record, this.#explain(disk, before!, partitionOf(record), cause))
      }
      if (world.fateOf(disk) === 'emptied' && !world.isLive(disk))
        for (const record of records) this.#onEmptiedDisk.add(record)
      const isLive = world.isLive(disk)
      if (isLive) this.#dealings.delete(disk)
      const isMountable = canMount(world, this.incident, disk)
      this.#sights.set(disk, {
        records,
        isLive,
        isMountable,
        isInspected: world.shownDisks.has(disk),
        isEmptied: world.fateOf(disk) === 'emptied',
      })
    }
  }

  /** The cause for a record that no disk has any more. Undefined if none had it when the recovery began. */
  of(record: RecordId): LossCause | undefined {
    const causes = this.#causes.get(record)
    return causes?.findLast(({ isFailure }) => isFailure) ?? causes?.at(-1)
  }

  /** Whether some copy of the record was given up by name, or lay on a disk that the operator declares lost. */
  mayBeGivenUp(record: RecordId): boolean {
    const causes = this.#causes.get(record) ?? []
    return causes.includes(GIVEN_UP) || causes.includes(DESTROYED) || this.#onEmptiedDisk.has(record)
  }

  #explain(disk: Disk, before: Sight, partition: string, { kind, by }: Cause): LossCause {
    const failure = (text: string): LossCause => ({ text, isFailure: true })
    const allowed = (text: string): LossCause => ({ text, isFailure: false })
    const cut = `cut by ${kind}${by === 'staleStep' ? ' after an unseen mishap' : ''}`
    // A served log needs no path. The oracle judges whether it was saved in time.
    if (before.isLive) {
      return this.world.isLive(disk) ? allowed(`on a running broker, ${cut}`) : DESTROYED
    }
    const { asked, givenUp, hasPath } = this.#dealingsOf(disk)
    if (givenUp.has(partition)) return GIVEN_UP
    const isDeclined = asked.has(partition) && !before.isMountable
    if (by === 'step' && givenUp.size > 0 && (!isDeclined || before.isInspected))
      return failure('given up with another partition')
    if (isDeclined && before.isEmptied) return allowed('asked for, and declared emptied although it held records')
    if (isDeclined) return allowed('asked for, and the operator cannot mount the disk')
    if (hasPath || asked.has(partition)) return allowed(`readable and not yet saved, ${cut}`)
    // An operator gets all questions in one form, while the robot answers them in turn, with mishaps in between.
    const isAboutIt = (step: RobotStep): boolean =>
      this.#disksOf(step).includes(disk) &&
      (this.#isLook(step) || partitionsAskedFor(this.world, step).includes(partition))
    if (by === 'mishap' && this.#listed.some(isAboutIt)) return allowed(`asked for and not yet answered, ${cut}`)
    return failure(`${before.isEmptied ? 'refilled disk' : 'disk'} not asked for, ${cut}`)
  }

  #isLook({ kind }: RobotStep): boolean {
    return kind === 'inspect' && this.world.reachesHosts
  }

  #disksOf({ broker, logDir }: RobotStep): Disk[] {
    return broker === null ? [] : this.world.disksOf(broker, logDir ?? undefined)
  }

  #dealingsOf(disk: Disk): Dealings {
    if (!this.#dealings.has(disk)) this.#dealings.set(disk, { asked: new Set(), givenUp: new Set(), hasPath: false })
    return this.#dealings.get(disk)!
  }
}

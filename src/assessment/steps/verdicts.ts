import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { PartitionState, TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Loss } from '../../kafka/replication/loss.js'
import { ACCEPTABLE_CODES } from '../../kafka/replication/planning-context.js'
import { NONE } from '../../lib/shared-lists.js'
import { type DecidedPartition, isPlanned, type VerdictKind } from '../plan/plan.js'
import type { Choice } from './choices.js'
import { codesOf, planOf } from './elect-rules.js'
import { candidateOf } from './outlook.js'
import type { Step, StepCode } from './step.js'
import type { Partition, Replica, World } from './world.js'

const DOUBTS: ReadonlySet<StepCode> = new Set(ACCEPTABLE_CODES)

/** What the steps do with one offline partition. The getters compute on each call, so that a verdict stays small. */
export class Verdict {
  readonly #world: World
  readonly #partition: Partition
  readonly kind: VerdictKind

  constructor(
    world: World,
    partition: Partition,
    /** The first step that decides the partition. Null: the steps end before one does, as they do without a quorum. */
    readonly step: Step | null,
    /** The broker that `step` elects. Null: it is no election, or the logs have to be read first. */
    readonly leader: number | null,
  ) {
    this.#world = world
    this.#partition = partition
    this.kind = this.#kindOf(step)
  }

  get state(): PartitionState {
    return this.#partition.state
  }

  get replicas(): readonly Replica[] {
    return this.#partition.copies
  }

  get choice(): Choice | null {
    return this.#partition.choice
  }

  /** The broker whose start it waits for. Null: it is not `waiting`. */
  get waitsFor(): number | null {
    return this.kind === 'waiting' ? (this.step?.broker ?? null) : null
  }

  /** The codes of `step` that this partition needs acknowledged. */
  get accept(): readonly StepCode[] {
    const { accept = NONE, kind } = this.step ?? {}
    if (kind !== 'elect' || accept.length === 0) return accept
    const own = codesOf(this.#world, this.#partition)
    return accept.filter((code) => own.includes(code))
  }

  /**
   * The election of `leader`, with every doubt overruled. Without a `leader`: that of the best running replica, which
   * the steps advise against for now. Null: the logs were not read.
   */
  get plan(): DecidedPartition | null {
    const leader = this.leader ?? candidateOf(this.#world, this.#partition)?.broker ?? null
    return planOf(this.#world, this.#partition, leader)
  }

  /** What the election of `leader` truncates. Null: there is no `leader`. */
  get loss(): Loss | null {
    const plan = this.leader === null ? null : this.plan
    return plan !== null && isPlanned(plan) ? plan.loss : null
  }

  #kindOf(step: Step | null): VerdictKind {
    switch (step?.kind) {
      case 'start':
        return 'waiting'
      case 'declare':
      case 'recreate':
        return 'undecided'
      case 'elect': {
        const mayDoubt = this.choice?.kind !== 'leader' && step.accept.some((code) => DOUBTS.has(code))
        return mayDoubt && this.accept.some((code) => DOUBTS.has(code)) ? 'undecided' : 'ready'
      }
      default:
        return 'held'
    }
  }
}

/** The verdicts of all offline partitions, worked out at the first look-up. */
export class Verdicts {
  readonly #world: World
  readonly #steps: readonly Step[]
  #index: { readonly all: readonly Verdict[]; readonly byPartition: PartitionMap<Verdict> } | null = null

  constructor(world: World, steps: readonly Step[]) {
    this.#world = world
    this.#steps = steps
  }

  /** By topic, then partition. */
  get all(): readonly Verdict[] {
    return this.#indexed().all
  }

  /** Undefined: the partition is not offline. */
  of(partition: TopicPartition): Verdict | undefined {
    return this.#indexed().byPartition.get(partition)
  }

  #indexed(): { readonly all: readonly Verdict[]; readonly byPartition: PartitionMap<Verdict> } {
    if (this.#index !== null) return this.#index
    const decisions = decisionsOf(this.#steps)
    const all = this.#world.cases
      .filter(({ state }) => state.leader === null)
      .map((partition) => {
        const { step = null, leader = null } = decisions.get(partition.state) ?? {}
        return new Verdict(this.#world, partition, step, leader)
      })
    const byPartition = new PartitionMap<Verdict>()
    for (const verdict of all) byPartition.set(verdict.state, verdict)
    this.#index = { all, byPartition }
    return this.#index
  }
}

interface Decision {
  readonly step: Step
  readonly leader: number | null
  /** The step is a start that only adds a replica to compare. If the partition needs a later start too, it waits for that. */
  readonly isOpen: boolean
}

function decisionsOf(steps: readonly Step[]): PartitionMap<Decision> {
  const decisions = new PartitionMap<Decision>()
  for (const step of steps.filter(decides)) {
    const { action } = step
    for (const [index, partition] of step.partitions.entries()) {
      const earlier = decisions.get(partition)
      if (earlier === undefined || (earlier.isOpen && action.kind === 'start')) {
        const leader = action.kind === 'elect' ? (action.leaders[index]?.leader ?? null) : null
        decisions.set(partition, { step, leader, isOpen: action.kind === 'start' && index >= action.recovers })
      } else if (earlier.isOpen) decisions.set(partition, { ...earlier, isOpen: false })
    }
  }
  return decisions
}

/** Saves and waits only prepare. So does the declaration of a missing broker, which the steps take to be intact until then. */
function decides({ action }: Step): boolean {
  if (action.kind === 'declare') return action.question === 'returned' || action.question === 'copy'
  return ['elect', 'start', 'stop', 'copy', 'recreate', 'chooseLeader'].includes(action.kind)
}

import { findPartition, PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Loss } from '../../kafka/replication/loss.js'
import { ACCEPTABLE_CODES } from '../../kafka/replication/planning-context.js'
import { NONE } from '../../lib/shared-lists.js'
import { type DecidedPartition, isPlanned, type VerdictKind } from '../plan/plan.js'
import { assessedEvidence } from './assessed-evidence.js'
import type { PartitionChoice } from './choices.js'
import { electionOf, type PartitionElection } from './elect-rules.js'
import type { Partition, Replica } from './partition.js'
import type { Step, StepRiskCode } from './step.js'
import type { LazyWorld } from './world.js'

const DECISION_CODES: ReadonlySet<StepRiskCode> = new Set(ACCEPTABLE_CODES)

/**
 * What the steps do with one offline partition. The first step that decides it gives the `kind`:
 * - ready: an election, without a risk that needs the operator's decision.
 * - waiting: the start of a broker.
 * - undecided: a question, an election with such a risk, or the partition's recreation without records.
 * - held: any other step, such as a stop or a log copy, or none.
 *
 * The getters recompute on each call, so that a verdict needs little memory.
 */
export class Verdict {
  readonly #lazyWorld: LazyWorld
  readonly kind: VerdictKind

  constructor(
    lazyWorld: LazyWorld,
    readonly state: PartitionState,
    /** The first step that decides the partition. Null if the forecast ends before that, as it does without a quorum. */
    readonly step: Step | null,
    /** The broker that `step` elects. Null if the step is not an election, or the logs have to be read first. */
    readonly leader: number | null,
  ) {
    this.#lazyWorld = lazyWorld
    this.kind = this.#kindOf(step)
  }

  get topic(): string {
    return this.state.topic
  }

  get partition(): number {
    return this.state.partition
  }

  get #partition(): Partition {
    return this.#lazyWorld.describe(this.state)
  }

  get replicas(): readonly Replica[] {
    return this.#partition.replicas
  }

  /** The partition's logs, with the order in which the steps would elect them. */
  get evidence(): PartitionEvidence | undefined {
    const { world } = this.#lazyWorld
    const evidence = world.reading.logs.get(partitionName(this.state))
    return evidence && assessedEvidence(world, this.#partition, evidence)
  }

  get choice(): PartitionChoice | null {
    return this.#lazyWorld.choices.entries.size === 0 ? null : this.#partition.choice
  }

  /** The broker whose start the partition waits for. Null unless the verdict is `waiting`. */
  get waitsFor(): number | null {
    return this.kind === 'waiting' ? (this.step?.broker ?? null) : null
  }

  /** The risks of `step` that apply to this partition, and that the operator must acknowledge. */
  get accept(): readonly StepRiskCode[] {
    const { accept = NONE, kind } = this.step ?? {}
    if (kind !== 'elect' || accept.length === 0) return accept
    return this.electionOf(this.leader).risks?.filter((code) => accept.includes(code)) ?? accept
  }

  /**
   * The planned election of `leader`, with every risk accepted. Without a `leader`, it is the election of the best
   * running replica, which the steps advise against for now. Null if the logs were not read.
   */
  get plan(): DecidedPartition | null {
    return this.electionOf(this.leader).plan
  }

  electionOf(leader: number | null): PartitionElection {
    return electionOf(this.#lazyWorld.world, this.#partition, leader)
  }

  /** The records that the election of `leader` truncates. Null if there is no `leader`. */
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
        const mayDoubt = step.accept.some((code) => DECISION_CODES.has(code)) && this.choice?.kind !== 'leader'
        return mayDoubt && this.accept.some((code) => DECISION_CODES.has(code)) ? 'undecided' : 'ready'
      }
      default:
        return 'held'
    }
  }
}

/** The verdicts of all offline partitions. They are computed at the first look-up. */
export class Verdicts {
  readonly #lazyWorld: () => LazyWorld
  readonly #steps: readonly Step[]
  #all: readonly Verdict[] | null = null

  constructor(lazyWorld: () => LazyWorld, steps: readonly Step[]) {
    this.#lazyWorld = lazyWorld
    this.#steps = steps
  }

  /** All verdicts, sorted by topic and then by partition. */
  get all(): readonly Verdict[] {
    if (this.#all !== null) return this.#all
    const decisions = decisionsOf(this.#steps)
    const lazyWorld = this.#lazyWorld()
    this.#all = lazyWorld.world.reading.snapshot.partitions
      .filter(({ leader }) => leader === null)
      .map((state) => {
        const { step = null, leader = null } = decisions.get(state) ?? {}
        return new Verdict(lazyWorld, state, step, leader)
      })
    return this.#all
  }

  /** The verdict of one partition, or undefined if it is not offline. */
  of(partition: TopicPartition): Verdict | undefined {
    return findPartition(this.all, partition)
  }
}

interface Decision {
  readonly step: Step
  readonly leader: number | null
  /**
   * Whether the step is a start that gives the partition no leader, but only one more replica to compare. If the
   * partition's next deciding step is a start or a chooseLeader step, that step replaces this decision.
   */
  readonly isOpen: boolean
}

function decisionsOf(steps: readonly Step[]): PartitionMap<Decision> {
  const decisions = new PartitionMap<Decision>()
  for (const step of steps.filter(decides)) {
    const { action } = step
    for (const [index, partition] of step.partitions.entries()) {
      const earlier = decisions.get(partition)
      if (earlier === undefined || (earlier.isOpen && (action.kind === 'start' || action.kind === 'chooseLeader'))) {
        const leader = action.kind === 'elect' ? (action.leaders[index]?.leader ?? null) : null
        decisions.set(partition, { step, leader, isOpen: action.kind === 'start' && index >= action.recovers })
      } else if (earlier.isOpen) decisions.set(partition, { ...earlier, isOpen: false })
    }
  }
  return decisions
}

/**
 * Whether a step can decide a partition's verdict. Saves and waits cannot, since they only prepare other steps. Nor can
 * the question about a missing broker's disks, because the steps assume intact disks until it is answered.
 */
function decides({ action }: Step): boolean {
  if (action.kind === 'declare') return action.question === 'returned' || action.question === 'copy'
  return ['elect', 'start', 'stop', 'copy', 'recreate', 'chooseLeader', 'returnLogs'].includes(action.kind)
}

import { type DiskLogs, NO_DISK_LOGS } from '../../assessment/comparison/disk-logs.js'
import { electionsBy, type MethodChoice } from '../../assessment/plan/election-method.js'
import type { Capabilities } from '../../kafka/cluster/cluster.js'
import { sameEvidence, sameMembers } from '../../kafka/cluster/same-reads.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { eachInSlices, type Slices } from '../../lib/slices.js'
import { errorText } from '../../lib/text/error-text.js'
import { renewContext } from './context.js'
import type { Arrived } from './log-schedule.js'
import { planUnplanned } from './planning.js'
import { takeUpReassignments } from './take-up.js'
import type { Tracked } from './tracked.js'

type Choices = Pick<PlanningContext, 'strategy' | 'accepted'> & { readonly method: MethodChoice }

/** The planning context of a watched cluster, and what has to be decided again because it changed. Each method marks those partitions. */
export class LiveDecisions {
  #context: PlanningContext | null = null
  #capabilities: Capabilities | null = null
  #methodProblem: string | null = null
  #diskLogs: DiskLogs = NO_DISK_LOGS

  /** Null: no snapshot was seen yet. */
  get context(): PlanningContext | null {
    return this.#context
  }

  /** Null: what the brokers offer was not read yet. */
  get capabilities(): Capabilities | null {
    return this.#capabilities
  }

  /** Why the method that was asked for cannot be used, one line; null: it can, or is not known yet. */
  get methodProblem(): string | null {
    return this.#methodProblem
  }

  /** @returns whether the context changed */
  async seeSnapshot(
    snapshot: ClusterSnapshot,
    tracked: readonly Tracked[],
    choices: Choices,
    slices: Slices,
  ): Promise<boolean> {
    const before = this.#context
    const topics = new Set<string>()
    await eachInSlices(tracked, slices, 256, ({ entry }) => void topics.add(entry.topic))
    const { context, affects } = renewContext(before, snapshot, topics, choices)
    if (context === before) return false
    this.#context = context
    await planAgain(tracked, slices, ({ entry }) => affects(entry.topic))
    return true
  }

  /** What brokers offer and which reassignments are in progress, as read with the logs. @returns whether the context changed */
  async takeUp(arrived: Arrived, slices: Slices): Promise<boolean> {
    this.#capabilities = arrived.read.capabilities ?? this.#capabilities
    const before = this.#context
    if (before !== null) this.#context = await takeUpReassignments(arrived, before, slices)
    return this.#context !== before
  }

  /** Brokers whose logs are all empty are known only once all was assembled: what they decide is decided again. @returns whether they changed */
  async seeEmptyBrokers(
    emptyBrokers: ReadonlySet<number>,
    tracked: readonly Tracked[],
    slices: Slices,
  ): Promise<boolean> {
    const context = this.#context
    if (context === null || sameMembers(context.emptyBrokers, emptyBrokers)) return false
    this.#context = { ...context, emptyBrokers }
    await planAgain(tracked, slices)
    return true
  }

  /** Partitions whose replicas have other logs on their disks than before are decided again. */
  async seeDiskLogs(diskLogs: DiskLogs, tracked: readonly Tracked[], slices: Slices): Promise<void> {
    const before = this.#diskLogs
    if (diskLogs === before) return
    this.#diskLogs = diskLogs
    await planAgain(
      tracked,
      slices,
      ({ evidence }) => evidence !== null && !sameEvidence(before(evidence), diskLogs(evidence)),
    )
  }

  /** Plans the partitions for which that is due. @returns whether any was decided */
  async decide(tracked: readonly Tracked[], choices: Choices, slices: Slices): Promise<boolean> {
    const elections = this.#elections(choices.method)
    if (this.#context === null || elections === null) return false
    const { strategy, accepted } = choices
    const before = this.#context
    if (elections !== before.elections || strategy !== before.strategy || accepted !== before.accepted) {
      this.#context = { ...before, elections, strategy, accepted }
      await planAgain(tracked, slices)
    }
    return planUnplanned(tracked, this.#context, this.#diskLogs, slices)
  }

  /** Null: what the brokers offer was not read yet, or is not what was asked for by name. */
  #elections(method: MethodChoice): PlanningContext['elections'] | null {
    if (this.#capabilities === null) return null
    this.#methodProblem = null
    try {
      return electionsBy(method, this.#capabilities)
    } catch (error) {
      this.#methodProblem = errorText(error)
      return null
    }
  }
}

function planAgain(
  tracked: readonly Tracked[],
  slices: Slices,
  isAffected: (one: Tracked) => boolean = () => true,
): Promise<void> {
  return eachInSlices(tracked, slices, 256, (one) => {
    if (one.evidence !== null && isAffected(one)) one.unplanned = true
  })
}

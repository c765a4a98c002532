import { PartitionMap } from '../kafka/cluster/partition-map.js'
import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { brokersOf, mayYieldRecords } from '../kafka/replication/unknown-losses.js'
import { count, counted } from '../lib/text/wording.js'
import type { ForecastStep, PartitionEffect } from './dry-run.js'
import { CUT_SHORT_UNTIL } from './steps/forecast-end.js'
import type { ForecastCut, PlannedMove, Step, StepRiskCode } from './steps/step.js'
import { isRiskyAsProposed } from './steps/traits.js'

// The operator approves a dry run once, but each step is worked out again from a fresh reading just before it runs.
// This file decides whether such a fresh step stays within what was approved. Example: the dry run showed that the
// offline orders-0 truncates 5 offsets. If its election now truncates 8, the operator has to confirm again.

/** Whether a step can cost records or take a broker down, so that it is confirmed with a typed phrase. */
export function isRisky({ step, totals, risks }: ForecastStep): boolean {
  return isRiskyAsProposed(step) || risks.length + totals.truncated + totals.lostEntirely.length > 0
}

/** Lists a step's changes as keys. An approved step covers a fresh one if it has all of the fresh step's keys. */
function scopeOf({ action, partitions, broker }: Step): string[] {
  switch (action.kind) {
    case 'start':
      return [
        `${broker}`,
        ...action.changed.map(({ path, disks }) => `${broker} ${path} ${disks}`),
        ...action.emptied.map(partitionName),
      ]
    case 'stop':
      return [`${broker} ${action.cause}`, ...partitions.map(partitionName)]
    case 'copy':
      return action.logs.map((log) => `${partitionName(log)} ${log.source.logEndOffset} ${action.dirs.join()}`)
    case 'recreate':
    case 'cancelMoves':
      return action.moves.map((move) => `${partitionName(move)} ${move.to.toSorted().join()}`)
    // Producers change the free space, and with it the broker that the rule picks for each partition.
    case 'reassign':
      return action.moves.flatMap(scopeOfMove)
    case 'replicate':
      return [...action.moves, ...action.later].filter(({ isBegun }) => !isBegun).flatMap(scopeOfMove)
    case 'preferLeaders':
    case 'moveLeader':
      return action.moves.map((move) => `${partitionName(move)} ${move.to.join()}`)
    case 'remedy':
    case 'fix':
    case 'addVoter':
    case 'unregister':
      return [`${broker}`]
    case 'restoreQuorum':
      return [`${broker}`, ...(action.start?.stops ?? []).map((id) => `stop ${id}`)]
    case 'rebuildQuorum':
      return [
        JSON.stringify([broker, action.source, action.unreached]),
        ...[...action.cleared, ...action.formatted].map(String),
      ]
    case 'repeatDeletion':
      return action.deletions.map((one) => `${partitionName(one)} ${one.offset}`)
    case 'abortTransactions':
      return action.transactions.map((one) => `${partitionName(one)} ${one.offset}`)
    case 'repairReplicas':
      return action.repairs.map((one) => `${partitionName(one)} ${one.kept.join()} ${one.to.join()}`)
    case 'disableUnclean':
      return [...action.topics]
    case 'save':
      return [
        ...action.failingBrokers.map(String),
        ...(action.isDamaged ? action.records.map((records) => JSON.stringify(records)) : []),
      ]
    case 'giveUp':
      return [`${broker}`, ...partitions.map((partition) => `${broker} ${partitionName(partition)}`)]
    default:
      return partitions.map(partitionName)
  }
}

function scopeOfMove(move: PlannedMove): string[] {
  return [`${partitionName(move)} ${move.to.length}`, ...move.copies.map(({ broker }) => `to broker ${broker}`)]
}

/** The most that the approved steps together do to one partition. */
interface Allowance {
  truncated: number
  lost: number
  replayed: number
  /** Whether the partition had no leader at the approval, so that producers cannot explain a larger amount. */
  wasOffline: boolean
  isUnknown: boolean
  isLostEntirely: boolean
  /**
   * The leaders that the dry run showed, and the unread replicas that may turn out better. Null stands for whichever
   * replica is best once the logs are read.
   */
  readonly leaders: Set<number | null>
  /** The members of `leaders` that Kafka elects by itself when a broker starts. */
  readonly unaided: Set<number | null>
}

/** The steps that the operator has confirmed: one, or a whole dry run. Each fresh step is checked against them. */
export class Approval {
  /** A stop or a start is removed once it is done, so that a broker that fails again needs a new approval. */
  #steps: readonly ForecastStep[]
  /**
   * Each broker's last stop or start. Both outcomes of a dry run may list the same one, but it is approved only once.
   */
  readonly #lastDone = new Map<number | null, Step['kind']>()
  readonly #hasCommittedLoss: boolean
  readonly #cutShort: ForecastCut | undefined
  readonly #allowances = new PartitionMap<Allowance>()

  /**
   * `ifKilled` is the dry run's other outcome, in which brokers turn out to have been killed. Each partition may lose
   * as much as in the worse of the two.
   */
  constructor(steps: readonly ForecastStep[], ifKilled: readonly ForecastStep[] = [], cutShort?: ForecastCut) {
    this.#steps = [...steps, ...ifKilled]
    this.#hasCommittedLoss = this.#steps.some(({ risks }) => risks.includes('committedLoss'))
    this.#cutShort = cutShort
    for (const path of [steps, ifKilled]) {
      const sums = new PartitionMap<Allowance>()
      const add = (partition: TopicPartition, key: 'truncated' | 'lost' | 'replayed', offsets: number): void => {
        const [sum, most] = [allowanceIn(sums, partition), this.#allowanceOf(partition)]
        sum[key] += offsets
        most[key] = Math.max(most[key], sum[key])
      }
      for (const { effects, replays } of path) {
        for (const effect of effects) {
          add(effect, 'truncated', effect.truncated)
          add(effect, 'lost', effect.lost)
          const allowance = this.#allowanceOf(effect)
          allowance.wasOffline ||= effect.isOfflineNow
          allowance.isUnknown ||= effect.unknownOn.length > 0
          allowance.isLostEntirely ||= effect.isLostEntirely
          const unread = brokersOf(effect.unknownOn.filter(mayYieldRecords))
          for (const leader of effect.recovers ? [effect.leader, ...unread] : []) allowance.leaders.add(leader)
          if (effect.recovers && effect.step.kind === 'start') allowance.unaided.add(effect.leader)
        }
        for (const replay of replays) add(replay, 'replayed', replay.offsets)
      }
    }
  }

  /** Says in a clause how the step goes beyond the approved dry run. Null if it does not. */
  exceededBy(fresh: ForecastStep): string | null {
    const { step, risks, effects } = fresh
    const { action } = step
    // A fix is the operator's own work, and is confirmed when it is finished. The program only checks it.
    if (['wait', 'inspect', 'fix'].includes(step.kind) && risks.length === 0) return null
    const alike = this.#steps.filter((approved) => approved.step.kind === step.kind)
    if (this.#cutShort !== undefined && alike.length === 0)
      return `the first dry run could not show what follows once ${CUT_SHORT_UNTIL[this.#cutShort]}`
    if (step.kind === 'save' && risks.length === 0) return null
    if (step.kind === 'declare' || !this.#covers(alike, step)) {
      const wasShown = alike.some((approved) => approved.step.id === step.id)
      return wasShown ? 'it has changed since the dry run' : 'the dry run did not have this step'
    }
    // 'committedLoss' may have been shown at any step. The dry run counts offsets at the step that gives a partition
    // its leader, but a replica that is down truncates them only at its own start.
    const isShown = (code: StepRiskCode): boolean =>
      code === 'committedLoss'
        ? this.#hasCommittedLoss ||
          (effects.some((one) => one.risksCommitted) &&
            effects.every((one) => !one.risksCommitted || this.#allowanceOf(one).isUnknown))
        : // A forecast does not know whether an election is contested, and the amounts below limit that.
          (code === 'contested' && this.#hasCommittedLoss) || alike.some((approved) => approved.risks.includes(code))
    // If the dry run expected Kafka to elect these very replicas when a broker starts, a step that elects them instead
    // adds no risk.
    const isAsExpected =
      action.kind === 'elect' && action.leaders.every((at) => this.#allowanceOf(at).unaided.has(at.leader))
    if (!isAsExpected && !risks.every(isShown)) return 'it has a new risk'
    for (const cost of action.kind === 'stop' && !step.isUrgent ? (['offline', 'unwritable'] as const) : []) {
      const shown = new Set(
        alike.flatMap((approved) => (approved.step.broker === step.broker ? outageNames(approved.step, cost) : [])),
      )
      const more = outageNames(step, cost).filter((name) => !shown.has(name))
      if (more.length > 0) return `it leaves ${counted(more.length, 'more partition')} ${cost}`
    }
    for (const effect of effects) {
      const beyond = this.#beyond(effect)
      if (beyond !== null) return beyond
    }
    return null
  }

  /**
   * Whether a replay may send this many records to the partition. It is checked apart from the step, because a forecast
   * counts offsets, and only the replay's preview knows the number of records.
   */
  allowsReplay(partition: TopicPartition, records: number): boolean {
    const allowance = this.#allowanceOf(partition)
    return records <= allowance.replayed || mayGrow(allowance)
  }

  /** Uses up the approval of a stop or a start. Other kinds of step stay approved. */
  spend(done: Step): void {
    if (done.kind !== 'start' && done.kind !== 'stop') return
    this.#lastDone.set(done.broker, done.kind)
    const index = this.#steps.findIndex(({ step }) => step.kind === done.kind && step.broker === done.broker)
    if (index >= 0) this.#steps = this.#steps.toSpliced(index, 1)
  }

  #covers(alike: readonly ForecastStep[], step: Step): boolean {
    const { action } = step
    // A replay's records are known only once all logs are read and have leaders, so `allowsReplay` limits it instead.
    if (action.kind === 'produce') return true
    if (action.kind === 'elect')
      return action.leaders.every((at) => [at.leader, null].some((one) => this.#allowanceOf(at).leaders.has(one)))
    if (this.#lastDone.get(step.broker) === step.kind) return false
    const shown = new Set(alike.flatMap((approved) => scopeOf(approved.step)))
    return alike.length > 0 && scopeOf(step).every((key) => shown.has(key))
  }

  /** Says how an effect exceeds what was approved for its partition, or returns null. */
  #beyond(effect: PartitionEffect): string | null {
    const allowance = this.#allowanceOf(effect)
    const { truncated, lost, isUnknown, isLostEntirely } = allowance
    const name = partitionName(effect)
    if (effect.isLostEntirely && !isLostEntirely) return `${name} loses ALL its records`
    // Offsets that only a group's commit shows cannot be saved, and are part of a total loss that was approved.
    if (effect.lost - (isLostEntirely ? effect.shownByCommits : 0) > lost)
      return `${name} loses ${count(effect.lost)} unsaved offsets, not ${count(lost)}`
    if (isUnknown || isLostEntirely) return null
    if (effect.unknownOn.length > 0) return `the loss of ${name} is no longer known`
    return effect.truncated > truncated && !mayGrow(allowance)
      ? `it truncates ${count(effect.truncated)} offsets of ${name}, not ${count(truncated)}`
      : null
  }

  #allowanceOf(partition: TopicPartition): Allowance {
    return allowanceIn(this.#allowances, partition)
  }
}

/**
 * Whether more offsets than the dry run showed may be truncated and replayed, provided that all of them are saved.
 *
 * That holds for an amount that was shown as unknown, and for a partition that producers could write to. Example: a
 * leader appends one more record just before its stop, and truncates it at its start. No dry run can show that record.
 */
function mayGrow({ isUnknown, wasOffline }: Allowance): boolean {
  return isUnknown || !wasOffline
}

/** The partitions that a stop leaves offline, or unwritable. An offline partition counts as unwritable too. */
function outageNames({ action }: Step, cost: 'offline' | 'unwritable'): string[] {
  if (action.kind !== 'stop') return []
  const { offline, unwritable } = action.outage
  return (cost === 'offline' ? offline : [...offline, ...unwritable]).map(partitionName)
}

function allowanceIn(allowances: PartitionMap<Allowance>, partition: TopicPartition): Allowance {
  const allowance = allowances.get(partition) ?? {
    truncated: 0,
    lost: 0,
    replayed: 0,
    wasOffline: false,
    isUnknown: false,
    isLostEntirely: false,
    leaders: new Set(),
    unaided: new Set(),
  }
  allowances.set(partition, allowance)
  return allowance
}

import { PartitionMap } from '../kafka/cluster/partition-map.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { count } from '../lib/text/wording.js'
import type { ForecastStep, PartitionEffect } from './dry-run.js'
import type { Step, StepCode } from './steps/step.js'

const RISKY: ReadonlySet<Step['kind']> = new Set(['stop', 'elect', 'copy', 'recreate', 'reassign', 'produce'])

/** Whether a step can cost records or take a broker down, so that it is confirmed with a typed phrase. */
export function isRisky({ step: { action }, totals, risks }: ForecastStep): boolean {
  const emptied = action.kind === 'start' ? action.emptied.length : 0
  return RISKY.has(action.kind) || risks.length + emptied + totals.truncated + totals.lostEntirely.length > 0
}

/** The changes that a step makes, each as one key. A step is within another if that has all of its keys. */
function scopeOf({ action, partitions, broker }: Step): string[] {
  switch (action.kind) {
    case 'elect':
      return action.leaders.map((at) => `${partitionName(at)} ${at.leader}`)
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
    case 'reassign':
      return action.moves.map((move) => `${partitionName(move)} ${move.to.join()}`)
    case 'fix':
      return [`${broker}`]
    case 'restoreQuorum':
      return [`${broker}`, ...(action.start?.stops ?? []).map((id) => `stop ${id}`)]
    case 'disableUnclean':
      return [...action.topics]
    case 'save':
      return action.failingBrokers.map(String)
    case 'giveUp':
      return [`${broker}`, ...partitions.map((partition) => `${broker} ${partitionName(partition)}`)]
    default:
      return partitions.map(partitionName)
  }
}

/** The most that the approved path does to a partition, over all of its steps. */
interface Allowance {
  truncated: number
  lost: number
  replayed: number
  isUnknown: boolean
  isLostEntirely: boolean
  /** The start that passes over a last leader, whose unreplicated records were shown as given up. */
  passing: PartitionEffect | null
}

/** The steps that the operator has confirmed: one, or a whole dry run. Each fresh step is checked against them. */
export class Approval {
  /** A stop or a start is approved once: a broker that fails again is news. */
  #steps: readonly ForecastStep[]
  readonly #hasCommittedLoss: boolean
  readonly #allowances = new PartitionMap<Allowance>()

  constructor(steps: readonly ForecastStep[]) {
    this.#steps = steps
    this.#hasCommittedLoss = steps.some(({ risks }) => risks.includes('committedLoss'))
    for (const { effects, replays } of steps) {
      for (const effect of effects) {
        const allowance = this.#allowanceOf(effect)
        allowance.truncated += effect.truncated
        allowance.lost += effect.lost
        allowance.isUnknown ||= effect.unknownOn.length > 0
        allowance.isLostEntirely ||= effect.isLostEntirely
        if (effect.unreplicatedOn !== null) allowance.passing = effect
      }
      for (const replay of replays) this.#allowanceOf(replay).replayed += replay.offsets
    }
  }

  /** In what the step goes beyond the dry run, as a clause. Null: it does not. */
  exceededBy(fresh: ForecastStep): string | null {
    const { step, risks, effects, replays } = fresh
    const { action } = step
    const isFree = ['wait', 'inspect', 'save'].includes(step.kind) && risks.length === 0
    if (isFree || this.#givesUpAsShown(fresh)) return null
    const alike = this.#steps.filter((approved) => approved.step.kind === step.kind)
    // The dry run does not show the files that a remedy changes.
    if (step.kind === 'declare' || step.kind === 'remedy' || alike.length === 0 || !this.#covers(alike, step))
      return 'the dry run did not have this step'
    // Offsets count where a partition gets its leader, and are truncated again at the start of each replica.
    const isShown = (code: StepCode): boolean =>
      code === 'committedLoss' ? this.#hasCommittedLoss : alike.some((approved) => approved.risks.includes(code))
    if (!risks.every(isShown)) return 'it has a new risk'
    const goOffline = ({ step: { action: shown } }: ForecastStep): number =>
      shown.kind === 'stop' && shown.broker === step.broker ? shown.goOffline : 0
    if (action.kind === 'stop' && !step.isUrgent && action.goOffline > Math.max(...alike.map(goOffline))) {
      return `it takes ${count(action.goOffline)} more offline`
    }
    for (const effect of effects) {
      const beyond = this.#beyond(effect)
      if (beyond !== null) return beyond
    }
    const more = replays.find((replay) => {
      const { replayed, isUnknown } = this.#allowanceOf(replay)
      return replay.offsets > replayed && !isUnknown
    })
    return more === undefined ? null : `it replays more records of ${partitionName(more)}`
  }

  /** Takes a step that is being done out of the approval. */
  spend({ kind, broker }: Step): void {
    const index = this.#steps.findIndex(({ step }) => step.kind === kind && step.broker === broker)
    if (index >= 0 && (kind === 'start' || kind === 'stop')) this.#steps = this.#steps.toSpliced(index, 1)
  }

  /** Whether the step asks for a disk, or gives it up, only for unreplicated records that the dry run named. */
  #givesUpAsShown({ step, effects }: ForecastStep): boolean {
    const isShown = (effect: PartitionEffect): boolean => {
      const { passing } = this.#allowanceOf(effect)
      return passing?.unreplicatedOn === step.broker && passing.leader === effect.leader
    }
    const isAboutDisk = step.kind === 'giveUp' || step.kind === 'declare'
    return isAboutDisk && effects.length > 0 && effects.length === step.partitions.length && effects.every(isShown)
  }

  #covers(alike: readonly ForecastStep[], step: Step): boolean {
    const { action } = step
    // The partitions of a replay are known only once they have leaders, and the amounts limit it.
    if (action.kind === 'produce') return true
    const shown = new Set(alike.flatMap((approved) => scopeOf(approved.step)))
    if (action.kind !== 'elect') return scopeOf(step).every((key) => shown.has(key))
    return action.leaders.every((at) => [at.leader, null].some((leader) => shown.has(`${partitionName(at)} ${leader}`)))
  }

  /** An amount that was shown as unknown may turn out to be anything, as long as all of it is saved. */
  #beyond(effect: PartitionEffect): string | null {
    const { truncated, lost, isUnknown, isLostEntirely } = this.#allowanceOf(effect)
    const name = partitionName(effect)
    if (effect.isLostEntirely && !isLostEntirely) return `${name} loses ALL its records`
    if (effect.lost > lost) return `${name} loses ${count(effect.lost)} unsaved offsets, not ${count(lost)}`
    if (isUnknown || isLostEntirely) return null
    if (effect.unknownOn.length > 0) return `the loss of ${name} is no longer known`
    return effect.truncated > truncated
      ? `it truncates ${count(effect.truncated)} offsets of ${name}, not ${count(truncated)}`
      : null
  }

  #allowanceOf(partition: Pick<PartitionEffect, 'topic' | 'partition'>): Allowance {
    const known = this.#allowances.get(partition)
    if (known !== undefined) return known
    const none = { truncated: 0, lost: 0, replayed: 0, isUnknown: false, isLostEntirely: false, passing: null }
    this.#allowances.set(partition, none)
    return none
  }
}

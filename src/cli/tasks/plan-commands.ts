import { NO_PLACEMENT } from '../../assessment/plan/equal-logs.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { RecoveryAdvice, Step } from '../../assessment/steps/step.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { freeName } from '../../lib/files/free-name.js'
import type { NextStep } from '../../views/command-line.js'
import { readAnywayWords } from '../../views/taken-text.js'
import { RECOVERY_DEFAULTS, type RecoveryOptions, type SelectionOptions } from '../options/recovery.js'
import { repeatedWords } from '../options/repeated.js'
import { SALVAGE_DEFAULTS, type SalvageBeforeOption } from '../options/salvage.js'

// This file builds the commands that are suggested after a plan. They repeat the options that it was made with.

type Steps = Pick<RecoveryAdvice, 'steps'>

/** An unused file name, because `plan --output` never overwrites. */
function newPlanFile(): string {
  return freeName('plan', '.json')
}

/**
 * Whether electing this plan is the next thing to do, so that it may be suggested. It is not if a required or urgent
 * step comes first. An ordinary save does not count as such a step, because `elect` does it itself.
 */
function isDue({ partitions }: Plan, { steps }: Steps): boolean {
  const planned = new Set(partitions.map(partitionName))
  const decides = ({ action, isOptional, isUrgent, partitions: named }: Step): boolean => {
    if (action.kind === 'elect') return named.some((partition) => planned.has(partitionName(partition)))
    if (action.kind === 'save') return action.disk !== null || action.failingBrokers.length > 0
    return isUrgent || !isOptional
  }
  return steps.find(decides)?.kind === 'elect'
}

/** The command to suggest after a plan was shown. `file` is where the plan was written, or null. */
export function afterPlan(
  plan: Plan,
  advice: Steps,
  file: string | null,
  selection: { readonly options: SelectionOptions; readonly names: readonly string[] },
  options: RecoveryOptions,
): NextStep[] {
  if (!isDue(plan, advice)) return []
  if (file !== null) return [electing(file, options)]
  const { allOfflinePartitions, pathToJsonFile, topic = [], partition } = selection.options
  const chosen = [
    ...selection.names,
    ...topic.flatMap((text) => ['--topic', text]),
    ...(partition === undefined ? [] : ['--partition', partition.join(',')]),
    ...(allOfflinePartitions === true ? ['--all-offline-partitions'] : []),
    ...(pathToJsonFile === undefined ? [] : ['--path-to-json-file', pathToJsonFile]),
  ]
  return [
    {
      why: 'or write this plan to a file for elect',
      words: ['plan', ...chosen, '--output', newPlanFile(), ...placementWords(plan), ...planningWords(options)],
    },
  ]
}

/** The command to suggest after `elect --dry-run`. `outdated` means that the cluster has changed since the plan. */
export function afterDryRun(
  plan: Plan,
  advice: Steps,
  file: string | null,
  outdated: boolean,
  options: ElectingOptions,
): NextStep[] {
  if (!outdated) return file !== null && isDue(plan, advice) ? [electing(file, options)] : []
  if (advice.steps.some(({ isUrgent }) => isUrgent)) return []
  const asBefore = [...placementWords(plan), ...planningWords({ ...options, strategy: plan.strategy })]
  const words = ['plan', '--all-offline-partitions', '--output', newPlanFile(), ...asBefore]
  return [{ why: 'the cluster has changed since, so elect needs a new plan', words }]
}

function electing(file: string, options: ElectingOptions): NextStep {
  return { why: 'or elect this plan (it asks first)', words: electWords(file, options) }
}

type ElectingOptions = RecoveryOptions & Partial<SalvageBeforeOption>

/** The command that elects this file's leaders, with the options that were given. */
export function electWords(file: string, options: ElectingOptions): string[] {
  const saving = { salvage: '--salvage', noSalvage: '--no-salvage', maxBytesPerSecond: '--max-bytes-per-second' }
  const limits = { recoveryElectionAttempts: '--recovery-election-attempts', timeLimitMs: '--time-limit-ms' }
  return [
    'elect',
    '--plan',
    file,
    ...repeatedWords(saving, options, SALVAGE_DEFAULTS),
    ...readAnywayWords(options.readFailingBroker ?? []),
    ...planningWords(options),
    ...repeatedWords(limits, options, RECOVERY_DEFAULTS),
  ]
}

/** The options by which this plan prefers leaders among equal logs. Only commands that plan take them. */
function placementWords({ placement }: Pick<Plan, 'placement'>): string[] {
  const { preferBrokers, avoidBrokers, preferRacks } = placement ?? NO_PLACEMENT
  return [
    ...preferBrokers.flatMap((broker) => ['--prefer-broker', String(broker)]),
    ...avoidBrokers.flatMap((broker) => ['--avoid-broker', String(broker)]),
    ...preferRacks.flatMap((rack) => ['--prefer-rack', rack]),
  ]
}

/** The options that affect a plan and differ from their defaults. */
function planningWords(options: RecoveryOptions): string[] {
  const flags = {
    strategy: '--strategy',
    accept: '--accept',
    recoveryDurationMs: '--recovery-duration-ms',
    electionMethod: '--election-method',
  }
  return repeatedWords(flags, options, RECOVERY_DEFAULTS)
}

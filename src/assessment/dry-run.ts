import { wouldServeDeleted } from '../incident/ledger/deletions.js'
import { type LedgerDifference, LedgerForecast } from '../incident/ledger/ledger-forecast.js'
import { rangesShownOnlyByCommits } from '../incident/losses/unknown-losses.js'
import type { IncidentTotals } from '../incident/outcome/totals.js'
import type { PartitionRanges } from '../incident/state/event.js'
import { isLeftOutOfReplay } from '../incident/state/recovery-options.js'
import { findPartition, PartitionMap } from '../kafka/cluster/partition-map.js'
import type { UnknownLoss } from '../kafka/cluster/replica-log.js'
import { byTopicPartition, INTERNAL_TOPICS, partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { committedIn, presumedCommittedIn } from '../kafka/replication/committed.js'
import { distinctOffsets } from '../kafka/replication/loss.js'
import { commonRanges, offsetsIn, withoutRanges } from '../kafka/replication/ranges.js'
import { canReadingSettle, mayYieldRecords } from '../kafka/replication/unknown-losses.js'
import { countBefore, countUp } from '../lib/groups.js'
import { NONE } from '../lib/shared-lists.js'
import type { ShownLoss } from '../lib/text/wording.js'
import { type Assessment, assessing } from './assessment.js'
import { offsetRangesToSave } from './steps/save-rules.js'
import { STEP_RISK_CODES, type Step, type StepEffect, type StepRiskCode } from './steps/step.js'
import { mayKillNode } from './steps/step-queries.js'

// A dry run adds up what the forecast steps do to the records, without performing any. The ledger is the incident's
// list of the offsets that were truncated, saved or given up. An offset is truncated if a log loses it, and lost if it
// is truncated without being saved. Entering each step into a copy of the ledger counts an offset only once, however
// many replicas truncate it.

/** Counts of the offsets that are removed from a log. Unread replicas may add to each count. */
interface Amounts extends LedgerDifference {
  /** The committed part of `truncated`. */
  readonly committed: number
  /** Whether every log was read, so that the figures are more than lower bounds. */
  readonly isExact: boolean
}

/** A step's effect on one partition, taking into account which records are saved. */
export interface PartitionEffect extends TopicPartition, StepEffect, Amounts {
  readonly step: Step
  /** Whether the step truncates committed offsets, or offsets of a log whose high watermark is unknown. */
  readonly risksCommitted: boolean
  /** The part of `committed` that was seen in no log, but that a consumer group has read. */
  readonly shownByCommits: number
  /** Whether the partition has no leader in the reading, before any step. */
  readonly isOfflineNow: boolean
  /** Whether the partition begins again with an empty log, and its records are not all saved. */
  readonly isLostEntirely: boolean
  /** Whether the new leader has records that another replica has deleted. */
  readonly servesDeleted: boolean
}

export interface Totals extends Amounts {
  /** The number of partitions that come online. */
  readonly recovers: number
  readonly lostEntirely: readonly Pick<PartitionEffect, keyof TopicPartition | 'saved'>[]
  readonly shownByCommits: readonly Pick<PartitionEffect, keyof TopicPartition | 'shownByCommits'>[]
  readonly servesDeleted: readonly TopicPartition[]
  readonly unknown: readonly TopicPartition[]
  /**
   * The partitions of `unknown` that have a lost, torn or incomparable log. `unsettled` lists those with a log that a
   * reading can still settle. A partition may be in both.
   */
  readonly unknowable: readonly TopicPartition[]
  readonly unsettled: readonly TopicPartition[]
  /** The causes of `unknown`, each once. */
  readonly unknownOn: readonly UnknownLoss[]
  /**
   * Further partitions whose unread logs a start could truncate, although nothing shows that it will. `unreadOn` lists
   * the brokers of those logs.
   */
  readonly unread: readonly TopicPartition[]
  readonly unreadOn: readonly number[]
}

export interface ForecastStep {
  readonly step: Step
  /** Sorted with the worst first. */
  readonly effects: readonly PartitionEffect[]
  readonly totals: Totals
  /** The step's risk codes, plus those that its effects will require once the logs are known, and any possible kill. */
  readonly risks: readonly StepRiskCode[]
  /** The offsets that a `produce` step replays. Empty for other steps. */
  readonly replays: readonly (TopicPartition & { readonly offsets: number })[]
}

/** A topic that has, or may get, saved records that its leaders lack. */
export interface TopicToReplay {
  readonly topic: string
  /** The offsets to replay. Null if the logs that were read show none, and others are still unread. */
  readonly offsets: number | null
  /** False if the operator has left it out of the replay. */
  readonly isSelected: boolean
}

/** All the steps of a recovery, with what each one truncates, saves and loses. */
export interface DryRun {
  readonly assessment: Assessment
  readonly steps: readonly ForecastStep[]
  /** Here, `recovers` counts only partitions that are offline now, and none that a stop takes offline first. */
  readonly totals: Totals
  readonly topicsToReplay: readonly TopicToReplay[]
}

/**
 * Works out a dry run by entering each step's effects into a copy of the ledger. It has no side effects, and yields
 * after each step. The steps after `last` are left out.
 */
export function* dryRunning(assessment: Assessment, last?: Step): Generator<void, DryRun> {
  const { reading, incident } = assessment
  const ledgers = new LedgerForecast(incident.progress, reading.missingFolders, assessment.steps.flatMap(plannedSaves))
  const steps: ForecastStep[] = []
  for (const step of assessment.steps) {
    const effects = step.effects.flatMap((change) => {
      const effect = entered(step, change, ledgers, assessment)
      // Drop the effect on a follower that truncates only what an earlier step has counted. Its zeros would suggest
      // that it truncates nothing.
      const isRepeated =
        !effect.recovers && change.lacked.length > 0 && effect.truncated + effect.unknownOn.length === 0
      return isRepeated ? [] : effect
    })
    effects.sort(worstFirst)
    const totals = totalsOf([{ step, effects }])
    const isImplied = (code: StepRiskCode): boolean =>
      code === 'killHung'
        ? mayKillNode(step.action)
        : code === 'committedLoss' && effects.some((one) => one.risksCommitted)
    const risks = STEP_RISK_CODES.filter((code) => step.accept.includes(code) || isImplied(code))
    const replays =
      step.kind === 'produce'
        ? ledgers.replays().filter(({ topic }) => !isLeftOutOfReplay(incident.progress, topic))
        : NONE
    steps.push({ step, effects, totals, risks, replays })
    if (step.id === last?.id) break
    yield
  }
  const effects = steps.flatMap((forecast) => forecast.effects)
  const recovers = new Set(effects.filter((effect) => effect.recovers && effect.isOfflineNow).map(partitionName)).size
  const topicsToReplay = topicsToReplayOf(assessment, ledgers.replays(), effects)
  return { assessment, steps, totals: { ...totalsOf(steps), recovers }, topicsToReplay }
}

/**
 * The loss of one partition over all steps, or null if no step affects it. Each step's effects are sorted by partition,
 * so this is a binary search, and cheap enough for a list to call for each row.
 */
export function truncationOf(assessment: Assessment, partition: TopicPartition): ShownLoss | null {
  const { progress } = assessment.incident
  const partitions = [findPartition(progress.partitions, partition) ?? []].flat()
  const ledgers = new LedgerForecast({ ...progress, partitions }, assessment.reading.missingFolders, NONE)
  const effects = assessment.steps.flatMap((step) => {
    const change = step.effects[countBefore(step.effects, ({ state }) => byTopicPartition(state, partition) < 0)]
    return change && byTopicPartition(change.state, partition) === 0 ? entered(step, change, ledgers, assessment) : []
  })
  if (effects.length === 0) return null
  const atLeast = effects.reduce((sum, { truncated }) => sum + truncated, 0)
  const isExact = effects.every((effect) => effect.isExact)
  return { atLeast, known: isExact ? atLeast : null, ...(effects.some((one) => one.isLostEntirely) && { all: true }) }
}

/**
 * The totals of a dry run, without the losses that the incident already names. The incident counts a lost disk as soon as
 * it is seen, and the forecast counts it again at the election that passes the disk over. Another cause in the same
 * partition, such as a torn log on a second broker, is a further loss. Known offsets stay counted.
 */
export function withoutPastLosses({ steps, totals }: Pick<DryRun, 'steps' | 'totals'>, past: IncidentTotals): Totals {
  const hasFurtherCause = (effect: PartitionEffect): boolean => {
    const named = findPartition(past.partitions, effect)?.unknownLosses ?? NONE
    const isNamed = (loss: UnknownLoss): boolean =>
      named.some(({ broker, cause }) => broker === loss.broker && cause === loss.cause)
    return effect.unknownOn.some((loss) => !canReadingSettle(loss) && !isNamed(loss))
  }
  const further = new Set(steps.flatMap(({ effects }) => effects.filter(hasFurtherCause).map(partitionName)))
  return {
    ...totals,
    lostEntirely: totals.lostEntirely.filter((one) => findPartition(past.lostEntirely, one) === undefined),
    unknowable: totals.unknowable.filter((one) => further.has(partitionName(one))),
  }
}

function topicsToReplayOf(
  { incident }: Assessment,
  replays: ForecastStep['replays'],
  effects: readonly PartitionEffect[],
): TopicToReplay[] {
  const offsets = new Map<string, number>()
  for (const replay of replays) countUp(offsets, replay.topic, replay.offsets)
  const unread = effects.flatMap(({ topic, unknownOn }) =>
    unknownOn.some(mayYieldRecords) && !INTERNAL_TOPICS.has(topic) ? topic : [],
  )
  return [...new Set([...offsets.keys(), ...unread])].sort().map((topic) => ({
    topic,
    offsets: offsets.get(topic) ?? null,
    isSelected: !isLeftOutOfReplay(incident.progress, topic),
  }))
}

/**
 * The dry run for the case that the brokers whose kind of stop is unknown were killed. Kafka trusts no such log, so
 * other replicas may lead, and partitions may need an election. Null if no start depends on the kind of stop.
 */
export function* dryRunningIfKilled({ reading, incident, choices, steps }: Assessment): Generator<void, DryRun | null> {
  if (!steps.some(({ action }) => action.kind === 'start' && action.recoversIfKilled !== undefined)) return null
  return yield* dryRunning(yield* assessing(reading, incident, { ...choices, assumesKills: true }))
}

function plannedSaves({ action }: Step): PartitionRanges[] {
  return action.kind === 'save' && !action.isDamaged ? offsetRangesToSave(action) : []
}

/**
 * Enters one effect into `ledgers`, which it changes, and returns the effect with its amounts. A new leader is also
 * charged with the offsets that no present log has, but that were seen earlier or that a group has consumed.
 */
function entered(
  step: Step,
  effect: StepEffect,
  ledgers: LedgerForecast,
  { reading, incident }: Assessment,
): PartitionEffect {
  const { state, logs, leaderLog, recovers, unknownOn, beginsEmpty } = effect
  const isLed = recovers && leaderLog !== null
  const seenEarlier = isLed ? ledgers.seenOutside(state, leaderLog, logs) : NONE
  const watched = findPartition(incident.progress.partitions, state)
  const consumed = isLed ? rangesShownOnlyByCommits(watched) : NONE
  const { ranges, ...amounts } = ledgers.truncate(state, effect.lacked.concat(seenEarlier, consumed))
  const { truncated, lost } = amounts
  const committed =
    truncated === 0 ? 0 : distinctOffsets(commonRanges(ranges, committedIn(state, logs).concat(consumed)))
  const shownByCommits = offsetsIn(commonRanges(ranges, consumed))
  // A log may have grown since it was seen, so saving the offsets seen earlier does not save all that it had.
  const mayHaveHadMore = beginsEmpty === 'now' && withoutRanges(ranges, seenEarlier).length === 0
  return {
    topic: state.topic,
    partition: state.partition,
    step,
    ...effect,
    ...amounts,
    isOfflineNow: findPartition(reading.snapshot.partitions, state)?.leader === null,
    committed,
    shownByCommits,
    isExact: unknownOn.length + shownByCommits === 0,
    risksCommitted:
      committed > 0 || (truncated > 0 && commonRanges(ranges, presumedCommittedIn(state, logs)).length > 0),
    // A log that is read later may still have the consumed offsets.
    lost: unknownOn.some(mayYieldRecords) ? lost - shownByCommits : lost,
    isLostEntirely: beginsEmpty !== null && (lost > 0 || mayHaveHadMore),
    servesDeleted: isLed && wouldServeDeleted(watched, leaderLog),
  }
}

export function worstFirst(a: PartitionEffect, b: PartitionEffect): number {
  return (
    Number(b.isLostEntirely) - Number(a.isLostEntirely) ||
    b.lost - a.lost ||
    b.truncated - a.truncated ||
    Number(b.unknownOn.length > 0) - Number(a.unknownOn.length > 0)
  )
}

function totalsOf(steps: readonly Pick<ForecastStep, 'step' | 'effects'>[]): Totals {
  const effects = steps.flatMap((forecast) => forecast.effects)
  const sum = (key: Exclude<keyof Amounts, 'isExact'>): number =>
    effects.reduce((total, effect) => total + effect[key], 0)
  const partitions = (has: (effect: PartitionEffect) => boolean): PartitionEffect[] => {
    const seen = new PartitionMap<true>()
    return effects.filter((effect) => {
      if (!has(effect) || seen.get(effect) !== undefined) return false
      seen.set(effect, true)
      return true
    })
  }
  const isUnknown = ({ unknownOn, isLostEntirely }: PartitionEffect): boolean => unknownOn.length > 0 && !isLostEntirely
  const causes = new Map<string, UnknownLoss>()
  for (const { unknownOn } of effects.filter(isUnknown))
    for (const loss of unknownOn) causes.set(`${loss.broker} ${loss.cause}`, loss)
  const unread = unreadAtStarts(
    steps.map(({ step }) => step),
    partitions(isUnknown),
  )
  return {
    isExact: unread.unread.length === 0 && effects.every(({ isExact, isLostEntirely }) => isExact || isLostEntirely),
    truncated: sum('truncated'),
    committed: sum('committed'),
    countedBefore: sum('countedBefore'),
    saved: sum('saved'),
    savedBySteps: sum('savedBySteps'),
    lost: sum('lost'),
    recovers: partitions(({ recovers }) => recovers).length,
    lostEntirely: partitions(({ isLostEntirely }) => isLostEntirely),
    shownByCommits: partitions(({ shownByCommits }) => shownByCommits > 0),
    servesDeleted: partitions(({ servesDeleted }) => servesDeleted),
    unknown: partitions(isUnknown),
    unknowable: partitions((one) => isUnknown(one) && !one.unknownOn.every(canReadingSettle)),
    unsettled: partitions((one) => isUnknown(one) && one.unknownOn.some(canReadingSettle)),
    unknownOn: [...causes.values()],
    ...unread,
  }
}

function unreadAtStarts(
  steps: readonly Step[],
  unknown: readonly TopicPartition[],
): Pick<Totals, 'unread' | 'unreadOn'> {
  const listedAs = new PartitionMap<'unknown' | 'unread'>()
  for (const partition of unknown) listedAs.set(partition, 'unknown')
  const unread: TopicPartition[] = []
  const brokers = new Set<number>()
  for (const { action } of steps) {
    if (action.kind !== 'start') continue
    for (const partition of action.unread.filter((one) => listedAs.get(one) !== 'unknown')) {
      if (listedAs.get(partition) === undefined) unread.push(partition)
      listedAs.set(partition, 'unread')
      brokers.add(action.broker)
    }
  }
  return { unread, unreadOn: [...brokers].sort((a, b) => a - b) }
}

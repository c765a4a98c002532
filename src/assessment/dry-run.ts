import { wouldServeDeleted } from '../incident/ledger/deletions.js'
import { type LedgerDifference, LedgerForecast } from '../incident/ledger/ledger-forecast.js'
import { rangesLackedBy } from '../incident/ledger/log-ranges.js'
import { hasBegunAgain } from '../incident/losses/total-losses.js'
import { rangesShownOnlyByCommits } from '../incident/losses/unknown-losses.js'
import { seemsUnwritten } from '../incident/origin/log-origin.js'
import type { PartitionRanges } from '../incident/state/event.js'
import { isLeftOutOfReplay } from '../incident/state/recovery-options.js'
import { findPartition, PartitionMap } from '../kafka/cluster/partition-map.js'
import type { ReplicaLog, UnknownLoss } from '../kafka/cluster/replica-log.js'
import { INTERNAL_TOPICS, knownLeader, partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { distinctOffsets, rangesOf } from '../kafka/replication/loss.js'
import { commonRanges, type LostRange, offsetsIn } from '../kafka/replication/ranges.js'
import { isEmptyLog } from '../kafka/replication/rank.js'
import { canReadingSettle, mayYieldRecords } from '../kafka/replication/unknown-losses.js'
import { countUp } from '../lib/groups.js'
import { NONE } from '../lib/shared-lists.js'
import { type Assessment, assessing } from './assessment.js'
import { recordsAtStakeOn } from './steps/at-stake.js'
import { committedRanges, presumedCommittedRanges } from './steps/cost.js'
import { worldAfter } from './steps/forecast.js'
import { type Partition, type Replica, replicaOnBroker } from './steps/partition.js'
import { offsetRangesToSave } from './steps/save-rules.js'
import { STEP_RISK_CODES, type Step, type StepRiskCode } from './steps/step.js'
import { brokersWithUnknownLoss, unknownLossOn } from './steps/unknown-loss.js'
import { buildWorldInSlices, lazyWorldOf, type World } from './steps/world.js'

/** Offsets that leave the log. Unread replicas may add to each. */
interface Amounts extends LedgerDifference {
  /** Of `truncated`. */
  readonly committed: number
}

/** What one step does to one partition. */
export interface PartitionEffect extends TopicPartition, Amounts {
  readonly step: Step
  /** The leader that it gets or keeps. Null: the best replica is known only once it has been read. */
  readonly leader: number | null
  /** That leader's log. Null: it has not been read. */
  readonly leaderLog: ReplicaLog | null
  /** Whether it truncates committed offsets, or offsets of a log whose high watermark is unknown. */
  readonly risksCommitted: boolean
  /** Of `committed`: the offsets that no log was seen with, and that a group has consumed. */
  readonly shownByCommits: number
  /** Whether it comes online. */
  readonly recovers: boolean
  /** Whether it has no leader in the reading, before any step. */
  readonly isOfflineNow: boolean
  /** The replicas of which more may be truncated, each with the cause. */
  readonly unknownOn: readonly UnknownLoss[]
  /** It begins again without its records, and they are not all saved. */
  readonly isLostEntirely: boolean
  /** Its new leader has records that another replica has deleted. */
  readonly servesDeleted: boolean
}

export interface Totals extends Amounts {
  /** The number of partitions that come online. */
  readonly recovers: number
  readonly lostEntirely: readonly Pick<PartitionEffect, keyof TopicPartition | 'saved'>[]
  readonly shownByCommits: readonly Pick<PartitionEffect, keyof TopicPartition | 'shownByCommits'>[]
  readonly servesDeleted: readonly TopicPartition[]
  readonly unknown: readonly TopicPartition[]
  /** Of `unknown`, those with a lost, torn or incomparable log, and those with a log that a reading can still settle. */
  readonly unknowable: readonly TopicPartition[]
  readonly unsettled: readonly TopicPartition[]
  /** The causes of `unknown`, each once. */
  readonly unknownOn: readonly UnknownLoss[]
  /** Further partitions that a start can truncate unread, although nothing shows that it will, and the brokers of those logs. */
  readonly unread: readonly TopicPartition[]
  readonly unreadOn: readonly number[]
}

export interface ForecastStep {
  readonly step: Step
  /** The worst first. */
  readonly effects: readonly PartitionEffect[]
  readonly totals: Totals
  /** The step's codes, and those that its effects will need once the logs can be planned with. */
  readonly risks: readonly StepRiskCode[]
  /** The offsets that a `produce` step replays. Empty for other steps. */
  readonly replays: readonly (TopicPartition & { readonly offsets: number })[]
}

/** A topic that has, or may get, saved records that its leaders lack. */
export interface TopicToReplay {
  readonly topic: string
  /** Null: the logs that were read show none, and others are still unread. */
  readonly offsets: number | null
  /** False if the operator has left it out of the replay. */
  readonly isSelected: boolean
}

/** The whole path, with what each step truncates, saves and loses. */
export interface DryRun {
  readonly assessment: Assessment
  readonly steps: readonly ForecastStep[]
  /** Here, `recovers` counts only partitions that are offline now, and none that a stop takes offline first. */
  readonly totals: Totals
  readonly topicsToReplay: readonly TopicToReplay[]
}

/** Pure. Plays the steps on the forecast again, and yields after each. `last`: the later ones are left out. */
export function* dryRunning(assessment: Assessment, last?: Step): Generator<void, DryRun> {
  const { reading, incident, choices } = assessment
  const ledgers = new LedgerForecast(incident.progress, reading.missingFolders, assessment.steps.flatMap(plannedSaves))
  const steps: ForecastStep[] = []
  let world = yield* buildWorldInSlices(lazyWorldOf(reading, incident, choices))
  for (const step of assessment.steps) {
    const next = worldAfter(world, step)
    const effects = changesOf(step, world, next, steps).flatMap((change) => {
      const effect = effectOf(step, change, ledgers, assessment)
      // A follower that loses only what an earlier step has counted must not read as losing nothing.
      const isRepeated =
        !effect.recovers && change.truncated.length > 0 && effect.truncated + effect.unknownOn.length === 0
      return isRepeated ? [] : effect
    })
    effects.sort(worstFirst)
    const totals = totalsOf([{ step, effects }])
    const isImplied = (code: StepRiskCode): boolean =>
      code === 'committedLoss' && effects.some((one) => one.risksCommitted)
    const risks = STEP_RISK_CODES.filter((code) => step.accept.includes(code) || isImplied(code))
    const replays =
      step.kind === 'produce'
        ? ledgers.replays().filter(({ topic }) => !isLeftOutOfReplay(incident.progress, topic))
        : NONE
    steps.push({ step, effects, totals, risks, replays })
    if (step.id === last?.id) break
    world = next
    yield
  }
  const effects = steps.flatMap((forecast) => forecast.effects)
  const recovers = new Set(effects.filter((effect) => effect.recovers && effect.isOfflineNow).map(partitionName)).size
  const topicsToReplay = topicsToReplayOf(assessment, ledgers.replays(), effects)
  return { assessment, steps, totals: { ...totalsOf(steps), recovers }, topicsToReplay }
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
 * The path if the brokers whose kind of stop is unknown were killed. Kafka trusts no such log, so other replicas can
 * lead, and partitions can need an election. Null: no start of the assessment depends on that.
 */
export function* dryRunningIfKilled({ reading, incident, choices, steps }: Assessment): Generator<void, DryRun | null> {
  if (!steps.some(({ action }) => action.kind === 'start' && action.recoversIfKilled !== undefined)) return null
  return yield* dryRunning(yield* assessing(reading, incident, { ...choices, assumesKills: true }))
}

function plannedSaves({ action }: Step): PartitionRanges[] {
  return action.kind === 'save' && !action.isDamaged ? offsetRangesToSave(action) : []
}

/** What a step does to a partition, before it is set against what is saved. */
interface Change extends Pick<PartitionEffect, 'leader' | 'recovers'> {
  readonly unknownOn: readonly number[]
  readonly before: Partition
  readonly truncated: readonly LostRange[]
  /** The leader's log is empty, although the partition had records or may have had. */
  readonly beginsAgain: boolean
}

function changesOf(
  { action, partitions }: Step,
  world: World,
  next: World,
  earlier: readonly ForecastStep[],
): Change[] {
  const named = new PartitionMap<number>()
  for (const [index, partition] of partitions.entries()) named.set(partition, index)
  const changes = world.partitions.map((before, place): Change | null => {
    const index = named.get(before.state)
    const kept = unchanged(before)
    const leader = next.partitions[place]?.state.leader
    switch (action.kind) {
      case 'elect':
        if (index === undefined || typeof leader !== 'number') return null
        return takeover(before, replicaOnBroker(before.replicas, action.leaders[index]?.leader ?? null))
      case 'start': {
        if (typeof leader !== 'number') return null
        if (before.state.leader === null) return takeover(before, replicaOnBroker(before.replicas, leader))
        const started = replicaOnBroker(before.replicas, action.broker)
        if (started?.access !== 'away') return null
        const { known: truncated, unread } = recordsAtStakeOn(world, before, started)
        const unknownOn = unread === 'mayHoldMore' ? [started.broker] : NONE
        return truncated.length + unknownOn.length === 0 ? null : { ...kept, truncated, unknownOn }
      }
      case 'recreate': {
        if (index === undefined) return null
        const truncated = before.replicas.flatMap(({ held }) => (held === null ? [] : rangesOf(held)))
        const unknownOn = before.replicas.flatMap(({ broker, isExact }) => (isExact ? [] : [broker]))
        const [first = null] = action.moves[index]?.to ?? []
        const wasReadBlank = before.replicas.every(({ held }) => held !== null) && seemsUnwritten(before)
        // What an earlier step finds on a readable disk will be saved.
        const isToBeRead = ({ broker, fate, held }: Replica): boolean =>
          fate === 'readable' &&
          held === null &&
          earlier.some(({ step }) => step.kind === 'inspect' && step.broker === broker)
        const beginsAgain = !wasReadBlank && !before.replicas.some(isToBeRead)
        return { ...kept, leader: first, recovers: true, truncated, unknownOn, beginsAgain }
      }
      case 'copy': {
        const log = index === undefined ? undefined : action.logs[index]
        return log === undefined ? null : { ...kept, truncated: rangesLackedBy(log.source, log.displaced) }
      }
      case 'declare':
      case 'giveUp':
        if (action.kind === 'declare' && (action.question !== 'mount' || before.state.leader === null)) return null
        return index === undefined ? null : { ...kept, unknownOn: [action.broker] }
      default:
        return null
    }
  })
  return changes.filter((change) => change !== null)
}

function unchanged(before: Partition): Change {
  const leader = knownLeader(before.state.leader)
  return { before, leader, recovers: false, truncated: NONE, unknownOn: NONE, beginsAgain: false }
}

/** An offline partition gets this leader. Null: the best of replicas that are not read yet. */
function takeover(before: Partition, leader: Replica | null): Change {
  const log = leader?.log ?? null
  const truncated = before.replicas.flatMap(({ held }) =>
    log === null || held === null || held === log ? [] : rangesLackedBy(log, held),
  )
  return {
    ...unchanged(before),
    leader: leader?.broker ?? null,
    recovers: true,
    truncated,
    unknownOn: brokersWithUnknownLoss(before, leader),
    beginsAgain:
      log !== null &&
      isEmptyLog(log) &&
      (truncated.length > 0 || (leader?.isSuspect === true && !seemsUnwritten(before))),
  }
}

function effectOf(
  step: Step,
  change: Change,
  ledgers: LedgerForecast,
  { reading, incident }: Assessment,
): PartitionEffect {
  const { before, leader, recovers, beginsAgain } = change
  const { state, replicas } = before
  const leaderLog = replicaOnBroker(replicas, leader)?.log ?? null
  // If the log begins again, the offsets that only a salvage has must not pass for all that it had.
  const onlySaved =
    recovers && !beginsAgain && leaderLog !== null
      ? ledgers.savedOutside(
          state,
          leaderLog,
          replicas.flatMap(({ held }) => held ?? []),
        )
      : NONE
  const watched = findPartition(incident.progress.partitions, state)
  const consumed = recovers && leaderLog !== null ? rangesShownOnlyByCommits(watched) : NONE
  const { ranges, truncated, countedBefore, saved, savedBySteps, lost } = ledgers.truncate(
    state,
    change.truncated.concat(onlySaved, consumed),
  )
  const committed =
    truncated === 0 ? 0 : distinctOffsets(commonRanges(ranges, committedRanges(state, replicas).concat(consumed)))
  // A leader that restarts with the empty log of an earlier total loss does not lose those records a second time.
  const isSameLoss = beginsAgain && hasBegunAgain(watched) && replicaOnBroker(replicas, leader)?.fate === 'kept'
  const unknownOn = isSameLoss ? change.unknownOn.filter((broker) => broker !== leader) : change.unknownOn
  const shownByCommits = offsetsIn(commonRanges(ranges, consumed))
  const unknownLosses = unknownOn.map((broker) => unknownLossOn(before, broker, leaderLog))
  return {
    topic: state.topic,
    partition: state.partition,
    step,
    leader,
    leaderLog,
    recovers,
    isOfflineNow: findPartition(reading.snapshot.partitions, state)?.leader === null,
    truncated,
    committed,
    shownByCommits,
    risksCommitted:
      committed > 0 || (truncated > 0 && commonRanges(ranges, presumedCommittedRanges(state, replicas)).length > 0),
    countedBefore,
    saved,
    savedBySteps,
    // A log that is read later may still have the consumed offsets.
    lost: unknownLosses.some(mayYieldRecords) ? lost - shownByCommits : lost,
    unknownOn: unknownLosses,
    isLostEntirely: beginsAgain && (truncated === 0 ? !isSameLoss : lost > 0),
    servesDeleted: recovers && leaderLog !== null && wouldServeDeleted(watched, leaderLog),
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
  const sum = (key: keyof Amounts): number => effects.reduce((total, effect) => total + effect[key], 0)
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
  return {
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
    ...unreadAtStarts(
      steps.map(({ step }) => step),
      partitions(isUnknown),
    ),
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

import { diskLog, knownLog, type PartitionEvidence, type ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { diskLogsOf, distinctOffsets, lossOf, lossUnder } from '../../kafka/replication/loss.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { rankReplicas } from '../../kafka/replication/rank.js'
import {
  effectOfReturn,
  isHarmful,
  type LeaderEffect,
  passedOver,
  type StopKind,
} from '../../kafka/replication/return-effect.js'

/** Offsets that go, as far as it is known. `open`: some replica that would follow was not read, so more may be ("N + ?"). */
export type StartLoss =
  /** No leader comes of it. */
  | { readonly kind: 'nothing' }
  /** The log that would lead was not read. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'offsets'; readonly atLeast: number; readonly open: boolean }
  /** Every record of the partition. */
  | { readonly kind: 'all'; readonly atLeast: number; readonly open: boolean }

/** What becomes of one partition if a missing broker starts. */
export interface StartOutcome {
  readonly broker: number
  /** new: its log of this partition is gone, the disk having been replaced or taken out. */
  readonly disk: 'old' | 'new'
  /** Of a clean and an unclean stop, which no one can tell apart from outside, the graver one. */
  readonly effect: LeaderEffect
  readonly harmful: boolean
  /** Replicas that were read and would be cut, ascending. */
  readonly wiped: readonly number[]
  /** Replicas that were not read and lose what only they hold, since an unclean election passes over them, ascending. */
  readonly overruled: readonly number[]
  /** Replicas that were read and would follow. */
  readonly followers: readonly number[]
  readonly lost: StartLoss
  /** One line: "8 may lead by itself; 2, 3 follow". */
  readonly text: string
}

type StartContext = Pick<PlanningContext, 'brokers' | 'topicConfigs'>
const STOPS: readonly StopKind[] = ['clean', 'unclean']

/** For each missing broker of the assignment, in its order: with its old disk, then with a new one. */
export function outcomesOfStarts(evidence: PartitionEvidence, context: StartContext): StartOutcome[] {
  return evidence.state.replicas
    .filter((broker) => context.brokers.get(broker) !== 'up')
    .flatMap((broker) => (['old', 'new'] as const).map((disk) => outcomeOfStart(evidence, broker, disk, context)))
}

export function outcomeOfStart(
  evidence: PartitionEvidence,
  broker: number,
  disk: 'old' | 'new',
  context: StartContext,
): StartOutcome {
  const effects = STOPS.map((stop) =>
    effectOfReturn(evidence, { broker, stop, disk: disk === 'old' ? 'old' : 'emptied' }, context),
  )
  // A new disk has nothing to lose.
  const overruledBy = (effect: LeaderEffect) =>
    passedOver(effect, evidence).filter((id) => disk === 'old' || id !== broker)
  const costs = (effect: LeaderEffect) => isHarmful(effect, evidence) || overruledBy(effect).length > 0
  const gravity = (effect: LeaderEffect) =>
    costs(effect) ? 3 : effect.kind === 'unknown' ? 2 : effect.kind === 'leads' ? 1 : 0
  const [effect = { kind: 'staysOffline' }] = [...effects].sort((a, b) => gravity(b) - gravity(a))
  const harmful = costs(effect)
  const overruled = overruledBy(effect)
  const read = rankReplicas(evidence, { brokers: context.brokers, strategy: 'rank' }).eligible
  const leader = effect.kind === 'leads' ? effect.broker : null
  const others = leader === null ? [] : read.filter((log) => log.broker !== leader)
  const wiped = effect.kind === 'leads' ? [...effect.mayLose].sort((a, b) => a - b) : []
  const lost = lossOfStart(evidence, effect, others, disk === 'new' && leader === broker)
  const followers = others.map((log) => log.broker)
  const outcome = { broker, disk, effect, harmful, wiped, overruled, followers, lost }
  return { ...outcome, text: textOf(outcome) }
}

function lossOfStart(
  { state, replicas }: PartitionEvidence,
  effect: LeaderEffect,
  others: readonly ReplicaLog[],
  emptied: boolean,
): StartLoss {
  if (effect.kind === 'unknown') return { kind: 'unknown' }
  if (effect.kind !== 'leads') return { kind: 'nothing' }
  const open = state.replicas.some((id) => id !== effect.broker && !others.some(({ broker }) => broker === id))
  const leader = replicas.find(({ broker }) => broker === effect.broker)
  const log = knownLog(leader)
  if (emptied) {
    const nothing = { logStartOffset: 0, logEndOffset: 0, epochs: [] }
    const atLeast = distinctOffsets(others.flatMap((log) => lossOf(nothing, log).ranges))
    if (effect.mayLose.length > 0) return { kind: 'all', atLeast, open }
    // No follower that was read has a record, so the replaced disk or an unread replica may hold the only copy.
    const mayHold = open || log === undefined || log.logEndOffset > log.logStartOffset
    return { kind: mayHold ? 'all' : 'offsets', atLeast, open: mayHold }
  }
  if (log === undefined) return { kind: 'unknown' }
  const disks = diskLogsOf({ replicas }).filter((disk) => disk.log !== log)
  const { known, atLeast } = lossUnder(log, others, state.replicas, disks)
  return { kind: 'offsets', atLeast, open: known === null || diskLog(leader)?.isWhole === false }
}

function textOf({ broker, disk, effect, harmful, wiped, overruled, followers }: Omit<StartOutcome, 'text'>): string {
  switch (effect.kind) {
    case 'hasLeader':
      return 'it has a leader already'
    case 'unknown':
      return `which replica Kafka would elect is unknown (${effect.among.join(', ')})`
    case 'staysOffline':
      return disk === 'old'
        ? 'stays offline: this does not produce a leader'
        : `stays offline: ${broker} will follow the elected leader`
    case 'leads': {
      if (overruled.length > 0) {
        const losers = overruled.join(overruled.length === 2 ? ' AND ' : ', ')
        return `${losers} MAY LOSE records to ${effect.broker}: unclean elections are on. Switch them off before`
      }
      if (harmful) {
        const losers = wiped.length === 0 ? 'OTHERS' : wiped.join(wiped.length === 2 ? ' AND ' : ', ')
        const by = effect.broker === broker ? '' : ` by ${effect.broker}, which it wakes`
        // Of those nothing was read, so there is no one to elect for them: they have to be back first.
        return `${losers} MAY BE WIPED${by}: ${wiped.length === 0 ? 'start those before' : 'elect before'}`
      }
      const who = effect.broker === broker ? `${broker} may lead by itself` : `${effect.broker} may lead, woken by it`
      return followers.length === 0
        ? who
        : `${who}; ${followers.join(', ')} ${followers.length === 1 ? 'follows' : 'follow'}`
    }
  }
}

import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import type { Clock } from '../../lib/clock.js'
import type { RetryPolicy } from '../../lib/retry.js'
import type { JournalledOrder } from '../journal/entry.js'
import type { OrdersOfCluster } from './ports.js'
import { type FreshStates, isOlder } from './reading.js'
import { judgeRestore, type RestoreVerdict, reassignmentJson, showsElectionOrder } from './restore-guard.js'

/** What is known of the re-ordering that is to be undone. */
export type Reordering =
  /** Answered without error: the order for the election must show, if it does not yet. */
  | 'done'
  /** No answer, or another process's: it may have been carried out, or still be. */
  | 'unsure'
  /** Never sent, or refused. */
  | 'never'

export interface OrderToRestore {
  readonly order: JournalledOrder
  readonly reordering: Reordering
  /** At most one request re-ordered it: once its order has been seen, no other can come. */
  readonly reorderedOnce: boolean
  /** Until then (ms, monotonic) a lost re-ordering may still come: the original order in place is no end before. */
  readonly lateReorderingUntil: number
  /**
   * Until then (ms, monotonic) a lost election may still come: restore before, it would take the first of the original order,
   * whatever its log holds.
   */
  readonly lateElectionUntil: number
  /**
   * Until then (ms, monotonic) another process's restoring may still come: a run that re-orders it again before that would find the
   * original order under its election.
   */
  readonly lateRestoreUntil: number
  /** The controller says that it has a leader, whatever the view of a broker shows. */
  readonly hasLeader: boolean
  /** Someone else's order that was seen after ours was sent; where ours stands all along, ours has replaced it. */
  readonly othersOrder: readonly number[] | null
}

export type OrderResult =
  /**
   * The original order was seen in place; `restored`: because we restored it. `replaced`: someone else's order that was seen in between, and that one
   * of ours has replaced.
   */
  | { readonly kind: 'original'; readonly restored: boolean; readonly replaced?: readonly number[] }
  /** No order of ours can stand: the topic is gone, or another one. */
  | { readonly kind: 'gone'; readonly reason: string }
  /** Not restored now. `stands`: `restore` has to find it later. `reassignmentJson` null: no file would do it. */
  | {
      readonly kind: 'left'
      readonly reason: string
      readonly stands: boolean
      readonly reassignmentJson: string | null
    }
  /** Not known, or not allowed: the journal stays open for `restore`. */
  | { readonly kind: 'open'; readonly reason: string }

export interface RestoreDeps {
  readonly cluster: OrdersOfCluster
  readonly clusterId: string
  readonly clock: Clock
  readonly policy: RetryPolicy
  readonly visibleWithinMs: number
  readonly requestTimeoutMs: number
  /** How long a restoring without an answer may still be applied, from when it was given up. ms */
  readonly lateWriteMs: number
  readonly topicConfigs: PlanningContext['topicConfigs']
  /**
   * What a re-ordering means that has not shown when its time is over: `open` where it is our own and may still be on its way,
   * `original` where its sender is gone.
   */
  readonly ifNeverSeen: 'open' | 'original'
  /** A writing request for so many is sent now. */
  readonly onRequest: (partitions: number) => void
  /** Notes in the journal, synced, that these are about to be sent again. The first time is the caller's. */
  readonly announceAgain: (orders: readonly JournalledOrder[]) => Promise<void>
  /** What to do about an election that may still come: leave the order open at once, or wait until its time is over. */
  readonly ifElectionMayCome: 'open' | 'wait'
  /**
   * Someone else's order of the same members: `keep` it for `restore`, since an election of another machine restores ours after it; `settle` where the operator asked for it and sees the result.
   */
  readonly ifOthersReordered: 'keep' | 'settle'
}

/** One order on its way back. */
export interface Pending {
  readonly name: string
  readonly item: OrderToRestore
  /** Our order was seen in place, in this run. */
  seen: boolean
  sends: number
  /** The next request is in the journal. */
  announced: boolean
  /** A request had no answer. */
  mayComeLate: boolean
  /** The last request was answered without error: wait until it shows before sending another. */
  answered: boolean
  /** Until when to wait for what should show; ms of the monotonic clock. */
  waitUntil: number
  /** Until when a restoring that had no answer may still come; ms of the monotonic clock. */
  lateRestoreUntil: number
  /** The state of the highest leader epoch that was seen; null: none yet. */
  newest: PartitionState | null
  /** When its state was last reported, or the beginning; ms of the monotonic clock. */
  lastShown: number
  lastProblem: string | null
  othersOrder: readonly number[] | null
}

/** What comes next for it, by a state read just now: settled, to be sent, or to be looked at again. */
export function nextStep(one: Pending, reading: FreshStates, deps: RestoreDeps): OrderResult | 'send' | 'look' {
  const { order, reordering } = one.item
  const late = deps.clock.monotonicMs() >= one.waitUntil
  const shown = reading.states.get(one.name)
  // Another broker may answer now, whose view is behind: the original order that it shows is that from before our re-ordering.
  const state = shown !== undefined && isOlder(shown, one.newest) ? undefined : shown
  if (reordering === 'never' && (state === undefined || !showsElectionOrder(order, state.replicas))) {
    // Nothing of ours is in place; what else became of it is not for us to report here.
    return { kind: 'original', restored: false }
  }
  if (state === undefined) {
    if (deps.clock.monotonicMs() < one.lastShown + deps.visibleWithinMs) return 'look'
    const missing = reading.missing.get(one.name)
    if (missing?.code === 'unknownTopic' || missing?.code === 'unknownPartition') {
      return { kind: 'gone', reason: `it no longer exists (${missing.text})` }
    }
    return { kind: 'open', reason: `its state was not reported${missing ? `: ${missing.text}` : ''}` }
  }
  one.lastShown = deps.clock.monotonicMs()
  one.newest = state
  const { hasLeader } = one.item
  const context = { ...deps, brokers: reading.brokers }
  const verdict = judgeRestore(order, state, context, reading.reassigning.get(one.name), hasLeader)
  switch (verdict.kind) {
    case 'gone':
      return verdict
    case 'left':
      if (verdict.standing !== 'ours' && mayBeOlder(one, deps) && !late) {
        // The view may only now show what came before the last order of ours: which one stays is not known yet.
        one.othersOrder = state.replicas
        return 'look'
      }
      return leftAs(verdict, order, deps)
    case 'original':
      // During a reassignment, our order and the original target can both show at once.
      one.seen ||= showsElectionOrder(order, state.replicas)
      // One that is not seen yet may still show: do not take the view before it for the end.
      if (one.sends === 0 && !one.seen && deps.ifNeverSeen === 'open') {
        return late
          ? { kind: 'open', reason: 'the answer to its re-ordering was lost, or it has not shown yet' }
          : 'look'
      }
      if (!(one.seen && one.item.reorderedOnce) && deps.clock.monotonicMs() < one.item.lateReorderingUntil)
        return 'look'
      // Without a leader the epoch does not show how old a view is: it has to last.
      if (state.leader === null && one.sends > 0 && !one.answered && !late) return 'look'
      // With a leader no one is going to re-order it again.
      if (state.leader === null && deps.clock.monotonicMs() < one.lateRestoreUntil) return 'look'
      if (one.sends > 0) {
        return { kind: 'original', restored: true, ...(one.othersOrder === null ? {} : { replaced: one.othersOrder }) }
      }
      return { kind: 'original', restored: false }
    case 'ours': {
      one.seen = true
      if (state.leader === null && !hasLeader && deps.clock.monotonicMs() < one.item.lateElectionUntil) {
        if (deps.ifElectionMayCome === 'wait') return 'look'
        return { kind: 'open', reason: 'an election of it may still take effect, and needs this order' }
      }
      if (one.answered && !late) return 'look'
      if (one.sends > deps.policy.retries) {
        if (!late) return 'look'
        return {
          kind: 'open',
          reason:
            one.lastProblem ?? 'its original order does not show although restoring it was answered without an error',
        }
      }
      return 'send'
    }
  }
}

/** Whether someone else's order that shows may have come before one of ours that has not shown yet. */
function mayBeOlder({ sends, seen, item }: Pending, { ifOthersReordered }: RestoreDeps): boolean {
  return sends > 0 || (ifOthersReordered === 'keep' && item.reordering !== 'never' && !seen)
}

function leftAs(
  { reason, standing, byHand }: Extract<RestoreVerdict, { kind: 'left' }>,
  order: JournalledOrder,
  { ifOthersReordered }: Pick<RestoreDeps, 'ifOthersReordered'>,
): OrderResult {
  const stands = standing === 'ours' || (standing === 'othersOrder' && ifOthersReordered === 'keep')
  return { kind: 'left', reason, stands, reassignmentJson: byHand ? reassignmentJson([order]) : null }
}

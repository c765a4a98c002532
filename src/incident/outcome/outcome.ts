import { faultyPartitionsOf } from '../../kafka/cluster/service.js'
import { mayHideTopics, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { reachabilityOf } from '../../kafka/replication/reachability.js'
import { areGroupsUnchecked } from '../consumers/consumer-report.js'
import type { Incident, Progress } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { replaysOwedBy } from './earlier-incidents.js'
import { isOpen, isRecent, isSettled, stillReported } from './lifecycle.js'
import { awaitsRepair, hasUncomparedReplicas } from './replica-checks.js'
import { type IncidentTotals, knownLossesOf, lostWithoutConsent, totalsOf } from './totals.js'

/**
 * What an incident has come to. The first kind that applies counts.
 * - failed: records are gone that no one gave up, or a replay has replaced newer values.
 * - blocked: a transaction that no coordinator will end stops read_committed consumers, or its producer.
 * - lost: records are gone that the operator gave up or that only a group's commit shows, or a whole log is.
 * - differs: in-sync replicas have different records.
 * - unknown: a replica that may have held more records was not read, no reading has seen an unclean election, or a
 *   check could not run.
 * - replayOwed: saved records are not in their topics.
 * - servesAborted: a leader may serve records of an aborted transaction.
 * - servesDeleted: a leader serves records that had been deleted.
 * - leftOut: old records are not in their topics, because they seem to have been deleted, or have expired.
 * - recovered: the leaders have every record that was seen.
 */
export type OutcomeKind =
  | 'failed'
  | 'blocked'
  | 'lost'
  | 'differs'
  | 'unknown'
  | 'replayOwed'
  | 'servesAborted'
  | 'servesDeleted'
  | 'leftOut'
  | 'recovered'

/** The result of one incident. Every command and screen displays it, and displaying it never changes it. */
export interface Outcome {
  readonly kind: OutcomeKind
  /** Null while steps are left, which makes the outcome provisional. */
  readonly finishedAt: Date | null
  readonly totals: IncidentTotals
  /** Whether a check could not run whose findings would need action. */
  readonly isUnchecked: boolean
  /** Whether clients are, or may be, still affected by something that a closing step or their owner has to put right. */
  readonly needsAction: boolean
  /**
   * Whether `recover` fails for this incident. An irreparable loss fails one run, and a repairable fault fails every
   * run.
   */
  readonly failsRecover: boolean
}

export function outcomeOf(progress: Progress, totals: IncidentTotals, now: Date): Outcome {
  const { partitions, lostEntirely } = totals
  const hasLoss = lostWithoutConsent(totals).length > 0
  // No run can check offsets that Kafka has cleaned, so they must not fail every later run.
  const isOverwritten = partitions.some((one) => one.overwritten || (one.maybeOverwritten && isRecent(progress, now)))
  const transactions = new Set(totals.transactions?.map(({ kind }) => kind))
  const isBlocked = transactions.has('open') || transactions.has('stuck')
  const servesDeleted = totals.servedAgain?.some(({ provenEnd }) => provenEnd !== undefined) === true
  const skipsRecords = totals.consumers?.groups.some(({ skips }) => skips > 0) === true
  const isUnchecked =
    transactions.has('unread') || areGroupsUnchecked(progress, totals.consumers) || hasUncomparedReplicas(progress)
  const needsAction =
    awaitsRepair(progress) || (isRecent(progress, now) && (isBlocked || servesDeleted || skipsRecords || isUnchecked))
  const isInDoubt = isUnchecked || transactions.has('unsearched') || transactions.has('unsupported')
  const applies: readonly (readonly [OutcomeKind, boolean])[] = [
    ['failed', hasLoss || isOverwritten],
    ['blocked', isBlocked],
    ['lost', lostEntirely.length > 0 || partitions.some(({ givenUp, shownByCommits }) => givenUp ?? shownByCommits)],
    ['differs', totals.differing !== undefined],
    ['unknown', totals.unknown > 0 || totals.mayDiffer !== undefined || isInDoubt],
    ['replayOwed', partitions.some(({ unreplayed }) => unreplayed !== undefined)],
    ['servesAborted', transactions.has('merged') || transactions.has('maybeMerged')],
    ['servesDeleted', totals.servedAgain !== undefined],
    ['leftOut', totals.ofUnknownBranch !== undefined || partitions.some(({ deleted, expired }) => deleted ?? expired)],
  ]
  return {
    kind: applies.find(([, isTrue]) => isTrue)?.[0] ?? 'recovered',
    finishedAt: progress.finishedAt,
    totals,
    isUnchecked,
    needsAction,
    failsRecover: isOverwritten || needsAction || (hasLoss && progress.hasUnreportedLoss === true),
  }
}

/** The outcomes of the incidents before this one that are still reported, oldest first. */
export function earlierOutcomesOf(
  { earlier = [] }: Progress,
  missingFolders: ReadonlySet<string>,
  now: Date,
): Outcome[] {
  return stillReported(earlier, missingFolders, now)
    .map((incident) => outcomeOf(incident, totalsOf(incident, missingFolders), now))
    .filter(({ kind }) => kind !== 'recovered')
}

/** The outcomes that are shown together with the state of a cluster. */
export interface ShownOutcomes {
  /**
   * While steps are left, this has only the known losses. For an incident that is settled, it has only the
   * outstanding replays.
   */
  readonly current: Outcome
  readonly earlier: readonly Outcome[]
}

/** A cache, because the console asks for the outcomes in every frame. */
const shown = new WeakMap<Reading, { readonly progress: Progress; readonly outcomes: ShownOutcomes }>()

export function shownOutcomes({ incident, reading }: { incident: Incident; reading: Reading }): ShownOutcomes {
  const { progress } = incident
  const known = shown.get(reading)
  if (known?.progress === progress) return known.outcomes
  const { missingFolders, snapshot } = reading
  const reported = isSettled(progress, snapshot.readAt) ? replaysOwedBy(progress, missingFolders) : progress
  const totals = (isOpen(progress) ? knownLossesOf : totalsOf)(reported, missingFolders)
  const outcomes = {
    current: outcomeOf(reported, totals, snapshot.readAt),
    earlier: earlierOutcomesOf(progress, missingFolders, snapshot.readAt),
  }
  shown.set(reading, { progress, outcomes })
  return outcomes
}

/** The partitions that have a leader, and fail their clients or are not known to serve them. One may be listed twice. */
export function unservedPartitionsOf({ snapshot, service }: Reading): TopicPartition[] {
  const { unserved, ledByUnreachable } = reachabilityOf(snapshot)
  return [...unserved, ...ledByUnreachable, ...faultyPartitionsOf(service)]
}

/**
 * Why a recovery has not succeeded. `unserved` means that a partition is offline or fails its clients, and
 * `unlisted` that this is unknown for topics which the brokers may not have listed. For `workLeft`, see `Outcome.needsAction`.
 */
export type Shortfall = 'unserved' | 'unlisted' | 'failed' | 'blocked' | 'workLeft'

/** Why a recovery that has no steps left is still not a success, or null if it is one. Every front end uses this. */
export function shortfallOf(assessed: { incident: Incident; reading: Reading }): Shortfall | null {
  const { snapshot, service } = assessed.reading
  const isOffline = snapshot.partitions.some(({ leader }) => leader === null)
  if (isOffline || service?.faults.length || unservedPartitionsOf(assessed.reading).length > 0) return 'unserved'
  if (mayHideTopics(snapshot)) return 'unlisted'
  const { kind, needsAction } = shownOutcomes(assessed).current
  return kind === 'failed' || kind === 'blocked' ? kind : needsAction ? 'workLeft' : null
}

import type { PartitionEvidence } from '../../cluster/replica-log.js'
import { isCountedOn, lastLeader } from '../../cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { anyBroker, brokerList } from '../../text/wording.js'
import type { RankedReplica, SkippedPartition } from './plan.js'
import type { PlanningContext } from './planning-context.js'
import { sharedText } from './shared-parts.js'

/** Why no replica can be elected: who is down or fenced in one clause, whatever else by its own reason. */
export function whyNoCandidate(
  ranking: readonly RankedReplica[],
  { brokers }: Pick<PlanningContext, 'brokers'>,
): string {
  const stateOf = (broker: number) => brokers.get(broker) ?? 'down'
  const away = (['down', 'fenced'] as const).flatMap((state) => {
    // By id: one reason for all partitions that wait for the same brokers.
    const of = ranking.flatMap(({ broker }) => (stateOf(broker) === state ? [broker] : [])).sort((a, b) => a - b)
    return of.length === 0 ? [] : `${brokerList(of)} ${of.length === 1 ? 'is' : 'are'} ${state}`
  })
  const others = ranking.flatMap(({ broker, reason }) =>
    isCountedOn(stateOf(broker)) && reason !== null ? [reason] : [],
  )
  return [...away, ...others].join('; ')
}

/** What the situation of the cluster says about starts. Which broker to start first is for it alone to say (missing-brokers/start-advice.ts). */
interface StartsNow {
  /** An alarm forbids every start. */
  readonly forbidden: boolean
  /** Brokers that were seen empty, and whose start would wipe this partition or any other. */
  readonly emptied: ReadonlySet<number>
  /** Brokers whose start cuts logs that are not saved yet. Absent: none. */
  readonly unsaved?: ReadonlySet<number>
}

const NOTHING_KNOWN: StartsNow = { forbidden: false, emptied: new Set() }

/** A partition without a candidate with the reason and the advice that hold now; any other as it is. */
export function withAdvice(
  skipped: SkippedPartition,
  context: Pick<PlanningContext, 'brokers'>,
  starts = NOTHING_KNOWN,
): SkippedPartition {
  const { code, evidence, ranking } = skipped
  if (code !== 'noCandidate' || evidence === null || ranking.some(({ eligible }) => eligible)) return skipped
  const next = nextStepWithoutCandidate(evidence, context, starts)
  const reason = sharedText(`no replica can be elected: ${whyNoCandidate(ranking, context)}. Next: ${next}`)
  return { ...skipped, reason }
}

/**
 * What helps a partition of which no replica can be elected, by why each of them cannot: one clause for each kind, the most
 * hopeful first. One line.
 */
export function nextStepWithoutCandidate(
  { state, replicas }: PartitionEvidence,
  { brokers }: Pick<PlanningContext, 'brokers'>,
  { forbidden, emptied, unsaved } = NOTHING_KNOWN,
): string {
  // The restart that a repaired directory needs is a start, too.
  if (forbidden) return 'do what the ALARM says, and start no broker before'
  const kinds = new Map<Kind | 'emptied', number[]>()
  for (const broker of [...state.replicas].sort((a, b) => a - b)) {
    const replica = replicas.find((one) => one.broker === broker)
    const kind = kindOf(broker, replica?.kind === 'notRead' ? replica.cause : null, state.offlineReplicas, brokers)
    addTo(kinds, emptied.has(broker) ? 'emptied' : kind, broker)
  }
  const clauses = (['fenced', 'down', 'directory', 'late', 'other'] as const).flatMap((kind) => {
    const of = kinds.get(kind)
    return of === undefined ? [] : clause(kind, of, lastLeader(state))
  })
  const toStart = (['fenced', 'down', 'directory'] as const).flatMap((kind) => kinds.get(kind) ?? [])
  const toSave = toStart.filter((broker) => unsaved?.has(broker))
  const steps = `${toSave.length === 0 ? '' : `save the disks of ${brokerList(toSave)} first; then `}${clauses.join(', or ')}`
  const blocked = kinds.get('emptied')
  if (blocked === undefined) return `${steps}. If none of this is possible, its data is lost`
  const warning = `NOT start ${brokerList(blocked)} yet (seen with an EMPTY log): kafka-recovery status says what comes first`
  return clauses.length === 0 ? `do ${warning}` : `${steps}. Do ${warning}`
}

type Kind = 'fenced' | 'down' | 'directory' | 'late' | 'other'

function kindOf(
  broker: number,
  cause: string | null,
  offline: readonly number[],
  brokers: PlanningContext['brokers'],
): Kind {
  const state = brokers.get(broker) ?? 'down'
  if (state === 'down' || state === 'fenced') return state
  if (cause === 'offlineLogDir' || offline.includes(broker)) return 'directory'
  return cause === 'late' ? 'late' : 'other'
}

function clause(kind: Kind, of: readonly number[], last: number | null): string {
  const asStatusSays =
    of.length === 1 ? 'as kafka-recovery status says' : 'in the order that kafka-recovery status gives'
  switch (kind) {
    case 'fenced':
      return `unfence ${brokerList(of)} (no heartbeat reaches the controller) ${asStatusSays}`
    case 'down':
      return `start ${brokerList(of)} with ${of.length === 1 ? 'its old disk' : 'their old disks'}, ${asStatusSays}`
    case 'directory': {
      const led = last !== null && of.includes(last) && of.length > 1 ? ` (${last} led it last)` : ''
      return `repair or remount the failed log directory of ${anyBroker(of)}${led} (kafka-recovery log-dirs names it) and restart that broker`
    }
    case 'late':
      return `read again with a longer --recovery-duration-ms, since ${brokerList(of)} did not answer in time`
    case 'other':
      return `read again once ${anyBroker(of)} can be read`
  }
}

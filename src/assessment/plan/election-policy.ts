import { type Alarm, brokersToStopForAlarms } from '../../incident/detectors/alarm.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { brokerList } from '../../lib/text/wording.js'
import { betterMissingBrokers } from './better-missing.js'
import {
  ACKNOWLEDGED_CODES,
  type AcknowledgedCode,
  type Plan,
  type PlannedPartition,
  type SkippedPartition,
} from './plan.js'

/**
 * What electing a plan wants before anything is sent. One policy for the console and the command line: each shows it in its own way, and neither adds to
 * it. `noCandidate`, `blocked` and `reassigning` are decided where a partition is planned; what forbids every election is in election-refusal.ts.
 */

/** Whether the incident shows that a broker, which cannot be elected, holds nothing to wait for. See missing-replicas.ts. */
export type IsRuledOut = (planned: PlannedPartition, broker: number) => boolean

/** What the policy depends on, beside the plan. */
export interface PolicyGround {
  readonly alarms: readonly Alarm[]
  readonly isRuledOut: IsRuledOut
  /** KIP-1275's tool is made for scripts: it wants no acknowledgement that the KIP does not know. */
  readonly tool: 'kafka-recovery' | 'kafka-unclean-recovery'
}

/** A partition that no acknowledgement admits. */
export interface RefusedPartition {
  readonly planned: PlannedPartition
  readonly alarm: Alarm
  /** One line: why, and what to do first. */
  readonly reason: string
}

/** Partitions that want the same acknowledgement, by topic, then partition. */
export interface WantedAcknowledgement {
  readonly code: AcknowledgedCode
  readonly partitions: readonly PlannedPartition[]
}

/** What electing these wants. A partition that is refused stands in no acknowledgement. */
export interface ElectionTerms {
  readonly refused: readonly RefusedPartition[]
  /** In the order of ACKNOWLEDGED_CODES; a partition may stand in several. */
  readonly wanted: readonly WantedAcknowledgement[]
}

/** Whether this code was acknowledged for this partition: typed, given with --accept, or accepted when it was planned. */
export type IsAccepted = (code: AcknowledgedCode, planned: PlannedPartition) => boolean

/** What electing this plan wants. Pure. */
export function electionTerms({ partitions }: Pick<Plan, 'partitions'>, ground: PolicyGround): ElectionTerms {
  const refused: RefusedPartition[] = []
  const wanted = new Map<AcknowledgedCode, PlannedPartition[]>()
  const refusalOf = alarmRefusals(ground.alarms)
  for (const planned of partitions) {
    const refusal = refusalOf(planned)
    if (refusal !== null) {
      refused.push({ planned, ...refusal })
      continue
    }
    for (const code of acknowledgementsOf(planned, ground)) addTo(wanted, code, planned)
  }
  return {
    refused,
    wanted: ACKNOWLEDGED_CODES.flatMap((code) => {
      const some = wanted.get(code)
      return some === undefined ? [] : { code, partitions: some }
    }),
  }
}

/** What is still wanted once the salvage of a plan was taken, after everything else was acknowledged. It is wanted in scripts, too. */
export function salvageTerms({ partitions }: Pick<Plan, 'partitions'>): ElectionTerms {
  const code = 'salvageIncomplete'
  const incomplete = partitions.filter(({ warnings }) => warnings.some((warning) => warning.code === code))
  return { refused: [], wanted: incomplete.length === 0 ? [] : [{ code, partitions: incomplete }] }
}

/** The acknowledgements that electing this one wants, in their order. */
export function acknowledgementsOf(
  planned: PlannedPartition,
  { isRuledOut, tool }: Pick<PolicyGround, 'isRuledOut' | 'tool'>,
): readonly AcknowledgedCode[] {
  const wants = (code: AcknowledgedCode): boolean => {
    switch (code) {
      case 'empty':
      case 'unread':
      case 'unknownEpoch':
      case 'contested':
        return planned.warnings.some(({ overruled }) => overruled === code)
      case 'betterMissing':
        return tool === 'kafka-recovery' && holdersOfMore(planned, isRuledOut).length > 0
      case 'internalTopic':
      case 'committedLoss':
        return tool === 'kafka-recovery' && planned.warnings.some((warning) => warning.code === code)
      case 'salvageIncomplete':
        // Known only once the salvage was taken: salvageTerms.
        return false
    }
  }
  return ACKNOWLEDGED_CODES.filter(wants)
}

/** Why the operator has to acknowledge this code of this partition, one line. */
export function acknowledgementReason(code: AcknowledgedCode, planned: PlannedPartition): string {
  const warning = planned.warnings.find((one) => one.overruled === code || one.code === code)
  return warning?.text ?? code
}

/** The brokers whose absence `betterMissing` is about. */
export function holdersOfMore(planned: PlannedPartition, isRuledOut: IsRuledOut): number[] {
  return betterMissingBrokers(planned).filter((broker) => !isRuledOut(planned, broker))
}

/** Looks up why an alarm forbids electing a partition; null: none does. */
export function alarmRefusals(
  alarms: readonly Alarm[],
): (planned: PlannedPartition) => Pick<RefusedPartition, 'alarm' | 'reason'> | null {
  // What is empty everywhere wants `empty` accepted: where nothing was ever written that has to be possible.
  const about = alarms
    .filter(({ code }) => code !== 'allLogsEmpty')
    .map((alarm) => ({
      alarm,
      brokers: brokersToStopForAlarms([alarm]),
      names: new Set(alarm.partitions.map(partitionName)),
    }))
    .filter(({ brokers }) => brokers.size > 0)
  if (about.length === 0) return () => null
  return (planned) => {
    const leads = about.find(({ brokers }) => brokers.has(planned.designatedLeader))
    if (leads !== undefined) {
      return {
        alarm: leads.alarm,
        reason: `broker ${planned.designatedLeader} would lead it, and an ALARM is active for that broker: follow the recovery steps first, then plan again`,
      }
    }
    const name = partitionName(planned)
    const named = about.find(({ names }) => names.has(name))
    if (named === undefined) return null
    return {
      alarm: named.alarm,
      reason: `the ALARM about broker ${named.alarm.broker} names this partition: follow the recovery steps first, then plan again`,
    }
  }
}

/** Which of these codes is not accepted yet, and of which partitions. The first is asked for first. */
export function missingAcknowledgements(terms: ElectionTerms, isAccepted: IsAccepted): WantedAcknowledgement[] {
  return terms.wanted.flatMap(({ code, partitions }) => {
    const missing = partitions.filter((planned) => !isAccepted(code, planned))
    return missing.length === 0 ? [] : { code, partitions: missing }
  })
}

/**
 * The plan without what is refused, and without what wants an acknowledgement that is missing: these are skipped with the first code that
 * they lack. The rest is as it was; the same object where nothing is withheld.
 */
export function admittedPlan(plan: Plan, { refused, wanted }: ElectionTerms, isAccepted: IsAccepted): Plan {
  const withheld = new Map<string, SkippedPartition>()
  for (const { planned, reason } of refused) {
    withheld.set(partitionName(planned), withhold(planned, 'alarmedLeader', reason, null))
  }
  for (const { code, partitions } of missingAcknowledgements({ refused, wanted }, isAccepted)) {
    for (const planned of partitions) {
      const name = partitionName(planned)
      if (withheld.has(name)) continue
      const reason = acknowledgementReason(code, planned)
      withheld.set(name, withhold(planned, code, reason, `this was not accepted: to elect it anyway, accept ${code}`))
    }
  }
  if (withheld.size === 0) return plan
  return {
    ...plan,
    partitions: plan.partitions.filter((planned) => !withheld.has(partitionName(planned))),
    skipped: [...plan.skipped, ...withheld.values()],
  }
}

/** Leaves out partitions whose save has met a failure that may pass. No acknowledgement gives up their records. */
export function withoutUnfinishedSaves(plan: Plan, unfinished: ReadonlySet<string>, next: string): Plan {
  const code = 'salvageIncomplete'
  const withheld = plan.partitions.filter((planned) => unfinished.has(partitionName(planned)))
  return {
    ...plan,
    partitions: plan.partitions.filter((planned) => !unfinished.has(partitionName(planned))),
    skipped: [
      ...plan.skipped,
      ...withheld.map((planned) => withhold(planned, code, acknowledgementReason(code, planned), next)),
    ],
  }
}

function withhold(
  { topic, partition, designatedLeader, byHand, kafkaWouldElect, evidence, ranking }: PlannedPartition,
  code: SkippedPartition['code'],
  reason: string,
  next: string | null,
): SkippedPartition {
  return {
    topic,
    partition,
    code,
    reason,
    ...(next === null ? {} : { next }),
    blockedBy: null,
    kafkaWouldElect,
    leader: null,
    ...(byHand ? { chosenByHand: designatedLeader } : {}),
    evidence,
    ranking,
  }
}

/** What has to be typed to acknowledge one code: "accept contested 17". */
export function acceptText(code: AcknowledgedCode, partitions: number): string {
  return `accept ${code} ${partitions}`
}

/** A longer name of a cluster is shown above the question, and not typed. */
const SHORT_NAME = 16

/** The name of a saved cluster, if it is short enough to be typed. */
export function typedName(savedAs: string | null): string | null {
  return savedAs === null || savedAs.length > SHORT_NAME ? null : savedAs
}

/** What has to be typed: "elect 178 partitions", and "on prod" for a cluster that is saved under a short name. */
export function electText(partitions: number, savedAs: string | null, verb = 'elect'): string {
  const name = typedName(savedAs)
  return `${verb} ${partitions} ${partitions === 1 ? 'partition' : 'partitions'}${name === null ? '' : ` on ${name}`}`
}

/** What a confirmation calls the cluster: the name that it is saved under, else its id. `check` prints both. */
export function confirmedName(saved: string | null, clusterId: string): string {
  return saved ?? clusterId
}

/** One line for a text that was not the one asked for. */
export function mismatchText(typed: string, wanted: string): string {
  return `not confirmed: the text was "${typed}", and had to be "${wanted}"; nothing was sent`
}

/** "an ALARM is active for broker 6, and 2 partitions (a-0, ...) would depend on it": for a plan that is refused whole. */
export function refusedText(refused: readonly RefusedPartition[]): string | null {
  const [first] = refused
  if (first === undefined) return null
  const brokers = [...new Set(refused.flatMap(({ alarm }) => alarm.broker ?? []))].sort((a, b) => a - b)
  const many = refused.length === 1
  return `an ALARM is active for ${brokerList(brokers)}, and ${many ? '1 partition' : `${refused.length} partitions`} (${partitionName(first.planned)}${many ? '' : ', ...'}) would depend on it: follow the recovery steps first`
}

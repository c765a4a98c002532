import {
  acceptText,
  acknowledgementReason,
  type ElectionTerms,
  electionTerms,
  holdersOfMore,
  type IsAccepted,
  type LostLogs,
  lostLogs,
  missingAcknowledgements,
} from '../../../../assessment/plan/election-policy.js'
import type { AcknowledgedCode, Plan, PlannedPartition } from '../../../../assessment/plan/plan.js'
import { groupByTopic, INTERNAL_TOPICS, partitionName } from '../../../../kafka/cluster/snapshot.js'
import { internalLossWarning } from '../../../../kafka/cluster/system-topics.js'
import type { Diagnosis } from '../../../../recovery/diagnosis/diagnosis.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { OpenedPlan, PlanScope } from '../../../model/opened-plan.js'

/** Something that is overruled, or reaches further than its own records: it wants a text of its own typed, once for the whole set. */
export interface Acknowledgement {
  readonly code: AcknowledgedCode
  /** What has to be typed: "accept contested 17". */
  readonly text: string
  readonly partitions: readonly PlannedPartition[]
  /** One line each: why. */
  readonly reasons: readonly string[]
}

/** What electing these wants, by what the console has read. `scope`: of the plan that they are in. */
export function termsIn(
  { diagnosis }: Pick<ConsoleData, 'diagnosis'>,
  scope: PlanScope,
  plan: Pick<Plan, 'partitions'>,
): ElectionTerms {
  if (diagnosis === null) return { refused: [], wanted: [] }
  return electionTerms(plan, { alarms: diagnosis.alarms, lost: lostIn(diagnosis, scope), tool: 'kafka-recovery' })
}

/** Logs that were seen empty; and in the plan for a repair, as on the command line, those that the repair takes away. */
function lostIn(diagnosis: Diagnosis | null, { whileDown, partitions }: PlanScope): LostLogs {
  const repaired = whileDown === undefined ? [] : [[whileDown, new Set(partitions.map(partitionName))] as const]
  return lostLogs(diagnosis?.seenEmpty ?? [], new Map(repaired))
}

/** The next that is still missing, for the whole set that it is about; null: all is acknowledged. */
export function missingAcknowledgement(
  { diagnosis }: Pick<ConsoleData, 'diagnosis'>,
  terms: ElectionTerms,
  { acknowledged, scope }: Pick<OpenedPlan, 'acknowledged' | 'scope'>,
): Acknowledgement | null {
  const lost = lostIn(diagnosis, scope)
  // That these brokers are gone was typed when it was planned: it is not asked twice.
  const isKnownGone: IsAccepted = (code, planned) =>
    code === 'betterMissing' && holdersOfMore(planned, lost).every((broker) => scope.gone?.includes(broker) === true)
  const isAccepted: IsAccepted = (code, planned) =>
    acknowledged.get(code)?.has(partitionName(planned)) === true || isKnownGone(code, planned)
  const [missing] = missingAcknowledgements(terms, isAccepted)
  if (missing === undefined) return null
  const { code } = missing
  // What was typed for a part of them does not count for the set that is listed now; that a broker is gone does.
  const wanted = terms.wanted.find((one) => one.code === code)?.partitions ?? missing.partitions
  const partitions = wanted.filter((planned) => !isKnownGone(code, planned))
  const reasons = code === 'internalTopic' ? byTopic(partitions) : partitions.map((one) => reasonOf(code, one))
  return { code, text: acceptText(code, partitions.length), partitions, reasons }
}

/** With this set acknowledged. */
export function withAcknowledged(
  plan: OpenedPlan,
  code: AcknowledgedCode,
  partitions: readonly { readonly topic: string; readonly partition: number }[],
): OpenedPlan {
  const names = new Set([...(plan.acknowledged.get(code) ?? []), ...partitions.map(partitionName)])
  return { ...plan, acknowledged: new Map(plan.acknowledged).set(code, names) }
}

/** "__consumer_offsets: 1 3 4 7" for each topic, then the consequences that the heading does not cover. */
function byTopic(partitions: readonly PlannedPartition[]): string[] {
  const topics = [...groupByTopic(partitions)]
  return [
    ...topics.map(([topic, some]) => `${topic}: ${some.map((one) => one.partition).join(' ')}`),
    ...topics.flatMap(([topic]) => (INTERNAL_TOPICS.has(topic) ? [] : internalLossWarning(topic))),
  ]
}

function reasonOf(code: AcknowledgedCode, planned: PlannedPartition): string {
  return `${partitionName(planned)}: ${acknowledgementReason(code, planned)}`
}

import { ruledOutBy } from '../assessment/missing-replicas.js'
import { holdersOfMore, type IsRuledOut } from '../assessment/plan/election-policy.js'
import type { Plan, PlannedPartition, SkippedPartition } from '../assessment/plan/plan.js'
import type { Planned } from '../assessment/plan-of.js'
import type { Alarm } from '../incident/detectors/alarm.js'
import { anyStartMayLoseRecords } from '../incident/detectors/alarm.js'
import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { distinctOffsets, lossOf } from '../kafka/replication/loss.js'
import type { Clock } from '../lib/clock.js'

/** Pause between looks at the partitions that wait; longer where a look takes long. ms */
const LOOK_EVERY_MS = 2_000
/** Looking takes at most this share of the time. */
const LOOKING_SHARE = 0.2

/** A partition that waits, and the brokers that probably hold more of it. */
export interface HeldPartition {
  readonly planned: PlannedPartition
  readonly brokers: readonly number[]
}

/** What of a plan waits for missing replicas (the acknowledgement `betterMissing`), and the plan without it. */
export function holdForBetter(
  plan: Plan,
  isRuledOut: IsRuledOut,
): { readonly now: Plan; readonly held: readonly HeldPartition[] } {
  const held = plan.partitions.flatMap((planned): HeldPartition[] => {
    const brokers = holdersOfMore(planned, isRuledOut)
    return brokers.length === 0 ? [] : [{ planned, brokers }]
  })
  const waiting = new Set(held.map(({ planned }) => planned))
  return { now: { ...plan, partitions: plan.partitions.filter((planned) => !waiting.has(planned)) }, held }
}

/** A broker that returns, or Kafka by itself, would make a replica leader that lacks records. */
export function isDangerousToWait(alarms: readonly Alarm[]): boolean {
  return anyStartMayLoseRecords(alarms)
}

export const DANGEROUS_TO_WAIT = 'waiting is dangerous while an ALARM is active: follow the recovery steps first'

/** What a look at the cluster found while partitions wait. */
export type Answer =
  /** Some need wait no longer: `plan` has them, with a leader or to be elected. `lacking`: their new leader has less than was read before. */
  | {
      readonly kind: 'answered'
      readonly planned: Planned
      readonly held: readonly HeldPartition[]
      readonly lacking: readonly LackingLeader[]
    }
  /** Some start would have a replica with less elected: no partition may wait, and none may be elected. */
  | { readonly kind: 'danger'; readonly planned: Planned }
  /** `planned`: as it was planned before, with the cluster as it was seen last. Null: the last look failed. */
  | { readonly kind: 'timeOver'; readonly planned: Planned | null }

/** A leader that came by itself, with fewer records than another replica had when this was planned. */
interface LackingLeader extends TopicPartition {
  readonly leader: number
  readonly broker: number
  /** Offsets, at least. */
  readonly lost: number
}

/**
 * Looks at the cluster until a partition has a leader, or what it waits for can be read. A look that fails is repeated: the network of a bad night comes
 * and goes.
 * @param look plans the partitions that wait again, by rank, with the logs of those that have a leader
 * @param timeMs ms
 */
export async function untilBetterAnswers(
  look: () => Promise<Planned>,
  held: readonly HeldPartition[],
  clock: Clock,
  timeMs: number,
): Promise<Answer> {
  const until = clock.monotonicMs() + timeMs
  let pauseMs = LOOK_EVERY_MS
  // It looks at least once: saving may have used up the whole time.
  for (;;) {
    await clock.sleep(Math.max(0, Math.min(until - clock.monotonicMs(), pauseMs)))
    const lookedAt = clock.monotonicMs()
    const planned = await look().catch(() => null)
    pauseMs = Math.max(LOOK_EVERY_MS, (clock.monotonicMs() - lookedAt) / LOOKING_SHARE)
    if (planned !== null) {
      if (isDangerousToWait(planned.assessment.reading.alarms)) return { kind: 'danger', planned }
      const answer = answerOf(held, planned)
      if (answer !== null) return answer
    }
    if (clock.monotonicMs() >= until) return { kind: 'timeOver', planned }
  }
}

/** Null: every partition still waits. */
function answerOf(held: readonly HeldPartition[], planned: Planned): Answer | null {
  const isRuledOut = ruledOutBy(planned.assessment)
  const again = new Map(planned.plan.partitions.map((one) => [partitionName(one), one]))
  const left = new Map(planned.plan.skipped.map((one) => [partitionName(one), one]))
  const partitions: PlannedPartition[] = []
  const skipped: SkippedPartition[] = []
  const lacking: LackingLeader[] = []
  const waiting = held.filter((one) => {
    const name = partitionName(one.planned)
    const led = left.get(name)
    if (led?.code === 'hasLeader') {
      skipped.push(led)
      lacking.push(...lackingLeader(led, one))
      return false
    }
    const now = again.get(name)
    if (now === undefined || holdersOfMore(now, isRuledOut).length > 0 || !isNoWorse(now, one)) return true
    partitions.push(now)
    return false
  })
  if (waiting.length === held.length) return null
  return {
    kind: 'answered',
    planned: { ...planned, plan: { ...planned.plan, partitions, skipped } },
    held: waiting,
    lacking,
  }
}

/** Confirmed was the leader that was planned. Another one only if it is what the partition waited for. */
function isNoWorse({ designatedLeader }: PlannedPartition, { planned, brokers }: HeldPartition): boolean {
  return designatedLeader === planned.designatedLeader || brokers.includes(designatedLeader)
}

/** By the logs that were read when it was planned: a broker that returns with an empty disk may lead at once, and the others follow it. */
function lackingLeader({ evidence, leader }: SkippedPartition, { planned }: HeldPartition): LackingLeader[] {
  const log = evidence?.replicas.find(({ broker }) => broker === leader)
  const before = planned.evidence.replicas.find(({ broker }) => broker === planned.designatedLeader)
  if (leader === null || log?.kind !== 'read' || before?.kind !== 'read') return []
  const { offsets, ranges } = lossOf(log, before)
  const lost = offsets ?? distinctOffsets(ranges)
  const { topic, partition } = planned
  return lost === 0 ? [] : [{ topic, partition, leader, broker: before.broker, lost }]
}

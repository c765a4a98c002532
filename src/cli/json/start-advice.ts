import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  isCountedOn,
  lastLeader,
  type PartitionState,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import {
  effectOfReturn,
  effectOfTouch,
  isHarmful,
  type LeaderEffect,
  passedOver,
  type StopKind,
  stateAfterReturn,
  unwrittenLog,
} from '../../kafka/replication/return-effect.js'
import { SharedParts } from '../../kafka/replication/shared-parts.js'
import { countUp } from '../../lib/groups.js'

/** So many partitions, in which another broker has a part. */
interface WithOther {
  readonly broker: number
  readonly partitions: number
}

/** What starting one missing broker with its old disks may do to the partitions without a leader, and with emptied ones. */
export interface StartAdvice {
  readonly broker: number
  readonly state: Exclude<BrokerState, 'up'>
  /** It may bring these back by itself, and is the one to do it: it led last, or no one who did is missing. */
  readonly bringsBack: readonly TopicPartition[]
  /** Not alone, but once that other broker is up, too. */
  readonly once: readonly WithOther[]
  /** It may lead these before that other one, which led last, is up: with less than that one holds. Elect or start that first. */
  readonly before: readonly WithOther[]
  /** It may lead these with less than that other one holds, which led last and is up: elected first, that keeps what only it has. */
  readonly cuts: readonly WithOther[]
  /** Its start, even with its old disks, may make a leader of one with less than others are known to hold. */
  readonly harms: readonly TopicPartition[]
  /** With emptied disks it may lead these with an empty log and wipe the others: elect these before it starts. */
  readonly emptiedWipes: readonly TopicPartition[]
}

type AdviceContext = Pick<PlanningContext, 'brokers' | 'topicConfigs'>
const STOPS: readonly StopKind[] = ['clean', 'unclean']

/** What the start of one missing broker may do to one partition without a leader. Equal findings about several are one object. */
export interface StartFinding {
  readonly broker: number
  readonly bringsBack: boolean
  /** Once that other broker is up, too; null: no other helps, or none is needed. */
  readonly once: number | null
  /** It may lead it before that other one, which led last, is up. */
  readonly before: number | null
  /** It may cut the log of that one, which led last and is up. */
  readonly cuts: number | null
  readonly harms: boolean
  readonly emptiedWipes: boolean
}

/** One for each missing broker of the assignment; none for a partition that has a leader. Depends on this partition alone. */
export function startFindings(evidence: PartitionEvidence, context: AdviceContext): readonly StartFinding[] {
  if (evidence.state.leader !== null) return []
  const missing = evidence.state.replicas.filter((broker) => !isCountedOn(context.brokers.get(broker)))
  return shared.list(missing.map((broker) => examine(evidence, broker, missing, context)))
}

const shared = new SharedParts<StartFinding>()

/**
 * For each missing broker (down or fenced) that partitions without a leader have, what its return may do; by broker. How
 * it stopped is not known, so "may" means after a clean or after an unclean stop.
 * `notToStart`: brokers with emptied disks. They are left out, and no other broker waits for them.
 */
export function startAdvice(
  evidences: Iterable<PartitionEvidence>,
  context: AdviceContext,
  notToStart: ReadonlySet<number> = new Set(),
): StartAdvice[] {
  const findingsOf = startFindingsOnce(context)
  const found = new Map<number, Findings>()
  for (const evidence of evidences) {
    for (const finding of evidence.state.leader === null ? findingsOf(evidence) : []) {
      const sum = found.get(finding.broker) ?? newFindings()
      found.set(finding.broker, sum)
      addTo(sum, evidence.state, finding)
    }
  }
  return [...found]
    .filter(([broker]) => !notToStart.has(broker))
    .sort(([a], [b]) => a - b)
    .map(([broker, findings]) => ({
      broker,
      state: context.brokers.get(broker) === 'fenced' ? 'fenced' : 'down',
      ...findings,
      once: byBroker(findings.once),
      before: byBroker(findings.before).filter((other) => !notToStart.has(other.broker)),
      cuts: byBroker(findings.cuts),
    }))
}

/**
 * `startFindings`, worked out once for partitions in equal states. Where only a broker that is down can become leader,
 * no log is compared with another, and all that counts of a log is whether it was read and has records.
 */
export function startFindingsOnce(context: AdviceContext): (evidence: PartitionEvidence) => readonly StartFinding[] {
  const decided = new Map<string, readonly StartFinding[]>()
  return (evidence) => {
    const key = logsDecide(evidence.state, context) ? null : stateKey(evidence, context)
    if (key === null) return startFindings(evidence, context)
    const findings = decided.get(key) ?? startFindings(evidence, context)
    decided.set(key, findings)
    return findings
  }
}

/** Whether a broker that answers may become the leader of an offline partition. */
export function logsDecide(state: PartitionState, { brokers, topicConfigs }: AdviceContext): boolean {
  const { isr, elr, lastKnownElr } = state
  const rolesUnknown = isr.length === 0 && (elr === null || lastKnownElr === null)
  if (rolesUnknown || topicConfigs.get(state.topic)?.uncleanLeaderElection === true) return true
  return [isr, elr, lastKnownElr].some((role) => role?.some((broker) => (brokers.get(broker) ?? 'down') !== 'down'))
}

/** Null: some log is empty, or was reported by a broker that is not up. */
function stateKey({ state, replicas }: PartitionEvidence, { brokers }: AdviceContext): string | null {
  let key = `${state.replicas} ${state.isr} ${state.elr} ${state.lastKnownElr} ${state.offlineReplicas}`
  for (const log of replicas) {
    const isPlain = log.kind === 'read' ? !isEmptyLog(log) && brokers.get(log.broker) === 'up' : log.shown === undefined
    if (!isPlain) return null
    key += ` ${log.broker}${log.kind}`
  }
  return key
}

interface Findings {
  readonly bringsBack: TopicPartition[]
  readonly once: Map<number, number>
  readonly before: Map<number, number>
  readonly cuts: Map<number, number>
  readonly harms: TopicPartition[]
  readonly emptiedWipes: TopicPartition[]
}

function newFindings(): Findings {
  return { bringsBack: [], once: new Map(), before: new Map(), cuts: new Map(), harms: [], emptiedWipes: [] }
}

function addTo(sum: Findings, { topic, partition }: TopicPartition, finding: StartFinding): void {
  const { once, before, cuts } = finding
  if (finding.bringsBack) sum.bringsBack.push({ topic, partition })
  if (once !== null) countUp(sum.once, once)
  if (before !== null) countUp(sum.before, before)
  if (cuts !== null) countUp(sum.cuts, cuts)
  if (finding.harms) sum.harms.push({ topic, partition })
  if (finding.emptiedWipes) sum.emptiedWipes.push({ topic, partition })
}

function examine(
  evidence: PartitionEvidence,
  broker: number,
  missing: readonly number[],
  context: AdviceContext,
): StartFinding {
  const effects = STOPS.map((stop) => effectOfReturn(evidence, { broker, stop, disk: 'old' }, context))
  const overrules = effects.some((effect) => overruled(effect, broker, evidence).length > 0)
  const harmful = effects.filter((effect) => isHarmful(effect, evidence))
  const led = effects.find(
    (effect) =>
      effect.kind === 'leads' && overruled(effect, broker, evidence).length === 0 && !harmful.includes(effect),
  )
  const before = led === undefined ? null : betterMissing(led, broker, missing, evidence)
  const helper =
    led !== undefined || overrules || harmful.length > 0
      ? undefined
      : missing.find((other) => other !== broker && leadsTogether(evidence, other, broker, context))
  const emptiedWipes = STOPS.some((stop) => {
    const effect = effectOfReturn(evidence, { broker, stop, disk: 'emptied' }, context)
    return effect.kind === 'leads' && effect.broker === broker && isHarmful(effect, evidence)
  })
  const finding: StartFinding = {
    broker,
    // Passed over by an unclean election, which is to be switched off first (unclean-elections.ts).
    bringsBack: led !== undefined && before === null && !overrules && passedOver(led, evidence).length === 0,
    once: helper ?? null,
    before,
    cuts: led === undefined || before !== null ? null : cutLeader(led, broker, evidence),
    harms: overrules || harmful.some((effect) => !isDoubtful(effect, evidence, context)),
    emptiedWipes,
  }
  return shared.of(Object.values(finding).join(' '), () => finding)
}

/**
 * Unread replicas with a role that lose their records because this start has another broker elected uncleanly: most often the started one itself, which
 * leaves the ELR when it registers (measured on 4.4.0: test/real-brokers/twin/unclean-topics.test.ts).
 */
function overruled(effect: LeaderEffect, broker: number, evidence: PartitionEvidence): number[] {
  return effect.kind === 'leads' && effect.broker !== broker ? passedOver(effect, evidence) : []
}

/** Which missing broker probably holds more than the started one, which would lead without having been compared. Null: none. */
function betterMissing(
  led: LeaderEffect,
  broker: number,
  missing: readonly number[],
  evidence: PartitionEvidence,
): number | null {
  if (led.kind !== 'leads' || led.broker !== broker) return null
  const last = lastLeader(evidence.state)
  const lacksLast = led.holds === 'unknown' && last !== null && last !== broker && missing.includes(last)
  return lacksLast ? last : (passedOver(led, evidence).find((id) => missing.includes(id)) ?? null)
}

/** Perhaps nothing was ever written there, and nothing happens before this start: a note says what to look at first (doubtful-touches.ts). */
function isDoubtful(effect: LeaderEffect, evidence: PartitionEvidence, context: AdviceContext): boolean {
  return unwrittenLog(effect, evidence) !== null && effectOfTouch(evidence, context).kind === 'staysOffline'
}

/** The last leader, where it is up and was read with records, and the started one would lead by its role: what was not acknowledged by all is cut. */
function cutLeader(led: LeaderEffect, broker: number, { state, replicas }: PartitionEvidence): number | null {
  const last = lastLeader(state)
  if (led.kind !== 'leads' || led.broker !== broker || led.holds !== 'unknown' || last === broker) return null
  return replicas.some((log) => log.broker === last && log.kind === 'read' && !isEmptyLog(log)) ? last : null
}

/** The second one's return brings a leader with the first one up, where neither does alone. */
function leadsTogether(evidence: PartitionEvidence, first: number, second: number, context: AdviceContext): boolean {
  return STOPS.some((stop) => {
    if (effectOfReturn(evidence, { broker: first, stop, disk: 'old' }, context).kind !== 'staysOffline') return false
    const state = stateAfterReturn(evidence.state, { broker: first, stop })
    const brokers = new Map([...context.brokers, [first, 'up' as const]])
    return STOPS.some((secondStop) => {
      const effect: LeaderEffect = effectOfReturn(
        { ...evidence, state },
        { broker: second, stop: secondStop, disk: 'old' },
        { ...context, brokers },
      )
      return effect.kind === 'leads' && !isHarmful(effect, evidence) && passedOver(effect, evidence).length === 0
    })
  })
}

function byBroker(counts: ReadonlyMap<number, number>): WithOther[] {
  return [...counts].sort(([a], [b]) => a - b).map(([broker, partitions]) => ({ broker, partitions }))
}

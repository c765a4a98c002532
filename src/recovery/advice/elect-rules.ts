import { hasRole, partitionName } from '../../cluster/snapshot.js'
import { isInternal } from '../../cluster/system-topics.js'
import { acknowledgementsOf } from '../confirm/election-policy.js'
import { ACCEPTABLE_CODES, type PlannedPartition, type SkippedPartition } from '../planning/plan.js'
import { isPlanned, type LeaderChoice, planPartition } from '../planning/plan-partition.js'
import type { PlanningContext } from '../planning/planning-context.js'
import { copyOffers } from './copy-offers.js'
import { findingsOf } from './findings.js'
import { lacks } from './findings-offline.js'
import { type Draft, STEP_CODES, type StepCode } from './step.js'
import type { Case, Copy, World } from './world.js'

const ALL_ACCEPTED = new Set(ACCEPTABLE_CODES)

/** Plans with every doubt overruled: the step names the codes, and the operator acknowledges them before it runs. */
export function stepPlanning(planning: PlanningContext): PlanningContext {
  return { ...planning, accepted: ALL_ACCEPTED }
}

export function leaderChoice(designatedLeader: number): LeaderChoice {
  return { designatedLeader, by: 'hand', accepted: ALL_ACCEPTED }
}

const plans = new WeakMap<Case, PlannedPartition | SkippedPartition | null>()

/** Null: the state is a forecast, so there are no logs to plan with. */
function planOf({ view }: World, partition: Case): PlannedPartition | SkippedPartition | null {
  const known = plans.get(partition)
  if (known !== undefined) return known
  const { candidate } = findingsOf(partition)
  const choice = candidate === null ? undefined : leaderChoice(candidate.broker)
  const plan =
    partition.evidence === null ? null : planPartition(partition.evidence, stepPlanning(view.planning), choice)
  plans.set(partition, plan)
  return plan
}

function codesOf(world: World, partition: Case): StepCode[] {
  const { state, copies } = partition
  const plan = planOf(world, partition)
  const { candidate } = findingsOf(partition)
  const codes: StepCode[] = []
  if (plan !== null && isPlanned(plan)) {
    codes.push(...acknowledgementsOf(plan, { lost: new Map(), tool: 'kafka-recovery' }))
    if (plan.loss.all === true) codes.push('empty')
  } else if (isInternal(state.topic, world.view.planning.internalTopics)) codes.push('internalTopic')
  if (copies.some(({ access }) => access === 'silent')) codes.push('unread')
  // A role promises more only of a log that still exists, and was not compared.
  const mayHoldMore = (copy: Copy): boolean =>
    copy.fate === 'readable'
      ? !copy.isExact || candidate?.log == null || lacks(candidate.log, { ...copy, log: copy.held })
      : copy.log === null || findingsOf(partition).awaited.includes(copy)
  const isBetterMissing = copies.some(
    (copy) => copy.access === 'away' && hasRole(copy.broker, state) && mayHoldMore(copy),
  )
  const others = codes.filter((code) => code !== 'betterMissing')
  return isBetterMissing && candidate !== null ? [...others, 'betterMissing'] : others
}

export function isElectable(world: World, partition: Case): boolean {
  if (partition.state.leader !== null || findingsOf(partition).candidate === null) return false
  const plan = planOf(world, partition)
  return plan === null || isPlanned(plan)
}

/** Those that need no acknowledgement come first, so that an unattended run brings them back. Null: there are none. */
export function electDraft(world: World, cases: readonly Case[]): Draft | null {
  const all = cases.map((partition) => ({ partition, codes: codesOf(world, partition) }))
  const plain = all.filter(({ codes }) => codes.length === 0)
  const chosen = plain.length > 0 ? plain : all
  if (chosen.length === 0) return null
  const leaders = chosen.map(({ partition }) => {
    const { candidate } = findingsOf(partition)
    const isKnown = partition.copies.every(({ access, log }) => access !== 'live' || log !== null)
    const { topic, partition: index } = partition.state
    return { topic, partition: index, leader: isKnown ? (candidate?.broker ?? null) : null }
  })
  const wanted = new Set(chosen.flatMap(({ codes }) => codes))
  return {
    action: { kind: 'elect', leaders },
    partitions: leaders,
    accept: STEP_CODES.filter((code) => wanted.has(code)),
  }
}

/** Whether nothing that a partition held will come back: only new, empty replicas can serve it. */
export function isAbandoned({ view }: World, { state, copies }: Case): boolean {
  if (state.leader !== null) return false
  // The new replicas of a run that was killed halfway are empty, and its reassignment is pending.
  const isHalfDone = view.moveTargets.has(partitionName(state)) && copies.some(({ returns }) => !returns)
  return copies.every(
    ({ returns, access, log }) => !returns || (isHalfDone && access === 'live' && log?.logEndOffset === 0),
  )
}

/** Elects where no replica that will return may hold more. */
export function electDecided(world: World): Draft | null {
  const offered = new Set(copyOffers(world).map(({ partition }) => partition))
  const decided = world.cases.filter(
    (partition) =>
      partition.state.leader === null &&
      !offered.has(partition) &&
      findingsOf(partition).awaited.length === 0 &&
      !isAbandoned(world, partition) &&
      isElectable(world, partition),
  )
  return electDraft(world, decided)
}

/** What is still offline after every other rule: the reason is the planner's. */
export function chooseLeader(world: World): Draft | null {
  const left = world.cases.filter(({ state }) => state.leader === null)
  const [first] = left
  if (first === undefined) return null
  const plan = planOf(world, first)
  const isAnyLeft = [...world.hosts.values()].some(({ state, disks }) => state !== 'down' || disks.returns)
  const reason = plan === null || isPlanned(plan) ? 'no running broker can serve it' : plan.reason
  const problem = isAnyLeft ? reason : 'no broker will return, so start a new one, with a new id and empty disks'
  return { action: { kind: 'chooseLeader', problem }, partitions: left.map(({ state }) => state) }
}

import { hasRole, partitionName } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { ACCEPTABLE_CODES } from '../../kafka/replication/planning-context.js'
import { rankReplicas } from '../../kafka/replication/rank.js'
import { acknowledgementsOf } from '../plan/election-policy.js'
import type { DecidedPartition } from '../plan/plan.js'
import { isPlanned } from '../plan/plan.js'
import { type LeaderChoice, planPartition } from '../plan/plan-partition.js'
import { lacks, truncatedUnder } from './findings-offline.js'
import { candidateOf } from './outlook.js'
import { pathOf } from './path.js'
import { saveBefore } from './save-rules.js'
import { type Draft, STEP_CODES, type StepCode } from './step.js'
import type { Partition, Replica, World } from './world.js'

const ALL_ACCEPTED = new Set(ACCEPTABLE_CODES)

/** Plans with every doubt overruled: the step names the codes, and the operator acknowledges them before it runs. */
export function stepPlanning(planning: PlanningContext): PlanningContext {
  return { ...planning, accepted: ALL_ACCEPTED }
}

export function leaderChoice(designatedLeader: number): LeaderChoice {
  return { designatedLeader, by: 'hand', accepted: ALL_ACCEPTED }
}

/** The election of `leader`; null: of the replica that ranks first. Null: the state is a forecast, which has no logs. */
export function planOf(
  { view }: World,
  { evidence, choice }: Partition,
  leader: number | null,
): DecidedPartition | null {
  if (evidence === null) return null
  const planning = stepPlanning(view.planning)
  const isByRank =
    leader === null || (choice?.kind !== 'leader' && rankReplicas(evidence, planning).eligible[0]?.broker === leader)
  return planPartition(evidence, planning, isByRank ? undefined : leaderChoice(leader))
}

const plans = new WeakMap<Partition, DecidedPartition | null>()

function candidatePlan(world: World, partition: Partition): DecidedPartition | null {
  const plan = plans.get(partition) ?? planOf(world, partition, candidateOf(world, partition)?.broker ?? null)
  plans.set(partition, plan)
  return plan
}

export function codesOf(world: World, partition: Partition): StepCode[] {
  const { state, copies } = partition
  const plan = candidatePlan(world, partition)
  const candidate = candidateOf(world, partition)
  const codes: StepCode[] = []
  if (plan !== null && isPlanned(plan)) {
    codes.push(...acknowledgementsOf(plan, { lost: new Map(), tool: 'kafka-recovery' }))
    if (plan.loss.all === true) codes.push('empty')
  } else if (partition.isInternal) codes.push('internalTopic')
  if (copies.some(({ access }) => access === 'silent')) codes.push('unread')
  // A role promises more only of a log that still exists, and was not compared.
  const mayHoldMore = (copy: Replica): boolean =>
    copy.fate === 'readable'
      ? !copy.isExact || candidate?.log == null || lacks(candidate.log, { ...copy, log: copy.held })
      : copy.log === null || copy.mayHaveGrown || candidate?.log == null || lacks(candidate.log, copy)
  const isBetterMissing = copies.some(
    (copy) => copy.access === 'away' && hasRole(copy.broker, state) && mayHoldMore(copy),
  )
  const others = codes.filter((code) => code !== 'betterMissing')
  return isBetterMissing && candidate !== null ? [...others, 'betterMissing'] : others
}

function isElectable(world: World, partition: Partition): boolean {
  if (candidateOf(world, partition) === null || partition.choice?.kind === 'takenOut') return false
  const plan = candidatePlan(world, partition)
  return plan === null || isPlanned(plan)
}

/** Those that need no acknowledgement come first, so that an unattended run brings them back. */
function electDraft(world: World, decided: readonly Partition[]): Draft {
  const all = decided.map((partition) => ({ partition, codes: codesOf(world, partition) }))
  const plain = all.filter(({ codes }) => codes.length === 0)
  const chosen = plain.length > 0 ? plain : all
  const leaders = chosen.map(({ partition }) => {
    const candidate = candidateOf(world, partition)
    const isKnown = partition.copies.every(({ access, log }) => access !== 'live' || log !== null)
    const { topic, partition: index } = partition.state
    return {
      topic,
      partition: index,
      leader: isKnown || partition.choice?.kind === 'leader' ? (candidate?.broker ?? null) : null,
    }
  })
  const wanted = new Set(chosen.flatMap(({ codes }) => codes))
  const cases = chosen.map(({ partition }) => partition)
  const choices = cases.flatMap(({ state: { topic, partition }, choice }, index) => {
    if (choice === null || choice.kind === 'takenOut') return []
    const isFollowed = choice.kind === 'leader' && leaders[index]?.leader === choice.broker
    const change = choice.kind === 'outdated' ? choice.change : isFollowed ? null : 'it cannot be elected by then'
    return [{ topic, partition, broker: choice.broker, change }]
  })
  return {
    action: {
      kind: 'elect',
      leaders,
      ...(choices.length === 0 ? {} : { choices }),
      ...(world.choicesProblem === null ? {} : { choicesProblem: world.choicesProblem }),
      ...(world.isForecast ? {} : { alternative: pathOf(world).waiting(cases) }),
    },
    partitions: leaders,
    accept: STEP_CODES.filter((code) => wanted.has(code)),
  }
}

/** Whether nothing that a partition held will come back: only new, empty replicas can serve it. */
export function isAbandoned({ view }: World, { state, copies }: Partition): boolean {
  if (state.leader !== null) return false
  // The new replicas of a run that was killed halfway are empty, and its reassignment is pending.
  const isHalfDone = view.moveTargets.has(partitionName(state)) && copies.some(({ returns }) => !returns)
  return copies.every(
    ({ returns, access, log }) => !returns || (isHalfDone && access === 'live' && log?.logEndOffset === 0),
  )
}

/** Elects where waiting for a broker gains nothing, once all that the elections truncate is saved. */
export function electDecided(world: World): Draft | null {
  const path = pathOf(world)
  const decided = new Set(
    path.partitions.filter(
      (partition) => path.electsNow(partition) && !isAbandoned(world, partition) && isElectable(world, partition),
    ),
  )
  if (decided.size === 0) return null
  const unsaved = saveBefore(world, (partition) => {
    const leader = decided.has(partition) ? candidateOf(world, partition) : null
    return leader === null ? [] : truncatedUnder(partition, [leader.broker], null)
  })
  return unsaved ?? electDraft(world, [...decided])
}

/** What is still offline after every other rule: the reason is the planner's. */
export function chooseLeader(world: World): Draft | null {
  const left = world.cases.filter(({ state }) => state.leader === null)
  const [first] = left
  if (first === undefined) return null
  const plan = candidatePlan(world, first)
  const isAnyLeft = [...world.hosts.values()].some(({ state, disks }) => state !== 'down' || disks.returns)
  const reason = plan === null || isPlanned(plan) ? 'no running broker can serve it' : plan.reason
  const problem =
    first.choice?.kind === 'takenOut'
      ? `${partitionName(first.state)} was taken out of the election by hand: press = on it in the console, or use elect`
      : isAnyLeft
        ? reason
        : 'no broker will return, so start a new one, with a new id and empty disks'
  return { action: { kind: 'chooseLeader', problem }, partitions: left.map(({ state }) => state) }
}

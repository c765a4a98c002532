import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { hasRole, type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { neededInSync } from '../../kafka/replication/in-sync.js'
import { ACCEPTABLE_CODES, type PlanningContext } from '../../kafka/replication/planning-context.js'
import { rankReplicas } from '../../kafka/replication/rank.js'
import { countUp } from '../../lib/groups.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { acknowledgementsOf } from '../plan/election-policy.js'
import { type DecidedPartition, isPlanned } from '../plan/plan.js'
import { type LeaderChoice, planPartition } from '../plan/plan-partition.js'
import { indexOf, truncatedUnder } from './findings.js'
import { candidateOf } from './outlook.js'
import { lacks, mayHold, type Partition, type Replica, seemsUnwritten } from './partition.js'
import { pathOf } from './path.js'
import { saveBefore } from './save-rules.js'
import { type Move, type ProposedStep, STEP_CODES, type StepCode } from './step.js'
import type { World } from './world.js'

const ALL_ACCEPTED = new Set(ACCEPTABLE_CODES)

/** Plans with every doubt overruled: the step names the codes, and the operator acknowledges them before it runs. */
export function stepPlanning(planning: PlanningContext): PlanningContext {
  return { ...planning, accepted: ALL_ACCEPTED }
}

function leaderChoice(designatedLeader: number): LeaderChoice {
  return { designatedLeader, by: 'hand', accepted: ALL_ACCEPTED }
}

/** The election of `leader`; null: of the replica that ranks first. Null: the state is a forecast, which has no logs. */
export function plannedElection(
  { reading }: World,
  { evidence, choice }: Partition,
  leader: number | null,
): DecidedPartition | null {
  if (evidence === null) return null
  const planning = stepPlanning(reading.planning)
  const isChosen = choice?.kind === 'leader'
  return planPartition(
    evidence,
    planning,
    leader === null ? undefined : overruling(evidence, planning, leader, isChosen),
  )
}

/** A step's leader counts as chosen by hand if the operator named it, or if the rank does not put it first. */
export function overruling(
  evidence: PartitionEvidence,
  planning: PlanningContext,
  leader: number,
  isChosen: boolean,
): LeaderChoice | undefined {
  return isChosen || rankReplicas(evidence, planning).eligible[0]?.broker !== leader ? leaderChoice(leader) : undefined
}

/** By the replicas, which a forecast save leaves as they are. */
const candidateCodes = new WeakMap<Partition['replicas'], readonly StepCode[] | null>()

/** What the election of the partition's candidate needs acknowledged. Null: it cannot be elected. */
function codesOfCandidate(world: World, partition: Partition): readonly StepCode[] | null {
  const known = candidateCodes.get(partition.replicas)
  if (known !== undefined) return known
  const codes = partition.choice?.kind === 'takenOut' ? null : codesOf(world, partition, candidateOf(world, partition))
  candidateCodes.set(partition.replicas, codes)
  return codes
}

/** What the election of this replica needs acknowledged. Null: it cannot be elected. */
export function codesOf(world: World, partition: Partition, leader: Replica | null): readonly StepCode[] | null {
  if (leader === null) return null
  const { state, replicas } = partition
  const plan = plannedElection(world, partition, leader.broker)
  if (plan !== null && !isPlanned(plan)) return null
  const codes = new Set<StepCode>(plan && acknowledgementsOf(plan, { lost: new Map(), tool: 'kafka-recovery' }))
  if (plan === null ? leader.log?.logEndOffset === 0 : plan.loss.all === true) codes.add('empty')
  // An empty log that was in sync once lacks only the newest records, like any stale one. A new replica may lack all.
  const isHarmless = !replicas.some((one) => mayHold(one) || isUnreadDisk(one))
  if (isHarmless && seemsUnwritten(partition) && !world.reading.moveTargets.has(partitionName(state)))
    codes.delete('empty')
  if (plan === null && partition.isInternal) codes.add('internalTopic')
  if (replicas.some(({ access }) => access === 'silent')) codes.add('unread')
  // The plan goes by the roles. A role promises more only of a log that still exists, and was not compared.
  const mayHoldMore = (replica: Replica): boolean =>
    replica.fate === 'readable'
      ? !replica.isExact || leader.log === null || lacks(leader.log, { ...replica, log: replica.held })
      : replica.log === null || replica.mayHaveGrown || leader.log === null || lacks(leader.log, replica)
  const isBetterMissing = replicas.some(
    (replica) => replica.access === 'away' && hasRole(replica.broker, state) && mayHoldMore(replica),
  )
  return orNone(STEP_CODES.filter((code) => (code === 'betterMissing' ? isBetterMissing : codes.has(code))))
}

function isUnreadDisk({ fate, isExact }: Replica): boolean {
  return fate === 'readable' && !isExact
}

/** Those that need no acknowledgement come first, so that an unattended run brings them back. */
function electDraft(world: World, decided: readonly Partition[]): ProposedStep {
  const all = decided.map((partition) => ({ partition, codes: codesOfCandidate(world, partition) ?? NONE }))
  const plain = all.filter(({ codes }) => codes.length === 0)
  const chosen = plain.length > 0 ? plain : all
  const leaders = chosen.map(({ partition }) => {
    const candidate = candidateOf(world, partition)
    const isKnown = partition.replicas.every(({ access, log }) => access !== 'live' || log !== null)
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
      missing: missingOf(cases),
      ...(choices.length === 0 ? {} : { choices }),
      ...(world.choicesProblem === null ? {} : { choicesProblem: world.choicesProblem }),
      ...(world.isForecast ? {} : { alternative: pathOf(world).waiting(cases) }),
    },
    partitions: leaders,
    accept: STEP_CODES.filter((code) => wanted.has(code)),
  }
}

function missingOf(cases: readonly Partition[]): Record<'gone' | 'emptied' | 'returning', number[]> {
  const missing = { gone: new Set<number>(), emptied: new Set<number>(), returning: new Set<number>() }
  for (const { replicas } of cases) {
    for (const replica of replicas) {
      const fate = !replica.returns ? 'gone' : !mayHold(replica) && replica.isRefilled ? 'emptied' : 'returning'
      if (replica.access === 'away') missing[fate].add(replica.broker)
    }
  }
  const sorted = (brokers: ReadonlySet<number>): number[] => [...brokers].sort((a, b) => a - b)
  return { gone: sorted(missing.gone), emptied: sorted(missing.emptied), returning: sorted(missing.returning) }
}

/** Whether nothing that a partition held will come back: only new, empty replicas can serve it. */
function isAbandoned({ reading }: World, { state, replicas }: Partition): boolean {
  if (state.leader !== null) return false
  // The new replicas of a run that was killed halfway are empty, and its reassignment is pending.
  const isHalfDone = reading.moveTargets.has(partitionName(state)) && replicas.some(({ returns }) => !returns)
  return replicas.every(
    ({ returns, access, log }) => !returns || (isHalfDone && access === 'live' && log?.logEndOffset === 0),
  )
}

/** Elects where waiting for a broker gains nothing, once all that the elections truncate is saved. */
export function electDecided(world: World): ProposedStep | null {
  const path = pathOf(world)
  const decided = new Set(
    path.partitions.filter(
      (partition) =>
        path.electsNow(partition) && !isAbandoned(world, partition) && codesOfCandidate(world, partition) !== null,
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
export function chooseLeader(world: World): ProposedStep | null {
  const left = indexOf(world).offline
  const [first] = left
  if (first === undefined) return null
  const plan = plannedElection(world, first, candidateOf(world, first)?.broker ?? null)
  const isAnyLeft = [...world.hosts.values()].some(({ state, disks }) => state !== 'down' || disks.returns)
  const reason = plan === null || isPlanned(plan) ? 'no running broker can serve it' : plan.reason
  const problem =
    first.choice?.kind === 'takenOut'
      ? `you took ${partitionName(first.state)} out of the election: press = on it in the console, or use elect`
      : isAnyLeft
        ? reason
        : 'no broker will return, so start a new one, with a new id and empty disks'
  return { action: { kind: 'chooseLeader', problem }, partitions: left.map(({ state }) => state) }
}

/** Brings partitions back empty whose replicas are all on brokers that will not return. */
export function recreate(world: World): ProposedStep | null {
  const states = indexOf(world)
    .offline.filter((partition) => isAbandoned(world, partition) && partition.choice?.kind !== 'takenOut')
    .map(({ state }) => state)
  const moves = movesOf(world, states)
  return moves.length === 0
    ? null
    : { action: { kind: 'recreate', moves }, partitions: moves, accept: ['recreateEmpty'] }
}

/** Replaces the replicas on brokers that will not return, where the others cannot make up min ISR. */
export function reassign(world: World): ProposedStep | null {
  const { snapshot, moveTargets } = world.reading
  if ([...world.hosts.values()].every(({ disks }) => disks.returns)) return null
  const offline = new Set(indexOf(world).offline.map(({ state }) => partitionName(state)))
  const isStuck = (state: PartitionState): boolean => {
    if (state.replicas.every((id) => returns(world, id)) || offline.has(partitionName(state))) return false
    const target = moveTargets.get(partitionName(state)) ?? state.replicas
    const staying = target.filter((id) => returns(world, id)).length
    const needed = neededInSync({ topic: state.topic, replicas: target }, snapshot.topicConfigs) ?? 1
    // The forecast has given the others their new replicas already.
    return staying < needed && (state.leader !== null || staying > 0)
  }
  const moves = movesOf(world, snapshot.partitions.filter(isStuck))
  if (moves.length === 0) return null
  const isFewer = moves.some((move) => move.to.length < (moveTargets.get(partitionName(move)) ?? move.from).length)
  return { action: { kind: 'reassign', moves }, partitions: moves, accept: isFewer ? ['fewerReplicas'] : [] }
}

function returns({ hosts }: World, broker: number): boolean {
  const host = hosts.get(broker)
  return host !== undefined && (host.state === 'up' || host.disks.returns)
}

/** New replicas go to another rack where there is one, then to the broker with the fewest replicas. */
function movesOf(world: World, states: readonly PartitionState[]): Move[] {
  if (states.length === 0) return []
  const { snapshot, moveTargets } = world.reading
  const racks = new Map(snapshot.brokers.map(({ id, rack }) => [id, rack]))
  const running = [...world.hosts.values()].filter(({ state }) => state === 'up').map(({ id }) => id)
  const load = new Map<number, number>()
  for (const { replicas } of snapshot.partitions) for (const id of replicas) countUp(load, id)
  return states.flatMap((state): Move[] => {
    const { topic, topicId, partition, replicas: from, leader } = state
    const target = moveTargets.get(partitionName(state)) ?? from
    // A leader that a pending move would remove may hold the only copy.
    const to = [...new Set([...target, ...(typeof leader === 'number' ? [leader] : [])])].filter((id) =>
      returns(world, id),
    )
    while (to.length < target.length) {
      const sharesRack = (id: number): number =>
        to.filter((other) => racks.get(id) != null && racks.get(other) === racks.get(id)).length
      const [next] = running
        .filter((id) => !to.includes(id))
        .sort((a, b) => sharesRack(a) - sharesRack(b) || (load.get(a) ?? 0) - (load.get(b) ?? 0) || a - b)
      if (next === undefined) break
      to.push(next)
      countUp(load, next)
    }
    return to.length === 0 ? [] : [{ topic, topicId, partition, from, to }]
  })
}

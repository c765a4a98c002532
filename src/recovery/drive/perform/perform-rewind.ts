import { record } from '../../../incident/incident-stores.js'
import type { GroupMove, GroupsReading } from '../../../incident/state/group-events.js'
import { type PartitionAnswer, RequestFailedError } from '../../../kafka/cluster/cluster.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { type ClusterSnapshot, partitionName, sameTopic } from '../../../kafka/cluster/snapshot.js'
import { configuredStallMs } from '../../../kafka/config/hold-time.js'
import { durationText, shareText } from '../../../lib/text/wording.js'
import { readGroups } from '../../read/read-groups.js'
import type { StepOutcome } from '../ports/operator.js'
import type { ConfirmedStepPorts, StepJob } from '../ports/performing.js'

/** A little more than the default session timeout of a consumer. */
const SESSION_MS = 50_000
const POLL_MS = 1_000

const HAS_MEMBERS = 'it has members. Stop all of its consumers, and wait until their sessions have timed out'

/**
 * Moves the committed offsets of consumer groups back, exactly as the preview showed, so that they skip no records
 * after a truncation. Each group is read again first, and its old offsets are stored before the commit. The coordinator
 * itself refuses the commit if a member has joined in between.
 */
export async function performRewind(
  { assessment, step, action }: StepJob<'rewind'>,
  ports: ConfirmedStepPorts,
): Promise<StepOutcome> {
  const { snapshot } = assessment.reading
  const keyOf = (move: GroupMove): string => `${partitionName(move)} ${move.from.group}`
  const due = new Set(action.moves.map(keyOf))
  const shown = ports.shown?.kind === 'rewind' ? ports.shown : action
  const groups = Map.groupBy(
    shown.moves.filter((move) => due.has(keyOf(move))),
    ({ from }) => from.group,
  )
  const states = step.partitions.flatMap((partition) => findPartition(snapshot.partitions, partition) ?? [])
  const now = await onceSessionsEnd([...groups.values()].flat(), () => readGroups(ports.cluster, states), ports)
  const notes: string[] = []
  for (const [group, moves] of groups) {
    const checked = moves.map((move) => rechecked(move, now, snapshot))
    const problem = ports.stop.aborted
      ? 'the run was interrupted'
      : (checked.find((move) => typeof move === 'string') ??
        (await send(
          group,
          checked.filter((move) => typeof move !== 'string'),
          snapshot.clusterId,
          ports,
        )))
    if (problem !== null) notes.push(`The move of group ${group} has failed: ${problem}.`)
  }
  const text = `Moved ${shareText(groups.size - notes.length, groups.size, 'consumer group')} back.`
  return { isDone: notes.length === 0, text, notes }
}

/**
 * Reads the groups, and first waits for any group that has members but has not committed since the preview. A killed
 * consumer stays a member until its session times out.
 */
async function onceSessionsEnd(
  moves: readonly GroupMove[],
  read: () => Promise<GroupsReading>,
  { clock, stop, onEvent }: ConfirmedStepPorts,
): Promise<GroupsReading> {
  const limitMs = Math.min(SESSION_MS, configuredStallMs())
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const now = await read()
    const idle = moves.find((move) =>
      now.partitions
        .get(move)
        ?.commits.some(
          ({ group, offset, isActive }) => isActive && group === move.from.group && offset === move.from.offset,
        ),
    )
    if (idle === undefined || waitedMs >= limitMs || stop.aborted) return now
    const text = `Group ${idle.from.group} still has members. Waiting up to ${durationText(limitMs)} for their sessions to end.`
    if (waitedMs === 0) onEvent({ type: 'note', text })
    await clock.sleep(POLL_MS)
  }
}

/** The move with the commit that it replaces, or the reason why it must not be sent. */
function rechecked(move: GroupMove, now: GroupsReading, snapshot: ClusterSnapshot): GroupMove | string {
  const name = partitionName(move)
  const read = now.partitions.get(move)
  const from = read?.commits.find(({ group }) => group === move.from.group)
  if (read === undefined || from === undefined)
    return [`its offset in ${name} could not be read`, ...now.notRead].join('; ')
  if (from.isActive) return HAS_MEMBERS
  if (from.offset !== move.from.offset)
    return `its offset in ${name} has changed since the preview. Stop every consumer that commits with this group.id`
  const { state, log } = read
  if (log === null) return `the leader of ${name} did not report its log`
  const isSameTopic = sameTopic(state, findPartition(snapshot.partitions, move)?.topicId ?? null)
  const isInLog = log.logStartOffset <= move.to && move.to <= log.logEndOffset
  return isSameTopic && isInLog ? { ...move, from } : `the log of ${name} has changed since the preview`
}

/** Journals and commits the moves of one group. Returns why that has failed, or null. */
async function send(
  group: string,
  moves: readonly GroupMove[],
  clusterId: string,
  ports: ConfirmedStepPorts,
): Promise<string | null> {
  const { cluster, clock, requestTimeoutMs } = ports
  await record(ports, clusterId, { type: 'groupMoves', moves, isDone: false, at: clock.now() })
  const offsets = moves.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
  try {
    const answers = await cluster.commitOffsets(group, offsets, requestTimeoutMs)
    const accepted = new Set(answers.filter(({ code }) => code === 0).map(partitionName))
    const done = moves.filter((move) => accepted.has(partitionName(move)))
    await record(ports, clusterId, { type: 'groupMoves', moves: done, isDone: true, at: clock.now() })
    return done.length === moves.length ? null : refusalText(answers.find(({ code }) => code !== 0))
  } catch (error) {
    if (!(error instanceof RequestFailedError)) throw error
    return error.sent ? `${error.message}. The next reading shows whether it was applied` : error.message
  }
}

function refusalText(answer: PartitionAnswer | undefined): string {
  switch (answer?.name) {
    case 'GROUP_AUTHORIZATION_FAILED':
      return 'it needs the permission Read on the group'
    case 'TOPIC_AUTHORIZATION_FAILED':
      return `it needs the permission Read on topic ${answer.topic}`
    case 'UNKNOWN_MEMBER_ID':
    case 'ILLEGAL_GENERATION':
    case 'REBALANCE_IN_PROGRESS':
      return HAS_MEMBERS
    default:
      return `the coordinator answered ${answer?.name ?? 'only for some partitions'}`
  }
}

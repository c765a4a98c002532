import { type Assessment, assessing, hasBroker } from '../../assessment/assessment.js'
import { isOffered } from '../../assessment/closing/closing-steps.js'
import type { Step } from '../../assessment/steps/step.js'
import { observeGroups, partitionsToFollow } from '../../incident/consumers/observe-groups.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { rangesShownOnlyByCommits } from '../../incident/losses/unknown-losses.js'
import { isRecent } from '../../incident/outcome/lifecycle.js'
import type { GroupsReading } from '../../incident/state/group-events.js'
import type { Progress } from '../../incident/state/record.js'
import { OFFSETS_TOPIC } from '../../kafka/cluster/consumers.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { answeredWithin } from '../../lib/deadline.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { type GroupsCluster, readGroups } from './read-groups.js'

/** The pause between two readings in the background, unless a leader changes. */
const REST_MS = 10_000
/** How long a dry run that is to be approved waits for a reading in progress. */
const DRY_RUN_WAIT_MS = 500
/** How long an election waits for the commits, which may prove a loss that the operator has to accept. */
const ELECTION_WAIT_MS = 2_000
/** The kinds of step that bring no leader. */
const CLOSING_STEPS: readonly Step['kind'][] = ['produce', 'restoreUnclean']

/**
 * How groups are read while partitions wait for a leader.
 * - briefly: the assessment waits a moment, since a short command would end before a background reading.
 * - background: it waits that moment only if the next step is an election.
 * - awaited: it waits for the whole reading.
 */
type InOutage = 'briefly' | 'background' | 'awaited'

/**
 * Keeps the consumer groups in the incident state up to date. While a step can still bring a leader, a slow coordinator
 * holds up no assessment for long: one begins a reading, and a later one records it.
 */
export class GroupFollower {
  #underWay: Promise<unknown> | null = null
  #arrived: GroupsReading[] = []
  #hasWaited = false
  #last: { readonly leaders: string; readonly atMs: number } | null = null

  constructor(private readonly inOutage: InOutage = 'briefly') {}

  /** Returns the assessment with what is known of the groups. Never rejects. */
  async follow(cluster: GroupsCluster, stores: IncidentStores, assessment: Assessment): Promise<Assessment> {
    const { inOutage } = this
    const { snapshot } = assessment.reading
    const { progress } = assessment.incident
    if (!hasBroker(assessment) || (assessment.request?.kind !== 'rewind' && !isRecent(progress, snapshot.readAt)))
      return assessment
    const wanted = partitionsToFollow(progress).flatMap((watched) => findPartition(snapshot.partitions, watched) ?? [])
    const isAwaited = inOutage === 'awaited' || !isPressing(assessment)
    const fresh =
      wanted.length > 0 && isAwaited ? await Promise.all([readGroups(cluster, wanted), this.#underWay]) : null
    if (wanted.length > 0 && !isAwaited) await this.#readInOutage(cluster, wanted, assessment)
    const readings = [...this.#arrived.splice(0), ...(fresh === null ? [] : [fresh[0]])]
    if (wanted.length === 0 || readings.length === 0) return assessment
    const events = readings.map((reading) => ({ type: 'groupsRead', reading, at: snapshot.readAt }) as const)
    // A state that cannot be stored has an alarm of its own, and no move is sent without its journal entry.
    await record(stores, snapshot.clusterId, ...events).catch(() => {})
    const incident = { ...assessment.incident, progress: readings.reduce(observeGroups, progress) }
    if (offsetsShownIn(incident.progress) === offsetsShownIn(progress)) return { ...assessment, incident }
    const again = await runInSlices(assessing(assessment.reading, incident, assessment.choices), sharedSlices)
    return { ...assessment, ...again }
  }

  /** The incident's progress with the newest commits, for a dry run. Groups that are not read by then are unknown. */
  async latest({ incident, reading }: Assessment): Promise<Progress> {
    if (this.#underWay !== null) await answeredWithin(DRY_RUN_WAIT_MS, this.#underWay)
    const progress = this.#arrived.reduce(observeGroups, incident.progress)
    const isRead = this.#underWay === null && progress.groupsNotRead !== undefined
    const mayHaveGroups = !reading.isLive || reading.snapshot.partitions.some(({ topic }) => topic === OFFSETS_TOPIC)
    return isRead || !mayHaveGroups
      ? progress
      : { ...progress, groupsNotRead: ['their coordinators have not answered yet'] }
  }

  plansRewind(assessment: Assessment): boolean {
    return isOffered(assessment, 'rewind')
  }

  async #readInOutage(
    cluster: GroupsCluster,
    wanted: readonly PartitionState[],
    assessment: Assessment,
  ): Promise<void> {
    const { steps, reading } = assessment
    const isBrief = this.inOutage === 'briefly'
    const hasGroups = reading.snapshot.partitions.some(({ topic }) => topic === OFFSETS_TOPIC)
    if (isBrief && (!hasGroups || steps.some(({ isUrgent }) => isUrgent))) return
    this.#begin(cluster, wanted, assessment)
    if (this.#underWay === null || this.#hasWaited || !(isBrief || steps[0]?.kind === 'elect')) return
    this.#hasWaited = true
    await answeredWithin(ELECTION_WAIT_MS, this.#underWay)
  }

  #begin(cluster: GroupsCluster, wanted: readonly PartitionState[], { reading }: Assessment): void {
    const epochs = reading.snapshot.partitions.reduce((sum, { leaderEpoch }) => sum + leaderEpoch, 0)
    const leaders = `${wanted.length} ${epochs}`
    const isResting = this.#last?.leaders === leaders && performance.now() - this.#last.atMs < REST_MS
    if (this.#underWay !== null || isResting) return
    this.#hasWaited &&= this.#last?.leaders === leaders
    this.#underWay = readGroups(cluster, wanted).then((read) => {
      this.#arrived.push(read)
      this.#last = { leaders, atMs: performance.now() }
      this.#underWay = null
    })
  }
}

function offsetsShownIn({ partitions }: Progress): number {
  return offsetsIn(partitions.flatMap(rangesShownOnlyByCommits))
}

/** Whether a wait for the coordinators would hold up a leader or an urgent step. */
function isPressing({ steps, reading }: Assessment): boolean {
  if (steps.every(({ kind }) => CLOSING_STEPS.includes(kind))) return false
  return (
    steps.some(({ isUrgent, kind }) => isUrgent || kind === 'save') ||
    reading.snapshot.partitions.some(({ leader }) => leader === null)
  )
}

import { isDeepStrictEqual } from 'node:util'
import { type Assessment, assessing, hasBroker } from '../../assessment/assessment.js'
import { isOffered } from '../../assessment/closing/closing-steps.js'
import type { Step } from '../../assessment/steps/step.js'
import { observeGroups, partitionsToFollow } from '../../incident/consumers/observe-groups.js'
import { groupsHitByPowerLoss } from '../../incident/consumers/reused-offsets.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import { rangesShownOnlyByCommits } from '../../incident/losses/unknown-losses.js'
import { isRecent } from '../../incident/outcome/lifecycle.js'
import type { GroupsReading } from '../../incident/state/group-events.js'
import type { Progress } from '../../incident/state/progress.js'
import { OFFSETS_TOPIC } from '../../kafka/cluster/consumers.js'
import type { CommitLogCluster } from '../../kafka/cluster/coordinator-logs.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { nullIfUnanswered } from '../../kafka/protocol/transport/transport-error.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { answeredWithin } from '../../lib/deadline.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { endsShownByLateCommits, partitionsWithUnreadCommits } from './late-commits.js'
import { sumOfLeaderEpochs } from './leader-epochs.js'
import { type GroupsCluster, readGroups } from './read-groups.js'
import { endsShownByCommitTimes } from './reused-offsets.js'
import { type LogsCluster, tearEvents } from './tears.js'
import { withFindings } from './with-findings.js'

/**
 * The pause between two background reads of the groups, which a change of leader ends early. A failed read of their
 * commit times is repeated after the same pause.
 */
const REST_MS = 10_000
/** How long a dry run waits for a read of the groups that is in progress. */
const DRY_RUN_WAIT_MS = 500
/** How long an election waits for committed offsets, which may prove a loss that the operator has to accept. */
const ELECTION_WAIT_MS = 2_000
/** The kinds of step that come after the elections, and give no partition a leader. */
const STEPS_AFTER_ELECTIONS: readonly Step['kind'][] = ['produce', 'restoreUnclean']

/**
 * How long an assessment waits for the consumer groups while partitions are offline.
 * - briefly: up to `ELECTION_WAIT_MS`, because a short command would exit before a background read finishes.
 * - background: equally long if the next step is an election, and otherwise not at all.
 * - awaited: until all groups are read.
 */
type InOutage = 'briefly' | 'background' | 'awaited'

/**
 * Keeps the committed offsets of consumer groups up to date in the incident state. During an outage, a slow coordinator
 * must not delay an election. So one assessment starts a read in the background, and a later one records the result.
 */
export class GroupFollower {
  #underWay: Promise<unknown> | null = null
  #arrived: GroupsReading[] = []
  #hasWaited = false
  /** The incident in which each group's commit times were read. That can take a whole partition of __consumer_offsets. */
  readonly #dated = new Map<string, Progress['id']>()
  #retryAtMs = 0
  #last: { readonly leaders: string; readonly atMs: number } | null = null

  constructor(private readonly inOutage: InOutage = 'briefly') {}

  /** Returns the assessment with what the groups' commits and their times show. Never rejects. */
  async follow(
    cluster: GroupsCluster & CommitLogCluster & LogsCluster,
    stores: IncidentStores,
    before: Assessment,
  ): Promise<Assessment> {
    const assessment = await this.#withCommits(cluster, stores, before)
    const { progress } = assessment.incident
    const { readAt } = assessment.reading.snapshot
    const { undatedGroups = [] } = progress
    const isRetry = undatedGroups.length > 0 && hasBroker(assessment) && isRecent(progress, readAt)
    if ((assessment === before && !isRetry) || isPressing(assessment)) return assessment
    const groups = [...groupsHitByPowerLoss(progress)].filter(([group]) => this.#dated.get(group) !== progress.id)
    const isResting = isRetry && performance.now() < this.#retryAtMs
    if ((groups.length === 0 && !isRetry) || isResting) return assessment
    const names = groups.map(([group]) => group)
    const read = await endsShownByCommitTimes(cluster, assessment, groups).catch(nullIfUnanswered)
    const { ends, undated } = read ?? { ends: [], undated: names }
    for (const group of names) if (!undated.includes(group)) this.#dated.set(group, progress.id)
    this.#retryAtMs = performance.now() + REST_MS
    const tears = await tearEvents(assessment, ends, cluster)
    const dating = isDeepStrictEqual(undated, undatedGroups)
      ? []
      : [{ type: 'groupsDated', undated, at: readAt } as const]
    const informed = await withFindings(stores, assessment, [...tears, ...dating])
    return tears.length === 0 ? informed : this.#withCommits(cluster, stores, informed)
  }

  async #withCommits(cluster: GroupsCluster, stores: IncidentStores, assessment: Assessment): Promise<Assessment> {
    const { inOutage } = this
    const { snapshot } = assessment.reading
    const { progress } = assessment.incident
    if (!hasBroker(assessment) || (assessment.request?.kind !== 'rewind' && !isRecent(progress, snapshot.readAt)))
      return assessment
    const late = partitionsWithUnreadCommits(assessment)
    const followed = partitionsToFollow(progress).flatMap(
      (watched) => findPartition(snapshot.partitions, watched) ?? [],
    )
    const wanted = [...new Set([...followed, ...(late ?? [])])]
    const isDue = wanted.length > 0 || late !== null
    const isAwaited = inOutage === 'awaited' || !isPressing(assessment)
    const fresh = isDue && isAwaited ? await Promise.all([readGroups(cluster, wanted), this.#underWay]) : null
    if (isDue && !isAwaited) await this.#readInOutage(cluster, wanted, assessment)
    const readings = [...this.#arrived.splice(0), ...(fresh === null ? [] : [fresh[0]])]
    const newest = readings.at(-1)
    if (!isDue || newest === undefined) return assessment
    const events = readings.map((reading) => ({ type: 'groupsRead', reading, at: snapshot.readAt }) as const)
    const ends = await endsShownByLateCommits(cluster, assessment, late ?? [], newest)
    // A truncation has to be known before the commits can be compared with it.
    const tears = await tearEvents(assessment, ends, cluster)
    const { incident } = await withFindings(stores, assessment, [...tears, ...events])
    if (offsetsKnownOnlyFromCommits(incident.progress) === offsetsKnownOnlyFromCommits(progress))
      return { ...assessment, incident }
    // The commits have changed how many offsets are known to be missing from the logs, so the steps may change too.
    const again = await runInSlices(assessing(assessment.reading, incident, assessment.choices), sharedSlices)
    return { ...assessment, ...again }
  }

  /** Adds the newest committed offsets to the incident state, for a dry run. Groups not read in time are unknown. */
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
    const leaders = `${wanted.length} ${sumOfLeaderEpochs(reading.snapshot.partitions)}`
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

function offsetsKnownOnlyFromCommits({ partitions }: Progress): number {
  return offsetsIn(partitions.flatMap(rangesShownOnlyByCommits))
}

/** Whether waiting for the coordinators would delay an election, a save or an urgent step. */
function isPressing({ steps, reading }: Assessment): boolean {
  if (steps.every(({ kind }) => STEPS_AFTER_ELECTIONS.includes(kind))) return false
  return (
    steps.some(({ isUrgent, kind }) => isUrgent || kind === 'save') ||
    reading.snapshot.partitions.some(({ leader }) => leader === null)
  )
}

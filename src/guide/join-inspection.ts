import type { Cluster } from '../cluster/cluster.js'
import type { ReplicaLog } from '../cluster/replica-log.js'
import { type ClusterSnapshot, type PartitionState, partitionName, sameTopic } from '../cluster/snapshot.js'
import type { Clock } from '../lib/clock.js'
import { groupBy } from '../lib/groups.js'
import { isFetch } from '../recovery/advice/inspect-rules.js'
import { partitionsText } from '../recovery/advice/text.js'
import type { DiskLog, IncidentEvent } from '../recovery/incident/event.js'
import { missingFrom, rangesOf } from '../recovery/incident/observe-partitions.js'
import type { StepSummary } from '../recovery/incident/record.js'
import { leaderLog } from '../recovery/missing-brokers/held-logs.js'
import { RefusedError } from '../recovery/refused.js'
import { type InspectedLog, type Inspection, logsOf } from '../salvage/inspection/inspection.js'
import { INSPECTION_BYTES, parseInspection } from '../salvage/inspection/inspection-file.js'
import { foldersOf, withoutSuffix } from '../salvage/log-dir/folder-names.js'
import { replicaLogOn } from '../salvage/log-dir/stored-log.js'
import { count, counted } from '../text/wording.js'
import { type IncidentStores, record } from './incident-stores.js'
import { type MatchedLog, whyOutdated } from './outdated-inspection.js'
import type { Guide } from './read-guide.js'

export { INSPECTION_BYTES, parseInspection }

/** What joining needs. A `Performer` has it. */
export interface JoinPorts extends IncidentStores {
  /** Null: no broker answers. */
  readonly cluster: Pick<Cluster, 'readReplicaLogs'> | null
  readonly clock: Clock
  /** ms */
  readonly requestTimeoutMs: number
}

/** What the disks of a broker add to the record. */
export interface Joined {
  readonly event: IncidentEvent & { readonly type: 'diskRead' }
  /** The number of logs that were taken. */
  readonly logs: number
  /** One sentence for the operator and the timeline. */
  readonly text: string
  /** One line each: damage, and logs that were left out or not found. */
  readonly notes: readonly string[]
}

/**
 * Records an inspection that was made elsewhere. It writes nothing to the cluster. `source`: what messages call it.
 * @throws RefusedError in one line, with nothing recorded, if it does not show the disks of this cluster's broker now
 */
export async function joinInspection(
  guide: Guide,
  inspection: Inspection,
  ports: JoinPorts,
  source = 'the inspection',
): Promise<Joined> {
  const { broker, inspectedAt } = inspection
  refuseUnfit(guide, inspection, source)
  const joined = await diskReadOf(guide, inspection, [], ports)
  const { event, text } = joined
  const id = `inspected-${broker}-${Date.parse(inspectedAt)}`
  const asked = guide.steps.find((step) => step.state === 'ready' && step.broker === broker && isFetch(step.action))
  const step: StepSummary = asked ?? { id, kind: 'inspect', title: text, reason: '', broker, partitions: [] }
  const isRepeated = guide.done.some((done) => done.id === step.id)
  const noted: IncidentEvent[] = isRepeated ? [] : [{ type: 'step', step, result: 'done', text, at: event.at }]
  await record(ports, guide.view.snapshot.clusterId, event, ...noted)
  return joined
}

function refuseUnfit(guide: Guide, inspection: Inspection, source: string): void {
  const { snapshot } = guide.view
  const { clusterId, broker } = inspection
  const refusal = (why: string, reason: 'otherCluster' | 'contradicted' = 'contradicted'): RefusedError =>
    new RefusedError(reason, `${source}: ${why}; nothing was recorded`)
  if (clusterId !== null && clusterId !== snapshot.clusterId) {
    throw refusal(`is of cluster ${clusterId}, not of ${snapshot.clusterId}`, 'otherCluster')
  }
  // A dead broker leaves the metadata with its last replica, and its disk may still hold records.
  const declared = (guide.incident.remembered.declarations ?? []).map((fact) => fact.broker)
  const ids = [...new Set([...snapshot.brokers.map(({ id }) => id), ...declared])].sort((a, b) => a - b)
  if (!ids.includes(broker)) throw refusal(`is of broker ${broker}, and the cluster has brokers ${ids.join(', ')}`)
  const found = replicasIn(inspection, snapshot.partitions)
  const matched = found.flatMap(({ state, current }): MatchedLog[] => current.map((log) => ({ state, log })))
  const stale = found.find(({ foreign }) => foreign.length > 0)
  if (matched.length === 0 && stale !== undefined) {
    throw refusal(`its log of ${partitionName(stale.state)} has another topic id, and no other log is of this cluster`)
  }
  if (found.length === 0)
    throw refusal(`holds no log of a partition ${guide.view.isLive ? 'of this cluster' : 'in the record'}`)
  const why = whyOutdated(guide, inspection, matched)
  if (why !== null) throw refusal(`is outdated: ${why}. Run inspect again while broker ${broker} is down`)
}

/** The folders that an inspection has under a partition's name. */
interface Replica {
  readonly state: PartitionState
  readonly current: readonly InspectedLog[]
  /** Its -stray, -future and -delete folders. */
  readonly aside: readonly InspectedLog[]
  /** Current folders of a deleted topic of that name. They are never taken. */
  readonly foreign: readonly InspectedLog[]
}

function replicasIn(inspection: Inspection, states: readonly PartitionState[]): Replica[] {
  const byFolder = groupBy(logsOf(inspection), ({ folder }) => folder)
  const folders = groupBy(byFolder.keys(), withoutSuffix)
  return states.flatMap((state) => {
    const logs = foldersOf(folders, state).flatMap((folder) => byFolder.get(folder) ?? [])
    const own = logs.filter((log) => sameTopic(log, state.topicId))
    const foreign = logs.filter((log) => log.role === 'current' && !own.includes(log))
    const current = own.filter(({ role }) => role === 'current')
    const aside = own.filter(({ role }) => role !== 'current')
    return own.length + foreign.length === 0 ? [] : [{ state, current, aside, foreign }]
  })
}

/**
 * Compares the inspected logs of a broker's unavailable replicas with their leaders'. It records nothing.
 * `mounts`: where this machine reads the directories. Empty: it cannot.
 */
export async function diskReadOf(
  { view }: Guide,
  inspection: Inspection,
  mounts: readonly string[],
  ports: Omit<JoinPorts, keyof IncidentStores>,
): Promise<Joined> {
  const { broker, directories } = inspection
  const { snapshot, planning, isLive } = view
  const isUp = planning.brokers.get(broker) === 'up'
  const states = snapshot.partitions.filter(({ offlineReplicas }) => !isUp || offlineReplicas.includes(broker))
  const replicas = replicasIn(inspection, states)
  const led = replicas.map(({ state }) => state).filter(({ leader }) => leader !== null)
  const options = { durationMs: ports.requestTimeoutMs, history: true, placements: false }
  const evidences = led.length === 0 ? [] : ((await ports.cluster?.readReplicaLogs(led, options)) ?? [])
  const leaders = new Map(evidences.map((read) => [partitionName(read.state), leaderLog(read.state, read)]))
  const notes = directories.flatMap(({ warnings }) => warnings)
  const logs = replicas.flatMap((replica): DiskLog[] => {
    const { state, current } = replica
    const name = partitionName(state)
    const damage = damageOf(replica, snapshot)
    const problems = [...damage, ...otherFoldersOf(replica)]
    notes.push(...current.flatMap(({ warnings }) => warnings), ...problems.map((problem) => `${name}: ${problem}`))
    const unknown = problems.length === 0 ? [] : [{ state, log: null, matters: true }]
    const log = replicaLogOf(inspection, current[0])
    if (log === null) return unknown
    const leader = leaders.get(name) ?? null
    const matters = leader === null || missingFrom(leader, rangesOf(log)).length > 0
    return [{ state, log, matters, ...(damage.length === 0 ? {} : { isDamaged: true as const }) }, ...unknown]
  })
  const found = new Set(replicas.map(({ state }) => state))
  const absent = states.filter((state) => state.replicas.includes(broker) && !found.has(state))
  if (absent.length > 0) notes.push(`No directory that was read holds ${partitionsText(absent)}: is one left out?`)
  // While no broker answers, the record knows only some of the partitions.
  const isPartial = absent.length > 0 || (!isLive && replicas.length < logsOf(inspection).length)
  const brokerEpoch = snapshot.controllers?.history?.brokers.get(broker)?.epoch
  // One directory without the marker makes the stop unclean, so a clean one takes all directories to prove.
  const isClean = directories.every(({ cleanShutdown }) => cleanShutdown !== null)
  const marks = {
    ...(isClean && isPartial ? {} : { stop: isClean ? ('clean' as const) : ('unclean' as const) }),
    ...(mounts.length === 0 ? { inspectedAt: new Date(inspection.inspectedAt) } : {}),
    ...(brokerEpoch === undefined ? {} : { brokerEpoch }),
  }
  const taken = logs.filter(({ log }) => log !== null).length
  const where = mounts.length === 0 ? `from the inspection of broker ${broker}` : `on the disk of broker ${broker}`
  return {
    event: { type: 'diskRead', broker, mounts, logs, isPartial, marks, at: ports.clock.now() },
    logs: taken,
    text: `Read ${counted(taken, 'log')} ${where}.`,
    notes,
  }
}

function damageOf({ state, current }: Replica, { topicConfigs }: ClusterSnapshot): string[] {
  const isTiered = topicConfigs.get(state.topic)?.remoteStorage === true
  return [
    ...current.flatMap(({ damage }) => damage),
    ...current.flatMap(({ offsets }) =>
      offsets === null || isTiered || offsets.firstSegmentOffset <= offsets.logStartOffset
        ? []
        : [`it has no segment below offset ${count(offsets.firstSegmentOffset)}`],
    ),
    ...(current.length > 1 ? [`${current.length} directories hold it`] : []),
  ]
}

function otherFoldersOf({ current, aside, foreign }: Replica): string[] {
  const isOnlyForeign = foreign.length > 0 && current.length === 0
  return [
    ...(isOnlyForeign ? ['its folder holds another topic of that name, which was deleted: it is left out'] : []),
    ...(aside.length === 0
      ? []
      : ['it has a -stray, -future or -delete folder: save that with salvage take --log-dir']),
  ]
}

function replicaLogOf({ broker, directories }: Inspection, log: InspectedLog | undefined): ReplicaLog | null {
  if (log?.offsets == null) return null
  const directory = directories.find(({ logs }) => directories.length === 1 || logs.includes(log))
  return replicaLogOn(broker, `${directory?.path}/${log.folder}`, log.offsets)
}

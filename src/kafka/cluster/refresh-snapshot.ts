import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import { nullIfUnanswered, TransportError } from '../protocol/transport/transport-error.js'
import type { LogDirsRead, RefreshedSnapshot } from './answers.js'
import type { BrokerLink } from './broker-link.js'
import { readLogDirs } from './read-log-dirs.js'
import { readPartitions } from './read-partitions.js'
import { keepSame, sameMembers } from './same-reads.js'
import type { ClusterSession } from './session.js'
import { type ClusterSnapshot, isCountedOn, type LogDir, type PartitionState, type ReadProblem } from './snapshot.js'

/**
 * Reads again what is wrong in `previous`, and no more: the topics that have a partition without a leader, which brokers are
 * up, and the state of their log directories. A sick cluster is not to be loaded.
 * @throws NoBrokerReachableError, TransportError, ClusterChangedError
 */
export async function refreshSnapshot(session: ClusterSession, previous: ClusterSnapshot): Promise<RefreshedSnapshot> {
  const offlineTopics = new Set<string>()
  for (const { leader, topic } of previous.partitions) if (leader === null) offlineTopics.add(topic)
  const wanted = previous.partitions.filter(({ topic }) => offlineTopics.has(topic))
  const [read, logDirs] = await Promise.all([
    readPartitions(session, wanted),
    previous.logDirs === null ? null : refreshLogDirs(session, previous, previous.logDirs),
  ])
  const partitions = await keepSame(previous.partitions, await withRead(previous.partitions, read.found))
  const wasUp = new Set(previous.brokers.filter(({ state }) => isCountedOn(state)).map(({ id }) => id))
  return {
    snapshot: {
      ...previous,
      partitions,
      logDirs: logDirs?.logDirs ?? previous.logDirs,
      problems: [...previous.problems, ...(logDirs?.problems ?? [])],
      readAt: new Date(),
    },
    fullReadNeeded: read.missing.length > 0 || !sameMembers(wasUp, read.brokersUp) || logDirs?.changed === true,
  }
}

/**
 * `found` has part of the partitions, in their order. A full read has no ELR of partitions with a leader, so it is left
 * out here too: else each of them would seem to change twice between two full reads.
 */
async function withRead(
  partitions: readonly PartitionState[],
  found: readonly PartitionState[],
): Promise<readonly PartitionState[]> {
  const merged: PartitionState[] = []
  let next = 0
  await eachInSlices(partitions, sharedSlices, 256, (state) => {
    const read = found[next]
    const isRead = read?.topic === state.topic && read.partition === state.partition
    if (isRead) next += 1
    merged.push(!isRead ? state : read.leader === null ? read : { ...read, elr: null, lastKnownElr: null })
  })
  return merged
}

/** A broker with healthy disks reports their state within a few ms: a slower one must not hold up the rest. ms */
const SMALL_READ_MS = 3_000

/** So long a broker that was not to be reached may take to accept a connection: one that is silent must not hold up the rest. ms */
const ACCEPTS_WITHIN_MS = 300

async function accepts(link: BrokerLink): Promise<boolean> {
  return (await link.connection(ACCEPTS_WITHIN_MS).catch(nullIfUnanswered)) !== null
}

/** No topics are named: directories and their errors come back, without their replicas. A broker that was restarted since is asked over a new connection. */
async function readDirectories(link: BrokerLink, broker: number, timeoutMs: number): Promise<LogDirsRead> {
  try {
    return await readLogDirs(link, broker, [], false, timeoutMs)
  } catch (error) {
    if (!(error instanceof TransportError) || error.failure !== 'connection') throw error
    return readLogDirs(link, broker, [], false, timeoutMs)
  }
}

async function refreshLogDirs(
  session: ClusterSession,
  previous: ClusterSnapshot,
  known: readonly LogDir[],
): Promise<{ logDirs: readonly LogDir[]; changed: boolean; problems: readonly ReadProblem[] }> {
  const reported = new Set(known.map(({ broker }) => broker))
  // Said of brokers alone whose directories could not be read.
  for (const { code, broker } of previous.problems)
    if (code === 'unreadable' && broker !== null) reported.delete(broker)
  const problems: ReadProblem[] = []
  const states = new Map<string, LogDir>()
  let changed = false
  await Promise.all(
    previous.brokers.map(async ({ id, state }) => {
      const link = session.connections.link(id)
      if (state === 'unreachable' && link !== null && (await accepts(link))) changed = true
      if (state !== 'up' || link === null || !reported.has(id)) return
      try {
        const read = await readDirectories(link, id, Math.min(SMALL_READ_MS, session.requestTimeoutMs))
        if (read.kind === 'read') for (const dir of read.logDirs) states.set(`${id} ${dir.path}`, dir)
      } catch (error) {
        if (!(error instanceof TransportError)) throw error
        // It died, and is still listed: only reading everything shows what that means.
        if (error.failure === 'connection') changed = true
        if (error.failure !== 'timeout') return
        // A disk that hangs holds its broker's threads: it is not asked again before everything is, and shown as it was.
        problems.push({
          code: 'unreadable',
          broker: id,
          text: `broker ${id}: ${error.message}; its log directories are shown as they were`,
        })
      }
    }),
  )
  const logDirs = known.map((dir): LogDir => {
    const now = states.get(`${dir.broker} ${dir.path}`)
    if (now === undefined) return dir
    if (now.state !== dir.state) changed = true
    const online = now.state === 'online'
    return { ...now, replicaCount: online ? dir.replicaCount : null, replicas: online ? dir.replicas : null }
  })
  return {
    logDirs,
    problems,
    changed: changed || states.size > known.filter(({ broker }) => reported.has(broker)).length,
  }
}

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
 * Reads again only the topics with an offline partition, the list of live brokers, and the state of their log
 * directories. That keeps the load on an unhealthy cluster low.
 *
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
 * Replaces the partitions that were read again. `found` must be in the order of `partitions`. A full read has no ELR
 * for a partition with a leader, so that ELR is dropped here too. Otherwise the partition would seem to change at the
 * refresh, and again at the next full read.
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

/** A broker with healthy disks reports their state within a few ms. A slower one must not delay the refresh. */
const LOG_DIRS_TIMEOUT_MS = 3_000

/** How long an unreachable broker may take to accept a connection. A silent one must not delay the refresh. */
const ACCEPTS_WITHIN_MS = 300

async function accepts(link: BrokerLink): Promise<boolean> {
  return (await link.connection(ACCEPTS_WITHIN_MS).catch(nullIfUnanswered)) !== null
}

/**
 * Reads the state of a broker's log directories, without their replicas. It retries once on a new connection, in case
 * the broker has restarted.
 */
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
  // An `unreadable` problem names a broker only if its log directories could not be read.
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
        const read = await readDirectories(link, id, Math.min(LOG_DIRS_TIMEOUT_MS, session.requestTimeoutMs))
        if (read.kind === 'read') for (const dir of read.logDirs) states.set(`${id} ${dir.path}`, dir)
      } catch (error) {
        if (!(error instanceof TransportError)) throw error
        // The broker has died but is still listed. Only a full read shows the consequences.
        if (error.failure === 'connection') changed = true
        if (error.failure !== 'timeout') return
        // A hanging disk blocks the broker's request threads, so it is not asked again until the next full read.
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

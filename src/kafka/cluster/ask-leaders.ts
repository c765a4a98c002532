import { systemClock } from '../../lib/clock.js'
import { answeredWithin } from '../../lib/deadline.js'
import { addTo } from '../../lib/groups.js'
import { errorName, isNotAllowed } from '../protocol/error-codes.js'
import { CONSUMER_REPLICA_ID, EARLIEST_TIMESTAMP } from '../protocol/rpc/list-offsets.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { listOffsets } from './list-offsets.js'
import { PartitionMap } from './partition-map.js'
import { readMetadata } from './read-metadata.js'
import type { ClusterSession } from './session.js'
import type {
  ClusterSnapshot,
  LogDir,
  PartitionState,
  ReadProblem,
  TopicPartition,
  UnservedPartition,
} from './snapshot.js'

/** A leader answers from memory. One that takes longer must not delay the snapshot. */
const ANSWER_MS = 3_000
/**
 * A healthy broker returns these errors briefly while a partition is created, moved or deleted. A leader that lacks the
 * partition's log returns them for good.
 */
const IN_TRANSIT = ['UNKNOWN_TOPIC_OR_PARTITION', 'NOT_LEADER_OR_FOLLOWER']
/**
 * Partitions with such errors are asked for again every `ms`. If no error clears for `quiet` rounds in a row, the
 * errors are reported. Once `progress` rounds have each cleared some, the leader is catching up, and the remaining ones
 * are dropped.
 */
const ROUNDS = { ms: 500, quiet: 6, progress: 3 }

/** A request that a leader has left unanswered stays open for this long. */
const OPEN_REQUEST_MS = 600_000

/** A leader gets this many times as long as the brokers took to list their logs, which allows for a slow link. */
const ANSWER_PER_LISTING = 3

/**
 * Asks each leader about the partitions that it leads, because the metadata does not show whether it serves them. Only
 * brokers that have reported their log directories are asked, and `listingMs` is how long those reports took. The
 * result lists the partitions that were refused, and the leaders that did not answer in time.
 * @param view the link to the broker from which metadata is read
 */
export async function askLeaders(
  session: ClusterSession,
  view: BrokerLink,
  {
    partitions,
    logDirs,
    listingMs,
  }: { partitions: readonly PartitionState[]; logDirs: readonly LogDir[]; listingMs: number },
  problems: ReadProblem[],
): Promise<Pick<ClusterSnapshot, 'refused' | 'stalledLeaders'>> {
  const led = new Map<number, PartitionState[]>()
  for (const state of partitions) if (typeof state.leader === 'number') addTo(led, state.leader, state)
  const stalledLeaders: number[] = []
  const patienceMs = Math.min(Math.max(ANSWER_MS, ANSWER_PER_LISTING * listingMs), session.requestTimeoutMs)
  const found = [...led].map(async ([leader, all]) => {
    const link = session.connections.link(leader)
    if (link === null || !logDirs.some(({ broker }) => broker === leader)) return []
    const askedAt = performance.now()
    const refusedOf = (asked: readonly TopicPartition[]) => refusalsOf(session, leader, link, asked, patienceMs)
    try {
      return await withoutTransient(await refusedOf(all), async (asked) =>
        refusedOf(await stillLed(session, view, asked)),
      )
    } catch (error) {
      if (!(error instanceof TransportError)) throw error
      if (session.openRequests.has(leader) && !link.throttledSince(askedAt - listingMs) && !session.timeIsUp)
        stalledLeaders.push(leader)
      const text = `whether broker ${leader} serves the partitions that it leads is unknown: ${error.message}`
      problems.push({ code: 'unreadable', broker: null, text })
      return []
    }
  })
  const refused = (await Promise.all(found)).flat()
  return {
    ...(refused.length > 0 && { refused }),
    ...(stalledLeaders.length > 0 && { stalledLeaders: stalledLeaders.sort((a, b) => a - b) }),
  }
}

/**
 * Asks a leader for the partitions' offsets, and returns those that it refuses. Each request that meets a stuck disk
 * occupies one of the broker's few request threads for good. So an unanswered request stays open, and no other is sent
 * until it has finished. @throws TransportError
 */
async function refusalsOf(
  { openRequests }: ClusterSession,
  leader: number,
  link: BrokerLink,
  asked: readonly TopicPartition[],
  patienceMs: number,
): Promise<UnservedPartition[]> {
  const unanswered = new TransportError(
    'timeout',
    `it did not answer ListOffsets within ${Math.ceil(patienceMs)} ms`,
    true,
  )
  if (openRequests.has(leader)) throw unanswered
  const refused: UnservedPartition[] = []
  const request = listOffsets(
    link,
    asked,
    EARLIEST_TIMESTAMP,
    () => OPEN_REQUEST_MS,
    ({ partition, errorCode }) => {
      if (errorCode !== 0 && !isNotAllowed(errorCode))
        refused.push({ ...partition, leader, reason: errorName(errorCode) })
    },
    // Any other id switches off the broker's check that it is the leader, which is the question here.
    CONSUMER_REPLICA_ID,
  )
  const ended = Promise.allSettled([request])
  if ((await answeredWithin(patienceMs, ended)) !== null) return request.then(() => refused)
  link.leaveConnection()
  openRequests.add(leader)
  void ended.then(() => openRequests.delete(leader))
  throw unanswered
}

/** Drops the refusals that prove temporary (see `ROUNDS`). It does not wait if none has an `IN_TRANSIT` error. */
async function withoutTransient(
  first: UnservedPartition[],
  again: (asked: readonly UnservedPartition[]) => Promise<UnservedPartition[]>,
): Promise<UnservedPartition[]> {
  const isPermanent = ({ reason }: UnservedPartition): boolean => !IN_TRANSIT.includes(reason)
  let refused = first
  for (let quiet = 0, progress = 0; quiet < ROUNDS.quiet;) {
    if (refused.every(isPermanent) || progress === ROUNDS.progress) return refused.filter(isPermanent)
    await systemClock.sleep(ROUNDS.ms)
    const left = await again(refused)
    quiet = left.length < refused.length ? 0 : quiet + 1
    if (quiet === 0) progress++
    refused = left
  }
  return refused
}

/** The refusals whose partition still has the same leader in fresh metadata. */
async function stillLed(session: ClusterSession, view: BrokerLink, refused: readonly UnservedPartition[]) {
  const { topics } = await readMetadata(view, [...new Set(refused.map(({ topic }) => topic))], session.requestTimeoutMs)
  const now = new PartitionMap<PartitionState>()
  for (const state of topics.flatMap(({ partitions }) => partitions)) now.set(state, state)
  return refused.filter((refusal) => now.get(refusal)?.leader === refusal.leader)
}

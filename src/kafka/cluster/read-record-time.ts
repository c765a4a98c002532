import { chunks } from '../../lib/groups.js'
import { errorName } from '../protocol/error-codes.js'
import { ListOffsets, MAX_TIMESTAMP } from '../protocol/rpc/list-offsets.js'
import type { BrokerLink } from './broker-link.js'
import type { LastRecordTime } from './cluster.js'
import { readingDanger } from './failed-directories.js'
import { identityDoubt } from './identity-doubt.js'
import { type ListedOffset, listOffsets } from './list-offsets.js'
import { knownOffsetFromWire } from './offset.js'
import { PartitionMap } from './partition-map.js'
import { readLogDirs } from './read-log-dirs.js'
import type { ClusterSession } from './session.js'
import type { TopicPartition } from './snapshot.js'

/** The first version that knows timestamp -3 (KIP-734), and the one that was measured to answer from the local log. */
const VERSION = 7

/** Partitions in one request: the broker reads a segment for each. */
const PARTITIONS_PER_REQUEST = 100

/**
 * Asks one broker for the greatest timestamp in its own log of each partition, and returns them in the given order. The
 * broker reads segments for this, so its log directories are checked first. Nothing is asked if one has failed, or they
 * are not reported. @throws TransportError
 */
export async function readLastRecordTimes(
  session: ClusterSession,
  broker: number,
  partitions: readonly TopicPartition[],
): Promise<LastRecordTime[]> {
  const refused = (reason: string) => partitions.map((): LastRecordTime => ({ kind: 'refused', reason }))
  const link = session.connections.link(broker)
  if (session.brokerState(broker) !== 'up' || link === null) return refused(`broker ${broker} is not up`)
  const timeoutMs = session.requestTimeoutMs
  const doubt = await identityDoubt(session, broker, link)
  if (doubt !== null) return refused(doubt)
  const offered = await link.versionFor(ListOffsets, timeoutMs)
  if (offered === null || offered < VERSION) {
    return refused(`broker ${broker} cannot look for a time: that needs Kafka 3.0 or newer (ListOffsets ${VERSION})`)
  }
  const times: LastRecordTime[] = []
  for (const some of chunks(partitions, PARTITIONS_PER_REQUEST)) {
    const danger = readingDanger(broker, await readLogDirs(link, broker, some, true, timeoutMs))
    if (danger !== null) {
      for (const _ of some) times.push({ kind: 'refused', reason: danger })
    } else times.push(...(await askFor(link, broker, some, timeoutMs)))
  }
  return times
}

async function askFor(
  link: BrokerLink,
  broker: number,
  partitions: readonly TopicPartition[],
  timeoutMs: number,
): Promise<LastRecordTime[]> {
  const answers = new PartitionMap<ListedOffset>()
  const keep = (answer: ListedOffset): void => void answers.set(answer.partition, answer)
  await listOffsets(link, partitions, MAX_TIMESTAMP, () => timeoutMs, keep)
  return partitions.map((partition): LastRecordTime => {
    const answer = answers.get(partition)
    if (answer === undefined)
      return { kind: 'refused', reason: `broker ${broker} left this partition out of its answer` }
    if (answer.errorCode !== 0) {
      return { kind: 'refused', reason: `broker ${broker} answered ${errorName(answer.errorCode)}` }
    }
    const offset = knownOffsetFromWire(answer.offset)
    const time = knownOffsetFromWire(answer.timestamp)
    return offset === null || time === null ? { kind: 'none' } : { kind: 'time', offset, at: new Date(time) }
  })
}

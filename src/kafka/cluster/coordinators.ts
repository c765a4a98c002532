import { setTimeout as sleep } from 'node:timers/promises'
import { errorText } from '../../lib/text/error-text.js'
import { count } from '../../lib/text/wording.js'
import { ErrorCode, errorName } from '../protocol/error-codes.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import type { BrokerLink } from './broker-link.js'
import { NoBrokerReachableError } from './connections.js'
import { type CoordinatorsRead, coordinatingPartition } from './consumers.js'
import { OffsetTooLargeError } from './offset.js'
import { readMetadata } from './read-metadata.js'
import type { ClusterSession } from './session.js'

/** What a reader of one coordinator works with. */
export interface CoordinatorReading {
  readonly link: BrokerLink
  /** Returns the milliseconds until the deadline. */
  readonly timeLeft: () => number
  /** Records in one line why something was not read. Equal lines are merged. */
  readonly notRead: (line: string) => void
}

/** The partitions of an internal topic that one coordinator leads, and how many the topic has. */
export interface LedPartitions {
  readonly leader: number
  readonly indexes: readonly number[]
  readonly total: number
}

/**
 * Makes up one group id or transactional id that hashes to each of these partitions. No client uses these ids, and a
 * request about one shows whether the coordinator has loaded its partition.
 */
export function probeIdsOf({ indexes, total }: Omit<LedPartitions, 'leader'>): string[] {
  const left = new Set(indexes.filter((index) => index >= 0 && index < total))
  const probes: string[] = []
  for (let number = 0; left.size > 0; number += 1) {
    const id = `kafka-recovery-probe-${number.toString(36)}`
    if (left.delete(coordinatingPartition(id, total))) probes.push(id)
  }
  return probes
}

/** Whether the error means no response, or one with numbers that no broker should send. */
export function isUnusableAnswer(error: unknown): boolean {
  return (
    error instanceof TransportError || error instanceof OffsetTooLargeError || error instanceof NoBrokerReachableError
  )
}

/** The pause between requests to a newly elected coordinator that is still loading its partitions. */
const LOADING_RETRY_MS = 200

/** Repeats a request while it fails with COORDINATOR_LOAD_IN_PROGRESS and time is left. @throws TransportError */
export async function onceLoaded<Body extends { readonly errorCode: number }>(
  timeLeft: () => number,
  ask: () => Promise<{ readonly body: Body }>,
): Promise<Body> {
  for (;;) {
    const { body } = await ask()
    if (body.errorCode !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS || timeLeft() <= LOADING_RETRY_MS) return body
    await sleep(LOADING_RETRY_MS)
  }
}

/**
 * Calls `read` in parallel for each broker that leads a partition of this internal topic. A broker's failure is
 * reported in the result, and is not thrown.
 * @param durationMs the time limit for the whole read
 */
export async function readCoordinators(
  session: ClusterSession,
  topic: '__consumer_offsets' | '__transaction_state',
  durationMs: number,
  read: (reading: CoordinatorReading, led: LedPartitions) => Promise<void>,
): Promise<CoordinatorsRead> {
  const timeLeft = session.countdown(durationMs)
  const lines = new Set<string>()
  const notRead = (line: string) => void lines.add(line)
  const unknown = (line: string): CoordinatorsRead => ({ partitions: null, offline: [], notRead: [line] })
  try {
    const { link: anyLink } = await session.freshView()
    // `session.metadata` would mark fenced brokers as down while other reads are still using them.
    const { topics } = await readMetadata(anyLink, [topic], timeLeft())
    const found = topics[0]
    if (found === undefined || found.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      return { partitions: 0, offline: [], notRead: [] }
    }
    if (found.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      return unknown(`finding the coordinators needs Describe on topic ${topic}`)
    if (found.errorCode !== 0) return unknown(`${topic}: ${errorName(found.errorCode)}`)
    const leaders = new Set(found.partitions.map(({ leader }) => leader))
    await Promise.all(
      [...leaders].map(async (leader) => {
        if (leader === null) return
        const link = leader === 'notOnListener' ? null : session.connections.link(leader)
        if (leader === 'notOnListener' || link === null) return notRead('a coordinator has no address on this listener')
        try {
          if ((await session.identity(leader, link)).kind === 'wrong') {
            return notRead(`broker ${leader}: another broker answers at its address`)
          }
          // Use a separate connection, so that large responses delay no other request.
          const own = session.connections.apart(link)
          const reading = { link: own, timeLeft, notRead: (line: string) => notRead(`broker ${leader}: ${line}`) }
          const indexes = found.partitions.flatMap((state) => (state.leader === leader ? state.partition : []))
          await read(reading, { leader, indexes, total: found.partitions.length }).finally(() => own.close())
        } catch (error) {
          if (!isUnusableAnswer(error)) throw error
          notRead(`broker ${leader}: ${errorText(error)}`)
        }
      }),
    )
    const offline = found.partitions.flatMap(({ leader, partition }) => (leader === null ? [partition] : []))
    return { partitions: found.partitions.length, offline, notRead: [...lines].sort() }
  } catch (error) {
    if (!isUnusableAnswer(error)) throw error
    return unknown(errorText(error))
  }
}

type GroupNoun = 'group' | 'share group'

/** "group a", "3 groups (a, ...)". */
export function groupsText(noun: GroupNoun, ids: readonly string[]): string {
  return ids.length === 1 ? `${noun} ${ids[0]}` : `${count(ids.length)} ${noun}s (${ids[0]}, ...)`
}

/** One line for the groups whose offsets a coordinator refused with the same error. */
export function refusedGroupsText(noun: GroupNoun, api: string, code: number, ids: readonly string[]): string {
  const why =
    code === ErrorCode.GROUP_AUTHORIZATION_FAILED ? 'needs Describe on the group' : `${api} answered ${errorName(code)}`
  return `${groupsText(noun, ids)}: ${why}`
}

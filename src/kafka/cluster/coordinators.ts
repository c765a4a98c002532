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

/** A request to a coordinator, within the time that is left. */
export interface CoordinatorReading {
  readonly link: BrokerLink
  /** ms */
  readonly timeLeft: () => number
  /** Something was not read, one line; equal lines are one. */
  readonly notRead: (line: string) => void
}

/** The partitions of an internal topic that one coordinator leads, and how many the topic has. */
export interface LedPartitions {
  readonly leader: number
  readonly indexes: readonly number[]
  readonly total: number
}

/** An unused group id or transactional id for each of these partitions. */
export function probeIdsOf({ indexes, total }: Omit<LedPartitions, 'leader'>): string[] {
  const left = new Set(indexes.filter((index) => index >= 0 && index < total))
  const probes: string[] = []
  for (let number = 0; left.size > 0; number += 1) {
    const id = `kafka-recovery-probe-${number.toString(36)}`
    if (left.delete(coordinatingPartition(id, total))) probes.push(id)
  }
  return probes
}

/** No answer, or one with numbers that no broker should send. */
export function isUnusableAnswer(error: unknown): boolean {
  return (
    error instanceof TransportError || error instanceof OffsetTooLargeError || error instanceof NoBrokerReachableError
  )
}

/** So often a coordinator is asked again that has just been elected, and reads its partitions. ms */
const LOADING_RETRY_MS = 200

/** An answer that is not "I am still loading", if one comes in time. @throws TransportError */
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
 * Calls `read` for every broker that coordinates something: that leads a partition of this internal topic. All at once. Never fails as a whole.
 * @param durationMs for all of it. ms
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
    // Not session.metadata: that would call fenced brokers down while others look at them.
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
          // Its own connection: large answers hold up nothing else.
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

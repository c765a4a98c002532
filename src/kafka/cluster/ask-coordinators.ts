import { ErrorCode, errorName, isRetriable } from '../protocol/error-codes.js'
import { DescribeTransactions } from '../protocol/rpc/describe-transactions.js'
import type { BrokerLink } from './broker-link.js'
import { coordinatingPartition } from './consumers.js'
import { isUnusableAnswer, probeIdsOf } from './coordinators.js'
import { askOffsets } from './read-group-offsets.js'
import type { UnloadedPartition } from './service.js'
import type { ClusterSession } from './session.js'
import { knownLeader, type PartitionState } from './snapshot.js'

/** A short timeout suffices, since a coordinator answers from memory. */
const ANSWER_MS = 5_000

interface Coordinator {
  readonly topic: string
  readonly name: string
  readonly permission: string
  /** Returns the error code for each id, or null if the broker is too old for the request. */
  ask(link: BrokerLink, ids: readonly string[], timeLeft: () => number): Promise<(readonly [string, number])[] | null>
}

const COORDINATORS: readonly Coordinator[] = [
  {
    topic: '__consumer_offsets',
    name: 'group',
    permission: 'groups',
    ask: async (link, ids, timeLeft) =>
      (await askOffsets(link, ids, [], timeLeft)).map((one) => [one.groupId, one.errorCode]),
  },
  {
    topic: '__transaction_state',
    name: 'transaction',
    permission: 'transactional ids',
    async ask(link, transactionalIds, timeLeft) {
      if ((await link.versionFor(DescribeTransactions, timeLeft())) === null) return null
      const { body } = await link.request(DescribeTransactions, { transactionalIds }, { timeoutMs: timeLeft() })
      return body.transactionStates.map((one) => [one.transactionalId, one.errorCode])
    },
  },
]

/**
 * Finds the partitions of __consumer_offsets and __transaction_state that their leaders have not loaded, which the
 * metadata does not show. Each of `brokers` is asked about an unused group id or transactional id for each partition
 * that it leads. A retriable error, such as COORDINATOR_LOAD_IN_PROGRESS, means that the partition is not loaded.
 * @param partitions all partitions of these topics, since their count decides which partition stores an id
 */
export async function askCoordinators(
  session: ClusterSession,
  partitions: readonly PartitionState[],
  brokers: readonly number[],
): Promise<{ unloaded: UnloadedPartition[]; notChecked: string[] }> {
  const timeLeft = session.countdown(ANSWER_MS)
  const notChecked = new Set<string>()
  const answers = COORDINATORS.flatMap(({ topic, name, permission, ask }) => {
    const all = partitions.filter((state) => state.topic === topic)
    const skip = (why: string): [] => {
      notChecked.add(`the ${name} coordinators (${why})`)
      return []
    }
    return [...Map.groupBy(all, (state) => knownLeader(state.leader))].map(
      async ([leader, led]): Promise<UnloadedPartition[]> => {
        const link = leader !== null && brokers.includes(leader) ? session.connections.link(leader) : null
        if (leader === null || link === null) return []
        const ids = probeIdsOf({ indexes: led.map(({ partition }) => partition), total: all.length })
        const codes = await ask(link, ids, timeLeft).catch((error: unknown) =>
          isUnusableAnswer(error) ? skip(`broker ${leader} did not answer`) : Promise.reject(error),
        )
        return (codes ?? skip('needs Kafka 3.0')).flatMap(([id, code]) => {
          if (code === ErrorCode.GROUP_AUTHORIZATION_FAILED || code === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
            return skip(`needs Describe on all ${permission}`)
          const state = led.find(({ partition }) => partition === coordinatingPartition(id, all.length))
          return state !== undefined && isRetriable(code) ? { state, leader, error: errorName(code) } : []
        })
      },
    )
  })
  return { unloaded: (await Promise.all(answers)).flat(), notChecked: [...notChecked] }
}

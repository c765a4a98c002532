import { ErrorCode } from '../../../kafka/protocol/error-codes.js'
import { DescribeProducers } from '../../../kafka/protocol/rpc/describe-producers.js'
import { DescribeTransactions } from '../../../kafka/protocol/rpc/describe-transactions.js'
import { ListTransactions } from '../../../kafka/protocol/rpc/list-transactions.js'
import { WriteTxnMarkers } from '../../../kafka/protocol/rpc/write-txn-markers.js'
import type { RequestOf } from '../../../kafka/protocol/schema/rpc.js'
import { api } from './api.js'
import { coordinates } from './coordinator.js'
import { localReplica } from './local-replica.js'

/** The producers in the asked broker's own log, leader or not. */
export const describeProducers = api({
  rpc: DescribeProducers,
  needs: { topic: 'READ' },
  handle(request, context) {
    const { cluster } = context
    const topics = request.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => {
        const fault = context.faultFor(name, partitionIndex)
        const local = localReplica(context, cluster.partition(name, partitionIndex))
        if (fault !== ErrorCode.NONE || typeof local === 'number') {
          const errorCode = fault === ErrorCode.NONE && typeof local === 'number' ? local : fault
          return { partitionIndex, errorCode, activeProducers: [] }
        }
        const { logEndOffset } = local.log
        // A replay writes over the offsets of a truncated marker, and does not bring it back.
        const isLost = (offset: number): boolean =>
          offset >= logEndOffset || local.partition.written.isProduced(local.log, offset)
        const activeProducers = cluster.transactions.flatMap(({ producerId, partitions }) => {
          const here = partitions.find(({ topic, partition }) => topic === name && partition === partitionIndex)
          if (here === undefined || isLost(here.start)) return []
          const isOpen = !here.isAborted && (here.endMarker === undefined || isLost(here.endMarker))
          return [
            {
              producerId: BigInt(producerId),
              producerEpoch: 0,
              coordinatorEpoch: 0,
              currentTxnStartOffset: isOpen ? BigInt(here.start) : -1n,
            },
          ]
        })
        const epochs = new Map(local.partition.written.producersIn(local.log).map(({ id, epoch }) => [id, epoch]))
        for (const [producerId, producerEpoch] of epochs)
          activeProducers.push({ producerId, producerEpoch, coordinatorEpoch: -1, currentTxnStartOffset: -1n })
        return { partitionIndex, errorCode: ErrorCode.NONE, activeProducers }
      }),
    }))
    return { throttleTimeMs: 0, topics }
  },
  refuse: (request, { code }) => ({
    throttleTimeMs: 0,
    topics: request.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: code, activeProducers: [] })),
    })),
  }),
  named: (request) =>
    request.topics.flatMap(({ name, partitionIndexes }) =>
      partitionIndexes.map((partition) => ({ topic: name, partition })),
    ),
})

/** Simulated logs have no control batches, so the marker only ends the transaction, and takes no offset. */
export const writeTxnMarkers = api({
  rpc: WriteTxnMarkers,
  needs: { cluster: 'ALTER' },
  handle: (request, context) =>
    markerAnswer(request, (producerId, topic, index) => {
      const { cluster, broker } = context
      const fault = context.faultFor(topic, index)
      if (fault !== ErrorCode.NONE) return fault
      if (cluster.partition(topic, index)?.registration.current.leader !== broker.id)
        return ErrorCode.NOT_LEADER_OR_FOLLOWER
      cluster.transactions = cluster.transactions.map((one) => ({
        ...one,
        partitions: one.partitions.map((here) =>
          BigInt(one.producerId) === producerId && here.topic === topic && here.partition === index
            ? { ...here, isAborted: true }
            : here,
        ),
      }))
      return ErrorCode.NONE
    }),
  refuse: (request, { code }) => markerAnswer(request, () => code),
})

function markerAnswer(
  { markers }: RequestOf<typeof WriteTxnMarkers>,
  codeOf: (producerId: bigint, topic: string, index: number) => number,
) {
  return {
    markers: markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((index) => ({
          partitionIndex: index,
          errorCode: codeOf(producerId, name, index),
        })),
      })),
    })),
  }
}

export const listTransactions = api({
  rpc: ListTransactions,
  handle({ stateFilters, producerIdFilters }, context) {
    const own = context.cluster.transactions.filter(
      ({ transactionalId, state, producerId, refused }) =>
        !refused &&
        coordinates(context, '__transaction_state', transactionalId) &&
        (stateFilters.length === 0 || stateFilters.includes(state)) &&
        (producerIdFilters.length === 0 || producerIdFilters.includes(BigInt(producerId))),
    )
    return {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      unknownStateFilters: [],
      transactionStates: own.map(({ transactionalId, producerId, state }) => ({
        transactionalId,
        producerId: BigInt(producerId),
        transactionState: state,
      })),
    }
  },
  refuse: (_request, { code }) => ({
    throttleTimeMs: 0,
    errorCode: code,
    unknownStateFilters: [],
    transactionStates: [],
  }),
})

export const describeTransactions = api({
  rpc: DescribeTransactions,
  handle({ transactionalIds }, context) {
    const transactionStates = transactionalIds.map((transactionalId) => {
      const found = context.cluster.transactions.find((one) => one.transactionalId === transactionalId)
      if (found?.refused) return refusedTransaction(transactionalId, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
      if (!coordinates(context, '__transaction_state', transactionalId)) {
        return refusedTransaction(transactionalId, ErrorCode.NOT_COORDINATOR)
      }
      if (found === undefined) return refusedTransaction(transactionalId, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND)
      // The coordinator no longer lists partitions that have their end marker.
      const open = found.partitions.filter(({ endMarker }) => endMarker === undefined)
      return {
        ...refusedTransaction(transactionalId, ErrorCode.NONE),
        transactionState: found.state,
        producerId: BigInt(found.producerId),
        topics: [...Map.groupBy(open, ({ topic }) => topic)].map(([topic, some]) => ({
          topic,
          partitions: some.map(({ partition }) => partition),
        })),
      }
    })
    return { throttleTimeMs: 0, transactionStates }
  },
  refuse: ({ transactionalIds }, { code }) => ({
    throttleTimeMs: 0,
    transactionStates: transactionalIds.map((id) => refusedTransaction(id, code)),
  }),
})

function refusedTransaction(transactionalId: string, errorCode: number) {
  return {
    errorCode,
    transactionalId,
    transactionState: '',
    transactionTimeoutMs: 60_000,
    transactionStartTimeMs: -1n,
    producerId: -1n,
    producerEpoch: 0,
    topics: [],
  }
}

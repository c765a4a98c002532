import type { ClusterRecords } from '../../../src/kafka/cluster/records.js'

const unused = () => Promise.reject(new Error('a model of a cluster takes no records'))

/** The records of a model that knows only offsets and epochs. No batch can be fetched. */
export const NO_BATCHES: ClusterRecords = {
  fetch: async (_, wanted) =>
    wanted.map(({ topic, partition }) => ({
      topic,
      partition,
      kind: 'error',
      code: -1,
      text: 'UNKNOWN_SERVER_ERROR',
      retriable: false,
    })),
  topicLimits: unused,
  produce: unused,
}

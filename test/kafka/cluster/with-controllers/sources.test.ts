import { expect, test } from 'vitest'
import type { ClusterSession } from '../../../../src/kafka/cluster/session.js'
import type { ClusterSnapshot } from '../../../../src/kafka/cluster/snapshot.js'
import type { NodesRead } from '../../../../src/kafka/cluster/with-controllers/from-hosts.js'
import { Sources } from '../../../../src/kafka/cluster/with-controllers/sources.js'

const session = {
  silence: null,
  clusterId: async () => 'shop',
  connections: {},
  options: { bootstrapServers: [], endpoints: new Map() },
} as unknown as ClusterSession

/** Node 1 leads a quorum with a topic of its own, and has ended node 2, whose copy has the others. */
const snapshot = {
  clusterId: 'shop',
  problems: [],
  partitions: [{ topic: 'created-since' }],
  brokers: [{ id: 1, state: 'up' }],
  quorum: { leader: 1, voters: [{ id: 1 }, { id: 2, caughtUp: false }] },
} as unknown as ClusterSnapshot
const onHosts = {
  clusterId: 'shop',
  image: null,
  nodes: [
    { id: 1, isVoter: true, process: 'serving', standing: 'best', problem: null },
    { id: 2, isVoter: true, process: 'stopped', standing: 'fork', problem: 'its log parts at offset 0' },
  ],
} as unknown as NodesRead

test.each([
  [true, ['noQuorum']],
  [false, []],
])('beside a topic, the copies are compared if a look disputes one: %s', async (isDisputed, codes) => {
  const sources = new Sources(
    null,
    async () => onHosts,
    null,
    async () => isDisputed,
  )
  const { problems } = await sources.either(
    session,
    () => sources.withQuorumChecked(session, snapshot, null),
    () => expect.fail(),
  )
  expect(problems.map(({ code }) => code)).toEqual(codes)
})

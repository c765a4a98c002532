import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { costOfStopping } from '../../../src/incident/detectors/stopping-cost.js'
import type { PartitionState } from '../../../src/kafka/cluster/snapshot.js'
import { ledStanding } from '../../../src/kafka/replication/in-sync.js'

it('a partition is under min ISR only with fewer in sync than it can have, whatever is configured', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 4 }), fc.nat(3), (count, minimum, out) => {
      const replicas = [1, 2, 3, 4].slice(0, count)
      const isr = replicas.slice(0, Math.max(1, count - out))
      const state: PartitionState = {
        topic: 't',
        topicId: null,
        partition: 0,
        leader: 1,
        leaderEpoch: 0,
        replicas,
        isr,
        elr: null,
        lastKnownElr: null,
        offlineReplicas: [],
      }
      const config = {
        minInsyncReplicas: minimum,
        uncleanLeaderElection: false,
        cleanupPolicy: 'delete',
        remoteStorage: false,
      }
      const topicConfigs = new Map([['t', config]])
      const needed = Math.min(minimum, count)
      expect(ledStanding(state, { topicConfigs }) === 'underMinIsr').toBe(isr.length < needed)
      const last = isr.at(-1)!
      const { underMinIsr } = costOfStopping(new Set([last]), [state], topicConfigs)
      expect(underMinIsr).toBe(isr.length > 1 && isr.length === needed ? 1 : 0)
    }),
  )
})

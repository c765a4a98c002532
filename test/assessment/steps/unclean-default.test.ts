import { expect, test } from 'vitest'
import { uncleanElectionTopics } from '../../../src/assessment/steps/check-start.js'
import { worldOf } from '../../../src/assessment/steps/world.js'
import { update } from '../../../src/incident/update.js'
import { partition, snapshotOf } from '../repair/night.js'
import { observedNight } from '../repair/night-guide.js'
import { blackoutOf } from './blackout-world.js'

/** The topics whose unclean election setting is unknown after a blackout, once a broker answers again. */
function unknownAfterBlackout(votersWithUncleanOff: number[]): readonly string[] {
  const { reading, incident } = blackoutOf({}, 'controller', 'controller', 'controller')
  const nodes = reading.snapshot.nodes!.map((node) =>
    votersWithUncleanOff.includes(node.id) ? { ...node, hasUncleanOff: true as const } : node,
  )
  const onHosts = { ...reading, snapshot: { ...reading.snapshot, nodes } }
  const known = update(incident, { type: 'observed', reading: onHosts, servers: [], at: new Date() })

  const config = { ...reading.snapshot.topicConfigs.get('orders')!, uncleanLeaderElectionOfBroker: true as const }
  const brokers = [1, 2, 3].map((id) => [id, id === 1 ? 'up' : 'down'] as const)
  const partitions = [partition({ replicas: [2, 3], offlineReplicas: [2, 3] })]
  const fromBroker = {
    ...snapshotOf({ brokers, partitions }),
    topicConfigs: new Map([['orders', config]]),
    quorum: { leader: 100, voters: [] } as never,
  }
  return uncleanElectionTopics(worldOf(observedNight(fromBroker, []).reading, known)).unknown
}

test("the voters' default, which was read on their hosts, is still known once a broker answers", () => {
  expect(unknownAfterBlackout([1, 2, 3])).toEqual([])
  expect(unknownAfterBlackout([1, 2])).toEqual(['orders'])
})

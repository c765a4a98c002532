import { expect, test } from 'vitest'
import { played } from '../played.js'
import { emptiedScenario } from './emptied-scenario.js'

test.each(['before', 'after'])(
  'a disk that is declared emptied %s its broker returns counts as unread',
  async (when) => {
    const scenario = emptiedScenario([1, 2, 3], [1], [1, 3])
    scenario.topics[0]!.partitions[0]!.lastKnownElr = [3]
    const { run, simulator } = await played(scenario)
    const events = [() => run('declare', '--broker', '1', '--disks', 'emptied'), () => simulator.apply({ brokerUp: 1 })]
    await run('status')
    for (const happen of when === 'before' ? events : events.toReversed()) {
      await happen()
      await run('status')
    }
    expect(JSON.parse((await run('incident', 'show', '--json')).stdout).totals.unreadBrokers).toEqual([1, 3])
  },
)

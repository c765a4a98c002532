import { describe, expect, it } from 'vitest'
import { awaitedBy } from '../../../../../src/console/screens/plan/draft/ask-whether-gone.js'
import { riskText } from '../../../../../src/views/risks.js'
import { WatchedNight } from '../../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../../app/night-console.js'

// "gone" is asked of brokers that are away, never of one that is up.

describe('brokers to wait for', () => {
  it('are those that are away and may hold more, not one that is up with a failed disk', async () => {
    const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'down' })
      .add('orders', 0, { 1: 100, 2: 90, 3: 120 }, { lastKnownElr: [3] })
      .add('orders', 1, { 1: 100, 2: 120 }, { isr: [2], offlineReplicas: [2] })
    const console = new NightConsole(night)
    await console.read()
    const { partitions } = console.data.outage!
    expect(partitions.map(({ group }) => group)).toEqual(['B', 'A'])
    expect(awaitedBy(partitions, console.data)).toEqual({ brokers: [3], partitions: 1 })
    expect(awaitedBy(partitions.slice(1), console.data).brokers).toEqual([])
    await console.press('o')
    await console.press('P')
    expect(console.wanted).toBe('gone 3')
    // Confirmed for broker 3: only the partition that misses broker 2 still wants an acknowledgement.
    await console.press('gone 3\r')
    await console.press('a')
    expect(JSON.stringify(console.ui.overlay)).toContain(
      riskText('betterMissing', Array(2).fill({ topic: 'orders', partition: 0 })),
    )
    await console.close()
  })
})

import { describe, expect, it } from 'vitest'
import type { Capabilities } from '../../../../../src/kafka/cluster/cluster.js'
import { settled, WatchedNight } from '../../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../../app/night-console.js'
import { DrawnConsole } from '../../shown-scenario.js'

// In ZooKeeper mode the last leader stays in the ISR, and no ELR is reported; the console elects as always. Where brokers are neither in KRaft nor in
// ZooKeeper mode it elects only if the method was named, and says so before anything is typed.

function night(mode: Capabilities['mode'] = 'zookeeper') {
  const cluster = new WatchedNight({ 1: 'up', 2: 'up', 3: 'down' }).add(
    'orders',
    0,
    { 1: 100, 2: 90, 3: 120 },
    { isr: [3], elr: null, lastKnownElr: null },
  )
  cluster.mode = mode
  return cluster
}

async function planned(console: NightConsole) {
  await console.read()
  await console.press('b')
  await console.press(`${console.wanted}\r`)
  await settled()
}

describe('a console in ZooKeeper mode', () => {
  it('groups by the ISR, and says that no ELR was told', async () => {
    const console = new NightConsole(night())
    await console.read()
    const inB = console.data.outage?.groups.find(({ id }) => id === 'B')?.partitions
    expect(inB).toMatchObject([{ topic: 'orders', partition: 0 }])
    const { text } = new DrawnConsole(console.data, { columns: 120, rows: 50 }).show('compare', {
      partition: 'orders-0',
    })
    expect(text).toContain('ISR 3')
    expect(text).toContain('ELR unknown')
    await console.close()
  })

  it('with unknown brokers refuses to elect before anything is typed, and names the option', async () => {
    const console = new NightConsole(night('unknown'))
    await planned(console)
    expect(console.screen).toBe('plan')
    await console.press('a')
    expect(console.wanted).toBeNull()
    expect(console.ui.notice?.text).toContain('not known to be Kafka')
    expect(console.ui.notice?.text).toContain('--election-method reorder')
    expect(console.orders).toEqual([])
    await console.close()
  })

  it('elects, and knows the mode', async () => {
    const console = new NightConsole(night())
    await planned(console)
    await console.press('a')
    expect(console.wanted).toBe('elect 1 partition')
    await console.press('elect 1 partition\r')
    await settled(() => console.orders.length > 0)
    expect(console.orders).toMatchObject([{ plan: { partitions: [{ topic: 'orders', partition: 0 }] } }])
    expect(console.data.plan?.target).toMatchObject({ capabilities: { mode: 'zookeeper' } })
    await console.close()
  })
})

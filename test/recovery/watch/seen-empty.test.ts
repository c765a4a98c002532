import { describe, expect, it } from 'vitest'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { emptiedBrokersUnsafeToStart } from '../../../src/incident/detectors/seen-empty.js'
import type { Outage } from '../../../src/recovery/watch/outage.js'
import type { Watch } from '../../../src/recovery/watch/watch.js'
import { memoryPorts } from '../../console/steps-on.js'
import { memoryStore } from '../../memory-store.js'
import { cellsOf } from '../../views/partition-cells.js'
import { planOfAll, shownLogsOf } from './outage-of.js'
import { settled, WatchedNight } from './watched-night.js'

// A broker that was emptied and then stopped, as its alarm says, carries its warning on: in the groups and the plan, in the
// console that saw it, in one that is opened later, and as long as nothing was elected. The command line does the same (test/cli/safety.long.test.ts).

/** 1 led last and came up with an empty log of a-0; b-0 has its leader away with 1, whose log of it no one saw empty. */
function emptied() {
  return new WatchedNight({ 1: 'up', 2: 'up', 9: 'down' })
    .add('a', 0, { 1: 0, 2: 50, 9: 50 }, { elr: [1], lastKnownElr: [1] })
    .add('b', 0, { 2: 50, 9: 50 }, { elr: [9], lastKnownElr: [9] })
}

function stop(night: WatchedNight) {
  night.brokers.set(1, 'down')
  night.alter('a-0', { offlineReplicas: [1, 9] })
}

async function shown(night: WatchedNight, live: Watch) {
  night.show(true)
  await settled(() => {
    const { outage } = live.current()
    return outage !== null && !shownLogsOf(outage).includes(undefined)
  })
  await settled()
  return live.current().outage!
}

const rememberedFactsIn = ({ assessment }: Outage) =>
  emptiedBrokersUnsafeToStart(assessment!.incident.remembered.seenEmpty, assessment!.reading.snapshot)

describe.each([
  ['keeps what it saw', false],
  ['reads what an earlier run saw', true],
])('a watcher %s', (_, another) => {
  it('warns of a broker that was emptied, after it was stopped', async () => {
    const night = emptied()
    const memory = memoryStore(NOTHING_REMEMBERED)
    let live = night.watch({ ports: memoryPorts(memory) })
    const standing = await shown(night, live)
    expect(standing.alarms.map(({ code, broker }) => [code, broker])).toEqual([['emptyLogMayLead', 1]])
    expect(rememberedFactsIn(standing)).toEqual([])
    if (another) {
      await live.stop()
      live = night.watch({ ports: memoryPorts(memory) })
    }
    stop(night)
    const after = await shown(night, live)
    expect(after.alarms).toEqual([])
    expect(rememberedFactsIn(after)).toMatchObject([{ broker: 1, partitions: [{ topic: 'a', partition: 0 }] }])
    // Its old log is gone: nothing waits for it.
    expect(after.partitions.map((one) => cellsOf(one, after).verdict)).toEqual([
      'waits for broker 9',
      'waits for broker 9',
    ])
    const warnings = planOfAll(after).partitions.flatMap((one) =>
      one.warnings.map(({ code, text }) => [one.topic, code, text]),
    )
    expect(warnings).toContainEqual(['a', 'seenEmpty', expect.stringContaining('was seen with an EMPTY log before')])
    expect(warnings).toContainEqual(['b', 'betterMissing', expect.stringContaining('probably hold')])
    await live.stop()
  })

  it('forgets it once a leader was elected, or its old log is back', async () => {
    for (const [end, isElected] of [
      [(night: WatchedNight) => night.alter('a-0', { leader: 2, leaderEpoch: 5, isr: [2] }), true],
      [
        (night: WatchedNight) => {
          night.brokers.set(1, 'up')
          night.alter('a-0', { offlineReplicas: [9] }, { 1: 60, 2: 50, 9: 50 })
        },
        false,
      ],
    ] as const) {
      const night = emptied()
      const memory = memoryStore(NOTHING_REMEMBERED)
      let live = night.watch({ ports: memoryPorts(memory) })
      await shown(night, live)
      stop(night)
      await shown(night, live)
      expect(memory.kept.seenEmpty).toHaveLength(1)
      if (another) {
        await live.stop()
        live = night.watch({ ports: memoryPorts(memory) })
      }
      end(night)
      const after = await shown(night, live)
      expect(rememberedFactsIn(after)).toEqual([])
      // What was elected is no danger any more: kept for the repair of its disk.
      expect(memory.kept.seenEmpty).toEqual(isElected ? [expect.objectContaining({ partitions: [] })] : [])
      await live.stop()
    }
  })
})

describe('a plan under an alarm', () => {
  it('warns of a leader that the alarm says to stop', async () => {
    const night = emptied().add('c', 0, { 1: 70, 2: 20 })
    const live = night.watch()
    const outage = await shown(night, live)
    const planned = planOfAll(outage).partitions.find(({ topic }) => topic === 'c')
    expect(planned?.designatedLeader).toBe(1)
    expect(planned?.warnings.map(({ code }) => code)).toContain('alarmedLeader')
    await live.stop()
  })
})

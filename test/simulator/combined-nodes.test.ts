import { describe, expect, it } from 'vitest'
import { Metadata } from '../../src/kafka/protocol/rpc/metadata.js'
import { ask, log, scenarioOf, start, TestClient } from './client.js'
import { HandClock } from './hand-clock.js'

const logs = Object.fromEntries([1, 2, 3].map((id) => [id, log(0, 10, [[0, 0]])]))
const topics = [{ name: 't', partitions: [{ partition: 0, assignment: [1, 2, 3], leader: 1, isr: [1, 2, 3], logs }] }]

async function combined(parts: object = {}) {
  const clock = new HandClock()
  const running = await start(scenarioOf({ topics, quorum: { voters: [1, 2, 3] }, ...parts }), { clock })
  const kill = (broker: number) => running.apply({ brokerDown: { broker, kill: true, fencedAfterMs: 9_000 } })
  /** Moves the clock, and waits for what its timers do: events happen in turn. */
  const at = (ms: number) => {
    clock.to(ms)
    return running.apply({ appendRecords: { topic: 't', partition: 0, records: 1 } })
  }
  return { running, kill, at }
}

describe('a voter that is a broker', () => {
  it('stops with it, and another one leads while a majority runs', async () => {
    const { running } = await combined()
    await running.apply({ brokerDown: 1 })
    expect(running.inspect()).toMatchObject({ controller: 2, runningVoters: new Set([2, 3]) })
    await running.apply({ brokerDown: 2 })
    expect(running.inspect().controller).toBe(-1)
    expect(running.inspect().partition('t', 0)).toMatchObject({ leader: 3, isr: [3] })
  })

  it('leaves stale metadata that looks healthy, until a controller alone brings the majority back', async () => {
    const { running, kill, at } = await combined()
    await kill(1)
    await kill(2)
    await at(30_000)
    const stale = await ask(running, 3, Metadata, 12, { topics: null })
    expect(stale.brokers).toHaveLength(3)
    expect(stale.topics[0]?.partitions[0]).toMatchObject({ leaderId: 1, isrNodes: [1, 2, 3] })
    await running.apply({ controllerOnly: 2 })
    expect(running.inspect().partition('t', 0)).toMatchObject({ leader: 3, isr: [3] })
    await expect(TestClient.open(running, 2)).rejects.toThrow('ECONNREFUSED')
    await running.apply({ brokerUp: 2 })
    expect(running.inspect().partition('t', 0)?.isr).toEqual([3, 2])
  })

  it.each([
    [59_000, 'up'],
    [61_000, 'down'],
  ])('that restarts without a quorum, which returns after %i ms, is %s', async (ms, state) => {
    const { running, kill, at } = await combined()
    await kill(1)
    await kill(2)
    await running.apply({ brokerRestart: 3 })
    await expect(TestClient.open(running, 3)).rejects.toThrow('ECONNREFUSED')
    await at(ms)
    await running.apply({ controllerOnly: 1 })
    await running.apply({ controllerOnly: 2 })
    expect(running.inspect().brokers.get(3)).toBe(state)
  })

  it('votes from the beginning only if it is up or a controller only', async () => {
    const brokers = (controllerOnly: boolean) =>
      [1, 2, 3].map((id) => ({ id, logDirs: ['/data/a'], ...(id === 1 ? {} : { state: 'down', controllerOnly }) }))
    expect((await combined({ brokers: brokers(false), topics: [] })).running.inspect().controller).toBe(-1)
    expect((await combined({ brokers: brokers(true), topics: [] })).running.inspect().controller).toBe(1)
  })

  it('is the only broker that can be a controller only', () => {
    expect(() => scenarioOf({ events: [{ afterMs: 0, controllerOnly: 1 }] })).toThrow('not one of quorum.voters')
  })
})

it('a supervisor starts its broker after each stop, until it is switched off', async () => {
  const { running, at } = await combined()
  const stateAt = (ms: number) => at(ms).then(() => running.inspect().brokers.get(3))
  await running.apply({ supervise: { broker: 3, restartAfterMs: 2_000 } })
  await running.apply({ brokerDown: 3 })
  expect([await stateAt(1_999), await stateAt(2_000)]).toEqual(['down', 'up'])
  await running.apply({ brokerDown: 3 })
  expect(await stateAt(4_000)).toBe('up')
  await running.apply({ brokerDown: 3 })
  await running.apply({ supervise: { broker: 3 } })
  expect(await stateAt(60_000)).toBe('down')
})

import { afterEach, describe, expect, test, vi } from 'vitest'
import { type Played, played, unwrapped } from '../played.js'
import { emptiedScenario, logEnds, RECORDS, stepsOf } from './emptied-scenario.js'

const HOLD_MS = 30_000

afterEach(() => vi.useRealTimers())
const pass = (ms: number) => vi.setSystemTime(Date.now() + ms)
const next = async (night: Played) => (await stepsOf(night))[0]

/** Broker 1 is emptied and was just stopped. All records are on the brokers that are down. */
async function stopped(parts: object = {}, down = [2], fencedAfterMs = 0): Promise<Played> {
  vi.useFakeTimers({ toFake: ['Date'] })
  const scenario = emptiedScenario([1, 2], [1], down)
  // A broker without replicas keeps the cluster readable.
  const night = await played({ ...scenario, brokers: [...scenario.brokers, { id: 3, logDirs: ['/data'] }], ...parts })
  vi.stubEnv('KAFKA_RECOVERY_HOLD_MS', String(HOLD_MS))
  for (const broker of down) await night.run('declare', '--broker', String(broker), '--disks', 'intact')
  await night.walk(async ({ kind }) => kind !== 'stop')
  await night.simulator.apply({ brokerDown: { broker: 1, fencedAfterMs } })
  return night
}

describe('a protective stop', () => {
  test('holds up the next start, across runs, until it is seen to hold', async () => {
    const night = await stopped()
    expect(await next(night)).toMatchObject({ id: 'hold-1', kind: 'wait', broker: 1 })
    await expect(night.run('recover', '--step', 'start-2', '--yes')).rejects.toThrow('the next one is hold-1')
    pass(HOLD_MS - 1)
    expect((await next(night))?.id).toBe('hold-1')
    pass(1)
    expect((await next(night))?.id).toBe('start-2')
    await night.walk()
    expect(logEnds(night)).toEqual([RECORDS])
  })

  test.each([0, 1, 2, 3])('holds up the next start after %i readings during the shutdown', async (readings) => {
    const night = await stopped({}, [2], 3_600_000)
    for (let left = readings; left > 0; left--) {
      expect((await next(night))?.kind).not.toBe('stop')
      pass(HOLD_MS)
    }
    await night.simulator.apply({ brokerFenced: 1 })
    expect((await next(night))?.id).toBe('hold-1')
  })

  test('holds up no election, which ends the danger', async () => {
    const night = await stopped({}, [])
    expect((await stepsOf(night)).map(({ kind }) => kind)).toEqual(['elect', 'start'])
  })

  test('that a supervisor undoes is given again, with the cause, and is timed anew', async () => {
    const night = await stopped()
    await next(night)
    pass(HOLD_MS - 1)
    await night.simulator.apply({ brokerUp: 1 })
    await night.walk(async ({ kind }) => kind !== 'stop')
    expect(await next(night)).toMatchObject({ id: 'stop-1.2', accept: ['unprovenStop', 'supervised'] })
    expect(unwrapped((await night.run('status')).stdout)).toMatch(/a supervisor is restarting it.*To hold it down/)
    await night.simulator.apply({ brokerDown: 1 })
    await night.walk(async ({ kind }) => kind !== 'wait')
    pass(HOLD_MS - 1)
    expect((await next(night))?.id).toBe('hold-1')
    pass(1)
    await night.walk()
    expect(logEnds(night)).toEqual([RECORDS])
  })

  test.each([
    ['answers while it is fenced', {}, [{ brokerFenced: 1 }]],
    ['has fetched metadata between two readings', {}, [{ brokerFenced: 1 }, { brokerDown: 1 }]],
  ])('is timed anew when the broker %s', async (_, parts, events) => {
    const night = await stopped(parts)
    await next(night)
    pass(HOLD_MS)
    for (const event of events) await night.simulator.apply(event)
    expect((await next(night))?.id).toBe('hold-1')
  })

  test('is timed anew when the broker has registered, which also ends what was known of its disks', async () => {
    const night = await stopped({ bootstrapController: true })
    await next(night)
    pass(HOLD_MS)
    for (const event of [{ brokerFenced: 1 }, { brokerDown: 1 }]) await night.simulator.apply(event)
    expect((await next(night))?.id).toBe('declare-1')
    await night.run('declare', '--broker', '1', '--disks', 'emptied')
    expect((await next(night))?.id).toBe('hold-1')
  })

  test('can be vouched for by skipping the wait', async () => {
    const night = await stopped()
    await night.run('recover', '--step', 'hold-1', '--skip')
    expect((await next(night))?.id).toBe('start-2')
  })
})

test('a hold time that is no number is refused in one line', async () => {
  const night = await played(emptiedScenario([1, 2], [1]))
  vi.stubEnv('KAFKA_RECOVERY_HOLD_MS', '30s')
  await expect(night.run('status')).rejects.toThrow(/^KAFKA_RECOVERY_HOLD_MS: has to be a whole number/)
})

import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  isSlowedByUs,
  NO_THROTTLE,
  THROTTLE_SIDES,
  type ThrottleChange,
  type ThrottleSetting,
  throttleChanges,
  throttlesBy,
} from '../../../src/kafka/cluster/throttles.js'
import { CONFIG_OPERATIONS } from '../../../src/kafka/protocol/rpc/incremental-alter-configs.js'
import { applyOperation } from '../../../src/simulator/server/handlers/configs.js'

const [broker, topic, side] = [
  fc.integer({ min: 0, max: 3 }),
  fc.constantFrom('a', 'b'),
  fc.constantFrom(...THROTTLE_SIDES),
]
const partition = fc.constantFrom(0, 1, 100)
const entries = fc
  .uniqueArray(
    fc.tuple(partition, broker).map((entry) => entry.join(':')),
    { minLength: 1 },
  )
  .map(String)
const keyOf = ({ of, name, side }: ThrottleSetting): string => `${of} ${name} ${side}`
const foreign = fc.uniqueArray<ThrottleSetting, string>(
  fc.oneof(
    fc.record({
      of: fc.constant('broker' as const),
      name: broker.map(String),
      side,
      value: fc.constantFrom('0', '1024', null),
    }),
    fc.record({ of: fc.constant('topic' as const), name: topic, side, value: fc.oneof(fc.constant('*'), entries) }),
  ),
  { selector: keyOf },
)
const replicas = fc.uniqueArray(fc.record({ topic, partition, leader: broker, follower: broker }), {
  selector: (one) => `${one.topic} ${one.partition}`,
})

function applied(before: readonly ThrottleSetting[], changes: readonly ThrottleChange[]): ThrottleSetting[] {
  const settings = new Map(before.map((setting) => [keyOf(setting), setting]))
  for (const { operation, ...change } of changes) {
    const config = new Map([['key', settings.get(keyOf(change))?.value ?? '']])
    applyOperation(config, 'key', CONFIG_OPERATIONS[operation], change.value)
    if (config.has('key')) settings.set(keyOf(change), { ...change, value: config.get('key')! })
    else settings.delete(keyOf(change))
  }
  return [...settings.values()].sort((a, b) => keyOf(a).localeCompare(keyOf(b)))
}

test('an entry that someone adds to a list after it was read stays', () => {
  const list = { of: 'topic', name: 'a', side: 'follower' } as const
  const slowed = [{ topic: 'a', partition: 1, leader: 0, follower: 2 }]
  const changes = throttleChanges([{ ...list, value: '000:2' }], { bytesPerSecond: 1_024, slowed, exempt: [] })
  expect(applied([{ ...list, value: '000:2,5:3' }], changes)).toContainEqual({ ...list, value: '5:3,001:2' })
})

test("wherever runs are killed, other people's throttles stay, and the next run removes all of ours", async () => {
  await fc.assert(
    fc.property(foreign, fc.array(fc.tuple(replicas, fc.nat(20)), { maxLength: 3 }), (theirs, runs) => {
      let settings = applied(theirs, [])
      for (const [slowed, killedAfter] of runs) {
        const changes = throttleChanges(settings, { bytesPerSecond: 1_024, slowed, exempt: [] })
        settings = applied(settings, changes.slice(0, killedAfter))
        expect(throttlesBy('others', settings)).toEqual(applied(theirs, []))
        if (throttlesBy('us', settings).length > 0) expect(settings.some(({ of }) => of === 'broker')).toBe(true)
      }
      expect(applied(settings, throttleChanges(settings, NO_THROTTLE))).toEqual(applied(theirs, []))
    }),
  )
})

test('no throttle of ours slows an exempt replica, whatever other lists name', async () => {
  await fc.assert(
    fc.property(foreign, replicas, fc.nat(3), (theirs, all, split) => {
      const wanted = { bytesPerSecond: 1_024, slowed: all.slice(split), exempt: all.slice(0, split) }
      const settings = applied(theirs, throttleChanges(theirs, wanted))
      expect([isSlowedByUs(settings, wanted.exempt), throttleChanges(settings, wanted)]).toEqual([false, []])
    }),
  )
})

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import type { Watched } from '../../../src/recovery/watch/watch.js'
import { runs } from '../../runs.js'
import { shownLogsOf } from './outage-of.js'
import { WatchedNight } from './watched-night.js'

type Happening = (night: WatchedNight) => void

const NAMES = ['a-0', 'a-1', 'b-0', '__consumer_offsets-3']
const BROKERS = [1, 2, 9]
const broker = fc.constantFrom(...BROKERS)
const name = fc.constantFrom(...NAMES)
const end = fc.constantFrom(0, 50, 90, 100)

const happening: fc.Arbitrary<Happening> = fc.oneof(
  fc.tuple(broker, fc.constantFrom('up', 'down', 'fenced' as const)).map(
    ([id, state]): Happening =>
      (night) =>
        void night.brokers.set(id, state),
  ),
  fc.tuple(name, fc.option(broker)).map(
    ([partition, leader]): Happening =>
      (night) => {
        if (night.partitions.has(partition)) night.alter(partition, { leader })
      },
  ),
  fc.tuple(name, fc.subarray(BROKERS), fc.subarray(BROKERS), fc.subarray(BROKERS, { maxLength: 1 })).map(
    ([partition, isr, elr, lastKnownElr]): Happening =>
      (night) => {
        if (night.partitions.has(partition)) night.alter(partition, { isr, elr, lastKnownElr })
      },
  ),
  fc.tuple(name, fc.tuple(end, end, end)).map(
    ([partition, [one, two, nine]]): Happening =>
      (night) =>
        void night.add(partition.replace(/-\d+$/, ''), Number(partition.at(-1)), { 1: one, 2: two, 9: nine }),
  ),
  name.map(
    (partition): Happening =>
      (night) =>
        void night.partitions.delete(partition),
  ),
  name.map(
    (partition): Happening =>
      (night) => {
        if (!night.reassigning.delete(partition)) night.reassigning.add(partition)
      },
  ),
  fc.boolean().map(
    (full): Happening =>
      (night) =>
        night.show(full),
  ),
  fc.constant<Happening>((night) => {
    night.clock.pass(30_000)
    night.show(true)
  }),
)
const turns = fc.array(fc.tuple(happening, fc.nat(3)), { maxLength: 25 })

/** What must hold of all that is ever published. */
function checkItself({ outage, steps }: Watched): void {
  const { partitions = [] } = outage ?? {}
  expect(partitions.filter(({ state }) => state.leader !== null)).toEqual([])
  expect(steps.problem).toBeNull()
}

describe('whatever happens', () => {
  it('all that is shown is right in itself, and the last is as if made from nothing', async () => {
    await fc.assert(
      fc.property(turns, async (happenings) => {
        const night = new WatchedNight({ 1: 'up', 2: 'up', 9: 'down' }).add('a', 0, { 1: 100, 2: 90, 9: 100 })
        const live = night.watch()
        const published: Watched[] = []
        live.subscribe(() => published.push(live.current()))
        night.show()
        for (const [happen, pause] of happenings) {
          happen(night)
          for (let turn = 0; turn < pause; turn += 1) await new Promise((resolve) => setImmediate(resolve))
        }
        await live.readNow()
        await live.stop()
        for (const watched of published) checkItself(watched)

        const { outage, steps } = live.current()
        expect([steps.isCurrent, outage?.isReading]).toEqual([true, false])
        const offline = night.snapshot().partitions.filter(({ leader }) => leader === null)
        const { partitions } = outage!
        expect(
          timeless(
            shownLogsOf(outage!).map((evidence) => ({
              ...evidence!,
              elsewhere: undefined,
              committedEarlier: undefined,
              unknownOn: undefined,
              standing: undefined,
              seemsUnwritten: undefined,
            })),
          ),
        ).toEqual(timeless(offline.map((state) => night.evidenceOf(state))))
        const { logs } = steps.assessment!.reading
        expect(timeless(shownLogsOf(outage!).map((evidence) => evidence!))).toEqual(
          timeless(partitions.map((one) => logs.get(partitionName(one))!)),
        )
      }),
      { numRuns: runs(150) },
    )
  })
})

function timeless(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (key, part: unknown) => (key === 'readAt' ? undefined : part)))
}

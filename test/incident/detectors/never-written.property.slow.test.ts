import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import type { ScenarioEvent } from '../../../src/simulator/scenario.js'
import { runs } from '../../runs.js'
import { PlayedNight } from './played-night.js'

// Topics that nothing was ever written to look like emptied ones. No disk is lost here, so every alarm about an emptied log would be a wrong one.

const DIRS = ['/d1', '/d2']

/** The replicas of one partition, and the directory in which they are. */
interface Place {
  readonly replicas: readonly number[]
  readonly logDir: string
}

interface Layout {
  readonly brokers: readonly number[]
  readonly elr: boolean
  readonly minIsr: number
  /** Of the topic that nothing is written to. */
  readonly places: readonly Place[]
}

const layouts: fc.Arbitrary<Layout> = fc.constantFrom(3, 5).chain((count) => {
  const brokers = [1, 2, 3, 4, 5].slice(0, count)
  return fc.record({
    brokers: fc.constant(brokers),
    elr: fc.boolean(),
    minIsr: fc.constantFrom(1, 2),
    places: fc.array(
      fc.record({
        replicas: fc.shuffledSubarray(brokers, { minLength: 3, maxLength: 3 }),
        logDir: fc.constantFrom(...DIRS),
      }),
      { minLength: 1, maxLength: 12 },
    ),
  })
})

/** Broker 4 and 5 are no event where there are none. */
const broker = fc.integer({ min: 1, max: 5 })
const restarts = fc.array(
  fc.oneof(fc.record({ brokerDown: fc.record({ broker, kill: fc.boolean() }) }), fc.record({ brokerUp: broker })),
  { minLength: 3, maxLength: 14 },
)
const inAnyOrder = fc.shuffledSubarray([1, 2, 3, 4, 5], { minLength: 5 })
/** All go down, most often killed, and come back. */
const outage = fc
  .record({ down: inAnyOrder, kill: fc.boolean(), up: inAnyOrder })
  .map(({ down, kill, up }): ScenarioEvent[] => [
    ...down.map((id) => ({ brokerUp: id })),
    ...down.map((id) => ({ brokerDown: { broker: id, kill } })),
    ...up.map((id) => ({ brokerUp: id })),
  ])
const nights: fc.Arbitrary<readonly ScenarioEvent[]> = fc.oneof(
  restarts,
  fc.tuple(restarts, outage).map(([before, after]) => [...before, ...after]),
)

/** So that each directory of each broker has a replica. */
function everywhere(brokers: readonly number[]): Place[] {
  const from = (place: number) => brokers.map((_, index) => brokers[(place + index) % brokers.length]!).slice(0, 3)
  return DIRS.flatMap((logDir) => brokers.map((_, place) => ({ replicas: from(place), logDir })))
}

function open({ brokers, elr, minIsr, places }: Layout, unwritten: string, written: readonly string[]): PlayedNight {
  const topic = (name: string, at: readonly Place[]) => ({
    name,
    config: { 'min.insync.replicas': String(minIsr) },
    partitions: at.map(({ replicas, logDir }, partition) => {
      const log = { logDir, logStartOffset: 0, logEndOffset: 0, epochs: [[0, 0]] }
      const logs = Object.fromEntries(replicas.map((id) => [id, log]))
      return { partition, assignment: replicas, leader: replicas[0], leaderEpoch: 0, isr: replicas, logs }
    }),
  })
  return new PlayedNight({
    elr,
    brokers: brokers.map((id) => ({ id, logDirs: DIRS })),
    topics: [topic(unwritten, places), ...written.map((name) => topic(name, everywhere(brokers)))],
  })
}

/** Each broker in turn, with nothing lost; then each leads what it is to lead. */
async function rollingRestart(night: PlayedNight, brokers: readonly number[]): Promise<void> {
  for (const id of brokers) {
    await night.apply({ brokerDown: id })
    await night.apply({ brokerUp: id })
    night.controller.balanceLeaders()
  }
}

async function alarmsOver(
  night: PlayedNight,
  brokers: readonly number[],
  events: readonly ScenarioEvent[],
): Promise<string[]> {
  const found = new Set<string>()
  for (const event of events) {
    const about = event.brokerUp ?? event.brokerDown
    if (!brokers.includes(typeof about === 'object' ? about.broker : (about ?? 0))) continue
    await night.apply(event)
    if (night.down().length === brokers.length) continue
    const { alarms } = await night.situation(night.snapshot())
    for (const { code, text } of alarms) found.add(`${code}: ${text}`)
  }
  return [...found]
}

it.each([
  ['a new cluster', 'new', []],
  ['a cluster that has records of others in each directory', 'new', ['written']],
  ['the partitions of consumer groups that no group uses', '__consumer_offsets', ['written']],
])('no restart raises an alarm about topics that nothing was written to: %s', async (_, unwritten, written) => {
  await fc.assert(
    fc.property(layouts, fc.boolean(), nights, async (layout, rolled, events) => {
      const night = open(layout, unwritten, written)
      for (const topic of written) {
        for (const [partition] of everywhere(layout.brokers).entries()) {
          await night.apply({ appendRecords: { topic, partition, records: 9 } })
        }
      }
      if (rolled) for (const _round of [1, 2]) await rollingRestart(night, layout.brokers)
      expect(await alarmsOver(night, layout.brokers, events), night.story()).toEqual([])
    }),
    { numRuns: runs(100) },
  )
})

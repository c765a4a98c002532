import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { planProduce } from '../../../src/salvage/produce/produce-plan.js'
import { runs } from '../../runs.js'
import { batch, madeSalvage, record } from '../made-salvage.js'
import { hurriedClock, LIMITS, PlayedTopics } from './played-topic.js'
import { ALL, CHOICE, failuresOf, produce, TWO_LOGS, valuesIn } from './producing.js'

// Elections between and during the runs of `salvage produce` cut the topic anywhere, return to an earlier log, and others write to it.

const NAME = 'ledger-0'

/** Where a log is cut, of the batches that it has; and what others write then. */
const cut = fc.record({ kept: fc.double({ min: 0, max: 1, noNaN: true }), written: fc.nat(2) })
type Cut = typeof cut extends fc.Arbitrary<infer T> ? T : never

/** A run that loses its connections at this request, or sees an election there. */
const run = fc.record({ at: fc.nat(45), isAnswered: fc.boolean() })
type Interruption = typeof run extends fc.Arbitrary<infer T> ? T : never

/** What brokers know of producers. */
const memory = fc.constantFrom('kept', 'lost', 'lostBefore2.5')
type Memory = typeof memory extends fc.Arbitrary<infer T> ? T : never

class History {
  readonly topics = new PlayedTopics([NAME])

  constructor(memory: Memory = 'kept') {
    this.topics.forgetsProducers = memory !== 'kept'
    this.topics.refusesUnknown = memory === 'lostBefore2.5'
  }

  private readonly earlier: (readonly Buffer[])[] = []
  private others = 0

  /** An unclean election: the new leader has less, and is written to. */
  elect({ kept, written }: Cut, from: readonly Buffer[] = this.log): void {
    this.earlier.push([...this.log])
    this.topics.epoch += 1
    this.topics.logs.set(NAME, from.slice(0, Math.round(kept * from.length)))
    this.write(written)
  }

  /** Of a replica that was not elected before. */
  returnTo(index: number): void {
    const log = this.earlier[index % Math.max(1, this.earlier.length)]
    if (log !== undefined) this.elect({ kept: 1, written: 0 }, log)
  }

  write(times: number): void {
    for (let time = 0; time < times; time++) {
      this.others += 1
      this.topics.append(NAME, batch([], { records: [record(0, { value: Buffer.from(`other ${this.others}`) })] }))
    }
  }

  async interrupted(folder: string, { at, isAnswered }: Interruption) {
    let requests = 0
    this.topics.step = (_, isDone) => {
      if (isDone === isAnswered) requests += 1
      if (requests > at) throw new Error('connection lost')
    }
    await produce(this.topics, folder).catch(() => {})
    this.topics.step = () => {}
  }

  /** Runs that are interrupted, each before an election. */
  async play(folder: string, steps: readonly (readonly [Interruption, Cut])[]): Promise<void> {
    this.write(2)
    for (const [interruption, election] of steps) {
      await this.interrupted(folder, interruption)
      this.elect(election)
    }
  }

  get log(): readonly Buffer[] {
    return this.topics.logs.get(NAME) ?? []
  }

  get saved(): (string | null)[] {
    return valuesIn(this.topics).filter((value) => value?.startsWith('value-'))
  }
}

it('what elections cut between the runs is produced again, behind what they left, and once', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(run, cut), { maxLength: 4 }), memory, async (steps, known) => {
      const { folder } = await madeSalvage(TWO_LOGS.slice(0, 1))
      const history = new History(known)
      await history.play(folder, steps)
      const { records } = await planProduce(history.topics, 'made-cluster', [folder], CHOICE, { clock: hurriedClock() })
      const report = await produce(history.topics, folder)
      expect(failuresOf(report).filter((failure) => failure !== null)).toEqual([])
      expect(report.records - report.byEarlierRuns).toBe(records)
      expect(history.saved).toEqual(ALL)
      expect((await produce(history.topics, folder)).partitions).toEqual([])
    }),
    { numRuns: runs(80) },
  )
})

it('of a compacted topic each key has its newest value then', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(run, cut), { maxLength: 4 }), async (steps) => {
      const { folder } = await madeSalvage(TWO_LOGS.slice(0, 1))
      const history = new History()
      history.topics.limits = { ...LIMITS, isCompacted: true }
      await history.play(folder, steps)
      const others = valuesIn(history.topics).filter((value) => value?.startsWith('other'))
      expect(failuresOf(await produce(history.topics, folder)).filter((failure) => failure !== null)).toEqual([])
      const newest = new Map(history.topics.recordsIn(NAME).map(({ key, value }) => [String(key), String(value)]))
      // Others write the first key.
      const expected = ALL.map((value, index) => [`key-${index}`, index === 0 ? (others.at(-1) ?? value) : value])
      expect(Object.fromEntries(newest)).toEqual(Object.fromEntries(expected))
    }),
    { numRuns: runs(80) },
  )
})

it('elections during a run, or back to an earlier log, lead to all records once, or to a refusal that names --to', async () => {
  const step = fc.oneof(
    fc.record({ kind: fc.constant('interrupted' as const), run }),
    fc.record({ kind: fc.constant('cut' as const), cut }),
    fc.record({ kind: fc.constant('cutDuring' as const), at: fc.nat(45), cut }),
    fc.record({ kind: fc.constant('returned' as const), index: fc.nat(5) }),
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 6 }), memory, async (steps, known) => {
      const { folder } = await madeSalvage(TWO_LOGS.slice(0, 1))
      const history = new History(known)
      for (const one of steps) {
        if (one.kind === 'interrupted') await history.interrupted(folder, one.run)
        else if (one.kind === 'cut') history.elect(one.cut)
        else if (one.kind === 'returned') history.returnTo(one.index)
        else {
          let requests = 0
          history.topics.step = () => {
            requests += 1
            if (requests === one.at) history.elect(one.cut)
          }
          await produce(history.topics, folder)
          history.topics.step = () => {}
        }
      }
      // A run that finds a cut at its end leaves the rest to the next one.
      await produce(history.topics, folder)
      const failures = failuresOf(await produce(history.topics, folder)).filter((failure) => failure !== null)
      for (const failure of failures) expect(failure).toContain('--to')
      if (failures.length === 0) expect(history.saved).toEqual(ALL)
      expect(new Set(history.saved).size).toBe(history.saved.length)
    }),
    {
      numRuns: runs(80),
      examples: [
        // All of it was cut, another run began again, and an election brought it back.
        [
          [
            { kind: 'cutDuring', at: 26, cut: { kept: 0, written: 0 } },
            { kind: 'interrupted', run: { at: 9, isAnswered: false } },
            { kind: 'returned', index: 0 },
          ],
          'kept',
        ],
      ],
    },
  )
})

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type EpochStretch, RecordEpochSearch } from '../../../src/kafka/cluster/record-epoch-search.js'
import { runs } from '../../runs.js'

interface BatchLog {
  readonly start: number
  readonly end: number
  readonly batches: readonly EpochStretch[]
}

/** `fits`: how many batches an answer has room for. */
function run(
  { start, end, batches }: BatchLog,
  fits: number,
  before?: ConstructorParameters<typeof RecordEpochSearch>[2],
) {
  const search = new RecordEpochSearch(start, end, before)
  let probes = 0
  for (let probe = search.probe(); probe !== null; probe = search.probe()) {
    const from = probe
    probes += 1
    if (probes > 10_000) throw new Error('the search does not end')
    const first = batches.findIndex(({ to }) => to >= from)
    search.accept(first < 0 ? [] : batches.slice(first, first + fits))
  }
  return { ...search.result(), moved: search.moved, probes }
}

/** Batches one behind the other; some are compacted away, never the last. */
const logs = fc
  .tuple(
    fc.integer({ min: 0, max: 100 }),
    fc.array(
      fc.record({ step: fc.constantFrom(0, 0, 0, 1, 3), size: fc.integer({ min: 1, max: 9 }), gone: fc.boolean() }),
      { maxLength: 60 },
    ),
    fc.integer({ min: 0, max: 8 }),
  )
  .map(([begin, parts, cut]): BatchLog => {
    let [epoch, from] = [0, begin]
    const all = parts.map(({ step, size, gone }) => {
      epoch += step
      from += size
      return { epoch, from: from - size, to: from - 1, gone }
    })
    const batches = all.filter(({ gone }, index) => !gone || index === all.length - 1)
    // The log start may lie inside of a batch (DeleteRecords).
    return { start: Math.min(begin + cut, all[0]?.to ?? begin), end: from, batches }
  })

describe('the epochs of a log, by its records', () => {
  it('are those of its batches, whatever fits into an answer and was compacted away', async () => {
    await fc.assert(
      fc.property(logs, fc.integer({ min: 1, max: 5 }), (log, fits) => {
        const expected: { epoch: number; startOffset: number }[] = []
        let next = log.start
        for (const { epoch, to } of log.batches) {
          if (expected.at(-1)?.epoch !== epoch) expected.push({ epoch, startOffset: next })
          next = to + 1
        }
        const found = run(log, fits)
        expect(found).toMatchObject({ epochs: expected, epochCoverage: 'whole', moved: false })
        const last = log.batches.at(-1)
        expect(found.lastWrittenEpoch).toEqual(
          last === undefined ? { kind: 'none' } : { kind: 'epoch', epoch: last.epoch },
        )
      }),
      { numRuns: runs(1000) },
    )
  })

  it('take few answers: two and a search by halves for each change of epoch', () => {
    const batches = Array.from({ length: 100_000 }, (_, n) => ({
      epoch: n < 70_001 ? 3 : 8,
      from: n * 10,
      to: n * 10 + 9,
    }))
    const log = { start: 0, end: 1_000_000, batches }
    const { epochs, probes } = run(log, 1)
    expect(epochs).toEqual([
      { epoch: 3, startOffset: 0 },
      { epoch: 8, startOffset: 700_010 },
    ])
    expect(probes).toBeLessThan(24)
    // Read again it takes one.
    const before = { epochs, logStartOffset: 0, logEndOffset: 1_000_000 }
    expect(run(log, 1, before)).toMatchObject({ epochs, probes: 1 })
    expect(run({ ...log, end: 900_000 }, 1, before).probes).toBeGreaterThan(10)
  })

  it('are never joined from answers before and after a truncation', async () => {
    const moments = fc.record({ cutAt: fc.nat(), fetched: fc.nat(200), answersBefore: fc.nat(12) })
    await fc.assert(
      fc.property(logs, moments, (log, { cutAt, fetched, answersBefore }) => {
        const kept = log.batches.slice(0, cutAt % Math.max(1, log.batches.length))
        const last = kept.at(-1)
        // The leader has more records of the last common epoch, where the follower had those of a newer one.
        fc.pre(last !== undefined && last.epoch !== log.batches[kept.length]?.epoch)
        const records = Array.from({ length: fetched }, (_, index) => last.to + 1 + index)
        const after = [...kept, ...records.map((offset) => ({ epoch: last.epoch, from: offset, to: offset }))]
        const search = new RecordEpochSearch(log.start, log.end)
        for (let answers = 0, probe = search.probe(); probe !== null; answers += 1, probe = search.probe()) {
          const batches = answers < answersBefore ? log.batches : after
          search.accept(batches.filter(({ to }) => to >= probe).slice(0, 1))
        }
        if (search.moved) return
        const whole = answersBefore === 0 ? { ...log, batches: after } : log
        expect(search.result().epochs).toEqual(run(whole, 1).epochs)
      }),
      { numRuns: runs(300) },
    )
  })

  it('are unknown for messages of an old format, and a log that got shorter is read again', () => {
    const old = { epoch: -1, from: 0, to: 9 }
    expect(run({ start: 0, end: 10, batches: [old] }, 1)).toMatchObject({
      lastWrittenEpoch: { kind: 'unknown' },
      epochCoverage: 'none',
    })
    const newer = { epoch: 4, from: 10, to: 19 }
    expect(run({ start: 0, end: 20, batches: [old, newer] }, 1)).toMatchObject({
      epochs: [{ epoch: 4, startOffset: 10 }],
      epochCoverage: 'partial',
    })
    expect(run({ start: 0, end: 20, batches: [old] }, 1).moved).toBe(true)
  })
})

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { logSegments, type Segment, type SegmentKind } from '../../src/assessment/comparison/segments.js'
import type { ReplicaLog } from '../../src/kafka/cluster/replica-log.js'
import { lossOf } from '../../src/kafka/replication/loss.js'
import { barCells } from '../../src/views/log-bars.js'
import { histories, REPLICAS } from '../recovery/histories.js'
import { lostUnder, toldLog } from '../recovery/record-by-record.js'
import { replicaLog } from '../recovery/scenario-evidence.js'

const log = (broker: number, start: number, end: number, epochs: [number, number][] = [[0, start]]): ReplicaLog =>
  replicaLog(broker, { logStartOffset: start, logEndOffset: end, epochs })

const offsetsOf = (segments: readonly Pick<Segment, 'from' | 'to'>[]): number[] =>
  segments.flatMap(({ from, to }) => Array.from({ length: to - from }, (_, index) => from + index))
const ofKind = (segments: readonly Segment[], wanted: SegmentKind): number[] =>
  offsetsOf(segments.filter(({ kind }) => kind === wanted))

const elections = fc.tuple(histories(), fc.nat(REPLICAS - 1)).map(([simulated, leader]) => {
  const logs = simulated.map((one, broker) => toldLog(broker, one))
  return { simulated, logs, leader, segments: logs.map((one) => logSegments(one, logs, logs[leader]!)) }
})

describe('the segments of a log', () => {
  it('cover it exactly, and call truncated what the election loses, record by record', async () => {
    await fc.assert(
      fc.property(elections, ({ simulated, logs, leader, segments }) => {
        logs.forEach((one, broker) => {
          const own = segments[broker]!
          expect(offsetsOf(own)).toEqual(offsetsOf([{ from: one.logStartOffset, to: one.logEndOffset }]))
          const ranges = broker === leader ? [] : lossOf(logs[leader]!, one).ranges
          expect(ofKind(own, 'truncated')).toEqual(offsetsOf(ranges.map(({ from, to }) => ({ from, to: to + 1 }))))
          if (broker === leader) return
          expect(ofKind(own, 'truncated')).toHaveLength(lostUnder(simulated[leader]!, simulated[broker]!).length)
          expect(ofKind(segments[leader]!, 'shared')).toEqual(expect.arrayContaining(ofKind(own, 'shared')))
        })
      }),
    )
  })

  it('call no offset shared at which another log holds a different record', async () => {
    await fc.assert(
      fc.property(elections, ({ logs, segments }) => {
        for (const offset of ofKind(segments.flat(), 'shared')) {
          const holders = logs.filter((one) => one.logStartOffset <= offset && offset < one.logEndOffset)
          const epochs = holders.map((one) => one.epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch)
          expect(new Set(epochs).size).toBe(1)
        }
      }),
    )
  })

  it('draw retention as no loss, on either side', () => {
    const logs = [log(1, 500, 900), log(2, 0, 900)]
    const kinds = (leader: number) => logs.map((one) => logSegments(one, logs, logs[leader]!).map(({ kind }) => kind))
    expect(kinds(0)).toEqual([['shared'], ['expired', 'shared']])
    expect(kinds(1)).toEqual([['shared'], ['kept', 'shared']])
  })

  it('call the records beside a log without epochs neither shared nor only here', () => {
    const logs = [log(1, 0, 900), log(2, 0, 900, [])]
    expect(logs.map((one) => logSegments(one, logs, logs[0]!))).toEqual([
      [{ kind: 'unknown', from: 0, to: 900 }],
      [{ kind: 'unknown', from: 0, to: 900 }],
    ])
  })

  it('judge the records below an epoch history as the loss does, and never call them only here', async () => {
    const follower = fc.record({ epoch: fc.nat(2), from: fc.nat(29), end: fc.integer({ min: 1, max: 30 }) })
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 29 }), follower, (knownFrom, { epoch, from, end }) => {
        const logs = [log(1, 0, 30, [[2, knownFrom]]), log(2, 0, end, [[epoch, Math.min(from, end - 1)]])]
        const kind = lossOf(logs[0]!, logs[1]!).offsets === null ? 'unknown' : 'shared'
        const both = offsetsOf([{ from: 0, to: Math.min(knownFrom, end) }])
        for (const one of logs) {
          expect(ofKind(logSegments(one, logs, logs[0]!), kind)).toEqual(expect.arrayContaining(both))
        }
      }),
    )
  })
})

describe('bars on one scale', () => {
  it('never make an empty or shorter log look whole, nor hide a truncation, however narrow', async () => {
    await fc.assert(
      fc.property(elections, fc.integer({ min: 2, max: 90 }), ({ segments }, columns) => {
        const furthest = Math.max(...segments.flat().map(({ to }) => to))
        barCells(segments, columns).forEach((cells, broker) => {
          const own = segments[broker]!
          expect(cells).toHaveLength(columns)
          expect(cells.every((cell) => cell === null)).toBe(own.length === 0)
          expect(cells.at(-1) !== null).toBe(own.at(-1)?.to === furthest)
          expect(cells.includes('truncated')).toBe(ofKind(own, 'truncated').length > 0)
          if (columns >= 20) expect(new Set(cells.filter(Boolean))).toEqual(new Set(own.map(({ kind }) => kind)))
        })
      }),
    )
  })

  it('give a tail of 20 offsets in 48,210 a cell, and are otherwise in proportion', () => {
    const logs = [log(4, 0, 48_210), log(5, 0, 48_190), log(6, 0, 24_105)]
    const bars = barCells(
      logs.map((one) => logSegments(one, logs, logs[1]!)),
      20,
    )
    const text = bars.map((cells) => cells.map((kind) => kind?.[0] ?? ' ').join(''))
    expect(text).toEqual([`${'s'.repeat(19)}t`, `${'s'.repeat(19)} `, 's'.repeat(10).padEnd(20)])
  })
})

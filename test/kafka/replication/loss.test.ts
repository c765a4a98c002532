import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import { committedLossAtLeast } from '../../../src/kafka/replication/committed.js'
import { distinctOffsets, lossOf } from '../../../src/kafka/replication/loss.js'
import type { OffsetRange } from '../../../src/kafka/replication/ranges.js'
import { agreement, epochsKnownFrom } from '../../../src/kafka/replication/truncation.js'
import { outage } from '../../assessment/comparison/on-disk.js'
import { histories, REPLICAS } from '../../recovery/histories.js'
import {
  keptUnder,
  logEnd,
  lostUnder,
  type SimulatedLog,
  type SimulatedRecord,
  toldLog,
} from '../../recovery/record-by-record.js'
import { replicaLog } from '../../recovery/scenario-evidence.js'
import { runs } from '../../runs.js'
import { lossUnder } from './loss-under.js'

/** `npm run test:long` draws four times as many. */
const RUNS = { numRuns: runs(750) }
const pair = fc.tuple(fc.nat(REPLICAS - 1), fc.nat(REPLICAS - 1)).filter(([leader, follower]) => leader !== follower)

function records(ranges: readonly OffsetRange[]): SimulatedRecord[] {
  return ranges.flatMap(({ from, to, epoch }) =>
    Array.from({ length: to - from + 1 }, (_, i) => ({ offset: from + i, epoch: epoch! })),
  )
}

/** No replica has a role, so only the high watermarks count. */
function committedUnder(leader: ReplicaLog, logs: readonly ReplicaLog[]): number {
  return committedLossAtLeast(leader, lossUnder(leader, logs, []), logs, outage({ elr: [], lastKnownElr: [] }))
}

// Proves the interval arithmetic against logs that were really written, cut and copied, compared record by record.
describe('loss against a record-by-record comparison', () => {
  it('names exactly the records that a follower loses', async () => {
    await fc.assert(
      fc.property(histories(), pair, (logs, [l, f]) => {
        const loss = lossOf(toldLog(l, logs[l]!), toldLog(f, logs[f]!))
        const lost = lostUnder(logs[l]!, logs[f]!)
        expect(records(loss.ranges)).toEqual(lost)
        expect(loss.offsets).toBe(lost.length)
      }),
      RUNS,
    )
  })

  it('names no record that the leader had until retention deleted it', async () => {
    await fc.assert(
      fc.property(histories(), pair, (logs, [l, f]) => {
        const { deleted, records: left } = logs[l]!
        fc.pre(left.length > 0)
        const lost = records(lossOf(toldLog(l, logs[l]!), toldLog(f, logs[f]!)).ranges)
        expect(lost.filter(({ offset, epoch }) => deleted.get(offset) === epoch)).toEqual([])
      }),
      RUNS,
    )
  })

  it('counts each lost record once, however many replicas hold it', async () => {
    await fc.assert(
      fc.property(histories(), fc.nat(REPLICAS - 1), (logs, l) => {
        const told = logs.map((log, broker) => toldLog(broker, log))
        const loss = lossUnder(told[l]!, told, [0, 1, 2])
        const distinct = new Set(
          logs.flatMap((log) => lostUnder(logs[l]!, log).map(({ offset, epoch }) => `${epoch}@${offset}`)),
        )
        expect(loss.atLeast).toBe(distinct.size)
        expect(loss.known).toBe(distinct.size)
        const sum = loss.perReplica.reduce((total, { offsets }) => total + offsets!, 0)
        expect(sum).toBeGreaterThanOrEqual(loss.atLeast)
      }),
      RUNS,
    )
  })

  it('agrees on the offset from which a follower is cut', async () => {
    await fc.assert(
      fc.property(histories(), pair, (logs, [l, f]) => {
        const kept = keptUnder(logs[l]!, logs[f]!)
        fc.pre(kept.size > 0)
        expect(agreement(toldLog(l, logs[l]!), toldLog(f, logs[f]!))).toBe(Math.max(...kept) + 1)
      }),
      RUNS,
    )
  })

  it('counts as committed exactly the lost records that lie below the high watermark', async () => {
    await fc.assert(
      fc.property(histories(), pair, fc.nat(30), (logs, [l, f], lag) => {
        const leader = logs[l]!
        const follower = logs[f]!
        const highWatermark = Math.max(0, logEnd(follower) - lag)
        const committed = lostUnder(leader, follower).filter(({ offset }) => offset < highWatermark)
        const told = [toldLog(l, leader), toldLog(f, follower, highWatermark)]
        expect(committedUnder(told[0]!, told)).toBe(committed.length)
      }),
      RUNS,
    )
  })
})

/** The log as its broker reports it, with the epochs of its oldest records forgotten. */
function forgetful(broker: number, log: SimulatedLog, forgotten: number): ReplicaLog {
  const told = toldLog(broker, log)
  const from = told.logStartOffset + forgotten
  const floor = told.epochs.findLast(({ startOffset }) => startOffset <= from)
  if (forgotten === 0 || floor === undefined || from >= told.logEndOffset) return told
  const later = told.epochs.filter(({ startOffset }) => startOffset > from)
  const epochs = [{ epoch: floor.epoch, startOffset: from }, ...later]
  return { ...told, epochs, epochCoverage: 'partial' }
}

// The epochs of the oldest records are unknown on one side or on both.
describe('loss where a history does not reach down to the log start', () => {
  const forgotten = fc.tuple(fc.nat(12), fc.nat(12))

  it('is unknown or right, and names no record as lost that both hold', async () => {
    await fc.assert(
      fc.property(histories(), pair, forgotten, (logs, [l, f], [ofLeader, ofFollower]) => {
        const told = [forgetful(l, logs[l]!, ofLeader), forgetful(f, logs[f]!, ofFollower)]
        const loss = lossOf(told[0]!, told[1]!)
        const lost = lostUnder(logs[l]!, logs[f]!)
        if (loss.offsets !== null) expect(loss.offsets).toBe(lost.length)
        const offsets = new Set(lost.map(({ offset }) => offset))
        for (const { from, to } of loss.ranges) {
          for (let offset = from; offset <= to; offset++) expect(offsets).toContain(offset)
        }
        const under = lossUnder(told[0]!, told, [l, f])
        expect(under.known).toBe(loss.offsets)
        expect(under.atLeast).toBeLessThanOrEqual(lost.length)
      }),
      RUNS,
    )
  })

  it('stays known where the logs share a record of the epoch that they have forgotten', async () => {
    await fc.assert(
      fc.property(histories(), pair, forgotten, (logs, [l, f], [ofLeader, ofFollower]) => {
        const [leader, follower] = [forgetful(l, logs[l]!, ofLeader), forgetful(f, logs[f]!, ofFollower)]
        const from = Math.max(leader.logStartOffset, follower.logStartOffset)
        const knownFrom = Math.max(epochsKnownFrom(leader), epochsKnownFrom(follower))
        const epochs = [logs[l]!, logs[f]!].flatMap((log) =>
          [from, knownFrom].map((at) => log.records.find(({ offset }) => offset === at)?.epoch),
        )
        fc.pre(knownFrom > from && epochs.every((epoch) => epoch !== undefined && epoch === epochs[0]))
        expect(lossOf(leader, follower).offsets).toBe(lostUnder(logs[l]!, logs[f]!).length)
      }),
      { numRuns: runs(100) },
    )
  })

  it('is unknown where a follower may have rejoined with different records below the history', () => {
    const returned = replicaLog(2, { logStartOffset: 0, logEndOffset: 15, epochs: [[1, 12]] })
    const rejoined = replicaLog(3, {
      logStartOffset: 0,
      logEndOffset: 15,
      epochs: [
        [0, 0],
        [1, 9],
      ],
    })
    expect([lossOf(returned, rejoined).offsets, lossOf(rejoined, returned).offsets]).toEqual([null, null])
  })

  it('is unknown where the logs have the same epoch, but no record of it in common', () => {
    const returned = replicaLog(2, { logStartOffset: 0, logEndOffset: 15, epochs: [[1, 12]] })
    const shorter = replicaLog(3, { logStartOffset: 0, logEndOffset: 12, epochs: [[1, 0]] })
    expect(lossOf(returned, shorter).offsets).toBeNull()
  })

  it('is unknown after DeleteRecords and a crash, where Kafka cuts nothing and leaves the logs different', () => {
    const returned = replicaLog(2, { logStartOffset: 0, logEndOffset: 15, epochs: [[1, 12]] })
    const other = replicaLog(3, { logStartOffset: 0, logEndOffset: 9, epochs: [[0, 0]] })
    expect(agreement(returned, other)).toBe(9)
    expect(lossOf(returned, other)).toEqual({ broker: 3, offsets: null, ranges: [] })
    expect(lossUnder(returned, [returned, other], [2, 3])).toMatchObject({ known: null, atLeast: 0 })
  })

  it("is unknown where records without epochs lie below the leader's log start, before a later epoch", () => {
    const leader = replicaLog(1, { logStartOffset: 1, logEndOffset: 2, epochs: [[0, 1]] })
    const follower = replicaLog(2, { logStartOffset: 0, logEndOffset: 2, epochs: [[1, 1]] })
    expect(lossOf(leader, follower)).toEqual({ broker: 2, offsets: null, ranges: [{ from: 1, to: 1, epoch: 1 }] })
  })

  it('still names what is lost at least', () => {
    const leader = replicaLog(2, { logStartOffset: 0, logEndOffset: 9, epochs: [[0, 0]] })
    const returned = replicaLog(3, { logStartOffset: 0, logEndOffset: 15, epochs: [[1, 12]] })
    expect(lossOf(leader, returned)).toEqual({
      broker: 3,
      offsets: null,
      ranges: [
        { from: 9, to: 11, epoch: null },
        { from: 12, to: 14, epoch: 1 },
      ],
    })
  })

  it('is known where nothing is kept, and where what is kept has known epochs', () => {
    const returned = replicaLog(3, { logStartOffset: 0, logEndOffset: 15, epochs: [[1, 12]] })
    const empty = replicaLog(2, { logStartOffset: 0, logEndOffset: 0, epochs: [] })
    expect(lossOf(empty, returned).offsets).toBe(15)
    const later = replicaLog(2, { logStartOffset: 13, logEndOffset: 15, epochs: [[1, 13]] })
    expect(lossOf(later, returned).offsets).toBe(0)
  })
})

describe('loss', () => {
  const log = (broker: number, logStartOffset: number, logEndOffset: number, ...epochs: [number, number][]) =>
    replicaLog(broker, { logStartOffset, logEndOffset, epochs, highWatermark: logEndOffset })

  it.each([
    ['a follower that has missed a deletion', log(1, 700, 900, [3, 700]), log(2, 0, 800, [3, 0]), 0, 0],
    ['a follower that retention has passed', log(1, 700, 900, [3, 700]), log(2, 0, 600, [0, 0]), 0, 0],
    ['a topic that has expired', log(1, 700, 700), log(2, 0, 700, [0, 0]), 0, 0],
    ['a longer follower', log(1, 700, 900, [3, 700]), log(2, 0, 950, [3, 0]), 50, 50],
    ['an epoch that the leader never had', log(1, 700, 900, [3, 700]), log(2, 0, 600, [0, 0], [4, 500]), 100, 100],
    ['a leader that has begun again there', log(1, 700, 700), log(2, 0, 950, [3, 0]), 950, 950],
  ])("below the leader's log start, for %s", (_, leader, follower, lost, committed) => {
    expect([lossOf(leader, follower).offsets, committedUnder(leader, [follower])]).toEqual([lost, committed])
  })

  it('is unknown where a log has records without epochs, and then the partition has no known loss', () => {
    const withEpochs = replicaLog(1, { logStartOffset: 0, logEndOffset: 10, epochs: [[0, 0]] })
    const without = replicaLog(2, { logStartOffset: 0, logEndOffset: 12, epochs: [] })
    expect(lossOf(withEpochs, without)).toEqual({ broker: 2, offsets: null, ranges: [] })
    expect(lossOf(without, withEpochs)).toEqual({ broker: 1, offsets: null, ranges: [] })
    expect(lossUnder(withEpochs, [withEpochs, without], [1, 2])).toMatchObject({ known: null, atLeast: 0 })
    expect(committedUnder(withEpochs, [withEpochs, without])).toBe(0)
  })

  it('is nothing for an empty replica, even under a leader without epochs', () => {
    const empty = replicaLog(1, { logStartOffset: 7, logEndOffset: 7, epochs: [] })
    const without = replicaLog(2, { logStartOffset: 0, logEndOffset: 12, epochs: [] })
    expect(lossOf(without, empty).offsets).toBe(0)
  })

  it('is a lower bound as soon as one replica was not read', () => {
    const leader = replicaLog(1, { logStartOffset: 0, logEndOffset: 10, epochs: [[0, 0]] })
    expect(lossUnder(leader, [leader], [1, 2])).toEqual({ known: null, atLeast: 0, perReplica: [] })
  })

  it('does not count offsets one by one', () => {
    const huge = 2 ** 52
    const leader = replicaLog(1, { logStartOffset: 0, logEndOffset: 1, epochs: [[0, 0]] })
    const follower = replicaLog(2, { logStartOffset: 0, logEndOffset: huge, epochs: [[0, 0]] })
    expect(lossOf(leader, follower).offsets).toBe(huge - 1)
  })

  it('merges overlapping ranges of one epoch, and keeps those of different epochs apart', () => {
    expect(
      distinctOffsets([
        { from: 0, to: 9, epoch: 1 },
        { from: 5, to: 14, epoch: 1 },
        { from: 15, to: 15, epoch: 1 },
        { from: 7, to: 8, epoch: 1 },
        { from: 0, to: 9, epoch: 2 },
      ]),
    ).toBe(26)
  })
})

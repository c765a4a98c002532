import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { ReplicaLoss } from '../../../src/kafka/replication/loss.js'
import { distinctOffsets } from '../../../src/kafka/replication/loss.js'
import type { OffsetRange } from '../../../src/kafka/replication/ranges.js'
import { wantedLogs } from '../../../src/salvage/take/wanted-logs.js'
import { lossUnder } from '../../kafka/replication/loss-under.js'
import { histories, REPLICAS } from '../../recovery/histories.js'
import { lostUnder, toldLog } from '../../recovery/record-by-record.js'
import { runs } from '../../runs.js'

const range = (from: number, to: number, epoch: number | null = 5): OffsetRange => ({ from, to, epoch })
const loses = (broker: number, ...ranges: OffsetRange[]): ReplicaLoss => ({ broker, offsets: 1, ranges })
const none = new Set<number>()

describe('what is read from which replica', () => {
  it('reads equal ranges once, and names the other replicas', () => {
    const loss = [loses(1, range(10, 19)), loses(2, range(10, 19)), loses(3, range(10, 19, 4))]
    expect(wantedLogs(loss, [], none, 0)).toEqual([
      { broker: 1, alsoOn: [2], ranges: [range(10, 19)] },
      { broker: 3, alsoOn: [], ranges: [range(10, 19, 4)] },
    ])
    expect(wantedLogs(loss, [], none, 1).map(({ broker }) => broker)).toEqual([2, 3])
  })

  it('reads only the rest of a log of which another holds a part', () => {
    const loss = [loses(1, range(10, 14)), loses(2, range(0, 19))]
    expect(wantedLogs(loss, [], none, 0)).toEqual([{ broker: 2, alsoOn: [], ranges: [range(0, 19)] }])
    expect(wantedLogs(loss, [{ broker: 2, ranges: [range(3, 5)] }], new Set([2]), 0)).toEqual([
      { broker: 1, alsoOn: [2], ranges: [range(10, 14)] },
    ])
  })

  it('never takes records of an unknown epoch for the same', () => {
    const loss = [loses(1, range(0, 4, null)), loses(2, range(0, 4, null))]
    expect(wantedLogs(loss, [], none, 0)).toHaveLength(2)
    expect(wantedLogs(loss, [{ broker: 1, ranges: [range(0, 4, null)] }], none, 0)).toEqual([
      { broker: 2, alsoOn: [], ranges: [range(0, 4, null)] },
    ])
  })

  it('covers exactly what an election cuts, each record once', async () => {
    await fc.assert(
      fc.property(histories(), fc.nat(REPLICAS - 1), fc.nat(5), (logs, l, turn) => {
        const told = logs.map((log, broker) => toldLog(broker, log))
        const loss = lossUnder(told[l]!, told, [0, 1, 2])
        const read = wantedLogs(loss.perReplica, [], none, turn).flatMap(({ broker, ranges }) =>
          ranges.flatMap(({ from, to, epoch }) =>
            Array.from({ length: to - from + 1 }, (_, i) => {
              const record = { offset: from + i, epoch: epoch! }
              expect(logs[broker]!.records).toContainEqual(record)
              return `${epoch}@${record.offset}`
            }),
          ),
        )
        const lost = new Set(
          logs.flatMap((log) => lostUnder(logs[l]!, log).map(({ offset, epoch }) => `${epoch}@${offset}`)),
        )
        expect(new Set(read)).toEqual(lost)
        expect(read).toHaveLength(distinctOffsets(loss.perReplica.flatMap(({ ranges }) => ranges)))
      }),
      { numRuns: runs(200) },
    )
  })
})

import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { partingOf } from '../../../src/assessment/comparison/ruler.js'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import { histories } from '../../recovery/histories.js'
import { toldLog } from '../../recovery/record-by-record.js'
import { replicaLog } from '../../recovery/scenario-evidence.js'

const log = (broker: number, start: number, end: number, epochs: [number, number][]) =>
  replicaLog(broker, { logStartOffset: start, logEndOffset: end, epochs })

/** The epoch of the record at an offset; undefined: it is not in this log. */
function epochAt({ logStartOffset, logEndOffset, epochs }: ReplicaLog, offset: number): number | null | undefined {
  if (offset < logStartOffset || offset >= logEndOffset) return undefined
  return epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? null
}

describe('where logs part', () => {
  it('is the first offset with another epoch, or the shortest end', () => {
    const best = log(2, 0, 1_204_331, [
      [5, 0],
      [7, 1_199_870],
    ])
    const other = log(3, 0, 1_200_231, [
      [5, 0],
      [6, 1_199_870],
    ])
    expect(partingOf([best, other])).toEqual({ at: 1_199_870, sameFrom: 0, compared: [2, 3] })
    expect(partingOf([best, log(4, 0, 50, [[5, 0]])])?.at).toBe(50)
    expect(partingOf([best])?.at).toBe(1_204_331)
  })

  it('passes over logs without epochs, and retention at the head', () => {
    const best = log(1, 10, 100, [[3, 10]])
    expect(partingOf([best, log(3, 0, 100, [])])).toEqual({ at: 100, sameFrom: 10, compared: [1] })
    expect(partingOf([best, log(2, 40, 90, [[3, 40]])])).toEqual({ at: 90, sameFrom: 40, compared: [1, 2] })
    expect(partingOf([best, log(2, 100, 120, [[3, 100]])])).toEqual({ at: 100, sameFrom: null, compared: [1, 2] })
    expect(partingOf([log(2, 0, 0, [])])).toBeNull()
  })

  it('is what an empty log lacks, unless the others differ themselves', () => {
    const best = log(1, 10, 100, [[3, 10]])
    const empty = log(2, 0, 0, [])
    expect(partingOf([best, empty])).toEqual({ at: 10, sameFrom: null, compared: [1] })
    expect(partingOf([best, empty, log(3, 0, 100, [[3, 0]])])?.at).toBe(10)
    expect(partingOf([best, empty, log(3, 0, 60, [[3, 0]])])).toEqual({ at: 60, sameFrom: 10, compared: [1, 3] })
    // Retention has deleted all of it, and would have of the other.
    expect(partingOf([best, log(2, 100, 100, [])])?.at).toBe(100)
  })

  it('is found record by record', async () => {
    await fc.assert(
      fc.property(histories(), (simulated) => {
        const logs = simulated.map((one, broker) => toldLog(broker, one))
        const parting = partingOf(logs)
        if (parting === null) return
        const compared = logs.filter(({ broker }) => parting.compared.includes(broker))
        const furthest = Math.max(...logs.filter(({ epochs }) => epochs.length > 0).map((one) => one.logEndOffset))
        // Where some log ends before another, records are shown.
        if (logs.some(({ logEndOffset }) => logEndOffset < furthest)) expect(parting.at).toBeLessThan(furthest)
        const same = (offset: number) => new Set(compared.map((one) => epochAt(one, offset))).size === 1
        if (parting.sameFrom !== null) {
          for (let offset = parting.sameFrom; offset < parting.at; offset += 1) expect(same(offset)).toBe(true)
          const longest = Math.max(...compared.map(({ logEndOffset }) => logEndOffset))
          if (parting.at < longest) expect(same(parting.at)).toBe(false)
        }
      }),
    )
  })
})

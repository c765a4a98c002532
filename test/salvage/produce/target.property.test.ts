import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { writtenSince } from '../../../src/salvage/produce/log-places.js'
import { byPlace } from '../../../src/salvage/reading/places.js'
import { runs } from '../../runs.js'

/** The epoch of each record. */
const epochsOfRecords = fc.array(fc.nat(6), { maxLength: 12 }).map((epochs) => epochs.sort((a, b) => a - b))
const place = fc.record({ epoch: fc.integer({ min: -1, max: 7 }), offset: fc.nat(20) })

it('the first record that was written at a place or later is found, in any log', async () => {
  await fc.assert(
    fc.property(epochsOfRecords, fc.nat(5), place, (records, logStartOffset, since) => {
      const epochs = records.flatMap((epoch, index) =>
        epoch === records[index - 1] ? [] : { epoch, startOffset: logStartOffset + index },
      )
      const first = records.findIndex((epoch, index) => byPlace({ epoch, offset: logStartOffset + index }, since) >= 0)
      const log = { epochs, logStartOffset, logEndOffset: logStartOffset + records.length }
      expect(writtenSince(log, since)).toBe(first === -1 ? log.logEndOffset : logStartOffset + first)
    }),
    { numRuns: runs(1000) },
  )
})

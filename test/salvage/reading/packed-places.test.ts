import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { PlaceBits, packSpans } from '../../../src/salvage/reading/packed-places.js'
import { PlaceSet, toSpans } from '../../../src/salvage/reading/places.js'

const offset = fc.tuple(fc.constantFrom(0, 8185, 2 ** 32 - 5, 2 ** 45), fc.nat(12)).map(([base, more]) => base + more)
const places = fc.array(fc.record({ epoch: fc.integer({ min: -1, max: 1 }), offset }), { size: 'medium' })

it('packed spans and bits hold exactly the places that they were given', async () => {
  await fc.assert(
    fc.property(places, places, (given, others) => {
      const spans = toSpans(given)
      expect([...packSpans(spans)]).toEqual(spans)
      const [bits, set] = [new PlaceBits(), new PlaceSet(spans)]
      for (const place of given) bits.add(place)
      expect([...given, ...others].filter((place) => bits.has(place) !== set.has(place))).toEqual([])
    }),
  )
})

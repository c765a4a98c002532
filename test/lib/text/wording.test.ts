import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { count } from '../../../src/lib/text/wording.js'

test('whole numbers are grouped as the platform does it in English', async () => {
  const inEnglish = new Intl.NumberFormat('en-US')
  await fc.assert(
    fc.property(fc.maxSafeInteger(), (number) => {
      expect(count(number)).toBe(inEnglish.format(number))
    }),
  )
})

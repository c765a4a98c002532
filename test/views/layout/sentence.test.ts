import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type Line, lineWidth, plainText, span } from '../../../src/views/layout/line.js'
import { asSentence, clauseWithin, factLines } from '../../../src/views/layout/sentence.js'

// What does not fit goes on in the next line: nothing ends in the middle of what it says.

const words = fc
  .array(fc.stringMatching(/^[a-zA-Z0-9,.]{1,14}$/), { minLength: 1, maxLength: 12 })
  .map((all) => all.join(' '))
const width = fc.integer({ min: 58, max: 140 })
const text = (lines: readonly Line[]) =>
  lines
    .map((line) => plainText(line).trim())
    .join(' ')
    .replaceAll(/\s+/g, ' ')

describe('facts', () => {
  it('are all there, in order, whatever the width', () => {
    fc.assert(
      fc.property(fc.array(words, { minLength: 1, maxLength: 6 }), width, (facts, columns) => {
        const lines = factLines(
          facts.map((fact) => span('warning', fact)),
          columns,
        )
        for (const line of lines) expect(lineWidth(line)).toBeLessThanOrEqual(columns)
        expect(text(lines)).toBe(facts.join('; '))
      }),
    )
  })
})

describe('a clause', () => {
  it.each([
    [80, 'Demo: a whole bad night: read the alarms first, elect what is safe'],
    [60, 'Demo: a whole bad night: read the alarms first'],
    [30, 'Demo: a whole bad night'],
    [3, 'De…'],
  ])('ends where it ends, in %i columns', (columns, shown) => {
    expect(clauseWithin('Demo: a whole bad night: read the alarms first, elect what is safe', columns, '…')).toBe(shown)
  })
})

describe('a reason that stands by itself', () => {
  it.each([
    ['nothing is marked', 'Nothing is marked'],
    ['a batch is under way', 'A batch is under way'],
    ['There is nothing to elect', 'There is nothing to elect'],
    ['c applies the changes', 'c applies the changes'],
    ['orders-3 is not in the list any more', 'orders-3 is not in the list any more'],
    ['failedLogDirectory cannot be overruled', 'failedLogDirectory cannot be overruled'],
  ])('%s', (reason, sentence) => {
    expect(asSentence(reason)).toBe(sentence)
  })
})

import { expect, test } from 'vitest'
import { assess } from '../../../src/assessment/assessment.js'
import { whyNotDone } from '../../../src/assessment/repair/broker-steps.js'
import { blackoutOf } from '../steps/blackout-world.js'

test.each([
  [['held', 'held', 'held'], 'the controllers have a quorum'],
  [['booted', 'controller', 'controller'], 'the last step shown is done'],
] as const)('a forecast that is cut short does not show that no election is left (%j)', (kinds, until) => {
  const { reading, incident } = blackoutOf({}, ...kinds)
  expect(whyNotDone(assess(reading, incident), 1, 'elect')).toContain(`unknown until ${until}`)
})

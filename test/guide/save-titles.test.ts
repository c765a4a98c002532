import { expect, test } from 'vitest'
import { stepWords } from '../../src/assessment/steps/text.js'

const partitions = [{ topic: 'a-topic-with-a-name-that-fills-most-of-a-narrow-screen', partition: 0 }]

test.each([
  [null, 0, /^Save from broker 3: the newest records of /],
  [null, 1083, /^Save from broker 3: 1,083 or more offsets of /],
  [{ broker: 1, mounts: [] }, 1083, /^Save from the disk of broker 1: 1,083 offsets of /],
])('a save from %j of %i offsets names its source and unit before a screen cuts the title', (disk, offsets, says) => {
  const action = { kind: 'save', disk, offsets, records: [], failingBrokers: [3] } as const
  expect(stepWords({ action, partitions }).title).toMatch(says)
})

import { expect, test } from 'vitest'
import { stepTitleAndReason } from '../../src/assessment/steps/text.js'

const partitions = [{ topic: 'a-topic-with-a-name-that-fills-most-of-a-narrow-screen', partition: 0 }]

test.each([
  [null, /^Save from broker 3: up to 1,083 at-risk records of /],
  [{ broker: 1, mounts: [] }, /^Save from the disk of broker 1: up to 1,083 at-risk records of /],
])('a save from %j names its source and its amount before a screen cuts the title', (disk, says) => {
  const replicas = [{ broker: 3, ranges: [{ from: 0, to: 1082, epoch: 0 }] }]
  const records = partitions.map((partition) => ({ ...partition, replicas }))
  const action = { kind: 'save', disk, offsets: 0, records, failingBrokers: [3] } as const
  expect(stepTitleAndReason({ action, partitions }).title).toMatch(says)
})

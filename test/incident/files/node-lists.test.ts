import { expect, test } from 'vitest'
import { progressOf, progressText } from '../../../src/incident/files/progress-file.js'
import { BEGAN, SAMPLE_PROGRESS } from '../sample-progress.js'

test('the lists that releases store by broker survive a reading and a writing, also in an earlier incident', () => {
  const at = BEGAN.toISOString()
  const { format, clusterId, ...sample } = JSON.parse(progressText('id', SAMPLE_PROGRESS))
  const incident = {
    ...sample,
    unreadBrokers: [0, 1],
    truncatedBrokers: [0, 2],
    restartingBrokers: [3],
    ranAfter: [{ broker: 4, at }],
    silent: [{ broker: 5, since: at }],
    stranded: [{ broker: 8, since: at }],
    voters: [{ id: 0, isAsked: true, aloneSince: at }, { id: 6 }],
    holds: [{ broker: 7, quietSince: null, offset: 0, returns: 0 }],
  }
  const stored = { format, clusterId, ...incident, earlier: [incident] }
  const { value } = progressOf(Buffer.from(JSON.stringify(stored)))!
  expect(value.nodes.map(({ id }) => id)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8])
  expect(JSON.parse(progressText('id', value))).toEqual(stored)
})

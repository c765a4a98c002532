import { expect, test } from 'vitest'
import { progressOf, progressText } from '../../../src/incident/files/progress-file.js'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { NO_PROGRESS, type RecordedLoss } from '../../../src/incident/state/progress.js'
import { lossesLeftBy } from '../../../src/incident/state/unknown-loss-list.js'
import { UNKNOWN_LOSS_CAUSES } from '../../../src/kafka/cluster/replica-log.js'

const ELECTION: RecordedLoss = { cause: 'unseenElection', broker: null, leader: 2, at: new Date(0) }
const unknownLosses = [ELECTION, ...UNKNOWN_LOSS_CAUSES.map((cause, broker) => ({ broker, cause }))]
const incident = { ...NO_PROGRESS, partitions: [{ ...newlyWatched({ topic: 'orders', partition: 0 }), unknownLosses }] }
const progress = { ...incident, earlier: [incident] }
const opened = (text: string) => progressOf(Buffer.from(text))?.value

test('a file keeps every cause', () => {
  expect(opened(progressText('cluster', progress))).toEqual(progress)
})

test('a file of an earlier release gives its lost disks and unread logs', () => {
  const stored = JSON.parse(progressText('cluster', incident))
  stored.partitions[0] = { ...stored.partitions[0], unknownLosses: undefined, unknownOn: [1, 3], lostOn: [3, 4] }
  expect(opened(JSON.stringify(stored))?.partitions[0]?.unknownLosses).toEqual([
    { broker: 1, cause: 'unread' },
    { broker: 3, cause: 'diskLost' },
  ])
})

test('no log settles an unseen election', () => {
  expect(lossesLeftBy({ unknownLosses }, () => true)).toEqual([ELECTION])
})

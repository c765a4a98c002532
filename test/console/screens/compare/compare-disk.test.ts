import { expect, test } from 'vitest'
import { type Comparison, comparePartition } from '../../../../src/assessment/comparison/comparison.js'
import { replicasToJson } from '../../../../src/cli/json/replicas-json.js'
import { record } from '../../../../src/incident/incident-stores.js'
import type { PartitionHistory } from '../../../../src/kafka/cluster/controllers/facts.js'
import { reportedLog } from '../../../../src/kafka/cluster/replica-log.js'
import { rankReplicas } from '../../../../src/kafka/replication/rank.js'
import { comparisonNotes, comparisonView } from '../../../../src/views/comparison.js'
import { plainText } from '../../../../src/views/lines.js'
import { documentText } from '../../../../src/views/render.js'
import { CONTEXT, logTo, outage, withDisk } from '../../../assessment/comparison/on-disk.js'
import { outageOf } from '../../../recovery/watch/outage-of.js'
import { WatchedNight } from '../../../recovery/watch/watched-night.js'
import { memoryPorts, UNCLEAN_OFF } from '../../steps-on.js'

function textOf(comparison: Comparison): string {
  const notes = comparisonNotes(comparison, outageOf([comparison.evidence], CONTEXT).assessment!, { starts: [] })
  const lines = documentText(comparisonView(comparison, notes, new Map()), { width: null, all: true })
  return lines.map(plainText).join('\n').replace(/ +/g, ' ')
}

const HISTORY: PartitionHistory = {
  lastLeader: { broker: 1, leaderEpoch: 3 },
  replicas: [
    { broker: 1, directory: 'dir-of-1', leftIsrAt: null, emptied: null },
    { broker: 2, directory: null, leftIsrAt: new Date(60_000), emptied: { at: new Date(120_000), leaderEpoch: 3 } },
  ],
}

test('Compare draws the dead replica beside the live one, and does not offer it', () => {
  const comparison = comparePartition(withDisk(logTo(1, 100)), CONTEXT, { brokers: [] })
  expect([comparison.candidates.map(({ broker }) => broker), comparison.differing]).toEqual([[2], []])
  const text = textOf(comparison)
  expect(text).toMatch(/^1 \(disk\) #+x+ 100 3 cannot.*\n2 \(best\) #+ 80 3 truncates 20$/m)
  expect(text).toContain('truncates offsets 80-99 (20) on disk of broker 1.')
  expect(text).toContain('The log of broker 1 was read from its disk, and cannot be elected.')
})

test('Compare shows a damaged log as a lower bound', () => {
  const comparison = comparePartition(withDisk(logTo(1, 100), false), CONTEXT, { brokers: [] })
  const text = textOf(comparison)
  expect(text).toMatch(/^1 \(disk\) .* may hold more\n2 \(best\) .* truncates 20 \+ \?$/m)
  expect(text).toContain('Broker 1 may have held more: the log on disk is damaged')
})

test("Compare and replicas show what the controllers' metadata log knows", () => {
  const evidence = outage({ elr: [1, 2], lastKnownElr: [] })
  const comparison = comparePartition(evidence, CONTEXT, { brokers: [], history: HISTORY })
  expect(comparison.replicas.filter(({ ledLast }) => ledLast)).toMatchObject([{ broker: 1 }])
  const text = textOf(comparison)
  expect(text).toContain('Broker 2 started at 1970-01-01 00:02:00 UTC without the disk that held its log.')
  expect(text).toMatch(/^Broker 1 .*in ELR; led last; directory id dir-of-1$/m)
  expect(text).toMatch(/^Broker 2 .*left the ISR at 1970-01-01 00:01:00 UTC/m)
  const compared = [{ evidence, ranking: rankReplicas(evidence, CONTEXT).replicas, history: HISTORY }]
  expect(replicasToJson(compared).partitions[0]?.history).toMatchObject({
    lastLeader: { broker: 1, leaderEpoch: 3 },
    replicas: [
      { directoryId: 'dir-of-1' },
      { leftIsrAt: '1970-01-01T00:01:00.000Z', diskReplaced: { leaderEpoch: 3 } },
    ],
  })
})

test('the loss of a watched partition becomes exact when another shell reads the disk', async () => {
  const night = new WatchedNight({ 1: 'down', 2: 'up' }).add('a', 0, { 1: 40, 2: 40 }, { elr: [1], lastKnownElr: [1] })
  night.topicConfigs.set('a', UNCLEAN_OFF)
  const ports = memoryPorts()
  const live = night.watch({ ports })
  night.show()
  const shown = () => {
    const { outage, steps } = live.current()
    const [partition] = outage?.partitions ?? []
    return [steps.isCurrent, partition?.group, partition?.loss?.known]
  }
  await expect.poll(shown).toEqual([true, 'B', null])
  const state = night.snapshot().partitions[0]!
  const logs = [{ state, log: { ...reportedLog(night.evidenceOf(state).replicas[1])!, broker: 1 }, matters: true }]
  await record(ports, 'night', { type: 'diskRead', broker: 1, mounts: [], logs, at: new Date() })
  live.look()
  await expect.poll(shown).toEqual([true, 'B', 0])
  await live.stop()
})

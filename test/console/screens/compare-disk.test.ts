import { expect, test } from 'vitest'
import { comparePartition } from '../../../src/assessment/comparison/comparison.js'
import { replicasToJson } from '../../../src/cli/json/replicas-json.js'
import { lookFor } from '../../../src/console/components/look.js'
import { pastLines, rulerLines } from '../../../src/console/screens/compare/ruler-lines.js'
import { whatIfLines } from '../../../src/console/screens/compare/what-if-lines.js'
import { record } from '../../../src/incident/incident-stores.js'
import type { PartitionHistory } from '../../../src/kafka/cluster/controllers/facts.js'
import { reportedLog } from '../../../src/kafka/cluster/replica-log.js'
import { rankReplicas } from '../../../src/kafka/replication/rank.js'
import { type Line, plainText } from '../../../src/views/layout/line.js'
import { replicasText } from '../../../src/views/text/replicas-text.js'
import { CONTEXT, logTo, outage, withDisk } from '../../assessment/comparison/on-disk.js'
import { WatchedNight } from '../../recovery/watch/watched-night.js'
import { memoryPorts, UNCLEAN_OFF } from '../steps-on.js'

const look = lookFor({ colours: false, attributes: false, unicode: true, addressable: true, screenReader: false })
const textOf = (lines: readonly Line[]): string[] => lines.map((line) => plainText(line).replace(/ +/g, ' ').trim())

const HISTORY: PartitionHistory = {
  lastLeader: { broker: 1, leaderEpoch: 3 },
  replicas: [
    { broker: 1, directory: 'dir-of-1', leftIsrAt: null, emptied: null },
    { broker: 2, directory: null, leftIsrAt: new Date(60_000), emptied: { at: new Date(120_000), leaderEpoch: 3 } },
  ],
}

test('Compare draws the dead replica beside the live one, and does not offer it', () => {
  const comparison = comparePartition(withDisk(logTo(1, 100)), CONTEXT, { brokers: [] })
  expect(comparison.replicas[0]).toMatchObject({ broker: 1, versusBest: { kind: 'offsets', difference: 20 } })
  expect([comparison.candidates.map(({ broker }) => broker), comparison.differing]).toEqual([[2], []])
  expect(textOf(pastLines(comparison, 80))).toEqual(['Read from disk, and not electable: broker 1.'])
  expect(textOf(rulerLines(comparison, 80, look))).toEqual([
    'same up to 80; after that: to 100',
    expect.stringMatching(/^broker 1 \(disk\) █ epoch 3 █+$/),
    'broker 2 nothing after that',
  ])
  const whatIf = textOf(whatIfLines(comparison, null, 100, look.glyphs))
  expect(whatIf).toContain('2 (rank) broker 1 (disk): 80-99 (20) 20')
})

test('Compare shows a damaged log as a lower bound', () => {
  const comparison = comparePartition(withDisk(logTo(1, 100), false), CONTEXT, { brokers: [] })
  expect(comparison.replicas[0]?.versusBest).toEqual({ kind: 'mayHaveMore' })
  expect(textOf(whatIfLines(comparison, null, 100, look.glyphs)).join('\n')).toMatch(/^2 \(rank\) .* 20 \+ \?$/m)
  expect(textOf(pastLines(comparison, 100))[1]).toMatch(/^Broker 1 may have held more: the log on disk is damaged/)
})

test("Compare and replicas show what the controllers' metadata log knows", () => {
  const evidence = outage({ elr: [1, 2], lastKnownElr: [] })
  const comparison = comparePartition(evidence, CONTEXT, { brokers: [], history: HISTORY })
  expect(comparison.replicas.filter(({ ledLast }) => ledLast)).toMatchObject([{ broker: 1 }])
  expect(textOf(pastLines(comparison, 100))).toEqual([
    'Left the ISR: broker 2 at 1970-01-01 00:01:00 UTC.',
    'Broker 2 started at 1970-01-01 00:02:00 UTC without the disk that held its log.',
  ])
  const compared = [{ evidence, ranking: rankReplicas(evidence, CONTEXT).replicas, history: HISTORY }]
  const [, first, second] = replicasText(compared, { width: null, all: true })
  expect(first).toMatch(/ELR, led last +- +dir-of-1 +DOWN$/)
  expect(second).toMatch(/1970-01-01 00:01:00 +- +DISK REPLACED$/)
  const narrow = replicasText(compared, { width: 80, all: true }).slice(0, 3)
  expect(narrow.filter((line) => line.length > 80 || line.includes('dir-of-1'))).toEqual([])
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

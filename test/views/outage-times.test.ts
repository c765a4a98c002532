import { expect, test } from 'vitest'
import { statusOf } from '../../src/assessment/status.js'
import { progressOf, progressText } from '../../src/incident/files/progress-file.js'
import { NO_PROGRESS, type Progress, type WatchedPartition } from '../../src/incident/state/progress.js'
import type { Reading } from '../../src/incident/state/reading.js'
import { mergeProgress } from '../../src/incident/updates/merge.js'
import { observeService } from '../../src/incident/updates/observe-service.js'
import { incidentSummaryOf, type KeptElsewhere } from '../../src/views/incident-summary.js'
import { plainText } from '../../src/views/lines.js'
import { closingTimeFacts, timeSections } from '../../src/views/outage-times.js'
import { documentMarkdown, documentText } from '../../src/views/render.js'
import { watchedPartition } from '../incident/sample-progress.js'

const at = (seconds: number): Date => new Date(Date.parse('2026-12-01T14:00:00Z') + seconds * 1_000)
const OPEN: Progress = { ...NO_PROGRESS, id: at(0).toISOString() }

/** One letter for each partition of a topic: it serves, is offline, refuses writes, or has a mute leader or follower. */
function reading(seconds: number, topics: Record<string, string>, more: object = {}): Reading {
  const partitions = Object.entries(topics).flatMap(([topic, states]) =>
    [...states].map((state, partition) => ({
      topic,
      partition,
      offlineReplicas: [],
      replicas: [1, state === 's' ? 3 : 2],
      isr: state === 's' ? [1, 3] : 'mf'.includes(state) ? [1, 2] : [1],
      leader: state === 'o' ? null : state === 'm' ? 2 : 1,
    })),
  )
  const brokers = [
    { id: 1, state: 'up' },
    { id: 2, state: 'unreachable' },
    { id: 3, state: 'up' },
  ]
  const topicConfigs = new Map(Object.keys(topics).map((topic) => [topic, { minInsyncReplicas: 2 }]))
  const snapshot = { readAt: at(seconds), partitions, brokers, topicConfigs, problems: [] }
  return { snapshot, isLive: true, ...more } as unknown as Reading
}

function rowsOf(progress: Progress, kept: KeptElsewhere = {}): string[] {
  const document = timeSections(incidentSummaryOf(progress, new Set(), kept), false)
  return documentText(document, { width: null, all: true })
    .map((line) => plainText(line).replace(/ {2,}/g, '|'))
    .filter((line) => line.includes('|') && !/^[A-Z]{5}/.test(line))
}

const observed = (...readings: Reading[]): Progress => readings.reduce(observeService, OPEN)

test('each topic has its periods, and only a change that was watched is dated without "before"', () => {
  const progress = observed(
    reading(0, { a: 'oo', b: 'os', c: 'rs', d: 's', e: 's' }),
    reading(60, { a: 'ro', b: 'ss', c: 'rs', d: 'o', e: 's' }, { previousAt: at(58) }),
    reading(120, { a: 'ss', b: 'ss', c: 'rs', d: 's', e: 'm' }, { previousAt: at(60) }),
  )
  expect(rowsOf(progress)).toEqual([
    'Offline|since before 14:00:00, over by 14:02:00|2|a',
    'Offline|since before 14:00:00, over by 14:01:00|1|b',
    'Offline|since 14:01:00, over by 14:02:00|1|d',
    'No writes|since before 14:00:00, not over|1|c',
    'No writes|since 14:01:00, over by 14:02:00|1|a',
    'Not known|since before 14:02:00, not over|1|e',
  ])
  expect(closingTimeFacts(incidentSummaryOf(progress, new Set()))).toEqual([
    ['Offline', 'a, b, d: at times since before 14:00:00, over by 14:02:00 (UTC)'],
    ['No writes', 'c, a: at times since before 14:00:00, not over (UTC)'],
  ])
  expect(progressOf(Buffer.from(progressText('id', progress)))?.value.service).toEqual(progress.service)
})

test.each(['m', 'f'])('a reading with a mute replica in the ISR (%s) does not end an outage', (mute) => {
  expect(rowsOf(observed(reading(0, { a: 'o' }), reading(60, { a: mute }), reading(120, { a: 's' })))).toEqual([
    'Offline|since before 14:00:00, over by 14:02:00|1|a',
    'Not known|since before 14:01:00, over by 14:02:00|1|a',
  ])
})

test.each([
  ['s', 'whole'],
  ['f', 'unknown'],
  ['r', 'underReplicated'],
])('a cluster with the partition %s is %s', (letter, state) => {
  const { snapshot } = reading(0, { a: letter })
  const whole = { ...snapshot, logDirs: [], quorum: null }
  expect(statusOf({ ...reading(0, {}), snapshot: whole, alarms: [], ordersLeft: [] }).state).toBe(state)
})

test('a reading that shows nothing new, or is older than the last, changes nothing', () => {
  const progress = observed(reading(10, { a: 'os' }))
  expect(observeService(progress, reading(20, { a: 'os' }))).toBe(progress)
  expect(observeService(progress, reading(5, { a: 'ss' }))).toBe(progress)
})

test('while no broker answers, no outage ends, and the state of all topics is unknown', () => {
  const progress = observed(reading(0, { a: 'o' }), reading(60, {}, { isLive: false }), reading(90, { a: 's' }))
  expect(rowsOf(progress)).toEqual([
    'Offline|since before 14:00:00, over by 14:01:30|1|a',
    'Not known|since before 14:01:00, over by 14:01:30|all|all topics',
  ])
})

test('a broker that keeps restarting does not grow the incident state', () => {
  const progress = observed(...Array.from({ length: 100 }, (_, n) => reading(n, { a: n % 2 === 0 ? 'o' : 's' })))
  expect(progress.service?.map(({ changes }) => changes.length)).toEqual([12])
  expect(rowsOf(progress)[0]).toBe('Offline|at times since before 14:00:00, over by 14:01:29|1|a')
})

test("a colleague's earlier reading dates the beginning", () => {
  const ours = observed(reading(30, { a: 'o' }), reading(60, { a: 's' }))
  expect(rowsOf(mergeProgress(ours, observed(reading(0, { a: 'o', b: 'r' }))))).toEqual([
    'Offline|since before 14:00:00, over by 14:01:00|1|a',
    'No writes|since before 14:00:00, not over|1|b',
  ])
})

test('thousands of topics take a few lines, and Markdown has them all', () => {
  const states = (until: number) =>
    Object.fromEntries(Array.from({ length: 2_000 }, (_, n) => [`t${n}`, n % 20 < until ? 's' : 'o']))
  const summary = incidentSummaryOf(observed(...Array.from({ length: 21 }, (_, n) => reading(n, states(n)))), new Set())
  const lines = documentText(timeSections(summary, false), { width: 80, all: true })
  expect([lines.length, lines.at(-1)]).toEqual([13, 'incident show --markdown lists 10 more rows and all names.'])
  expect(
    documentMarkdown(timeSections(summary, true))
      .join()
      .match(/\bt\d+/g),
  ).toHaveLength(2_000)
})

const CUT = [{ from: 80, to: 99, epoch: 2 }]
const TRUNCATION = { leaderEpoch: 2, offset: 80, isUnclean: true, isChecked: true, groups: [] }
const UNREAD = { cut: [], unknownLosses: [{ broker: 3, cause: 'unread' as const }] }
const keptAt = (lastKeptTimestamp: number | null) => ({ truncations: [{ ...TRUNCATION, lastKeptTimestamp }] })

test.each<[string, Partial<WatchedPartition>]>([
  ['Lost|from 13:59:50 to 14:00:10', { cut: CUT, givenUp: CUT, ...keptAt(at(-9.5).getTime()) }],
  ['Maybe lost|from 2026-11-30 14:00:00 to 14:00:10', { ...UNREAD, ...keptAt(at(-86_400).getTime()) }],
  ['Maybe lost|any time before 14:00:10', { ...UNREAD, ...keptAt(null) }],
  ['Maybe lost|any time before 14:00:10', { ...UNREAD, ...keptAt(at(3_600).getTime()) }],
  ['Maybe lost|any time before 14:00:10', { ...UNREAD, truncations: [TRUNCATION] }],
  ['Maybe lost|at an unknown time', UNREAD],
  ['Saved|from 13:59:55 to 13:59:59', { cut: CUT, saved: [{ folder: '/s', leaderEpoch: 2, ranges: CUT }] }],
])('truncated records: %s', (text, changes) => {
  const partitions = [watchedPartition('a', { saved: [], givenUp: [], produced: [], logs: [], ...changes })]
  const progress = observeService({ ...observed(reading(9.2, { a: 'o' })), partitions }, reading(60, { a: 's' }))
  const file = {
    topic: 'a',
    partition: 0,
    ranges: CUT,
    firstTimestamp: at(-5).getTime(),
    lastTimestamp: at(-1).getTime(),
  }
  expect(rowsOf(progress, { saved: changes.saved ? [file] : [] }).slice(1)).toEqual([`${text}|1|a-0`])
})

import { expect, test } from 'vitest'
import { destroysDisk, drawIncident, EVENT_KINDS } from './draw.js'

const incidents = Array.from({ length: 600 }, (_, seed) => drawIncident(seed))
const outages = incidents.flatMap((incident) => incident.outages)

test('a seed always draws the same incident', () => {
  expect(incidents.map((_, seed) => drawIncident(seed))).toEqual(incidents)
})

test('every event is drawn', () => {
  expect(new Set(outages.flat().map(({ kind }) => kind))).toEqual(new Set(EVENT_KINDS))
})

test.for([
  ['kraft', 3],
  ['combined', 3],
  ['combined', 1],
  ['zookeeper', 3],
  ['zookeeper', 1],
] as const)('%s with %i brokers is drawn with each front end, and with a second outage', ([mode, brokers]) => {
  const some = incidents.filter((incident) => incident.mode === mode && incident.brokers === brokers)
  expect(new Set(some.map(({ frontEnd }) => frontEnd))).toEqual(new Set(['prompts', 'console', 'yes', 'elect']))
  expect(new Set(some.map(({ colleague }) => colleague))).toEqual(new Set([true, false]))
  expect(new Set(some.map((incident) => incident.outages.length))).toEqual(new Set([1, 2]))
})

test('an outage destroys the disks of one broker at most', () => {
  expect(outages.filter((events) => events.filter(destroysDisk).length > 1)).toEqual([])
})

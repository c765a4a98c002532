import { expect, test } from 'vitest'
import type { KnownNode } from '../../src/hosts/known-nodes.js'
import { ownUnitOf } from '../../src/hosts/own-unit.js'

const seen: KnownNode = { id: 1, clusterId: 'c', file: '/1', overrides: {}, cwd: '/', logs: [], user: null, unit: 'a' }
const main: KnownNode = { ...seen, isMain: true }
const byHand = { ...seen, unit: null }
const inCron = { ...seen, unit: 'cron' }
const moved = { ...seen, overrides: { 'log.dirs': '/other' } }
const second = { ...main, id: 2, file: '/2' }
const NONE = { running: [], known: [], services: [] }

test.each([
  ['its ExecStart', { services: [main, { ...second, unit: 'b' }] }],
  ['its main process', { running: [main] }],
  ['its remembered main process', { known: [main] }],
  ['its last run, among two that start it', { known: [seen], services: [{ ...main, unit: 'b' }, main] }],
])("a node's unit is proven by %s", (_, sightings) => {
  expect(ownUnitOf(seen, { ...NONE, ...sightings })).toMatchObject({ name: 'a' })
})

test.each([
  ['the only program that cron starts', inCron, { running: [inCron], services: [main] }],
  ['the only program that a starts', seen, { services: [seen] }],
  ['also runs node 2', seen, { running: [main], known: [second] }],
  ['Both a and b', seen, { services: [main, { ...main, unit: 'b' }] }],
  ['other --override', moved, { known: [{ ...moved, unit: null }], services: [main] }],
])('a unit is in doubt: %s', (reason, node, sightings) => {
  expect(ownUnitOf(node, { ...NONE, ...sightings })).toContain(reason)
})

test('a node that runs outside its unit has no unit of its own', () => {
  expect(ownUnitOf(byHand, { ...NONE, running: [byHand], services: [main] })).toBeNull()
})

test("the launch that a hold stores has none of the node's settings", () => {
  const node = { ...main, values: { password: 'hunter2' } }
  expect(JSON.stringify(ownUnitOf(node, { ...NONE, running: [node] }))).not.toContain('hunter2')
})

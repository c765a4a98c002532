import { expect, test } from 'vitest'
import { emptyLeaderLine, unsureLeadersLine } from '../../../src/recovery/missing-brokers/alarm-lines.js'

const partitions = [{ topic: 'orders', partition: 0 }]
const leader = { broker: 1, partitions, directories: [], whole: [2], cut: [], writtenSince: 0 }
const unsure = { brokers: [1], partitions, away: [2] }

test.each<[string, (notToStart: readonly number[]) => string]>([
  ['an empty leader', (notToStart) => emptyLeaderLine(leader, { host: null, cost: null }, notToStart)],
  ['an empty log that may lead', (notToStart) => unsureLeadersLine({ ...unsure, why: 'mayLead' }, notToStart)],
  ['a doubtful leader', (notToStart) => unsureLeadersLine({ ...unsure, why: 'maybeEmptied' }, notToStart)],
])('the rescue from %s starts no broker that would wipe another partition', (_, line) => {
  const start = /(?<!not )start broker 2/
  expect(line([])).toMatch(start)
  expect(line([2])).not.toMatch(start)
  expect(line([2])).toContain('keep broker 2 stopped')
})

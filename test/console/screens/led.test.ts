import { beforeAll, describe, expect, it } from 'vitest'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import { ledParams } from '../../../src/console/screens/listing/led-lists.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

// Partitions that have a leader: those under min ISR stand in a group of their own, and a filter looks through all others.

const flat = (lines: readonly string[]) => lines.join('\n').replace(/ +/g, ' ')
const SIZE = { columns: 120, rows: 40 }

describe('a bad night', () => {
  let data: ConsoleData
  beforeAll(async () => {
    data = await dataOf(loadNamedScenario('night-shift'))
  })

  it('counts partitions under min ISR, and lists them with the replicas that are missing', () => {
    expect(flat(new DrawnConsole(data, SIZE).frame().body)).toMatch(/^ U under min ISR: .* 1$/m)
    const { body } = new DrawnConsole(data, SIZE).show('led', ledParams({ group: 'underMinIsr' }))
    expect(flat(body)).toMatch(/^> orders-3 under min ISR 5 1 of 3 2 1 2 down$/m)
  })

  it('counts them in the roll-up by topic', () => {
    const { body } = new DrawnConsole(data, SIZE).show('topics', { group: 'all' })
    expect(flat(body)).toMatch(/topic offline under min ISR lost at least/)
    expect(flat(body)).toMatch(/ orders \d+ 1 /)
  })

  it('a filter on the first screen finds partitions of every group, each once', () => {
    const console = new DrawnConsole(data, SIZE)
    const { body } = console.changeList((list) => ({ ...list, filter: 'orders-' }))
    const counts = [...flat(body).matchAll(/ (\d+) of (\d+)(?: |$)/gm)].map(([, found]) => Number(found))
    const names = data.watched.snapshot!.partitions.map(partitionName)
    expect(counts.reduce((sum, one) => sum + one, 0)).toBe(names.filter((name) => name.includes('orders-')).length)
    expect(flat(body)).toMatch(/^ - have a leader, and are not under min ISR \d+ of 57$/m)
    expect(flat(console.changeList((list) => ({ ...list, filter: '' })).body)).not.toContain('have a leader, and')
  })
})

import { readdirSync, readFileSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { comparePartition } from '../../../src/assessment/comparison/comparison.js'
import { checkStarts } from '../../../src/assessment/comparison/starts.js'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import { LED_GROUPS, ledParams } from '../../../src/console/screens/listing/led-lists.js'
import { scopeParams } from '../../../src/console/screens/listing/partition-lists.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { lossText } from '../../../src/lib/text/wording.js'
import type { Scenario } from '../../../src/simulator/scenario/scenario-schema.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { listNamedScenarios, loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { lineWidth } from '../../../src/views/layout/line.js'
import { someOf } from '../../runs.js'
import { DrawnConsole, dataOf, type Frame } from './shown-scenario.js'

// Every view, drawn for every demo scenario and every case, at three sizes: nothing is wider than the screen, and the numbers are those of the
// assessment.

const CASES = new URL('../../cases/scenarios/', import.meta.url)
const scenarios: readonly (readonly [string, () => Scenario])[] = [
  ...listNamedScenarios().map(({ name }) => [name, () => loadNamedScenario(name)] as const),
  ...readdirSync(CASES)
    .filter((file) => file.endsWith('.json') && !file.endsWith('.expected.json'))
    .map((file) => [file, () => checkScenario(JSON.parse(readFileSync(new URL(file, CASES), 'utf8')), file)] as const),
]
const SIZES = [
  [80, 24],
  [120, 40],
  [60, 20],
] as const

/** Every view that this cluster can have. */
function everyView(data: ConsoleData, columns: number, rows: number): [string, Frame][] {
  const frames: [string, Frame][] = []
  const draw = (name: string, screen?: string, params: Readonly<Record<string, string>> = {}) => {
    const drawn = new DrawnConsole(data, { columns, rows })
    frames.push([name, screen === undefined ? drawn.frame() : drawn.show(screen, params)])
  }
  draw('partitions')
  for (const { id } of data.outage!.groups) {
    draw(`group ${id}`, 'group', scopeParams({ group: id }))
    draw(`topics ${id}`, 'topics', { group: id })
  }
  draw('all', 'group', scopeParams({ group: 'all' }))
  for (const group of LED_GROUPS) {
    draw(`led ${group}`, 'led', ledParams({ group }))
    draw(`led topics ${group}`, 'led-topics', ledParams({ group }))
  }
  for (const partition of data.outage!.partitions.slice(0, 20)) {
    const name = partitionName(partition)
    draw(`compare ${name}`, 'compare', { partition: name })
    draw(`details ${name}`, 'compare', { partition: name, details: 'yes' })
  }
  draw('recovery', 'recovery')
  draw('log-dirs', 'log-dirs')
  for (const { broker, path, state } of data.watched.snapshot!.logDirs ?? []) {
    if (state === 'offline') draw(`dir ${path}`, 'dir', { dir: `${broker} ${path}` })
  }
  draw('brokers', 'brokers')
  draw('activity', 'activity')
  return frames
}

describe.each(someOf(scenarios))('%s', (_name, scenario) => {
  let data: ConsoleData
  const drawn = new Map<number, [string, Frame][]>()
  beforeAll(async () => {
    data = await dataOf(scenario())
    for (const [columns, rows] of SIZES) drawn.set(columns, everyView(data, columns, rows))
  })
  const framesAt = (columns: number) => drawn.get(columns) ?? []

  it.each(SIZES)('fits into %ix%i, in every view', (columns, rows) => {
    for (const [name, frame] of framesAt(columns)) {
      const wide = frame.lines.filter((line) => lineWidth(line) > columns)
      expect(wide, `${name} at ${columns}x${rows}`).toEqual([])
      expect(frame.lines.length, `${name} at ${columns}x${rows}\n${frame.text}`).toBeLessThanOrEqual(rows)
    }
  })

  it('says no code where it can say words: codes are for JSON and --accept', () => {
    for (const [name, { body }] of framesAt(120)) {
      const text = body.join('\n').replaceAll(/\baccept \w+/g, '')
      expect(text.match(/\b[a-z]+[A-Z][A-Za-z]+\b/g) ?? [], name).toEqual([])
    }
  })

  it.each(SIZES)('says at %ix%i that it is simulated, how much is offline, and every alarm whole', (columns, rows) => {
    const { partitions: offline, alarms } = data.outage!
    const { brokers, partitions } = data.watched.snapshot!
    for (const [name, { text, header }] of framesAt(columns)) {
      expect(text, name).toContain('SIMULATED')
      // The Recovery screen has panels for the alarms and the brokers: first-screen.test.ts.
      if (name === 'recovery') continue
      const spoken = header.join(' ').replace(/\s+/g, ' ')
      for (const alarm of alarms) expect(spoken, name).toContain(alarm.text)
      const missing = brokers.filter(({ state }) => state === 'down' || state === 'fenced').map(({ id }) => id)
      if (!name.startsWith('compare') && !name.startsWith('details')) {
        for (const broker of missing) expect(spoken, name).toMatch(new RegExp(`\\b${broker}\\b`))
      }
    }
    const { text } = new DrawnConsole(data, { columns, rows }).frame()
    if (offline.length > 0) expect(text).toContain(`${offline.length} OFFLINE of ${partitions.length}`)
    else expect(text).toMatch(/^ (All [\d,]+ partitions have|The only partition has) a leader\. Watching\./m)
    expect(text).toContain('Nothing has been sent.')
  })

  it("shows each group's count and loss, and in its list each partition's", () => {
    const { groups, partitions: offline } = data.outage!
    const { body } = new DrawnConsole(data, { columns: 120, rows: 40 }).frame()
    if (offline.length === 0) return expect(body.join('\n')).not.toContain('GROUPS TO PLAN BY HAND')
    for (const { id, partitions, loss } of groups) {
      const row = body.find((line) => new RegExp(`^[> ]  ${id}  `).test(line))
      const end = loss === null || partitions.length === 0 ? '' : ` +${literal(lossText(loss, 'cell'))}`
      expect(row).toMatch(new RegExp(` ${partitions.length}${end}$`))
      const list = new DrawnConsole(data, { columns: 120, rows: 40 }).show('group', scopeParams({ group: id })).body
      for (const partition of partitions.slice(0, 20)) {
        const shown = list.find((line) => line.slice(3).startsWith(`${partitionName(partition)} `))
        const { loss: lost, best } = partition
        expect(shown, partitionName(partition)).toMatch(
          new RegExp(
            ` ${best === null ? 'none' : best.broker} .*${literal(lost === null ? '-' : lossText(lost, 'cell'))}$`,
          ),
        )
      }
    }
  })

  it('compares every partition as the comparison has it; what is open is never a bare number', () => {
    const { partitions, planning, assessment } = data.outage!
    for (const partition of partitions) {
      const evidence = partition.evidence
      if (evidence == null) continue
      const comparison = comparePartition(evidence, planning!, { brokers: data.watched.snapshot!.brokers })
      const { body } = new DrawnConsole(data, { columns: 120, rows: 80 }).show('compare', {
        partition: partitionName(partition),
      })
      for (const replica of comparison.replicas) {
        const row = body.find((line) => new RegExp(`^ [> ] ${replica.broker}  \\S`).test(line))
        expect(row, `${partitionName(partition)} on ${replica.broker}`).toBeDefined()
        if (replica.log === null) expect(row).toContain('not read')
        else expect(row).toContain(` ${replica.log.logEndOffset.toLocaleString('en-US')} `)
      }
      for (const { broker, by, loss, unread, empty } of comparison.candidates) {
        const row = body.find((line) => new RegExp(`^ [> ] ${broker}  \\((rank|by hand)\\)`).test(line))
        expect(row).toContain(by === 'rank' ? '(rank)' : '(by hand)')
        expect(row?.endsWith(` ${lossText(loss, 'cell')}`)).toBe(true)
        if (unread.length > 0) expect(row).toMatch(empty ? / ALL$/ : /\+ \?$/)
        for (const other of unread) expect(row).toContain(`broker ${other}: ?`)
      }
      for (const { broker, disk, objections } of checkStarts(assessment!, partition)) {
        expect(body.join('\n')).toContain(`IF ${broker} STARTS  ${disk} disk`)
        expect(body.join(' ').replace(/\s+/g, ' ')).toContain(objections.join('; '))
      }
    }
  })
})

function literal(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
}

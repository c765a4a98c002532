import { readdirSync, readFileSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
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
  draw('offline', 'partitions', { isOffline: 'true' })
  draw('topics', 'topics')
  for (const partition of data.outage!.partitions.slice(0, 20)) {
    const name = partitionName(partition)
    draw(`compare ${name}`, 'compare', { partition: name })
    draw(`details ${name}`, 'compare', { partition: name, details: 'yes' })
  }
  draw('recovery', 'recovery')
  draw('log-dirs', 'log-dirs')
  for (const { broker, path, state } of data.watched.snapshot!.logDirs ?? []) {
    if (state === 'offline') draw(`dir ${path}`, 'partitions', { broker: String(broker), logDir: path })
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
    else expect(text).toMatch(/^(All [\d,]+ partitions have|The only partition has) a leader\./m)
    expect(text).toContain('Nothing has been sent.')
  })
})

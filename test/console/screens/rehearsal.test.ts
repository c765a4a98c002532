import { afterAll, beforeAll, expect, it } from 'vitest'
import type { ConsoleControl } from '../../../src/console/app/screen.js'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import type { ConsoleServices } from '../../../src/console/model/services.js'
import { openWhatIf, tryChange, undoChange } from '../../../src/console/screens/plan/run/what-if.js'
import { type OpenCopy, openCopy } from '../../../src/recovery/rehearsal/open-copy.js'
import { rehearse } from '../../../src/recovery/rehearsal/rehearse.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { lineWidth } from '../../../src/views/layout/line.js'
import { planRecovery } from '../../read-status.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

// A rehearsal as the console shows it: of a plan whose first partition predicts another loss than comes out.

let data: ConsoleData
let copy: OpenCopy
afterAll(() => copy.close())
beforeAll(async () => {
  const scenario = loadNamedScenario('save-first')
  const shown = await dataOf(scenario)
  copy = await openCopy(scenario)
  const durationMs = 10_000
  const { plan, context, capabilities } = await planRecovery(
    copy.cluster,
    { kind: 'allOffline' },
    { durationMs, strategy: 'rank', method: 'auto', accepted: new Set() },
  )
  const partitions = plan.partitions.map((one, index) =>
    index === 0 ? { ...one, loss: { ...one.loss, atLeast: one.loss.atLeast + 7 } } : one,
  )
  const changed = { ...plan, partitions }
  const election = { context, mode: capabilities.mode }
  const rehearsal = await rehearse(copy.cluster, changed, {
    ...election,
    electionAttempts: 3,
    durationMs,
  })
  const result = { kind: 'done', rehearsal, election } as const
  data = { ...shown, rehearsal: { plan: changed, title: 'all that can be elected', at: shown.now, result } }
})

it.each([
  [60, 20],
  [80, 24],
  [120, 40],
])('is marked as one at %ix%i, with what differs from the plan first', (columns, rows) => {
  const drawn = new DrawnConsole(data, { columns, rows }).show('rehearsal')
  const text = drawn.text.replace(/\s+/g, ' ')
  expect(text).toContain('all that can be elected')
  expect(text).toContain('The real cluster was only read')
  expect(text).toContain('NOT AS THE PLAN PREDICTS: 1 of')
  expect(text).toMatch(/the plan loses at least [\d,]+ offsets, the rehearsal/)
  for (const line of drawn.lines) expect(lineWidth(line)).toBeLessThanOrEqual(columns)
})

it('says so where it failed, and while it runs', () => {
  const withResult = (result: NonNullable<ConsoleData['rehearsal']>['result']) =>
    new DrawnConsole({ ...data, rehearsal: { ...data.rehearsal!, result } }, { columns: 80, rows: 24 }).show(
      'rehearsal',
    )
  expect(withResult({ kind: 'running' }).text).toContain('elects on the copy')
  expect(withResult({ kind: 'failed', text: 'broker 2 closed the connection' }).text).toContain('broker 2 closed')
})

it('then brokers start and stop on another copy: what becomes of the partitions, and the real ones stay as they are', async () => {
  const before = copy.simulator.inspect().brokers
  let now = data
  let screen = ''
  const control = {
    get data() {
      return now
    },
    update(change: (data: ConsoleData) => ConsoleData) {
      now = change(now)
    },
    open(opened: string) {
      screen = opened
    },
  } as unknown as ConsoleControl<ConsoleData>
  const frame = () => new DrawnConsole(now, { columns: 80, rows: 24 }).show(screen)
  const services = { cluster: copy.cluster, recoveryDurationMs: 10_000 } as unknown as ConsoleServices

  await openWhatIf(control, services)
  expect(frame().text).toContain('No broker of the real cluster starts')
  expect(frame().bottom.join(' ')).toMatch(/e start empty {2}x stop/)

  await tryChange(control, { kind: 'stop', broker: 2 })
  expect(frame().text).toMatch(/THEN stop 2[\s\S]*partitions? changed the leader/)
  await tryChange(control, { kind: 'stop', broker: 2 })
  expect(frame().text).toContain('Not possible: broker 2 is down already.')
  await tryChange(control, { kind: 'start', broker: 2, disk: 'empty' })
  expect(frame().text).toMatch(/So far: stop 2, then[\s\S]*THEN start 2 empty/)
  const narrow = new DrawnConsole(now, { columns: 60, rows: 20 }).show(screen)
  for (const line of narrow.lines) expect(lineWidth(line)).toBeLessThanOrEqual(60)
  undoChange(control)
  expect(now.whatIf?.results.map(({ change }) => change.kind)).toEqual(['stop'])
  expect(copy.simulator.inspect().brokers).toEqual(before)
})

import { expect, it } from 'vitest'
import type { ConsoleControl } from '../../../src/console/app/screen.js'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import type { ConsoleServices } from '../../../src/console/model/services.js'
import { openEarlierRun, openEarlierRuns } from '../../../src/console/screens/plan/run/earlier-runs.js'
import { NOTHING_REMEMBERED, type RememberedFacts } from '../../../src/incident/detectors/remembered.js'
import { keepRun } from '../../../src/recovery/history/kept-run.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { memoryStore } from '../../memory-store.js'
import { elected, reportsFolder } from '../../recovery/history/elected.js'
import { journalsAfter } from '../../recovery/history/journals.js'
import { memoryPorts } from '../steps-on.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

const folder = reportsFolder()

async function opened(reportsFolder: string, journals: ConsoleServices['journals']) {
  let data = await dataOf(loadNamedScenario('longest-is-not-best'))
  let shown: [string, Record<string, string>?] = ['']
  const control = {
    update(change: (now: ConsoleData) => ConsoleData) {
      data = change(data)
    },
    open(...view: [string, Record<string, string>?]) {
      shown = view
    },
    changeList() {},
  } as unknown as ConsoleControl<ConsoleData>
  const frame = (columns = 100) => new DrawnConsole(data, { columns, rows: 60 }).show(...shown)

  await openEarlierRuns(control, { reportsFolder, journals })
  return { data, control, frame }
}

it('lists what was elected on this machine, and opens the report of one, also of another cluster', async () => {
  const reports = folder.path('reports')
  await keepRun(reports, { ...(await elected()), endedAt: new Date('2026-12-17T02:00:00.000Z') })
  const { data, control, frame } = await opened(reports, await journalsAfter('finished'))
  expect(frame().text).toMatch(/2026-12-17 02:00:00 UTC +prod +1\/2 +0 \+ \? +18/)

  if (data.earlier?.kind !== 'read') throw new Error('not read')
  const run = data.earlier.runs[0]!
  const left = {
    broker: 1,
    report: run.path,
    partitions: [{ topic: 't', partition: 0, topicId: null, leaderEpoch: 4 }],
  }
  const other = { ...left, broker: 7, report: '/another.json' }
  const memory = memoryStore<RememberedFacts>({ ...NOTHING_REMEMBERED, unreadDisks: [left, other] })
  await openEarlierRun(control, { recordPorts: memoryPorts(memory) }, run)
  const report = frame()
  // As `history show`: what is still to be saved, of this election alone.
  expect(report.text).toContain('Before broker 1 starts again, mount its disk')
  expect(report.text).not.toContain('broker 7')
  expect(report.text).toMatch(/Election of 2026-12-17 02:00:00 UTC.*Elected by +\S+ on /s)
  expect(report.text).toMatch(/t-0 +elected +3 /)
  // Nothing that would send the records of one cluster to another one.
  expect(report.text).toContain('salvage produce /saved --bootstrap-server SERVERS')
  expect(report.text).not.toContain('still offline')
})

it.each([60, 100])('lists a killed election among the others, with its salvage (%i columns)', async (columns) => {
  const reports = folder.path(`before-${columns}`)
  await keepRun(reports, { ...(await elected()), endedAt: new Date('2025-12-31T02:00:00.000Z') })
  const { text } = (await opened(reports, await journalsAfter('killed'))).frame(columns)
  expect(text).toMatch(/2026-01-01 \S+ UTC +c +INTERRUPTED +\?.*\n.*2025-12-31 02:00:00 UTC +prod/)
  expect(text).toContain('salvage show /saved')
})

it('says that no election was made only where the journals could be read', async () => {
  const journals = await journalsAfter('finished')
  const text = async () => (await opened(folder.path('none'), journals)).frame().text
  expect(await text()).toContain('No election was made')
  journals.storage.list = () => Promise.reject(new Error('EACCES'))
  expect(await text()).toMatch(/cannot be looked for: EACCES.*No election could be read/s)
})

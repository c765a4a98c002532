import { beforeAll, describe, expect, it } from 'vitest'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import { FIRST_SCREEN } from '../../../src/console/screens/all.js'
import { offlineRows } from '../../../src/console/screens/recovery/panels/offline-rows.js'
import { topView } from '../../../src/console/state/ui-state.js'
import { neededStep } from '../../../src/console/steps/step-lines.js'
import { newlyWatched } from '../../../src/incident/observe-partitions.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { accountOf } from '../../../src/views/account.js'
import { WatchedNight } from '../../recovery/watch/watched-night.js'
import { NightConsole } from '../app/night-console.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

function shown(data: ConsoleData, columns: number, rows: number): string {
  return new DrawnConsole(data, { columns, rows }, FIRST_SCREEN).frame().text.replace(/[│\s]+/g, ' ')
}

describe('the first screen of the default night', () => {
  let data: ConsoleData
  beforeAll(async () => {
    data = await dataOf(loadNamedScenario('night-shift'))
  })

  it.each([
    [60, 20],
    [80, 24],
    [100, 30],
    [200, 60],
  ])('shows the danger whole, the steps, the offline count and the failed disk at %ix%i', (columns, rows) => {
    const text = shown(data, columns, rows)
    expect(text).toContain('DANGER: Stop broker 6 now')
    expect(text).toContain(data.steps.assessment!.steps.find(({ isUrgent }) => isUrgent)!.reason)
    expect(text).toContain('Do NOT start brokers 1 and 2 yet.')
    expect(text).toMatch(/> 1 Stop broker 6.* now.* 2 Save /)
    expect(text).toContain('16 OFFLINE of 74')
    expect(text).toMatch(/ 3 (b )?✗ \/data\/b failed/)
  })

  it('draws the replicas of the partition at risk, and the progress, where there is room', () => {
    const text = shown(data, 100, 30)
    expect(text).toMatch(/Replicas of ledger-0 .* broker 6 empty 0 .* broker 4 █{16} 48,210 .* broker 5 █{15} 48,190/)
    expect(text).toMatch(/Best live copy broker 4 .* Kafka's pick broker 6/)
    expect(text).toMatch(/Online █+░+ 58 of 74 partitions Records 0 cut/)
  })

  it('names for every offline partition the step that decides it', () => {
    const { assessment } = data.steps
    const needs = new Map(data.outage!.partitions.map((one) => [partitionName(one), neededStep(assessment, one)?.step]))
    expect([...needs].filter(([, step]) => step === undefined)).toEqual([])
    expect(needs.get('ledger-0')?.title).toBe('Stop broker 6.')
    expect(needs.get('audit-0')).toMatchObject({ kind: 'start', broker: 2 })
    expect(needs.get('payments-0')).toMatchObject({ kind: 'start', broker: 3 })
    expect(offlineRows(data).rows.reduce((sum, { count }) => sum + count, 0)).toBe(16)
  })

  it('shows the alarm itself, and offers no step, while the steps are outdated', () => {
    const text = shown({ ...data, steps: { ...data.steps, isCurrent: false } }, 80, 24)
    expect(text).toContain(data.outage!.alarms[0]!.text)
    expect(text).not.toMatch(/do step|do this step|DANGER: Stop/)
  })

  it('names every tab in 80 columns', () => {
    expect(shown(data, 80, 24)).toMatch(/\[0\]Recovery( \[\d\]\w[^[]*){5} \[6\]Saved/)
  })

  it('gives the verdict on records at 80x24, and the same on every screen', () => {
    const assessment = data.steps.assessment!
    const lost = (topic: string) => ({ ...newlyWatched({ topic, partition: 0 }), unknownOn: [6] })
    const progress = { ...assessment.incident.progress, partitions: [lost('ledger')] }
    // An election's report knows of one more than the record.
    const account = accountOf({ ...progress, partitions: [lost('audit'), lost('ledger')] })
    const outage = data.outage!
    const over: ConsoleData = {
      ...data,
      outage: { ...outage, alarms: [], partitions: [] },
      steps: {
        ...data.steps,
        assessment: {
          ...assessment,
          done: assessment.steps,
          steps: [],
          incident: { ...assessment.incident, progress },
        },
      },
      saved: { ...data.saved, account: { account, problems: [] } },
    }
    expect(shown(over, 80, 24)).toMatch(/Recovered .* Cut: unknown\. Produced again: 0 records\./)
    expect(shown(over, 120, 40)).toContain('loss unknown in 2 partitions')
    const drawn = new DrawnConsole(over, { columns: 80, rows: 24 })
    for (const text of [shown(over, 80, 24), drawn.show('saved').text]) {
      expect(text).toMatch(/what 2 partitions lost.*Check audit-0 ledger-0 for lost records/s)
    }
    expect(drawn.show('account').text).toMatch(/what 2 partitions lost.*OFFSETS CUT.*ledger-0.*Timeline/s)
  })

  it('shows a running step with its progress', () => {
    const stepRun = {
      title: 'Stop broker 6.',
      phase: 'contain',
      isAuto: false,
      state: 'running',
      text: 'Halfway.',
      lines: [],
      share: 0.5,
    } as const
    expect(shown({ ...data, stepRun }, 100, 30)).toMatch(/RUNNING: Stop broker 6.* Halfway\. Done █{20}░{20} 50 %/)
  })
})

it('shows an alarm whole where no step is urgent', async () => {
  const data = await dataOf(loadNamedScenario('designated'))
  expect(shown(data, 80, 24)).toContain(data.outage!.alarms[0]!.text)
})

it('opens the selected partition with c, and n and N move the selection round', async () => {
  const night = new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 5, 2: 5 }).add('b', 0, { 1: 5, 2: 5 })
  const console = new NightConsole(night)
  await console.read()
  const compared: (string | undefined)[] = []
  for (const keys of ['', 'n', 'n', 'N']) {
    await console.press(`0${keys}c`)
    compared.push(topView(console.ui).params.partition)
  }
  expect(compared).toEqual(['a-0', 'b-0', 'a-0', 'b-0'])
  await console.close()
})

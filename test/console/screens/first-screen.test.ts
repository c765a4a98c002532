import { beforeAll, describe, expect, it } from 'vitest'
import { lookFor } from '../../../src/console/components/look.js'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import { FIRST_SCREEN } from '../../../src/console/screens/all.js'
import { replicaBarLines } from '../../../src/console/screens/compare/compared.js'
import { offlineRows } from '../../../src/console/screens/recovery/panels/offline-rows.js'
import { topView } from '../../../src/console/state/ui-state.js'
import { newlyWatched } from '../../../src/incident/observe-partitions.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { accountOf } from '../../../src/views/account.js'
import { plainText } from '../../../src/views/layout/line.js'
import { WatchedNight } from '../../recovery/watch/watched-night.js'
import { NightConsole } from '../app/night-console.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

const PLAIN = { colours: false, attributes: false, unicode: true, addressable: true, screenReader: false }
const ORDERS = { topic: 'orders', partition: 0 }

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
  ])(
    'shows the danger whole, the ways on, the phases, the offline count and the failed disk at %ix%i',
    (columns, rows) => {
      const text = shown(data, columns, rows)
      expect(text).toContain('DANGER: Stop broker 6 now')
      expect(text).toContain(data.steps.assessment!.steps.find(({ isUrgent }) => isUrgent)!.reason)
      expect(text).toContain('Do NOT start brokers 1 and 2 yet.')
      expect(text).toContain('enter do step 1 u auto d dry run')
      expect(text).toMatch(/▸ Contain ░+ Stop broker 6 .*Ask ░+ 3 questions .*Save .*Restore .*Replay /)
      expect(text).toContain('16 OFFLINE')
      expect(text).toMatch(/ 3 ✗ \/data\/b failed|FAILED: broker 3 \/data\/b/)
    },
  )

  it('draws the logs of the partition at risk at 80x24, and the empty one looks empty', () => {
    const text = shown(data, 80, 24)
    expect(text).toMatch(/Replicas of ledger-0 .* 4 \(best\) ▇+▒+ 48,210 .* 5 ▇+ 48,190 .* 6 EMPTY 0/)
    expect(text).toContain('Kafka would elect broker 6')
  })

  it('offers z for the lines that a small terminal hides, and z shows them', () => {
    const drawn = new DrawnConsole(data, { columns: 60, rows: 20 }, 'partitions')
    const hidden = /Internal: __consumer_offsets/
    expect(drawn.drawn()).toMatch(/\d more lines: z shows all/)
    expect(drawn.drawn()).not.toMatch(hidden)
    drawn.ui = { ...drawn.ui, overlay: { kind: 'help', top: 0, isWhole: true } }
    expect(drawn.drawn()).toMatch(hidden)
  })

  it('gives the dry run the whole body at 80x24, with the totals first', () => {
    const drawn = new DrawnConsole(data, { columns: 80, rows: 24 }, 'dry-run')
    expect(drawn.frame().body.slice(0, 3).join(' ')).toMatch(/nothing is sent.*Recovers +25 partitions.*Truncates/)
    const { body } = drawn.changeList((list) => ({ ...list, cursor: '#28', index: 28 }))
    expect(body.length).toBeGreaterThan(15)
    expect(body.join(' ')).toMatch(/Stop broker 6\..*Declare/)
    expect(body.join(' ')).not.toContain('Recovers  ')
  })

  it('shows no election for a partition whose steps wait for a broker', () => {
    const lines = replicaBarLines(data, 'orders-0', 60, lookFor(PLAIN)).map(plainText).join('\n')
    expect(lines).toContain(`The steps wait for broker ${data.steps.assessment!.verdicts.of(ORDERS)!.waitsFor}`)
    expect(lines).not.toMatch(/x|best|elect|truncates/)
  })

  it('names for every offline partition the step that decides it', () => {
    const { assessment } = data.steps
    const needs = new Map(
      data.outage!.partitions.map((one) => [partitionName(one), assessment!.verdicts.of(one)?.step ?? undefined]),
    )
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
    expect(shown(over, 80, 24)).toMatch(/Recovered .* Truncated: unknown\. Replayed: 0 records\./)
    expect(shown(over, 120, 40)).toContain('So far loss unknown in 2 partitions, 0 replayed')
    const drawn = new DrawnConsole(over, { columns: 80, rows: 24 })
    for (const text of [shown(over, 80, 24), drawn.show('saved').text]) {
      expect(text).toMatch(/audit-0 and ledger-0 may have lost their/)
    }
    expect(drawn.show('account').text).toMatch(/may have lost their.*TRUNCATED.*ledger-0.*Timeline/s)
  })

  it('shows the progress, the rate and the time left of a running step in its phase', () => {
    const text = '176 MiB of 293 MiB, 31 MiB/s, 4 s left.'
    const stepRun = {
      title: 'Save.',
      phase: 'save',
      isAuto: true,
      state: 'running',
      text,
      lines: [],
      share: 0.5,
    } as const
    expect(shown({ ...data, stepRun }, 80, 24)).toMatch(
      /AUTO: Save.* ▇{20}░{20} 50 % .*ctrl-c stop.* ▸ Save ▇+░+ 176 MiB of 293 MiB, 31 MiB\/s, 4 s left/,
    )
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

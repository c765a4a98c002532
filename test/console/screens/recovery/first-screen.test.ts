import { beforeAll, describe, expect, it } from 'vitest'
import { lookFor } from '../../../../src/console/components/look.js'
import type { ConsoleData } from '../../../../src/console/model/console-data.js'
import { FIRST_SCREEN } from '../../../../src/console/screens/all.js'
import { replicaBarLines } from '../../../../src/console/screens/compare/compared.js'
import { offlineRows } from '../../../../src/console/screens/recovery/panels/offline-rows.js'
import { topView } from '../../../../src/console/state/ui-state.js'
import { newlyWatched } from '../../../../src/incident/state/change-watched.js'
import { partitionName } from '../../../../src/kafka/cluster/snapshot.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { incidentSummaryOf } from '../../../../src/views/incident-summary.js'
import { plainText } from '../../../../src/views/layout/line.js'
import { watchedPartition } from '../../../incident/sample-progress.js'
import { WatchedNight } from '../../../recovery/watch/watched-night.js'
import { NightConsole } from '../../app/night-console.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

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
      expect(text).toContain('WAITING FOR YOU DANGER: Stop broker 6 now')
      expect(text).toContain('Recovery: 0 of 14 steps done')
      expect(text).toContain(data.steps.assessment!.steps.find(({ isUrgent }) => isUrgent)!.reason)
      expect(text).toContain('Do NOT start brokers 1 and 2 yet.')
      expect(text).toContain('enter do step 1 u auto d dry run')
      expect(text).toMatch(/▸ Contain ▁+ Stop broker 6 .*Ask ▁+ 4 questions .*Save .*Restore .*Replay /)
      expect(text).toContain('16 OFFLINE')
      expect(text).toMatch(/ 3 ✗ \/data\/b failed|Disk out of service: \/data\/b on broker 3/)
    },
  )

  it('draws the logs of the partition at risk at 80x24, and the empty one looks empty', () => {
    const text = shown(data, 80, 24)
    expect(text).toMatch(/Replicas of ledger-0 .* 4 \(best\) ▇+▒+ 48,210 .* 5 ▇+ 48,190 .* 6 EMPTY 0/)
    expect(text).toContain('Kafka alone would elect broker 6')
  })

  it('offers z for the lines that a small terminal hides, and z shows them', () => {
    const drawn = new DrawnConsole(data, { columns: 60, rows: 20 }, 'partitions')
    const hidden = /Internal: __consumer_offsets/
    expect(drawn.drawn()).toMatch(/\d more lines: z shows all/)
    expect(drawn.drawn()).not.toMatch(hidden)
    drawn.ui = { ...drawn.ui, overlay: { kind: 'help', top: 0, isWhole: true } }
    expect(drawn.drawn()).toMatch(hidden)
  })

  it('shows the dry run as a table below its totals, and explains the selected step', () => {
    const drawn = new DrawnConsole(data, { columns: 80, rows: 24 }, 'dry-run')
    expect(drawn.frame().body.join(' ')).toMatch(
      /14 steps bring 16 partitions online.*not known.*STEP +ONLINE.*Stop broker 6 +-9 .*! disk: /,
    )
    const { body } = drawn.changeList((list) => ({ ...list, cursor: 'Step 1', index: 1 }))
    expect(body.join(' ')).toMatch(/> +1 +Stop broker 6 .*── Step 1.*Broker 6 has an emptied log/)
  })

  it.each([
    ['running', false, 'RUNNING'],
    ['running', true, 'WAITING FOR YOU'],
    ['done', false, 'WAITING FOR YOU'],
    ['paused', false, 'WAITING FOR YOU'],
    ['failed', false, 'FAILED'],
  ] as const)('says whose turn it is after a run that is %s (by hand: %s)', (state, isByHand, turn) => {
    const stepRun = { title: 'Start.', step: null, isAuto: true, state, isByHand, text: '', lines: [], share: null }
    expect(shown({ ...data, stepRun }, 80, 24)).toContain(`╭─ ${turn} `)
  })

  it('fills a tall Brokers screen with the offline partitions of the selected broker', () => {
    const body = (rows: number) => new DrawnConsole(data, { columns: 140, rows }, 'brokers').frame().body.join('\n')
    expect(body(40)).toMatch(/^audit-0 +1, 2 +Step \d+: Start broker 2/m)
    expect(body(24)).not.toContain('Its offline partitions')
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
    const lost = (topic: string) => ({
      ...newlyWatched({ topic, partition: 0 }),
      unknownLosses: [{ broker: 6, cause: 'unread' as const }],
    })
    const progress = { ...assessment.incident.progress, partitions: [lost('audit'), lost('ledger')] }
    const summary = incidentSummaryOf(progress, new Set())
    const reading = { ...assessment.reading, snapshot: { ...assessment.reading.snapshot, partitions: [] } }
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
          reading,
          incident: { ...assessment.incident, progress },
        },
      },
      saved: { ...data.saved, summary: { summary, problems: [] } },
    }
    expect(shown(over, 80, 24)).toMatch(
      /FINISHED Recovered .* Truncated unknown Saved nothing Lost unknown in audit-0 and ledger-0 .*Replayed: 0 records\./,
    )
    expect(shown(over, 120, 40)).toContain('So far loss unknown in 2 partitions, 0 records replayed')
    const drawn = new DrawnConsole(over, { columns: 80, rows: 24 })
    for (const text of [shown(over, 80, 24), drawn.show('saved').text]) {
      expect(text).toMatch(/audit-0 and ledger-0 may have lost their/)
    }
    expect(new DrawnConsole(over, { columns: 80, rows: 30 }).show('account').text).toMatch(
      /may have lost their.*TRUNCATED.*ledger-0.*Timeline/s,
    )
  })

  it.each([
    ['an offline replica still holds the unsaved ones', {}, 'So far leaders lack 10 offsets (6 saved)'],
    ['they are gone, although a save of other records is left', { logs: [] }, 'So far 10 offsets truncated (6 saved)'],
  ])('words the offsets that leaders lack if %s', (_case, changes, line) => {
    const assessment = data.steps.assessment!
    const partitions = [watchedPartition('orders', changes)]
    const incident = { ...assessment.incident, progress: { ...assessment.incident.progress, partitions } }
    expect(assessment.steps.map(({ kind }) => kind)).toContain('save')
    expect(shown({ ...data, steps: { ...data.steps, assessment: { ...assessment, incident } } }, 120, 40)).toContain(
      line,
    )
  })

  it('shows all totals so far at 100x30, however long they are', () => {
    const assessment = data.steps.assessment!
    const partitions = [
      watchedPartition('orders', { unknownLosses: [{ broker: 6, cause: 'unread' as const }], producedRecords: 16_324 }),
    ]
    const incident = { ...assessment.incident, progress: { ...assessment.incident.progress, partitions } }
    const steps = { ...data.steps, assessment: { ...assessment, incident } }
    expect(new DrawnConsole({ ...data, steps }, { columns: 100, rows: 30 }, FIRST_SCREEN).drawn()).toMatch(
      /So far +loss unknown in 1 partition,.*leaders lack 10 offsets \(6 saved\),.*16,324 records replayed/s,
    )
  })

  it('shows the progress, the rate and the time left of a running step in its phase', () => {
    const text = '176 MiB of 293 MiB, 31 MiB/s, 4 s left.'
    const stepRun = {
      title: 'Save.',
      step: data.steps.assessment!.steps[1]!,
      isAuto: true,
      state: 'running',
      text,
      lines: [],
      share: 0.5,
    } as const
    expect(shown({ ...data, stepRun }, 80, 24)).toMatch(
      /RUNNING .*Step 2: Save.* ▇{20}▁{20} 50 % .*ctrl-c stop.* ▸ Save ▇+▁+ 176 MiB of 293 MiB, 31 MiB\/s, 4 s left/,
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

function twoTopics(): WatchedNight {
  return new WatchedNight({ 1: 'up', 2: 'up' }).add('a', 0, { 1: 5, 2: 5 }).add('b', 0, { 1: 5, 2: 5 })
}

it('Tab gives the arrow keys and Enter to the partitions, and then goes on to the next view', async () => {
  const console = new NightConsole(twoTopics())
  await console.read()
  await console.press('0\tj\r')
  expect(topView(console.ui).params.partition).toBe('b-0')
  await console.press('h\t')
  expect(console.screen).toBe('partitions')
  await console.close()
})

it.each([
  [60, 20],
  [80, 24],
])('no key moves a selection that is not on a screen of %ix%i', async (columns, rows) => {
  const night = new WatchedNight({ 1: 'up', 2: 'up', 3: 'down' })
  for (const topic of 'abc') night.add(topic, 0, { 1: 0, 2: 50, 3: 50 }, { elr: [1], lastKnownElr: [1] })
  const console = new NightConsole(night, { size: { columns, rows } })
  await console.read()
  await expect.poll(() => console.data.steps.isCurrent).toBe(true)
  await console.press('0')
  for (const [key, selected] of [
    ['j', /^> +2 /m],
    ['n', /^\* b-0 /m],
    ['\t', /^> b-0 /m],
    ['j', /^> c-0 /m],
    ['\x1b[Z', /^\* c-0 /m],
    ['j', /^> +2 /m],
  ] as const) {
    await console.press(key)
    const drawn = new DrawnConsole(console.data, { columns, rows })
    drawn.ui = console.ui
    expect(drawn.drawn().replace(/^│ ?/gm, ''), JSON.stringify(key)).toMatch(selected)
  }
  await console.close()
})

it('d opens the dry run from every tab', async () => {
  const console = new NightConsole(twoTopics())
  await console.read()
  await expect.poll(() => console.data.steps.isCurrent).toBe(true)
  for (const tab of '0123') {
    await console.press(`${tab}d`)
    expect([tab, console.screen, console.hints]).toEqual([tab, 'dry-run', expect.arrayContaining(['auto'])])
  }
  await console.close()
})

it.each(['ce', 'cje', ':elect\re'])('%j plans the election of the replica under the cursor', async (keys) => {
  const console = new NightConsole(twoTopics())
  await console.read()
  await console.press(`0${keys.slice(0, -1)}`)
  const leader = Number(console.list.cursor)
  await console.press('e')
  await console.press('a')
  await expect.poll(() => console.wanted).toMatch(/^elect 1 partition/)
  const drawn = new DrawnConsole(console.data, { columns: 80, rows: 24 })
  drawn.ui = console.ui
  expect(drawn.frame().bottom.join('\n')).toMatch(new RegExp(`^a-0 +${leader} `, 'm'))
  await console.close()
})

it('calls nothing needless or hopeless beyond the end of a forecast', async () => {
  const data = await dataOf(loadNamedScenario('night-shift'))
  const first = { ...data.steps.assessment!, steps: data.steps.assessment!.steps.slice(0, 1) }
  const textWith = (assessment: typeof first) => shown({ ...data, steps: { ...data.steps, assessment } }, 100, 30)
  expect(textWith(first)).toContain('Restore not needed')
  const question = data.steps.assessment!.steps.filter(({ kind }) => kind === 'declare')
  expect(textWith({ ...first, steps: question })).toContain('Replay not known yet')
  const text = textWith({ ...first, cutShort: 'quorum' })
  expect(text).toContain('Restore not known yet')
  expect(text).not.toMatch(/not needed|no step helps/)
})

import { expect, test } from 'vitest'
import { truncationOf } from '../../src/assessment/dry-run.js'
import { runRows, stepRows } from '../../src/console/tabs/step-rows.js'
import { KEYS } from '../../src/console/terminal/keys.js'
import { partitionName } from '../../src/kafka/cluster/snapshot.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { played, unwrapped } from '../cli/played.js'
import { calmNight } from '../terminal/harness/calm-night.js'
import { answerQuestions, confirm, KEY, moveTo, press, readConfirmation } from '../terminal/harness/operate.js'
import { shownConsole } from './shown-console.js'

const names = (lines: readonly string[]) => lines.flatMap((line) => /^[> ][* ] (\S+-\d+) /.exec(line)?.[1] ?? [])

test('there are at most 30 keys, each with one meaning', () => {
  const all = KEYS.flatMap(({ names }): readonly string[] => names)
  expect(new Set(all).size).toBe(all.length)
  expect(all.length).toBeLessThanOrEqual(30)
})

test('at 80x24 the first screen has the danger, the list, the bars and the failed directory', async () => {
  const screen = await shownConsole(await played(loadNamedScenario('night-shift')))
  expect(screen.text()).toMatch(
    /4\/6 brokers.*1 disk failed {2}16 offline.*DANGER: Stop broker 6.*16 offline, 1 refuses writes, \d+ under-replicated.*TRUNCATES.*IF ELECTED.*Failed disk {2}broker 3 \/data\/b: 15 replicas, 5 without a leader/s,
  )
  expect(names(screen.lines()).length).toBeGreaterThanOrEqual(6)
  await press(screen, '/refuses\r', /^> +orders-3 +refuses writes.*writes with acks=all fail until 2/ms)
  await press(screen, '3', /^> +3 +\/data\/b +FAILED/m)
  await press(screen, '4', /^> +1 +DOWN.*3000 +up .*active.*Not yet: Start broker 1/ms)
  await press(screen, '2', /^> +1 +Stop broker 6.*Do NOT start brokers 1 and 2 yet/ms)
})

test('Enter only opens: pressing it again and again chooses no leader', async () => {
  const screen = await shownConsole(await played(calmNight()))
  await press(screen, '\r\r\r', 'esc back')
  await press(screen, KEY.esc, 'choose leader')
  expect(screen.model.current().choices.entries.size).toBe(0)
})

test('one broker gets a topic of 50 partitions with 6 keys, the list keeps its order, and nothing else is elected', async () => {
  const night = await played(calmNight({ orders: 50 }))
  const screen = await shownConsole(night, { columns: 120, rows: 40 })
  const order = names(screen.lines())
  await press(screen, 'jt', '50 marked')
  await press(screen, 'l', /broker 1 +50 partitions +500\n +broker 2 +50 partitions +nothing/)
  await press(screen, 'j\r', /orders-0 +offline .*elect 1, by hand +10/)
  expect(names(screen.lines())).toEqual(order.slice(0, names(screen.lines()).length))
  screen.send('r')
  const approval = unwrapped((await readConfirmation(screen)).text)
  expect(approval).toContain('50 partitions online for the marked partitions')
  expect(approval).toMatch(/Chosen by hand: broker 1 leads orders-0, [^.]* and 40 more\. That truncates 500 offsets/)
  expect(approval).toMatch(/Will be saved all 500.*Only marked partitions are elected.*The replay .* comes later/)
  await confirm(screen)
  await screen.waitFor('The marked partitions have a leader.')
  const leaders = [...night.simulator.inspect().partitions()].map(({ topic, leader }) => `${topic} ${leader}`)
  expect(new Set(leaders)).toEqual(new Set(['__consumer_offsets -1', 'orders 1', 'payments -1']))
  await screen.waitFor((lines) => !lines[1]!.includes('marked'))
})

test('a choice outlives the console, and "as recommended" undoes it', async () => {
  const night = await played(calmNight())
  const first = await shownConsole(night)
  await press(first, 'jl', 'as recommended')
  await press(first, 'j\r', 'elect 1, by hand')
  await first.close()
  expect((await night.run('recover', '--dry-run')).stdout).toContain('Chosen by hand: broker 1 leads orders-0')
  const next = await shownConsole(night)
  await next.waitFor('elect 1, by hand')
  await press(next, 'jl', 'as recommended')
  await press(next, '\r', /orders-0 +offline +elect broker 2/)
})

test('a refresh never changes what is selected, even if rows come and go or the selected one leaves', async () => {
  const night = await played(calmNight())
  const screen = await shownConsole(night, { columns: 120, rows: 40 })
  await moveTo(screen, /orders-3 /)
  await night.runAsColleague('elect', '--leader', 'orders-0=2', '--leader', 'orders-1=2', '--yes')
  await screen.waitFor('12 offline')
  expect(screen.text()).toMatch(/^> +orders-3 +offline/m)
  await night.runAsColleague('elect', '--leader', 'orders-3=2', '--yes')
  await screen.waitFor(/^> +orders-3 +in sync .*broker 2 leads/m)
  await press(screen, 'l', 'Select or mark a partition that is offline.')
  await press(screen, 'j', (lines) => !names(lines).includes('orders-3'))
})

test('the dry run of marked partitions keeps the steps that must precede them', async () => {
  const screen = await shownConsole(await played(loadNamedScenario('night-shift')), { columns: 140, rows: 60 })
  await press(screen, '/ledger-0\r ', '1 marked')
  const steps = (await press(screen, 'd', 'for the marked partitions')).join('\n')
  expect(steps).toMatch(/^ *1 +Stop broker 6.*Elect broker 4 for ledger-0/ms)
  expect(steps).not.toMatch(/\d +(Start broker|Replay)/)
})

test('work by hand is named, q waits for the run, and i has the timeline', async () => {
  const night = await played(loadNamedScenario('wait-for-the-return'))
  const screen = await shownConsole(night, { columns: 120, rows: 40 })
  screen.send('r')
  await answerQuestions(screen)
  await confirm(screen)
  await screen.waitFor(/WAITING FOR YOU +Start broker 1.*Do this yourself now/s)
  await press(screen, 'q', 'A recovery is running')
  expect(screen.terminal.quit).not.toHaveBeenCalled()
  await night.simulator.apply({ brokerUp: 1 })
  await screen.waitFor(/✓ Start broker 1.*FINISHED/s)
  await press(screen, 'i', /Timeline.*Seen by this console.*Broker 1 is up/s)
})

test('a lost connection is named, and the header shows no old figures', async () => {
  const night = await played(calmNight())
  const screen = await shownConsole(night)
  await night.simulator.stop()
  await screen.waitFor(/prod {2}not connected.*NOT CONNECTED: Since \d\d:\d\d/s)
})

test('each row truncates what the dry run counts for its partition', async () => {
  const night = await played(loadNamedScenario('night-shift'))
  await night.walk(async ({ kind }) => kind !== 'elect')
  const { model } = await shownConsole(night)
  const assessment = model.current().steps.assessment!
  const effects = (await model.dryRun(assessment, null)).dryRun.steps.flatMap((step) => step.effects)
  const sums = assessment.verdicts.all.map((one) =>
    effects.reduce((sum, effect) => sum + (partitionName(effect) === partitionName(one) ? effect.truncated : 0), 0),
  )
  expect(Math.max(...sums)).toBeGreaterThan(0)
  expect(assessment.verdicts.all.map((one) => truncationOf(assessment, one)?.atLeast)).toEqual(sums)
})

test('the figures of the remaining steps stand beside what the incident has lost so far', async () => {
  const night = await played(loadNamedScenario('night-shift'))
  let isElected = false
  await night.walk(async ({ kind }) => {
    const goesOn = !isElected
    isElected ||= kind === 'elect'
    return goesOn
  })
  const screen = await shownConsole(night)
  await press(screen, '2', /Lost so far +unknown in ledger-0.*Yet to truncate.*Further loss/s)
  expect(screen.text()).not.toMatch(/Lost +nothing/)
})

test('during a run, a step gets its number when it begins, whatever its place in the forecast', async () => {
  const night = await played(loadNamedScenario('night-shift'))
  await night.walk(async ({ kind }) => kind === 'stop')
  const { model } = await shownConsole(night)
  const path = await model.dryRun(model.current().steps.assessment!, null)
  const { done, steps } = path.dryRun.assessment
  for (const running of steps) {
    const numbered = runRows(stepRows(path), running).filter(({ number }) => number !== '')
    expect(numbered.map(({ number, step }) => [number, step.id])).toEqual(
      [...done, running].map(({ id }, index) => [String(index + 1), id]),
    )
  }
})

test.each([60, 80, 120])('at %i columns, the list that is approved cuts no title and no risk', async (columns) => {
  const night = await played(loadNamedScenario('night-shift'))
  await night.walk(async ({ kind }) => kind !== 'elect')
  const screen = await shownConsole(night, { columns, rows: 100 })
  const shown = unwrapped((await press(screen, 'd', /Dry run: \d+ steps/)).join('\n'))
  for (const { title } of screen.model.current().steps.assessment!.steps) expect(shown).toContain(title.slice(0, -1))
  expect(shown).toMatch(/truncates [\d,]+( or more)?, (by you, )?some committed/)
  expect(shown).toContain('by you, you repair the disk')
  expect(shown.slice(shown.indexOf('Dry run'), shown.indexOf('! Step'))).not.toContain('…')
})

test('--election-method unclean reorders no assignment, so the steps cannot elect a replica that is not the first', async () => {
  const night = await played(calmNight())
  const screen = await shownConsole(night, {
    columns: 140,
    rows: 50,
    services: (own) => ({ ...own, method: 'unclean' }),
  })
  await press(screen, 'd', /Dry run: .*use --election-method\s+reorder/s)
})

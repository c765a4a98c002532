import { join } from 'node:path'
import { expect, test } from 'vitest'
import { contentsOf } from '../cli/harness.js'
import { logTo, onePartition } from '../cli/one-partition.js'

test("after someone's unclean election, the start of an unread broker is a risk that --yes alone does not accept", async () => {
  const newer = logTo(40, { 0: 0, 6: 30 })
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const { run, text, json, auto } = await onePartition({ 1: newer, 2: newer, 3: logTo(200) }, { state })
  await run('declare', '--broker', '3', '--disks', 'intact')
  expect(await text('recover', '--dry-run')).toMatch(/ 2 Start broker 3 .*! Step 2: The broker's disk was not read/)
  expect((await json('status')).steps.at(-1)).toMatchObject({ kind: 'start', accept: ['unreadLog'] })
  const asked: object[] = []
  await auto({
    async confirm(request) {
      asked.push(request)
      return 'no'
    },
  })
  expect(asked).toMatchObject([{ kind: 'dryRun', phrase: 'recover cluster' }])
})

test('an unwritten partition casts doubt on running brokers only if the stopped disk cannot be read', async () => {
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const { run, json } = await onePartition({ 1: logTo(0, {}), 2: logTo(0, {}), 3: logTo(0, {}) }, { state })
  const asks = async (...hosts: string[]) =>
    (await json('status', ...hosts)).steps.some((step: { question?: string }) => step.question === 'returned')
  const deadHost = ['--host-prefix', 'false']
  expect([await asks(), await asks(...deadHost)]).toEqual([false, false])
  await run('recover', '--yes', ...deadHost)
  await run('declare', '--broker', '3', '--disks', 'intact')
  await run('recover', '--yes', ...deadHost)
  expect(await asks(...deadHost)).toBe(true)
})

test.each([
  ['gone', false],
  ['emptied', false],
  ['intact', true],
])('the stopped disk of an unwritten partition is asked about first, and is %s', async (disks, isAskedNext) => {
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const { run, json } = await onePartition({ 1: logTo(0, {}), 2: logTo(0, {}), 3: logTo(0, {}) }, { state })
  const questions = async () =>
    (await json('status')).steps.flatMap((step: { state: string; question?: string }) =>
      step.state === 'ready' ? (step.question ?? []) : [],
    )
  expect(await questions()).toEqual(['down'])
  await run('declare', '--broker', '3', '--disks', disks)
  expect((await questions()).includes('returned')).toBe(isAskedNext)
})

test('a partition that was first written late is not wiped if a stopped disk has the same records', async () => {
  const late = logTo(5, { 5: 0 })
  const state = { leader: 2, isr: [2], elr: [], lastKnownElr: [] }
  const { simulator, folder, run, json } = await onePartition(
    { 1: late, 2: late, 3: late },
    { state, down: { 1: 'kill', 3: 'kill' } },
  )
  await simulator.writeDisk(3, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '3', '--disks', 'intact', '--log-dir', join(folder, 'disk'))
  await run('declare', '--broker', '1', '--disks', 'intact')
  await run('declare', '--broker', '2', '--disks', 'intact')
  await run('recover', '--step', 'inspect-3', '--yes')
  await run('declare', '--broker', '1', '--disks', 'emptied')
  expect((await json('status')).alarms).toEqual([])
  await simulator.apply({ replaceLogDir: { broker: 1, path: '/d' } })
  for (const brokerUp of [3, 1]) await simulator.apply({ brokerUp })
  await expect.poll(() => contentsOf(simulator)[0]?.isr.length).toBe(3)
  expect(await json('status')).toMatchObject({ alarms: [], incidents: [] })
})

test('the first form about an unwritten partition has only the question about the stopped disk', async () => {
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const { auto } = await onePartition({ 1: logTo(0, {}), 2: logTo(0, {}), 3: logTo(0, {}) }, { state })
  const forms: unknown[] = []
  await auto({
    async ask(questions) {
      forms.push(questions.map(({ step }) => step.broker))
      return null
    },
  })
  expect(forms).toEqual([[3]])
})

test('no running broker is doubted while several mounted disks await their reading', async () => {
  const state = { leader: 1, isr: [1], elr: [], lastKnownElr: [] }
  const late = logTo(5, { 5: 0 })
  const { simulator, folder, run, text } = await onePartition(
    { 1: late, 2: late, 3: late },
    { state, down: { 2: 'kill', 3: 'kill' } },
  )
  for (const broker of [2, 3]) {
    await simulator.writeDisk(broker, '/d', join(folder, `disk${broker}`))
    await run('declare', '--broker', String(broker), '--disks', 'intact', '--log-dir', join(folder, `disk${broker}`))
  }
  expect(await text('recover', '--yes')).toContain('needs work by hand. Start broker')
})

test('an unattended run asks for such a start by hand only once its risk is accepted', async () => {
  const newer = logTo(40, { 0: 0, 6: 30 })
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const { run, text } = await onePartition({ 1: newer, 2: newer, 3: logTo(200) }, { state })
  await run('declare', '--broker', '3', '--disks', 'intact')
  const refused = await text('recover', '--yes')
  expect(refused).toMatch(/is not confirmed.*--accept unreadLog/)
  expect(refused).not.toContain('work by hand')
  expect(await text('recover', '--step', 'start-3', '--yes', '--accept', 'unreadLog')).toContain(
    'needs work by hand. Start broker 3.',
  )
})

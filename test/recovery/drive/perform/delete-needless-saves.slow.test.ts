import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { STEP_RISK_CODES } from '../../../../src/assessment/steps/step.js'
import { localStores } from '../../../../src/cli/tasks/journals.js'
import { recordSalvage } from '../../../../src/recovery/drive/perform/record-salvage.js'
import { readManifest } from '../../../../src/salvage/manifest-file.js'
import { played, unwrapped } from '../../../cli/played.js'
import { shownConsole } from '../../../console/shown-console.js'
import { confirm, press } from '../../../terminal/harness/operate.js'

const RECOVER = ['recover', '--yes', '--accept', STEP_RISK_CODES.join()]

/** Broker 1 led last, and was killed. Broker 2 has 50 records of each topic, and broker 1 returns with so many. */
async function saved(ends: Readonly<Record<string, number>>, ...flags: string[]) {
  const log = (logEndOffset: number) => ({ logDir: '/a', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })
  const offline = { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 3, isr: [], elr: [1], lastKnownElr: [1] }
  const config = { 'retention.ms': '-1', 'unclean.leader.election.enable': 'false', 'min.insync.replicas': '2' }
  const night = await played({
    clusterId: 'SIMULATED-precaution',
    brokers: [
      { id: 1, logDirs: ['/a'], state: 'down', stopped: 'kill' },
      { id: 2, logDirs: ['/a'] },
    ],
    topics: Object.entries(ends).map(([name, end]) => ({
      name,
      config,
      partitions: [{ ...offline, logs: { 1: log(end), 2: log(50) } }],
    })),
  })
  await night.run('declare', '--broker', '1', '--disks', 'intact')
  await night.run(...RECOVER, '--step', 'save', ...flags.map((flag) => flag.replace('FOLDER', night.folder)))
  const [folder]: [string] = JSON.parse((await night.run('incident', 'show', '--json')).stdout).folders
  return { night, folder }
}

async function savedBeforeStart(...given: Parameters<typeof saved>) {
  const { night, folder } = await saved(...given)
  await night.walk(async ({ kind }) => kind !== 'produce')
  return { night, folder }
}

/** Broker 1 returns between two runs, so that no step is left and no run has ended yet. */
async function savedBeforeReturn() {
  const { night, folder } = await saved({ orders: 60 })
  await night.simulator.apply({ brokerUp: 1 })
  return { night, folder }
}

test('a precaution is deleted once the in-sync replicas hold it, and the summary says so', async () => {
  const { night, folder } = await savedBeforeReturn()
  await night.run(...RECOVER, '--dry-run')
  await night.run(...RECOVER, '--read-only').catch(() => {})
  expect(existsSync(folder)).toBe(true)
  expect((await night.run(...RECOVER)).exit).toBe(0)
  expect(existsSync(folder)).toBe(false)
  expect(unwrapped((await night.run('incident', 'show')).stdout)).toMatch(
    /Deleted 50 records .* of orders-0 .* precaution/,
  )
  expect((await night.run('status', '--exit-code')).exit).toBe(0)
})

test.each([[['--yes']], [['--skip']]])('a precaution is deleted also if --step %j ends the recovery', async (flags) => {
  const { night, folder } = await savedBeforeStart({ orders: 60, torn: 40 })
  expect(readdirSync(folder)).toContain('orders-0')
  expect(unwrapped((await night.run('recover', '--step', 'produce', ...flags)).stdout)).toContain('No step is left')
  expect((await readManifest(folder)).files.map(({ topic }) => topic)).toEqual(['torn'])
})

test('a precaution is deleted also if a skip in the console ends the recovery', async () => {
  const { night, folder } = await savedBeforeStart({ orders: 60, torn: 40 })
  const screen = await shownConsole(night)
  await press(screen, '2', 'Next: Replay')
  screen.send('s')
  await confirm(screen)
  await screen.waitFor('FINISHED')
  await screen.close()
  expect((await readManifest(folder)).files.map(({ topic }) => topic)).toEqual(['torn'])
})

test('the records of a partition that has needed some of them stay, in a salvage that still opens', async () => {
  const { night, folder } = await savedBeforeStart({ orders: 60, torn: 40 })
  await night.run(...RECOVER)
  expect((await readManifest(folder)).files.map(({ topic }) => topic)).toEqual(['torn'])
  expect(readdirSync(folder)).not.toContain('orders-0')
  expect((await night.run('salvage', 'produce', folder, '--dry-run')).stdout).toContain('Already replayed')
})

test('a precaution is deleted also below a folder that the operator has chosen, which itself stays', async () => {
  const { night, folder } = await savedBeforeStart({ orders: 60 }, '--salvage', join('FOLDER', 'mine'))
  for (const flags of [[], ['--salvage', join(night.folder, 'mine')]]) await night.run(...RECOVER, ...flags)
  expect([existsSync(folder), existsSync(join(night.folder, 'mine'))]).toEqual([false, true])
})

test('a precaution stays while an in-sync replica does not report its log', async () => {
  const { night, folder } = await savedBeforeReturn()
  night.simulator.addFault({ api: 'ListOffsets', broker: 2, error: 29 })
  await night.run(...RECOVER)
  expect(existsSync(folder)).toBe(true)
})

test('what the operator has saved stays, also if its folder is named like that of a step', async () => {
  const { night, folder } = await saved({ orders: 60 })
  await recordSalvage(localStores(), folder)
  await night.walk()
  expect((await night.run(...RECOVER)).exit).toBe(0)
  expect(existsSync(folder)).toBe(true)
})

import { expect, test } from 'vitest'
import { STEP_RISK_CODES } from '../../../../src/assessment/steps/step.js'
import { type Played, played, unwrapped } from '../../../cli/played.js'

const RECOVER = ['recover', '--yes', '--accept', STEP_RISK_CODES.join()]

/** In each topic, the election truncates 20 records of broker 1, and the new leader has 15 records of its own. */
async function diverged(...names: readonly string[]) {
  const log = (logEndOffset: number, ...epochs: number[][]) => ({
    logDir: '/a',
    logStartOffset: 0,
    logEndOffset,
    epochs,
  })
  const logs = { 1: log(30, [0, 0]), 2: log(15, [0, 0], [5, 10]) }
  const partition = { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 6, isr: [], elr: [], logs }
  const config = { 'retention.ms': '-1', 'unclean.leader.election.enable': 'false' }
  return played({
    clusterId: 'SIMULATED-replays',
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/a'] })),
    topics: names.map((name) => ({ name, config, partitions: [{ ...partition, lastKnownElr: [] }] })),
  })
}

function ends({ simulator }: Played): Record<string, number | undefined> {
  return Object.fromEntries(
    [...simulator.inspect().partitions()].map(({ topic, logs }) => [topic, logs.get(2)?.logEndOffset]),
  )
}

test('a colleague who has saved the same records replays none, and counts all as replayed', async () => {
  const night = await diverged('orders')
  await night.runAsColleague(...RECOVER, '--step', 'save')
  const first = await night.run(...RECOVER)
  expect(ends(night), first.stdout + first.stderr).toEqual({ orders: 35 })
  const ran = await night.runAsColleague(...RECOVER, '--json')
  expect(ran.exit).toBe(0)
  expect(ends(night)).toEqual({ orders: 35 })
  expect(JSON.parse(ran.stdout).totals.partitions).toMatchObject([{ saved: 20, produced: 20 }])
})

test.each(['_schemas', 'app-store-changelog', 'connect-offsets', '_confluent-command'])(
  '%s is saved, and replayed only by a command that names it',
  async (name) => {
    const night = await diverged('orders', name)
    const dryRun = unwrapped((await night.run('recover', '--dry-run')).stdout)
    expect(dryRun).toContain(`The records of ${name} are saved and not replayed`)
    await night.run(...RECOVER)
    const { folders } = JSON.parse((await night.run('incident', 'show', '--json')).stdout)
    const produce = (...options: string[]) => night.run('salvage', 'produce', ...folders, '--yes', ...options)
    expect(JSON.parse((await produce('--json')).stdout).onRequest).toEqual([`${name}-0`])
    expect((await produce('--dry-run')).stdout).toContain(`with --topic ${name}`)
    expect(ends(night)).toEqual({ orders: 35, [name]: 15 })
    await produce('--topic', name)
    expect(ends(night)).toEqual({ orders: 35, [name]: 35 })
  },
)

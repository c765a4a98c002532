import { readFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { caseFile, documentOf, ownFolder, recovery, simulators } from './harness.js'

ownFolder()
const simulated = simulators()

// Situations from public reports (test/cases/reports): what the metadata calls up or led is not believed where it cannot be seen.

const report = async (name: string) => JSON.parse(await readFile(caseFile(`reports/${name}.json`), 'utf8'))
const QUICKLY = ['--request-timeout-ms', '3000']

it('a dead broker that is still listed, without a quorum: not up, its partitions apart, exit 1', async () => {
  const { server, simulator } = await simulated(await report('dead-but-listed'))
  await expect.poll(() => simulator.inspect().controller).toBe(-1)

  const status = async (...more: string[]) => recovery('status', ...more, ...server, ...QUICKLY)
  const document = async () => documentOf(await status('--exit-code', '--json'))
  await expect.poll(async () => (await document()).cluster.brokers[0].state).toBe('unreachable')
  const now = await document()
  expect(now.offlinePartitions).toEqual([])
  expect(now.ledByUnreachable).toEqual([
    { topic: 't', partition: 0, leader: 1 },
    { topic: 't', partition: 3, leader: 1 },
  ])
  expect(now.leaderNotOnListener).toEqual([])
  expect(now.viewIsOld).toContain('no controller answers')

  const { stdout } = await status()
  expect(stdout).toMatch(/^Partitions .*t-0 and t-3 with a leader that does not answer/m)
  expect(stdout).toMatch(/^Brokers +2 of 3 up; broker 1 UNREACHABLE; NO CONTROLLER$/m)
  const text = await status('--all', '--exit-code')
  expect(text.exit).toBe(1)
  expect(text.stdout).toContain('3 brokers: 2 up, 1 UNREACHABLE (1)')
  expect(text.stdout).toContain('LEADER DOES NOT ANSWER: 2 of 6 partitions, led by broker 1: t-0 t-3')
  expect(text.stdout).toContain('NOT CERTAIN: the metadata may be old: no controller answers')
  expect(text.stdout).toContain('2 whose leader does not answer')

  const plan = await recovery('plan', '--all-offline-partitions', ...server, ...QUICKLY, '--json')
  expect(plan.exit).toBe(1)
  expect(documentOf(plan)).toMatchObject({ partitions: [], skipped: [] })
  expect(documentOf(plan).viewIsOld).toContain('broker 1 is in it, and does not answer')
  expect(plan.stderr).toContain('warning: the metadata may be old')
})

it('the quorum is wedged: no controller is named, and the metadata is called old', async () => {
  const { server } = await simulated(await report('no-quorum'))
  const { exit, stdout } = await recovery('status', '--exit-code', ...server, ...QUICKLY)
  expect(exit).toBe(1)
  expect(stdout).toMatch(/^Brokers .*NO CONTROLLER$/m)
  expect(stdout).not.toMatch(/controller \d/)
  expect(stdout).toContain('the metadata may be old')
})

it('a leader that has no address on this listener: named apart, not offline, not down', async () => {
  const scenario = await report('dead-but-listed')
  const { events: _, ...healthy } = scenario
  healthy.brokers[2].notOnListener = true
  const { server } = await simulated(healthy)
  expect((await recovery('status', ...server, ...QUICKLY)).stdout).toContain('t-2 and t-5 led on another listener')
  const { exit, stdout } = await recovery('status', '--all', '--exit-code', ...server, ...QUICKLY)
  expect(exit).toBe(1)
  expect(stdout).toContain('offline partitions: none of 6')
  expect(stdout).toContain('LEADER NOT ON THIS LISTENER: 2 of 6 partitions: t-2 t-5')
  expect(stdout).not.toContain('DOWN')
  const json = documentOf(await recovery('status', '--json', ...server, ...QUICKLY))
  expect(json.leaderNotOnListener).toEqual([
    { topic: 't', partition: 2 },
    { topic: 't', partition: 5 },
  ])
  expect(json.cluster.brokers[2]).toMatchObject({ id: 3, host: null, state: 'unreachable' })
  const asked = await recovery('plan', 't-2', ...server, ...QUICKLY)
  expect(asked.exit).toBe(0)
  const compared = documentOf(await recovery('replicas', 't-2', '--json', ...server, ...QUICKLY))
  expect(compared.partitions).toMatchObject([{ leader: null, leaderReason: expect.stringContaining('listener') }])
})

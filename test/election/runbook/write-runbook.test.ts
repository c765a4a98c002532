import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { AcknowledgedCode } from '../../../src/assessment/plan/plan.js'
import { plan } from '../../../src/cli/commands/plan.js'
import { RECOVERY_DEFAULTS } from '../../../src/cli/options/recovery.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { scriptContext } from '../../assessment/plan/front-ends.js'
import { runInProcess } from '../../cli/in-process.js'
import { logsOf, simulated, T0 } from '../apply/simulated.js'

// `plan --output-runbook` on the cluster of the demo, in this process.

it('says which acknowledgements a runbook needs, and is written with exactly those', async () => {
  const simulator = await startSimulator(loadNamedScenario('night-shift'))
  const folder = mkdtempSync(join(tmpdir(), 'write-runbook-'))
  vi.stubEnv('KAFKA_RECOVERY_HOME', join(folder, 'home'))
  onTestFinished(async () => {
    await simulator.stop()
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })
  const outputRunbook = join(folder, 'runbook')
  const planWith = async (accept: readonly AcknowledgedCode[]) => {
    const notes: string[] = []
    const connection = { bootstrapServer: simulator.bootstrapServers, allOfflinePartitions: true }
    const context = scriptContext(
      () => {},
      (line) => notes.push(String(line)),
    )
    await plan(context, { ...RECOVERY_DEFAULTS, ...connection, outputRunbook, accept }, [])
    return notes.join('\n')
  }
  const said = await planWith([])
  const [, codes = ''] = /not written: \d+ partitions? needs? your acknowledgement: add --accept (\S+)/.exec(said) ?? []
  expect(codes).not.toBe('')
  expect(await planWith(codes.split(',') as AcknowledgedCode[])).toContain(`written: ${outputRunbook}`)
  expect(readFileSync(join(outputRunbook, 'runbook.sh'), 'utf8')).toContain(
    `salvage take --plan plan.json --output saved --bootstrap-server ${simulator.bootstrapServers}`,
  )
})

it.each([
  { moved: [], elected: ['t\t0', 't\t1'] },
  { moved: [0], elected: ['t\t1'] },
  { moved: [0, 1], elected: [] },
])('leaves out the partitions $moved, whose reassignment it would replace', async ({ moved, elected }) => {
  const offline = { assignment: [1, 2, 3], leader: -1, isr: [1], logs: logsOf({ 1: 50, 2: 30, 3: 40 }) }
  const { cluster, simulator } = await simulated([offline, offline], { down: [1] })
  for (const partition of moved)
    await cluster.reorder([{ ...T0, partition, replicas: [2, 3, 4], resizes: true }], 5_000)
  const folder = mkdtempSync(join(tmpdir(), 'write-runbook-'))
  vi.stubEnv('KAFKA_RECOVERY_HOME', join(folder, 'home'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true })
  })
  const options = ['--accept', 'betterMissing', '--output-runbook', join(folder, 'runbook')]
  const server = ['--bootstrap-server', simulator.bootstrapServers]
  await runInProcess(['kafka-recovery', 'plan', '--all-offline-partitions', ...options, ...server])
  const listed = join(folder, 'runbook/batch-1/partitions.txt')
  expect(existsSync(listed) ? readFileSync(listed, 'utf8').match(/^t\t\d/gm) : []).toEqual(elected)
})

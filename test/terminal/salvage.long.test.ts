import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterEach, describe, expect, inject, it } from 'vitest'
import { batchesIn } from '../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import type { Scenario } from '../../src/simulator/scenario/scenario-schema.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { connectTo } from '../cli/harness.js'
import { readyToElect } from './harness/ready-to-elect.js'
import { acknowledge, type SimulatedConsoles, simulatedConsoles } from './harness/simulated-console.js'

// Proves, in a real pty against a simulated cluster: records that diverged are looked at, saved, elected over, produced again and read.

const nights: SimulatedConsoles[] = []
afterEach(async () => {
  for (const night of nights.splice(0)) await night.stop()
})

async function night(scenario: Scenario = loadNamedScenario('save-first')): Promise<SimulatedConsoles> {
  const started = await simulatedConsoles(scenario)
  nights.push(started)
  return started
}

const recovery = ({ home }: SimulatedConsoles, ...args: readonly string[]) =>
  execa(process.execPath, [join(inject('packageRoot'), 'bin/kafka-recovery.js'), ...args], {
    env: { KAFKA_RECOVERY_HOME: home },
  })

/** Ids in the values of what a replica holds from an offset on: the simulator names topic, partition, epoch and offset there. */
async function idsFrom({ simulator }: SimulatedConsoles, broker: number, partition: number, from: number) {
  const { records } = await connectTo([simulator])
  const limits = { maxBytes: 8 << 20, timeoutMs: 10_000 }
  const [answer] = await records.fetch(broker, [{ topic: 'orders', partition, offset: from }], limits)
  if (answer?.kind !== 'records') throw new Error(`broker ${broker} gave no records`)
  return [...batchesIn(answer.bytes)]
    .flatMap((batch) => [...recordsOf(batch)])
    .filter(({ offset }) => offset >= from)
    .map(({ value }) => JSON.parse(String(value)).id as string)
}

describe('a night on which records diverged', () => {
  it('they are looked at, saved, elected over, produced again and read', async () => {
    const started = await night()
    const cut = await idsFrom(started, 1, 0, 4000)
    expect(cut).toHaveLength(300)

    const screen = await started.open()
    await screen.waitFor(readyToElect(2))
    screen.send('\r')
    await screen.waitFor(/IF ELECTED.*Verdict/s)
    screen.send('v')
    await screen.waitFor('Read records of')
    screen.send('y')
    await screen.waitFor(/4,000 +0 .*Value .*orders-\d-0-4000/s)
    screen.send('1')
    await screen.waitFor(readyToElect(2))
    screen.send('a')
    await screen.waitFor(/Saves +601 offsets/)
    screen.send('a')
    const text = `elect 2 partitions`
    await acknowledge(screen, text)
    await screen.waitFor('601 offsets on broker 1 first')
    expect(started.writes()).toEqual([])
    screen.send(`${text}\r`)
    await screen.waitFor('2 elected')
    await screen.waitFor('the plan truncates 601 offsets, saved 601 (601 records')
    screen.send('q')
    expect((await screen.exited).code).toBe(0)
    await screen.waitFor('Look at it with:')

    const [name = ''] = readdirSync(join(started.home, 'salvages'))
    const folder = join(started.home, 'salvages', name)
    const { stdout } = await recovery(started, 'salvage', 'show', folder, '--json')
    expect(JSON.parse(stdout).records).toHaveLength(601)

    const leader = started.leaderOf('orders', 0)!
    expect(leader).not.toBe(1)
    const after = await idsFrom(started, leader, 0, 4000)
    expect(after.filter((id) => cut.includes(id))).toEqual([])
    await recovery(
      started,
      'salvage',
      'produce',
      folder,
      '--yes',
      '--bootstrap-server',
      started.simulator.bootstrapServers,
    )
    expect(await idsFrom(started, leader, 0, 4000)).toEqual([...after, ...cut])
  })

  it('a salvage that is stopped elects nothing, and w saves without any writing request, also read-only', async () => {
    const scenario = loadNamedScenario('save-first')
    const started = await night({ ...scenario, faults: [{ broker: 1, api: 'Fetch', delayMs: 1500, topic: 'orders' }] })
    const screen = await started.open({ args: ['--bootstrap-server', started.simulator.bootstrapServers] })
    await screen.waitFor(readyToElect(2))
    screen.send('a')
    await screen.waitFor('2 to elect')
    screen.send('a')
    const text = `elect 2 partitions`
    await acknowledge(screen, text)
    screen.send(`${text}\r`)
    await screen.waitFor(/RUNNING:? +Elect leaders/)
    screen.send('\x03')
    await screen.waitFor('Nothing was elected: stopped')
    screen.send('q')
    expect((await screen.exited).code).toBe(0)

    const reader = await started.open({
      args: ['--read-only', '--bootstrap-server', started.simulator.bootstrapServers],
    })
    await reader.waitFor(readyToElect(2))
    reader.send('a')
    await reader.waitFor('2 to elect')
    reader.send('w')
    await reader.waitFor('Save these records?')
    reader.send('y')
    await reader.waitFor('Saved, nothing elected: the plan truncates 601 offsets, saved 601')
    expect(started.writes()).toEqual([])
    expect(started.leaderOf('orders', 0)).toBe(-1)
  })
})

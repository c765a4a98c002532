import { join } from 'node:path'
import { expect, test } from 'vitest'
import { CONNECTION_GROUP } from '../../../src/cli/options/connection.js'
import { kafkaRecovery } from '../../../src/cli/programs/kafka-recovery.js'
import { RERUN_FLAGS } from '../../../src/cli/tasks/rerun-options.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { commandsOf, parseOnly } from '../in-process.js'
import { played } from '../played.js'

/** The options of the first `recover` command that a stopped run prints, as the parser reads them. */
async function printedOptions(stdout: string): Promise<Record<string, unknown>> {
  const [, words = ''] = /Stopped:[\s\S]*?^ +\S.*? (recover .*)$/m.exec(stdout.replaceAll(/\\\n/g, '')) ?? []
  expect(words, stdout).not.toBe('')
  return (await parseOnly(['kafka-recovery', ...words.split(/ +/)])).values
}

const LIMITS = ['--max-bytes-per-second', '0', '--time-limit-ms', '60000']

test('the command that continues a stopped recover keeps its limits', async () => {
  const night = await played(loadNamedScenario('longest-is-not-best'))
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  const salvage = join(night.folder, 'saved')
  const rates = ['--replay-rate', '2MiB', '--move-rate', '0']
  const { stdout } = await night.run('recover', ...LIMITS, ...rates, '--salvage', salvage, '--rewind-consumers')
  expect(await printedOptions(stdout)).toMatchObject({
    maxBytesPerSecond: 0,
    timeLimitMs: 60_000,
    replayRate: 2 * 1024 ** 2,
    moveRate: 0,
    salvage,
    rewindConsumers: true,
  })
})

test('the command that continues a stopped repair keeps its limits', async () => {
  const log = { logDir: '/a', logStartOffset: 0, logEndOffset: 5, epochs: [[0, 0]] }
  const night = await played({
    clusterId: 'SIMULATED-rerun',
    brokers: [1, 2].map((id) => ({ id, state: 'up', logDirs: ['/a', '/b'] })),
    topics: [
      {
        name: 't',
        partitions: [{ partition: 0, assignment: [2, 1], leader: 2, isr: [2, 1], logs: { 1: log, 2: log } }],
      },
    ],
  })
  await night.simulator.apply({ failLogDir: { broker: 1, path: '/a' } })
  const { stdout } = await night.run(
    'repair',
    '--broker',
    '1',
    '--log-dir',
    '/a',
    '--method',
    'keep',
    '--run',
    'stop',
    ...LIMITS,
  )
  expect(await printedOptions(stdout)).toMatchObject({ maxBytesPerSecond: 0, timeLimitMs: 60_000 })
})

test('every option of recover is in the table from which those commands are made', () => {
  const recover = commandsOf(kafkaRecovery).find((command) => command.name() === 'recover')!
  const options = recover.options.filter(({ helpGroupHeading }) => helpGroupHeading !== CONNECTION_GROUP)
  const flags: Record<string, string | null> = RERUN_FLAGS
  expect(options.map((option) => option.attributeName()).sort()).toEqual(Object.keys(flags).sort())
  for (const option of options) expect([option.long, null]).toContain(flags[option.attributeName()])
})

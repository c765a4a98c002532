import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../src/simulator/simulator.js'
import { bin } from '../cli/run-main.js'
import { commandsOf, documents, installIn, isOurs } from './documents.js'

// The commands of each document work as they stand, in their order, on a fresh cluster with offline partitions.

/** Every other command exits with 0. With --yes, this one stops at the question about the broker that is down. */
const NEEDS_AN_ANSWER = 'kafka-recovery recover --bootstrap-server $SERVERS'

// worked-incident.slow.test.ts runs the commands of the worked incidents, each on its own cluster.
const pages = documents
  .filter((document) => !['docs/emptied-leader.md', 'docs/dead-broker.md'].includes(document))
  .map((document) => ({ document, commands: commandsOf(document).filter(isOurs) }))
  .filter(({ commands }) => commands.length > 0)

describe.each(pages)('$document', ({ commands }) => {
  let folder: string
  let path: string
  let simulator: RunningSimulator
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'documents-test-'))
    path = `${installIn(folder, bin)}:${process.env.PATH}`
    simulator = await startSimulator(await loadNamedScenario('longest-is-not-best'), {})
  })
  afterAll(async () => {
    await simulator?.stop()
    rmSync(folder, { recursive: true, force: true })
  })

  it.each(commands)('%s', async (command) => {
    // Some commands want a person: a confirmation is given as scripts give it.
    const asks = / (elect|recover|restore|salvage produce) /.test(command) && !command.includes('--dry-run')
    const line = `${command}${asks ? ' --yes' : ''}`
    const { exitCode, stderr } = await execa('bash', ['-c', line], {
      cwd: folder,
      env: { PATH: path, SERVERS: simulator.bootstrapServers, KAFKA_RECOVERY_HOME: join(folder, 'home') },
      reject: false,
      stdin: 'ignore',
    })
    expect(stderr).not.toMatch(/error|usage/i)
    expect(exitCode, stderr).toBe(command === NEEDS_AN_ANSWER ? 1 : 0)
  })
})

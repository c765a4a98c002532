import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../src/simulator/simulator.js'
import { commandsOf, documents, root } from './documents.js'

// Every command that the documents show works as it stands.

const commands = documents.flatMap((document) =>
  commandsOf(document)
    .filter((line) => line.startsWith('node bin/'))
    .map((command) => ({ document, command })),
)
/** Run in a folder of the test's own: only the executables are looked for in the checkout. */
const inRoot = (command: string) => command.replace('node bin/', `node ${root}bin/`)

let folder: string
let simulator: RunningSimulator
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'documents-test-'))
  simulator = await startSimulator(await loadNamedScenario('longest-is-not-best'), {})
})
afterAll(async () => {
  await simulator?.stop()
  rmSync(folder, { recursive: true, force: true })
})

it.each(commands)('$document: $command', async ({ command }) => {
  // Some commands want a person: a confirmation is given as scripts give it.
  const asked = / (elect|recover|restore|salvage produce) /.test(command) && !command.includes('--dry-run')
  const { exitCode, stderr } = await execa('bash', ['-c', inRoot(asked ? `${command} --yes` : command)], {
    cwd: folder,
    env: { SERVERS: simulator.bootstrapServers, KAFKA_RECOVERY_HOME: join(folder, 'home') },
    reject: false,
    stdin: 'ignore',
  })
  expect(stderr).not.toMatch(/error|usage/i)
  // 1: something needs a decision, which this scenario is about.
  expect([0, 1]).toContain(exitCode)
})

import { expect, onTestFinished } from 'vitest'
import type { Step } from '../../../src/assessment/steps/step.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { wrapLine } from '../../../src/views/lines.js'
import { played, unwrapped } from '../played.js'

const LONG_PATH = '/opt/kafka-tools/2026-12/lib/node_modules/kafka-recovery/bin/kafka-recovery.js'

/** The rows of a terminal of 80 columns, which breaks a word that is wider. */
function rowsOf(text: string): string[] {
  return text.split('\n').flatMap((line) => wrapLine(line, 80).flatMap((part) => part.match(/.{1,80}/g) ?? ['']))
}

/** Runs `status` before every step of a scenario's recovery, and after the last. */
export async function expectOneScreenThroughout(name: string, ...connection: readonly string[]): Promise<void> {
  const [, script = ''] = process.argv
  process.argv[1] = LONG_PATH
  onTestFinished(() => {
    process.argv[1] = script
  })
  const scenario = loadNamedScenario(name)
  const { simulator, folder, run, walk } = await played(scenario, ...connection)
  for (const { failLogDir } of scenario.events ?? [])
    if (failLogDir !== undefined) await simulator.apply({ failLogDir })
  const screen = async (): Promise<string> => {
    const { stdout, stderr } = await run('status')
    const shown = `${stderr}\n${stdout}`.trim()
    // The prompt needs the 24th row.
    expect(rowsOf(shown).length, shown).toBeLessThan(24)
    expect(stdout.split('\n').filter((line) => line.length > 80 && !line.includes(LONG_PATH))).toEqual([])
    return stdout
  }
  // Replicas catch up in the background, so a move can end between two readings and change the step's title. The screen
  // is then taken again, until the readings before and after it have the same step.
  const expectShown = async (step: Step | undefined, readNextStep: () => Promise<Step | undefined>): Promise<void> => {
    const text = unwrapped(await screen())
    if (step === undefined || step.kind === 'wait') return
    const after = await readNextStep()
    if (after?.title !== step.title) return expectShown(after, readNextStep)
    expect(text).toContain(`DO NOW ${step.title}`)
    expect(text.replaceAll(folder, '')).toMatch(/DO NOW .*kafka-recovery\.js \\ recover [^A-Z]*$/)
  }
  const seen = new Set<string>()
  await walk(async (step, readNextStep) => {
    if (!seen.has(step.id)) await expectShown(step, readNextStep)
    seen.add(step.id)
    return true
  })
  expect(seen.size).toBeGreaterThan(0)
  expect(await screen()).toMatch(/^Partitions +all \d+ have a leader/m)
}

import { expect, onTestFinished } from 'vitest'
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
  const seen = new Set<string>()
  await walk(async ({ id, kind, title, action }) => {
    if (seen.has(id)) return true
    seen.add(id)
    const text = unwrapped(await screen())
    // A wait can end between the two readings, and so can moves that Kafka has begun.
    const isUnderWay = action.kind === 'replicate' && action.moves.every(({ isBegun }) => isBegun)
    if (kind !== 'wait' && !isUnderWay) {
      expect(text).toContain(`DO NOW ${title}`)
      expect(text.replaceAll(folder, '')).toMatch(/DO NOW .*kafka-recovery\.js \\ recover [^A-Z]*$/)
    }
    return true
  })
  expect(seen.size).toBeGreaterThan(0)
  expect(await screen()).toMatch(/^Partitions +all \d+ have a leader/m)
}

import { describe, expect, it } from 'vitest'
import { STEP_RISK_CODES } from '../../../src/assessment/steps/step.js'
import { fullName } from '../../../src/cli/programs/given-options.js'
import { examplesOf } from '../../../src/cli/programs/help.js'
import { RISKS } from '../../../src/views/risks.js'
import { commandsOf, PROGRAMS, parseOnly, runInProcess } from '../in-process.js'

const commands = Object.values(PROGRAMS).flatMap(commandsOf)

/** The words of a command line whose only quotes are single ones. */
function wordsOf(line: string): string[] {
  return Array.from(line.replace(/\\\n/g, '').matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word)
}

describe.each(commands.map((command) => [fullName(command), command] as const))('%s', (name, command) => {
  it('has examples that the program accepts, without a warning', async () => {
    expect(examplesOf(command)).not.toEqual([])
    for (const example of examplesOf(command)) expect((await parseOnly(wordsOf(example))).notes, example).toEqual([])
  })

  it('has a help of 80 columns, with commands first and the connection options last', async () => {
    const { stdout } = await runInProcess([...name.split(' '), '--help'])
    const lines = stdout.split('\n')
    expect(lines.filter(({ length }) => length > 80)).toEqual([])
    const order = [/^ {2}help {2}/m, /^Options:$/m, /^Examples?:$/m, /^Connection options:$/m]
    const places = order.map((pattern) => stdout.search(pattern)).filter((place) => place >= 0)
    expect(places).toEqual(places.toSorted((a, b) => a - b))
    expect(stdout).toContain(examplesOf(command)[0])
    const connects = command.options.some(({ long }) => long === '--profile')
    expect(stdout.includes('Connection options:\n  --bootstrap-server')).toBe(connects)
  })
})

it('recover explains each risk code', async () => {
  const help = (await runInProcess(['kafka-recovery', 'recover', '--help'])).stdout.replace(/\s+/g, ' ')
  for (const code of STEP_RISK_CODES) expect(help).toContain(` ${code} ${RISKS[code]}`)
})

it('the first help has only the usual connection options, and that of recover has the others', async () => {
  const lists = async (...words: string[]) =>
    (await runInProcess(['kafka-recovery', ...words, '--help'])).stdout.includes('--server-log-command')
  expect([await lists(), await lists('recover')]).toEqual([false, true])
})

import type { Command } from 'commander'
import type { BuildProgram, CommandContext } from '../../src/cli/process/context.js'
import { allCommands } from '../../src/cli/programs/given-options.js'
import { kafkaRecovery } from '../../src/cli/programs/kafka-recovery.js'
import { kafkaUncleanRecovery } from '../../src/cli/programs/kafka-unclean-recovery.js'
import { runProgram } from '../../src/cli/programs/program.js'
import { terminalJson } from '../../src/lib/text/terminal-text.js'
import { plainText } from '../../src/views/lines.js'
import { uninterrupted } from './run-main.js'

// Command lines run in the test's own process. The first word of each names the executable.

export const PROGRAMS: Readonly<Record<string, BuildProgram>> = {
  'kafka-recovery': kafkaRecovery,
  'kafka-unclean-recovery': kafkaUncleanRecovery,
}

export function contextOf(program: string, json: boolean, stdout: string[], stderr: string[]): CommandContext {
  return {
    program,
    interruption: uninterrupted(),
    output: {
      json,
      columns: null,
      stderrColumns: null,
      canAsk: false,
      ask: async () => '',
      showStatus: () => () => {},
      closed: false,
      failure: null,
      get hasDocument() {
        return stdout.length > 0
      },
      text: (lines) => stdout.push(...[...lines].map(plainText)),
      document: (value) => stdout.push(terminalJson(value)),
      async documentWithList(head, key, entries) {
        const list: unknown[] = []
        for await (const entry of entries) list.push(entry)
        this.document({ ...head, [key]: list })
      },
      note: (line) => stderr.push(plainText(line)),
      async flushed() {},
    },
  }
}

export function commandsOf(build: BuildProgram): Command[] {
  return allCommands(build(contextOf('', false, [], []), () => {}))
}

/** Sample values for the arguments and options that a command requires, without the option `except`. */
export function requiredWords({ registeredArguments, options }: Command, except = ''): string[] {
  return [
    ...registeredArguments.flatMap(({ required, argChoices }) => (required ? [argChoices?.[0] ?? '1'] : [])),
    ...options.flatMap(({ mandatory, long = '', argChoices }) =>
      mandatory && long !== except ? [long, argChoices?.[0] ?? '1'] : [],
    ),
  ]
}

/** Parses a command line and runs nothing. Rejects with the usage error. */
export async function parseOnly([program = '', ...argv]: readonly string[]): Promise<{
  values: Record<string, unknown>
  notes: string[]
}> {
  let values: Record<string, unknown> = {}
  const notes: string[] = []
  const build: BuildProgram = (context, finish) => {
    const built = PROGRAMS[program]!(context, finish)
    for (const command of allCommands(built)) {
      command.action(() => {
        values = command.opts()
      })
    }
    return built
  }
  await runProgram(build, contextOf(program, false, [], notes), argv)
  return { values, notes }
}

/** Runs a command line. Rejects with the error that the executable would report. */
export async function runInProcess([program = '', ...argv]: readonly string[]): Promise<{
  exit: number
  stdout: string
  stderr: string
}> {
  const stdout: string[] = []
  const stderr: string[] = []
  const exit = await runProgram(PROGRAMS[program]!, contextOf(program, argv.includes('--json'), stdout, stderr), argv)
  return { exit, stdout: stdout.join('\n'), stderr: stderr.join('\n') }
}

import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path'
import {
  HOST_FLAGS,
  type HostOptions,
  SUPERVISOR_FLAGS,
  type SupervisorOptions,
} from '../kafka/config/host-settings.js'
import { commandLines } from '../lib/text/command-text.js'

/** Commands that can be copied as they stand: started as this program was, and connected as it is. Never a secret: none is in an option. */

/**
 * The words by which this process was started, for the program of that name beside it. From `argv[1]`: a link in a folder of
 * $PATH goes by its name, a script of a checkout by `node` and its path.
 */
export function startedAs(
  program: string,
  script: string | undefined = process.argv[1],
  { cwd = process.cwd(), path = process.env.PATH ?? '' } = {},
): string[] {
  if (script === undefined) return [program]
  if (!script.endsWith('.js')) {
    // A single executable that was downloaded and not renamed: kafka-recovery-0.1.0-linux-x64.
    const name = /-linux-\w+$/.test(script) ? basename(script) : program
    if (path.split(':').includes(dirname(script))) return [name]
    return [shortPath(join(dirname(script), name), cwd)]
  }
  return ['node', shortPath(join(dirname(script), `${program}.js`), cwd)]
}

function shortPath(path: string, cwd: string): string {
  const inside = relative(cwd, path)
  if (isAbsolute(inside) || inside.startsWith('..') || inside === '') return path
  return inside.includes(sep) ? inside : `.${sep}${basename(inside)}`
}

/**
 * The flag of each connection option, in the order in which suggested commands repeat them. Null: it is not repeated.
 * Under --read-only, for one, the next step may be refused.
 * @internal Exported for the test that holds it against the options of the commands.
 */
export const CONNECTION_FLAGS = {
  profile: '--profile',
  bootstrapServer: '--bootstrap-server',
  commandConfig: '--command-config',
  bootstrapController: '--bootstrap-controller',
  controllerConfig: '--controller-config',
  brokerEndpoint: '--broker-endpoint',
  requestTimeoutMs: '--request-timeout-ms',
  verbose: null,
  readOnly: null,
  ...HOST_FLAGS,
  ...SUPERVISOR_FLAGS,
} as const satisfies Record<keyof ConnectionOptions, string | null>

/** The options that connect as this command did. */
export function connectionWords(options: ConnectionOptions): string[] {
  return Object.entries(CONNECTION_FLAGS).flatMap(([key, flag]) => {
    const values = [options[key as keyof ConnectionOptions] ?? []].flat()
    return flag === null ? [] : values.flatMap((value) => (value === true ? [flag] : [flag, String(value)]))
  })
}

/** What to do next: why, and the command that does it. */
export interface NextStep {
  readonly why: string
  /** Command and options; the connection is added. Empty: nothing to run. */
  readonly words: readonly string[]
  /** False: it asks no cluster, and gets no options that connect. */
  readonly connects?: false
}

/** `next: why:` and below it the command as it stands. */
export function nextLines(
  connection: ConnectionOptions,
  { why, words, connects }: NextStep,
  width: number | null,
): string[] {
  if (words.length === 0) return [`next: ${why}`]
  return [`next: ${why}:`, ...formatCommand(connects === false ? {} : connection, words, width)]
}

/** A kafka-recovery command on this cluster, as it stands. */
export function formatCommand(connection: ConnectionOptions, words: readonly string[], width: number | null): string[] {
  return commandLines([...startedAs('kafka-recovery'), ...words, ...connectionWords(connection)], width)
}

/** As given on the command line; config/ makes a connection of them. */
export interface ConnectionOptions extends HostOptions, SupervisorOptions {
  readonly bootstrapServer?: string
  readonly commandConfig?: string
  readonly bootstrapController?: string
  readonly controllerConfig?: string
  readonly profile?: string
  readonly brokerEndpoint?: readonly string[]
  readonly verbose?: boolean
  readonly readOnly?: boolean
  readonly requestTimeoutMs?: number
}

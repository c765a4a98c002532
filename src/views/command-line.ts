import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path'
import {
  HOST_FLAGS,
  type HostOptions,
  SUPERVISOR_FLAGS,
  type SupervisorOptions,
} from '../kafka/config/host-settings.js'
import { commandLines } from '../lib/text/command-text.js'

/**
 * Builds commands that the operator can paste: they start the program and connect the same way as this run. They
 * contain no secret, because no option does.
 */

/**
 * The words that start `program` the same way as this process, derived from `argv[1]`. An executable on $PATH is called
 * by its name, and a script in a checkout by `node` and its path.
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
 * The flag of each connection option, in the order in which suggested commands repeat them. Null means that it is not
 * repeated: with --read-only, for example, the next step might be refused.
 * @internal Exported for the test that compares it with the commands' options.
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
  metadataCopy: '--metadata-copy',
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
  /** The command and its options, without the connection options. Empty if there is nothing to run. */
  readonly words: readonly string[]
  /** False for a command that contacts no cluster, and so needs no connection options. */
  readonly connects?: false
}

/** Prints `next: <why>:`, followed by the command. */
export function nextLines(
  connection: ConnectionOptions,
  { why, words, connects }: NextStep,
  width: number | null,
): string[] {
  if (words.length === 0) return [`next: ${why}`]
  return [`next: ${why}:`, ...formatCommand(connects === false ? {} : connection, words, width)]
}

/** Formats a kafka-recovery command for this cluster, ready to paste. */
export function formatCommand(connection: ConnectionOptions, words: readonly string[], width: number | null): string[] {
  return commandLines([...startedAs('kafka-recovery'), ...words, ...connectionWords(connection)], width)
}

/** The connection options as given on the command line. kafka/config/ resolves them to a connection. */
export interface ConnectionOptions extends HostOptions, SupervisorOptions {
  readonly bootstrapServer?: string
  readonly commandConfig?: string
  readonly bootstrapController?: string
  readonly controllerConfig?: string
  readonly profile?: string
  readonly brokerEndpoint?: readonly string[]
  readonly metadataCopy?: readonly string[]
  readonly verbose?: boolean
  readonly readOnly?: boolean
  readonly requestTimeoutMs?: number
}

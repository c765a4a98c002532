import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path'
import { HOST_FLAGS, type HostOptions } from '../kafka/config/host-settings.js'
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

/** The options that connect as this command did. Without --read-only, under which the next step may be refused. */
export function connectionWords(options: ConnectionOptions): string[] {
  const { bootstrapServer, commandConfig, profile, brokerEndpoint = [], requestTimeoutMs } = options
  const { bootstrapController, controllerConfig } = options
  return [
    ...(profile === undefined ? [] : ['--profile', profile]),
    ...(bootstrapServer === undefined ? [] : ['--bootstrap-server', bootstrapServer]),
    ...(commandConfig === undefined ? [] : ['--command-config', commandConfig]),
    ...(bootstrapController === undefined ? [] : ['--bootstrap-controller', bootstrapController]),
    ...(controllerConfig === undefined ? [] : ['--controller-config', controllerConfig]),
    ...brokerEndpoint.flatMap((endpoint) => ['--broker-endpoint', endpoint]),
    ...(requestTimeoutMs === undefined ? [] : ['--request-timeout-ms', String(requestTimeoutMs)]),
    ...hostWords(options),
  ]
}

/** The options that reach the brokers' hosts as this command did. */
export function hostWords(options: HostOptions): string[] {
  const given = Object.entries(HOST_FLAGS).map(([key, flag]) => [flag, options[key as keyof HostOptions]] as const)
  return given.flatMap(([flag, value]) => (value === undefined ? [] : [flag, value]))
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
  return [`next: ${why}:`, ...runLines(connects === false ? {} : connection, words, width)]
}

/** A kafka-recovery command on this cluster, as it stands. */
export function runLines(connection: ConnectionOptions, words: readonly string[], width: number | null): string[] {
  return commandLines([...startedAs('kafka-recovery'), ...words, ...connectionWords(connection)], width)
}

/** As given on the command line; config/ makes a connection of them. */
export interface ConnectionOptions extends HostOptions {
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

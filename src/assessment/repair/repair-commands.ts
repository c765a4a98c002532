import type { RepairCommands } from '../../kafka/config/profile-schema.js'

export type RepairCommandName = keyof RepairCommands

/** The values for the placeholders in a profile's command. */
export interface CommandPlace {
  readonly broker: number
  /** The broker's last known host. Null if none was ever seen. */
  readonly host: string | null
  /** The log directory that the step concerns. Null unless there is exactly one. */
  readonly logDir: string | null
  /** Present if the node is a dedicated controller. Its host is `shared` unless no broker can be on it. */
  readonly controllerHost?: 'own' | 'shared'
}

export type FilledCommand =
  | { readonly kind: 'command'; readonly argv: readonly [program: string, ...args: string[]] }
  /** The profile has no such command. */
  | { readonly kind: 'none' }
  /** A placeholder cannot be filled in. `reason` says why in one line. */
  | { readonly kind: 'impossible'; readonly reason: string }

/**
 * Fills in the placeholders of a profile's command.
 *
 * The command runs without a shell here, but ssh passes its arguments to a shell on the remote host. So a host name or
 * a path is refused if it has characters that a shell would interpret, as "/data/a;b" does.
 */
export function fillCommand(
  commands: RepairCommands | null,
  name: RepairCommandName,
  { broker, host, logDir, controllerHost }: CommandPlace,
): FilledCommand {
  const [program, ...args] = commands?.[name] ?? []
  if (program === undefined) return { kind: 'none' }
  const uses = (placeholder: string): boolean => [program, ...args].some((word) => word.includes(placeholder))
  const impossible = (why: string): FilledCommand => ({
    kind: 'impossible',
    reason: `repair.commands.${name}${why}; run it by hand`,
  })
  // The commands are written for brokers. One that does not single out the controller would stop or start a broker.
  if (controllerHost !== undefined && !uses('{broker}') && !(controllerHost === 'own' && uses('{host}')))
    return impossible(` has no {broker}, so it could reach a broker instead of controller ${broker}`)
  if (uses('{host}')) {
    if (host === null) return impossible(` needs {host}, and the address of broker ${broker} is not known`)
    if (!SAFE_HOST.test(host)) return impossible(`: broker ${broker} advertises no proper host name`)
  }
  if (uses('{logDir}')) {
    if (logDir === null)
      return impossible(` needs {logDir}, and this step is not about one directory of broker ${broker}`)
    if (!SAFE_PATH.test(logDir)) {
      return impossible(': the path of the directory has characters that a remote shell would act on')
    }
  }
  const values: Readonly<Record<string, string | number | null>> = { host, broker, logDir }
  const fill = (word: string) => word.replace(/\{(host|broker|logDir)\}/g, (_, key: string) => String(values[key]))
  return { kind: 'command', argv: [fill(program), ...args.map(fill)] }
}

const SAFE_PATH = /^\/[\w./@:+,=%-]*$/
/** A host name must not begin with a dash, because ssh would take it for an option. */
export const SAFE_HOST = /^(?!-)[\w.:-]+$/

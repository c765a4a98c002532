import { ConfigError } from './config-error.js'
import { problemsOfProfile, type RepairCommands, type StoredProfile } from './profile-schema.js'
import { parseRepairCommand } from './repair-command.js'

/** How a shell on a broker's host is reached, and where Kafka's files are there. Every value may hold {host} and {broker}. */
export type HostSettings = Pick<
  StoredProfile,
  'serverProperties' | 'hostLogDirs' | 'serverLog' | 'serverLogCommand'
> & {
  readonly hostPrefix: readonly string[]
}

/** As given on the command line. */
export interface HostOptions {
  readonly hostPrefix?: string
  readonly serverProperties?: string
  readonly hostLogDirs?: string
  readonly serverLog?: string
  readonly serverLogCommand?: string
}

export const HOST_FLAGS: Readonly<Record<keyof HostOptions, string>> = {
  hostPrefix: '--host-prefix',
  serverProperties: '--server-properties',
  hostLogDirs: '--host-log-dirs',
  serverLog: '--server-log',
  serverLogCommand: '--server-log-command',
}

/** The options that say how nodes are stopped and started. */
export interface SupervisorOptions {
  /** The name of a cluster in Docker. A bare --docker gets it before the command runs. */
  readonly docker?: string
  /** `NAMESPACE[/NAME]`. It gets the name, and `kubeContext` its value, before the command runs. */
  readonly kubernetes?: string
  readonly kubeContext?: string
  readonly systemd?: boolean
  readonly repairStop?: string
  readonly repairStart?: string
  readonly repairRestart?: string
}

export const SUPERVISOR_FLAGS: Readonly<Record<keyof SupervisorOptions, string>> = {
  docker: '--docker',
  kubernetes: '--kubernetes',
  kubeContext: '--kube-context',
  systemd: '--systemd',
  repairStop: '--repair-stop',
  repairStart: '--repair-start',
  repairRestart: '--repair-restart',
}

/** An option comes before the profile's command. Null if neither gives a command. @throws ConfigError */
export function resolveRepairCommands(options: SupervisorOptions, profile: StoredProfile = {}): RepairCommands | null {
  const lines = { stop: options.repairStop, start: options.repairStart, restart: options.repairRestart }
  const given = Object.entries(lines).flatMap(([name, line]) =>
    line === undefined ? [] : [[name, parseRepairCommand(line, `--repair-${name}`)] as const],
  )
  if (given.length === 0) return profile.repair?.commands ?? null
  const commands: RepairCommands = Object.fromEntries(given)
  const problems = problemsOfProfile({ repair: { commands } })
  if (problems.length > 0) throw new ConfigError(problems.map((text) => text.replace('repair.commands.', '--repair-')))
  return { ...profile.repair?.commands, ...commands }
}

/** The options as a profile stores them. @throws ConfigError */
export function givenHostSettings(options: HostOptions): Partial<HostSettings> {
  const { hostPrefix, serverProperties, hostLogDirs, serverLog, serverLogCommand: command } = options
  const given = {
    ...(hostPrefix !== undefined && { hostPrefix: parseRepairCommand(hostPrefix, HOST_FLAGS.hostPrefix) }),
    ...(serverProperties !== undefined && { serverProperties }),
    ...(hostLogDirs !== undefined && { hostLogDirs }),
    ...(serverLog !== undefined && { serverLog }),
    ...(command !== undefined && { serverLogCommand: parseRepairCommand(command, HOST_FLAGS.serverLogCommand) }),
  }
  const problems = Object.entries(HOST_FLAGS).flatMap(([key, flag]) =>
    Object.entries(given)
      .filter(([name]) => name === key)
      .flatMap((entry) => problemsOfProfile(Object.fromEntries([entry])))
      .map((problem) => problem.replace(key, flag)),
  )
  if (problems.length > 0) throw new ConfigError(problems)
  return given
}

/** An option comes before the profile. Null: neither reaches the hosts. @throws ConfigError */
export function resolveHosts(
  options: HostOptions & SupervisorOptions,
  profile: StoredProfile = {},
): HostSettings | null {
  const { hostPrefix, ...paths } = mergedHostSettings(options, profile)
  if (hostPrefix === undefined) {
    if (options.systemd ?? profile.systemd)
      throw new ConfigError("--systemd needs a shell on the hosts: add --host-prefix 'ssh {host} sudo -n'")
    if (Object.keys(givenHostSettings(options)).length === 0) return null
    throw new ConfigError("these paths are on a broker's host: add --host-prefix 'ssh {host}', or env for this machine")
  }
  return { hostPrefix, ...paths }
}

/** The profile's host settings, with those of the options on top. @throws ConfigError */
export function mergedHostSettings(options: HostOptions, profile: StoredProfile): Partial<HostSettings> {
  const given = givenHostSettings(options)
  const { hostPrefix, serverProperties, hostLogDirs, serverLog, serverLogCommand } = { ...profile, ...given }
  return {
    ...(hostPrefix !== undefined && { hostPrefix }),
    ...(serverProperties !== undefined && { serverProperties }),
    ...(hostLogDirs !== undefined && { hostLogDirs }),
    ...(serverLog !== undefined && { serverLog }),
    // The command comes before the file, so the profile's command must not outrank --server-log.
    ...(serverLogCommand !== undefined && (given.serverLogCommand || !given.serverLog) && { serverLogCommand }),
  }
}

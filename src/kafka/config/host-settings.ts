import { ConfigError } from './config-error.js'
import { problemsOfProfile, type RepairCommands, type StoredProfile } from './profile-schema.js'
import { parseRepairCommand } from './repair-command.js'

/** How to get a shell on a broker's host, and where Kafka's files are on it. Values may contain {host} and {broker}. */
export type HostSettings = Pick<
  StoredProfile,
  'serverProperties' | 'hostLogDirs' | 'serverLog' | 'serverLogCommand'
> & {
  readonly hostPrefix: readonly string[]
}

/** The host settings as they are given on the command line. */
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
  /** The name of a cluster in Docker. For --docker without a value, it is filled in before the command runs. */
  readonly docker?: string
  /** `NAMESPACE[/NAME]`. A missing name, and `kubeContext`, are filled in before the command runs. */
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

/** Merges the repair commands; an option overrides the profile. Null if neither has any. @throws ConfigError */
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

/** Validates the options, and converts them to the form that a profile stores. @throws ConfigError */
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

/** Merges the host settings; an option overrides the profile. Null without a host prefix. @throws ConfigError */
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

/** The profile's host settings, overridden by the options. @throws ConfigError */
export function mergedHostSettings(options: HostOptions, profile: StoredProfile): Partial<HostSettings> {
  const given = givenHostSettings(options)
  const { hostPrefix, serverProperties, hostLogDirs, serverLog, serverLogCommand } = { ...profile, ...given }
  return {
    ...(hostPrefix !== undefined && { hostPrefix }),
    ...(serverProperties !== undefined && { serverProperties }),
    ...(hostLogDirs !== undefined && { hostLogDirs }),
    ...(serverLog !== undefined && { serverLog }),
    // A log command takes precedence over a log file, so drop the profile's command if --server-log is given.
    ...(serverLogCommand !== undefined && (given.serverLogCommand || !given.serverLog) && { serverLogCommand }),
  }
}

import { ConfigError } from './config-error.js'
import { problemsOfProfile, type StoredProfile } from './profile-schema.js'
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
export function resolveHosts(options: HostOptions, profile: StoredProfile = {}): HostSettings | null {
  const given = givenHostSettings(options)
  const { hostPrefix, serverProperties, hostLogDirs, serverLog, serverLogCommand } = { ...profile, ...given }
  if (hostPrefix === undefined) {
    if (Object.keys(given).length === 0) return null
    throw new ConfigError("these paths are on a broker's host: add --host-prefix 'ssh {host}', or env for this machine")
  }
  return {
    hostPrefix,
    ...(serverProperties !== undefined && { serverProperties }),
    ...(hostLogDirs !== undefined && { hostLogDirs }),
    ...(serverLog !== undefined && { serverLog }),
    // The command comes before the file, so the profile's command must not outrank --server-log.
    ...(serverLogCommand !== undefined && (given.serverLogCommand || !given.serverLog) && { serverLogCommand }),
  }
}

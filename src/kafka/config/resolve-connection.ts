import { parseBootstrapServers, parseBrokerEndpoints, protocolWarning } from './bootstrap-servers.js'
import { ConfigError } from './config-error.js'
import type { ProviderEnvironment } from './config-providers.js'
import { type CommandConfig, type ConnectionSettings, readCommandConfig } from './connection-settings.js'
import type { Endpoint } from './endpoint.js'
import { printable } from './printable.js'
import { endpointOptions, type Profile, Profiles } from './profiles.js'
import { endpointsOf, loginOf, type Routes, tunnelExcept } from './routes.js'
import { stateFolders } from './state-folder.js'

const DEFAULT_CLIENT_ID = 'kafka-recovery'
const NO_LOGIN = { protocol: 'PLAINTEXT' } as const
/** ms. Kafka's own default of 30 s is too long for someone who waits. */
export const DEFAULT_REQUEST_TIMEOUT_MS = 10_000

/** The connection options of the command line, as parsed; absent ones are left out. Routes replace no named server. */
export interface ConnectionOptions extends Partial<Routes> {
  readonly bootstrapServer?: string
  readonly commandConfigFile?: string
  readonly bootstrapController?: string
  readonly controllerConfigFile?: string
  readonly profile?: string
  /** `ID=host:port` */
  readonly brokerEndpoints: readonly string[]
  readonly readOnly: boolean
  /** ms */
  readonly requestTimeoutMs?: number
}

export interface ResolvedConnection {
  readonly settings: ConnectionSettings
  /** One line each, for stderr. */
  readonly warnings: readonly string[]
  /** Names of settings without effect here, for --verbose. */
  readonly ignored: readonly string[]
  readonly profile?: Profile
}

/** What is read besides options; by default that of this process. */
export interface ConnectionEnvironment extends ProviderEnvironment {
  /** Folder of the saved profiles. */
  readonly profilesFolder?: string
}

/**
 * Puts options, properties file and profile together: an option comes before the properties file, that before the profile.
 * Connects to nothing.
 *
 * @throws ConfigError with everything that is wrong, one line each
 */
export async function resolveConnection(
  options: ConnectionOptions,
  environment: ConnectionEnvironment = { env: process.env, workingDirectory: process.cwd() },
): Promise<ResolvedConnection> {
  const problems: string[] = []
  const attempt = async <T>(read: () => T | Promise<T>): Promise<T | null> => {
    try {
      return await read()
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error
      problems.push(...error.problems)
      return null
    }
  }

  const profile = await attempt(() => readProfile(options.profile, environment))
  const commandConfigFile = options.commandConfigFile ?? profile?.commandConfig
  const config: CommandConfig | null =
    commandConfigFile === undefined
      ? null
      : await attempt(() => readCommandConfig(commandConfigFile, environment, options.bootstrapServer !== undefined))
  problems.push(...(config?.problems ?? []))
  const fromProfile = await attempt(() => parseBrokerEndpoints(endpointOptions(profile?.brokerEndpoints ?? {})))
  const fromOptions = await attempt(() => parseBrokerEndpoints(options.brokerEndpoints))
  const { bootstrapServer } = options
  const parsed = async (text: string | undefined, from: string): Promise<readonly Endpoint[] | null> =>
    text === undefined ? null : attempt(() => parseBootstrapServers(text, from))
  const namedServers =
    (await parsed(bootstrapServer, '--bootstrap-server')) ??
    config?.bootstrapServers ??
    (await parsed(profile?.bootstrapServers, `profile ${profile?.name}`))
  const security = commandConfigFile === undefined ? NO_LOGIN : (config?.security ?? null)
  const namedEndpoints = new Map([...(fromProfile ?? []), ...(fromOptions ?? [])])
  const brokers = namedServers === null && security !== null ? options.findBrokers?.(loginOf(security)) : undefined
  const found = endpointsOf(brokers ?? [], namedEndpoints)
  const bootstrapServers = namedServers ?? found.servers
  const controllerConfigFile = options.controllerConfigFile ?? profile?.controllerConfig
  const ownConfig =
    controllerConfigFile === undefined
      ? null
      : await attempt(() => readCommandConfig(controllerConfigFile, environment, true, '--controller-config'))
  problems.push(...(ownConfig?.problems ?? []))
  const namedControllers =
    (await parsed(options.bootstrapController, '--bootstrap-controller')) ??
    ownConfig?.bootstrapControllers ??
    config?.bootstrapControllers ??
    (await parsed(profile?.bootstrapControllers, `profile ${profile?.name}`))
  // Found controllers must not hide that the brokers need another login.
  const mayFindControllers = namedControllers === null && (found.servers !== null || ownConfig !== null)
  const ownLogin = ownConfig?.security ? loginOf(ownConfig.security) : null
  const foundControllers = (mayFindControllers && options.findControllers?.(ownLogin)) || []
  const controllers = foundControllers.length > 0 ? foundControllers : namedControllers
  const tunnel = options.tunnel && tunnelExcept(options.tunnel, [...namedEndpoints.values()])
  if (controllers === null && controllerConfigFile !== undefined && problems.length === 0) {
    problems.push('--controller-config is the login for controllers, and none is named: give --bootstrap-controller')
  }
  const { requestTimeoutMs } = options
  if (requestTimeoutMs !== undefined && !isTimeout(requestTimeoutMs)) {
    problems.push('--request-timeout-ms: a whole number of milliseconds is expected, from 1 to 2147483647')
  }
  if (bootstrapServers === null && controllers === null && problems.length === 0) {
    problems.push(
      profile === null
        ? `no servers to connect to: ${found.problems[0] ?? 'give --bootstrap-server, bootstrap.servers in --command-config, or --profile'}`
        : `no servers to connect to: profile ${profile.name} names none; give --bootstrap-server, or bootstrap.servers in ${printable(commandConfigFile ?? '--command-config')}`,
    )
  }
  const ownSecurity = ownConfig !== null ? ownConfig.security : foundControllers.length > 0 ? NO_LOGIN : security
  if (problems.length > 0 || security === null || ownSecurity === null) throw new ConfigError([...new Set(problems)])
  const clientId = config?.clientId ?? DEFAULT_CLIENT_ID
  const ownPrefix =
    options.bootstrapController === undefined
      ? null
      : protocolWarning(options.bootstrapController, ownSecurity.protocol)
  const prefix = bootstrapServer === undefined ? null : protocolWarning(bootstrapServer, security.protocol)
  return {
    settings: {
      bootstrapServers: bootstrapServers ?? [],
      ...(controllers === null
        ? {}
        : {
            controllers: {
              bootstrapServers: controllers,
              clientId: ownConfig?.clientId ?? clientId,
              security: ownSecurity,
              ...(tunnel && foundControllers.length > 0 && { tunnel }),
            },
          }),
      clientId,
      requestTimeoutMs: requestTimeoutMs ?? config?.requestTimeoutMs ?? DEFAULT_REQUEST_TIMEOUT_MS,
      security,
      brokerEndpoints: found.endpoints,
      ...(found.servers !== null && { hasPublishedPorts: true, ...(tunnel && found.needsTunnel && { tunnel }) }),
      readOnly: options.readOnly || profile?.readOnly === true,
      replicaLogInfoApiKey: config?.replicaLogInfoApiKey ?? null,
    },
    warnings: [
      ...found.problems,
      ...(prefix === null ? [] : [`--bootstrap-server: ${prefix}`]),
      ...(ownPrefix === null ? [] : [`--bootstrap-controller: ${ownPrefix}`]),
      ...new Set([...(config?.warnings ?? []), ...(ownConfig?.warnings ?? [])]),
    ],
    ignored: [...new Set([...(config?.ignored ?? []), ...(ownConfig?.ignored ?? [])])],
    ...(profile === null ? {} : { profile }),
  }
}

async function readProfile(name: string | undefined, environment: ConnectionEnvironment): Promise<Profile | null> {
  if (name === undefined) return null
  return new Profiles(environment.profilesFolder ?? stateFolders(environment.env).profiles).get(name, '--profile')
}

/** What a timer of Node can wait for. */
function isTimeout(milliseconds: number): boolean {
  return Number.isInteger(milliseconds) && milliseconds >= 1 && milliseconds < 2 ** 31
}

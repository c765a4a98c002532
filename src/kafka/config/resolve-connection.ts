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
/** Kafka's own default of 30 s is too long for an operator who is waiting. */
export const DEFAULT_REQUEST_TIMEOUT_MS = 10_000

/**
 * The connection options of the command line. The `Routes` find the nodes through Docker or Kubernetes, and are used
 * only where no server is named.
 */
export interface ConnectionOptions extends Partial<Routes> {
  readonly bootstrapServer?: string
  readonly commandConfigFile?: string
  readonly bootstrapController?: string
  readonly controllerConfigFile?: string
  readonly profile?: string
  /** Each has the form `ID=host:port`. */
  readonly brokerEndpoints: readonly string[]
  readonly readOnly: boolean
  readonly requestTimeoutMs?: number
}

export interface ResolvedConnection {
  readonly settings: ConnectionSettings
  /** Lines to print on stderr. */
  readonly warnings: readonly string[]
  /** Names of settings without effect here, for --verbose. */
  readonly ignored: readonly string[]
  readonly profile?: Profile
}

/** The inputs other than options. They default to those of this process. */
export interface ConnectionEnvironment extends ProviderEnvironment {
  /** Folder of the saved profiles. */
  readonly profilesFolder?: string
}

/**
 * Merges the options, the properties file and the profile, in that order of precedence. Opens no connection.
 *
 * @throws ConfigError with one line for each problem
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
  const controllerConfig =
    controllerConfigFile === undefined
      ? null
      : await attempt(() => readCommandConfig(controllerConfigFile, environment, true, '--controller-config'))
  problems.push(...(controllerConfig?.problems ?? []))
  const namedControllers =
    (await parsed(options.bootstrapController, '--bootstrap-controller')) ??
    controllerConfig?.bootstrapControllers ??
    config?.bootstrapControllers ??
    (await parsed(profile?.bootstrapControllers, `profile ${profile?.name}`))
  // If no broker fits the login, controllers found by the supervisor must not hide that error.
  const mayFindControllers = namedControllers === null && (found.servers !== null || controllerConfig !== null)
  const controllerLogin = controllerConfig?.security ? loginOf(controllerConfig.security) : null
  const foundControllers = (mayFindControllers && options.findControllers?.(controllerLogin)) || []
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
  const controllerSecurity =
    controllerConfig !== null ? controllerConfig.security : foundControllers.length > 0 ? NO_LOGIN : security
  if (problems.length > 0 || security === null || controllerSecurity === null)
    throw new ConfigError([...new Set(problems)])
  const clientId = config?.clientId ?? DEFAULT_CLIENT_ID
  const controllerPrefixWarning =
    options.bootstrapController === undefined
      ? null
      : protocolWarning(options.bootstrapController, controllerSecurity.protocol)
  const prefix = bootstrapServer === undefined ? null : protocolWarning(bootstrapServer, security.protocol)
  return {
    settings: {
      bootstrapServers: bootstrapServers ?? [],
      ...(controllers === null
        ? {}
        : {
            controllers: {
              bootstrapServers: controllers,
              clientId: controllerConfig?.clientId ?? clientId,
              security: controllerSecurity,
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
      ...(controllerPrefixWarning === null ? [] : [`--bootstrap-controller: ${controllerPrefixWarning}`]),
      ...new Set([...(config?.warnings ?? []), ...(controllerConfig?.warnings ?? [])]),
    ],
    ignored: [...new Set([...(config?.ignored ?? []), ...(controllerConfig?.ignored ?? [])])],
    ...(profile === null ? {} : { profile }),
  }
}

async function readProfile(name: string | undefined, environment: ConnectionEnvironment): Promise<Profile | null> {
  if (name === undefined) return null
  return new Profiles(environment.profilesFolder ?? stateFolders(environment.env).profiles).get(name, '--profile')
}

/** Whether the value is in the range that Node's timers support. */
function isTimeout(milliseconds: number): boolean {
  return Number.isInteger(milliseconds) && milliseconds >= 1 && milliseconds < 2 ** 31
}

import { parseBootstrapServers, parseBrokerEndpoints, protocolWarning } from './bootstrap-servers.js'
import { ConfigError } from './config-error.js'
import type { ProviderEnvironment } from './config-providers.js'
import { type CommandConfig, type ConnectionSettings, readCommandConfig } from './connection-settings.js'
import type { Endpoint } from './endpoint.js'
import { printable } from './printable.js'
import { endpointOptions, type Profile, Profiles } from './profiles.js'
import { stateFolders } from './state-folder.js'

const DEFAULT_CLIENT_ID = 'kafka-recovery'
/** ms. Kafka's own default of 30 s is too long for someone who waits. */
export const DEFAULT_REQUEST_TIMEOUT_MS = 10_000

/** A broker as its supervisor shows it. `problem` is a clause that says why this machine cannot reach it. */
export type FoundBroker = { readonly id: number } & (
  | { readonly endpoint: Endpoint; readonly isAdvertised: boolean }
  | { readonly problem: string }
)

/** Lists the brokers on their listeners of one security protocol. */
export type FindBrokers = (protocol: string) => readonly FoundBroker[]

/** The connection options of the command line, as parsed; absent ones are left out. */
export interface ConnectionOptions {
  readonly bootstrapServer?: string
  readonly commandConfigFile?: string
  readonly bootstrapController?: string
  readonly controllerConfigFile?: string
  readonly profile?: string
  /** `ID=host:port` */
  readonly brokerEndpoints: readonly string[]
  /** Used only if nothing else names a bootstrap server. */
  readonly findBrokers?: FindBrokers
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
  const security = commandConfigFile === undefined ? ({ protocol: 'PLAINTEXT' } as const) : (config?.security ?? null)
  const namedEndpoints = new Map([...(fromProfile ?? []), ...(fromOptions ?? [])])
  const brokers = namedServers === null && security !== null ? options.findBrokers?.(security.protocol) : undefined
  const found = routesTo(brokers ?? [], namedEndpoints)
  const bootstrapServers = namedServers ?? found.servers
  const controllerConfigFile = options.controllerConfigFile ?? profile?.controllerConfig
  const ownConfig =
    controllerConfigFile === undefined
      ? null
      : await attempt(() => readCommandConfig(controllerConfigFile, environment, true, '--controller-config'))
  problems.push(...(ownConfig?.problems ?? []))
  const controllers =
    (await parsed(options.bootstrapController, '--bootstrap-controller')) ??
    ownConfig?.bootstrapControllers ??
    config?.bootstrapControllers ??
    (await parsed(profile?.bootstrapControllers, `profile ${profile?.name}`))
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
  const ownSecurity = ownConfig === null ? security : ownConfig.security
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
            },
          }),
      clientId,
      requestTimeoutMs: requestTimeoutMs ?? config?.requestTimeoutMs ?? DEFAULT_REQUEST_TIMEOUT_MS,
      security,
      brokerEndpoints: found.endpoints,
      ...(found.servers !== null && { hasPublishedPorts: true }),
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

/** The operator's endpoints replace the found ones. None is added if every broker is reached at its advertised address. */
function routesTo(brokers: readonly FoundBroker[], named: ReadonlyMap<number, Endpoint>) {
  const found = brokers.flatMap((broker) => ('endpoint' in broker ? [[broker.id, broker.endpoint] as const] : []))
  const all = new Map([...found, ...named])
  const servers = brokers.flatMap(({ id }) => all.get(id) ?? [])
  return {
    servers: servers.length === 0 ? null : servers,
    endpoints: brokers.every((broker) => 'endpoint' in broker && broker.isAdvertised) ? named : all,
    problems: brokers.flatMap((broker) => ('problem' in broker && !named.has(broker.id) ? broker.problem : [])),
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

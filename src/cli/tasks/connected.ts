import type { Cluster } from '../../cluster/cluster.js'
import { type ConnectedCluster, connectCluster } from '../../cluster/connect.js'
import { NoBrokerReachableError } from '../../cluster/connections.js'
import { sessionOptions } from '../../cluster/session-options.js'
import type { ClusterSnapshot } from '../../cluster/snapshot.js'
import { type Endpoint, endpointText } from '../../config/endpoint.js'
import type { RepairCommands } from '../../config/profile-schema.js'
import { type ResolvedConnection, resolveConnection } from '../../config/resolve-connection.js'
import { absoluteInput } from '../../lib/standard-input.js'
import type { SeenEmptyStorage } from '../../recovery/missing-brokers/remembered.js'
import { serversToAdd, type ToolConnection } from '../../recovery/tool-connection.js'
import type { ConnectionOptions } from '../options/connection.js'
import type { CommandContext } from '../process/context.js'
import {
  type Journals,
  journalsIn,
  noteRemembered,
  noteUnfinishedJournals,
  seenEmptyIn,
  seenFolder,
} from './journals.js'

/** docs/commands.md, --request-timeout-ms: a whole read by status and check takes at most so many of them. */
const WHOLE_READ_TIMEOUTS = 3

/** A cluster that a command works on. */
export interface Connected {
  readonly cluster: ConnectedCluster
  /** The cluster for one whole read by status or check, which takes at most three request timeouts; so does connecting with the first. */
  readonly forWholeRead: () => Cluster
  /** Label or name of the saved profile; null: connected without one. */
  readonly name: string | null
  readonly readOnly: boolean
  readonly requestTimeoutMs: number
  readonly journals: Journals
  /** Brokers that were seen with empty logs, from run to run. */
  readonly memory: SeenEmptyStorage
  /** The folder of the incident record. */
  readonly recordFolder: string
  /** `host:port` of the bootstrap servers. */
  readonly servers: readonly string[]
  /** The profile's commands for a broker's host; null: it has none. */
  readonly repairCommands: RepairCommands | null
  /** For printed commands of Kafka's own tools. Its servers are completed as those of `connection`. */
  readonly tools: ToolConnection
  /**
   * For printed commands of this program. Once a snapshot was read, --bootstrap-server also lists brokers that
   * outlast the advised stops. Servers from a profile or a properties file stay there.
   */
  readonly connection: ConnectionOptions
  /** What reports call the cluster: the profile's name, else --bootstrap-server as given. Null: neither was given. */
  readonly reportName: string | null
}

/** Connects as the options say, hands the cluster over, and disconnects whatever happens. */
export async function withCluster<T>(
  context: CommandContext,
  options: ConnectionOptions,
  use: (connected: Connected) => Promise<T>,
  journalFolder?: string,
): Promise<T> {
  const target = await resolveTarget(context, options, journalFolder)
  const connected = await target.connect().catch(async (error: unknown) => {
    // The broker that an alarm says to stop may be the last one up: what is remembered still says what to start.
    if (error instanceof NoBrokerReachableError) await noteRemembered(context, target.servers, journalFolder)
    throw error
  })
  try {
    return await use(connected)
  } finally {
    await connected.cluster.close()
  }
}

/** A cluster as the options name it, whether or not it answers. */
export interface Target
  extends Pick<Connected, 'name' | 'readOnly' | 'journals' | 'memory' | 'repairCommands' | 'servers' | 'recordFolder'> {
  /** `others`: brokers to try beside the bootstrap servers. The caller closes the cluster. */
  connect(others?: readonly Endpoint[]): Promise<Connected>
}

/** Reads the profile and the properties, and says what is wrong with them. */
export async function resolveTarget(
  context: CommandContext,
  options: ConnectionOptions,
  journalFolder?: string,
): Promise<Target> {
  const { output } = context
  const { settings, warnings, ignored, profile } = await resolveConnection({
    brokerEndpoints: options.brokerEndpoint ?? [],
    readOnly: options.readOnly === true,
    ...(options.bootstrapServer === undefined ? {} : { bootstrapServer: options.bootstrapServer }),
    ...(options.commandConfig === undefined ? {} : { commandConfigFile: options.commandConfig }),
    ...(options.profile === undefined ? {} : { profile: options.profile }),
    ...(options.requestTimeoutMs === undefined ? {} : { requestTimeoutMs: options.requestTimeoutMs }),
  })
  for (const warning of warnings) output.note(`warning: ${warning}`)
  const verbose = options.verbose === true
  if (verbose && ignored.length > 0) output.note(`settings without effect here: ${ignored.join(', ')}`)
  const commandConfig = options.commandConfig ?? profile?.commandConfig
  const journals = journalsIn(journalFolder)
  await noteUnfinishedJournals(context, journals, options)
  const servers = settings.bootstrapServers.map(({ host, port }) => `${host}:${port}`)
  const name = profile?.label ?? profile?.name ?? null
  const repairCommands = profile?.repair?.commands ?? null
  const local = {
    name,
    readOnly: settings.readOnly,
    journals,
    memory: seenEmptyIn(servers, journalFolder),
    repairCommands,
    servers,
    recordFolder: journalFolder ?? seenFolder(),
  }
  return {
    ...local,
    connect(others = []) {
      const bootstrapServers = [...settings.bootstrapServers, ...others]
      return connect(context, options, settings, bootstrapServers, commandConfig, local)
    },
  }
}

async function connect(
  { output, interruption }: CommandContext,
  options: ConnectionOptions,
  settings: ResolvedConnection['settings'],
  bootstrapServers: readonly Endpoint[],
  commandConfig: string | undefined,
  local: Omit<Target, 'connect'>,
): Promise<Connected> {
  const verbose = options.verbose === true
  const startedAt = performance.now()
  const connecting = connectCluster(
    sessionOptions(
      { ...settings, bootstrapServers },
      {
        ...(verbose
          ? {
              onExchange: ({ address, api, version, durationMs, error }) =>
                output.note(
                  `${address} ${api} ${version} ${durationMs.toFixed(0)} ms${error === null ? '' : ` ${error}`}`,
                ),
            }
          : {}),
      },
    ),
  )
  const cluster = await interruption.whileReading(connecting)
  const wholeReadMs = WHOLE_READ_TIMEOUTS * settings.requestTimeoutMs
  let withinMs = wholeReadMs - (performance.now() - startedAt)
  const given = settings.bootstrapServers.map(endpointText)
  const redirected = new Set(settings.brokerEndpoints.keys())
  let added: readonly string[] = []
  const noting = <Reader extends Cluster>(reader: Reader): Reader => ({
    ...reader,
    async snapshot(parts): Promise<ClusterSnapshot> {
      const snapshot = await reader.snapshot(parts)
      added = serversToAdd(given, snapshot, redirected)
      return snapshot
    },
  })
  const { bootstrapServer } = options
  return {
    ...local,
    cluster: noting(cluster),
    forWholeRead() {
      const bounded = noting(cluster.within(withinMs))
      withinMs = wholeReadMs
      return bounded
    },
    reportName: local.name ?? bootstrapServer ?? null,
    requestTimeoutMs: settings.requestTimeoutMs,
    // Getters, because commands take these two objects before they read their snapshot.
    tools: {
      get servers(): string {
        return [...given, ...added].join(',')
      },
      commandConfig: commandConfig === undefined ? null : absoluteInput(commandConfig),
    },
    connection:
      bootstrapServer === undefined
        ? options
        : {
            ...options,
            get bootstrapServer(): string {
              return [bootstrapServer, ...added].join(',')
            },
          },
  }
}

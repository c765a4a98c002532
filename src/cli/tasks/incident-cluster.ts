import { loadRememberedFactsByServers } from '../../incident/detectors/seen-empty-file.js'
import { progressAt } from '../../incident/files/store.js'
import { NoBrokerReachableError } from '../../kafka/cluster/connections.js'
import { storedClusterIds } from '../../lib/files/node-cluster-store.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { type JsonOption, namesCluster } from '../options/connection.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { resolveOptions, serversOf, whileConnected } from './connected.js'
import { deploymentOf } from './deployment.js'
import { incidentStateFolder } from './journals.js'

export interface IncidentOptions extends ConnectionOptions, JsonOption {
  readonly cluster?: string
}

export interface Candidates {
  /** The clusters that the options may mean. */
  readonly clusterIds: readonly string[]
  /** `host:port` of the servers in the connection options, if any. */
  readonly servers: readonly string[]
}

/**
 * The clusters that the options may mean, in order of preference: the one that answers, that of --cluster, those
 * recorded at the given servers, or all recorded ones.
 */
export async function candidateClusters(context: CommandContext, options: IncidentOptions): Promise<Candidates> {
  const named = options.cluster
  if (!namesCluster(options)) {
    return { clusterIds: named === undefined ? await storedClusterIds(incidentStateFolder()) : [named], servers: [] }
  }
  const servers = serversOf((await resolveOptions(context, options)).settings, await deploymentOf(context, options))
  const answering = await whileConnected(context, options, async ({ cluster }) => {
    const read = cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
    return (await context.interruption.whileReading(read)).clusterId
  }).catch((error: unknown) => {
    if (!(error instanceof NoBrokerReachableError)) throw error
    context.output.note(`warning: ${messageOf(error)}`)
    return undefined
  })
  if (answering !== undefined && named !== undefined && answering !== named) {
    throw new CliError(EXIT.refused, `--cluster is ${named}, but cluster ${answering} answers at these servers`)
  }
  const known = answering ?? named
  if (known !== undefined) return { clusterIds: [known], servers }
  const recorded = [
    ...(await progressAt(incidentStateFolder(), servers)),
    ...(await loadRememberedFactsByServers(incidentStateFolder(), servers)),
  ]
  return { clusterIds: [...new Set(recorded.map(({ clusterId }) => clusterId))], servers }
}

/** @throws CliError unless the options mean exactly one cluster */
export async function onlyCluster(
  context: CommandContext,
  options: IncidentOptions,
): Promise<Candidates & { readonly clusterId: string }> {
  const candidates = await candidateClusters(context, options)
  const { clusterIds, servers } = candidates
  const [clusterId, ...others] = clusterIds
  if (others.length > 0) {
    throw new CliError(
      EXIT.usage,
      `several clusters are recorded (${clusterIds.join(', ')}): choose one with --cluster`,
    )
  }
  if (clusterId !== undefined) return { ...candidates, clusterId }
  throw servers.length === 0
    ? new CliError(EXIT.failed, `no incident is recorded in ${incidentStateFolder()}`)
    : new CliError(EXIT.unreachable, 'no broker answers, and no cluster is recorded at these servers: try --cluster')
}

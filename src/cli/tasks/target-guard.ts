import type { Hosts } from '../../hosts/hosts.js'
import type { Deployment } from '../../hosts/supervisors/deployment.js'
import { progressAt } from '../../incident/files/store.js'
import { isOpen } from '../../incident/outcome/lifecycle.js'
import type { FoundCluster } from '../../kafka/cluster/connect.js'
import { NoBrokerReachableError } from '../../kafka/cluster/connections.js'
import type { ConnectionSettings } from '../../kafka/config/connection-settings.js'
import { RefusedError } from '../../lib/refused.js'
import { connectionWords } from '../../views/command-line.js'
import { mayWrite } from '../process/access.js'
import { confirm } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'

interface GuardedTarget {
  readonly deployment: Deployment | null
  readonly hosts: Hosts
  readonly incidentFolder: string
  readonly servers: readonly string[]
}

type OpenIncident = Awaited<ReturnType<typeof progressAt>>[number]

/** Another cluster answers at a remembered address, which is therefore neither used nor printed. */
export class AddressTakenError extends NoBrokerReachableError {}

/** A command may connect several times, and asks only once. */
const confirmed = new WeakSet<Deployment>()

/**
 * Keeps every command and the console from writing to a cluster that was only guessed.
 *
 * A cluster is guessed if nothing that the operator gave leads to it, as with the only one in Docker. It is also
 * guessed if the options lead to two clusters. Example: the profile names production, and kubectl's current context is
 * staging. The steps for production would stop the pods of staging. --yes approves steps, and never settles a guess.
 */
export class TargetGuard {
  /** The state of the containers whose published ports are the bootstrap servers. */
  #ports: 'running' | 'stopped' | 'unknown' = 'unknown'
  /**
   * The clusters that have passed the check. They are not checked again, because a recovery reconnects after its own
   * stops, when less evidence is left.
   */
  readonly #passed = new Set<string | null>()
  readonly #writes: boolean

  constructor(
    private readonly context: CommandContext,
    private readonly settings: ConnectionSettings,
    private readonly target: GuardedTarget,
  ) {
    this.#writes = mayWrite(context) && !settings.readOnly
  }

  /** Checks the choice of containers or pods, before anything is connected. @throws RefusedError, CliError */
  async checkChoice(): Promise<void> {
    const { deployment } = this.target
    if (deployment === null) return
    const { bootstrapServers, hasPublishedPorts } = this.settings
    const owners = await Promise.all(bootstrapServers.flatMap((server) => deployment.ownerOf?.(server) ?? []))
    const other = owners.find((owner) => owner.kind === 'other')
    if (other !== undefined)
      this.#refuseOrWarn(this.#twoClustersText(`The bootstrap servers are those of ${other.name}`))
    const own = owners.filter((owner) => owner.kind === 'own')
    if (own.length > 0) this.#ports = own.some(({ isRunning }) => isRunning) ? 'running' : 'stopped'

    const isNamedByPort = own.length > 0 && hasPublishedPorts !== true
    if (!isNamedByPort) await settleDoubt(this.context, deployment, this.#writes)
  }

  /**
   * Checks what a connection has found, which is null if nothing answered.
   * @param remembered the id of the expected cluster, if brokers' addresses from its incident state were tried. Another
   * cluster may have got those addresses since.
   * @throws RefusedError, AddressTakenError
   */
  async checkConnection(found: FoundCluster | null, remembered = found?.id): Promise<void> {
    if (found?.id !== remembered) throw new AddressTakenError([])
    if (found === null ? this.#passed.size > 0 : this.#passed.has(found.id)) return
    if (this.target.deployment === null) this.#checkHosts(found)
    else if (found === null || found.source === 'disks') await this.#checkSilentServers(found)
    else if (this.#ports !== 'running') {
      const foreign = await this.#foreignCluster([found.id])
      if (foreign !== null) this.#refuseOrWarn(this.#twoClustersText(`Cluster ${found.id} answers`, foreign))
    }
    this.#passed.add(found?.id ?? null)
  }

  /** The only open incident at these servers. Compose projects share ports, so that of another project is left out. */
  async openIncident(): Promise<OpenIncident | null> {
    const [only, ...others] = await this.#openIncidents()
    if (only === undefined || others.length > 0 || (await this.#foreignCluster([only.clusterId])) !== null) return null
    this.#passed.add(only.clusterId)
    return only
  }

  async #openIncidents(): Promise<OpenIncident[]> {
    return (await progressAt(this.target.incidentFolder, this.target.servers)).filter(({ progress }) =>
      isOpen(progress),
    )
  }

  /** The id of the cluster on the disks of the containers or pods, if it is not an `expected` one. Otherwise null. */
  async #foreignCluster(expected: readonly string[]): Promise<string | null> {
    const { deployment, hosts } = this.target
    // A tunnel leads to the containers or pods themselves.
    if (deployment === null || this.settings.tunnel !== undefined) return null
    if (expected.length === 0 || expected.some((id) => this.#passed.has(id))) return null
    const { foreignClusterOf } = await import('../../recovery/read/foreign-nodes.js')
    const { HOST_PATIENCE_MS } = await import('../../recovery/supervision/supervision-reader.js')
    const patienceMs = this.#writes ? HOST_PATIENCE_MS.performed : HOST_PATIENCE_MS.shown
    return this.context.interruption.whileReading(foreignClusterOf(hosts, expected, patienceMs))
  }

  /**
   * Refuses containers or pods of another cluster than that of the bootstrap servers, while those do not answer. Only
   * an open incident then shows which cluster the servers belong to. Even a run that only reads is refused.
   */
  async #checkSilentServers(found: FoundCluster | null): Promise<void> {
    if (this.settings.hasPublishedPorts || this.#ports !== 'unknown' || found?.otherPorts === null) return
    const open = (await this.#openIncidents()).map(({ clusterId }) => clusterId)
    const foreign = await this.#foreignCluster(open)
    if (foreign === null) return
    // A reading would record the other cluster at these servers, and the next run would take that for evidence.
    const fact = `The bootstrap servers have an open incident of cluster ${open.join(', ')}`
    throw new RefusedError('otherCluster', `${this.#twoClustersText(fact, foreign)}; nothing was sent`)
  }

  /** A host may run several clusters, so the only node that is found on it need not be the one at the named port. */
  #checkHosts(found: FoundCluster | null): void {
    const { hostPrefix = [], serverProperties, hostLogDirs } = this.target.hosts.settings ?? {}
    const { bootstrapServers, brokerEndpoints, controllers } = this.settings
    if (found?.source !== 'disks' || found.otherPorts === null) return
    const isNamed =
      (serverProperties ?? hostLogDirs ?? controllers) !== undefined ||
      brokerEndpoints.size > 0 ||
      hostPrefix.some((word) => word.includes('{broker}')) ||
      bootstrapServers.some(({ port }) => found.otherPorts?.includes(port))
    if (isNamed) return
    this.#refuseOrWarn(
      `The cluster ${found.id} on the hosts is only a guess, because no broker of it has the port of a bootstrap server. If you mean it, add the address of one of its brokers to --bootstrap-server, or give --server-properties`,
    )
  }

  #twoClustersText(fact: string, foreign: string | null = null): string {
    const words = connectionWords(this.target.deployment?.options ?? {}).join(' ')
    const advice =
      this.settings.hasPublishedPorts && this.settings.controllers === undefined
        ? 'Stop the program that has taken their ports'
        : 'Correct that option, or name no servers, also in the profile and the properties'
    return `${fact}, but the nodes of ${words} belong to ${foreign === null ? 'another cluster' : `cluster ${foreign}`}. ${advice}`
  }

  #refuseOrWarn(text: string): void {
    refuseOrWarn(this.context, text, this.#writes)
  }
}

/** Asks before a write to a cluster whose containers or pods were only guessed. @throws RefusedError, CliError */
async function settleDoubt(context: CommandContext, deployment: Deployment, writes: boolean): Promise<void> {
  if (deployment.doubt === null || confirmed.has(deployment)) return
  const guess = `The cluster ${deployment.name} is only a guess, because ${deployment.doubt}.`
  if (writes && context.output.canAsk) {
    context.output.note(guess)
    await confirm(context, deployment.name, false)
  } else refuseOrWarn(context, `${guess} If you mean it, give ${connectionWords(deployment.options).join(' ')}`, writes)
  confirmed.add(deployment)
}

/** Refuses a run that may write, and only warns a run that reads. */
function refuseOrWarn({ output }: CommandContext, text: string, writes: boolean): void {
  if (writes) throw new RefusedError('otherCluster', `${text}; nothing was sent`)
  output.note(`warning: ${text}`)
}

import type { SupervisedState } from '../../kafka/cluster/supervision.js'
import type { Endpoint } from '../../kafka/config/endpoint.js'
import type { SupervisorOptions } from '../../kafka/config/host-settings.js'
import type { Routes } from '../../kafka/config/routes.js'
import { InputFileError } from '../../lib/input-file-error.js'
import type { Argv, NodeChange, Supervisor } from '../supervisor.js'

/** A cluster that was found in Docker or Kubernetes, with all that a command needs to work on it. */
export interface Deployment extends Routes {
  /** What headings and reports call it. */
  readonly name: string
  /** The options that mean this cluster in any folder, and whichever context is current. */
  readonly options: SupervisorOptions
  /** A clause that says why the operator may mean another cluster. Null if a name, the place or an answer chose it. */
  readonly doubt: string | null
  /** Absent if the supervisor publishes no ports. @throws HostError */
  ownerOf?(server: Endpoint): Promise<ServerOwner>
  /** The names of its containers or pods. */
  readonly containers: readonly string[]
  /** Those of them that `supervisor` does not list, since nothing shows their node id. */
  readonly unnamed: readonly UnnamedNode[]
  readonly warnings: readonly string[]
  /** Names the network of its addresses, if that is not this machine's. */
  readonly network?: string
  readonly supervisor: Supervisor
  /** Absent if the supervisor has no permissions of its own. @throws HostError */
  checkPermissions?(): Promise<SupervisorPermission[]>
}

/** A container or pod that runs a node of unknown id. */
export interface UnnamedNode {
  readonly state: SupervisedState
  /** Prints the end of its log. */
  readonly logCommand: Argv
  /** The hold after which its disk can show the id, or else a sentence that says what to do. */
  readonly howToIdentify: NodeChange | string
  /** Removes its hold. Absent if it has none. */
  readonly release?: NodeChange
}

/** Whether an address is a published port of this cluster, or of another one under the same supervisor. */
export type ServerOwner =
  | { readonly kind: 'own'; readonly isRunning: boolean }
  | { readonly kind: 'other'; readonly name: string }
  | { readonly kind: 'unknown' }

export interface SupervisorPermission {
  /** Such as `create pods/exec`. */
  readonly name: string
  /** Such as `to read the disks`. */
  readonly purpose: string
  /** `write` means that only the change of a node needs it. */
  readonly access: 'read' | 'write'
  readonly granted: boolean
}

/** Asks the operator which of several clusters is meant. Null if there is no answer. */
export type ChooseCluster = (names: readonly string[], place: string) => Promise<string | null>

interface Named {
  readonly name: string
}

interface ClusterSearch {
  /** Where the clusters are, as the subject of a sentence. */
  readonly place: string
  /** The text before a cluster's name on the command line. */
  readonly option: string
}

/** A clause that offers the option for each of these clusters. */
export function namingAdvice(option: string, clusters: readonly Named[]): string {
  return `give ${clusters.map(({ name }) => option + name).join(' or ')}`
}

/** The only cluster that fits, or the one that the operator chooses. @throws InputFileError in one line */
export async function chooseCluster<Cluster extends Named>(
  fitting: readonly Cluster[],
  { place, option }: ClusterSearch,
  choose: ChooseCluster,
): Promise<Cluster> {
  const names = fitting.map(({ name }) => name)
  const chosen = names.length === 1 ? names[0] : await choose(names, place)
  const cluster = fitting.find(({ name }) => name === chosen)
  if (cluster === undefined)
    throw new InputFileError(`${place} has several Kafka clusters: ${namingAdvice(option, fitting)}`)
  return cluster
}

export function refuseSharedIds(nodes: readonly (Named & { readonly id: number })[], kind: string, flag: string): void {
  for (const { id } of nodes) {
    const names = nodes.flatMap((node) => (node.id === id ? node.name : []))
    if (names.length > 1)
      throw new InputFileError(
        `${kind} ${names.join(' and ')} have the same node id ${id}, so ${flag} cannot choose. Correct the id, or use --host-prefix instead.`,
      )
  }
}

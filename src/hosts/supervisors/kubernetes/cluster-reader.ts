import { batched } from '../../../lib/batched.js'
import { HostError, nullIfUnreadable } from '../../files.js'
import { Relays } from '../relays.js'
import type { Scope } from './kubectl.js'
import { membersNamed } from './members.js'
import { type ObjectEvent, readEvents, readObjects } from './namespace.js'
import { type KubernetesNode, setNameOf } from './node.js'
import type { PodSettingsReader } from './settings-reader.js'
import { containerStatusOf } from './state.js'

/** How long `recent` reuses a reading, since one operation asks for a node's settings several times. */
const RECENT_MS = 2_000

/** Follows the nodes of one cluster from pod to pod. */
export class ClusterReader {
  readonly relays = new Relays()
  /**
   * The Kubernetes events of the last reading. They only explain a state, so a failure to read them leaves this empty.
   */
  events: readonly ObjectEvent[] = []
  readonly #nodes: Map<number, KubernetesNode>
  #readAtMs = Number.NEGATIVE_INFINITY
  readonly #read = batched((ids: readonly number[]) => this.#readAll(ids), { isSerial: true })

  constructor(
    readonly scope: Scope,
    readonly name: string,
    nodes: readonly KubernetesNode[],
    private readonly settings: PodSettingsReader,
  ) {
    this.#nodes = new Map(nodes.map((node) => [node.id, node]))
  }

  get ids(): number[] {
    return [...this.#nodes.keys()]
  }

  /** The node as it was last read. @throws HostError */
  last(id: number): KubernetesNode {
    const node = this.#nodes.get(id)
    if (node !== undefined) return node
    const place = `${this.scope.namespace}/${this.name}`
    throw new HostError(
      this.#nodes.size === 0 ? `No node id of ${place} is known.` : `Node ${id} has no pod in ${place}.`,
    )
  }

  async recent(id: number): Promise<KubernetesNode> {
    return performance.now() - this.#readAtMs < RECENT_MS ? this.last(id) : this.readAgain(id)
  }

  /** The node as it is now. Calls at the same time share one reading. @throws HostError */
  async readAgain(id: number): Promise<KubernetesNode> {
    const { name } = this.last(id)
    const node = await this.#read(id)
    if (node === undefined) throw new HostError(`Pod ${name} no longer runs node ${id}.`)
    return node
  }

  async #readAll(ids: readonly number[]): Promise<(KubernetesNode | undefined)[]> {
    const objects = await readObjects(this.scope)
    const sets = [...this.#nodes.values()].map(setNameOf)
    const members = membersNamed(objects, sets)
    const isTroubled = members.map(containerStatusOf).some((status) => !status?.ready || status.restartCount > 0)
    const [{ nodes }, events] = await Promise.all([
      this.settings.read(members),
      isTroubled ? readEvents(this.scope).catch(nullIfUnreadable) : null,
    ])
    const now = new Map<number, KubernetesNode>()
    for (const [id, known] of this.#nodes) {
      // A Deployment gives each pod a new name.
      const renamed = known.owner === null ? nodes.find((one) => one.id === id) : undefined
      const isGone = !members.some(({ name }) => name === known.name)
      const node = isGone
        ? (renamed ?? { ...known, pod: null, owner: null, objects })
        : nodes.find(({ name }) => name === known.name)
      if (node?.id !== id) continue
      // A spare relay to a pod that was replaced would only notice that at its next connection.
      if (known.pod !== null && node.pod?.metadata.uid !== known.pod.metadata.uid && !containerStatusOf(node)?.ready)
        this.relays.stop(known.name)
      now.set(id, node)
      this.#nodes.set(id, node)
    }
    this.events = events ?? []
    this.#readAtMs = performance.now()
    return ids.map((id) => now.get(id))
  }
}

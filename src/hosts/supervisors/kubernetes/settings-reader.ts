import { nullIfUnreadable } from '../../files.js'
import { nodeIdIn } from '../../find-node.js'
import { valuesIn } from '../../layout.js'
import { configMapNamesOf, declaredSettings } from './declared-settings.js'
import { shellContainerOf } from './held-pod.js'
import { inferNode, storedIdOf } from './inferred-settings.js'
import { kubectl, type Scope } from './kubectl.js'
import { type ConfigMaps, readConfigMaps } from './namespace.js'
import { type Described, type KubernetesNode, logDirsOf, type Member } from './node.js'
import { scriptCall } from './script.js'
import { allowsExec, containerStatusOf, runIdOf } from './state.js'
import { parseStoredNode, type StoredNode, storedNodeArgs } from './stored-node.js'
import { isKnown, unknown } from './variables.js'

/** An exec hangs if the pod's machine has just failed. After this timeout, the declared settings are used instead. */
const EXEC_MS = 15_000

/**
 * Reads the Kafka settings of pods from three sources. The best is the running Kafka process. Without one, the settings
 * that the Kubernetes objects declare are completed from the pod's volumes and from the running pods of its set. Each
 * source is asked again only when a container has been started, or its readiness has changed.
 */
export class PodSettingsReader {
  #configMaps: ConfigMaps = new Map()
  readonly #declaredRuns = new Map<string, string>()
  readonly #askedRuns = new Map<string, string>()
  readonly #askedVolumes = new Map<string, string>()
  readonly #stored = new Map<string, StoredNode>()
  readonly #running = new Map<string, Described>()

  /** @param namedFile the value of --server-properties */
  constructor(
    private readonly scope: Scope,
    private readonly namedFile?: string,
  ) {}

  /** Reads objects only, and runs nothing in a pod. */
  async declared(members: readonly Member[]): Promise<Described[]> {
    const changed = members.filter((member) => this.#declaredRuns.get(member.name) !== stageOf(member))
    const read = await readConfigMaps(this.scope, changed.flatMap(configMapNamesOf))
    this.#configMaps = new Map([...this.#configMaps, ...read])
    for (const member of changed) this.#declaredRuns.set(member.name, stageOf(member))
    return members.map((member) => this.#describe(member))
  }

  #describe(member: Member, stored?: StoredNode): Described {
    const { namespace } = this.scope
    return { ...member, ...declaredSettings(member, namespace, this.#configMaps, this.namedFile, stored?.settings) }
  }

  /** The members whose node id is known, ordered by it, and the others. */
  async read(members: readonly Member[]): Promise<{ nodes: KubernetesNode[]; unnamed: Described[] }> {
    const [declared] = await Promise.all([this.declared(members), ...members.map((member) => this.#ask(member))])
    const pods = await Promise.all(
      declared.map(async (pod) => {
        const known = this.#completed(pod)
        if (known.id !== undefined && known.isComplete && logDirsOf(known).every(isKnown)) return known
        await this.#askVolumes(known)
        const stored = this.#stored.get(pod.name)
        return this.#completed(this.#describe(pod, stored), stored)
      }),
    )
    return {
      nodes: pods.flatMap(({ id, ...pod }) => (id === undefined ? [] : { ...pod, id })).sort((a, b) => a.id - b.id),
      unnamed: pods.filter(({ id }) => id === undefined),
    }
  }

  #completed(pod: Described, stored?: StoredNode): ReturnType<typeof inferNode> {
    const running = this.#running.get(pod.name)
    const id = running && (nodeIdIn(running.values) ?? storedIdOf(running, stored))
    if (running === undefined || id === undefined || runIdOf(running) !== runIdOf(pod))
      return inferNode(pod, [...this.#running.values()], stored)
    // The running process decides, because a ConfigMap may have changed since its start. The declared settings add only
    // the cluster id, and the credentials, which the script in the pod does not print.
    const onlyDeclared = [...pod.values].filter(
      ([key]) => key === 'cluster.id' || running.values.get(key) === unknown('withheld'),
    )
    return { ...pod, id, file: running.file, values: new Map([...running.values, ...onlyDeclared]), isComplete: true }
  }

  /** Asks each container once. What the volumes have shown stays known while the pod restarts. */
  async #askVolumes(pod: Described): Promise<void> {
    const [args, stage] = [storedNodeArgs(pod), `${stageOf(pod)} ${shellContainerOf(pod)}`]
    if (args === null || this.#askedVolumes.get(pod.name) === stage) return
    this.#askedVolumes.set(pod.name, stage)
    const output = await this.#exec(args)
    if (output !== null) this.#stored.set(pod.name, parseStoredNode(output))
  }

  async #exec(args: readonly string[]): Promise<string | null> {
    const output = await kubectl(this.scope, args, { timeoutMs: EXEC_MS }).catch(nullIfUnreadable)
    return output?.toString('latin1') ?? null
  }

  async #ask(member: Member): Promise<void> {
    const { name, container } = member
    if (!allowsExec(member) || this.#askedRuns.get(name) === stageOf(member)) return
    this.#askedRuns.set(name, stageOf(member))
    const args = ['exec', name, '-c', container.name, '--', ...scriptCall('show_running_settings', '/proc')]
    const [file, ...lines] = (await this.#exec(args))?.split('\n') ?? []
    if (file)
      this.#running.set(name, {
        ...member,
        file,
        values: valuesIn(lines.join('\n'), `${name}:${file}`),
        isComplete: true,
      })
  }
}

function stageOf(member: Member): string {
  return `${member.pod?.metadata.uid} ${runIdOf(member)} ${containerStatusOf(member)?.ready}`
}

import { nullIfUnreadable } from '../../files.js'
import { nodeIdIn } from '../../find-node.js'
import { valuesIn } from '../../layout.js'
import { configMapNamesOf, declaredSettings } from './declared-settings.js'
import { inferNode } from './inferred-settings.js'
import { kubectl, type Scope } from './kubectl.js'
import { type ConfigMaps, readConfigMaps } from './namespace.js'
import type { KubernetesNode, Member, PodSettings } from './node.js'
import { scriptCall } from './script.js'
import { allowsExec, containerStatusOf, runIdOf } from './state.js'
import { unknown } from './variables.js'

/** An exec hangs if the pod's machine has just failed. The declared settings then have to do. */
const EXEC_MS = 15_000

/** Reads the settings of pods, and asks again only when a container has been started or has become ready. */
export class PodSettingsReader {
  #configMaps: ConfigMaps = new Map()
  readonly #declaredRuns = new Map<string, string>()
  readonly #askedRuns = new Map<string, string>()
  readonly #running = new Map<string, Member & PodSettings>()

  /** @param namedFile the value of --server-properties */
  constructor(
    private readonly scope: Scope,
    private readonly namedFile?: string,
  ) {}

  /** Reads objects only, and runs nothing in a pod. */
  async declared(members: readonly Member[]): Promise<(Member & PodSettings)[]> {
    const changed = members.filter((member) => this.#declaredRuns.get(member.name) !== stageOf(member))
    const read = await readConfigMaps(this.scope, changed.flatMap(configMapNamesOf))
    this.#configMaps = new Map([...this.#configMaps, ...read])
    for (const member of changed) this.#declaredRuns.set(member.name, stageOf(member))
    return members.map((member) => ({
      ...member,
      ...declaredSettings(member, this.scope.namespace, this.#configMaps, this.namedFile),
    }))
  }

  /** The members whose node id is known, ordered by it. */
  async nodes(members: readonly Member[]): Promise<KubernetesNode[]> {
    const [declared] = await Promise.all([this.declared(members), ...members.map((member) => this.#ask(member))])
    const nodes = declared.flatMap((pod) => {
      const running = this.#running.get(pod.name)
      const id = nodeIdIn(running?.values)
      if (running === undefined || id === undefined || runIdOf(running) !== runIdOf(pod))
        return inferNode(pod, [...this.#running.values()]) ?? []
      // A ConfigMap may have gained settings since the start, which Kafka does not use yet.
      const unread = [...pod.values].filter(
        ([key]) => key === 'cluster.id' || running.values.get(key) === unknown('withheld'),
      )
      return { ...pod, id, file: running.file, values: new Map([...running.values, ...unread]) }
    })
    return nodes.sort((a, b) => a.id - b.id)
  }

  async #ask(member: Member): Promise<void> {
    const { name, container } = member
    if (!allowsExec(member) || this.#askedRuns.get(name) === stageOf(member)) return
    this.#askedRuns.set(name, stageOf(member))
    const args = ['exec', name, '-c', container.name, '--', ...scriptCall('show_running_settings', '/proc')]
    const output = await kubectl(this.scope, args, { timeoutMs: EXEC_MS }).catch(nullIfUnreadable)
    const [file, ...lines] = output?.toString('latin1').split('\n') ?? []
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

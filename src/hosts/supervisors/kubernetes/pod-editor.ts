import { HostError } from '../../files.js'
import type { ChangeContext, PendingChange } from '../../supervisor.js'
import { liveContainersOf, nextNameOf, ownContainersOf, ownScriptCall, type Purpose } from './held-pod.js'
import type { AnnotationChanges } from './hold-annotations.js'
import { KubectlError, kubectl, type Scope } from './kubectl.js'
import type { Described, KubernetesNode, Member } from './node.js'
import type { Pod } from './objects.js'
import { ownContainer } from './own-containers.js'
import { STARTING_REASONS } from './state.js'

export function imagePatch({ name, container }: Member, image: string, metadata?: object): string[] {
  return [
    'patch',
    'pod',
    name,
    '-p',
    JSON.stringify({ metadata, spec: { containers: [{ name: container.name, image }] } }),
  ]
}

/** A pod that exists, as it was last read. */
export interface PodTarget {
  readonly scope: Scope
  readonly node: Described
  readonly pod: Pod
}

/** The arguments of kubectl that change the image of this pod, and of no successor. */
export function imageChange({ node, pod }: PodTarget, image: string, annotations: AnnotationChanges): string[] {
  return imagePatch(node, image, { uid: pod.metadata.uid, annotations })
}

function urlOf({ namespace }: Scope, { name }: Member): string {
  return `/api/v1/namespaces/${namespace}/pods/${name}`
}

/**
 * Adds one of this program's containers, and returns its name.
 *
 * Variables can hold passwords, so they go through stdin, from which every kubectl takes a `replace`. The server reads
 * only the list of ephemeral containers from it, and refuses a list that lacks one. So no resource version is needed,
 * which each report of the kubelet would outdate.
 *
 * A Role for `kubectl debug` allows only a patch, which only a recent kubectl sends to this subresource. The pod is
 * named in a file, because kubectl would otherwise first get the subresource, which that Role does not allow.
 */
export async function addContainer(
  { scope, node, pod: now }: PodTarget,
  purpose: Purpose,
  isDryRun = false,
): Promise<string> {
  const { metadata, spec } = now
  const name = nextNameOf(now, purpose)
  const ephemeralContainers = [...(spec.ephemeralContainers ?? []), ownContainer(node, purpose, name)]
  const pod = {
    ...now,
    metadata: { ...metadata, resourceVersion: undefined },
    spec: { ...spec, ephemeralContainers },
  }
  const args = [
    'replace',
    '--raw',
    `${urlOf(scope, node)}/ephemeralcontainers${isDryRun ? '?dryRun=All' : ''}`,
    '-f',
    '-',
  ]
  await kubectl(scope, args, { input: JSON.stringify(pod) }).catch(async (refusal: unknown) => {
    if (!(refusal instanceof KubectlError) || refusal.reason !== 'Forbidden') throw refusal
    const patch = ['patch', '-f', '/dev/fd/3', '--subresource=ephemeralcontainers', '--patch-file=/dev/stdin']
    const secondInput = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: node.name } })
    const input = JSON.stringify({
      metadata: { uid: metadata.uid },
      spec: { ephemeralContainers: ephemeralContainers.slice(-1) },
    })
    await kubectl(scope, patch.concat(isDryRun ? '--dry-run=server' : []), { input, secondInput }).catch(() =>
      Promise.reject(refusal),
    )
  })
  return name
}

/**
 * The writes to one pod. Each change of the object names its uid, so that none can reach a successor of the same name.
 */
export class PodEditor<Node extends Described = KubernetesNode> {
  /** @param node is refreshed by every write and wait, as is `pod` */
  constructor(
    readonly scope: Scope,
    public node: Node,
    public pod: Pod,
    private readonly readAgain: () => Promise<Node>,
    readonly context: ChangeContext,
  ) {}

  /** Reads the pod again until `pending` returns null. @throws HostError if the pod is deleted meanwhile */
  waitFor(pending: (node: Node) => PendingChange | null | Promise<PendingChange | null>): Promise<void> {
    return this.context.waitFor(async () => pending(await this.#refresh()))
  }

  async setImage(image: string, annotations: AnnotationChanges): Promise<void> {
    await kubectl(this.scope, imageChange(this, image, annotations))
    await this.#refresh()
  }

  async delete(): Promise<void> {
    const options = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid: this.pod.metadata.uid } }
    await kubectl(this.scope, ['delete', '--raw', urlOf(this.scope, this.node), '-f', '-'], {
      input: JSON.stringify(options),
    })
  }

  /** Adds a container unless the pod has a live one for this purpose, and returns its name. */
  async ensure(purpose: Purpose): Promise<string> {
    return liveContainersOf(this.node, [purpose])[0]?.name ?? addContainer(this, purpose)
  }

  awaitRunning(name: string): Promise<void> {
    return this.waitFor((node) => {
      const { running, waiting, terminated } = ownContainersOf(node).find((one) => one.name === name)?.state ?? {}
      if (running) return null
      const reason = terminated ? `exit status ${terminated.exitCode}` : waiting?.reason
      if (reason !== undefined && !STARTING_REASONS.includes(reason))
        throw new HostError(
          `Container ${name} of pod ${node.name} does not run (${reason}). Describe the pod for the cause.`,
        )
      return { text: `Waiting for the kubelet to start container ${name} of pod ${node.name}.` }
    })
  }

  /** Calls a function of held-pod.sh, and returns its output. */
  async call(container: string, call: readonly [string, ...string[]], input?: string): Promise<string> {
    const exec = ['exec', ...(input === undefined ? [] : ['-i']), this.node.name, '-c', container, '--']
    return String(await kubectl(this.scope, [...exec, ...ownScriptCall(container, ...call)], { input: input ?? '' }))
  }

  /** Shuts the running containers down, however long that takes. One that starts later never starts Kafka by itself. */
  async stop(...purposes: readonly Purpose[]): Promise<void> {
    if (liveContainersOf(this.node, purposes).length === 0) return
    const asked = new Set<string>()
    await this.waitFor(async (node) => {
      const name = liveContainersOf(node, purposes).find(({ state }) => state?.running)?.name
      if (name === undefined) return null
      const text = `Waiting for container ${name} of pod ${node.name} to exit.`
      try {
        if (!asked.has(name)) await this.call(name, ['request_stop'])
        asked.add(name)
        return { text, isActive: true }
      } catch (error) {
        // The status of a container that has just exited still shows it as running.
        if (!(error instanceof KubectlError) || error.reason === 'Forbidden') throw error
        return { text: `${text} It does not answer.` }
      }
    })
  }

  async #refresh(): Promise<Node> {
    const node = await this.readAgain()
    if (node.pod?.metadata.uid !== this.pod.metadata.uid || node.pod.metadata.deletionTimestamp)
      throw new HostError(
        `Something else has deleted pod ${node.name}, so it is not held. Pause what deletes it, and run this again.`,
      )
    this.node = node
    this.pod = node.pod
    return node
  }
}

import { HostError, nullIfUnreadable } from '../../files.js'
import { listenersIn } from '../../layout.js'
import {
  type ChangeContext,
  type ChangeKind,
  type NodeChange,
  type PendingChange,
  SIGNAL_AGAIN_MS,
} from '../../supervisor.js'
import {
  heldImagesOf,
  isHeld,
  isHoldInEffect,
  mayBeKilledByProbe,
  originalImageOf,
  ownContainersOf,
  undoneError,
} from './held-pod.js'
import { annotationsOfHold, annotationsOfRelease } from './hold-annotations.js'
import { KubectlError, kubectlArgv, type Scope } from './kubectl.js'
import { claimPathsOf, type Described, type KubernetesNode, logDirsOf, mountOf } from './node.js'
import { subPathText } from './own-containers.js'
import { recoverLogs, runController } from './own-runs.js'
import { imagePatch, PodEditor } from './pod-editor.js'
import { verifyController, verifyHoldable } from './preflight.js'
import { awaitsLowerOrdinal, isReplaceable } from './replacement.js'
import { allowsExec, containerStatusOf, hasCondition } from './state.js'
import { pauseStrimzi, resumeStrimzi, strimziClusterOf } from './strimzi-pause.js'
import { isKnown } from './variables.js'

/**
 * Plans a change to a node's pod, or returns the reason why it is not possible. To hold a pod is to stop Kafka in it
 * and keep the kubelet from restarting it. held-pod.ts explains how, and what a helper and a loader are.
 * @param readAgain reads the node again after the operator has confirmed
 */
export function planChange(
  kind: ChangeKind,
  scope: Scope,
  node: KubernetesNode,
  readAgain: () => Promise<KubernetesNode>,
): NodeChange | string {
  const perform = async (context: ChangeContext): Promise<void> => {
    const now = await readAgain()
    const editor = editorOf(kind, scope, now, readAgain, context)
    if (editor !== null) await CHANGES[kind](editor)
    if (kind !== 'start' && kind !== 'restart') return
    await context.waitFor(async () => pendingStart(editor?.node ?? now, await readAgain()))
    // If the pod was waiting for its machine or its volumes, its helper has only now started, and must be stopped.
    if (editor !== null && !isHeld(editor.pod)) await editor.stop('helper')
  }
  return refusalOf(kind, node) ?? { ...previewOf(kind, scope, node), verify: verifierOf(kind, scope, node), perform }
}

/** Plans one of the two changes that are made to a pod whose node id is not known. */
export function planWithoutId(
  kind: 'hold' | 'release',
  scope: Scope,
  pod: Described,
  readAgain: () => Promise<Described>,
): NodeChange | string {
  const perform = async (context: ChangeContext): Promise<void> => {
    const editor = editorOf(kind, scope, await readAgain(), readAgain, context)
    if (editor !== null) await { hold, release }[kind](editor)
  }
  return refusalOf(kind, pod) ?? { ...previewOf(kind, scope, pod), verify: verifierOf(kind, scope, pod), perform }
}

/** Returns the dry run of a change. A missing pod cannot be tested; the change reports that when it is performed. */
function verifierOf(kind: ChangeKind, scope: Scope, node: Described): () => Promise<void> {
  return async () => {
    const { pod } = node
    if (pod === null || isRelease(kind)) return
    await (kind === 'startController' ? verifyController : verifyHoldable)({ scope, node, pod })
  }
}

/** Null if the pod is gone, and so needs no release. @throws HostError if the change is no longer possible */
function editorOf<Node extends Described>(
  kind: ChangeKind,
  scope: Scope,
  now: Node,
  readAgain: () => Promise<Node>,
  context: ChangeContext,
): PodEditor<Node> | null {
  const refusal = refusalOf(kind, now)
  if (refusal !== null) throw new HostError(`${refusal}.`)
  if (now.pod && !now.pod.metadata.deletionTimestamp) return new PodEditor(scope, now, now.pod, readAgain, context)
  if (isRelease(kind)) return null
  throw new HostError(`Pod ${now.name} is deleted. Run this again once its owner has created it.`)
}

function isRelease(kind: ChangeKind): boolean {
  return kind === 'start' || kind === 'release'
}

function refusalOf(kind: ChangeKind, node: Described): string | null {
  if (isRelease(kind) && isHeld(node.pod)) return null
  const unknownOwner = unknownOwnerOf(node)
  if (unknownOwner !== null) {
    const setImage = `kubectl set image pod/${node.name} ${node.container.name}=${originalImageOf(node)}`
    return `Pod ${node.name} belongs to ${unknownOwner}, so this program only reads it. To hold it by hand, pause what manages it and run "${setImage}@held". To start it, run "${setImage}"`
  }
  if (isRelease(kind)) return null
  if (node.pod === null && awaitsLowerOrdinal(node))
    return `Pod ${node.name} does not exist, and cannot be held. If you skip this step, it starts as soon as the pods before it are ready`
  // A container that has exited has already lost any files outside its volumes. So the hold is allowed if only a helper
  // can find the log directories on its claims.
  const needsHelperToFind = (dir: string) =>
    !isKnown(dir) && !containerStatusOf(node)?.state?.running && claimPathsOf(node).length > 0
  const unmounted = logDirsOf(node).find((dir) => mountOf(node, dir) === null && !needsHelperToFind(dir))
  if (unmounted !== undefined)
    return `${isKnown(unmounted) ? unmounted : 'The log directory'} of pod ${node.name} is on no known volume, so a stop could delete its records`
  if (kind !== 'startController') return null
  const [bound = [], advertised = []] = ['listeners', 'advertised.listeners'].map((key) =>
    listenersIn(node.values, key, true),
  )
  if (bound.length === 0 || ![...bound, ...advertised].every(isKnown))
    return `The controller's listener of pod ${node.name} is not known, so no other container can run its controller`
  return subPathText(node)
}

/**
 * Names an owner that this program cannot pause. Another Kubernetes operator may react to a held pod in any way, even
 * if it manages the pod through a StatefulSet.
 */
function unknownOwnerOf(node: Described): string | null {
  if (strimziClusterOf(node) !== undefined) return null
  const [above] = (node.owner ?? node.pod)?.metadata.ownerReferences ?? []
  if (above !== undefined) return `${above.kind} ${above.name}`
  return node.owner?.kind === 'StatefulSet' ? null : 'no StatefulSet'
}

function previewOf(kind: ChangeKind, scope: Scope, node: Described): Omit<NodeChange, 'perform'> {
  const { name, definition } = node
  const strimzi = strimziClusterOf(node)
  const [heldImage, otherImage] = heldImagesOf(node)
  const held = [
    `Pod ${name} gets an image name that cannot run, annotations against its eviction by an autoscaler, and an ephemeral container that reaches its disks.`,
    `If a policy refuses that name, the pod gets ${otherImage}, which no registry has.`,
    `The kubelet kills a shutdown that lasts longer than ${definition.spec.terminationGracePeriodSeconds ?? 30} s.`,
  ]
  const released = `This program's ephemeral containers in pod ${name} are stopped.`
  const started = [
    released,
    'If a probe may have killed the broker, it first recovers its logs in a container without probes, and shuts down cleanly.',
    ...(strimzi === undefined
      ? [
          `If its StatefulSet will create an equal pod at once, pod ${name} is deleted instead of patched. Its claims stay.`,
        ]
      : []),
  ]
  const notes: Record<ChangeKind, readonly string[]> = {
    hold: [...held, 'If a temporary controller or broker runs in the pod, it is stopped.'],
    release: [released],
    start: started,
    startController: [...held, `Another ephemeral container runs its node with the controller role only.`],
    restart: [...held, 'Then its image is restored.', ...started],
  }
  const paused = `Strimzi's reconciliation of ${strimzi} is paused for as long as one of its pods is held.`
  const image = isRelease(kind) ? originalImageOf(node) : heldImage
  return {
    argv: kubectlArgv(scope, ...imagePatch(node, image)),
    notes: [...notes[kind], ...(strimzi === undefined ? [] : [paused])],
  }
}

const CHANGES: Record<ChangeKind, (editor: PodEditor) => Promise<void>> = {
  async hold(editor) {
    await hold(editor)
    await editor.stop('controller', 'loader')
  },
  release,
  async start(editor) {
    await editor.stop('controller')
    if (isHeld(editor.pod)) await recoverLogs(editor)
    if (!(await replace(editor))) await release(editor)
  },
  async startController(editor) {
    await verifyController(editor)
    await hold(editor)
    await editor.stop('loader')
    await runController(editor)
  },
  async restart(editor) {
    await CHANGES.hold(editor)
    await CHANGES.start(editor)
  },
}

/**
 * Stops Kafka in the pod, and keeps it from starting.
 *
 * Strimzi is paused before the pod changes. A running reconciliation gives up on a pod in a crash loop, but can wait
 * forever for a held one. The pod's image is changed first and restored last, so that wherever a run is killed, the
 * next run finds a node that is down.
 */
async function hold(editor: PodEditor<Described>): Promise<void> {
  if (!isHeld(editor.pod)) {
    const image = await verifyHoldable(editor)
    await pauseStrimzi(editor)
    // A helper from the wait for Strimzi, or from an earlier hold, would falsely prove that the kubelet has seen this
    // hold (see `isHoldInEffect`).
    await editor.stop('controller', 'loader', 'helper')
    const annotations = annotationsOfHold(editor.pod, mayBeKilledByProbe(editor.node))
    await editor.setImage(image, annotations)
  }
  // The release of the last other hold may have ended the pause meanwhile.
  await pauseStrimzi(editor)
  const helper = await editor.ensure('helper')
  await awaitKafkaExit(editor)
  const lacksSandbox = hasCondition(editor.pod, 'PodReadyToStartContainers', 'False')
  // A pod without its machine or its volumes is still held, and its disks count as not read.
  if (editor.pod.status.podIP !== undefined && !lacksSandbox) await editor.awaitRunning(helper)
}

/**
 * The kubelet sends SIGTERM once. An image's start script ignores it, as any first process without a handler does, and
 * then starts Kafka, which would vote and lead until the grace period ends. So the signal is repeated, which does not
 * disturb a shutdown. A preStop hook has to finish before any signal, and only the kubelet knows when it has.
 */
function awaitKafkaExit(editor: PodEditor<Described>): Promise<void> {
  let signalledAtMs = performance.now()
  return editor.waitFor(async (node) => {
    if (!isHeld(node.pod)) throw undoneError(node)
    if (isHoldInEffect(node) || ownContainersOf(node).at(-1)?.state?.terminated) return null
    const isDue = performance.now() - signalledAtMs >= SIGNAL_AGAIN_MS
    if (isDue && allowsExec(node) && node.container.lifecycle?.preStop === undefined) {
      await editor.call(node.container.name, ['repeat_stop_signal']).catch(nullIfUnreadable)
      signalledAtMs = performance.now()
    }
    return { text: `Waiting for the kubelet of ${editor.pod.spec.nodeName} to stop Kafka in pod ${node.name}.` }
  })
}

/** Unlike other supervisors, the kubelet starts a node as soon as it is released. */
async function release(editor: PodEditor<Described>): Promise<void> {
  await editor.stop('controller', 'loader')
  await editor.stop('helper')
  await resumeStrimzi(editor.scope, editor.node)
  if (!isHeld(editor.pod)) return
  await editor.setImage(originalImageOf(editor.node), annotationsOfRelease(editor.pod))
  // If two pods are released at the same time, each has seen the other as held, and neither has resumed Strimzi.
  await resumeStrimzi(editor.scope, editor.node)
}

/**
 * Deletes a held pod if that is safe and permitted, so that its StatefulSet creates a new one. Returns whether it did.
 */
async function replace(editor: PodEditor): Promise<boolean> {
  if (!isHeld(editor.pod) || !(await isReplaceable(editor.scope, editor.node))) return false
  try {
    await editor.delete()
    return true
  } catch (error) {
    if (error instanceof KubectlError && error.reason === 'Forbidden') return false
    throw error
  }
}

/**
 * A start is finished once the kubelet has run the container. Before that, its back-off would look like a new crash.
 */
function pendingStart(before: KubernetesNode, now: KubernetesNode): PendingChange | null {
  if (now.pod === null || now.pod.metadata.deletionTimestamp) return { text: `Waiting for the new pod ${now.name}.` }
  if (isHeld(now.pod)) throw new HostError(`Another run has held pod ${now.name} again.`)
  const { state, containerID } = containerStatusOf(now) ?? {}
  if (state?.running || (containerID !== undefined && containerID !== containerStatusOf(before)?.containerID))
    return null
  if (state?.waiting?.reason === 'CrashLoopBackOff')
    return {
      text: `Waiting for the kubelet's back-off of pod ${now.name}, which lasts up to 5 minutes.`,
      isActive: true,
    }
  return { text: `Waiting for Kubernetes to start Kafka in pod ${now.name}.` }
}

import { propertyText } from '../../controller-only.js'
import { HostError, nullIfUnreadable } from '../../files.js'
import { BITNAMI } from '../../image-layouts.js'
import { hasBrokerRole, hasControllerRole, listOf } from '../../layout.js'
import { activityOn } from '../../process-activity.js'
import {
  isHoldInEffect,
  lastOwnRunOf,
  liveContainersOf,
  ownContainersOf,
  PROBE_ANNOTATION,
  shellContainerOf,
  undoneError,
} from './held-pod.js'
import { kubectlArgv } from './kubectl.js'
import { isPartial, logDirsOf } from './node.js'
import type { PodEditor } from './pod-editor.js'
import { requirePublishedName } from './preflight.js'
import { isKnown } from './variables.js'

// In a held pod, this program keeps the Kafka container stopped. These functions run Kafka in an ephemeral container.

/** Runs a held node as a controller only. */
export async function runController(editor: PodEditor): Promise<void> {
  const lines = [...editor.node.values]
    .filter(([, value]) => isKnown(value))
    .map(([key, value]) => `${key}=${propertyText(value)}\n`)
  await startKafka(editor, 'controller', lines.join(''))
}

/**
 * Lets a held broker recover its logs without probes, if a probe may have killed it before.
 *
 * A pod's probes cannot be changed. So the broker runs in an ephemeral container (the loader), shuts down cleanly as
 * soon as it has started, and then needs no recovery in its own container. That shutdown only restores the state from
 * before this step. Example: only broker 2 can lead a partition. It leads for a moment, stays eligible through its
 * clean shutdown, and leads again.
 */
export async function recoverLogs(editor: PodEditor): Promise<void> {
  if (liveContainersOf(editor.node, ['loader']).length === 0 && !(await needsLoader(editor))) return
  if (hasControllerRole(editor.node.values)) await requirePublishedName(editor)
  const name = await startKafka(editor, 'loader', '')
  const { disks } = editor.context
  await editor.waitFor(async (node) => {
    const status = ownContainersOf(node).find((one) => one.name === name)?.state?.terminated?.exitCode
    if (status === 0) return null
    if (status !== undefined) {
      const logs = kubectlArgv(editor.scope, 'logs', node.name, '-c', name).join(' ')
      throw new HostError(
        `Broker ${node.id} has exited with status ${status}, and stays held. Run "${logs}" for the cause.`,
      )
    }
    const activity = await disks
      .layoutOf(node.id)
      .then(({ logDirs }) => activityOn(disks, logDirs))
      .catch(nullIfUnreadable)
    const text = `Broker ${node.id} recovers its logs in container ${name}, which has no probes.`
    return { text, isActive: true, progress: { segments: activity?.openSegments ?? 0 } }
  })
}

/** Whether a probe may have killed the broker, its logs still need recovery, and a loader can run in this pod. */
async function needsLoader(editor: PodEditor): Promise<boolean> {
  const { node, pod } = editor
  const helper = shellContainerOf(node)
  if (helper === undefined || pod.metadata.annotations?.[PROBE_ANNOTATION] === undefined) return false
  // Run at most one loader for each hold, so that one that cannot work in this pod does not block every start.
  if (lastOwnRunOf(node)?.purpose === 'loader') return false
  // A loader cannot mount a subPath, and lacks the entry point of Bitnami's image. In either case the broker could run
  // with other settings, such as a shorter retention.
  if (node.container.volumeMounts?.some(isPartial) || node.layout === BITNAMI) return false
  if (!hasBrokerRole(node.values)) return false
  const dataDirs = node.values.has('log.dirs') ? listOf(node.values.get('log.dirs')) : logDirsOf(node).slice(-1)
  return (await editor.call(helper, ['list_unclean_dirs', ...dataDirs])) !== ''
}

async function startKafka(editor: PodEditor, purpose: 'controller' | 'loader', settings: string): Promise<string> {
  const name = await editor.ensure(purpose)
  await editor.awaitRunning(name)
  if (!isHoldInEffect(editor.node)) throw undoneError(editor.node)
  await editor.call(name, ['request_start'], `${settings}#end\n`)
  return name
}

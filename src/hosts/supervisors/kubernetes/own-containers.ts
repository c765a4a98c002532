import { posix } from 'node:path'
import { asControllerOnly } from '../../controller-only.js'
import { nodeIdIn } from '../../find-node.js'
import { brokerListenersIn } from '../../listeners.js'
import { TWIN_SETTINGS } from '../../node-process.js'
import { originalImageOf, ownScriptCall, type Purpose } from './held-pod.js'
import { commandOf, type Described, isPartial, logDirsOf, mountOf } from './node.js'
import type { Container } from './objects.js'

/** An ephemeral container may not mount a part of a volume, so it gets such a volume whole, below this folder. */
const WHOLE_VOLUMES = '/mnt/kafka-recovery'
const MEMORY_VARIABLE = 'RECOVERY_MEMORY_LIMIT'

/** Returns a warning if a log directory is on a subPath, which a helper cannot mount, or null. */
export function subPathText(node: Described): string | null {
  const dir = logDirsOf(node).find((one) => (pathOnVolume(node, one) ?? one) !== one)
  return dir === undefined ? null : `${dir} of pod ${node.name} is on a subPath, which no ephemeral container may mount`
}

/**
 * Defines one of this program's ephemeral containers. A helper gives a shell on the disks, a controller runs the node
 * with that role only, and a loader runs the broker without probes until it has recovered its logs. Each has the
 * security context of the Kafka container, so it passes every level of Pod Security that the pod passes.
 */
export function ownContainer(node: Described, purpose: Purpose, name: string): Container {
  const { securityContext, workingDir, envFrom, volumeMounts = [] } = node.container
  const command = commandOf(node.container)
  const partial = new Set(volumeMounts.filter(isPartial).map((mount) => mount.name))
  return {
    name,
    image: originalImageOf(node),
    imagePullPolicy: node.container.imagePullPolicy === 'Never' ? 'Never' : 'IfNotPresent',
    // The kubelet expands variables in a command, and takes a doubled dollar sign for a literal one.
    command: ownScriptCall(name, ...CALLS[purpose](node)).map((word) => word.replaceAll('$', () => '$$')),
    securityContext,
    workingDir,
    volumeMounts: [
      ...volumeMounts.filter((mount) => !isPartial(mount)),
      ...[...partial].map((volume) => ({ name: volume, mountPath: `${WHOLE_VOLUMES}/${volume}`, readOnly: true })),
    ],
    ...(purpose !== 'helper' && { env: environmentOf(node.container), envFrom }),
    ...(purpose === 'loader' && { args: command.length > 0 ? command : [node.layout.runScript] }),
  }
}

const CALLS: Record<Purpose, (node: Described) => [name: string, ...args: string[]]> = {
  helper: () => ['run_pod_helper'],
  controller(node) {
    const { startScript, variablePrefix, mountedFile, stores = [] } = node.layout
    // In some images, environment variables override the mounted properties file. That file must then not be applied a
    // second time, after the variables.
    const generated = node.layout.variablesWin && node.file === mountedFile ? '' : node.file
    const roles = asControllerOnly('', { ...node, overridden: [], isControllerOnly: false }, logDirsOf(node)[0] ?? '')
    const files = [mountedFile, generated].map((file) => pathOnVolume(node, file) ?? '/dev/null')
    return [
      'run_pod_controller',
      startScript,
      TWIN_SETTINGS,
      variablePrefix ?? '',
      ...files,
      `${roles}node.id=${nodeIdIn(node.values)}`,
      ...stores,
    ]
  },
  loader({ values }) {
    const port = brokerListenersIn(values)[0]?.listener.port ?? 0
    // The script waits for the broker's port to open, and /proc/net/tcp lists ports in hexadecimal.
    return ['run_pod_loader', port.toString(16).toUpperCase().padStart(4, '0')]
  },
}

/**
 * Where an ephemeral container finds a file of the Kafka container. Null if the path is on no volume, so that the
 * ephemeral container would see only the image's own file.
 */
export function pathOnVolume(node: Described, path: string): string | null {
  const found = mountOf(node, path)
  return found && (isPartial(found.mount) ? posix.join(WHOLE_VOLUMES, found.mount.name, found.inVolume) : path)
}

/**
 * An ephemeral container shares the pod's memory limit, but cannot see it. A JVM would size its heap by the machine's.
 */
function environmentOf({ name: containerName, env = [], resources }: Container): Container['env'] {
  const own = env.map((variable) => {
    const field = variable.valueFrom?.resourceFieldRef
    return field ? { ...variable, valueFrom: { resourceFieldRef: { containerName, ...field } } } : variable
  })
  if (resources?.limits?.memory === undefined) return own
  // The container's own variables come last, so that they win.
  return [
    { name: MEMORY_VARIABLE, valueFrom: { resourceFieldRef: { containerName, resource: 'limits.memory' } } },
    { name: 'JDK_JAVA_OPTIONS', value: `-XX:MaxRAM=$(${MEMORY_VARIABLE})` },
    ...own,
  ]
}

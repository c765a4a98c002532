import { shellContainerOf } from './held-pod.js'
import { claimPathsOf, type Described, logDirsOf } from './node.js'
import { pathOnVolume } from './own-containers.js'
import { scriptCall } from './script.js'
import { allowsExec } from './state.js'
import { isKnown } from './variables.js'

/** What the volumes of a pod show about its node. */
export interface StoredNode {
  /** The node id in the meta.properties of each directory that has one. */
  readonly ids: ReadonlyMap<string, number>
  /** The settings file, if that is on a volume, as it is when an init container has generated it. */
  readonly settings: string | undefined
}

/** The arguments of kubectl that read a pod's volumes. Null if neither its Kafka container nor a helper runs. */
export function storedNodeArgs(pod: Described): string[] | null {
  const helper = shellContainerOf(pod)
  if (helper === undefined && !allowsExec(pod)) return null
  const onVolume = pathOnVolume(pod, pod.file)
  const file = onVolume === null ? '/dev/null' : helper === undefined ? pod.file : onVolume
  const dirs = new Set([...logDirsOf(pod).filter(isKnown), ...claimPathsOf(pod)])
  return ['exec', pod.name, '-c', helper ?? pod.container.name, '--', ...scriptCall('show_stored_node', file, ...dirs)]
}

export function parseStoredNode(output: string): StoredNode {
  const [, metas = '', settings = ''] = /^((?:[^\n]+\n)*)\n(.*)$/s.exec(output) ?? []
  const ids = [...metas.matchAll(/^(\d+) (.+?)\/*$/gm)].map(([, id, dir = '']) => [dir, Number(id)] as const)
  return { ids: new Map(ids), settings: settings.trim() || undefined }
}

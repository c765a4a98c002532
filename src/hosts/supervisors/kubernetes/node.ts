import { posix } from 'node:path'
import type { ImageLayout } from '../../image-layouts.js'
import { logDirsIn, type NodeSettings } from '../../layout.js'
import type { Container, Objects, Owner, Pod, PodDefinition } from './objects.js'

/** A pod that runs a Kafka node, or that its owner is to create for one. */
export interface Member {
  /** The name of its pod, which lasts when the pod is replaced. */
  readonly name: string
  readonly pod: Pod | null
  /** The StatefulSet or pod set that defines a pod of this name. Null if there is none. */
  readonly owner: Owner | null
  /** The pod, or else what its owner would create. Its volumes name the claims. */
  readonly definition: PodDefinition
  /** The container of `definition` that runs Kafka. */
  readonly container: Container
  readonly layout: ImageLayout
  /** The reading of the namespace from which the fields above come. */
  readonly objects: Objects
}

/** A pod's settings. They can include passwords, so they are never stored or printed. */
export interface PodSettings {
  /** Their path in the container. */
  readonly file: string
  /** A value that only the pod knows, such as one from a Secret, has a `${NAME}` in it. */
  readonly values: NodeSettings['values']
  /** False if a Secret, an init container or a script may add keys that the objects do not show. */
  readonly isComplete: boolean
}

/** A member with its settings, which need not show its node id. */
export interface Described extends Member, PodSettings {}

export interface KubernetesNode extends Described {
  readonly id: number
}

/** Empty if the container runs the image's own command. */
export function commandOf({ command = [], args = [] }: Container): string[] {
  return [...command, ...args]
}

/** NaN if the pod's name does not end with a number. */
export function ordinalOf({ name }: Member): number {
  return Number(/-(\d+)$/.exec(name)?.[1])
}

/**
 * The name of the pod's set or Deployment. It comes from the pod's name, since a set can be deleted without its pods.
 */
export function setNameOf({ name, definition }: Pick<Member, 'name' | 'definition'>): string {
  return name.replace(definition.metadata.labels?.['pod-template-hash'] ? /(-[^-]+){2}$/ : /-\d+$/, '')
}

/** The pod's name in the cluster's DNS, without the domain. */
export function dnsNameOf({ name, definition }: Member, namespace: string): string {
  return [name, definition.spec.subdomain, namespace, 'svc'].filter(Boolean).join('.')
}

export function claimNamesOf({ spec }: PodDefinition): string[] {
  return (spec.volumes ?? []).flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? [])
}

/** The volume that holds a path of the container, and the path within it. Null if it is on no volume. */
export function mountOf({ definition, container }: Pick<Member, 'definition' | 'container'>, path: string) {
  const [mount] = (container.volumeMounts ?? [])
    .filter(({ mountPath }) => `${path}/`.startsWith(posix.join(mountPath, '/')))
    .sort((a, b) => b.mountPath.length - a.mountPath.length)
  if (mount === undefined) return null
  const volume = definition.spec.volumes?.find(({ name }) => name === mount.name)
  return { mount, volume, inVolume: posix.join(mount.subPath ?? '', posix.relative(mount.mountPath, path)) }
}

/** The directory of the metadata log comes first. */
export function logDirsOf({ values, container }: Described): string[] {
  return logDirsIn(values, container.workingDir ?? '/')
}

/** The paths at which the container mounts a whole claim. */
export function claimPathsOf(member: Member): string[] {
  return (member.container.volumeMounts ?? []).flatMap((mount) =>
    !isPartial(mount) && mountOf(member, mount.mountPath)?.volume?.persistentVolumeClaim ? mount.mountPath : [],
  )
}

export function isPartial({ subPath, subPathExpr }: NonNullable<Container['volumeMounts']>[number]): boolean {
  return Boolean(subPath || subPathExpr)
}

/** Returns a warning if a log directory may not outlast its pod, or null. */
export function noClaimText(node: Described, dirs: readonly string[] = logDirsOf(node)): string | null {
  for (const dir of dirs) {
    const { volume } = mountOf(node, dir) ?? {}
    if (volume !== undefined && !volume.emptyDir && !volume.ephemeral) continue
    if (dir.includes('${')) return `The objects of pod ${node.name} do not show its log directories.`
    const event = volume === undefined ? 'Each restart of its container' : 'Deleting the pod'
    return `${dir} of pod ${node.name} is on no lasting volume. ${event} deletes its records.`
  }
  return null
}

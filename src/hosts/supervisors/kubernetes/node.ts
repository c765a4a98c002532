import type { ImageLayout } from '../../image-layouts.js'
import type { NodeSettings } from '../../layout.js'
import type { Container, Objects, Owner, Pod, PodDefinition } from './objects.js'

/** The place of a Kafka node in a namespace, whether or not its pod exists. */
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
  /** The reading that the above come from. */
  readonly objects: Objects
}

/** A Kafka node in a pod. Its settings can include passwords, so they are never stored or printed. */
export interface KubernetesNode extends Member {
  readonly id: number
  /** The path of its settings in the container. */
  readonly file: string
  /** They lack whatever comes from Secrets, so no node can be started from them. */
  readonly values: NodeSettings['values']
}

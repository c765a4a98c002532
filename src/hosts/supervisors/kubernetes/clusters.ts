import { linkedGroups } from '../../../lib/groups.js'
import { isLoopback, quorumAddressesIn } from '../../listeners.js'
import { membersNamed } from './members.js'
import { STRIMZI_CLUSTER_LABEL } from './namespace.js'
import { type Described, type Member, setNameOf } from './node.js'
import type { Objects } from './objects.js'
import { isKnown } from './variables.js'

const RELEASE_LABEL = 'app.kubernetes.io/instance'

interface PodCluster {
  /**
   * Strimzi's cluster name, or else the Helm release if it has only this cluster, or else the name of the first set.
   */
  readonly name: string
  readonly members: readonly Member[]
}

const labelOf = ({ definition }: Member, label: string): string | undefined => definition.metadata.labels?.[label]

/** The clusters of a namespace. @param wanted the name of a cluster, a set or a pod. Null means all. */
export function findClusters(pods: readonly Described[], wanted: string | null): PodCluster[] {
  const nodes = pods.filter(isNode)
  const clusters = linkedGroups(nodes, isSameCluster).map((group) => {
    // A copy that kubectl debug has made, or a pod that formats a disk, has the settings of a node and no owner.
    const hasOwner = group.some(({ owner }) => owner !== null)
    const isCopy = (one: Member) =>
      hasOwner &&
      !one.owner &&
      !one.pod?.metadata.ownerReferences &&
      !labelOf(one, 'statefulset.kubernetes.io/pod-name')
    const members = group.filter((one) => !isCopy(one))
    const ownValues = (label: string): string[] =>
      members
        .flatMap((one) => labelOf(one, label) ?? [])
        .filter((value) => nodes.every((one) => group.includes(one) || labelOf(one, label) !== value))
    const [name = ''] = [ownValues(STRIMZI_CLUSTER_LABEL), ownValues(RELEASE_LABEL), members.map(setNameOf)].flatMap(
      (names) => names.sort(),
    )
    return { name, members }
  })
  const exact = clusters.filter(({ name }) => wanted === null || name === wanted)
  const byMember = clusters.filter(({ members }) =>
    members.some((one) => one.name === wanted || setNameOf(one) === wanted),
  )
  return (exact.length > 0 ? exact : byMember).sort((a, b) => a.name.localeCompare(b.name))
}

/** The nodes whose Kubernetes objects do not name their quorum, if the namespace seems to have several clusters. */
export function nodesOfUnknownQuorum(pods: readonly Described[]): Described[] {
  if (findClusters(pods, null).length < 2) return []
  return pods.filter((pod) => isNode(pod) && !pod.isComplete && quorumOf(pod).length === 0)
}

/** Treats the set or pod of this name as a cluster, even if its image is not recognised. Empty if there is none. */
export function clustersNamed(objects: Objects, name: string): PodCluster[] {
  const members = membersNamed(objects, [name])
  return members.slice(0, 1).map((first) => ({ name: setNameOf(first), members }))
}

/** Whether a set with these labels is of the Helm release of one of these pods. */
export function sharesRelease(
  labels: Readonly<Record<string, string>> | undefined,
  members: readonly Member[],
): boolean {
  const release = labels?.[RELEASE_LABEL]
  return release !== undefined && members.some((one) => labelOf(one, RELEASE_LABEL) === release)
}

/** Clients run in the broker's image too, so the settings decide. If those are hidden, a set with claims counts. */
function isNode({ values, isComplete, owner, definition }: Described): boolean {
  if (values.has('process.roles') || values.has('zookeeper.connect')) return true
  return !isComplete && owner !== null && definition.spec.volumes?.some((one) => one.persistentVolumeClaim) === true
}

/**
 * Whether two pods belong to one cluster, judged by their set, their labels and the quorum that they name. The cluster
 * id cannot decide this: it is often in a Secret, or copied from an example.
 */
function isSameCluster(one: Described, other: Described): boolean {
  const share = (label: string) => labelOf(one, label) !== undefined && labelOf(one, label) === labelOf(other, label)
  if (setNameOf(one) === setNameOf(other) || share(STRIMZI_CLUSTER_LABEL)) return true
  const [own, theirs] = [quorumOf(one), quorumOf(other)]
  if (own.length === 0 && !one.isComplete) return share(RELEASE_LABEL)
  return own.some((address) => theirs.includes(address) || address.split(/[.:]/)[0] === other.name)
}

function quorumOf({ values }: Described): string[] {
  return quorumAddressesIn(values).filter((address) => isKnown(address) && !isLoopback(address.replace(/:\d+.*/, '')))
}

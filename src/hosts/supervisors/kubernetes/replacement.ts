import { z } from 'zod'
import { nullIfUnreadable } from '../../files.js'
import { isHeld } from './held-pod.js'
import { kubectlJson, type Scope } from './kubectl.js'
import { claimNamesOf, type KubernetesNode, logDirsOf, type Member, mountOf, ordinalOf } from './node.js'
import { hasCondition } from './state.js'

const machineSchema = z.object({
  spec: z.object({ unschedulable: z.boolean().optional(), taints: z.array(z.unknown()).optional() }),
})

/**
 * Whether a held pod, in which this program keeps Kafka stopped, may be started by deleting it. That needs an owner
 * which creates an equal pod on the same claims at once.
 *
 * A new pod only gets rid of the ephemeral containers' entries and the kubelet's back-off. Neither is worth a risk, so
 * in any doubt the answer is false. It is always false for Strimzi, which creates pods only while its operator runs.
 */
export async function isReplaceable(scope: Scope, node: KubernetesNode): Promise<boolean> {
  const machineName = node.pod?.spec.nodeName
  if (machineName === undefined || !isRecreatedAlike(node) || !keepsStorage(node)) return false
  // A claim may be bound to this machine, which must therefore still accept new pods.
  const machine = await kubectlJson(scope, ['get', 'node', machineName], machineSchema).catch(nullIfUnreadable)
  return machine !== null && machine.spec.unschedulable !== true && (machine.spec.taints ?? []).length === 0
}

function isRecreatedAlike(member: Member): boolean {
  const { owner, pod, container } = member
  if (owner?.kind !== 'StatefulSet' || owner.metadata.deletionTimestamp) return false
  const { observedGeneration, currentRevision, updateRevision } = owner.status ?? {}
  const revision = pod?.metadata.labels?.['controller-revision-hash']
  const isCurrent =
    observedGeneration === owner.metadata.generation && revision === updateRevision && revision === currentRevision
  // With this policy, a new pod may get another version of Kafka under the same tag.
  const mayUpgrade = container.imagePullPolicy === 'Always'
  return isCurrent && !mayUpgrade && !awaitsLowerOrdinal(member)
}

/** Whether its StatefulSet would create the pod only once another one is ready. */
export function awaitsLowerOrdinal(member: Member): boolean {
  const { owner, objects } = member
  if (owner?.kind !== 'StatefulSet' || owner.spec.podManagementPolicy === 'Parallel') return false
  for (let ordinal = owner.spec.ordinals?.start ?? 0; ordinal < ordinalOf(member); ordinal += 1) {
    const pod = objects.pods.find(({ metadata }) => metadata.name === `${owner.metadata.name}-${ordinal}`)
    if (pod === undefined || !hasCondition(pod, 'Ready', 'True') || isHeld(pod) || pod.metadata.deletionTimestamp)
      return true
  }
  return false
}

/** A claim goes with the pod if the pod owns it, or if someone has deleted it and only the pod still protects it. */
function keepsStorage(node: KubernetesNode): boolean {
  const isLasting = (name: string): boolean => {
    const claim = node.objects.claims.find(({ metadata }) => metadata.name === name)?.metadata
    return claim !== undefined && !claim.deletionTimestamp && !claim.ownerReferences?.some(({ kind }) => kind === 'Pod')
  }
  const { volumes = [] } = node.definition.spec
  const claims = claimNamesOf(node.definition)
  // A new pod may get another machine, and with it another host path.
  const areLogsOnClaims = logDirsOf(node).every((dir) => mountOf(node, dir)?.volume?.persistentVolumeClaim)
  return areLogsOnClaims && !volumes.some((volume) => volume.ephemeral) && claims.every(isLasting)
}

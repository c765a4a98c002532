import { HostError } from '../../files.js'
import { isChange } from '../commands.js'
import type { UnnamedNode } from '../deployment.js'
import { planWithoutId } from './changes.js'
import { isHeld, shellContainerOf } from './held-pod.js'
import { withOwnChanges } from './held-state.js'
import type { Scope } from './kubectl.js'
import { membersNamed } from './members.js'
import { readObjects } from './namespace.js'
import type { Described } from './node.js'
import type { PodSettingsReader } from './settings-reader.js'
import { allowsExec, lastTerminationOf, supervisedState } from './state.js'
import { logCommandOf } from './supervisor.js'

/**
 * Describes a pod whose node id is unknown, and how to identify it. The id is on the pod's volumes, but a container in
 * a crash loop allows no shell. Such a pod is offered a hold, which keeps Kafka from starting and adds a helper
 * container that reads the volumes. That hold goes by the pod's name, since there is no id yet.
 */
export function unnamedNodeOf(scope: Scope, pod: Described, settings: PodSettingsReader): UnnamedNode {
  async function readAgain(): Promise<Described> {
    const members = membersNamed(await readObjects(scope), [pod.name]).filter(({ name }) => name === pod.name)
    const { nodes, unnamed } = await settings.read(members)
    const [now] = [...nodes, ...unnamed]
    if (now === undefined) throw new HostError(`Pod ${pod.name} no longer exists.`)
    return now
  }
  const isReadable = allowsExec(pod) || shellContainerOf(pod) !== undefined
  // A pod that is only starting will soon be readable as it is.
  const isStuck = isHeld(pod.pod) || lastTerminationOf(pod) !== undefined
  const hold = isReadable || !isStuck ? null : planWithoutId('hold', scope, pod, readAgain)
  const release = isHeld(pod.pod) ? planWithoutId('release', scope, pod, readAgain) : null
  return {
    state: withOwnChanges(supervisedState(pod, [], Date.now()), scope, pod, Date.now()),
    logCommand: logCommandOf(scope, pod),
    ...(isChange(release) && { release }),
    howToIdentify:
      typeof hold === 'string'
        ? `${hold}.`
        : (hold ?? 'If it is starting, run this again later. Otherwise follow docs/kubernetes.md for that pod.'),
  }
}

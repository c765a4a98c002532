import { posix } from 'node:path'
import type { SupervisorRisk } from '../../../kafka/cluster/supervision.js'
import type { HostSettings } from '../../../kafka/config/host-settings.js'
import { hostPath } from '../../../lib/files/host-path.js'
import { nullIfUnreadable } from '../../files.js'
import { keyOf } from '../../key.js'
import type { FoundNode } from '../../layout.js'
import { filledSettings } from '../../prefix.js'
import type { Argv, NodeAddress, Supervisor } from '../../supervisor.js'
import { planChange } from './changes.js'
import type { ClusterReader } from './cluster-reader.js'
import {
  execIn,
  isHeld,
  isHoldInEffect,
  lastOwnRunOf,
  liveContainersOf,
  shellContainerOf,
  undoneError,
} from './held-pod.js'
import { withOwnChanges } from './held-state.js'
import { ANSWER_MS, kubectlArgv, type Scope } from './kubectl.js'
import type { KubernetesNode, Member } from './node.js'
import { subPathText } from './own-containers.js'
import { scriptCall } from './script.js'
import { allowsExec, supervisedState } from './state.js'
import { withPauseUndone } from './strimzi-pause.js'

/**
 * The supervisor of one cluster in Kubernetes. It reaches a node's disks with `kubectl exec`.
 * @param given the operator's options, which replace what Kubernetes shows
 */
export function kubernetesSupervisor(
  cluster: ClusterReader,
  given: Partial<HostSettings>,
  risk: SupervisorRisk | undefined,
): Supervisor {
  const { scope } = cluster
  const has = (broker: number): boolean => cluster.ids.includes(broker)

  function accessTo(address: NodeAddress): HostSettings {
    const own = filledSettings({ hostPrefix: [], ...given }, address)
    if (given.hostPrefix !== undefined && !has(address.broker)) return own
    const node = cluster.last(address.broker)
    return {
      ...(own.serverLog === undefined && { serverLogCommand: logCommandOf(scope, node) }),
      ...own,
      ...(given.hostPrefix === undefined && {
        hostPrefix: execIn(scope, node),
      }),
    }
  }

  return {
    key: keyOf(['kubernetes', scope, cluster.name, given]),
    shellStartMs: ANSWER_MS,
    ...(risk && { risk }),
    findNodes: async () => cluster.ids.map((broker) => ({ broker, host: cluster.last(broker).name })),
    accessTo,
    holdGivesShell: true,
    noShellText({ broker }) {
      if (given.hostPrefix !== undefined) return null
      const node = cluster.last(broker)
      if (shellContainerOf(node) !== undefined) return subPathText(node)?.concat('.') ?? null
      const advice = isHeld(node.pod) ? '' : ' The command recover offers to hold it, which adds one.'
      return allowsExec(node) ? null : `Pod ${node.name} has no running container in which to read its disks.${advice}`
    },
    async settingsOf({ broker }) {
      // With --host-prefix the shell is not in the container, so the container's paths do not apply.
      if (given.hostPrefix !== undefined) return null
      const node = await cluster.recent(broker)
      return {
        file: hostPath(broker, posix.resolve(node.container.workingDir ?? '/', node.file)),
        values: node.values,
        overridden: [],
        isControllerOnly: false,
        found: {
          id: broker,
          ids: [broker],
          source: 'container',
          cwd: node.container.workingDir ?? '/',
          user: userOf(node),
          unit: null,
          log: null,
          otherLogs: [],
        },
      }
    },
    async stateOf({ broker }) {
      if (!has(broker)) return null
      const node = await cluster.readAgain(broker)
      const state = withOwnChanges(supervisedState(node, cluster.events, Date.now()), scope, node, Date.now())
      const marks = await withPauseUndone(state.marks, scope, node, broker === cluster.ids[0]).catch(nullIfUnreadable)
      return { ...state, marks: marks ?? state.marks }
    },
    plan: (kind, { broker }) =>
      has(broker) ? planChange(kind, scope, cluster.last(broker), () => cluster.readAgain(broker)) : null,
    async verifyHold({ broker }) {
      if (given.hostPrefix !== undefined) return
      const node = await cluster.readAgain(broker)
      if (!isHoldInEffect(node) || liveContainersOf(node, ['loader']).length > 0) throw undoneError(node)
    },
    close: () => cluster.relays.stop(),
  }
}

/** Prints the end of the log of the container that has last run Kafka in the pod. */
export function logCommandOf(scope: Scope, member: Member): Argv {
  const { name } = lastOwnRunOf(member) ?? member.container
  return scriptCall('show_pod_logs', ...kubectlArgv(scope, 'logs', member.name, '-c', name, '--tail', '5000'))
}

/**
 * Null if the image chooses the user. The files of a volume belong to `fsGroup`, so that group decides about access.
 */
function userOf({ definition, container }: KubernetesNode): FoundNode['user'] {
  const { runAsUser: uid, runAsGroup, fsGroup } = { ...definition.spec.securityContext, ...container.securityContext }
  const gid = fsGroup ?? runAsGroup
  return uid && gid !== undefined ? { uid, gid } : null
}

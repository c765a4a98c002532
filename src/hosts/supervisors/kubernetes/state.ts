import { KILLED_STATUS } from '../../../kafka/cluster/node-exit.js'
import type { NodeExit, SupervisedState } from '../../../kafka/cluster/supervision.js'
import type { ObjectEvent } from './namespace.js'
import { claimNamesOf, type Member } from './node.js'
import type { ContainerStatus, Pod } from './objects.js'

/** The reasons for which a container waits although nothing is wrong. */
export const STARTING_REASONS = ['ContainerCreating', 'PodInitializing']
/** A container waits for these reasons in every start or restart. */
const USUAL_WAITS = [...STARTING_REASONS, 'CrashLoopBackOff']

export function containerStatusOf({ pod, container }: Member) {
  return pod?.status.containerStatuses?.find(({ name }) => name === container.name)
}

/** The last exit of the Kafka container. The kubelet moves it to `lastState` when it prepares a restart. */
export function lastTerminationOf(member: Member): NonNullable<ContainerStatus['state']>['terminated'] {
  const { state, lastState } = containerStatusOf(member) ?? {}
  return state?.terminated ?? lastState?.terminated
}

export function hasCondition(pod: Pod | null, type: string, status: 'True' | 'False'): boolean {
  return pod?.status.conditions?.some((one) => one.type === type && one.status === status) === true
}

export function runIdOf(member: Member): string | null {
  const startedAt = (containerStatusOf(member)?.state?.running ?? lastTerminationOf(member))?.startedAt
  return startedAt ? `${startedAt} ${member.pod?.metadata.uid}` : null
}

export function allowsExec(member: Member): boolean {
  return containerStatusOf(member)?.state?.running !== undefined && !isMachineSilent(member)
}

/**
 * Whether the pod's kubelet has stopped reporting. Kubernetes then marks the pod as not ready, and leaves the rest of
 * its status as it was. A readiness gate can cause the same two conditions, so they prove nothing for a pod with one.
 */
function isMachineSilent({ pod }: Member): boolean {
  return (
    hasCondition(pod, 'Ready', 'False') && hasCondition(pod, 'ContainersReady', 'True') && !pod?.spec.readinessGates
  )
}

export function supervisedState(member: Member, events: readonly ObjectEvent[], nowMs: number): SupervisedState {
  const status = containerStatusOf(member)
  const startedAt = status?.state?.running?.startedAt
  const obstacle = obstacleOf(member, events)?.replace(/\s+/g, ' ')
  return {
    name: `pod ${member.name}`,
    phase: phaseOf(member),
    runId: runIdOf(member),
    uptimeMs: startedAt ? Math.max(0, nowMs - Date.parse(startedAt)) : null,
    restarts: status?.restartCount ?? 0,
    lastExit: lastExitOf(member, events),
    // `withOwnChanges` adds the marks, which are this program's temporary changes to the pod, such as a hold.
    marks: [],
    ...(obstacle !== undefined && { obstacle: obstacle.replace(/[. ]*$/, '.') }),
  }
}

/** A pod that is missing or cannot start is not stopped: Kubernetes starts it as soon as it can. */
function phaseOf(member: Member): SupervisedState['phase'] {
  const { pod, owner } = member
  if (containerStatusOf(member)?.state?.running) return pod?.metadata.deletionTimestamp ? 'stopping' : 'running'
  // The kubelet can never run such an image, which is how a pod is held by hand.
  if (containerStatusOf(member)?.state?.waiting?.reason === 'InvalidImageName') return 'stopped'
  const isOver = pod === null || ['Succeeded', 'Failed'].includes(pod.status.phase ?? '')
  return isOver && owner === null && !pod?.metadata.ownerReferences ? 'stopped' : 'restarting'
}

function lastExitOf(member: Member, events: readonly ObjectEvent[]): NodeExit | null {
  const exit = lastTerminationOf(member)
  if (exit === undefined) return null
  // The kubelet invents a status for a container that it finds gone, as after a power loss.
  const status = exit.reason?.endsWith('Unknown') ? null : exit.exitCode
  const dateOf = (time?: string | null): Date | null => (time ? new Date(time) : null)
  const ended = { at: dateOf(exit.finishedAt), startedAt: dateOf(exit.startedAt), status }
  if (exit.reason === 'OOMKilled') return { ...ended, event: 'outOfMemory' }
  // Only the message of the kubelet's event names the probe.
  const kill = containerEvents(member, events, exit.startedAt).findLast(
    ({ reason, lastTimestamp }) => reason === 'Killing' && (lastTimestamp ?? '') <= (exit.finishedAt ?? ''),
  )
  const probe = /failed (liveness|startup) probe/.exec(kill?.message ?? '')?.[1]
  if (probe !== undefined) return { ...ended, event: probe === 'startup' ? 'startTimeout' : 'failedProbe' }
  // The kubelet follows each of its stops with SIGKILL at the end of the grace period.
  return { ...ended, event: kill !== undefined && status === KILLED_STATUS ? 'stopTimeout' : null }
}

function containerEvents({ pod, container }: Member, events: readonly ObjectEvent[], since?: string | null) {
  return events.filter(
    ({ involvedObject: { uid, fieldPath }, lastTimestamp }) =>
      uid === pod?.metadata.uid &&
      fieldPath === `spec.containers{${container.name}}` &&
      (lastTimestamp ?? '') > (since ?? ''),
  )
}

function obstacleOf(member: Member, events: readonly ObjectEvent[]): string | undefined {
  const { name, pod, owner } = member
  if (pod === null) {
    const refusal = lastWarning(
      events.filter(({ message }) => message.includes(`${name} `)),
      owner?.metadata.uid,
    )
    const isOrdered = owner?.spec.podManagementPolicy === 'OrderedReady'
    const order = isOrdered ? '. Its StatefulSet creates it only when all pods before it are ready' : ''
    return `Pod ${name} does not exist${refusal === undefined ? order : `: ${refusal}`}`
  }
  if (isMachineSilent(member))
    return `The machine ${pod.spec.nodeName} of pod ${name} has stopped reporting, so Kafka may still run there`
  const { state, ready } = containerStatusOf(member) ?? {}
  if (state?.running === undefined) {
    const reason = unboundClaimText(member, events) ?? waitText(member, events)
    return reason && `Pod ${name} cannot start: ${reason}`
  }
  // The rest of the message is the probe's output, which may hold a password.
  const failure = containerEvents(member, events, state.running.startedAt).findLast(
    ({ reason }) => reason === 'Unhealthy',
  )
  const probe = ready ? undefined : /^\w+ probe/.exec(failure?.message ?? '')?.[0]
  return probe && `Pod ${name} runs, but does not pass its ${probe.toLowerCase()}`
}

function unboundClaimText({ definition, objects }: Member, events: readonly ObjectEvent[]): string | undefined {
  for (const name of claimNamesOf(definition)) {
    const claim = objects.claims.find(({ metadata }) => metadata.name === name)
    if (claim === undefined) return `its claim ${name} does not exist`
    const last = events.findLast(({ involvedObject }) => involvedObject.uid === claim.metadata.uid)
    // Such a claim waits for the scheduler, whose reason is the cause.
    if (claim.status.phase === 'Bound' || last?.reason === 'WaitForFirstConsumer') continue
    return `its claim ${name} ${claim.status.phase === 'Lost' ? 'has lost its volume' : 'is not bound'}${last ? ` (${last.message})` : ''}`
  }
  return undefined
}

function waitText(member: Member, events: readonly ObjectEvent[]): string | undefined {
  const { reason, message, conditions = [], initContainerStatuses = [] } = member.pod?.status ?? {}
  if (reason) return `${message ?? 'it has failed'} (${reason})`
  const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False')
  if (unscheduled) return `it is not scheduled (${unscheduled.message ?? unscheduled.reason})`
  for (const { name, ready, state, lastState } of initContainerStatuses) {
    const status = (state?.terminated ?? lastState?.terminated)?.exitCode
    if (status && !ready) return `its init container ${name} exits with status ${status}`
  }
  const waits = [...initContainerStatuses, containerStatusOf(member)].map((one) => one?.state?.waiting)
  const wait = waits.find((one) => one?.reason && !USUAL_WAITS.includes(one.reason))
  if (wait) return `${wait.message ?? 'its container waits'} (${wait.reason})`
  const ofSetup = events.filter((one) => /^Failed(Mount|AttachVolume|CreatePodSandBox)$/.test(one.reason ?? ''))
  return runIdOf(member) === null ? lastWarning(ofSetup, member.pod?.metadata.uid) : undefined
}

/** The message of an object's last event, if that is a warning. */
function lastWarning(events: readonly ObjectEvent[], uid: string | undefined): string | undefined {
  const last = events.findLast(({ involvedObject }) => uid !== undefined && involvedObject.uid === uid)
  return last?.type === 'Warning' ? last.message : undefined
}

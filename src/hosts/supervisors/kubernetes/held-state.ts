import type { NodeMark, SupervisedState } from '../../../kafka/cluster/supervision.js'
import {
  isHeld,
  isHoldInEffect,
  lastOwnRunOf,
  liveContainersOf,
  originalImageOf,
  ownContainersOf,
  stopFileOf,
} from './held-pod.js'
import { kubectlArgv, type Scope } from './kubectl.js'
import type { Member } from './node.js'
import { containerStatusOf, lastTerminationOf } from './state.js'

/** What the kubelet reports of the image name of a hold. */
const IMAGE_REASONS = ['InvalidImageName', 'ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull']

/**
 * Corrects the state that Kubernetes reports for what this program has done to the pod.
 *
 * The program holds a pod, which keeps Kafka stopped, by giving it an image name that cannot run. Kubernetes reports
 * that as an image error, but here it counts as stopped. If one of the program's ephemeral containers has run Kafka in
 * the held pod, the state is that container's.
 */
export function withOwnChanges(
  reported: SupervisedState,
  scope: Scope,
  member: Member,
  nowMs: number,
): SupervisedState {
  const { obstacle: _, ...unhindered } = reported
  const isOwnObstacle =
    isHeld(member.pod) && IMAGE_REASONS.includes(containerStatusOf(member)?.state?.waiting?.reason ?? '')
  const marked = { ...(isOwnObstacle ? unhindered : reported), marks: marksOf(scope, member) }
  if (!isHeld(member.pod)) return hasNotExitedSinceHold(member) ? { ...marked, restarts: 0 } : marked
  if (!isHoldInEffect(member)) return { ...marked, phase: 'stopping' }
  const run = lastOwnRunOf(member)
  if (run === undefined) return { ...marked, phase: 'stopped', uptimeMs: null }
  const { running, terminated } = run.state ?? {}
  const ofRun = { ...marked, runId: `${member.pod?.metadata.uid} ${run.name}`, restarts: 0 }
  if (terminated === undefined) {
    const uptimeMs = running?.startedAt ? Math.max(0, nowMs - Date.parse(running.startedAt)) : 0
    return { ...ofRun, phase: 'running', uptimeMs }
  }
  const at = terminated.finishedAt ? new Date(terminated.finishedAt) : null
  const event = terminated.reason === 'OOMKilled' ? 'outOfMemory' : null
  return { ...ofRun, phase: 'stopped', uptimeMs: null, lastExit: { at, status: terminated.exitCode, event } }
}

/** The kubelet's restart count survives a hold, so a start after the release would look like part of the crash loop. */
function hasNotExitedSinceHold(member: Member): boolean {
  const releasedAt = ownContainersOf(member).findLast(({ purpose }) => purpose === 'helper')?.state?.terminated
    ?.finishedAt
  return releasedAt != null && (lastTerminationOf(member)?.finishedAt ?? '') <= releasedAt
}

function marksOf(scope: Scope, member: Member): NodeMark[] {
  const command = (...args: string[]): string => `"${kubectlArgv(scope, ...args).join(' ')}"`
  const stop = ({ name }: { name: string }) => command('exec', member.name, '-c', name, '--', 'touch', stopFileOf(name))
  const mark = (kind: NodeMark['kind'], commands: readonly string[]): NodeMark[] =>
    commands.length === 0 ? [] : [{ kind, undo: `Run ${commands.join(' and ')}.` }]
  const stops = liveContainersOf(member, ['helper', 'loader']).map(stop)
  const restore = command('set', 'image', `pod/${member.name}`, `${member.container.name}=${originalImageOf(member)}`)
  return [
    ...mark('controllerOnly', liveContainersOf(member, ['controller']).map(stop)),
    ...(isHeld(member.pod) ? mark('held', [...stops, restore]) : mark('leftover', stops)),
  ]
}

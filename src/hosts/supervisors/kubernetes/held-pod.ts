import { HostError } from '../../files.js'
import { scriptSource } from '../../script-source.js'
import type { Argv } from '../../supervisor.js'
import { kubectlArgv, type Scope } from './kubectl.js'
import type { Member } from './node.js'
import type { ContainerStatus, Pod } from './objects.js'
import { containerStatusOf, lastTerminationOf } from './state.js'

/**
 * The suffix of an image name that holds a pod, which means that Kafka is stopped in it and cannot restart.
 *
 * The kubelet stops a container whose image has changed, and can neither pull nor run an invalid name such as
 * `apache/kafka:4.0.0@held-by-kafka-recovery`. So a single write stops the node, marks it as held, and preserves the
 * original name. The pod's owner compares revision hashes and not images, so it leaves the pod alone.
 */
const HOLD_MARK = 'held-by-kafka-recovery'
const HELD_IMAGE = new RegExp(`[@:-]${HOLD_MARK}(@.+)?$`)
/** Records at the time of a hold that a probe may have killed the node, since the hold's own stop hides that exit. */
export const PROBE_ANNOTATION = 'kafka-recovery/killed-by-probe'

/**
 * The ephemeral containers of a held pod. They have its volumes and its address, and no probes.
 * - The `helper` gives the shells on the disks.
 * - A `controller` runs the node with that role only.
 * - A `loader` runs the broker until it has recovered its logs.
 */
const PURPOSES = ['helper', 'controller', 'loader'] as const
export type Purpose = (typeof PURPOSES)[number]

export interface OwnContainer {
  readonly name: string
  readonly purpose: Purpose
  /** Undefined until the kubelet has seen the container. */
  readonly state: ContainerStatus['state']
}

export function isHeld(pod: Pod | null): boolean {
  return pod?.spec.containers.some(({ image }) => HELD_IMAGE.test(image ?? '')) === true
}

export function originalImageOf({ container }: Member): string {
  return (container.image ?? '').replace(HELD_IMAGE, (_, digest: string = '') => inverted(digest))
}

/**
 * The image names that hold the pod, the best first. A policy that parses image names refuses the invalid one, but
 * admits a tag that does not exist. That is second best, because the kubelet keeps asking the registry for it. A digest
 * overrules any tag, so it is changed too.
 */
export function heldImagesOf(member: Member): readonly [invalid: string, missing: string] {
  const image = originalImageOf(member)
  const [name = '', digest = ''] = image.split(/(?=@)/)
  return [`${image}@${HOLD_MARK}`, `${name}${/:[^/]*$/.test(name) ? '-' : ':'}${HOLD_MARK}${inverted(digest)}`]
}

/** Inverts each bit of a digest. No image has the result, and inverting that gives the original back. */
function inverted(digest: string): string {
  return digest.replace(/(?<=:.*)[\da-f]/g, (digit) => (0xf - Number.parseInt(digit, 16)).toString(16))
}

/**
 * Whether the last exit looks like a kill after a failed probe. The events would prove it, but the kubelet drops most
 * events of a long crash loop. Some images exit with 0 after SIGTERM.
 */
export function mayBeKilledByProbe(member: Member): boolean {
  const { ready } = containerStatusOf(member) ?? {}
  const exit = lastTerminationOf(member)
  const hasProbe = 'livenessProbe' in member.container || 'startupProbe' in member.container
  return (
    hasProbe &&
    !ready &&
    ['Error', 'Completed'].includes(exit?.reason ?? '') &&
    [0, 137, 143].includes(exit?.exitCode ?? 1)
  )
}

/** An ephemeral container runs only once, and its name stays taken. */
export function nextNameOf(pod: Pod, purpose: Purpose): string {
  return `recovery-${purpose}-${(pod.spec.ephemeralContainers ?? []).length + 1}`
}

/** Oldest first. */
export function ownContainersOf({ pod }: Member): OwnContainer[] {
  return (pod?.spec.ephemeralContainers ?? []).flatMap(({ name }) => {
    const purpose = PURPOSES.find((one) => name.replace(/\d+$/, '') === `recovery-${one}-`)
    const status = pod?.status.ephemeralContainerStatuses?.find((one) => one.name === name)
    return purpose === undefined ? [] : { name, purpose, state: status?.state }
  })
}

/** The containers that run or are about to, for one of these purposes. */
export function liveContainersOf(member: Member, purposes: readonly Purpose[] = PURPOSES): OwnContainer[] {
  return ownContainersOf(member).filter(({ purpose, state }) => purposes.includes(purpose) && !state?.terminated)
}

/**
 * Whether the Kafka container has stopped, and cannot start. Its status alone does not prove that. Example: a machine
 * loses its connection to the API server during a back-off, and its kubelet goes on restarting the broker. The helper
 * is added after the hold, so a kubelet that reports the helper has seen the hold.
 */
export function isHoldInEffect(member: Member): boolean {
  const { pod } = member
  const isSeen = liveContainersOf(member, ['helper']).some(({ state }) => state !== undefined || !pod?.spec.nodeName)
  return isHeld(pod) && isSeen && !pod?.metadata.deletionTimestamp && !containerStatusOf(member)?.state?.running
}

/**
 * The ephemeral container for a shell while Kafka's own does not run. One that runs Kafka is preferred to the helper,
 * because a shell sees only the processes and locks of its own container.
 */
export function shellContainerOf(member: Member): string | undefined {
  if (containerStatusOf(member)?.state?.running) return undefined
  const running = liveContainersOf(member, isHeld(member.pod) ? PURPOSES : ['helper']).filter(
    ({ state }) => state?.running,
  )
  return (running.find(({ purpose }) => purpose !== 'helper') ?? running[0])?.name
}

/** The prefix that runs a command, with its input, in a running container of the pod. */
export function execIn(scope: Scope, member: Member): Argv {
  return kubectlArgv(scope, 'exec', '-i', member.name, '-c', shellContainerOf(member) ?? member.container.name, '--')
}

/** The last controller or loader of the present hold, whether or not it still runs. */
export function lastOwnRunOf(member: Member): OwnContainer | undefined {
  const last = ownContainersOf(member).at(-1)
  return isHeld(member.pod) && last?.purpose !== 'helper' ? last : undefined
}

/** Calls a function of held-pod.sh in one of this program's containers. */
export function ownScriptCall(container: string, name: string, ...args: readonly string[]): string[] {
  return ['sh', '-c', scriptSource('hosts/scripts/held-pod.sh'), 'kafka-recovery', container, name, ...args]
}

/** The file whose creation stops one of this program's containers. */
export function stopFileOf(container: string): string {
  return `/dev/shm/kafka-${container}.stop`
}

export function undoneError({ name }: Member): HostError {
  return new HostError(
    `Pod ${name} is not held, so Kafka may start there at any moment. If something has undone its hold, pause that. Then run recover.`,
  )
}

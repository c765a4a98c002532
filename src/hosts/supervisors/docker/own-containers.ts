import { randomBytes } from 'node:crypto'
import { scriptSource } from '../../script-source.js'
import type { Argv } from '../../supervisor.js'
import { docker } from './client.js'
import type { Container } from './container.js'

/** Marks each container that this program creates. Its value is the container's `Purpose`. */
export const OWN_LABEL = 'kafka-recovery'
/** The id of the node's container. */
export const NODE_LABEL = 'kafka-recovery.container'
/** The restart policy that the node had before its hold. */
export const POLICY_LABEL = 'kafka-recovery.restart'
export const PROJECT_LABEL = 'com.docker.compose.project'

/**
 * - A `helper` runs one shell on the node's volumes.
 * - A `hold` never runs. It records a hold, since the labels of the node's own container cannot be changed.
 * - A `controller` is the node's twin, which runs in its place with the controller role only.
 */
type Purpose = 'helper' | 'hold' | 'controller'

/** A helper that has not started after this time belongs to no live run. */
const ABANDONED_MS = 10 * 60_000
/** Keeps the names of this run's helpers apart from a colleague's. */
const RUN_ID = randomBytes(4).toString('hex')

export function ownName({ name }: Pick<Container, 'name'>, purpose: Purpose): string {
  return `${name}-recovery-${purpose}`
}

/**
 * The options of every container that this program creates. They must never include `--rm`, which also deletes the
 * inherited anonymous volumes if the node's container has been removed meanwhile.
 */
export function ownOptions({ id }: Container, purpose: Purpose): string[] {
  // An image that Compose has built carries its project's label, and Compose must not take this container for a
  // service.
  const labels = [`${OWN_LABEL}=${purpose}`, `${NODE_LABEL}=${id}`, `${PROJECT_LABEL}=`]
  return [...labels.map((label) => `--label=${label}`), `--volumes-from=${id}`, '--no-healthcheck']
}

/** Calls a function of docker.sh in a shell of its own. */
export function scriptCall(name: string, ...args: readonly string[]): Argv {
  return ['sh', '-c', scriptSource('hosts/scripts/docker.sh'), 'kafka-recovery', name, ...args]
}

/** Prints the end of a node's log, and then that of its twin. */
export function logCommandOf(container: Container): Argv {
  return scriptCall('show_container_logs', container.name, ownName(container, 'controller'))
}

/** The prefix of a shell on a container's volumes. */
export function helperPrefix(container: Container): Argv {
  const { appArmorProfile, image } = container
  return scriptCall(
    'run_helper',
    `${ownName(container, 'helper')}-${RUN_ID}`,
    ...ownOptions(container, 'helper'),
    '--network=none',
    // Any other driver would write every record that is read to the helper's log.
    '--log-driver=none',
    // Only root can correct the owner of a file.
    '--user=0:0',
    // The node's own process namespace ends with each process, and would hide its twin and a colleague's helper.
    '--pid=host',
    // The open files of another user's process are shown only with this capability, and within one AppArmor profile.
    '--cap-add=SYS_PTRACE',
    ...(['', 'docker-default'].includes(appArmorProfile) ? [] : [`--security-opt=apparmor=${appArmorProfile}`]),
    '--entrypoint=env',
    image,
  )
}

/**
 * Removes the helpers that a crash of a machine has left, and the holds of containers that no longer exist. Without
 * `--force` and `--volumes`, Docker removes neither a running container nor any volume.
 */
export async function removeLeftovers(all: readonly Container[], daemonNow: number): Promise<void> {
  const leftovers = all.filter(({ labels, phase, startedAt, createdAt }) => {
    if (labels[OWN_LABEL] === 'hold') return !all.some(({ id }) => id === labels[NODE_LABEL])
    const isAboutToStart = startedAt === null && daemonNow - Number(createdAt) < ABANDONED_MS
    return labels[OWN_LABEL] === 'helper' && phase === 'stopped' && !isAboutToStart
  })
  // Another run may be removing them too, and a leftover does no harm.
  if (leftovers.length > 0) await docker(['rm', ...leftovers.map(({ id }) => id)]).catch(() => {})
}

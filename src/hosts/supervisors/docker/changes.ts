import { InputFileError } from '../../../lib/input-file-error.js'
import { nullIfUnreadable } from '../../files.js'
import { mayRunAsControllerOnly } from '../../layout.js'
import { type Argv, type ChangeContext, type ChangeKind, type NodeChange, SIGNAL_AGAIN_MS } from '../../supervisor.js'
import { docker } from './client.js'
import { type Container, storageOf } from './container.js'
import { type DockerNode, logDirsOf } from './node.js'
import { ownName, ownOptions, POLICY_LABEL } from './own-containers.js'
import { heldPolicyOf, type NodeContainers } from './state.js'
import { createTwin, pathThatTwinLacks, startTwin } from './twin.js'

type CurrentNode = DockerNode & NodeContainers

interface TwinFacts {
  readonly isControllerOnly: boolean
  readonly nodeCount: number
}

/**
 * Plans a change to a node's container, or returns the reason why it is not possible.
 *
 * To hold a node is to stop it and keep Docker from restarting it. Its twin is a temporary container that runs the node
 * with the controller role only (twin.ts).
 * @param readAgain reads the node again after the operator has confirmed
 */
export function planChange(
  kind: ChangeKind,
  node: DockerNode,
  facts: TwinFacts,
  readAgain: () => Promise<CurrentNode>,
): NodeChange | string {
  const perform = async (context: ChangeContext): Promise<void> => {
    const now = await readAgain()
    const refusal = refusalOf(kind, now)
    if (refusal !== null) throw new InputFileError(`${refusal}.`)
    await CHANGES[kind](now, context)
  }
  return refusalOf(kind, node) ?? { ...previewOf(kind, node, facts), perform }
}

function refusalOf(kind: ChangeKind, node: DockerNode): string | null {
  const { container } = node
  if (kind === 'start' || kind === 'release') return null
  if (container.hostConfig.AutoRemove)
    return `Container ${container.name} was started with --rm, so a stop would remove it`
  if (logDirsOf(node).some((dir) => storageOf(container, dir) === 'memory'))
    return `Container ${container.name} keeps its logs in memory, so a stop would delete them`
  const lacking = kind === 'startController' ? pathThatTwinLacks(node) : undefined
  if (lacking === undefined) return null
  return `${lacking} of container ${container.name} is on no volume, so no other container can run its controller`
}

function previewOf(
  kind: ChangeKind,
  { container, values }: DockerNode,
  { isControllerOnly, nodeCount }: TwinFacts,
): Omit<NodeChange, 'perform'> {
  const { name } = container
  const [marker, twin] = [ownName(container, 'hold'), ownName(container, 'controller')]
  const held = `This sets the restart policy of ${name} to "no" until its start. The marker container ${marker} records the old policy.`
  const released = `A restart policy that a hold of ${name} has changed is restored.`
  const ifTwin = (note: string): string[] => (mayRunAsControllerOnly(values, nodeCount) ? [note] : [])
  const twinRemoved = ifTwin(`If the temporary container ${twin} exists, it is stopped and removed.`)
  const twinCreated = `The temporary container ${twin} is created with the image, volumes and network names of ${name}, and the controller role only.`
  const previews: Record<ChangeKind, Omit<NodeChange, 'perform'>> = {
    hold: { argv: stopCommand({ name: isControllerOnly ? twin : name }), notes: [held, ...twinRemoved] },
    release: {
      argv: ['docker', 'rm', marker],
      notes: [released, ...ifTwin(`If ${twin} has stopped, it is removed.`)],
    },
    start: { argv: ['docker', 'start', name], notes: [released, ...twinRemoved] },
    startController: { argv: ['docker', 'start', twin], notes: [twinCreated, held] },
    restart: { argv: stopCommand(container), notes: [`Then ${name} is started again.`, released, ...twinRemoved] },
  }
  return previews[kind]
}

const CHANGES: Record<ChangeKind, (node: CurrentNode, context: ChangeContext) => Promise<void>> = {
  async hold(node, context) {
    await hold(node, context)
    await removeTwin(node, context)
  },
  async release(node, context) {
    // A reboot leaves the twin stopped. The operator's own start command, which follows, would never remove it.
    if (node.twin?.phase === 'stopped') await removeTwin(node, context)
    await release(node)
  },
  async start(node, context) {
    await removeTwin(node, context)
    await release(node)
    await context.run(['docker', 'start', node.container.name])
  },
  async startController(node, context) {
    await hold(node, context)
    if (node.twin?.phase !== 'running') {
      await removeTwin(node, context)
      await createTwin(node)
    }
    await startTwin(node, context)
  },
  async restart(node, context) {
    await stop(node.container, context)
    await CHANGES.start(node, context)
  },
}

/**
 * Stops a container and disables its restart policy. A stop alone is not enough: with `restart: always`, the daemon
 * starts it again after a reboot. A marker container records the old policy. It is created first and removed last, so
 * that the policy is known wherever a run is killed.
 */
async function hold(node: NodeContainers, context: ChangeContext): Promise<void> {
  const { container } = node
  if (heldPolicyOf(node) === null) {
    await release(node)
    const marker = [`--name=${ownName(container, 'hold')}`, `--label=${POLICY_LABEL}=${container.restartPolicy}`]
    await docker([
      'create',
      ...marker,
      ...ownOptions(container, 'hold'),
      '--network=none',
      '--entrypoint=true',
      container.image,
    ])
  }
  const disableRestarts = () => docker(['update', '--restart=no', container.id])
  // A shutdown may outlast this run, so the policy comes first. The update can fail if the process exits just then.
  const isDisabled = container.restartPolicy === 'no' || (await disableRestarts().catch(nullIfUnreadable)) !== null
  await stop(container, context)
  if (!isDisabled) await disableRestarts()
}

async function release(node: NodeContainers): Promise<void> {
  const policy = heldPolicyOf(node)
  // Restore the old policy, unless someone has set another during the hold.
  if (policy !== null && node.container.restartPolicy === 'no')
    await docker(['update', `--restart=${policy}`, node.container.id])
  if (node.hold !== null) await docker(['rm', node.hold.id], { mayBeMissing: true })
}

async function removeTwin({ twin }: NodeContainers, context: ChangeContext): Promise<void> {
  if (twin === null) return
  await stop(twin, context)
  await docker(['rm', twin.id], { mayBeMissing: true })
}

/**
 * Docker sends SIGTERM once. An image's start script ignores it, as any first process without a handler does, and then
 * starts Kafka, which would run until it is killed. So the signal is repeated, which does not disturb a shutdown.
 */
async function stop(container: Container, { run }: ChangeContext): Promise<void> {
  if (container.phase === 'stopped') return
  let signalled: Promise<unknown> = Promise.resolve()
  const timer = setInterval(() => {
    signalled = Promise.allSettled([signalled, docker(['kill', '--signal=TERM', container.id])])
  }, SIGNAL_AGAIN_MS)
  await run(stopCommand(container)).finally(() => clearInterval(timer))
  // A late signal must not reach the next process.
  await signalled
}

/** With a timeout of -1, Docker never kills a broker during its shutdown. By default it does so after 10 s. */
function stopCommand({ name }: Pick<Container, 'name'>): Argv {
  return ['docker', 'stop', '-t', '-1', name]
}

import { nullIfUnreadable } from '../../hosts/files.js'
import { Hosts, localDisks } from '../../hosts/hosts.js'
import type { NodeChange } from '../../hosts/supervisor.js'
import { isChange } from '../../hosts/supervisors/commands.js'
import type { Deployment } from '../../hosts/supervisors/deployment.js'
import { verifyBeforeHolds } from '../../hosts/supervisors/preflight.js'
import { record } from '../../incident/incident-stores.js'
import { restartHoldId } from '../../incident/nodes/restart-holds.js'
import { NoBrokerReachableError, onlyIfAllDown } from '../../kafka/cluster/connections.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import { systemClock } from '../../lib/clock.js'
import { commandLines } from '../../lib/text/command-text.js'
import { holdStep, releaseStep } from '../../recovery/drive/named/host-steps.js'
import { takeNamedStep } from '../../recovery/drive/named/named-step.js'
import type { ChangePorts } from '../../recovery/drive/nodes/perform-change.js'
import { readMarkedNodes } from '../../recovery/drive/nodes/release-holds.js'
import type { Operator } from '../../recovery/drive/ports/operator.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { UNTESTED_STRIMZI_TEXT } from '../../views/risks.js'
import { labelled, screenWidth } from '../../views/steps-text.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { resolveTarget } from './connected.js'
import { deploymentOf, forgetDeployment } from './deployment.js'
import type { OperatorOptions } from './operator.js'
import { type OwnPorts, type Session, type SessionRead, withIncident, withSession } from './session.js'
import { say } from './step-printer.js'
import { noteHolds } from './unreached-nodes.js'

// To hold a node is to stop it and keep its supervisor from restarting it. A pod in a crash loop gives no shell until
// it is held. Normally a recovery step makes that hold, but a step needs the node's id and a reading of the cluster.
// This file makes the early holds, for when one of those is missing. Example: the only pod of a cluster is in a crash
// loop, so no broker answers and no disk can be read.

const UNREAD_REASON = 'No broker answers, and the disks of a restarting node can be read only while it is held.'
const UNNAMED_REASON = 'Only its disk shows the id of a restarting node, and that can be read only while it is held.'

type HoldOptions = OperatorOptions & ConnectionOptions & { readonly dryRun?: boolean; readonly timeLimitMs?: number }

interface Hold {
  /** Null if nothing shows the node's id. */
  readonly broker: number | null
  /** The supervisor's name for the node, by which a new search of the cluster finds it again. */
  readonly name: string
  readonly change: NodeChange
}

/** The holds that were made before the first reading of a cluster. */
interface EarlyHolds {
  readonly deployment: Deployment
  readonly holds: readonly Hold[]
  /** The errors of the holds that failed. */
  readonly failures: readonly unknown[]
}

/** Whether `makeEarlyHolds` may have something to ask. This changes nothing. */
export async function mayNeedEarlyHolds(context: CommandContext, options: ConnectionOptions): Promise<boolean> {
  const deployment = await deploymentOf(context, options)
  return deployment?.supervisor.holdGivesShell === true && (await possibleHolds(deployment)).length > 0
}

/** Makes and records the early holds, for a command that connects by itself afterwards. */
export async function holdUnreadNodes(
  context: CommandContext,
  operator: Operator,
  options: HoldOptions,
): Promise<void> {
  const early = await makeEarlyHolds(context, operator, options)
  if (early !== null) await withHeldNodes(context, operator, options, early, async () => {})
}

/**
 * Opens the session that the early holds have made possible, adds them to the incident's timeline, and calls `use` with
 * the first reading. Until then, only the marks on the pods record the holds. If a hold has failed or the cluster still
 * cannot be read, the operator is offered their release.
 */
export async function withHeldNodes<T>(
  context: CommandContext,
  operator: Operator,
  options: HoldOptions,
  { deployment, holds, failures }: EarlyHolds,
  use: (session: Session, first: SessionRead) => Promise<T>,
  own?: OwnPorts,
): Promise<T> {
  // The holds may show ids and generated settings, so the cluster is searched again whatever their result.
  forgetDeployment(context)
  let isHandedOver = false
  const handOver = async (session: Session): Promise<T> => {
    const first = await recordHolds(session, holds)
    isHandedOver = true
    return use(session, first)
  }
  try {
    if (failures.length > 0) throw new CliError(context.interruption.exit ?? EXIT.failed, messageOf(failures[0]))
    operator.progress({ type: 'result', isDone: true, text: 'The holds are in effect until a step starts each node.' })
    return await withSession(context, options, handOver, undefined, own)
  } catch (error) {
    if (isHandedOver) throw error
    const isInterrupted = context.interruption.exit !== null
    const found = (isInterrupted ? null : await deploymentOf(context, options).catch(nullIfUnreadable)) ?? deployment
    const read = () => readMarkedNodes(found, localDisks)
    await withChangePorts(deployment, options, (ports) =>
      takeNamedStep(releaseStep({ ...ports, read }, messageOf(error)), { readOnly: false }, operator),
    )
    await noteHolds(context, found.supervisor, localDisks, error)
    throw error
  }
}

/**
 * Finds the early holds that are needed, shows and tests them, and has the driver make them. Returns null if none was
 * attempted, as in a dry run.
 * @throws CliError, RefusedError, ConfigError
 */
export async function makeEarlyHolds(
  context: CommandContext,
  operator: Operator,
  options: HoldOptions,
): Promise<EarlyHolds | null> {
  const deployment = await deploymentOf(context, options)
  if (!deployment?.supervisor.holdGivesShell) return null
  const { interruption } = context
  const possible = await interruption.whileReading(possibleHolds(deployment))
  if (possible.length === 0) return null
  // As for every command, this refuses credentials that fit no listener, and a cluster that was only guessed.
  const target = await resolveTarget(context, options)
  // A node of unknown id always needs an early hold. For the others a step can do it, if a broker answers or an
  // incident is open.
  const needed = async (holds: readonly Hold[]): Promise<readonly Hold[]> => {
    const unnamed = holds.filter(({ broker }) => broker === null)
    if (unnamed.length === holds.length) return holds
    const connected = await target.connect().catch(onlyIfAllDown)
    if (connected instanceof NoBrokerReachableError) return (await target.guard.openIncident()) ? unnamed : holds
    await connected.cluster.close()
    return unnamed
  }
  try {
    let holds = target.readOnly ? [] : await needed(possible)
    if (holds.length === 0) return null
    showHolds(context, holds, deployment)
    if (options.dryRun === true) return null
    const { risk } = deployment.supervisor
    if (risk !== undefined && options.yes === true && !options.accept?.includes(risk))
      throw new CliError(EXIT.refused, `these holds need --accept ${risk}; nothing was sent`)
    const nodes = holds.map(({ broker, change }) => (broker === null ? change : { broker, host: null, logDir: null }))
    tell(
      context,
      ...(await interruption.whileReading(verifyBeforeHolds(deployment.supervisor, target.hosts.disks(), nodes))),
    )
    const stillNeeded = async (): Promise<NodeChange[]> => {
      if (operator.takesTimeToAnswer) holds = await needed(holds)
      return holds.map(({ change }) => change)
    }
    const failures = await withChangePorts(deployment, options, (ports) =>
      takeNamedStep(holdStep(ports, risk === undefined ? 'hold' : 'hold strimzi', stillNeeded), target, operator),
    )
    return holds.length === 0 ? null : { deployment, holds, failures }
  } finally {
    target.hosts.close()
  }
}

/** The holds of the nodes that give no shell, and are about to be restarted or have an unfinished hold. */
async function possibleHolds({ supervisor, unnamed }: Deployment): Promise<Hold[]> {
  const named = (await supervisor.findNodes()).map(async (node) => {
    const state = await supervisor.stateOf(node, localDisks).catch(nullIfUnreadable)
    const isDue = state?.phase === 'restarting' || (state?.phase === 'stopping' && markOf(state, 'held'))
    const change = isDue && supervisor.noShellText?.(node) ? supervisor.plan('hold', { ...node, logDir: null }) : null
    return state !== null && isChange(change) ? [{ broker: node.broker, name: state.name, change }] : []
  })
  return [
    ...(await Promise.all(named)).flat(),
    ...unnamed.flatMap(({ state, howToIdentify }) =>
      isChange(howToIdentify) ? { broker: null, name: state.name, change: howToIdentify } : [],
    ),
  ]
}

function showHolds(context: CommandContext, holds: readonly Hold[], { supervisor }: Deployment): void {
  tell(context, ...new Set(holds.map(reasonOf)))
  for (const hold of holds) {
    tell(context, [titleOf(hold), ...hold.change.notes].join(' '))
    say(context.output, ...commandLines(hold.change.argv, screenWidth(context.output.columns)))
  }
  if (supervisor.risk !== undefined) tell(context, UNTESTED_STRIMZI_TEXT)
}

function withChangePorts<T>(
  { supervisor }: Deployment,
  { timeLimitMs }: HoldOptions,
  use: (ports: Omit<ChangePorts, 'operator'>) => Promise<T>,
): Promise<T> {
  const hosts = new Hosts(null, false, null, supervisor)
  return use({ disks: hosts.disks(), clock: systemClock, timeLimitMs }).finally(() => hosts.close())
}

/** @throws NoBrokerReachableError if the holds have not made the cluster readable */
async function recordHolds({ read, ports, target }: Session, holds: readonly Hold[]): Promise<SessionRead> {
  const first = await read()
  const { clusterId } = first.assessment.reading.snapshot
  const events = (await target.hosts.supervisor.findNodes()).map(async ({ broker }) => {
    const state = await target.hosts.disks().stateOf(broker).catch(nullIfUnreadable)
    const hold = holds.find(({ name }) => name === state?.name)
    if (hold === undefined) return []
    const [id, title] = [restartHoldId(broker), titleOf({ ...hold, broker })]
    const step = { id, kind: 'stop', title, reason: reasonOf(hold), broker, partitions: [] }
    return [{ type: 'step', step, result: 'done', text: hold.change.notes.join(' '), at: systemClock.now() } as const]
  })
  return withIncident(first, await record(ports, clusterId, ...(await Promise.all(events)).flat()))
}

function titleOf({ broker, name }: Hold): string {
  return `Hold ${broker === null ? name : `node ${broker}`}.`
}

function reasonOf({ broker }: Hold): string {
  return broker === null ? UNNAMED_REASON : UNREAD_REASON
}

function tell({ output }: CommandContext, ...texts: readonly string[]): void {
  for (const text of texts) say(output, ...labelled('', text, 0, screenWidth(output.columns)))
}

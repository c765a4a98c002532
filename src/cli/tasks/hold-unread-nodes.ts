import type { Disks } from '../../hosts/disks.js'
import { nullIfUnreadable } from '../../hosts/files.js'
import { localDisks } from '../../hosts/hosts.js'
import { commandExitText, commandSucceeded } from '../../hosts/run-command.js'
import type { ChangeContext, NodeChange, Supervisor } from '../../hosts/supervisor.js'
import { isChange } from '../../hosts/supervisors/commands.js'
import { record } from '../../incident/incident-stores.js'
import { restartHoldId } from '../../incident/restart-holds.js'
import { NoBrokerReachableError, onlyIfAllDown } from '../../kafka/cluster/connections.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import { systemClock } from '../../lib/clock.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { commandLines } from '../../lib/text/command-text.js'
import { awaitChange } from '../../recovery/drive/await-change.js'
import type { Operator, PlannedChange } from '../../recovery/drive/operator.js'
import { runWatchedCommand } from '../../recovery/drive/watched-command.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { UNTESTED_STRIMZI_TEXT } from '../../views/risks.js'
import { labelled, screenWidth } from '../../views/steps-text.js'
import { mayWrite } from '../process/access.js'
import { confirm } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { deploymentOf, forgetDeployment, profileNamed } from './deployment.js'
import { type OperatorOptions, say } from './operator.js'
import type { Session } from './session.js'
import { settleDoubt } from './target-guard.js'

const REASON = 'No broker answers, and the disks of a restarting node can be read only while it is held.'
const UNNAMED_REASON = 'Only its disk shows the id of a restarting node, and that can be read only while it is held.'

type HoldOptions = OperatorOptions & { readonly dryRun?: boolean; readonly timeLimitMs?: number }

interface Hold {
  readonly title: string
  readonly change: NodeChange
}

/**
 * Holds the restarting nodes of a cluster that cannot be read without that.
 *
 * Example: the only pod of a cluster is in a crash loop. No broker answers, and no container runs that could give a
 * shell. So nothing names the cluster, and there is neither an incident state nor a step that could hold the node.
 * These holds therefore enter the timeline afterwards. Until then, their marks are their record.
 */
export async function holdUnreadNodes(
  context: CommandContext,
  session: Session,
  operator: Operator,
  options: HoldOptions,
): Promise<void> {
  const { ports, target } = session
  const isUnread = async () => (await session.read().catch(onlyIfAllDown)) instanceof NoBrokerReachableError
  const holds = target.readOnly ? [] : await plannedHolds(session)
  if (holds.length === 0 || !(await isUnread())) return

  const titled = holds.map(({ broker, change }) => ({ title: titleOf(broker), change }))
  if (!(await approveHolds(context, REASON, titled, target.hosts.supervisor, options))) return
  if (operator.takesTimeToAnswer && !(await isUnread())) return
  await performHolds(context, operator, titled, target.hosts.disks(), options)
  const events = holds.map(({ broker, change }) => {
    const step = {
      id: restartHoldId(broker),
      kind: 'stop',
      title: titleOf(broker),
      reason: REASON,
      broker,
      partitions: [],
    }
    return { type: 'step', step, result: 'done', text: change.notes.join(' '), at: systemClock.now() } as const
  })
  await record(ports, (await session.read()).assessment.reading.snapshot.clusterId, ...events)
}

/**
 * Holds the restarting nodes whose id only their disks can show, and lets the cluster be found again. It comes before
 * any session, because all else knows a node by its id.
 */
export async function holdUnnamedNodes(
  context: CommandContext,
  operator: Operator,
  options: HoldOptions & ConnectionOptions,
): Promise<void> {
  const deployment = await deploymentOf(context, options)
  const holds = (deployment?.unnamed ?? []).flatMap(({ state, wayOn }) =>
    isChange(wayOn) ? { title: `Hold ${state.name}.`, change: wayOn } : [],
  )
  if (deployment === null || holds.length === 0 || options.readOnly === true) return
  if (options.profile !== undefined && (await profileNamed(options.profile)).readOnly === true) return
  await settleDoubt(context, deployment, mayWrite(context))
  if (!(await approveHolds(context, UNNAMED_REASON, holds, deployment.supervisor, options))) return
  await performHolds(context, operator, holds, localDisks, options)
  forgetDeployment(context)
}

/** Shows the holds, and asks for them. False in a dry run. @throws CliError if they are not confirmed */
async function approveHolds(
  context: CommandContext,
  reason: string,
  holds: readonly Hold[],
  { risk }: Supervisor,
  { yes = false, accept = [], dryRun }: HoldOptions,
): Promise<boolean> {
  const width = screenWidth(context.output.columns)
  const tell = (text: string): void => say(context.output, ...labelled('', text, 0, width))
  tell(reason)
  for (const { title, change } of holds) {
    tell([title, ...change.notes].join(' '))
    say(context.output, ...commandLines(change.argv, width))
  }
  if (risk !== undefined) tell(UNTESTED_STRIMZI_TEXT)
  if (dryRun === true) return false
  if (risk !== undefined && yes && !accept.includes(risk))
    throw new CliError(EXIT.refused, `these holds need --accept ${risk}; nothing was sent`)
  await context.output.flushed()
  await confirm(context, risk === undefined ? 'hold' : 'hold strimzi', yes)
  return true
}

async function performHolds(
  context: CommandContext,
  operator: Operator,
  holds: readonly Hold[],
  disks: Disks,
  { timeLimitMs }: HoldOptions,
): Promise<void> {
  const changing: ChangeContext = {
    disks,
    async run(argv) {
      const result = await runWatchedCommand(operator, { name: 'stop', argv }, { timeLimitMs })
      if (!commandSucceeded(result)) throw new InputFileError(`The stop command: ${commandExitText(result)}.`)
    },
    waitFor: (check) => awaitChange(check, operator, systemClock, timeLimitMs),
  }
  // Two nodes that restart together can form a quorum, so no hold waits for another.
  const results = await Promise.allSettled(holds.map(({ change }) => change.perform(changing)))
  const failure = results.find((result) => result.status === 'rejected')
  if (failure !== undefined) throw new CliError(context.interruption.exit ?? EXIT.failed, messageOf(failure.reason))
  operator.progress({ type: 'result', isDone: true, text: 'The holds are in effect until a step starts each node.' })
}

function titleOf(node: number): string {
  return `Hold node ${node}.`
}

/** The holds of the nodes that give no shell, and are about to be restarted or have an unfinished hold. */
async function plannedHolds({ target: { hosts } }: Session): Promise<PlannedChange[]> {
  const { supervisor } = hosts
  if (!supervisor.holdGivesShell) return []
  const planned = (await supervisor.findNodes()).map(async (node) => {
    const state = await hosts.disks().stateOf(node.broker).catch(nullIfUnreadable)
    const isDue = state?.phase === 'restarting' || (state?.phase === 'stopping' && markOf(state, 'held'))
    const change = isDue && supervisor.noShellText?.(node) ? supervisor.plan('hold', { ...node, logDir: null }) : null
    return isChange(change) ? [{ broker: node.broker, change }] : []
  })
  return (await Promise.all(planned)).flat()
}

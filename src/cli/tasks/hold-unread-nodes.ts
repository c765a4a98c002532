import { nullIfUnreadable } from '../../hosts/files.js'
import { commandExitText, commandSucceeded } from '../../hosts/run-command.js'
import type { ChangeContext } from '../../hosts/supervisor.js'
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
import { UNTESTED_STRIMZI_TEXT } from '../../views/risks.js'
import { labelled, screenWidth } from '../../views/steps-text.js'
import { confirm } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { type OperatorOptions, say } from './operator.js'
import type { Session } from './session.js'

const REASON = 'No broker answers, and the disks of a restarting node can be read only while it is held.'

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
  options: OperatorOptions & { readonly dryRun?: boolean; readonly timeLimitMs?: number },
): Promise<void> {
  const { yes = false, accept = [], timeLimitMs } = options
  const { ports, target } = session
  const isUnread = async () => (await session.read().catch(onlyIfAllDown)) instanceof NoBrokerReachableError
  const holds = target.readOnly ? [] : await plannedHolds(session)
  if (holds.length === 0 || !(await isUnread())) return

  const { risk } = target.hosts.supervisor
  const width = screenWidth(context.output.columns)
  const tell = (text: string): void => say(context.output, ...labelled('', text, 0, width))
  tell(REASON)
  for (const { broker, change } of holds) {
    tell([titleOf(broker), ...change.notes].join(' '))
    say(context.output, ...commandLines(change.argv, width))
  }
  if (risk !== undefined) tell(UNTESTED_STRIMZI_TEXT)
  if (options.dryRun === true) return
  if (risk !== undefined && yes && !accept.includes(risk))
    throw new CliError(EXIT.refused, `these holds need --accept ${risk}; nothing was sent`)
  await context.output.flushed()
  await confirm(context, risk === undefined ? 'hold' : 'hold strimzi', yes)
  if (operator.takesTimeToAnswer && !(await isUnread())) return

  const changing: ChangeContext = {
    disks: target.hosts.disks(),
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

import type { DiagnosedFault } from '../../../disks/inspection/diagnose.js'
import type { LastBrokerStart } from '../../../disks/inspection/server-log.js'
import { deniedTo } from '../../../disks/inspection/start-facts.js'
import type { StartFailure } from '../../../disks/inspection/start-failure.js'
import type { Disks } from '../../../hosts/disks.js'
import { nullIfUnreadable, unusable } from '../../../hosts/files.js'
import { failedExitText } from '../../../kafka/cluster/node-exit.js'
import { markOf, type NodeExit, type SupervisedState } from '../../../kafka/cluster/supervision.js'
import { parseHostPath, pathOnHost } from '../../../lib/files/host-path.js'

export interface LastFailure {
  readonly text: string
  /**
   * Whether the failure is still expected at the next start. False if its cause may have been in the log directories,
   * and those show no fault now.
   */
  readonly isStanding: boolean
}

/** If the server log was written this long after the supervisor's last exit, another process has run since. */
const LATER_RUN_SECONDS = 60

/**
 * Combines the failure in a broker's server log with the exit that its supervisor recorded. An event, such as a stop
 * that timed out, explains why the process was ended from outside, which the log can only guess. A bare exit status
 * adds nothing to an error in the log, so it is used only if the log has none.
 */
export function failureWithExit(logged: StartFailure | null, exit: NodeExit | null): StartFailure | null {
  const text = failedExitText(exit)
  if (text === null) return logged
  if (exit?.event == null) return logged ?? { text, scope: 'files' }
  // A shutdown that timed out does not keep the next start from succeeding.
  const scope = exit.event === 'stopTimeout' ? 'files' : 'deployment'
  if (logged === null || (logged.isFromOutside && scope === 'deployment')) return { text, scope }
  return {
    text: `${logged.text} ${text}`,
    scope: scope === 'files' || logged.scope === 'quorum' ? logged.scope : scope,
  }
}

/**
 * Finds why a stopped node's last process failed, from its log and from its supervisor's last exit.
 * @param wasLooping whether it was being restarted until now. A step's stop command leaves no mark that would show this.
 */
export async function failureOfStoppedNode(
  disks: Disks,
  broker: number | undefined,
  state: SupervisedState | null,
  last: LastBrokerStart | string | null,
  wasLooping = false,
): Promise<{ readonly logged: StartFailure | null; readonly failure: StartFailure | null }> {
  const log = typeof last === 'string' ? null : last
  // In a crash loop, the log may end with one more start, which is under way or was interrupted by the hold.
  const isRetried = wasLooping || state?.phase === 'running' || markOf(state, 'held') !== null
  const exit = state?.lastExit ?? null
  const isOutdated = !isRetried && broker !== undefined && (await hasRunSince(disks, broker, exit))
  const inLoop = markOf(state, 'controllerOnly') === null ? log?.failureIfRetried : log?.failureBeforeController
  const logged = (isRetried ? inLoop : log?.failureIfStopped) ?? null
  return { logged, failure: failureWithExit(logged, isOutdated ? null : exit) }
}

/** Weighs the last failure of a stopped broker against what its log directories show now. */
export async function lastFailureOfStoppedBroker(
  disks: Disks,
  last: LastBrokerStart | string | null,
  dirs: readonly { readonly path: string }[],
  findings: readonly DiagnosedFault[],
  wasLooping = false,
): Promise<LastFailure | null> {
  const broker = parseHostPath(dirs[0]?.path ?? '')?.broker
  const state = broker === undefined ? null : await disks.stateOf(broker).catch(nullIfUnreadable)
  const { logged, failure } = await failureOfStoppedNode(disks, broker, state, last, wasLooping)
  if (failure === null) return null
  const { text, scope } = failure
  if (scope === 'quorum' && findings.some(({ code }) => code === 'noVoters'))
    return { text: 'It found no quorum, because its settings lack controller.quorum.voters.', isStanding: true }
  const hasFaults = findings.some(({ reaction }) => reaction !== 'starts' && reaction !== 'unrecognised')
  if (scope === 'deployment' || scope === 'quorum' || hasFaults) return { text, isStanding: true }
  if (logged === null) return { text, isStanding: false }
  const denial = scope === 'permission' ? await denialText(disks, dirs) : null
  return {
    text: `${text} ${denial ?? 'Its log directories show no fault now, so this is fixed already or has its cause elsewhere.'}`,
    isStanding: denial !== null,
  }
}

async function hasRunSince(disks: Disks, broker: number, exit: NodeExit | null): Promise<boolean> {
  if (exit?.at == null) return false
  const { serverLog } = await disks.logSourcesOf(broker)
  const info = serverLog === null ? null : await disks.stat(serverLog).catch(unusable)
  return (info?.modifiedAt ?? 0) > exit.at.getTime() / 1000 + LATER_RUN_SECONDS
}

/**
 * Names a log directory that the user of the host prefix cannot write. A volume that belongs wholly to root looks like
 * that of a broker that runs as root, so the start checks find no fault in it.
 */
async function denialText(disks: Disks, dirs: readonly { readonly path: string }[]): Promise<string | null> {
  const remote = parseHostPath(dirs[0]?.path ?? '')
  if (remote === null) return null
  const { output } = await disks.shellOf(remote.broker).run('id -u; id -g')
  const [uid = 0, gid = 0] = String(output).match(/\d+/g)?.map(Number) ?? []
  for (const { path } of dirs) {
    const info = await disks.stat(path).catch(unusable)
    if (info === null || deniedTo({ uid, gid }, [{ path, name: '', info }]).length === 0) continue
    return `User ${uid} cannot write ${pathOnHost(path)}, which belongs to user ${info.uid}. If the broker runs as ${uid}, give it that directory with chown -R or fsGroup.`
  }
  return null
}

import type { DiagnosedFault } from '../../disks/inspection/diagnose.js'
import type { LastBrokerStart } from '../../disks/inspection/server-log.js'
import { deniedTo } from '../../disks/inspection/start-facts.js'
import { unusable } from '../../hosts/files.js'
import type { Disks } from '../../hosts/hosts.js'
import { parseHostPath, pathOnHost } from '../../lib/files/host-path.js'

export interface LastFailure {
  readonly text: string
  /** False if the failure may have been one of the log directories, and these show no fault now. */
  readonly isStanding: boolean
}

/** Weighs the failure in a stopped broker's log against what its log directories show now. */
export async function lastFailureOfStoppedBroker(
  disks: Disks,
  last: LastBrokerStart | string | null,
  dirs: readonly { readonly path: string }[],
  findings: readonly DiagnosedFault[],
): Promise<LastFailure | null> {
  const failure = typeof last === 'string' ? null : last?.failureIfStopped
  if (failure == null) return null
  const { text, scope } = failure
  if (scope === 'quorum' && findings.some(({ code }) => code === 'noVoters'))
    return { text: 'It found no quorum, because its settings lack controller.quorum.voters.', isStanding: true }
  const hasFaults = findings.some(({ reaction }) => reaction !== 'starts' && reaction !== 'unrecognised')
  if (scope === 'deployment' || scope === 'quorum' || hasFaults) return { text, isStanding: true }
  const denial = scope === 'permission' ? await denialText(disks, dirs) : null
  return {
    text: `${text} ${denial ?? 'Its log directories show no fault now, so this is fixed already or has its cause elsewhere.'}`,
    isStanding: denial !== null,
  }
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

import type { Assessment } from '../../assessment/assessment.js'
import type { Disks } from '../../hosts/disks.js'
import { openHosts } from '../../hosts/supervisors/open.js'
import { onlyIfAllDown } from '../../kafka/cluster/connections.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { brokerDiskAccess } from '../../recovery/drive/ports/performing.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { namesCluster } from '../options/connection.js'
import type { CommandContext } from '../process/context.js'
import { incidentStateFolder } from './journals.js'
import { withSession } from './session.js'

/**
 * Gives disk access to a command that also works without a cluster. If the options name a cluster, it supplies the
 * hosts' addresses. `assessment` is null if they name none, or nothing is known about it.
 */
export async function withDisks<T>(
  context: CommandContext,
  options: ConnectionOptions,
  use: (disks: Disks, assessment: Assessment | null) => Promise<T>,
): Promise<T> {
  if (namesCluster(options)) {
    return withSession(context, options, async ({ read, target: { hosts } }) => {
      const reading = await read().catch(onlyIfAllDown)
      if (reading instanceof Error) return use(hosts.disks(), null)
      return use(brokerDiskAccess(hosts, reading.assessment), reading.assessment)
    })
  }
  const hosts = await openHosts(options, undefined, options.readOnly === true, () => ({
    folder: incidentStateFolder(),
    servers: [],
  }))
  hosts.note = context.output.note
  return use(hosts.disks(), null).finally(() => hosts.close())
}

/** Like `withDisks`, but does not contact the cluster if all paths are on this machine. */
export function withDisksOf<T>(
  context: CommandContext,
  options: ConnectionOptions,
  paths: readonly string[],
  use: (disks: Disks) => Promise<T>,
): Promise<T> {
  const isLocal = paths.every((path) => parseHostPath(path) === null)
  return withDisks(context, isLocal ? { readOnly: options.readOnly === true } : options, use)
}

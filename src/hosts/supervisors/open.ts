import { type HostOptions, resolveHosts, type SupervisorOptions } from '../../kafka/config/host-settings.js'
import type { StoredProfile } from '../../kafka/config/profile-schema.js'
import { Hosts, type KnownNodesPlace } from '../hosts.js'
import { prefixSupervisor } from '../prefix.js'
import { withSystemd } from './systemd/systemd.js'

/** The hosts that the options and the profile name, under their supervisor. The caller closes them. @throws ConfigError */
export async function openHosts(
  options: HostOptions & SupervisorOptions,
  profile: StoredProfile | undefined,
  readOnly: boolean,
  known: () => KnownNodesPlace,
): Promise<Hosts> {
  const settings = resolveHosts(options, profile)
  if (settings === null) return new Hosts(null, readOnly)
  return new Hosts(
    settings,
    readOnly,
    known(),
    withSystemd(prefixSupervisor(settings), (options.systemd ?? profile?.systemd) === true),
  )
}

import { lastKnownHostname } from '../../assessment/steps/inspect-rules.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { Progress } from '../../incident/state/progress.js'
import type { Reading } from '../../incident/state/reading.js'

/** The disks of all brokers, each on the host where it was last known to run. */
export function disksOnHosts(hosts: Hosts, reading: Reading, progress: Progress): Disks {
  return hosts.disks((broker) => lastKnownHostname(broker, reading, progress), reading.snapshot.clusterId)
}

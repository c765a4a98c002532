import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { answeredWithin } from '../../lib/deadline.js'

/** Tries `read` on the metadata directory of each running broker in turn. Returns the first result in time, or null. */
export async function readMetadataOnAnyHost<Result>(
  shared: Hosts,
  { brokers, clusterId }: ClusterSnapshot,
  patienceMs: number,
  read: (disks: Disks, metadataDir: string) => Promise<Result | null>,
): Promise<Result | null> {
  const deadline = performance.now() + patienceMs
  for (const { id, host } of brokers.filter(({ state }) => state === 'up')) {
    // Use a separate shell: it can be closed in the middle of a slow read, and no step has to wait behind it.
    const hosts = shared.withOwnShells()
    const disks = hosts.disks(() => host, clusterId)
    const reading = disks
      .layoutOf(id)
      .then(({ config }) => (config?.metadataDir == null ? null : read(disks, config.metadataDir)))
    const found = await answeredWithin(deadline - performance.now(), reading)
    hosts.closeShells()
    if (found !== null || performance.now() >= deadline) return found
  }
  return null
}

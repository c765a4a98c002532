import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { answeredWithin } from '../../lib/deadline.js'

/** Reads the metadata directory of one running broker after another, until one gives a result. Null: none did in time. */
export async function readMetadataOnAnyHost<Result>(
  shared: Hosts,
  { brokers, clusterId }: ClusterSnapshot,
  patienceMs: number,
  read: (disks: Disks, metadataDir: string) => Promise<Result | null>,
): Promise<Result | null> {
  const deadline = performance.now() + patienceMs
  for (const { id, host } of brokers.filter(({ state }) => state === 'up')) {
    // A shell of its own can be closed in the middle of a read, and holds up no step.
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

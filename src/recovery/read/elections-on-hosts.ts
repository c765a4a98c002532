import { join } from 'node:path'
import { DiskFile } from '../../disks/log-dir/disk-file.js'
import { METADATA_FOLDER } from '../../disks/log-dir/folder-names.js'
import { searchIndexBackwards } from '../../disks/log-dir/segment-index.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { UncleanElection } from '../../kafka/cluster/controllers/facts.js'
import { uncleanElectionsIn } from '../../kafka/cluster/controllers/replay/unclean-election.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { batchesIn } from '../../kafka/records/read-batches.js'
import { sharedSlices } from '../../lib/slices.js'
import { readMetadataOnAnyHost } from './on-any-host.js'

/** How many bytes at the end of the metadata log are searched. An idle quorum writes this much in 14 hours. */
const SEARCHED_BYTES = 7 * 1024 * 1024
/** The time limit for all hosts together. */
const PATIENCE_MS = 5_000

type Elections = readonly UncleanElection[] | null

/**
 * Reads the unclean elections of a running KRaft cluster from one broker's copy of the metadata log. Every election
 * raises a leader epoch, so the hosts are asked again only after one has changed. The result is null if no host has
 * returned its log in time.
 */
export function electionsOnHosts(hosts: Hosts): (snapshot: ClusterSnapshot) => Promise<Elections> {
  let last: { readonly epochs: number; readonly read: Promise<Elections> } = { epochs: 0, read: Promise.resolve([]) }
  return (snapshot) => {
    const epochs = snapshot.partitions.reduce((sum, one) => sum + (one.replicas.length > 1 ? one.leaderEpoch : 0), 0)
    if (epochs !== last.epochs) last = { epochs, read: readMetadataOnAnyHost(hosts, snapshot, PATIENCE_MS, readOnHost) }
    return last.read
  }
}

async function readOnHost(disks: Disks, dir: string): Promise<Elections> {
  const folder = join(dir, METADATA_FOLDER)
  const segments = (await disks.list(folder)).filter((name) => name.endsWith('.log'))
  const found: UncleanElection[] = []
  let room = SEARCHED_BYTES
  for (const name of segments.sort().reverse()) {
    if (room <= 0) break
    const path = join(folder, name)
    const bytes = await DiskFile.use(disks, path, async (file) => {
      const skipped = file.size - room
      const from =
        (skipped > 0 && (await searchIndexBackwards(disks, path, skipped, async ({ position }) => position))) || 0
      return file.bytes(from, file.size - from)
    })
    room -= bytes.length
    for (const batch of batchesIn(bytes)) {
      for (const election of uncleanElectionsIn(batch)) found.push(election)
      if (sharedSlices.due()) await sharedSlices.pause()
    }
  }
  return segments.length === 0 ? null : found
}

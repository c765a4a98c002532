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
import { KeptRead } from './kept-read.js'
import { sumOfLeaderEpochs } from './leader-epochs.js'
import { readMetadataOnAnyHost } from './on-any-host.js'

/** How many bytes at the end of the metadata log are searched. An idle quorum writes this much in 14 hours. */
const SEARCHED_BYTES = 7 * 1024 * 1024
/** The time limit for all hosts together. */
const PATIENCE_MS = 5_000

type Elections = readonly UncleanElection[] | null

/**
 * Reads the unclean elections of a running KRaft cluster from one broker's copy of the metadata log. Every election
 * raises a leader epoch, so a result is kept until one has changed. It is null while no host has returned its log.
 */
export function electionsOnHosts(hosts: Hosts): (snapshot: ClusterSnapshot) => Promise<Elections> {
  let last = { epochs: 0, elections: new KeptRead<readonly UncleanElection[]>([]) }
  return (snapshot) => {
    const epochs = sumOfLeaderEpochs(snapshot.partitions.filter(({ replicas }) => replicas.length > 1))
    if (epochs !== last.epochs) last = { epochs, elections: new KeptRead() }
    return last.elections.get(() => readMetadataOnAnyHost(hosts, snapshot, PATIENCE_MS, readOnHost))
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

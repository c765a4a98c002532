import { join } from 'node:path'
import { listLogFiles } from '../../disks/log-dir/log-files.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { Reading } from '../../incident/state/reading.js'
import type { Progress } from '../../incident/state/record.js'
import type { PartitionEvidence, ReplicaRead } from '../../kafka/cluster/replica-log.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { answeredWithin } from '../../lib/deadline.js'
import { hostPath } from '../../lib/files/host-path.js'
import { disksOnHosts } from './disks-on-hosts.js'

/** How long a host is waited for. */
const ANSWER_MS = 5_000

/**
 * Reads on the hosts where the epoch histories start that their brokers do not report.
 *
 * Example: broker 3 is killed just after DeleteRecords up to offset 284, and returns with offsets 0-355. Its
 * leader-epoch-checkpoint has "epoch 0 from 284", which is how far the deletion went. No request shows where epoch 0 starts.
 */
export async function withHistoryStarts(
  reading: Reading,
  progress: Progress,
  hosts: Hosts | undefined,
): Promise<Reading> {
  const hidden = [...reading.logs.values()].filter(({ replicas }) => replicas.some(hidesHistoryStart))
  if (hosts?.key == null || hidden.length === 0) return reading
  const disks = disksOnHosts(hosts, reading, progress)
  const completed = async (evidence: PartitionEvidence): Promise<[string, PartitionEvidence]> => {
    const name = partitionName(evidence.state)
    const replicas = evidence.replicas.map(async (log) => {
      if (log.kind !== 'read' || !hidesHistoryStart(log) || log.logDir === null) return log
      const folder = join(hostPath(log.broker, log.logDir), name)
      const [first] =
        (
          await answeredWithin(
            ANSWER_MS,
            listLogFiles(disks, folder, () => {}),
          )
        )?.epochs ?? []
      const isWithinLog = first && first.startOffset > log.logStartOffset && first.startOffset <= log.logEndOffset
      return isWithinLog ? { ...log, historyStart: first.startOffset } : log
    })
    return [name, { ...evidence, replicas: await Promise.all(replicas) }]
  }
  return { ...reading, logs: new Map([...reading.logs, ...(await Promise.all(hidden.map(completed)))]) }
}

function hidesHistoryStart(log: ReplicaRead): boolean {
  return log.kind === 'read' && log.historyStart === null
}

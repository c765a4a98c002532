import { join } from 'node:path'
import { listLogFiles } from '../../disks/log-dir/log-files.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { Progress } from '../../incident/state/progress.js'
import type { Reading } from '../../incident/state/reading.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hostPath } from '../../lib/files/host-path.js'
import { disksOnHosts } from './disks-on-hosts.js'
import { HostListings } from './host-listings.js'

/**
 * Finds how far a DeleteRecords went before a kill undid it, so that the records that came back count as deleted. The
 * log's history of leader epochs starts at that offset. Requests show that start, unless it lies within epoch 0. For
 * those logs, this reads leader-epoch-checkpoint on the hosts, if it has access to them.
 *
 * Example: broker 3 is killed just after DeleteRecords up to offset 284, and returns with offsets 0-355. Its
 * leader-epoch-checkpoint has "epoch 0 from 284", which is how far the deletion went. No Kafka request returns that
 * offset.
 */
export class HistoryStartReader {
  readonly #listings = new HostListings<Map<string, number | undefined>>()

  constructor(private readonly hosts: Hosts) {}

  async complete(reading: Reading, progress: Progress): Promise<Reading> {
    if (this.hosts.key === null) return reading
    const hidden = [...reading.logs].flatMap(([name, { replicas }]) =>
      replicas.flatMap((log) => (log.kind === 'read' && log.historyStart === null ? { name, log } : [])),
    )
    if (hidden.length === 0) return reading
    const disks = disksOnHosts(this.hosts, reading, progress)
    const logs = new Map(reading.logs)
    const byBroker = [...Map.groupBy(hidden, ({ log }) => log.broker)].map(async ([broker, own]) => {
      const question = own.map(({ name, log }) => [name, log.logDir, log.logStartOffset, log.logEndOffset]).join()
      const starts = await this.#listings.of(broker, question, () => historyStartsOnHost(disks, own))
      for (const { name, log } of own) {
        const [historyStart = -1, evidence] = [starts?.get(name), logs.get(name)]
        if (evidence === undefined || historyStart <= log.logStartOffset || historyStart > log.logEndOffset) continue
        const replicas = evidence.replicas.map((other) => (other === log ? { ...log, historyStart } : other))
        logs.set(name, { ...evidence, replicas })
      }
    })
    await Promise.all(byBroker)
    return { ...reading, logs }
  }
}

async function historyStartsOnHost(
  disks: Disks,
  logs: readonly { readonly name: string; readonly log: ReplicaLog }[],
): Promise<Map<string, number | undefined>> {
  const starts = logs.map(async ({ name, log: { broker, logDir } }) => {
    const files = logDir === null ? null : await listLogFiles(disks, join(hostPath(broker, logDir), name), () => {})
    return [name, files?.epochs[0]?.startOffset] as const
  })
  return new Map(await Promise.all(starts))
}

import type { Assessment } from '../../assessment/assessment.js'
import { TRUNCATION_PHRASE, truncationsInServerLog } from '../../disks/inspection/logged-truncations.js'
import { searchServerLog } from '../../disks/inspection/read-server-log.js'
import type { Disks } from '../../hosts/disks.js'
import type { Hosts } from '../../hosts/hosts.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import type { DiskLog, IncidentEvent } from '../../incident/state/event.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { answeredWithin } from '../../lib/deadline.js'
import { disksOnHosts } from './disks-on-hosts.js'
import { type LogsCluster, tearEvents, tearsSearchedSince } from './tears.js'
import { withFindings } from './with-findings.js'

/** The time limit for searching a server log. */
const ANSWER_MS = 10_000

/**
 * Searches a broker's server log for partitions that an earlier start has truncated at a half-written batch (a tear).
 * An unreadable server log gives no event, which is why the incident summary makes no claim about the time before the
 * first reading.
 * @param onDisk the logs that were just read on the broker's disks
 */
export async function loggedTearEvents(
  assessment: Assessment,
  broker: number,
  disks: Disks,
  cluster: LogsCluster | null,
  onDisk: readonly DiskLog[] = [],
): Promise<IncidentEvent[]> {
  const log = (await answeredWithin(ANSWER_MS, searchServerLog(disks, broker, TRUNCATION_PHRASE))) ?? ''
  const ends = truncationsInServerLog(log, tearsSearchedSince(assessment)).flatMap((truncation) => {
    const state = findPartition(assessment.reading.snapshot.partitions, truncation)
    return state?.replicas.includes(broker) ? { state, offset: truncation.offset, brokers: [broker] } : []
  })
  return tearEvents(assessment, ends, cluster, onDisk)
}

/** When an incident ends, searches the server logs of all running brokers, since no step may have inspected them. */
export async function withLoggedTears(
  cluster: LogsCluster,
  ports: IncidentStores & { readonly hosts?: Hosts },
  assessment: Assessment,
): Promise<Assessment> {
  const { reading, incident } = assessment
  const { brokers, readAt } = reading.snapshot
  if (ports.hosts?.key == null || incident.progress.finishedAt?.getTime() !== readAt.getTime()) return assessment
  const disks = disksOnHosts(ports.hosts, reading, incident.progress)
  const running = brokers.filter(({ state }) => state === 'up')
  const events = (await Promise.all(running.map(({ id }) => loggedTearEvents(assessment, id, disks, cluster)))).flat()
  return withFindings(ports, assessment, events)
}

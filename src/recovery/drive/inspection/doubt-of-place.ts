import type { Assessment } from '../../../assessment/assessment.js'
import { inspectedLogDirsOf } from '../../../disks/inspection/inspection.js'
import { loggedLogDirs } from '../../../disks/inspection/logged-dirs.js'
import { metaIn } from '../../../disks/log-dir/mounted-log-dir.js'
import { unusable } from '../../../hosts/files.js'
import type { IncidentStores } from '../../../incident/incident-stores.js'
import { hostPath } from '../../../lib/files/host-path.js'
import { loadOrNothing } from '../../read/read-directories.js'
import { registeredDirsOf } from './directory-coverage.js'
import type { DiskExamination, DiskExaminationRequest } from './examine.js'
import { hasAnyFolder, replicaFoldersIn } from './loaded-logs.js'
import { evidenceOfLogNewerThanInspection } from './outdated-inspection.js'

/**
 * Returns the reason to suspect that the directories read on a host are not the broker's real ones, or null.
 * A broker that starts with `--override log.dirs` ignores the path in its server.properties. For example, the file names a
 * blank /data/a while the logs are in /data/b. Trusting /data/a would declare the broker emptied, and give up its records.
 * So a directory with logs is trusted until the cluster contradicts it. A blank one proves that logs are lost only if the
 * cluster has reported its id or its path, or the broker has logged that it ran with this path.
 */
export async function whyLogDirsMayBeWrong(
  assessment: Assessment,
  { broker, disks, inspection }: DiskExamination & DiskExaminationRequest,
  stores: IncidentStores,
): Promise<string | null> {
  const { partitions } = assessment.reading.snapshot
  const dirs = inspectedLogDirsOf(inspection)
  const registered = registeredDirsOf(assessment, broker)
  const unread = registered.filter((id) => !dirs.some(({ directoryId }) => directoryId === id))
  // Every directory id that the broker registered with the controllers was read, so these are the right directories.
  if (registered.length > 0 && unread.length === 0) return null
  const real = async (path: string) => (await disks.realPath(path).catch(unusable)) ?? path
  const read = await Promise.all(dirs.map(({ path }) => real(path)))
  const reported = new Set<string>()
  const logged = (await loggedLogDirs(disks, broker)).at(-1) ?? []
  for (const path of [...(await reportedPaths(assessment, broker, stores)), ...logged]) {
    const own = await real(hostPath(broker, path))
    reported.add(own)
    // A container has its directories under other paths than its host. A reported path that was not read therefore
    // raises a doubt only if its meta.properties names this broker.
    const meta = read.includes(own) ? null : await metaIn(disks, own).catch(unusable)
    if (meta?.broker === broker) return `the cluster has reported ${path}, which is still a directory of this broker`
  }
  const replicas = replicaFoldersIn(inspection, partitions)
  // While no broker answers, the incident state knows only some partitions. So if the disks hold no log at all, assume
  // that logs are missing.
  const lacksLogs =
    replicas.some((one) => one.state.replicas.includes(broker) && !hasAnyFolder(one)) ||
    (!assessment.reading.isLive && dirs.every(({ logs }) => logs.length === 0))
  for (const [index, { path, directoryId, logs }] of dirs.entries()) {
    if (reported.has(read[index] ?? path) || registered.includes(directoryId ?? '')) continue
    if (logs.length === 0 && lacksLogs) return `${path} holds no log, and the cluster has not reported that directory`
    if (logs.length > 0 && directoryId !== null && unread.length > 0) return `the broker last started without ${path}`
  }
  return evidenceOfLogNewerThanInspection(assessment, inspection, replicas)
}

/** The log directory paths that the broker reported while it ran, as far as the incident state has them. */
async function reportedPaths({ reading, incident }: Assessment, broker: number, stores: IncidentStores) {
  const { failedDirs, partitions } = incident.progress
  const { directories } = await loadOrNothing(stores, reading.snapshot, [])
  const ofLogs = partitions.flatMap(({ logs }) =>
    logs.flatMap(({ log, source }) => (source === 'broker' ? { broker: log.broker, path: log.logDir } : [])),
  )
  return new Set([...directories, ...failedDirs, ...ofLogs].flatMap((dir) => (dir.broker === broker && dir.path) || []))
}

import { lastKnownHostname } from '../../assessment/steps/inspect-rules.js'
import { record } from '../../incident/incident-stores.js'
import { isStepOnHost } from './approval/previews.js'
import type { DriveRun } from './drive-run.js'
import type { AssessedCluster } from './drive-session.js'
import { offerRelease, readMarkedNodes } from './nodes/release-holds.js'
import { brokerDiskAccess } from './ports/performing.js'

/**
 * After a run has failed, offers to release the nodes that this run and earlier ones hold down. A hold is a stop that
 * systemd, Docker or Kubernetes cannot undo by a restart. Returns whether the operator has accepted.
 */
export async function offerReleaseOfRun<R extends AssessedCluster>(
  { session, operator, performed }: DriveRun<R>,
  last: R,
  cause: string,
): Promise<boolean> {
  const { supervisor, readOnly, timeLimitMs } = session
  if (supervisor === undefined || readOnly) return false
  const { reading, incident } = last.assessment
  const ports = session.portsAt(last)
  const marked = [...(reading.supervised ?? [])].flatMap(([id, { marks }]) => (marks.length > 0 ? id : []))
  // A command that has failed halfway may have left a hold that no reading has shown yet.
  const ids = [...marked, ...performed.flatMap(({ step }) => (isStepOnHost(step) ? (step.broker ?? []) : []))]
  const known = ids.map((broker) => ({ broker, host: lastKnownHostname(broker, reading, incident.progress) }))
  const disks = () => brokerDiskAccess(ports.hosts, last.assessment)
  return offerRelease(cause, {
    operator,
    disks: disks(),
    clock: ports.clock,
    timeLimitMs,
    read: () => readMarkedNodes({ supervisor }, disks(), known),
    record: (event) => record(ports, reading.snapshot.clusterId, event),
  })
}

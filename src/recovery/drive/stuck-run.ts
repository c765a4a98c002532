import { lastKnownHostname } from '../../assessment/steps/inspect-rules.js'
import { record } from '../../incident/incident-stores.js'
import { isStepOnHost } from './approval/ceremony.js'
import type { DriveRun } from './drive-run.js'
import type { AssessedCluster } from './drive-session.js'
import { offerRelease, readMarkedNodes } from './nodes/release-holds.js'
import { brokerDiskAccess } from './ports/performing.js'

/** Offers to release the holds of this run and of earlier ones. Returns whether the operator has accepted. */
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

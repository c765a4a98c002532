import { hasRole, partitionName, someNames } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import type { Assessment } from '../assessment.js'
import type { LogDirChangedSinceLastRun, Step } from '../steps/step.js'

/** What a step says about a failed log directory: its diagnosis at the question, and the work on its host at the start. */
export function diskWorkTexts({ action, accept }: Step, assessment: Assessment): string[] {
  if (action.kind === 'start' && accept.includes('repairDisk')) return action.changed.flatMap(workTexts)
  if (action.kind !== 'declare' || action.question !== 'directory' || action.logDir === null) return []
  return diagnosisTexts(action.broker, action.logDir, assessment)
}

/** Why the data of a failed directory may be needed, and where to find the cause. */
function diagnosisTexts(broker: number, path: string, { incident, verdicts }: Assessment): string[] {
  const failed = incident.progress.failedDirs.filter((dir) => dir.broker === broker)
  const held = new Set(failed.find((dir) => dir.path === path)?.partitions)
  const offline = verdicts.all.filter(({ state }) => state.leader === null && held.has(partitionName(state)))
  const only = offline.filter(({ replicas }) =>
    replicas.every((other) => other.broker === broker || (other.log !== null && isEmptyLog(other.log))),
  )
  const newest = offline.filter((verdict) => !only.includes(verdict) && hasRole(broker, verdict.state))
  const namesOf = (some: typeof offline): string => someNames(some.map(({ state }) => state))
  const reasons = [
    // The broker does not report which of several failed directories held a replica.
    ...(only.length === 0 ? [] : [`${failed.length > 1 ? 'may have' : 'has'} the only copy of ${namesOf(only)}`]),
    ...(newest.length === 0 ? [] : [`may hold the newest records of ${namesOf(newest)}`]),
  ]
  return [
    ...(reasons.length === 0 ? [] : [`KEEP ${path}, and do not format it: it ${reasons.join(', and ')}.`]),
    `For the cause, search the server log of broker ${broker} for "Error while" and ${path}, and for the first I/O error before it.`,
  ]
}

function workTexts({ path, disks }: LogDirChangedSinceLastRun): string[] {
  if (path === null) return []
  if (disks === 'intact') {
    return [
      `Enlarge ${path}, remove files there that are not Kafka's, or fix its permissions or its mount. Delete no segment, and do NOT format it. If the disk is going bad, copy all of it with its meta.properties to a new one (ddrescue, then rsync -a), and mount that.`,
    ]
  }
  return [
    `Mount the new disk at ${path}: empty, and owned by the user that Kafka runs as. Keep the old disk, unformatted, until every replica is in sync.`,
    `Or take ${path} out of log.dirs, if the other directories have room. It must not come back then, or the broker exits with "Duplicate log directories".`,
  ]
}

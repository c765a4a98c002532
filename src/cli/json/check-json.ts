import type { FailureCosts } from '../../assessment/failure-costs.js'
import type { Alarm } from '../../incident/detectors/alarm.js'
import { partitionsByTopic } from '../../kafka/cluster/snapshot.js'
import type { ClusterCheck } from '../../recovery/read/check-cluster.js'
import { alarmToJson, votersToJson } from './status-json.js'

/** The output of `check --json`. `method` is null for unrecognized brokers, where an election needs `--election-method`. */
export function checkToJson({ snapshot, capabilities, permissions, problems }: ClusterCheck, alarms: readonly Alarm[]) {
  return {
    clusterId: snapshot.clusterId,
    simulated: snapshot.simulated,
    method: capabilities.method,
    capabilities: {
      mode: capabilities.mode,
      elr: capabilities.elr,
      replicaLogInfoApiKey: capabilities.replicaLogInfoApiKey,
      brokers: capabilities.brokers.map(({ id, designatedElection, replicaLogInfo, replicaLogInfoState, apis }) => ({
        id,
        designatedElection,
        replicaLogInfo,
        replicaLogInfoState,
        apis: Object.fromEntries([...apis].sort(([a], [b]) => (a < b ? -1 : 1))),
      })),
    },
    voters: votersToJson(snapshot),
    permissions,
    alarms: alarms.flatMap(alarmToJson),
    problems,
  }
}

export function failureCostsToJson({ failures, ...findings }: FailureCosts) {
  return {
    failures: failures.map(({ failure, quorum, offline, electedUncleanly, refusingWrites, unknown }) => ({
      ...failure,
      quorum,
      offline: partitionsByTopic(offline),
      electedUncleanly: partitionsByTopic(electedUncleanly),
      refusingWrites: partitionsByTopic(refusingWrites),
      unknown: partitionsByTopic(unknown),
    })),
    ...findings,
  }
}

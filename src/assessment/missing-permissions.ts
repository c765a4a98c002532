import type { Permissions } from '../kafka/cluster/answers.js'
import { isReadDenied } from '../kafka/cluster/replica-log.js'
import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import type { Assessment } from './assessment.js'
import type { NeededPermission, Permission } from './steps/permission.js'
import type { Step } from './steps/step.js'

/** The permissions that these steps need, if their replay covers the topics `replayed`. */
export function neededPermissions(steps: readonly Step[], replayed: readonly string[]): NeededPermission[] {
  const ofKind = (...kinds: readonly Step['kind'][]): Step[] => steps.filter(({ kind }) => kinds.includes(kind))
  const actions = steps.map(({ action }) => action)
  const fetched = actions.flatMap((action) => (action.kind === 'save' && action.disk === null ? action.records : []))
  const configured = actions.flatMap((action) => {
    if (action.kind === 'restoreUnclean') return topicsOf(action.settings)
    return action.kind === 'disableUnclean' ? action.topics : []
  })
  const throttled = steps.flatMap(({ action, partitions }) =>
    action.kind === 'replicate' && action.bytesPerSecond > 0 ? partitions : [],
  )
  return [
    ...onTopics('save', 'READ', topicsOf(fetched)),
    ...onTopics('uncleanSetting', 'ALTER_CONFIGS', configured),
    ...onCluster('elect', 'ALTER', ofKind('elect')),
    ...onCluster(
      'reassign',
      'ALTER',
      ofKind('reassign', 'replicate', 'moveLeader', 'cancelMoves', 'recreate', 'restoreAssignments'),
    ),
    ...onCluster('addVoter', 'ALTER', ofKind('addVoter')),
    ...onCluster('throttle', 'ALTER_CONFIGS', throttled),
    ...onTopics('throttle', 'ALTER_CONFIGS', topicsOf(throttled)),
    // A replay reads the leader's log, so that it sends no record twice.
    ...onTopics('replay', 'READ', replayed),
    ...onTopics('replay', 'WRITE', replayed),
    ...onCluster('replay', 'IDEMPOTENT_WRITE', replayed),
  ]
}

/** Those of the needed permissions that the brokers deny. One that they did not report is not among them. */
export function deniedPermissions(needed: readonly NeededPermission[], reported: Permissions): NeededPermission[] {
  return needed.flatMap((need) => {
    const { resource, operation, purpose } = need
    if (resource === 'Cluster') return reported.cluster.get(operation) === false ? need : []
    const denied = need.topics.filter((topic) => reported.topics.get(topic)?.get(operation) === false)
    return onTopics(purpose, operation, denied)
  })
}

/**
 * The missing Read on the topics of offline partitions whose brokers denied it. The steps have no save of such a log,
 * since no one knows what it holds. Where it could be truncated, a chooseLeader step holds the recovery up instead.
 */
export function deniedReads({ reading, steps }: Assessment): NeededPermission[] {
  const denied = [...reading.logs.values()].flatMap(({ state, replicas }) =>
    state.leader === null && replicas.some(isReadDenied) ? state : [],
  )
  const held = new Set(steps.find(({ kind }) => kind === 'chooseLeader')?.partitions.map(partitionName))
  const isHeld = denied.some((state) => held.has(partitionName(state)))
  return onTopics(isHeld ? 'save' : 'readLogs', 'READ', topicsOf(denied))
}

function topicsOf(named: readonly Pick<TopicPartition, 'topic'>[]): string[] {
  return named.map(({ topic }) => topic)
}

function onTopics(
  purpose: NeededPermission['purpose'],
  operation: Permission['operation'],
  topics: readonly string[],
): NeededPermission[] {
  return topics.length === 0 ? [] : [{ purpose, resource: 'Topic', operation, topics: [...new Set(topics)].sort() }]
}

function onCluster(
  purpose: NeededPermission['purpose'],
  operation: Permission['operation'],
  uses: readonly unknown[],
): NeededPermission[] {
  return uses.length === 0 ? [] : [{ purpose, resource: 'Cluster', operation, topics: [] }]
}

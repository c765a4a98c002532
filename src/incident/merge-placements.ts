import { partitionName } from '../kafka/cluster/snapshot.js'
import { unionBy } from '../lib/groups.js'
import type { SeenCluster, SeenDirectory, SeenReplica } from './seen-placements.js'

/** What two machines have seen of the log directories. A replica that either saw in a directory counts as held by it. */
export function mergePlacements(local: SeenCluster, imported: SeenCluster): SeenCluster {
  return {
    brokers: unionBy(local.brokers, imported.brokers, ({ broker }) => broker, laterSeen).sort(
      (a, b) => a.broker - b.broker,
    ),
    directories: unionBy(
      local.directories,
      imported.directories,
      ({ broker, path }) => `${broker} ${path}`,
      mergeDirectory,
    ).sort((a, b) => a.broker - b.broker || (a.path < b.path ? -1 : 1)),
  }
}

function laterSeen<Seen extends { readonly seenAt: Date }>(local: Seen, imported: Seen): Seen {
  return imported.seenAt > local.seenAt ? imported : local
}

function mergeDirectory(local: SeenDirectory, imported: SeenDirectory): SeenDirectory {
  const [ours, theirs] = [local.lost, imported.lost]
  return {
    ...laterSeen(local, imported),
    replicas:
      local.replicas === null || imported.replicas === null
        ? (local.replicas ?? imported.replicas)
        : mergeReplicas(local.replicas, imported.replicas),
    lost:
      ours === null || theirs === null
        ? (ours ?? theirs)
        : {
            since: new Date(Math.min(ours.since.getTime(), theirs.since.getTime())),
            exact: ours.exact && theirs.exact,
            replicas: mergeReplicas(ours.replicas, theirs.replicas),
          },
  }
}

/** The furthest log end counts, because a log that ends before it has lost records. */
function mergeReplicas(local: readonly SeenReplica[], imported: readonly SeenReplica[]): SeenReplica[] {
  return unionBy(
    local,
    imported,
    (replica) => `${partitionName(replica)} ${replica.topicId}`,
    (ours, theirs) => ((theirs.logEndOffset ?? -1) > (ours.logEndOffset ?? -1) ? theirs : ours),
  )
}

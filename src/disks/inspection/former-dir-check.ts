import { pathOnHost } from '../../lib/files/host-path.js'
import { nearbyLogDirsText } from '../log-dir/nearby-log-dirs.js'
import { type BrokerFacts, hasQuorumWithoutNode } from './broker-facts.js'
import { faultIf, type StartCheck, sameReactionInAllKafkaVariants } from './check.js'
import type { UnusedDir } from './former-dirs.js'
import type { LogDirFacts } from './start-facts.js'

/**
 * Finds a node that would start empty, because its settings no longer name the directory that has its data. An empty
 * log that leads wipes the other replicas, and an empty metadata log begins a new cluster.
 *
 * The start is not held if the former directory lies elsewhere, and running nodes have taken over all that it holds.
 * Example: an operator renames a follower's /data/kafka to /data/kafka.old, so that it copies its logs again.
 */
export const FORMER_DIRECTORY_CHECK: StartCheck = {
  reactions: sameReactionInAllKafkaVariants('destroys'),
  is: 'lacks data that a former directory of this node has',
  byHand: formerDirAdvice,
  find(dir, facts) {
    const former = formerDirsOf(dir, facts)
    const isHarmless = former.every((one) => one.place !== 'inside' && isTakenOver(one, facts))
    return faultIf(former.length > 0, dir.path, null, isHarmless ? 'unrecognised' : undefined)
  },
}

/** The unused directories that have what this one lacks. */
function formerDirsOf({ lacks, logs, unusedDirs }: LogDirFacts, facts: BrokerFacts): UnusedDir[] {
  const isBlank = facts.layout?.isComplete === true && facts.dirs.every((dir) => dir.logs.length === 0)
  const empty = new Set(logs.map(({ folder }) => folder))
  return unusedDirs.filter(({ place, meta, folders, knowsTopics }) => {
    // A cluster without partitions may have come from a format with a new id, so its id rules nothing out.
    const clusterId = facts.partitions.size === 0 ? null : facts.clusterId
    if (place === 'apart' && clusterId !== null && meta?.clusterId !== clusterId) return false
    // Without the broker's settings, a directory apart may be another of its current ones. It then counts only if it has
    // records of a partition that is empty here, because a broker keeps each partition in one directory.
    const hasRecords = folders.some((folder) => place !== 'apart' || isBlank || empty.has(folder))
    return (lacks.records && hasRecords) || (lacks.topics && knowsTopics)
  })
}

function isTakenOver({ folders, knowsTopics }: UnusedDir, facts: BrokerFacts): boolean {
  const { broker, partitions, role, hasAllPartitions } = facts
  const isLedByOther = (folder: string): boolean => (partitions.get(folder)?.leader ?? broker) !== broker
  const isMetadataSpare = !knowsTopics || role === 'broker' || hasQuorumWithoutNode(facts)
  return hasAllPartitions && isMetadataSpare && folders.every(isLedByOther)
}

function formerDirAdvice(dir: LogDirFacts, facts: BrokerFacts): string {
  const former = formerDirsOf(dir, facts)
  const [only, other] = former
  const setting = dir.isScanned && !former.every(({ bytes }) => bytes === 0) ? 'log.dirs' : 'metadata.log.dir'
  const value = only === undefined || other !== undefined ? 'the right one' : pathOnHost(only.path)
  const found = former.every(({ bytes }) => bytes === 0)
    ? `The metadata log is in ${former.map(({ path }) => path).join(', ')}.`
    : `The records are in ${nearbyLogDirsText(former)}.`
  const hasOtherIds = former.some(
    ({ meta }) => meta !== null && (meta.broker !== facts.broker || meta.clusterId !== (dir.meta ?? meta).clusterId),
  )
  return [
    found,
    `Before the start, restore the old mount, or name ${value} in ${setting} instead of ${pathOnHost(dir.path)}.`,
    facts.layout?.isComplete === true &&
      'If the node gets its directories from --override log.dirs, name them with --host-log-dirs.',
    hasOtherIds && 'Also give the node the node id and the cluster id that are in its old meta.properties.',
    former.some(({ place }) => place === 'above') &&
      `Then move the new directory out of the old one, since Kafka exits on a folder that is no log.`,
    former.some(({ place }) => place === 'inside')
      ? 'Only if the node is meant to start without that data, keep the old directory outside the log directory.'
      : 'Start it as it is only if it is meant to run without that data, and keep the old directory.',
  ]
    .filter(Boolean)
    .join(' ')
}

import type { Action, Step } from './step.js'

type Holder = Action & { readonly kind: 'returnLogs' }

/** The title and the reason of a `returnLogs` step. `names` is the text for its partitions. */
export function strayWords(holder: Holder, names: string): Pick<Step, 'title' | 'reason'> {
  const { broker, isKnown, isRenamed, formerIds, hasOwnReplicas } = holder
  if (!isKnown) {
    return {
      title: `Check whether broker ${broker} holds logs of ${names}.`,
      reason: `Broker ${broker} did not report its log directories. If it runs on another broker's disks, it may hold the only records that are left. Make it reachable with Describe permission on the cluster, or skip this step if its disks have no folders of these partitions.`,
    }
  }
  const former = formerIds.length === 1 ? formerIds.join() : null
  const sentences = [
    `Broker ${broker} holds records of ${names}${isRenamed ? ' in -stray folders' : ''}, but is not a replica.`,
    formerIds.length > 0 &&
      `Its logs match broker ${formerIds.join(' or ')}, whose disks therefore do not count as lost.`,
    former === null &&
      `Do not guess the old id: the old server.log has it after "${isRenamed ? 'BrokerServer' : 'KafkaServer'} id=".`,
    formerIds.length === 0 && 'Declare the disks of that id intact first.',
    isRenamed ? howToReturnFolders(holder, former) : howToReturnLogs(holder, former),
    `Skip this step only if the logs are leftovers, such as those of ${isRenamed ? 'a reassignment' : 'a deleted topic'}.`,
  ]
  return {
    title: hasOwnReplicas
      ? `Return the stray logs on broker ${broker} to ${former === null ? 'their old broker' : `broker ${former}`}.`
      : `Bring broker ${broker} back ${former === null ? 'under its old id' : `as broker ${former}`}.`,
    reason: sentences.filter(Boolean).join(' '),
  }
}

function howToReturnLogs({ broker, hasOwnReplicas }: Holder, former: string | null): string {
  const setId = `set broker.id${former === null ? ' to the old id' : `=${former}`} in meta.properties`
  return hasOwnReplicas
    ? `Stop broker ${broker}, move the disk or these folders back, ${setId} there, and start both brokers. If both are one machine, reassign the partitions of broker ${broker} first, and change only the id.`
    : `Stop broker ${broker}, ${setId} of each log directory, and start it. If its settings have a broker.id, change that too.`
}

/**
 * The controllers refuse a broker with a directory id that another node id has registered, so that line has to go. A
 * start before the folders have their names back would serve empty partitions, so it is left to the next steps.
 */
function howToReturnFolders({ broker, hasOwnReplicas }: Holder, former: string | null): string {
  const renumber = `set node.id${former === null ? ' to the old id' : `=${former}`} in its settings and in each meta.properties, and delete the directory.id line of those files`
  const move = hasOwnReplicas
    ? `Move these folders into a log directory of the old broker. If both are one machine, reassign the partitions of broker ${broker} first, stop it, ${renumber}.`
    : `Stop broker ${broker}, ${renumber}.`
  return `${move} Do not start the old broker: run recover again, which renames the folders back first.`
}

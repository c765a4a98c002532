import type { StrayLogsLeftOut } from '../../incident/disks/stray-logs.js'
import { brokerList } from '../../lib/text/wording.js'
import type { Action, Step } from './step.js'

type Holder = Action & { readonly kind: 'returnLogs' }

const NEW_MACHINE = 'If its machine is gone, set up a new broker with the old id, on any machine.'

/** The title and the reason of a `returnLogs` step. `names` is the text for its partitions. */
export function strayWords(holder: Holder, names: string): Pick<Step, 'title' | 'reason'> {
  const { broker, isKnown, isRenamed, formerIds, hasOwnReplicas, leftOutDirs } = holder
  if (leftOutDirs !== undefined) {
    const dirs = leftOutDirs.join(', ')
    return {
      title: `Add ${dirs} to log.dirs of broker ${broker} again.`,
      reason: `The records of ${names} are in ${dirs}, which broker ${broker} has started without. It has created empty logs in their place, which Kafka has elected or can elect at any moment. Stop broker ${broker} now, and correct log.dirs. Leave it stopped, and run recover again, which moves the empty logs out before the start. Skip this step only to go on without these records.`,
    }
  }
  if (!isKnown) {
    const [failure, fix] = isRenamed
      ? [
          `The log directories of broker ${broker} could not be listed on its host`,
          'Repair the host access, which "check" tests',
        ]
      : [
          `Broker ${broker} did not report its log directories`,
          'Make it reachable with Describe permission on the cluster',
        ]
    return {
      title: `Check whether broker ${broker} holds logs of ${names}.`,
      reason: `${failure}. If it runs on another broker's disks, it may hold the only records that are left. ${fix}, or skip this step if its disks have no folders of these partitions.`,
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
    ? `Stop broker ${broker}, and take the disk out of its log.dirs, or move these folders out. Give them to the old broker, ${setId} there, and start both brokers. ${NEW_MACHINE}`
    : `Stop broker ${broker}, ${setId} of each log directory, and start it. If its settings have a broker.id, change that too.`
}

/**
 * The controllers refuse a broker with a directory id that another node id has registered, so that line has to go. A
 * start before the folders have their names back would serve empty partitions, so it is left to the next steps.
 */
function howToReturnFolders({ broker, hasOwnReplicas }: Holder, former: string | null): string {
  const renumber = `set node.id${former === null ? ' to the old id' : `=${former}`} in its settings and in each meta.properties, and delete the directory.id line of those files`
  const move = hasOwnReplicas
    ? `Move these folders into a log directory of the old broker, which must be stopped. ${NEW_MACHINE}`
    : `Stop broker ${broker}, ${renumber}.`
  return `${move} Leave that broker stopped, and run recover again, which renames the folders back before it starts the broker.`
}

/** The sentences with which a recreation names the brokers that have, or may have, records of its partitions. */
export function leftOutWords({ skipped, unsearched }: StrayLogsLeftOut): string[] {
  return [
    skipped.length > 0 &&
      `Stray logs on ${brokerList(skipped)} still hold records of these partitions. If they are no leftovers, do not go on: give them to a broker with the old id, and declare its disks intact.`,
    unsearched.length > 0 &&
      `If ${brokerList(unsearched)} started on old disks under a new id, the records are in -stray folders there. With --host-prefix, the program finds them and brings them back.`,
  ].filter((sentence) => sentence !== false)
}

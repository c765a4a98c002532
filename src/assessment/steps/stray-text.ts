import type { Action, Step } from './step.js'

/** The title and the reason of a `returnLogs` step. `names` is the text for its partitions. */
export function strayWords(
  { broker, isKnown, formerIds, hasOwnReplicas }: Action & { readonly kind: 'returnLogs' },
  names: string,
): Pick<Step, 'title' | 'reason'> {
  if (!isKnown) {
    return {
      title: `Check whether broker ${broker} holds logs of ${names}.`,
      reason: `Broker ${broker} did not report its log directories. If it runs on another broker's disks, it may hold the only records that are left. Make it reachable with Describe permission on the cluster, or skip this step if its disks have no folders of these partitions.`,
    }
  }
  const holds = `Broker ${broker} holds records of ${names}, but is not a replica.`
  const skip = 'Skip this step only if the logs are leftovers, such as those of a deleted topic.'
  const former = formerIds.length === 1 ? formerIds.join() : null
  const match =
    formerIds.length === 0
      ? ''
      : ` Its logs match broker ${formerIds.join(' or ')}, whose disks therefore do not count as lost.`
  const lookUp = former === null ? ' Do not guess the old id: the old server.log has it after "KafkaServer id=".' : ''
  const setId = `set broker.id${former === null ? ' to the old id' : `=${former}`} in meta.properties`
  const declare = formerIds.length === 0 ? ' Declare the disks of that id intact first.' : ''
  const how = hasOwnReplicas
    ? `Stop broker ${broker}, move the disk or these folders back, ${setId} there, and start both brokers. If both are one machine, reassign the partitions of broker ${broker} first, and change only the id.`
    : `Stop broker ${broker}, ${setId} of each log directory, and start it. If its settings have a broker.id, change that too.`
  return {
    title: hasOwnReplicas
      ? `Return the stray logs on broker ${broker} to ${former === null ? 'their old broker' : `broker ${former}`}.`
      : `Bring broker ${broker} back ${former === null ? 'under its old id' : `as broker ${former}`}.`,
    reason: `${holds}${match}${lookUp}${declare} ${how} ${skip}`,
  }
}

import { restartsText } from '../../kafka/cluster/supervised-node.js'
import { brokerList, offsetsText } from '../../lib/text/wording.js'
import { KILL_AFTER_SECONDS } from './step.js'
import { type ActionOf, nodeText, type Words } from './words.js'

const KILL_TEXT = `If SIGTERM has not stopped it after ${KILL_AFTER_SECONDS} s, it has to be killed with SIGKILL.`

/**
 * The title and the reason of a step that stops a node. `names` is the text for the step's partitions. To hold a node
 * is to stop it so that its supervisor, such as systemd, cannot start it again.
 */
export function stopWords(action: ActionOf<'stop'>, names: string): Words {
  const { broker, cause, endangered, restarts, hang, awaitsQuorum, hasFailedAgain, quorumReason } = action
  if (quorumReason !== undefined) return { title: `Stop node ${broker}.`, reason: `${quorumReason} ${KILL_TEXT}` }
  if (hang !== undefined) {
    return {
      title: `Stop ${nodeText(action)}, because it hangs.`,
      reason: `${hang} Its disks can be read, and a new process can start, only once it has stopped. ${KILL_TEXT}`,
    }
  }
  if (awaitsQuorum) {
    return {
      title: `Hold node ${broker} down, before it gets a quorum.`,
      reason: `Other nodes are being restarted. Once they form a quorum, Kafka could make broker ${broker} a partition's leader before its logs are compared with theirs.`,
    }
  }
  if (cause === 'restarts') {
    const state = restarts === undefined ? `Node ${broker} has not stopped yet.` : restartsText(broker, restarts)
    return {
      title: `Hold node ${broker} down, to end its restarts.`,
      reason: `${state} The node must not start while its disks are read and remedied.`,
    }
  }
  if (cause === 'repair') {
    return {
      title: `Stop broker ${broker} for the repair of its disk.`,
      reason: hasFailedAgain
        ? `The directory has failed since the last start, so a restart alone changes nothing. Once the broker has stopped, find the cause in its log, or with "kafka-recovery inspect --host-prefix env" on its host.`
        : 'Kafka uses a failed directory again only after a restart.',
    }
  }
  if (cause === 'copy') {
    return {
      title: `Stop broker ${broker} for the copy.`,
      reason: `Its logs of ${names} can be replaced only while it is stopped.`,
    }
  }
  const others = brokerList(endangered.brokers)
  if (cause === 'unflushed') {
    return {
      title: `Stop broker ${broker} again: it had been killed, and must wait for ${others}.`,
      reason: `Broker ${broker} was killed, and may have lost its newest records of ${names}. While it runs, Kafka can elect it as ${others} starts, and truncate the only other copy.`,
    }
  }
  const [deletes, their] = endangered.brokers.length === 1 ? ['deletes', 'its'] : ['delete', 'their']
  const amount = endangered.isEmpty && endangered.offsets > 0 ? ` (${offsetsText(endangered.offsets)})` : ''
  const loss = endangered.isEmpty ? `${deletes} ${their} records${amount}` : `${deletes} the records that it lacks`
  const log = endangered.isEmpty ? 'an emptied' : 'a shorter'
  return {
    title: `Stop broker ${broker}.`,
    reason:
      cause === 'leads'
        ? `Broker ${broker} serves ${log} log of ${names}. On returning, ${others} ${loss}.`
        : `Broker ${broker} has ${log} log of ${names}. If it becomes leader, ${others} ${loss}.`,
  }
}

import { LONGEST_PAUSE_MS } from '../../kafka/cluster/supervised-node.js'
import type { ActionOf, Words } from './words.js'

export function waitWords(action: ActionOf<'wait'>, names: string): Words {
  const { broker } = action
  switch (action.until) {
    case 'held':
      return {
        title: `Wait until broker ${broker} has stayed down for ${action.seconds} s.`,
        reason:
          'A supervisor may already be restarting it. The wait starts over whenever the node answers, registers or fetches metadata.',
      }
    case 'answers':
      return {
        title: `Wait for broker ${broker} to report its logs.`,
        reason:
          'Within 30 s it shows whether the broker only pauses, or has stopped or hangs. If it is only slow, raise --request-timeout-ms.',
      }
    case 'vote':
      return {
        title: `Wait to see whether node ${broker} still runs as a controller.`,
        reason:
          'The node still counts as a live voter, although its broker is down. If it has only just stopped, that changes within 10 s.',
      }
    case 'voterCaughtUp':
      return {
        title: `Wait for node ${broker} to catch up with the controller quorum.`,
        reason: 'Its metadata log is behind, and the quorum needs its vote.',
      }
    case 'started':
      return {
        title: `Wait for broker ${broker}, which is starting.`,
        reason: 'Its process runs, and does not serve yet. A restart would begin the recovery of its logs again.',
      }
    case 'notRestarted':
      return {
        title: `Wait to see whether something restarts broker ${broker}.`,
        reason: `Its start has just failed. After a remedy, a supervisor's next attempt would start it out of turn. This takes ${LONGEST_PAUSE_MS / 1_000} s at most. Skip it if nothing restarts the broker.`,
      }
    case 'fenced':
      return {
        title: 'Wait for the new quorum to settle.',
        reason:
          `The controllers elect a leader, and from Kafka 4.0 on they fence the stopped brokers. That takes about 10 s, and decides which broker Kafka would elect for each partition. ${action.problem ?? ''}`.trim(),
      }
    case 'freshView':
      if (broker !== null) {
        return {
          title: `Wait for broker ${broker} to catch up with the controller.`,
          reason:
            'Its metadata is stale, so it sends clients to former leaders. If that lasts, reconnect or restart it.',
        }
      }
      return {
        title: 'Wait for a broker that has caught up with the controller.',
        reason: 'The metadata that was read may be stale, and may show dead brokers as leaders.',
      }
    case 'moves':
      return {
        title: 'Wait for the controller to report the pending reassignments.',
        reason: `Until then, no replica of ${names} can be replaced.`,
      }
    case 'coordinators':
      return {
        title: `Wait for the coordinators to load ${names}.`,
        reason: 'The consumer groups and transactions there cannot work until then. A large log can take minutes.',
      }
    case 'caughtUp':
      return {
        title: `Wait for the followers of ${names} to catch up.`,
        reason:
          'An earlier stop would take these partitions offline, or make them refuse writes. Any partition that is offline stays so meanwhile.',
      }
    case 'minIsr':
      return {
        title: `Wait for the followers of ${names} to catch up.`,
        reason: 'Writes with acks=all fail until enough replicas are in sync (min.insync.replicas).',
      }
  }
}

import type { Capabilities } from '../../kafka/cluster/cluster.js'
import type { BrokerState, ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { RefusalReason } from '../../lib/refused.js'
import { readOnlyText } from '../../lib/text/wording.js'
import type { MethodChoice } from './election-method.js'

/** Why nothing may be elected, found before anyone is asked to confirm. Without a quorum it is no refusal, but a state of the cluster. */
export interface ElectionRefusal {
  readonly reason:
    | Extract<RefusalReason, 'readOnly' | 'unfinishedJournal'>
    | 'notAllowed'
    | 'methodNotNamed'
    | 'mixedClusters'
    | 'noQuorum'
    | 'notDown'
  /** One line: what, and what to do. */
  readonly text: string
}

/** What of a cluster, of earlier runs, and of how this program was started, forbids every election; null: nothing does. */
export function electionRefusal(
  { problems, brokers }: Pick<ClusterSnapshot, 'problems' | 'brokers'>,
  { method, mayElect }: Pick<Capabilities, 'method' | 'mayElect'>,
  asked: {
    readonly readOnly: boolean
    readonly method: MethodChoice
    /** The description of an unfinished journal of this cluster; null: there is none. */
    readonly unfinished: string | null
    /** The broker under repair, whose partitions are elected without it; null: none is. */
    readonly whileDown: number | null
  },
): ElectionRefusal | null {
  if (asked.readOnly) {
    return {
      reason: 'readOnly',
      text: readOnlyText('nothing is elected'),
    }
  }
  if (mayElect === false) {
    return {
      reason: 'notAllowed',
      text: 'not allowed: nothing is elected, this user lacks Alter on the cluster (AlterPartitionReassignments, ElectLeaders); `kafka-recovery check` prints the ACL to add',
    }
  }
  if (method === null && asked.method === 'auto') {
    return {
      reason: 'methodNotNamed',
      text: 'these brokers are not known to be Kafka (neither KRaft nor ZooKeeper mode): nothing is elected unless the method is named: --election-method reorder (or unclean)',
    }
  }
  const mixed = problems.find(({ code }) => code === 'mixedClusters')
  if (mixed !== undefined) return { reason: 'mixedClusters', text: mixed.text }
  if (asked.unfinished !== null) return { reason: 'unfinishedJournal', text: asked.unfinished }
  const noQuorum = problems.find(({ code }) => code === 'noQuorum')
  if (noQuorum !== undefined) return { reason: 'noQuorum', text: noQuorum.text }
  const repaired = brokers.find(({ id }) => id === asked.whileDown)
  const up = repaired === undefined ? null : upRefusal(repaired.id, repaired.state)
  return up === null ? null : { reason: 'notDown', text: up }
}

/**
 * Why nothing may be elected without a broker that is not down, one line; null: it is down. What it led last could otherwise come back to it in the
 * middle.
 */
export function upRefusal(broker: number, state: BrokerState): string | null {
  return state === 'down' ? null : `broker ${broker} is ${state}: stop it first, and wait until it is down`
}

import type { Capabilities } from '../../kafka/cluster/cluster.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { RefusalReason } from '../../lib/refused.js'
import { readOnlyText } from '../../lib/text/wording.js'
import type { MethodChoice } from './election-method.js'

/**
 * Why nothing may be elected. It is checked before the operator is asked to confirm. `noQuorum` is listed here too,
 * although it is a state of the cluster rather than a refusal.
 */
export interface ElectionRefusal {
  readonly reason:
    | Extract<RefusalReason, 'readOnly' | 'unfinishedJournal'>
    | 'notAllowed'
    | 'methodNotNamed'
    | 'mixedClusters'
    | 'noQuorum'
  /** One line that says what is wrong, and what to do. */
  readonly text: string
}

/** Returns the first fact about the options, the cluster or earlier runs that forbids every election, or null. */
export function electionRefusal(
  { problems }: Pick<ClusterSnapshot, 'problems'>,
  { method, mayElect }: Pick<Capabilities, 'method' | 'mayElect'>,
  asked: {
    readonly readOnly: boolean
    readonly method: MethodChoice
    /** The description of an unfinished journal of this cluster, or null if there is none. */
    readonly unfinished: string | null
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
  return noQuorum === undefined ? null : { reason: 'noQuorum', text: noQuorum.text }
}

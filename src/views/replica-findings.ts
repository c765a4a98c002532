import type { ReplicaFindings } from '../incident/outcome/replica-checks.js'
import { groupByTopic, partitionName, someNames } from '../kafka/cluster/snapshot.js'
import { count, counted } from '../lib/text/wording.js'
import type { Fact } from './document.js'

// The statements about what the checks after a recovery have found: deleted records that are served again, replicas
// whose records differ, and transactions that have lost their end marker.

/** Maximum partitions that one statement names with their offsets. */
const LISTED = 8

function listed<Entry>(entries: readonly Entry[], textOf: (entry: Entry) => string): string {
  const more = entries.length > LISTED ? ` and ${count(entries.length - LISTED)} more (see incident show --json)` : ''
  return `${entries.slice(0, LISTED).map(textOf).join(', ')}${more}`
}

const UNSHOWN_DELETION =
  'No step deletes records unless a replica shows that the deletion covered them. If you had deleted those, do that again with kafka-delete-records.sh, but keep the new records above an offset that is named here. Retention repeats its own deletions'

export function servedAgainFacts({ servedAgain }: ReplicaFindings): Fact[] {
  if (servedAgain === undefined) return []
  const where = listed(
    servedAgain,
    (one) => `${partitionName(one)} below ${one.end === null ? 'an unknown offset' : `offset ${one.end}`}`,
  )
  // Kafka writes the epoch history in the background, so one request can leave its trace in only some of its partitions.
  const topics = listed([...groupByTopic(servedAgain).keys()], String)
  const isUnshown = servedAgain.some(({ end, likelyEnd }) => end === null || end !== likelyEnd)
  const advice = [
    ...(servedAgain.some(({ likelyEnd }) => likelyEnd !== undefined)
      ? ['To delete them, run recover --step repeatDeletion']
      : []),
    ...(isUnshown ? [UNSHOWN_DELETION] : []),
  ]
  const text = `consumers can read records again that seem to have been deleted, in ${where}. Other partitions, of ${topics} or any other topic, may serve deleted records again too, because a kill can leave no trace of a deletion. ${advice.join('. ')}`
  return [['Old records', text, 'warning']]
}

/** The replicas that differ or may differ, and what repairs or settles that. */
export function differenceFacts({ differing, mayDiffer }: ReplicaFindings): Fact[] {
  const facts: Fact[] = []
  if (differing !== undefined) {
    const where = listed(
      differing,
      (one) => `${partitionName(one)} on broker ${one.broker} (offsets ${one.from} to ${one.to})`,
    )
    const kind = differing.some(({ isDamaged }) => isDamaged) ? 'damaged or truncated' : 'truncated'
    const text = `Kafka has left ${kind} records in ${where}. Such a replica serves other records whenever it leads, or never gets in sync. To repair it, run recover --step repairReplicas once its broker runs and the other replicas are in sync`
    facts.push(['REPLICAS DIFFER', text, 'danger'])
  }
  if (mayDiffer !== undefined) {
    const text = `the replicas of ${someNames(mayDiffer)} may hold different records at their oldest offsets, where Kafka does not compare them. Run status once they are all in sync: it compares their batches, which needs Read on their topics`
    facts.push(['Not checked', text, 'unknown'])
  }
  return facts
}

export function agreementFacts({ agreeing }: ReplicaFindings): Fact[] {
  return agreeing === undefined
    ? []
    : [['Checked', `the in-sync replicas of ${counted(agreeing, 'partition')} agree in the batches that were sampled`]]
}

const AFTER_FAILED_CHECK = {
  unread:
    'One that is open may block read_committed consumers, or may still be running, so no step aborts it. Check that this user has Read on these topics and on __transaction_state, and Describe on all transactional ids. Then run recover again',
  unsearched: 'Their leaders did not return the records around the outage. After a minute, status tries again',
  unsupported: 'That needs Kafka 2.8, so check that read_committed consumers advance there',
} as const

export function transactionFacts({ transactions = [] }: ReplicaFindings): Fact[] {
  return [...Map.groupBy(transactions, ({ kind }) => kind)].map(([kind, some]): Fact => {
    const where = listed(some, (one) => `${partitionName(one)} at offset ${one.offset}`)
    if (kind === 'open')
      return [
        'BLOCKED',
        `read_committed consumers stop in ${where}, where a transaction has lost its end marker. Before its producer goes on, run recover --step abortTransactions`,
        'danger',
      ]
    if (kind === 'stuck')
      return [
        'BLOCKED',
        `producers cannot use the transactional id ${listed(some, (one) => JSON.stringify(one.transactionalId))}. Its coordinator has lost records, and Kafka can never end the old transaction to which it has returned. Restart the application with a new transactional.id`,
        'danger',
      ]
    if (kind === 'merged')
      return [
        'Transactions',
        `aborted records may be visible, or committed ones hidden, in ${where}. A transaction has lost its end marker there, and shares the outcome of its producer's next one. Check those records in the application`,
        'warning',
      ]
    if (kind === 'maybeMerged')
      return [
        'Transactions',
        `a transaction spans the outage in ${where}. Its producer uses the old transaction protocol, so the log does not show whether an end marker is lost there. If one is, aborted records may be visible, or committed ones hidden. Check those records in the application`,
        'unknown',
      ]
    const partitions = [...new Map(some.map((one) => [partitionName(one), one])).values()]
    return [
      'Not checked',
      `the transactions of ${someNames(partitions)} could not be checked for lost end markers. ${AFTER_FAILED_CHECK[kind === 'ending' ? 'unsearched' : kind]}`,
      'unknown',
    ]
  })
}

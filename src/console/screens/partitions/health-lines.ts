import { type ClusterSnapshot, partitionName } from '../../../kafka/cluster/snapshot.js'
import { counted } from '../../../lib/text/wording.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import { pad } from '../../../views/layout/cut.js'
import type { Token } from '../../../views/layout/line.js'
import { type Line, span } from '../../../views/layout/line.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import type { ConsoleData } from '../../model/console-data.js'
import { noticeSentence } from '../activity/notice-sentence.js'
import { controllersText, countsOf, missingBrokers, reachabilityIn } from './counts.js'

interface Fact {
  readonly name: string
  readonly text: string
  readonly token: Token
}

/** Columns for the names. */
const NAMES = 16

/** How a cluster stands that has a leader for every partition: what is watched, and whether anything else is wrong. */
export function healthLines({ watched, notices }: ConsoleData, width: number): Line[] {
  const { snapshot } = watched
  if (snapshot === null) return []
  const last = notices.at(-1)
  const facts: readonly Fact[] = [
    brokersFact(snapshot),
    {
      name: 'Controllers',
      text: controllersText(snapshot),
      token: snapshot.quorum?.leader === null ? 'danger' : 'plain',
    },
    replicasFact(snapshot, reachabilityIn(snapshot).viewIsOld !== null),
    logDirsFact(snapshot),
    {
      name: 'Last change',
      text: last === undefined ? 'none since this console opened' : noticeSentence(last),
      token: 'plain',
    },
  ]
  return facts.flatMap(({ name, text, token }) =>
    wrapSentence(text, width - NAMES - 1).map(
      (part, index): Line => [span('muted', ` ${pad(index === 0 ? name : '', NAMES, 'left')}`), span(token, part)],
    ),
  )
}

/** The good news, with its number. Leaders that cannot serve, or do not answer, are left out of it. */
export function everyLeader(snapshot: ClusterSnapshot): string {
  const partitions = snapshot.partitions.length
  const reachability = reachabilityIn(snapshot)
  const unanswered = new Set([...reachability.unserved, ...reachability.ledByUnreachable].map(partitionName)).size
  if (partitions === 0) return 'The cluster shows no partitions. Watching.'
  if (unanswered > 0) {
    return `${wholeNumber(partitions - unanswered)} of ${counted(partitions, 'partition')} ${partitions - unanswered === 1 ? 'has' : 'have'} a leader that ${reachability.unserved.length === 0 ? 'answers' : 'serves'}. Watching.`
  }
  return partitions === 1
    ? 'The only partition has a leader. Watching.'
    : `All ${wholeNumber(partitions)} partitions have a leader. Watching.`
}

function brokersFact({ brokers }: ClusterSnapshot): Fact {
  const all = brokers.length
  const up = brokers.filter(({ state }) => state === 'up')
  const missing = missingBrokers(brokers).map(({ state, ids }) => `${state} ${ids.join(' ')}`)
  if (missing.length === 0) return { name: 'Brokers', text: `all ${wholeNumber(all)} up`, token: 'ok' }
  const text = `${wholeNumber(up.length)} of ${wholeNumber(all)} up, ${missing.join(', ')}: see [3]`
  return { name: 'Brokers', text, token: 'offline' }
}

function replicasFact(snapshot: ClusterSnapshot, isOld: boolean): Fact {
  const { partitions, outOfSync, underMinIsr } = countsOf(snapshot)
  if (outOfSync === 0 && underMinIsr === 0 && isOld) {
    return { name: 'Replicas', text: 'in sync when the metadata was written', token: 'unknown' }
  }
  if (outOfSync === 0 && underMinIsr === 0) {
    return { name: 'Replicas', text: 'all in sync', token: partitions === 0 ? 'plain' : 'ok' }
  }
  const below = underMinIsr === 0 ? '' : `; ${wholeNumber(underMinIsr)} below min ISR`
  const text = `${wholeNumber(outOfSync)} of ${counted(partitions, 'partition')} ${outOfSync === 1 ? 'is' : 'are'} under-replicated${below}`
  return { name: 'Replicas', text, token: 'warning' }
}

function logDirsFact({ logDirs, brokers }: ClusterSnapshot): Fact {
  const name = 'Log directories'
  if (logDirs === null) return { name, text: 'not read yet', token: 'unknown' }
  const count = (wanted: string) => logDirs.filter(({ state }) => state === wanted).length
  const failed = count('offline')
  const reporting = new Set(logDirs.filter(({ state }) => state !== 'unknown').map(({ broker }) => broker))
  const silent = brokers.filter(({ id }) => !reporting.has(id)).map(({ id }) => id)
  const text = [
    ...(failed > 0 ? [`${wholeNumber(failed)} FAILED: see [2]`] : []),
    `${wholeNumber(count('online'))} online`,
    ...(silent.length > 0 ? [`not reported by ${silent.join(' ')}`] : []),
  ].join('; ')
  return { name, text, token: failed > 0 ? 'danger' : silent.length > 0 ? 'unknown' : 'ok' }
}

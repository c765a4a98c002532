import { type ClusterSnapshot, partitionName } from '../../../kafka/cluster/snapshot.js'
import { count, counted } from '../../../lib/text/wording.js'
import { type Document, type Fact, facts } from '../../../views/document.js'
import { glyphsFor } from '../../../views/layout/glyphs.js'
import type { Line } from '../../../views/layout/line.js'
import { documentLines } from '../../../views/render.js'
import type { ConsoleData } from '../../model/console-data.js'
import { noticeSentence } from '../activity/notice-sentence.js'
import { controllersFact, countsOf, missingBrokers, reachabilityIn } from '../listing/counts.js'

/** The state of a cluster that has a leader for every partition. */
export function healthFacts({ watched: { snapshot }, notices }: ConsoleData): Document {
  if (snapshot === null) return []
  const last = notices.at(-1)
  return facts(brokersFact(snapshot), controllersFact(snapshot), replicasFact(snapshot), logDirsFact(snapshot), [
    'Last change',
    last === undefined ? 'none since this console opened' : noticeSentence(last),
  ])
}

/** The facts that fit whole into this many rows, and at least the first. */
export function healthLines(data: ConsoleData, width: number, rows: number): Line[] {
  const all = healthFacts(data).flatMap((block) => ('facts' in block ? block.facts : []))
  const page = { width, all: true, glyphs: glyphsFor({ unicode: false }) }
  const choices = all.map((_, index) => documentLines(facts(...all.slice(0, index + 1)), page))
  return (choices.findLast(({ length }) => length <= rows) ?? choices[0] ?? []).map((make) => make())
}

/** The good news, with its number. Leaders that cannot serve, or do not answer, are left out of it. */
export function everyLeader(snapshot: ClusterSnapshot): string {
  const partitions = snapshot.partitions.length
  const reachability = reachabilityIn(snapshot)
  const unanswered = new Set([...reachability.unserved, ...reachability.ledByUnreachable].map(partitionName)).size
  if (partitions === 0) return 'The cluster shows no partitions.'
  if (unanswered > 0) {
    return `${count(partitions - unanswered)} of ${counted(partitions, 'partition')} ${partitions - unanswered === 1 ? 'has' : 'have'} a leader that ${reachability.unserved.length === 0 ? 'answers' : 'serves'}.`
  }
  return partitions === 1 ? 'The only partition has a leader.' : `All ${count(partitions)} partitions have a leader.`
}

function brokersFact({ brokers }: ClusterSnapshot): Fact {
  const up = brokers.filter(({ state }) => state === 'up').length
  const missing = missingBrokers(brokers).map(({ state, ids }) => `${state} ${ids.join(' ')}`)
  if (missing.length === 0) return ['Brokers', `all ${count(up)} up`, 'ok']
  return ['Brokers', `${count(up)} of ${count(brokers.length)} up, ${missing.join(', ')}: see [3]`, 'offline']
}

function replicasFact(snapshot: ClusterSnapshot): Fact {
  const { partitions, outOfSync, underMinIsr } = countsOf(snapshot)
  if (outOfSync + underMinIsr > 0) {
    const below = underMinIsr === 0 ? '' : `; ${count(underMinIsr)} under min ISR`
    const share = `${count(outOfSync)} of ${counted(partitions, 'partition')} ${outOfSync === 1 ? 'is' : 'are'}`
    return ['Replicas', `${share} under-replicated${below}`, 'warning']
  }
  if (reachabilityIn(snapshot).viewIsOld !== null)
    return ['Replicas', 'in sync when the metadata was written', 'unknown']
  return ['Replicas', 'all in sync', partitions === 0 ? 'plain' : 'ok']
}

function logDirsFact({ logDirs, brokers }: ClusterSnapshot): Fact {
  if (logDirs === null) return ['Log directories', 'not read yet', 'unknown']
  const number = (wanted: string): number => logDirs.filter(({ state }) => state === wanted).length
  const failed = number('offline')
  const reporting = new Set(logDirs.filter(({ state }) => state !== 'unknown').map(({ broker }) => broker))
  const silent = brokers.filter(({ id }) => !reporting.has(id)).map(({ id }) => id)
  const parts = [
    ...(failed > 0 ? [`${count(failed)} FAILED: press 2`] : []),
    `${count(number('online'))} online`,
    ...(silent.length > 0 ? [`not reported by ${silent.join(' ')}`] : []),
  ]
  return ['Log directories', parts.join('; '), failed > 0 ? 'danger' : silent.length > 0 ? 'unknown' : 'ok']
}

import { affectedBy, type Failure, type FailureCost, type FailureCosts } from '../assessment/failure-costs.js'
import { count, counted } from '../lib/text/wording.js'
import { type Document, type Fact, facts, sentences, table } from './document.js'
import { listText } from './grouping.js'
import type { Column } from './layout/columns.js'
import { span } from './layout/line.js'

/** The names that one line has room for. */
const NAMES = 3

/**
 * What one failure would cost, the worst first.
 * @param rows the most failures to list. Null lists all, with all their topics.
 */
export function failureCostsView(costs: FailureCosts, rows: number | null): Document {
  const { singleReplicaTopics, uncleanTopics, unknown } = costs
  const names = (all: readonly (string | number)[]): string => listText(all, rows === null ? all.length : NAMES)
  const topicsFact = (label: string, topics: readonly string[]): Fact | null =>
    topics.length === 0 ? null : [label, names(topics), 'warning']
  const failures = withoutOnlyDirs(costs.failures)
  const costly = failures.filter((cost) => !isHarmless(cost, costs))
  const listed = costly.slice(0, rows ?? costly.length)
  const doubts = unknownTexts(costs, names)
  const [more, harmless] = [costly.length - listed.length, failures.length - costly.length]
  const asKnown = doubts.length === 0 ? '' : ', as far as is known'
  const rest =
    costly.length === 0
      ? `No single failure takes a partition offline or blocks its writes${asKnown}.`
      : more > 0
        ? `--all lists ${counted(more, 'more failure')}, and all topics.`
        : harmless > 0
          ? `No other single failure affects a partition${asKnown}.`
          : null
  return [
    ...table(columnsFor(listed, !unknown.quorum, names), listed),
    ...sentences([failures.length === 0 ? 'No broker runs, so no failure can be predicted.' : rest]),
    ...facts(
      topicsFact('One replica', singleReplicaTopics),
      topicsFact('Unclean elections', uncleanTopics),
      doubts.length === 0 ? null : ['Unknown', doubts.join('; '), 'unknown'],
    ),
  ]
}

/** The failure of a broker's only log directory is that of the broker, which has its own row. */
function withoutOnlyDirs(costs: readonly FailureCost[]): FailureCost[] {
  const brokers = costs.flatMap(({ failure }) => (failure.kind === 'logDir' ? failure.broker : []))
  return costs.filter(
    ({ failure }) => failure.kind !== 'logDir' || brokers.indexOf(failure.broker) < brokers.lastIndexOf(failure.broker),
  )
}

/** That the voters are unknown is said once, and not in a row for each failure. */
function isHarmless(cost: FailureCost, { unknown }: FailureCosts): boolean {
  return affectedBy(cost).length === 0 && cost.quorum === (unknown.quorum ? 'unknown' : 'survives')
}

function columnsFor(
  listed: readonly FailureCost[],
  hasVoters: boolean,
  names: (all: readonly string[]) => string,
): Column<FailureCost>[] {
  const partitions = (title: string, of: (cost: FailureCost) => readonly unknown[]): Column<FailureCost> => ({
    title,
    align: 'right',
    cell: (cost) => `${count(of(cost).length)}${cost.unknown.length === 0 ? '' : ' + ?'}`,
  })
  const quorum: Column<FailureCost> = {
    title: 'QUORUM',
    cell: (cost) => (cost.quorum === 'lost' ? span('danger', 'LOST') : cost.quorum),
  }
  const hasUnclean = listed.some(({ electedUncleanly }) => electedUncleanly.length > 0)
  const topicsOf = (cost: FailureCost): string => names([...new Set(affectedBy(cost).map(({ topic }) => topic))]) || '-'
  return [
    { title: 'IF THIS FAILS', cut: 'middle', cell: ({ failure }) => failureText(failure) },
    partitions('OFFLINE', (cost) => cost.offline),
    ...(hasUnclean ? [partitions('UNCLEAN', (cost) => cost.electedUncleanly)] : []),
    partitions('NO WRITES', (cost) => cost.refusingWrites),
    ...(hasVoters ? [quorum] : []),
    { title: 'PARTITIONS OF', cut: 'end', cell: topicsOf },
  ]
}

function failureText(failure: Failure): string {
  switch (failure.kind) {
    case 'broker':
      return `broker ${failure.broker}`
    case 'controller':
      return `controller ${failure.controller}`
    case 'rack':
      return `rack ${failure.rack}`
    case 'logDir':
      return `broker ${failure.broker} ${failure.path}`
  }
}

function unknownTexts(
  { unknown, failures }: FailureCosts,
  names: (all: readonly (string | number)[]) => string,
): string[] {
  const { quorum, racksOf, logDirsOf, settingsOf, uncleanDefault, hiddenTopics } = unknown
  const of = (kind: string, all: readonly (string | number)[]): string =>
    `${kind}${all.length === 1 ? '' : 's'} ${names(all)}`
  const hasRacks = failures.some(({ failure }) => failure.kind === 'rack')
  return [
    quorum && 'whether the quorum or ZooKeeper survives',
    racksOf.length > 0 && (hasRacks ? `the rack of ${of('node', racksOf)}` : 'the racks (broker.rack is not set)'),
    logDirsOf.length > 0 && `the log directories of ${of('broker', logDirsOf)}`,
    settingsOf.length > 0 && `the settings of ${of('topic', settingsOf)}`,
    uncleanDefault && "the controllers' own default for unclean elections",
    hiddenTopics && 'the topics that the brokers have not listed for this user',
  ].filter((text) => text !== false)
}

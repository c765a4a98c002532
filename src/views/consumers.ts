import type { Assessment } from '../assessment/assessment.js'
import type { AffectedGroup, ConsumerReport } from '../incident/consumers/consumer-report.js'
import { consumerReportOf } from '../incident/consumers/consumer-report.js'
import { isRecent } from '../incident/outcome/lifecycle.js'
import type { GroupMove } from '../incident/state/group-events.js'
import { needsMove } from '../incident/state/truncation.js'
import { OFFSETS_TOPIC } from '../kafka/cluster/consumers.js'
import { partitionName, someNames } from '../kafka/cluster/snapshot.js'
import { capitalized, count, counted } from '../lib/text/wording.js'
import { type Document, type Fact, section, sentences, table } from './document.js'

/** Maximum groups that the sentences name. The table has all of them. */
const NAMED_GROUPS = 5

/** The wording of each outcome. The order matters: `worstFirst` sorts by it. */
const OUTCOME_WORDS: Readonly<Record<AffectedGroup['outcome'], string>> = {
  skips: 'skips',
  maySkip: 'may skip',
  noOffset: 'has no offset',
  goesBack: 'goes back',
  moved: 'moved back',
  wentBack: 'went back',
}

function worstFirst(groups: readonly AffectedGroup[]): AffectedGroup[] {
  const order = Object.keys(OUTCOME_WORDS)
  return groups.toSorted((a, b) => order.indexOf(a.outcome) - order.indexOf(b.outcome) || b.skips - a.skips)
}

/** "group a", "groups a, b and 3 more". */
function groupNames(groups: readonly string[]): string {
  const names = [...new Set(groups)]
  const more = names.length > NAMED_GROUPS ? ` and ${count(names.length - NAMED_GROUPS)} more` : ''
  return `${names.length === 1 ? 'group' : 'groups'} ${names.slice(0, NAMED_GROUPS).join(', ')}${more}`
}

function canBeMoved({ outcome, active, resetTo }: AffectedGroup): boolean {
  return needsMove({ outcome, isActive: active, ...(resetTo !== undefined && { shareStart: resetTo }) })
}

function willBeMoved(group: AffectedGroup, isRewindPlanned: boolean): boolean {
  return isRewindPlanned && canBeMoved(group)
}

/** Whether a group skips records even after all planned steps. */
export function hasSkippingGroup(report: ConsumerReport | undefined, isRewindPlanned = false): boolean {
  return report?.groups.some((group) => group.skips > 0 && !willBeMoved(group, isRewindPlanned)) === true
}

/** One clause for the partitions in which a group has the same outcome. */
function groupText(
  { group, outcome, resetTo }: AffectedGroup,
  same: readonly AffectedGroup[],
  willMove: boolean,
): string {
  // The ranges of several truncations of one partition overlap, so only the largest counts.
  const byPartition = [...Map.groupBy(same, partitionName).values()]
  const total = (key: 'skips' | 'repeats'): number =>
    byPartition.reduce((sum, entries) => sum + Math.max(...entries.map((entry) => entry[key] ?? 0)), 0)
  const names = someNames(byPartition.flatMap((entries) => entries.slice(0, 1)))
  const skipped = `up to ${counted(total('skips'), 'record')} of ${names}`
  const averted = `is moved back in a last step, so as not to skip ${skipped}`
  const effects: typeof OUTCOME_WORDS = {
    skips: willMove ? averted : `will SKIP ${skipped} unless it is moved back`,
    maySkip: willMove ? averted : `may SKIP ${skipped}`,
    noOffset: `has lost its offset in ${names}, so it starts by auto.offset.reset`,
    goesBack: willMove
      ? `is moved back in ${names} in a last step, in case its client does not check leader epochs`
      : `goes back in ${names} if its client checks leader epochs, as Kafka's does`,
    moved: `was moved back in ${names}`,
    wentBack: `reads the new log of ${names}`,
  }
  const isUnbounded = same.some(({ repeats }) => repeats === null)
  const repeated = isUnbounded ? 'records' : `up to ${counted(total('repeats'), 'record')}`
  const twice = isUnbounded || total('repeats') > 0 ? `, and may read ${repeated} twice` : ''
  return `${resetTo === undefined ? 'group' : 'share group'} ${group} ${effects[outcome]}${twice}`
}

/** What to do about the groups that skip records. */
function adviceTexts(groups: readonly AffectedGroup[], isRewindPlanned: boolean): string[] {
  const skipping = groups.filter(({ skips }) => skips > 0)
  const movable = skipping.filter(canBeMoved).map(({ group }) => group)
  const move = `keep the consumers of ${groupNames(movable)} stopped until ${isRewindPlanned ? 'the last step' : 'recover --rewind-consumers'} has moved the offsets back`
  const reset =
    "stop a share group's consumers, and run kafka-share-groups.sh --reset-offsets with the offsets that incident show lists"
  return [...(movable.length > 0 ? [move] : []), ...(movable.length < skipping.length ? [reset] : [])]
}

function lostCommitsText({ lostCommits }: ConsumerReport): string {
  const names = someNames(lostCommits.map(({ partition }) => ({ topic: OFFSETS_TOPIC, partition })))
  const groups = lostCommits.flatMap((lost) => lost.groups)
  const who = groups.length === 0 ? 'groups' : groupNames(groups)
  return `the newest commits in ${names} may be lost, so ${who} may read records again. A group with no commit left starts by auto.offset.reset, which can skip records`
}

/** The affected groups, what to do, and what is unknown. */
export function consumerFacts(report: ConsumerReport | undefined, isRewindPlanned = false): Fact[] {
  if (report === undefined) return []
  const { groups, lostCommits, notRead } = report
  // A move averts a certain skip and a possible one with the same sentence.
  const kindOf = (one: AffectedGroup): string =>
    one.skips > 0 && willBeMoved(one, isRewindPlanned) ? 'skips' : one.outcome
  const kinds = [...Map.groupBy(worstFirst(groups), (one) => `${kindOf(one)} ${one.group}`).values()]
  const others = kinds.slice(NAMED_GROUPS).flatMap((same) => same.map(({ group }) => group))
  const fact = (text: string, token: Fact[2] = 'warning'): Fact => ['Consumers', text, token]
  return [
    ...kinds.slice(0, NAMED_GROUPS).flatMap((same) =>
      same.slice(0, 1).map((first) => {
        const willMove = willBeMoved(first, isRewindPlanned)
        return fact(groupText(first, same, willMove), first.skips > 0 && !willMove ? 'danger' : 'plain')
      }),
    ),
    ...(others.length === 0
      ? []
      : [fact(`the truncation also affects ${groupNames(others)}; the dry run and incident show list each`)]),
    ...adviceTexts(groups, isRewindPlanned).map((text) => fact(text)),
    ...(lostCommits.length === 0 ? [] : [fact(lostCommitsText(report))]),
    ...(notRead.length === 0 ? [] : [fact(`the effect on some groups is unknown: ${notRead.join('; ')}`, 'unknown')]),
  ]
}

const LOST_COMMITS = 'Groups may lose their newest commits, and then repeat or skip records.'

/** `consumerFacts` for a dry run: sentences without labels, with lost commits and unread groups only summarized. */
export function consumerSentences(report: ConsumerReport | undefined, isRewindPlanned = false): Document {
  const known = consumerFacts(report && { ...report, lostCommits: [], notRead: [] }, isRewindPlanned)
  return [
    ...known.flatMap(([, text, token]) => sentences([`${capitalized(text)}.`], token)),
    ...sentences([report?.lostCommits.length ? LOST_COMMITS : null], 'warning'),
    ...sentences([report?.notRead.length ? 'The effect on some groups is unknown.' : null], 'unknown'),
  ]
}

/** One clause for the state of the cluster. Empty if no group is known to be at risk. */
export function skippingGroupsText({ incident: { progress }, reading }: Assessment): string {
  const groups = isRecent(progress, reading.snapshot.readAt)
    ? consumerReportOf(progress, reading.missingFolders).groups
    : []
  const names = groups.flatMap(({ group, skips }) => (skips > 0 ? group : []))
  return names.length === 0
    ? ''
    : `${groupNames(names)} may SKIP records (stop the consumers, and run recover --rewind-consumers)`
}

/** Every affected group and partition. */
export function consumerSection(report: ConsumerReport | undefined): Document {
  const outcomeCell = ({ outcome, movedFrom, resetTo, skips }: AffectedGroup): string => {
    if (movedFrom !== null) return `moved from ${count(movedFrom)}`
    return resetTo !== undefined && skips > 0 ? `reset it to ${count(resetTo)}` : OUTCOME_WORDS[outcome]
  }
  return section(
    'Consumer groups',
    table<AffectedGroup>(
      [
        { title: 'GROUP', cut: 'middle', cell: ({ group }) => group },
        { title: 'PARTITION', cut: 'middle', cell: partitionName },
        {
          title: 'WAS AT',
          align: 'right',
          drop: 1,
          cell: ({ committed }) => (committed === null ? 'unknown' : count(committed)),
        },
        { title: 'TRUNCATED TO', align: 'right', drop: 2, cell: ({ truncatedTo }) => count(truncatedTo) },
        { title: 'SKIPS', align: 'right', cell: ({ skips }) => count(skips) },
        { title: 'TWICE', align: 'right', cell: ({ repeats }) => (repeats === null ? '?' : count(repeats)) },
        { title: 'OUTCOME', cell: outcomeCell },
      ],
      worstFirst(report?.groups ?? []),
    ),
  )
}

/** What the operator must know before groups are moved back. */
export function rewindTexts(moves: readonly GroupMove[]): string[] {
  const active = moves.flatMap(({ from }) => (from.isActive ? from.group : []))
  const stop = `Stop the consumers of ${groupNames(active)} first: a group with members is not moved. kafka-consumer-groups.sh --describe --members --group NAME lists their hosts.`
  return [
    ...(active.length === 0 ? [] : [stop]),
    'Records that a group has already processed, there or before a replay, arrive twice.',
    'Kafka does not list consumers that assign their own partitions. Stop those too, or they overwrite the move.',
  ]
}

export function rewindTable(moves: readonly GroupMove[]): Document {
  return table<GroupMove>(
    [
      { title: 'GROUP', cut: 'middle', cell: ({ from }) => from.group },
      { title: 'PARTITION', cut: 'middle', cell: partitionName },
      { title: 'OFFSET NOW', align: 'right', cell: ({ from }) => count(from.offset) },
      { title: 'NEW OFFSET', align: 'right', cell: ({ to }) => count(to) },
      { title: 'MEMBERS', cell: ({ from }) => (from.isActive ? 'ACTIVE' : 'none seen') },
    ],
    moves,
  )
}

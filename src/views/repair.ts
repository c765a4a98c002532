import type { Assessment } from '../assessment/assessment.js'
import { type AffectedPartition, type MaybeWiped, onlyCopies } from '../assessment/repair/affected-partitions.js'
import type { RepairFacts, RepairPhase } from '../assessment/repair/facts.js'
import { gateLines } from '../assessment/repair/gate.js'
import { causeWork, diskWork, type HostAction, type HostWork, isEmptied } from '../assessment/repair/host-work.js'
import { costNumbers, type RestartImpact } from '../assessment/repair/impact.js'
import type { RepairMethod } from '../assessment/repair/method.js'
import { type Repair, stepsUpTo } from '../assessment/repair/repair.js'
import { gateFor, nothingText } from '../assessment/repair/run-refusal.js'
import { partitionsText } from '../assessment/steps/words.js'
import { commandExitText } from '../hosts/run-command.js'
import { TRUNCATED_SEGMENTS_ADVICE } from '../incident/detectors/alarm-lines.js'
import { partitionName, someNames, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { asSentence, brokerList, capitalized, count, counted, offsetsText, utcText } from '../lib/text/wording.js'
import { type Document, type Fact, facts, section, sentences, table } from './document.js'
import { namesText } from './grouping.js'
import type { Column } from './layout/columns.js'
import { span, type Token } from './layout/line.js'
import { naming, rebuiltReplicas, standingText } from './log-dirs.js'
import type { Program } from './program.js'

export const PHASE_WORDS: Readonly<Record<RepairPhase, string>> = {
  nothing: 'nothing to repair',
  failed: 'FAILED',
  away: 'the broker is down',
  emptyBack: 'BACK AND EMPTY',
  wiped: 'MAYBE WIPED',
  catchingUp: 'back, catching up',
  unknown: 'not reported',
}

const METHOD_TITLES: Readonly<Record<RepairMethod, string>> = {
  keep: 'keep the directory',
  replace: 'replace the disk',
  remove: 'take the directory out of log.dirs',
}

const METHOD_REASONS: Readonly<Record<Repair['reason'], string>> = {
  operator: 'your choice',
  gone: 'it is out of log.dirs already',
  emptied: 'its log was seen empty, so this is not the old disk',
  onlyCopies: 'it has the only copy of some partitions',
  ledLast: 'it may hold the newest records',
  unread: 'keep the old disk: an election left it unread, so it may hold records that no other replica has',
  full: 'it was nearly full when last seen, so the disk may be good',
  notSeenToFail: 'it was not seen to fail, and its broker is down',
  failed: 'it failed, and is not known to hold the only copy of anything',
  returned: 'how it came back is unknown',
}

export function methodText({ method, reason, changedFrom }: Pick<Repair, 'method' | 'reason' | 'changedFrom'>): string {
  const change = changedFrom === null ? '' : `, CHANGED from "${METHOD_TITLES[changedFrom]}"`
  return `${METHOD_TITLES[method]}${change} (${METHOD_REASONS[reason]})`
}

export function repairHeadline({ path, broker, host, phase }: RepairFacts): string {
  return `${path} on broker ${broker}${host === null ? '' : ` (${host})`}: ${PHASE_WORDS[phase]}`
}

/** Whether the broker still has to be restarted. */
function awaitsRestart({ phase }: RepairFacts): boolean {
  return phase !== 'nothing' && phase !== 'catchingUp' && phase !== 'wiped'
}

/** The repair in a few facts, the gravest first. It never says when to start the broker: the steps do. */
export function repairSummary(repair: Repair): Document {
  const { phase, impact, wiped, path, progress, declared } = repair
  if (phase === 'nothing') return sentences([nothingText(repair)], 'ok')
  if (phase === 'wiped') return sentences(wipedLines(wiped, path), 'danger')
  const isPending = awaitsRestart(repair)
  const erased = `a start with an empty disk would ERASE ${partitionsText(impact.emptiedLeads)} on every broker`
  const dangers = [impact.noGoAhead, ...keepTexts(repair), impact.emptiedLeads.length > 0 ? erased : null]
  const isAssumed = declared === null && repair.method !== 'keep' && !isEmptied(repair)
  const method = isAssumed
    ? `the steps keep its data until you declare this method: ${methodText(repair)}`
    : `${methodText(repair)}${declared === null ? '' : `; treated as ${declared}`}`
  return facts(
    ...dangers.map((text): Fact | null => (isPending && text !== null ? ['Danger', text, 'danger'] : null)),
    ['Held', heldSummary(repair)],
    isPending
      ? ['Method', method, repair.changedFrom === null ? 'plain' : 'warning']
      : ['In sync', `${count(progress.inSync)} of ${count(progress.replicas.length)}. Do not stop the other replicas.`],
  )
}

function heldSummary({ affected, held }: RepairFacts): string {
  if (held.source === 'unknown') return 'UNKNOWN: the directory was never read'
  const some = (kind: AffectedPartition['kind'], text: string): string[] => {
    const { length } = affected.filter((one) => one.kind === kind)
    return length === 0 ? [] : [`${count(length)} ${text}`]
  }
  return [
    `${counted(held.partitions.length, 'partition')}${held.exact ? '' : ' or fewer'}`,
    ...some('leaderless', 'without a leader'),
    ...some('servedElsewhere', 'led by other brokers'),
  ].join(', ')
}

/** Warnings for a disk that has, or may have, the only copy of a partition. */
function keepTexts(repair: RepairFacts): (string | null)[] {
  const { affected, phase, path } = repair
  if (phase !== 'failed' && phase !== 'away') return []
  const disk = isEmptied(repair) ? `the disk that was at ${path} before` : path
  const only = onlyCopies(affected)
  const unknown = affected.filter(({ kind, otherCopies }) => kind === 'leaderless' && otherCopies === 'unknown')
  const unread = brokerList([...new Set(unknown.flatMap((one) => one.unread))].sort((a, b) => a - b))
  const perhaps = someNames(unknown.map(({ state }) => state))
  return [
    only.length === 0 ? null : `KEEP ${disk}, do not format it: it has the only copy of ${someNames(only)}`,
    unknown.length === 0 ? null : `keep ${disk} until ${unread} can be read: it may have the only copy of ${perhaps}`,
  ]
}

/** All about one directory: its state, the cost of a restart, the work on the host, and the broker's steps. */
export function repairReport(repair: Repair, program: Program, all: boolean): Document {
  const { assessment, broker, runs } = repair
  const ran = runs.map((run): Fact => [utcText(run.startedAt), `${run.step}: ${commandExitText(run)}`])
  const restart = [
    ...section(`What a restart of broker ${broker} costs`, restartCost(repair.impact, all)),
    ...section('Find the cause', hostWork(causeWork(repair), program)),
    ...section(`Work on the disk: ${METHOD_TITLES[repair.method]}`, diskAdvice(repair, program)),
  ]
  return [
    { heading: repairHeadline(repair) },
    ...repairSummary(repair),
    ...section('What is known', stateSentences(repair, all), contents(repair, all)),
    ...(awaitsRestart(repair) ? restart : []),
    ...section('Commands that were run', facts(...ran)),
    ...section(`Steps of the recovery, up to the last for broker ${broker}`, stepFacts(assessment, broker)),
  ]
}

function stepFacts(assessment: Assessment, broker: number): Document {
  const first = assessment.done.length + 1
  return facts(...stepsUpTo(assessment, broker).map(({ title }, index): Fact => [String(first + index), title]))
}

function stateSentences(repair: RepairFacts, all: boolean): Document {
  const { broker, path, directory, directories, held, phase, seenEmptiedAt, wiped } = repair
  const { kind } = directory.standing
  const others = directories.filter((other) => other.path !== path && other.standing.kind !== 'online')
  const failedToo = others.flatMap((other) => (kind === 'failed' && other.standing.kind === kind ? other.path : []))
  const isOnlyDown = phase === 'away' && !isEmptied(repair) && (held.source === 'seen' || held.source === 'unknown')
  const emptied =
    seenEmptiedAt && `The directory was seen EMPTY at ${utcText(seenEmptiedAt)}: this is not the old disk.`
  return [
    ...sentences([emptied, naming('Maybe wiped', wiped, all)], 'danger'),
    ...sentences([
      `${capitalized(standingText(directory))}.`,
      isOnlyDown ? `The directory was NOT seen to fail: broker ${broker} is down.` : null,
      failedToo.length === 0
        ? null
        : `Failed too: ${failedToo.join(', ')}. One start brings all back: repair them together.`,
      ...others.map((other) => (other.standing.kind === kind ? null : `Another directory: ${standingText(other)}.`)),
    ]),
    ...directories.flatMap((one) => rebuiltReplicas(one, all)),
  ]
}

const OFFLINE_COLUMNS: readonly Column<AffectedPartition>[] = [
  { title: 'OFFLINE', cut: 'middle', cell: ({ state }) => partitionName(state) },
  { title: 'THIS BROKER IS IN', drop: 1, cell: ({ namedIn }) => namedIn.join(', ') || '-' },
  {
    title: 'FURTHEST OTHER LOG',
    cell({ bestOther, otherCopies }) {
      if (otherCopies === 'no') return span('danger', 'NO other copy')
      if (otherCopies === 'unknown' || bestOther === null) return span('unknown', 'unknown')
      return `${count(bestOther.logEndOffset)} on broker ${bestOther.broker}`
    },
  },
  { title: 'NOT READ', cell: ({ unread }) => unread.toSorted((a, b) => a - b).join(' ') || '-' },
]

/** What the directory held, how that is known, and who leads it now. */
function contents({ held, broker, affected }: RepairFacts, all: boolean): Document {
  const { source, at, exact, partitions, gone } = held
  const many = counted(partitions.length, 'partition')
  const time = at === null ? '' : ` at ${utcText(at)}`
  const how = {
    told: `The directory holds ${many}, as broker ${broker} reports.`,
    derived: `The directory held ${many}: those that no good directory of broker ${broker} has.`,
    noted: `The directory held ${many}, as noted${time}.`,
    seen: `The directory held ${many} when it was last seen as good${time}; that may have changed since.`,
    unknown: `Which partitions the directory held is NOT known: it was not read before broker ${broker} went down. Every offline partition of this broker is counted.`,
  }[source]
  const unsure = `Several directories of broker ${broker} failed: some of these partitions may have been in another one.`
  const of = (kind: AffectedPartition['kind']) => affected.filter((one) => one.kind === kind)
  const named = (label: string, kind: AffectedPartition['kind']) =>
    naming(
      label,
      of(kind).map(({ state }) => state),
      all,
    )
  return [
    ...sentences([
      how,
      exact || source === 'unknown' ? null : unsure,
      naming('Deleted or moved since', gone, all),
      named('Led by other brokers', 'servedElsewhere'),
      named(`Led by broker ${broker}`, 'ledHere'),
    ]),
    ...table(OFFLINE_COLUMNS, of('leaderless')),
  ]
}

/** The cost of stopping the broker, and of starting it with the directory empty or gone. */
export function restartCost(impact: RestartImpact, all: boolean): Document {
  const { away, metadataLog, emptiedLeads, uncleanFirst } = impact
  const group = (label: string, some: readonly TopicPartition[], token: Token = 'warning'): Fact | null =>
    some.length === 0 ? null : [label, namesText(some, all), token]
  return [
    ...uncleanFirst.map((text) =>
      text.startsWith(' ') ? { line: text } : { sentence: text, token: 'danger' as const },
    ),
    ...sentences([away ? null : `While it is down: ${costNumbers(impact)}.`]),
    ...facts(
      group('Go offline', impact.goesOffline),
      group('No other full copy', impact.onlyCopy),
      group('Under min ISR', impact.underMinIsr),
      group('Min ISR not read', impact.minIsrUnknown, 'unknown'),
      group('Change their leader', impact.changesLeader, 'plain'),
      quorumFact(impact),
      metadataLog === null ? ['Metadata log', 'whether it is in this directory is not known', 'unknown'] : null,
    ),
    ...table(ERASED_COLUMNS, emptiedLeads),
  ]
}

const ERASED_COLUMNS: readonly Column<RestartImpact['emptiedLeads'][number]>[] = [
  { title: 'ERASED BY AN EMPTY DISK', cut: 'middle', cell: partitionName },
  {
    title: 'LOST ON EVERY BROKER',
    cell({ lost: { kind, atLeast, open } }) {
      const offsets = `${open ? 'at least ' : ''}${offsetsText(atLeast)}`
      return kind === 'all' ? span('danger', `ALL records${atLeast === 0 ? '' : `: ${offsets}`}`) : offsets
    },
  },
]

function quorumFact({ quorum, broker }: RestartImpact): Fact | null {
  if (quorum.kind === 'none') return null
  if (quorum.kind === 'unknown') {
    return ['Quorum', `whether it holds without broker ${broker} is not known: ${quorum.reason}`, 'unknown']
  }
  const { voters, caughtUp, needed, falls } = quorum
  const text = `${caughtUp} of ${counted(voters, 'controller')} caught up, ${needed} needed`
  return ['Quorum', `${falls ? 'FALLS' : 'holds'} without broker ${broker}: ${text}`, falls ? 'danger' : 'plain']
}

/** The work on the disk, below what forbids a start with it. */
export function diskAdvice(repair: Repair, program: Program): Document {
  const { broker, method } = repair
  const gate = gateFor(repair, method)
  const blocked = `NOT YET safe to start broker ${broker} with this method: ${gateLines(gate, broker).join('; ')}.`
  return [
    ...sentences([gate.open ? null : blocked], 'danger'),
    ...sentences([`Do this while broker ${broker} is stopped, just before the step that starts it.`], 'muted'),
    ...hostWork(diskWork(repair, method), program),
  ]
}

function hostWork(works: readonly HostWork[], program: Program): Document {
  return works.flatMap(({ title, why, how }) => [
    ...sentences([`${title}. ${why}`]),
    ...how.map((action) => hostAction(action, program)),
  ])
}

function hostAction(action: HostAction, program: Program): Document[number] {
  if (action.kind === 'words') return { sentence: asSentence(action.text) }
  if (action.kind === 'config') return { sentence: action.line, token: 'input' }
  return { command: action.kind === 'program' ? program(action.words) : action.words }
}

/** Measured on 4.4.0 (test/real-brokers/log-dirs-wiped.test.ts): renamed while all replicas are down, they are read again. */
const DELETED_SEGMENTS = [
  `AT ONCE: ${TRUNCATED_SEGMENTS_ADVICE}`,
  'Only if you kept such files: stop all replicas, rename the files in one folder back (to end in .log; copy the folder first), start that broker ALONE, elect it by name (kafka-recovery elect --leader TOPIC-PARTITION=BROKER), consume and check, then start the others: they copy from it',
] as const

/** What to do, the most urgent first; one line each. */
export function wipedLines(found: readonly MaybeWiped[], path: string): string[] {
  const [first] = found
  if (first === undefined) return []
  const sure = found.some(({ hadRecords }) => hadRecords)
  const empty = found.some(({ kind }) => kind === 'empty')
  const away = [...new Set(found.flatMap(({ copiesAway }) => copiesAway))].sort((a, b) => a - b)
  const many = found.length === 1 ? partitionName(first) : `${found.length} partitions`
  return [
    empty
      ? `${sure ? 'PROBABLY' : 'MAYBE'} WIPED: ${many}: nothing is offline, but the leader's log is empty (0..0) at a leader epoch above 0${sure ? ', and it had records' : ', unless it never had a record'}`
      : `MAYBE WIPED in part: ${many}: nothing is offline, but the leader's log is shorter than others were seen with${first.seenEndOffset === null ? '' : ` (${first.logEndOffset} of ${first.seenEndOffset})`}, unless that leader was elected knowing that`,
    away.length === 0
      ? 'Every replica is up, so they have truncated to it: no copy is left in this cluster that can be elected'
      : `Do NOT start broker ${away.join(', ')}: ${away.length === 1 ? 'it holds a copy, and truncates' : 'they hold copies, and truncate'} it to the leader's log at once. Copy the partition folders elsewhere first`,
    ...DELETED_SEGMENTS,
    `Keep the disk that was pulled from ${path}, unformatted and read-only: it may be the only copy`,
    'Then: consume from a mirror, a backup or tiered storage; or replay from that disk (kafka-dump-log --print-data-log reads its segments without a broker)',
  ]
}

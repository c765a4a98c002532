import type { AffectedPartition, MaybeWiped } from '../assessment/repair/affected-partitions.js'
import { onlyCopies } from '../assessment/repair/affected-partitions.js'
import { nextStep, type RepairMethod, type RepairStep } from '../assessment/repair/checklist.js'
import type { RepairFacts } from '../assessment/repair/facts.js'
import { gateLines } from '../assessment/repair/gate.js'
import type { RestartImpact } from '../assessment/repair/impact.js'
import type { ReplicaProgress } from '../assessment/repair/progress.js'
import type { Repair } from '../assessment/repair/repair.js'
import { CUT_SEGMENTS_ADVICE } from '../incident/detectors/alarm-lines.js'
import type { Directory, HeldPartitions } from '../incident/directories.js'
import { partitionName, someNames, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { brokerList, capitalized, count, counted, offsetsText } from '../lib/text/wording.js'
import { standingText } from './log-dirs.js'

/** A sentence about a repair. Each front end decides how many of its partitions fit. */
export interface RepairLine {
  readonly text: string
  readonly indent: number
  readonly tone: 'plain' | 'warning' | 'danger'
  /** Their names follow the text. */
  readonly partitions: readonly TopicPartition[]
  /** One line about each partition. */
  readonly each: readonly string[]
}

export function line(text: string, tone: RepairLine['tone'] = 'plain', indent = 0): RepairLine {
  return { text, indent, tone, partitions: [], each: [] }
}

/** No line without partitions. */
function about(text: string, partitions: readonly TopicPartition[], tone?: RepairLine['tone']): RepairLine[] {
  return partitions.length === 0 ? [] : [{ ...line(text, tone), partitions }]
}

function group(title: string, partitions: readonly TopicPartition[], tone?: RepairLine['tone']): RepairLine[] {
  return about(`${title}: ${count(partitions.length)}`, partitions, tone).map((one) => ({ ...one, indent: 1 }))
}

function when(condition: boolean, text: string, tone?: RepairLine['tone'], indent?: number): RepairLine[] {
  return condition ? [line(text, tone, indent)] : []
}

/** The state and the contents of the directory. */
export function diagnosisLines(repair: RepairFacts, timeText: (at: Date) => string): RepairLine[] {
  const { broker, path, directory, directories, wiped, affected, held, phase, seenEmptiedAt } = repair
  const { kind } = directory.standing
  const others = directories.filter((other) => other.path !== path && other.standing.kind !== 'online')
  const failedToo = others.filter(({ standing }) => standing.kind === 'failed').map((dir) => dir.path)
  const state = standingText(directory)
  const emptiedAt = seenEmptiedAt === null ? null : timeText(seenEmptiedAt)
  const isOnlyDown = phase === 'away' && emptiedAt === null && (held.source === 'seen' || held.source === 'unknown')
  const disk = emptiedAt === null ? path : `the disk that was at ${path} before`
  return [
    ...wipedLines(wiped, path).map((text, index) => ({
      ...line(text, 'danger'),
      partitions: index === 0 && wiped.length > 1 ? wiped : [],
    })),
    line(`${capitalized(state)}.`, kind === 'online' || kind === 'missing' ? 'plain' : 'warning'),
    ...when(
      kind === 'failed' && failedToo.length > 0,
      `Failed too: ${failedToo.join(', ')}: repair them in one stop, since one start brings all of them back.`,
    ),
    ...when(
      emptiedAt !== null,
      `The directory was seen EMPTY at ${emptiedAt}: this is not the old disk. Start broker ${broker} only through the gate.`,
      'danger',
    ),
    ...when(isOnlyDown, `The directory was NOT seen to fail: broker ${broker} is down.`, 'warning'),
    ...others.flatMap((other) =>
      when(other.standing.kind !== kind, `Another directory of broker ${broker}: ${standingText(other)}.`),
    ),
    ...directories.flatMap(rebuiltLines),
    ...heldLines(held, broker, timeText),
    ...affectedLines(broker, affected),
    ...(phase === 'failed' || phase === 'away' ? keepLines(affected, disk) : []),
  ]
}

function rebuiltLines({ broker, path, madeAnew, ledFromFailed }: Directory): RepairLine[] {
  const from = [...new Set(madeAnew.map((one) => one.from))].join(', ')
  const rebuilt = `${counted(madeAnew.length, 'replica')} that ${madeAnew.length === 1 ? 'was' : 'were'} in ${from}`
  const led = `Led by broker ${broker} from a failed directory, though the metadata shows no error`
  return [
    ...about(`Rebuilt, near-empty, in ${path} of broker ${broker}: ${rebuilt}`, madeAnew),
    ...about(`${led}: ${counted(ledFromFailed.length, 'partition')}`, ledFromFailed, 'warning'),
  ]
}

function heldLines(
  { source, at, exact, partitions, gone }: HeldPartitions,
  broker: number,
  timeText: (at: Date) => string,
): RepairLine[] {
  const many = counted(partitions.length, 'partition')
  const time = at === null ? '' : ` at ${timeText(at)}`
  const how = {
    told: `The directory holds ${many}, as broker ${broker} reports.`,
    derived: `The directory held ${many}: those that no good directory of broker ${broker} has.`,
    noted: `The directory held ${many}, as noted${time}.`,
    seen: `The directory held ${many} when it was last seen as good${time}; that may have changed since.`,
    unknown: `Which partitions the directory held is NOT known: it was not read before broker ${broker} went down. Every offline partition of this broker is counted.`,
  }[source]
  const unsure = `Several directories of broker ${broker} failed: some of these partitions may have been in another one.`
  return [
    line(how, source === 'unknown' ? 'warning' : 'plain'),
    ...when(!exact && source !== 'unknown', unsure, 'warning'),
    ...about('Deleted or moved since', gone),
  ]
}

/** Affected partitions, grouped by state. */
function affectedLines(broker: number, affected: readonly AffectedPartition[]): RepairLine[] {
  const states = affected.map(({ state }) => state)
  const ledBy = (id: unknown): TopicPartition[] => states.filter(({ leader }) => leader === id)
  const others = new Set(
    states.flatMap(({ leader }) => (typeof leader === 'number' && leader !== broker ? leader : [])),
  )
  const leaderless = affected.filter(({ kind }) => kind === 'leaderless')
  const unknown = leaderless.flatMap(({ state, otherCopies }) => (otherCopies === 'unknown' ? state : []))
  return [
    ...group('without a leader', ledBy(null), 'warning').map((one) => ({ ...one, each: leaderless.map(copyText) })),
    ...[...others].sort((a, b) => a - b).flatMap((id) => group(`served by broker ${id}`, ledBy(id))),
    ...group('served by a broker that has no address on this listener', ledBy('notOnListener')),
    ...group(`led by broker ${broker}`, ledBy(broker)),
    ...group('NO copy anywhere else', onlyCopies(affected), 'danger'),
    ...group('whether there is another copy is not known', unknown, 'warning'),
  ]
}

function copyText({ state, bestOther, unread, namedIn, otherCopies }: AffectedPartition): string {
  const best =
    bestOther === null
      ? ''
      : `; the furthest other log ends at ${count(bestOther.logEndOffset)} (broker ${bestOther.broker})`
  const named = namedIn.length === 0 ? 'this broker is not in ISR or ELR' : `this broker is in ${namedIn.join(' and ')}`
  const missing = unread.length === 0 ? '' : `; not read: ${brokerList([...unread].sort((a, b) => a - b))}`
  return `${partitionName(state)}: ${named}${otherCopies === 'no' ? '; no other copy' : best}${missing}`
}

/** Warnings for a disk that has, or may have, the only copy of a partition. */
function keepLines(affected: readonly AffectedPartition[], disk: string): RepairLine[] {
  const only = onlyCopies(affected)
  const unknown = affected.filter(({ kind, otherCopies }) => kind === 'leaderless' && otherCopies === 'unknown')
  const unread = [...new Set(unknown.flatMap((one) => one.unread))].sort((a, b) => a - b)
  const noCopy = `${someNames(only)} ${only.length === 1 ? 'has' : 'have'} no copy anywhere else`
  const mayBeOnly = `it may have the only copy of ${someNames(unknown.map(({ state }) => state))}`
  return [
    ...when(only.length > 0, `KEEP ${disk} as it is, and do not format it: ${noCopy}`, 'danger'),
    ...when(unknown.length > 0, `Keep ${disk} until ${brokerList(unread)} can be read: ${mayBeOnly}`, 'danger'),
  ]
}

/** Measured on 4.4.0 (test/kafka/log-dirs-wiped.test.ts): renamed while all replicas are down, they are read again. */
const DELETED_SEGMENTS = [
  `AT ONCE: ${CUT_SEGMENTS_ADVICE}`,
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
    'Then: consume from a mirror, a backup or tiered storage; or produce again from that disk (kafka-dump-log --print-data-log reads its segments without a broker)',
  ]
}

/** Whether a restart is still to come. */
export function hasImpact({ phase }: Pick<RepairFacts, 'phase'>): boolean {
  return phase !== 'nothing' && phase !== 'catchingUp' && phase !== 'wiped'
}

/** The cost of stopping the broker, and of starting it with the directory empty or gone. */
export function impactLines(impact: RestartImpact): RepairLine[] {
  const { broker, away, metadataLog, emptiedLeads, noGoAhead } = impact
  const stopping = [
    ...group('go offline, since no other broker is in sync', impact.goesOffline, 'warning'),
    ...group('have no complete copy on another running broker', impact.onlyCopy, 'warning'),
    ...group('come under min ISR', impact.underMinIsr, 'warning'),
    ...group('may come under min ISR (configuration not read)', impact.minIsrUnknown),
    ...group('change their leader', impact.changesLeader),
  ]
  const danger = `DANGER: if broker ${broker} starts with this directory empty or missing, it leads ${counted(emptiedLeads.length, 'partition')} with an empty log, and the other brokers delete their copies:`
  return [
    ...when(!away, `Stopping broker ${broker}:`),
    ...when(!away && stopping.length === 0, 'no partition loses its leader or falls under min ISR', 'plain', 1),
    ...stopping,
    ...impact.uncleanFirst.map((text) => line(text, 'danger', 1)),
    ...quorumLines(impact),
    ...when(metadataLog === null, 'whether the directory holds the metadata log is not known', 'warning', 1),
    ...when(emptiedLeads.length > 0, danger, 'danger').map((one) => ({ ...one, each: emptiedLeads.map(lossText) })),
    ...(noGoAhead === null ? [] : [line(noGoAhead, 'danger')]),
  ]
}

function quorumLines({ quorum, broker }: RestartImpact): RepairLine[] {
  if (quorum.kind === 'none') return []
  if (quorum.kind === 'unknown') {
    return [
      line(`whether the controller quorum holds without broker ${broker} is not known: ${quorum.reason}`, 'warning', 1),
    ]
  }
  const { voters, caughtUp, needed, falls } = quorum
  const role = `broker ${broker} is one of ${counted(voters, 'controller')}, ${caughtUp} of them caught up, ${needed} needed`
  return [line(`${role}: the quorum ${falls ? 'FALLS' : 'holds'} without it`, falls ? 'danger' : 'plain', 1)]
}

function lossText({ lost, ...partition }: RestartImpact['emptiedLeads'][number]): string {
  const offsets = lost.open ? `${count(lost.atLeast)} + ? offsets` : offsetsText(lost.atLeast)
  const all = lost.atLeast === 0 ? 'ALL its records are lost' : `all that the others hold is lost: ${offsets}`
  return `${partitionName(partition)}: ${lost.kind === 'all' ? all : offsets}`
}

/** Whether the broker may start with the directory emptied, one line for each reason. */
export function gateText({ gate, broker }: Pick<RepairFacts, 'gate' | 'broker'>): string[] {
  return gateLines(gate, broker).map(
    (text) => `${gate.open ? 'Safe' : 'NOT safe'} to start broker ${broker} with an empty disk: ${text}`,
  )
}

export const METHOD_TITLES: Readonly<Record<RepairMethod, string>> = {
  keep: 'keep the directory, remove the cause',
  replace: 'replace the disk',
  remove: 'take the directory out of log.dirs',
}

const STATUS_WORDS: Readonly<Record<RepairStep['status'], string>> = {
  done: 'done',
  now: 'NOW',
  byHand: 'by hand',
  later: 'later',
  blocked: 'NOT YET',
  unseen: 'not seen',
  already: 'already',
  ticked: 'ticked',
}

/** How a step stands among the others, in a word or two: one that could be taken now comes after those that are done by hand before it. */
export function stepWord(step: RepairStep, steps: readonly RepairStep[]): string {
  return step.status === 'now' && nextStep(steps) !== step ? 'then' : STATUS_WORDS[step.status]
}

/** How one replica stands, in words; what is catching up has numbers and a bar besides. */
export const REPLICA_WORDS: Readonly<Record<ReplicaProgress['state'], string>> = {
  inSync: 'in sync',
  leads: 'in sync',
  away: 'its broker is down',
  offline: 'offline: its directory failed',
  noLeader: 'no leader to copy from',
  givenUp: 'written off, and without a leader: elect it empty (plan --accept empty), or create it again',
  unread: "its log, or the leader's, was not read",
  catchingUp: 'not in ISR yet',
}

export function methodReasonText(
  { reason, seenEmptiedAt: at }: Pick<Repair, 'reason' | 'seenEmptiedAt'>,
  timeText: (at: Date) => string,
): string {
  return {
    operator: 'your choice',
    gone: 'the directory is out of log.dirs already',
    emptied: `its log was seen empty${at === null ? '' : ` at ${timeText(at)}`}: that is not the old disk`,
    onlyCopies: 'this disk has the only copy of some partitions',
    ledLast: 'try to fix this disk before replacing it: it may hold the newest records',
    unread: 'keep the old disk unchanged: an election left it unread, so it may hold records that no other replica has',
    full: 'the directory was nearly full when last seen, so the disk may be good',
    notSeenToFail: 'the directory was not seen to fail; its broker is down',
    failed: 'the disk failed, and is not known to hold the only copy of anything',
    returned: 'how the directory came back is unknown',
  }[reason]
}

import { partitionName } from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { brokerList, capitalized, count, counted } from '../../lib/text/wording.js'
import type { AffectedPartition } from './affected-partitions.js'
import { standingText } from './diagnosis.js'
import { gateLines } from './gate.js'
import type { HeldPartitions } from './held-partitions.js'
import { type ReplicaProgress, type ReturnProgress, writtenOffIn } from './progress.js'
import type { RepairReading } from './reading.js'
import { about, line, type RepairLine } from './repair-line.js'
import { firstNames, type RepairMethod, type RepairStep } from './repair-step.js'
import { keepLines, nextStep } from './steps.js'
import { wipedLines } from './wiped.js'

/** What is known of the directory, without what its repair would do. Alarms are not in it: they are about more than it. */
export function diagnosisLines(reading: RepairReading, timeText: (at: Date) => string): RepairLine[] {
  const { broker, path, directory, directories, wiped, affected, held, phase, seenEmptiedAt } = reading
  const others = directories.filter(
    ({ path: other, standing }) =>
      other !== path && other !== null && standing.kind !== 'online' && standing.kind !== directory.standing.kind,
  )
  const going = phase === 'failed' || phase === 'away'
  const failedToo = directories.filter(({ path: other, standing }) => other !== path && standing.kind === 'failed')
  return [
    ...wipedLines(wiped, path).map((text, index) =>
      line(text, { tone: 'danger', partitions: index === 0 && wiped.length > 1 ? wiped : [] }),
    ),
    line(`${sentence(standingText(directory))}.`, {
      tone: directory.standing.kind === 'online' || directory.standing.kind === 'missing' ? 'plain' : 'warning',
    }),
    ...(failedToo.length === 0 || directory.standing.kind !== 'failed'
      ? []
      : [
          line(
            `Failed too: ${failedToo.map((dir) => dir.path).join(', ')}: repair them in one stop, since one start brings all of them back.`,
          ),
        ]),
    ...(seenEmptiedAt === null
      ? []
      : [
          line(
            `The directory was seen EMPTY at ${timeText(seenEmptiedAt)}: this is not the old disk. Start broker ${broker} only through the gate.`,
            { tone: 'danger' },
          ),
        ]),
    ...(phase === 'away' && seenEmptiedAt === null && (held.source === 'seen' || held.source === 'unknown')
      ? [line(`The directory was NOT seen to fail: broker ${broker} is down.`, { tone: 'warning' })]
      : []),
    ...others.map((other) => line(`Another directory of broker ${broker}: ${standingText(other)}.`)),
    ...rebuiltLines(reading),
    ...heldLines(held, broker, timeText),
    ...affectedLines(broker, affected),
    ...(going ? keepLines(affected, path, seenEmptiedAt !== null).map((text) => line(text, { tone: 'danger' })) : []),
  ]
}

/** Whether its impact is still of interest. */
export function hasImpact({ phase }: Pick<RepairReading, 'phase'>): boolean {
  return phase !== 'nothing' && phase !== 'catchingUp' && phase !== 'wiped'
}

/** Why there is nothing to repair; for the phase `nothing`. */
export function nothingText({
  broker,
  path,
  directory,
  held,
  progress,
}: Pick<RepairReading, 'broker' | 'path' | 'directory' | 'held' | 'progress'>): string {
  const cordoned =
    directory.standing.kind === 'online' && directory.standing.cordoned ? ' (it is cordoned, which is no failure)' : ''
  if (directory.standing.kind === 'missing') {
    return `Nothing to repair: ${path} was taken out of log.dirs of broker ${broker}. ${capitalized(returnedText(progress))}.`
  }
  const back = held.source === 'noted' && progress.done ? ` ${capitalized(returnedText(progress))}.` : ''
  return `Nothing to repair: ${path} of broker ${broker} is online${cordoned}.${back}`
}

/** How a return ended, in words; for a progress that is done. */
export function returnedText(progress: ReturnProgress): string {
  const off = writtenOffIn(progress)
  if (off.length === 0) return 'all that was in it is in sync again'
  const still = off.length === 1 ? 'still has no leader' : 'still have no leader'
  return `${counted(off.length, 'partition')} (${firstNames(off)}) ${still} and ${off.length === 1 ? 'was' : 'were'} written off: elect ${off.length === 1 ? 'it' : 'them'} empty (kafka-recovery plan --accept empty), or create the topic again. All others are in sync again`
}

function sentence(text: string): string {
  return text.startsWith('/') ? text : capitalized(text)
}

function rebuiltLines({ directories }: RepairReading): RepairLine[] {
  return directories.flatMap(({ broker, path, madeAnew, ledFromFailed }) => [
    ...about(
      `Rebuilt, near-empty, in ${path} of broker ${broker}: ${counted(madeAnew.length, 'replica')} that ${madeAnew.length === 1 ? 'was' : 'were'} in ${[...new Set(madeAnew.map(({ from }) => from))].join(', ')}`,
      madeAnew,
    ),
    ...about(
      `Led by broker ${broker} from a failed directory, though the metadata shows no error: ${counted(ledFromFailed.length, 'partition')}`,
      ledFromFailed,
      { tone: 'warning' },
    ),
  ])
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
  return [
    line(how, { tone: source === 'unknown' ? 'warning' : 'plain' }),
    ...(exact || source === 'unknown'
      ? []
      : [
          line(
            `Several directories of broker ${broker} failed: some of these partitions may have been in another one.`,
            { tone: 'warning' },
          ),
        ]),
    ...about('Deleted or moved since', gone),
  ]
}

/** Who lost its leader, who is served by which broker, who has no copy left. */
function affectedLines(broker: number, affected: readonly AffectedPartition[]): RepairLine[] {
  const leaderless = affected.filter(({ kind }) => kind === 'leaderless')
  const served = new Map<number, AffectedPartition[]>()
  for (const one of affected) {
    if (one.kind !== 'servedElsewhere' || typeof one.leader !== 'number') continue
    addTo(served, one.leader, one)
  }
  const group = (title: string, some: readonly AffectedPartition[], part: Partial<RepairLine> = {}) =>
    about(
      `${title}: ${count(some.length)}`,
      some.map(({ state }) => state),
      { indent: 1, ...part },
    )
  return [
    ...group('without a leader', leaderless, { tone: 'warning', each: leaderless.map(copyText) }),
    ...[...served].sort(([a], [b]) => a - b).flatMap(([leader, some]) => group(`served by broker ${leader}`, some)),
    ...group(
      'served by a broker that has no address on this listener',
      affected.filter(({ kind, leader }) => kind === 'servedElsewhere' && leader === 'notOnListener'),
    ),
    ...group(
      `led by broker ${broker}`,
      affected.filter(({ kind }) => kind === 'ledHere'),
    ),
    ...group(
      'NO copy anywhere else',
      leaderless.filter(({ otherCopies }) => otherCopies === 'no'),
      { tone: 'danger' },
    ),
    ...group(
      'whether there is another copy is not known',
      leaderless.filter(({ otherCopies }) => otherCopies === 'unknown'),
      { tone: 'warning' },
    ),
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

/** Whether the broker may start with the directory emptied, one line for each reason. */
export function gateText({ gate, broker }: Pick<RepairReading, 'gate' | 'broker'>): string[] {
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

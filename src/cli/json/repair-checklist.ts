import type { RepairFacts } from '../../assessment/repair/facts.js'
import { gateLines, toElect } from '../../assessment/repair/gate.js'
import {
  causeWork,
  diskWork,
  type HostWork,
  isEmptied,
  otherLogDirs,
  START_BROKER,
  STOP_BROKER,
  savingActions,
  say,
} from '../../assessment/repair/host-work.js'
import { costNumbers, type RestartImpact } from '../../assessment/repair/impact.js'
import type { RepairMethod } from '../../assessment/repair/method.js'
import { repairWords } from '../../assessment/repair/repair.js'
import type { RepairCommandName } from '../../assessment/repair/repair-commands.js'
import { gateFor } from '../../assessment/repair/run-refusal.js'
import { blockersText } from '../../assessment/steps/start-text.js'
import { withoutUnreadLogsWhere } from '../../incident/detectors/unread-disks.js'
import { adviceToSaveUnreadDisks } from '../../incident/detectors/unread-disks-advice.js'
import { partitionName, someNames, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { freeName } from '../../lib/files/free-name.js'
import { count, counted } from '../../lib/text/wording.js'

/**
 * done: the cluster shows it, or it needs none. now: to be done next. byHand: the cluster cannot show it. later: after the
 * one that is now. blocked: must not be done yet. unseen: a later step was seen, and this one was not. already: it was so
 * before this repair, and `seen` is the evidence.
 */
type StepStatus = 'done' | 'now' | 'byHand' | 'later' | 'blocked' | 'unseen' | 'already'

/** An entry of the released `steps` key of `repair --json`. People are shown the assessment's steps instead. */
export interface ChecklistStep extends Omit<HostWork, 'id'> {
  readonly id: HostWork['id'] | 'note' | 'stop' | 'elect' | 'gate' | 'save' | 'start' | 'watch'
  /** What the cluster shows of it; null: nothing. */
  readonly seen: string | null
  /** When that was seen; null: now. */
  readonly seenAt: Date | null
  readonly status: StepStatus
  /** The profile's command that can do it. */
  readonly command: RepairCommandName | null
  /** The partitions to elect. */
  readonly partitions: readonly TopicPartition[]
}

export interface StepsInput extends RepairFacts {
  readonly method: RepairMethod
}

type Known = 'seen' | 'seenAt' | 'command' | 'partitions'

interface PartialChecklistStep extends Omit<ChecklistStep, Known | 'status'>, Partial<Pick<ChecklistStep, Known>> {
  /** Absent or null: the cluster does not show it. */
  readonly isDone?: boolean | null
  /** False: it must not be done yet. */
  readonly isReady?: boolean
}

/** The checklist of one method, in the safe order. */
export function repairChecklist(input: StepsInput): ChecklistStep[] {
  const { phase, method } = input
  // No step brings back what was wiped.
  if (phase === 'wiped' || phase === 'nothing') return []
  const drafts = [
    noteStep(input),
    ...causeWork(input).map(
      (work): PartialChecklistStep => ({ ...work, command: work.id === 'checkDisk' ? work.id : null }),
    ),
    ...(method === 'keep' && !isEmptied(input) ? keepSteps(input) : emptyingSteps(input)),
    watchStep(input),
  ]
  // An election or a gate may be done because none was needed, which shows nothing about the steps before it.
  const passed = drafts.findLastIndex(({ id, isDone }) => isDone === true && (id === 'stop' || id === 'start'))
  let isLater = false
  return drafts.map(({ isDone = null, isReady = true, ...step }, index) => {
    const statusOf = (): StepStatus => {
      if (step.seenAt != null) return 'already'
      if (isDone === true) return 'done'
      if (isDone === null && index < passed) return 'unseen'
      if (!isReady) return 'blocked'
      if (isLater) return 'later'
      return isDone === false ? 'now' : 'byHand'
    }
    const status = statusOf()
    isLater ||= status === 'now' || status === 'blocked'
    return { seen: null, seenAt: null, command: null, partitions: [], ...step, status }
  })
}

function sameRepair({ broker, path, gate }: StepsInput, method: RepairMethod | null): string[] {
  return repairWords({ broker, path, method, writtenOff: new Set(gate.writtenOff.map(partitionName)) })
}

const isBack = ({ phase }: StepsInput): boolean => phase === 'catchingUp'

/** The controller has not unfenced the started broker yet: it must be neither stopped nor started again. */
function isRegistering({ runs, brokerState }: StepsInput): boolean {
  const last = runs.findLast(({ step }) => step !== 'checkDisk')
  return brokerState === 'fenced' && last?.step === 'start' && last.end.kind === 'exited' && last.end.code === 0
}

function noteStep({ held }: StepsInput): PartialChecklistStep {
  return {
    id: 'note',
    title: 'Record the affected partitions',
    why: 'Once the broker is stopped, which partitions were in the directory can no longer be determined.',
    how: [say('nothing: this program records them whenever it reads the directory')],
    check: 'they are listed above',
    seen:
      held.source === 'unknown'
        ? 'nothing was recorded: every leaderless partition of this broker will be counted'
        : `${count(held.partitions.length)} recorded${held.exact ? '' : ', some of which may have been in another failed directory'}`,
    isDone: held.source === 'unknown' ? null : true,
  }
}

function keepSteps(input: StepsInput): PartialChecklistStep[] {
  const { broker, path, brokerState, directory } = input
  const start = startStep(input)
  return [
    ...diskWork(input, 'keep'),
    ...saveSteps(input),
    {
      ...start,
      title: `Restart broker ${broker}`,
      why: 'A broker uses a failed directory again only after a restart.',
      how: [STOP_BROKER, ...start.how],
      check: `broker ${broker} is up, ${path} is online`,
      seen: `${start.seen}. ${costText(input.impact)}`,
      command: brokerState === 'up' ? 'restart' : 'start',
      isDone: (brokerState === 'up' && directory.standing.kind === 'online') || isRegistering(input),
    },
  ]
}

/** The directory is replaced by an empty one, or taken out: the broker rebuilds its replicas from the others. */
function emptyingSteps(input: StepsInput): PartialChecklistStep[] {
  const { method, progress, assessment, seenEmptiedAt } = input
  const mayEmpty = input.gate.open || isBack(input)
  const seen = 'its log was seen empty'
  const known = (): Partial<PartialChecklistStep> => {
    if (method === 'keep') return { seen, isReady: false }
    if (method === 'replace') return isEmptied(input) ? { seen, seenAt: seenEmptiedAt ?? progress.at } : {}
    const logDirs = assessment.reading.directories?.config?.logDirs
    return {
      seen: logDirs === undefined ? null : `the broker reported log.dirs=${logDirs.join(',')}`,
      isDone: progress.directory === 'missing' ? true : null,
      isReady: mayEmpty && otherLogDirs(input)?.length !== 0,
    }
  }
  const start = startStep(input)
  const notOld = `${start.seen}; it was seen with an EMPTY log: an emptied log is not the old disk`
  return [
    stopStep(input),
    electStep(input),
    ...saveSteps(input),
    gateStep(input, mayEmpty),
    ...diskWork(input, method).map((work) => ({ ...work, isReady: mayEmpty, ...known() })),
    method === 'keep' ? { ...start, seen: notOld, isReady: false } : start,
  ]
}

function electStep(input: StepsInput): PartialChecklistStep {
  const { broker, method, gate, phase, brokerState } = input
  const partitions = toElect(gate)
  const isNeeded = partitions.length > 0
  const first =
    'if another missing broker holds more of them, start that one first, with its original disks (see kafka-recovery status)'
  // An earlier election may have saved to the first of these names.
  const words = [...sameRepair(input, method), '--run', 'elect', '--salvage', freeName(`saved-for-broker-${broker}`)]
  return {
    id: 'elect',
    title: `Elect other leaders, so that broker ${broker} can start safely`,
    why: `Broker ${broker} led these partitions last. If it starts with an empty directory, it leads them again, and the other brokers delete their copies.`,
    how: isNeeded ? [say(first), { kind: 'program', words }] : [say('nothing to elect')],
    check: 'each of them has a leader',
    seen: isNeeded
      ? `${count(partitions.length)} to elect: ${someNames(partitions)}`
      : 'no partition waits for an election',
    partitions,
    isDone: isBack(input) || (!isNeeded && phase !== 'emptyBack'),
    isReady: brokerState === 'down' || isBack(input),
  }
}

function gateStep(input: StepsInput, isDone: boolean): PartialChecklistStep {
  const { broker, path, gate } = input
  const keep = isEmptied(input)
    ? 'only the previous disk may have it: KEEP it as it is, unformatted'
    : 'KEEP the old directory as it is, and bring it back (--method keep), or copy it to the new disk'
  const how = gate.holds.some(({ otherCopies }) => otherCopies === 'no')
    ? `some have no other copy: ${keep}. Giving them up is done by name: --write-off TOPIC-PARTITION`
    : 'follow the next step of the recovery; this program checks again each time'
  return {
    id: 'gate',
    title: `Gate: ${isDone ? 'safe' : 'not safe'} to start broker ${broker} with an empty ${path}`,
    why: `Do not start broker ${broker} with an empty directory until the partitions that it led last have another leader, and the records that its start would truncate are saved.`,
    how: [say(how)],
    check: 'the gate is open',
    seen: gateLines(gate, broker).join('; '),
    isDone,
  }
}

/**
 * Measured on 4.4.0, 12 partitions in an emptied leader for each signal: neither signal alone touched any. Touched after the end of the process, before the session
 * had run out: 12 of 12 led by the dead broker after SIGKILL, none after SIGTERM (test/real-brokers/repair-emptied-leader.test.ts).
 */
const WHY_SIGTERM =
  'After SIGTERM the controller knows at once. After SIGKILL it counts the broker as alive until its session runs out (broker.session.timeout.ms, 9 s), and may still make it leader. Only if SIGTERM does not stop it within seconds: SIGKILL, and start nothing before it is fenced'

function stopStep(input: StepsInput): PartialChecklistStep {
  const { broker, brokerState, impact, phase } = input
  const cost = costText(impact)
  const urgent = phase === 'emptyBack'
  return {
    id: 'stop',
    title: `Stop broker ${broker}${urgent ? ' AT ONCE' : ''}, and whatever restarts it`,
    why: urgent
      ? `Kafka may make the empty logs of broker ${broker} leader at any moment, which wipes the good copies. Start no other broker until it is stopped.`
      : 'The directory comes back only with a restart; and the steps after this one are safe only while the broker is down.',
    how: [
      ...impact.uncleanFirst.map(say),
      say('switch off what starts it again (systemd, Kubernetes, a watchdog), then stop it with SIGTERM'),
      STOP_BROKER,
      ...(urgent ? [say(WHY_SIGTERM)] : []),
    ],
    check: `broker ${broker} is down: it is not in the metadata and does not respond`,
    seen: `broker ${broker} is ${brokerState}${brokerState === 'fenced' ? ': it still runs, but no heartbeat reaches the controller' : ''}. ${cost}`,
    command: 'stop',
    isDone: brokerState === 'down' || isBack(input) || isRegistering(input),
    isReady: impact.noGoAhead === null,
  }
}

/** The step that saves what the start would truncate; none if no blocker asks for it. */
function saveSteps(input: StepsInput): PartialChecklistStep[] {
  const { broker, method, unreadDisks } = input
  const blockers = gateFor(input, method).blockers.filter(({ code }) => code === 'unsaved' || code === 'unreadDisk')
  if (blockers.length === 0 || isBack(input) || isRegistering(input)) return []
  const names = new Set(blockers.flatMap(({ partition }) => (partition === null ? [] : partitionName(partition))))
  const disks = withoutUnreadLogsWhere(unreadDisks, (_, one) => !names.has(partitionName(one)))
  return [
    {
      id: 'save',
      title: `Save what the start of broker ${broker} would truncate`,
      why: 'A replica deletes what its leader lacks.',
      how:
        disks.length === 0
          ? [{ kind: 'program', words: ['recover'] }]
          : adviceToSaveUnreadDisks(disks).flatMap(savingActions),
      check: 'this step is no longer listed',
      seen: blockersText(blockers).join('; '),
      isDone: false,
    },
  ]
}

function startStep(input: StepsInput): PartialChecklistStep {
  const { broker, brokerState } = input
  const gate = gateFor(input, input.method)
  const isReady = gate.open || isBack(input)
  return {
    id: 'start',
    title: `Start broker ${broker}`,
    why: 'The broker returns as a follower, and rebuilds the lost replicas from their leaders.',
    how: [START_BROKER],
    check: `broker ${broker} is up and unfenced`,
    seen: [`broker ${broker} is ${brokerState}`, ...(isReady ? [] : gateLines(gate, broker))].join('; '),
    command: 'start',
    isDone: isBack(input) || isRegistering(input),
    isReady,
  }
}

function watchStep(input: StepsInput): PartialChecklistStep {
  const { broker, progress, held } = input
  const registering = isRegistering(input)
    ? `broker ${broker} was started and is still fenced: wait until the controller unfences it. `
    : ''
  return {
    id: 'watch',
    title: 'Watch the return until all replicas are in sync',
    why: 'Until then the others are the only complete copies: do not stop them.',
    how: [{ kind: 'program', words: [...sameRepair(input, null), '--watch'] }],
    check: 'every replica that was in the directory is in the ISR again',
    seen: `${registering}${count(progress.inSync)} of ${count(held.partitions.length)} in sync`,
    isDone: false,
  }
}

export function costText(impact: RestartImpact): string {
  const { away, mayBringBack } = impact
  if (away && mayBringBack.length > 0) {
    return `While it is down, ${counted(mayBringBack.length, 'partition')} that it may lead ${mayBringBack.length === 1 ? 'has' : 'have'} no leader.`
  }
  if (away) return 'Its absence costs nothing further.'
  return `Cost while it is down: ${costNumbers(impact)}.`
}

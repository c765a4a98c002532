import { withoutPartitions } from '../../incident/detectors/unread-disks.js'
import { type SaveDisksStep, saveDisksSteps, saveOldDiskSteps } from '../../incident/detectors/unread-disks-advice.js'
import { partitionName, someNames, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { freeName } from '../../lib/files/free-name.js'
import { count, counted } from '../../lib/text/wording.js'
import { blockersText } from '../steps/text.js'
import type { RepairFacts } from './facts.js'
import { type Gate, gateLines, toElect } from './gate.js'
import type { RestartImpact } from './impact.js'
import type { RepairCommandName } from './repair-commands.js'

/** keep: the cause is removed, the old directory stays as it is. replace: an empty disk in its place. remove: taken out of log.dirs. */
export type RepairMethod = 'keep' | 'replace' | 'remove'
export const REPAIR_METHODS: readonly RepairMethod[] = ['keep', 'replace', 'remove']

export type StepId =
  | 'readLog'
  | 'checkDisk'
  | 'note'
  | 'stop'
  | 'elect'
  | 'gate'
  | 'swapDisk'
  | 'format'
  | 'editConfig'
  | 'save'
  | 'start'
  | 'watch'

/**
 * done: the cluster shows it, or it needs none. now: to be done next. byHand: whether it was done cannot be seen from here. later: after the one
 * that is now. blocked: must not be done yet. unseen: what comes after it was seen, so it is not to be done any more; whether anyone did it was not
 * seen. already: it was so before this repair, and `seen` is the evidence. ticked: the operator says that it is done; that opens no gate.
 */
type StepStatus = 'done' | 'now' | 'byHand' | 'later' | 'blocked' | 'unseen' | 'already' | 'ticked'

/** What to do in a step: this program's own command (words), a command on the broker's host, a line of its configuration, or in words. */
export type StepAction =
  | { readonly kind: 'program'; readonly words: readonly string[] }
  | { readonly kind: 'onHost'; readonly words: readonly string[] }
  | { readonly kind: 'config'; readonly line: string }
  | { readonly kind: 'words'; readonly text: string }

export interface RepairStep {
  readonly id: StepId
  readonly title: string
  readonly why: string
  readonly how: readonly StepAction[]
  /** How to see that it worked. */
  readonly check: string
  /** What the cluster shows of it now; null: nothing. */
  readonly seen: string | null
  /** When that was seen; null: now. */
  readonly seenAt: Date | null
  readonly status: StepStatus
  /** The profile's command that can do it. */
  readonly command: RepairCommandName | null
  /** The partitions to elect. */
  readonly partitions: readonly TopicPartition[]
}

/** What the operator has said about a repair. */
export interface RepairChoices {
  readonly broker: number
  readonly path: string
  /** Null: the advised one. */
  readonly method: RepairMethod | null
  /** partitionName of the partitions that are given up. */
  readonly writtenOff: ReadonlySet<string>
  /** The old disk is back in place, after the directory was seen emptied. */
  readonly oldDiskBack?: boolean
  /** Steps that were done by hand. */
  readonly ticked?: ReadonlySet<StepId>
}

export interface StepsInput extends RepairFacts {
  readonly method: RepairMethod
  readonly choices: Pick<RepairChoices, 'oldDiskBack' | 'ticked'>
  /** The broker was started and has not been up since, so it is registering if it is fenced. */
  readonly isStarted: boolean
}

type StepDraft = Pick<RepairStep, 'id' | 'title' | 'why' | 'how' | 'check'> &
  Partial<Pick<RepairStep, 'seen' | 'seenAt' | 'command' | 'partitions'>> & {
    /** Absent or null: the cluster does not show it. */
    readonly isDone?: boolean | null
    /** False: it must not be done yet. */
    readonly isReady?: boolean
  }

/** The steps of one method in the safe order. Pure. */
export function repairSteps(input: StepsInput): RepairStep[] {
  const { phase, method, choices } = input
  // No step brings back what was wiped.
  if (phase === 'wiped' || phase === 'nothing') return []
  const middle = method === 'keep' && !isEmptied(input) ? keepSteps(input) : emptyingSteps(input)
  const drafts = [...lookingSteps(input), ...middle, watchStep(input)]
  // An election or a gate may be done because none was needed, which shows nothing about the steps before it.
  const passed = drafts.findLastIndex(({ id, isDone }) => isDone === true && (id === 'stop' || id === 'start'))
  let isLater = false
  return drafts.map(({ isDone = null, isReady = true, ...step }, index) => {
    const isTicked = choices.ticked?.has(step.id) === true
    const statusOf = (): StepStatus => {
      if (step.seenAt != null) return 'already'
      if (isDone === true) return 'done'
      if (isDone === null && index < passed) return isTicked ? 'ticked' : 'unseen'
      if (!isReady) return 'blocked'
      if (isLater) return 'later'
      return isDone === false ? 'now' : isTicked ? 'ticked' : 'byHand'
    }
    const status = statusOf()
    isLater ||= status === 'now' || status === 'blocked'
    return { seen: null, seenAt: null, command: null, partitions: [], ...step, status }
  })
}

/** The first open step. One that is done by hand is not passed over. */
export function nextStep(steps: readonly RepairStep[]): RepairStep | undefined {
  return steps.find(({ status }) => status === 'now' || status === 'byHand')
}

/** The command for a repair. It repeats the write-offs, without which the gate would be shut again. */
export function repairWords({ broker, path, writtenOff, method }: RepairChoices): string[] {
  return [
    ...['repair', '--broker', String(broker), '--log-dir', path],
    ...[...writtenOff].flatMap((name) => ['--write-off', name]),
    ...(method === null ? [] : ['--method', method]),
  ]
}

function sameRepair({ broker, path, gate }: StepsInput, method: RepairMethod | null): string[] {
  return repairWords({ broker, path, method, writtenOff: new Set(gate.writtenOff.map(partitionName)) })
}

const say = (text: string): StepAction => ({ kind: 'words', text })
const onHost = (...words: readonly string[]): StepAction => ({ kind: 'onHost', words })

const isEmptied = ({ phase, seenEmptiedAt }: StepsInput): boolean => phase === 'emptyBack' || seenEmptiedAt !== null
const isBack = ({ phase }: StepsInput): boolean => phase === 'catchingUp'
/** The controller has not unfenced the started broker yet: it must be neither stopped nor started again. */
const isRegistering = ({ isStarted, brokerState }: StepsInput): boolean => isStarted && brokerState === 'fenced'

function lookingSteps(input: StepsInput): StepDraft[] {
  const { broker, path, held } = input
  const steps: StepDraft[] = [
    {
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
    },
    {
      id: 'readLog',
      title: `Read the log of broker ${broker}`,
      why: `The broker reports ${path} offline; its own log says why: a full disk, permissions, an unexpected file, or a bad disk. Kafka uses it again only after a restart, even once the cause is fixed.`,
      how: [
        say(`server.log of broker ${broker}: look for "Error while" and ${path}, and the first I/O error before it`),
      ],
      check: 'you know whether the disk itself is bad',
    },
    {
      id: 'checkDisk',
      title: 'Check the disk',
      why: 'A good disk keeps the data: only the cause has to be fixed, and nothing is rebuilt.',
      how: [onHost('df', '-h', path), onHost('dmesg', '--level=err,warn')],
      check: 'the directory can be read and written by the user that Kafka runs as, and has room',
      command: 'checkDisk',
    },
  ]
  // An emptied directory was not seen to fail, and its disk is not the one that may have.
  return isEmptied(input) ? steps.slice(0, 1) : steps
}

function keepSteps(input: StepsInput): StepDraft[] {
  const { broker, path, brokerState, directory } = input
  const start = startStep(input)
  return [
    {
      id: 'swapDisk',
      title: 'Remove the cause, and leave the directory as it is',
      why: 'Nothing is rebuilt then, and what only this directory holds comes back with it.',
      how: [
        say(
          `free space, fix permissions or the mount. If the disk is going bad: copy all of ${path}, meta.properties included, to a new one (ddrescue, then rsync -a) and mount that in its place. Do NOT format it`,
        ),
      ],
      check: `${path} has its old contents and can be written`,
    },
    ...saveSteps(input),
    {
      ...start,
      title: `Restart broker ${broker}`,
      why: 'A broker uses a failed directory again only after a restart.',
      how: [onHost('kafka-server-stop.sh'), ...start.how],
      check: `broker ${broker} is up, ${path} is online`,
      seen: `${start.seen}. ${costText(input.impact)}`,
      command: brokerState === 'up' ? 'restart' : 'start',
      isDone: (brokerState === 'up' && directory.standing.kind === 'online') || isRegistering(input),
    },
  ]
}

/** The directory is replaced by an empty one, or taken out: the broker rebuilds its replicas from the others. */
function emptyingSteps(input: StepsInput): StepDraft[] {
  const mayEmpty = input.gate.open || isBack(input)
  const first = [stopStep(input), electStep(input), ...saveSteps(input), gateStep(input, mayEmpty)]
  if (input.method === 'remove') return [...first, removeStep(input, mayEmpty), startStep(input)]
  if (isEmptied(input)) return [...first, ...emptiedSteps(input, mayEmpty), startEmptied(input)]
  return [...first, ...replaceSteps(input, mayEmpty), startStep(input)]
}

function electStep(input: StepsInput): StepDraft {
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

function gateStep(input: StepsInput, isDone: boolean): StepDraft {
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

function replaceSteps(input: StepsInput, isReady: boolean): StepDraft[] {
  const { path, assessment } = input
  const { snapshot, directories } = assessment.view
  const saving = saveOldDisk(input)
  const mount = `mount the new disk at ${path}: empty, owned by the user that Kafka runs as. Label the old one with broker, path and date, and keep it`
  const maySave =
    'if the old one can still be read: mount it elsewhere, read-only, and save what it alone held with kafka-recovery salvage take --log-dir'
  const swap: StepDraft = {
    id: 'swapDisk',
    title: `Replace the disk of ${path}`,
    why: 'The pulled disk may hold the only copy of what was never replicated: keep it, unformatted, until everything is in sync and checked.',
    how: [say(mount), ...(saving.length > 0 ? saving : [say(maySave)])],
    check: `${path} is there, empty and writable`,
    isReady,
  }
  const options = ['--ignore-formatted', '--cluster-id', snapshot.clusterId, '--config', 'SERVER.PROPERTIES']
  const format: StepDraft = {
    id: 'format',
    title: 'Format the new directory',
    why: 'A KRaft broker refuses to start with a directory that has no meta.properties. --ignore-formatted leaves the others as they are.',
    how: [onHost('kafka-storage.sh', 'format', ...options)],
    check: `${path}/meta.properties is there`,
    isReady,
  }
  return directories?.mode === 'zookeeper' ? [swap] : [swap, format]
}

function removeStep(input: StepsInput, mayEmpty: boolean): StepDraft {
  const { path, assessment, progress } = input
  const logDirs = assessment.view.directories?.config?.logDirs
  const left = logDirs?.filter((dir) => dir !== path)
  const edit: StepAction =
    left === undefined
      ? say(`in the broker's server.properties take ${path} out of log.dirs`)
      : left.length === 0
        ? say(`${path} is its only directory: a broker needs one. Replace the disk instead (--method replace)`)
        : { kind: 'config', line: `log.dirs=${left.join(',')}` }
  return {
    id: 'editConfig',
    title: `Take ${path} out of log.dirs`,
    why: 'The broker rebuilds the lost replicas in its other directories: they need the space. The old directory must not come back later: the broker would not start ("Duplicate log directories").',
    how: [edit, ...saveOldDisk(input)],
    check: 'server.properties names the other directories only',
    seen: logDirs === undefined ? null : `the broker reported log.dirs=${logDirs.join(',')}`,
    isDone: progress.directory === 'missing' ? true : null,
    isReady: mayEmpty && left?.length !== 0,
  }
}

/** The work on the disk of a directory that was seen emptied. Its empty log is the evidence that it was replaced. */
function emptiedSteps(input: StepsInput, mayEmpty: boolean): StepDraft[] {
  const { path, broker, method, choices, assessment } = input
  const seenAt = input.seenEmptiedAt ?? input.progress.at
  const isOldDiskBack = choices.oldDiskBack === true
  const putBack: StepDraft = {
    id: 'swapDisk',
    title: `Put the old disk back at ${path}`,
    why: 'An emptied log is not the old disk. Only the old disk, with its meta.properties, has what was in it; its broker must still be started through the gate.',
    how: [say(`with broker ${broker} down, mount the old disk at ${path}, and say so (w, then the text)`)],
    check: `${path} has its old contents and can be written`,
    seen: isOldDiskBack ? 'you typed that it is back; that is not seen from here' : 'its log was seen empty',
    isReady: mayEmpty && isOldDiskBack,
  }
  if (method === 'keep') return [putBack]
  const replaced: StepDraft = {
    id: 'swapDisk',
    title: `Replace the disk of ${path}`,
    why: 'No one confirmed it here. An emptied log is not the old disk: that is the evidence that the disk was replaced, or emptied. Keep the old one, unformatted.',
    how: [say('nothing more: it has happened. Label the old disk with broker, path and date')],
    check: `${path} is there and writable`,
    seen: 'its log was seen empty',
    seenAt,
  }
  const formatted: StepDraft = {
    id: 'format',
    title: 'Format the new directory',
    why: 'A KRaft broker refuses to start with a directory that has no meta.properties, and this one was up with it.',
    how: [say(`nothing, as long as ${path} is the directory that broker ${broker} was up with`)],
    check: `${path}/meta.properties is there`,
    seen: `broker ${broker} was up with this directory`,
    seenAt,
  }
  return assessment.view.directories?.mode === 'kraft' ? [replaced, formatted] : [replaced]
}

/** A start with the old disk takes the operator's word that it is back, and an open gate. */
function startEmptied(input: StepsInput): StepDraft {
  const plain = startStep(input)
  const start = { ...plain, how: [...saveOldDisk(input), ...plain.how] }
  if (input.method !== 'keep' || input.choices.oldDiskBack === true) return start
  const seen = `${start.seen}; it was seen with an EMPTY log: an emptied log is not the old disk`
  return { ...start, seen, isReady: false }
}

/**
 * Measured on 4.4.0, 12 partitions in an emptied leader for each signal: neither signal alone touched any. Touched after the end of the process, before the session
 * had run out: 12 of 12 led by the dead broker after SIGKILL, none after SIGTERM (test/kafka/repair-emptied-leader.test.ts).
 */
const WHY_SIGTERM =
  'After SIGTERM the controller knows at once. After SIGKILL it counts the broker as alive until its session runs out (broker.session.timeout.ms, 9 s), and may still make it leader. Only if SIGTERM does not stop it within seconds: SIGKILL, and start nothing before it is fenced'

function stopStep(input: StepsInput): StepDraft {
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
      onHost('kafka-server-stop.sh'),
      ...(urgent ? [say(WHY_SIGTERM)] : []),
    ],
    check: `broker ${broker} is down: it is not in the metadata and does not respond`,
    seen: `broker ${broker} is ${brokerState}${brokerState === 'fenced' ? ': it still runs, but no heartbeat reaches the controller' : ''}. ${cost}`,
    command: 'stop',
    isDone: brokerState === 'down' || isBack(input) || isRegistering(input),
    isReady: impact.noGoAhead === null,
  }
}

/** What only the replaced disk holds. */
function saveOldDisk(input: StepsInput): StepAction[] {
  return saveOldDiskSteps(input.method === 'keep' ? [] : input.unreadOnDisk).flatMap(savingActions)
}

function savingActions({ text, words }: Pick<SaveDisksStep, 'text' | 'words'>): StepAction[] {
  return [say(text), ...(words.length === 0 ? [] : [{ kind: 'program', words } as const])]
}

/** The step that saves what the start would cut; none if no blocker asks for it. */
function saveSteps(input: StepsInput): StepDraft[] {
  const { broker, method, unreadDisks } = input
  const blockers = gateFor(input, method).blockers.filter(({ code }) => code === 'unsaved' || code === 'unreadDisk')
  if (blockers.length === 0 || isBack(input) || isRegistering(input)) return []
  const names = new Set(blockers.flatMap(({ partition }) => (partition === null ? [] : partitionName(partition))))
  const disks = withoutPartitions(unreadDisks, (_, one) => !names.has(partitionName(one)))
  return [
    {
      id: 'save',
      title: `Save what the start of broker ${broker} would cut`,
      why: 'A replica deletes what its leader lacks.',
      how:
        disks.length === 0 ? [{ kind: 'program', words: ['recover'] }] : saveDisksSteps(disks).flatMap(savingActions),
      check: 'this step is no longer listed',
      seen: blockersText(blockers).join('; '),
      isDone: false,
    },
  ]
}

function startStep(input: StepsInput): StepDraft {
  const { broker, brokerState } = input
  const gate = gateFor(input, input.method)
  const isReady = gate.open || isBack(input)
  return {
    id: 'start',
    title: `Start broker ${broker}`,
    why: 'The broker returns as a follower, and rebuilds the lost replicas from their leaders.',
    how: [onHost('kafka-server-start.sh', '-daemon', 'SERVER.PROPERTIES')],
    check: `broker ${broker} is up and unfenced`,
    seen: [`broker ${broker} is ${brokerState}`, ...(isReady ? [] : gateLines(gate, broker))].join('; '),
    command: 'start',
    isDone: isBack(input) || isRegistering(input),
    isReady,
  }
}

function watchStep(input: StepsInput): StepDraft {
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

/** How many partitions are in which case while the broker is down. */
export function costNumbers({ goesOffline, underMinIsr, minIsrUnknown, changesLeader }: RestartImpact): string {
  return `${count(goesOffline.length)} more offline, ${count(underMinIsr.length)}${minIsrUnknown.length > 0 ? ' or more' : ''} under min ISR, ${count(changesLeader.length)} change their leader`
}

/** The gate of a start by this method. Where it is unknown which disk is in place, both have to be open. */
export function gateFor(
  { starts, seenEmptiedAt }: Pick<RepairFacts, 'starts' | 'seenEmptiedAt'>,
  method: RepairMethod | null,
): Gate {
  if (method === 'keep' && seenEmptiedAt === null) return starts.intact
  return (method === null || method === 'keep') && starts.emptied.open ? starts.intact : starts.emptied
}

import { withoutPartitions } from '../../incident/detectors/unread-disks.js'
import { type SaveDisksStep, saveDisksSteps, saveOldDiskSteps } from '../../incident/detectors/unread-disks-advice.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { count, counted } from '../../lib/text/wording.js'
import { blockersText } from '../steps/text.js'
import { gateLines } from './gate.js'
import type { RestartImpact } from './impact.js'
import {
  gateFor,
  repairWords,
  type StepAction,
  type StepDraft,
  type StepsInput,
  unreadOnOldDisk,
} from './repair-step.js'

/** Steps that every method has. */

/** It is up again, and what its directory lost is made again or being so. */
export const isBack = ({ phase }: StepsInput) => phase === 'catchingUp' || phase === 'wiped' || phase === 'nothing'
/** It is away: stopped, and not just unheard by the controller. */
export const isStopped = ({ brokerState }: StepsInput) => brokerState === 'down'

/** It was started, and the controller has not unfenced it yet: there is nothing to do but wait, and above all nothing to stop. */
export const isRegistering = ({ started, brokerState, phase }: StepsInput) =>
  started === true && brokerState === 'fenced' && phase === 'away'

/** Before anything is touched. */
export function lookingSteps(input: StepsInput): StepDraft[] {
  const { broker, path, phase, held, seenEmptiedAt } = input
  const steps: StepDraft[] = [
    {
      id: 'note',
      title: 'Record the affected partitions',
      why: 'Once the broker is stopped, which partitions were in the directory can no longer be determined.',
      how: [{ kind: 'words', text: 'nothing: this program records them whenever it reads the directory' }],
      check: 'they are listed above',
      seen:
        held.source === 'unknown'
          ? 'nothing was recorded: every leaderless partition of this broker will be counted'
          : `${count(held.partitions.length)} recorded${held.exact ? '' : ', some of which may have been in another failed directory'}`,
      command: null,
      isDone: held.source === 'unknown' ? null : true,
      isReady: true,
    },
    {
      id: 'readLog',
      title: `Read the log of broker ${broker}`,
      why: `The broker reports ${path} offline; its own log says why: a full disk, permissions, an unexpected file, or a bad disk. Kafka uses it again only after a restart, even once the cause is fixed.`,
      how: [
        {
          kind: 'words',
          text: `server.log of broker ${broker}: look for "Error while" and ${path}, and the first I/O error before it`,
        },
      ],
      check: 'you know whether the disk itself is bad',
      seen: null,
      command: null,
      isDone: null,
      isReady: true,
    },
    {
      id: 'checkDisk',
      title: 'Check the disk',
      why: 'A good disk keeps the data: only the cause has to be fixed, and nothing is rebuilt.',
      how: [
        { kind: 'onHost', words: ['df', '-h', path] },
        { kind: 'onHost', words: ['dmesg', '--level=err,warn'] },
      ],
      check: 'the directory can be read and written by the user that Kafka runs as, and has room',
      seen: null,
      command: 'checkDisk',
      isDone: null,
      isReady: true,
    },
  ]
  // An emptied directory was not seen to fail, and its disk is not the one that may have.
  const isEmptied = phase === 'emptyBack' || seenEmptiedAt !== null
  return isEmptied ? steps.filter(({ id }) => id === 'note') : steps
}

/**
 * Measured on 4.4.0, 12 partitions in an emptied leader for each signal: neither signal alone touched any. Touched after the end of the process, before the session
 * had run out: 12 of 12 led by the dead broker after SIGKILL, none after SIGTERM (test/kafka/repair-emptied-leader.test.ts).
 */
const WHY_SIGTERM =
  'After SIGTERM the controller knows at once. After SIGKILL it counts the broker as alive until its session runs out (broker.session.timeout.ms, 9 s), and may still make it leader. Only if SIGTERM does not stop it within seconds: SIGKILL, and start nothing before it is fenced'

export function stopStep(input: StepsInput): StepDraft {
  const { broker, brokerState, impact, phase } = input
  const cost = costText(impact)
  const urgent = phase === 'emptyBack'
  return {
    id: 'stop',
    title: urgent
      ? `Stop broker ${broker} AT ONCE, and whatever restarts it`
      : `Stop broker ${broker}, and whatever restarts it`,
    why: urgent
      ? `Kafka may make the empty logs of broker ${broker} leader at any moment, which wipes the good copies. Start no other broker until it is stopped.`
      : 'The directory comes back only with a restart; and the steps after this one are safe only while the broker is down.',
    how: [
      ...impact.uncleanFirst.map((text) => ({ kind: 'words', text }) as const),
      {
        kind: 'words',
        text: 'switch off what starts it again (systemd, Kubernetes, a watchdog), then stop it with SIGTERM',
      },
      { kind: 'onHost', words: ['kafka-server-stop.sh'] },
      ...(urgent ? [{ kind: 'words', text: WHY_SIGTERM } as const] : []),
    ],
    check: `broker ${broker} is down: it is not in the metadata and does not respond`,
    seen: `broker ${broker} is ${brokerState}${brokerState === 'fenced' ? ': it still runs, but no heartbeat reaches the controller' : ''}. ${cost}`,
    command: 'stop',
    isDone: isStopped(input) || isBack(input) || isRegistering(input),
    isReady: impact.noGoAhead === null,
  }
}

/** What only the replaced disk holds. */
export function saveOldDisk(input: StepsInput): StepAction[] {
  return saveOldDiskSteps(input.method === 'keep' ? [] : unreadOnOldDisk(input)).flatMap(savingActions)
}

function savingActions({ text, words }: Pick<SaveDisksStep, 'text' | 'words'>): StepAction[] {
  return [{ kind: 'words', text }, ...(words.length === 0 ? [] : [{ kind: 'program', words } as const])]
}

/** The step that saves what the start would cut; none if no blocker asks for it. */
export function saveSteps(input: StepsInput): StepDraft[] {
  const { broker, method, unreadDisks = [] } = input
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
      command: null,
      isDone: false,
      isReady: true,
    },
  ]
}

export function startStep(input: StepsInput): StepDraft {
  const { broker, brokerState } = input
  const gate = gateFor(input, input.method)
  const isReady = gate.open || isBack(input)
  return {
    id: 'start',
    title: `Start broker ${broker}`,
    why: 'The broker returns as a follower, and rebuilds the lost replicas from their leaders.',
    how: [{ kind: 'onHost', words: ['kafka-server-start.sh', '-daemon', 'SERVER.PROPERTIES'] }],
    check: `broker ${broker} is up and unfenced`,
    seen: [`broker ${broker} is ${brokerState}`, ...(isReady ? [] : gateLines(gate, broker))].join('; '),
    command: 'start',
    isDone: isBack(input) || isRegistering(input),
    isReady,
  }
}

export function watchStep(input: StepsInput): StepDraft {
  const { broker, path, progress, phase, held, gate } = input
  const registering = isRegistering(input)
    ? `broker ${broker} was started and is still fenced: wait until the controller unfences it. `
    : ''
  return {
    id: 'watch',
    title: 'Watch the return until all replicas are in sync',
    why: 'Until then the others are the only complete copies: do not stop them.',
    how: [
      {
        kind: 'program',
        words: [...repairWords(broker, path, { writtenOff: gate.writtenOff.map(partitionName) }), '--watch'],
      },
    ],
    check: 'every replica that was in the directory is in the ISR again',
    seen: `${registering}${count(progress.inSync)} of ${count(held.partitions.length)} in sync`,
    command: null,
    isDone: phase === 'nothing',
    isReady: true,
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

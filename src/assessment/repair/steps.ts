import { brokerList } from '../../lib/text/wording.js'
import type { AffectedPartition } from './affected-partitions.js'
import { costText, isRegistering, lookingSteps, saveSteps, startStep, watchStep } from './common-steps.js'
import { emptyingSteps } from './emptying-steps.js'
import {
  firstNames,
  onlyCopies,
  type RepairStep,
  type StepDraft,
  type StepId,
  type StepStatus,
  type StepsInput,
} from './repair-step.js'

/** The steps of one method in the safe order, each with where it stands. Pure. */
export function repairSteps(input: StepsInput): RepairStep[] {
  // What was wiped no step brings back; and where nothing is to be repaired none was seen to be done.
  if (input.phase === 'wiped' || input.phase === 'nothing') return []
  const isEmptied = input.phase === 'emptyBack' || input.seenEmptiedAt !== null
  const all = input.method === 'keep' && !isEmptied ? keepSteps(input) : emptyingSteps(input)
  return withStatuses(all, input.ticked ?? NONE)
}

/** Seen as done they show that what stands before them is not to be done any more: an election or a gate may be done because none was needed. */
const SHOWS_EARLIER: ReadonlySet<RepairStep['id']> = new Set(['stop', 'start', 'watch'])

const NONE: ReadonlySet<StepId> = new Set()

/** The step to do next: the first one that is open. What is done by hand is not passed over. Undefined: none is. */
export function nextStep(steps: readonly RepairStep[]): RepairStep | undefined {
  return steps.find(({ status }) => status === 'now' || status === 'byHand')
}

function withStatuses(drafts: readonly StepDraft[], ticked: ReadonlySet<StepId>): RepairStep[] {
  let found = false
  return drafts.map((draft, index) => {
    const { isDone, isReady, alreadyAt, partitions = [], ...step } = draft
    // What cannot be seen is behind us where something after it is done; that is no evidence that anyone did it.
    const isPassed = drafts.slice(index + 1).some((later) => later.isDone === true && SHOWS_EARLIER.has(later.id))
    const status = statusOf(draft, { isPassed, isTicked: ticked.has(step.id), isLater: found })
    if (status === 'now' || status === 'blocked') found = true
    return { ...step, partitions, seenAt: alreadyAt ?? null, status }
  })
}

/** `isLater`: a step before it is to be done first. */
function statusOf(
  { isDone, isReady, alreadyAt }: StepDraft,
  {
    isPassed,
    isTicked,
    isLater,
  }: { readonly isPassed: boolean; readonly isTicked: boolean; readonly isLater: boolean },
): StepStatus {
  if (alreadyAt !== undefined) return 'already'
  if (isDone === true) return 'done'
  const byHand = isDone === null
  if (byHand && isPassed) return isTicked ? 'ticked' : 'unseen'
  if (!isReady) return 'blocked'
  if (isLater) return 'later'
  if (!byHand) return 'now'
  return isTicked ? 'ticked' : 'byHand'
}

function keepSteps(input: StepsInput): StepDraft[] {
  const { broker, path, phase, brokerState, directoryOnline } = input
  const start = startStep(input)
  const done = (brokerState === 'up' && directoryOnline && phase !== 'failed') || isRegistering(input)
  return [
    ...lookingSteps(input),
    {
      id: 'swapDisk',
      title: 'Remove the cause, and leave the directory as it is',
      why: 'Nothing is rebuilt then, and what only this directory holds comes back with it.',
      how: [
        {
          kind: 'words',
          text: `free space, fix permissions or the mount. If the disk is going bad: copy all of ${path}, meta.properties included, to a new one (ddrescue, then rsync -a) and mount that in its place. Do NOT format it`,
        },
      ],
      check: `${path} has its old contents and can be written`,
      seen: null,
      command: null,
      isDone: null,
      isReady: true,
    },
    ...saveSteps(input),
    {
      ...start,
      title: `Restart broker ${broker}`,
      why: 'A broker uses a failed directory again only after a restart.',
      how: [{ kind: 'onHost', words: ['kafka-server-stop.sh'] }, ...start.how],
      check: `broker ${broker} is up, ${path} is online`,
      seen: `${start.seen}. ${costText(input.impact)}`,
      command: brokerState === 'up' ? 'restart' : 'start',
      isDone: done,
    },
    watchStep(input),
  ]
}

/** What must not be done while the old directory is the only copy; empty: it is not. */
export function keepLines(affected: readonly AffectedPartition[], path: string, emptied: boolean): string[] {
  const what = emptied ? `the disk that was at ${path} before` : path
  const only = onlyCopies(affected)
  const unknown = affected.filter(({ kind, otherCopies }) => kind === 'leaderless' && otherCopies === 'unknown')
  const unread = [...new Set(unknown.flatMap((one) => one.unread))].sort((a, b) => a - b)
  return [
    ...(only.length === 0
      ? []
      : [
          `KEEP ${what} as it is, and do not format it: ${firstNames(only)} ${only.length === 1 ? 'has' : 'have'} no copy anywhere else`,
        ]),
    ...(unknown.length === 0
      ? []
      : [
          `Keep ${what} until ${brokerList(unread)} can be read: it may have the only copy of ${firstNames(unknown.map(({ state }) => state))}`,
        ]),
  ]
}

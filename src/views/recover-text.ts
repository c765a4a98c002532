import type { Assessment } from '../assessment/assessment.js'
import { stepsBesideFirst } from '../assessment/steps/independence.js'
import { stalledStartAdvice } from '../assessment/steps/starting-brokers.js'
import type { Action, Step } from '../assessment/steps/step.js'
import { startsOnEmptiedDisk } from '../assessment/steps/step-queries.js'
import { brokerDisksLookup } from '../incident/disks/disks.js'
import { copyTargetAdvice, suggestHostPrefixOption } from '../recovery/drive/declarations/statement.js'
import type { DriverStopReason } from '../recovery/drive/drive-session.js'
import type { ConnectionOptions } from './command-line.js'
import { formatCommand } from './command-line.js'
import { endingView } from './ending.js'
import type { IncidentSummary } from './incident-summary.js'
import { plainText } from './lines.js'
import { documentText } from './render.js'
import { riskText } from './risks.js'
import { waitCauseTexts } from './service.js'
import { answerLines, hostAdvice, labelled } from './steps-text.js'
import { heldSentences } from './supervised-nodes.js'

/** The ending of `recover`. A folder's path must stay whole, so its sentences are not wrapped as a document's are. */
export function endLines(assessment: Assessment, summary: IncidentSummary, width: number): string[] {
  return endingView(assessment, summary).document.flatMap((block) =>
    'sentence' in block
      ? labelled('', block.sentence, 0, width)
      : documentText([block], { width, all: true }).map(plainText),
  )
}

/** How to run `recover` again. */
export interface Rerun {
  readonly connection: ConnectionOptions
  readonly yes: boolean
  /** The options that this run was given and the next one needs, such as --salvage. */
  readonly kept: readonly string[]
  readonly accepted: readonly string[]
  readonly width: number
}

/** What is still wrong or held, why the driver stopped at this step, and the commands that continue from there. */
export function stoppedLines(step: Step, stop: DriverStopReason, assessment: Assessment, rerun: Rerun): string[] {
  const causes = waitCauseTexts(step, assessment)
  const state = [...causes, ...heldSentences(assessment)].flatMap((text) => labelled('', text, 0, rerun.width))
  const others = stepsBesideFirst(assessment.steps).filter(({ id }) => id !== step.id)
  const beside = others.flatMap(({ id, title }) => [
    ...labelled('', `Possible meanwhile: ${title}`, 0, rerun.width),
    ...formatCommand(rerun.connection, ['recover', '--step', id, ...rerun.kept], rerun.width),
  ])
  return [...state, ...continuationLines(step, stop, assessment, rerun), ...beside]
}

function continuationLines(step: Step, stop: DriverStopReason, assessment: Assessment, rerun: Rerun): string[] {
  const { connection, width, kept } = rerun
  const say = (text: string): string[] => labelled('', text, 0, width)
  const run = (...words: readonly string[]): string[] => formatCommand(connection, words, width)
  const accept = (codes: readonly string[]): string[] => (codes.length === 0 ? [] : ['--accept', codes.join(',')])
  const again = run('recover', ...(rerun.yes ? ['--yes'] : []), ...accept(rerun.accepted), ...kept)
  const skipping = step.isOptional ? [...say('Or skip this step:'), ...run('recover', '--step', step.id, '--skip')] : []
  if (step.action.kind === 'declare') return declareLines(step, step.action, assessment, rerun)
  switch (stop) {
    case 'byHand':
      return [
        ...say(`Stopped: this step needs work by hand. ${workText(step, assessment)} Then run:`),
        ...again,
        ...skipping,
      ]
    case 'timedOut':
      return [
        ...say(
          `Stopped: the cluster did not show this step's effect in time. ${step.action.kind === 'start' ? `${stalledStartAdvice(step.action.broker)} ` : ''}To wait again:`,
        ),
        ...again,
        ...skipping,
      ]
    case 'failed': {
      // Inspections do not report a disk that is declared emptied, so only this advice says that it must be formatted.
      const hasNewDisk = startsOnEmptiedDisk(step.action)
      const advice = hasNewDisk ? ` ${hostAdvice(step, assessment)}` : ''
      return [...say(`Stopped: this step has failed.${advice} Fix the cause, then run:`), ...again, ...skipping]
    }
    case 'decision':
      // The command uses --step, so that its --accept codes cannot approve a later step that no one has seen.
      return [
        ...(step.kind === 'start'
          ? say(`If broker ${step.broker} cannot return, declare its disks readable or gone instead (declare --help).`)
          : []),
        ...say('Stopped: this step is not confirmed, and nothing was sent for it. To confirm it:'),
        ...run('recover', '--step', step.id, '--yes', ...accept(step.accept), ...kept),
        ...skipping,
      ]
  }
}

/** Repeats the manual work in full, because a long preview may separate the step's title from the end of the output. */
function workText(step: Step, assessment: Assessment): string {
  const advice = hostAdvice(step, assessment)
  const hasFaults = 'faults' in step.action && step.action.faults !== undefined
  const pause = step.accept.includes('endQuorum') ? riskText('endQuorum') : ''
  return [step.title, pause, advice === '' || hasFaults ? step.reason : '', advice].filter(Boolean).join(' ')
}

function declareLines(
  step: Step,
  { broker, logDir, question }: Action & { readonly kind: 'declare' },
  assessment: Assessment,
  { connection, width }: Rerun,
): string[] {
  const say = (text: string): string[] => labelled('', text, 0, width)
  if (question === 'copy') {
    return [
      ...say(`Stopped: this step needs your answer. ${copyTargetAdvice(step, assessment)} Give --log-dir for each:`),
      ...formatCommand(
        connection,
        ['declare', '--broker', String(broker), '--disks', 'intact', '--log-dir', 'PATH'],
        width,
      ),
      ...say('Or make no copy, and have the records replayed:'),
      ...formatCommand(connection, ['recover', '--step', step.id, '--skip'], width),
    ]
  }

  const hints = {
    mount:
      'Mount or copy the disk on this machine. Give --log-dir PATH for each log directory. If you cannot, leave --log-dir out, and the next step gives up the records on that disk.',
    down: 'Add --log-dir PATH for a readable disk, or if only one directory was emptied.',
    directory: 'For a readable disk, add a second --log-dir with its path on this machine.',
    returned: 'Add --log-dir PATH if only one directory was emptied.',
  }
  const directory = logDir === null ? [] : ['--log-dir', logDir]
  const { pending } = brokerDisksLookup(assessment.incident)(broker)
  const state = pending.find((fact) => fact.logDir === null)?.disks ?? 'STATE'
  const answer = question === 'mount' ? [state, '--log-dir', 'PATH'] : ['STATE', ...directory]
  const isStateAssumed = question === 'mount' && pending.some(({ by }) => by === 'stop')
  const hostHint = suggestHostPrefixOption(step, assessment, 'short')
  return [
    ...say(`Stopped: this step needs your answer.${question === 'mount' ? '' : ' STATE is one of:'}`),
    ...answerLines(step),
    ...say(
      `${hints[question]}${isStateAssumed ? ' Here "intact" means that the disk is as the stop has left it.' : ''}`,
    ),
    ...formatCommand(connection, ['declare', '--broker', String(broker), '--disks', ...answer], width),
    ...(hostHint === null ? [] : say(hostHint)),
  ]
}

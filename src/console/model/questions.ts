import type { Step } from '../../assessment/steps/step.js'
import { canDemoPerform } from '../../recovery/drive/approval/previews.js'
import { parseTypedReply, takesPaths } from '../../recovery/drive/declarations/statement.js'
import { skipWarningText } from '../../recovery/drive/perform/perform.js'
import {
  type ConfirmationRequest,
  commandLinesOf,
  type HostQuestion,
  type OptionsQuestion,
  type OptionsReply,
  type QuestionReply,
  type StepPreview,
  type StepQuestion,
} from '../../recovery/drive/ports/operator.js'
import { type Document, sentences } from '../../views/document.js'
import { replaySection, saveRoomText } from '../../views/recovery-costs.js'
import { stepView } from '../../views/step-preview.js'
import { releaseView } from '../../views/supervised-nodes.js'
import type { Question } from './console-data.js'
import type { DemoHands } from './services.js'

// The driver's questions, in the three forms that the console can ask.

type Ask = (question: Question) => Promise<string | null>

/** Even a step without a risk takes a word, because a stray key must write nothing. */
const PLAIN_CONSENT = 'yes'

const PATH_FOLLOWS = 'If the disk still has data, the next question asks for its path.'
const WITHOUT_PATH =
  'Give a path on the machine that runs this console. Without one, records that only this disk holds may be lost, because they cannot be saved first.'

/** Asks one question after the other. Null if one is cancelled. A demo knows the true answers, and mounts the disks. */
export async function askAboutDisks(
  ask: Ask,
  questions: readonly StepQuestion[],
  demo: DemoHands | null,
): Promise<QuestionReply[] | null> {
  const replies: QuestionReply[] = []
  for (const [index, question] of questions.entries()) {
    const { step, subject, choices, advice, refused } = question
    const title = `${questions.length > 1 ? `Question ${index + 1} of ${questions.length}. ` : ''}${subject}`
    const problem = sentences([refused?.problem ?? null], 'danger')
    const state =
      Object.keys(choices).length === 0
        ? ''
        : await ask({
            kind: 'choice',
            title: `${title}: what became of the data?`,
            choices,
            initial: refused?.reply.disks ?? demo?.stateOf(question) ?? null,
            body: [
              ...problem,
              ...sentences([step.reason, demo === null && question.paths !== null ? PATH_FOLLOWS : null]),
              ...(demo === null
                ? sentences(advice.state, 'muted')
                : sentences(['The demo has selected the true answer. Press Enter.'], 'key')),
            ],
          })
    const reply = state === null ? null : parseTypedReply(question, state, '')
    if (state === null || reply === null) return null
    if (demo !== null) replies.push({ ...reply, paths: await demo.pathsOf(question, reply.disks) })
    else if (question.paths === null || !takesPaths(question.action.question, reply.disks)) replies.push(reply)
    else {
      const paths = await ask({
        kind: 'text',
        title: `${title}: where can this machine read the disk?`,
        label: 'Paths:',
        initial: refused?.reply.paths.join() ?? '',
        body: [
          ...problem,
          ...sentences([state === '' ? step.reason : null, `This is optional: ${question.paths}.`]),
          ...sentences([question.action.question === 'copy' || state === 'emptied' ? null : WITHOUT_PATH], 'warning'),
          ...sentences([...advice.paths, 'Separate several paths with commas.'], 'muted'),
        ],
      })
      if (paths === null) return null
      replies.push(parseTypedReply(question, state, paths) ?? reply)
    }
  }
  return replies
}

export function askHost(ask: Ask, { broker, text, refused }: HostQuestion): Promise<string | null> {
  const body = [...sentences([refused?.problem ?? null], 'danger'), ...sentences([text])]
  return ask({ kind: 'text', title: `Where is broker ${broker}?`, label: 'Host:', initial: refused?.host ?? '', body })
}

export async function askOptions(
  ask: Ask,
  { preview, current, problem }: OptionsQuestion,
): Promise<OptionsReply | null> {
  const refusal = sentences([problem], 'danger')
  const topics = await ask({
    kind: 'text',
    title: 'Which topics are left out of the replay?',
    label: 'Topics:',
    initial: current.topicsNotReplayed.join(),
    body: [
      ...refusal,
      { sentence: 'Their records are still saved. Separate topics with commas.' },
      ...replaySection(preview),
    ],
  })
  if (topics === null) return null
  const folder = await ask({
    kind: 'text',
    title: 'Where are records saved?',
    label: 'Folder:',
    initial: current.salvageFolder,
    body: [...refusal, ...sentences(['Earlier saves stay where they are.', saveRoomText(preview)])],
  })
  if (folder === null) return null
  return { topicsNotReplayed: topics.split(/[\s,]+/).filter(Boolean), salvageFolder: folder || current.salvageFolder }
}

type Confirmation = Question & { readonly kind: 'confirmation' }

export function skipQuestion(step: Step | null, skipped: readonly Pick<Step, 'title'>[]): Confirmation {
  if (step === null)
    return {
      kind: 'confirmation',
      title: 'Take these steps up again?',
      body: sentences(skipped.map(({ title }) => title)),
      phrase: 'undo',
    }
  const later =
    step.kind === 'save'
      ? 'This step does not come back, unless you run recover --take-back.'
      : step.kind === 'produce'
        ? 'You can still replay them with "salvage produce". Press i for the command.'
        : 'Press s again to undo that.'
  const body = [...headingOf(step), ...sentences([skipWarningText(step)], 'danger'), { sentence: later }]
  return {
    kind: 'confirmation',
    title: 'Skip this step?',
    body,
    phrase: 'skip',
    ...(skipped.length > 0 && { others: { undo: 'take the skipped steps up again' } }),
  }
}

/**
 * Turns the driver's request for a confirmation into a question. Returns null for a request that only commands such as
 * `elect` make. `notes` say why the driver asks.
 */
export function confirmationOf(
  request: ConfirmationRequest,
  {
    preview,
    notes,
    isDemo,
  }: { readonly preview: StepPreview | null; readonly notes: Document; readonly isDemo: boolean },
): Confirmation | null {
  if (request.kind === 'release')
    return { kind: 'confirmation', title: 'Release the holds?', body: releaseView(request), phrase: request.phrase }
  if (request.kind === 'dryRun') {
    return {
      kind: 'confirmation',
      title: 'Approve',
      dryRun: request,
      body: [...notes, ...sentences([request.beyond], 'danger')],
      phrase: request.phrase ?? PLAIN_CONSENT,
      others: { steps: 'confirm each step', options: 'replay and saves' },
    }
  }
  if (request.kind !== 'step' || preview === null) return null
  const { step } = request
  const { summary, details } = stepView(preview, false)
  const commands = preview.command === null ? [] : commandLinesOf(preview.command).map((command) => ({ command }))
  return {
    kind: 'confirmation',
    title: 'Confirm this step',
    body: [
      ...headingOf(step),
      ...notes,
      ...summary,
      ...(commands.length === 0 ? [] : [{ sentence: 'This program runs, on this machine:' }, ...commands]),
      ...sentences(
        [isDemo && canDemoPerform(step) ? 'The demo does this for you on the simulated host.' : null],
        'muted',
      ),
    ],
    details,
    phrase: request.phrase ?? PLAIN_CONSENT,
    ...(step.isOptional && { others: { skip: 'leave it out' } }),
  }
}

function headingOf({ title, reason }: Step): Document {
  return [{ sentence: title, token: 'title' }, { sentence: reason }]
}

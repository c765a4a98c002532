import { terminalText } from '../../lib/text/terminal-text.js'
import { isTyped } from '../../lib/text/wording.js'
import type { ConfirmationAnswer, ConfirmationRequest, Operator } from '../../recovery/drive/ports/operator.js'
import type { Block } from '../../views/document.js'
import { type DryRunView, dryRunView } from '../../views/dry-run.js'
import type { TextLine } from '../../views/lines.js'
import { documentText } from '../../views/render.js'
import { labelled, screenWidth } from '../../views/steps-text.js'
import { releaseView } from '../../views/supervised-nodes.js'
import { ask, confirm } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import type { Output } from '../process/output.js'
import { askForm, askHost } from './form.js'
import { askOptions } from './options-form.js'
import { StepPrinter, say } from './step-printer.js'

/** What the command line has decided in advance, and how much is printed. */
export interface OperatorOptions {
  readonly yes?: boolean
  readonly accept?: readonly string[]
  readonly all?: boolean
  /** For the demo: the dry run has only its totals and risks, and no step names a path, since all files are discarded. */
  readonly isCompact?: boolean
  /** What a named step changes. It is shown before the confirmation, and so not if the step is refused. */
  readonly preview?: readonly TextLine[]
}

/**
 * Runs `work` with the command's operator, who is the person at the terminal. With --yes or without a terminal, the
 * options answer instead, and accept only what they name.
 */
export async function withOperator<T>(
  context: CommandContext,
  options: OperatorOptions,
  work: (operator: Operator) => Promise<T>,
): Promise<T> {
  const isAsked = context.output.canAsk && options.yes !== true
  const printer = new StepPrinter(context, options, isAsked)
  try {
    return await work({
      isPresent: isAsked,
      takesTimeToAnswer: isAsked,
      stop: context.interruption.signal,
      ask: async (questions) => (isAsked ? askForm(context, questions) : null),
      ...(isAsked && { askOptions: (question) => askOptions(context, question) }),
      ...(isAsked && { askHost: (question) => askHost(context, question) }),
      confirm(request) {
        printer.stopBar()
        return decide(context, request, options, isAsked, printer)
      },
      progress: (event) => printer.print(event),
    })
  } finally {
    printer.print({ type: 'ended' })
  }
}

/** The dry run's full table and its risks. With `all`, `details` says whether the details come first or last. */
export function dryRunLines(view: DryRunView, output: Output, all: boolean, details: 'first' | 'last'): TextLine[] {
  const width = screenWidth(output.columns)
  const summary = documentText([{ sentence: `DRY RUN: ${view.title}.` }, ...view.summary], { width, all: true })
  if (!all) return summary
  const rest = documentText(view.details, { width, all })
  return details === 'first' ? [...rest, '', ...summary] : [...summary, '', ...rest]
}

/**
 * Answers the driver's request for a confirmation, from the options or by asking at the terminal. It declines the
 * requests of an election, which `electionDialog` answers instead.
 */
async function decide(
  context: CommandContext,
  request: ConfirmationRequest,
  { yes = false, accept = [], all = false, isCompact = false, preview = [] }: OperatorOptions,
  isAsked: boolean,
  printer: StepPrinter,
): Promise<ConfirmationAnswer> {
  const { output } = context
  if (request.kind === 'named') {
    for (const line of preview) output.note(line)
    await output.flushed()
    await confirm(context, request.phrase, yes)
    return 'yes'
  }
  if (request.kind === 'dryRun') {
    const view = dryRunView(request)
    const width = screenWidth(output.columns)
    const isFirst = printer.approved.size === 0
    const lines = isCompact
      ? documentText([{ sentence: `DRY RUN: ${view.title}.` }, ...view.gist], { width, all })
      : dryRunLines(all ? view : withoutNotes(view, printer.approved), output, all, 'first')
    say(output, '', ...(request.beyond === null ? [] : labelled('', request.beyond, 0, width)), ...lines)
    await output.flushed()
    if (isAsked && isFirst) output.note('"steps" asks for each step, "options" changes saves and replays, Enter stops.')
    const answer = isAsked ? await typed(context, request.phrase, 'run it', 'steps') : yes ? 'yes' : 'no'
    if (answer === 'yes') for (const block of isCompact ? view.gist : view.summary) printer.approved.add(keyOf(block))
    return answer
  }
  if (request.kind === 'release') {
    say(output, '', ...documentText(releaseView(request), { width: screenWidth(output.columns), all: true }))
    await output.flushed()
    return typed(context, request.phrase, 'release them, or press Enter to keep them', null)
  }
  if (request.kind !== 'step') return 'no'
  const { step, phrase, changes } = request
  const isAccepted = step.accept.every((code) => accept.includes(code))
  const isDecided = isAccepted && (yes || !changes)
  if (!isDecided) printer.explain()
  else if (changes || step.accept.length > 0) printer.preview()
  await output.flushed()
  if (isDecided) return 'yes'
  const answer = isAsked ? await typed(context, phrase, 'go on', step.isOptional ? 'skip' : null) : 'no'
  if (answer === 'skip') printer.leaveStep()
  return answer
}

/** Leaves out the commands and remarks that the operator has approved already. The figures and the steps' risks stay. */
function withoutNotes(view: DryRunView, approved: ReadonlySet<string>): DryRunView {
  const known = view.notes.filter((block) => approved.has(keyOf(block)))
  // A new command needs its heading, and is shown in its place among the others.
  const hasNewCommand = view.notes.some((block) => 'command' in block && !known.includes(block))
  return hasNewCommand ? view : { ...view, summary: view.summary.filter((block) => !known.includes(block)) }
}

function keyOf(block: Block): string {
  return 'sentence' in block ? block.sentence : 'command' in block ? JSON.stringify(block.command) : ''
}

const OTHER_ANSWERS = { skip: ', or "skip"', steps: ', or "steps"' }

/**
 * Asks the operator to type `phrase`. If it is null, there is no risk and "y" is enough. Typing `other` answers 'skip',
 * which for a dry run means that each step is confirmed singly.
 */
async function typed(
  context: CommandContext,
  phrase: string | null,
  purpose: string,
  other: keyof typeof OTHER_ANSWERS | null,
): Promise<ConfirmationAnswer> {
  const prompt = `Type "${terminalText(phrase ?? 'y')}" to ${purpose}${other === null ? '' : OTHER_ANSWERS[other]}: `
  for (;;) {
    const line = (await ask(context, prompt)).trim()
    if (phrase === null ? /^y(es)?$/i.test(line) : isTyped(line, phrase)) return 'yes'
    if (line === other) return 'skip'
    if (line === 'options' && other === 'steps') return 'options'
    if (line === '' || /^no?$/i.test(line)) return 'no'
    context.output.note('The text did not match. Try again, or press Enter to stop here.')
  }
}

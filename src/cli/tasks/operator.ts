import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { commandLines } from '../../lib/text/command-text.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { counted, isTyped } from '../../lib/text/wording.js'
import { isStepOnHost } from '../../recovery/drive/approval/ceremony.js'
import { writesToClusterOrBrokerDisk } from '../../recovery/drive/perform/perform.js'
import {
  type ConfirmationAnswer,
  type ConfirmationRequest,
  commandLinesOf,
  type DriveEvent,
  type Operator,
  type StepOutcome,
} from '../../recovery/drive/ports/operator.js'
import type { WaitProgress } from '../../recovery/wait/wait-meter.js'
import { type Confirmable, type DryRunView, dryRunView } from '../../views/dry-run.js'
import { EXAMPLES, listsEach } from '../../views/grouping.js'
import type { TextLine } from '../../views/lines.js'
import { phasedTitle } from '../../views/phases.js'
import { findingsText } from '../../views/produce-text.js'
import { documentText } from '../../views/render.js'
import { type KeptNumbers, keptNumbers, stepNumbers } from '../../views/step-numbers.js'
import { stepView } from '../../views/step-preview.js'
import { hostAdvice, labelled, screenWidth } from '../../views/steps-text.js'
import { releaseView } from '../../views/supervised-nodes.js'
import { ask, confirm } from '../process/confirm.js'
import type { CommandContext } from '../process/context.js'
import type { Output } from '../process/output.js'
import { askForm, askHost } from './form.js'
import { askOptions } from './options-form.js'
import { type Progress, startProgress } from './progress.js'

/** What the command line has decided in advance, and how much is printed. */
export interface OperatorOptions {
  readonly yes?: boolean
  readonly accept?: readonly string[]
  readonly all?: boolean
  /**
   * For a run that no one confirms, which says nothing twice: the dry run has only the totals, a step only its words,
   * and a repeated step that writes nothing only its title.
   */
  readonly isCompact?: boolean
  /** What a named step changes. It is shown before the confirmation, and so not if the step is refused. */
  readonly preview?: readonly TextLine[]
}

/**
 * Runs work with the operator of a command. That is the person at the terminal. With --yes or without a terminal it is
 * the options, which decide nothing that they do not name.
 */
export async function withOperator<T>(
  context: CommandContext,
  options: OperatorOptions,
  work: (operator: Operator) => Promise<T>,
): Promise<T> {
  const isAsked = context.output.canAsk && options.yes !== true
  const printer = new Printer(context, options, isAsked)
  try {
    return await work({
      isPresent: isAsked,
      takesTimeToAnswer: isAsked,
      stop: context.interruption.signal,
      ask: async (questions) => (isAsked ? askForm(context, questions) : null),
      ...(isAsked && { askOptions: (question) => askOptions(context, question) }),
      ...(isAsked && { askHost: (question) => askHost(context, question) }),
      async confirm(request) {
        printer.stopBar()
        const answer = await decide(context, request, options, isAsked, printer.numbers)
        // A compact dry run shows no steps, so their numbers would mean nothing. One that is cut short lacks most.
        const isWhole = request.kind === 'dryRun' && request.dryRun.assessment.cutShort === undefined
        if (isWhole && answer === 'yes' && options.isCompact !== true)
          printer.numbers = keptNumbers(request.dryRun.assessment, printer.numbers)
        return answer
      },
      progress: (event) => printer.print(event),
    })
  } finally {
    printer.stopBar()
  }
}

/** Prints the lines of a recovery. With --json stdout is for the document alone. */
export function say(output: Output, ...lines: readonly TextLine[]): void {
  if (output.json) for (const line of lines) output.note(line)
  else output.text(lines)
}

/** The details first, so that the totals and the risks stand next to the prompt. */
function confirmableLines({ summary, details }: Confirmable, output: Output, all: boolean): TextLine[] {
  const indent = '  '
  const page = { width: screenWidth(output.columns) - indent.length, all }
  return [...documentText(details, page), ...documentText(summary, page)].map((line) =>
    typeof line === 'string' ? `${indent}${line}`.trimEnd() : { ...line, text: indent + line.text },
  )
}

/** The table with every row, and its risks. `details`: where `all` puts the partitions and the reasons. */
export function dryRunLines(view: DryRunView, output: Output, all: boolean, details: 'first' | 'last'): TextLine[] {
  const width = screenWidth(output.columns)
  const summary = documentText([{ sentence: `DRY RUN: ${view.title}.` }, ...view.summary], { width, all: true })
  if (!all) return [...summary, "--all adds each partition's leader and figures, and the reason of each step."]
  const rest = documentText(view.details, { width, all })
  return details === 'first' ? [...rest, '', ...summary] : [...summary, '', ...rest]
}

/** The questions of an election are answered by `electionDialog`, which has the plan's text. */
async function decide(
  context: CommandContext,
  request: ConfirmationRequest,
  { yes = false, accept = [], all = false, isCompact = false, preview = [] }: OperatorOptions,
  isAsked: boolean,
  numbers: KeptNumbers | null,
): Promise<ConfirmationAnswer> {
  const { output } = context
  if (request.kind === 'named') {
    for (const line of preview) output.note(line)
    await output.flushed()
    await confirm(context, request.phrase, yes)
    return 'yes'
  }
  if (request.kind === 'dryRun') {
    const view = dryRunView(request, numbers)
    const width = screenWidth(output.columns)
    const lines = isCompact
      ? documentText([{ sentence: `DRY RUN: ${view.title}.` }, ...view.head], { width, all })
      : dryRunLines(view, output, all, 'first')
    say(output, '', ...(request.beyond === null ? [] : labelled('', request.beyond, 0, width)), ...lines)
    await output.flushed()
    if (!isAsked) return yes ? 'yes' : 'no'
    output.note('To choose the topics to replay or the folder for saves, type "options".')
    output.note('To stop here, press Enter. To confirm or skip each step by itself, type "steps".')
    return typed(context, request.phrase, 'run it', 'steps')
  }
  if (request.kind === 'release') {
    say(output, '', ...documentText(releaseView(request), { width: screenWidth(output.columns), all: true }))
    await output.flushed()
    return typed(context, request.phrase, 'release them, or press Enter to keep them', null)
  }
  if (request.kind !== 'step') return 'no'
  await output.flushed()
  const { step, phrase, changes } = request
  const isAccepted = step.accept.every((code) => accept.includes(code))
  if (isAccepted && !changes) return 'yes'
  if (!isAsked) return isAccepted && yes ? 'yes' : 'no'
  return typed(context, phrase, 'go on', step.isOptional ? 'skip' : null)
}

const OTHER_ANSWERS = { skip: ', or "skip"', steps: ', or "steps"' }

/** `phrase` null: there is no risk, and "y" is enough. */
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

/** These events measure work or comment on it. Any other one means that the work is finished, and removes its bar. */
const EVENTS_DURING_WORK: ReadonlySet<DriveEvent['type']> = new Set([
  'count',
  'salvage',
  'election',
  'waiting',
  'reading',
  'output',
  'note',
  'warning',
])

/** Prints what the driver reports: steps and results as data, progress and output on stderr. */
class Printer {
  /** Null: no dry run was approved, and titles have no numbers. */
  numbers: KeptNumbers | null = null
  readonly #kindsShown = new Set<Step['kind']>()
  /** The present step is shown by its title alone. */
  #isBrief = false
  /** The step that is being performed. Null: none is, or the work belongs to no step. */
  #performing: Step | null = null
  #bar: Progress | null = null
  /** The last measurement of each wait of the present step. */
  readonly #waited = new Map<symbol | undefined, WaitProgress>()

  constructor(
    private readonly context: CommandContext,
    private readonly options: OperatorOptions,
    private readonly isAsked: boolean,
  ) {}

  print(event: DriveEvent): void {
    const { output, interruption } = this.context
    const { all = false } = this.options
    // Without a bar, a step's title and result already say what the first line and the phases of a small job would.
    const isQuiet = this.#performing !== null && output.stderrColumns === null
    if (!EVENTS_DURING_WORK.has(event.type)) this.stopBar()
    switch (event.type) {
      case 'waiting':
        this.#wait(event)
        return
      case 'step':
        this.#waited.clear()
        this.#title(event.step, event.assessment)
        return
      case 'note':
        this.#tell(event.text)
        return
      case 'alert':
        say(output, ...this.#alarmed(event.text))
        return
      case 'warning':
        output.note(`warning: ${event.text}`)
        return
      case 'counted':
      case 'ended':
      case 'reading':
      case 'saving':
        return
      case 'preview':
        if (!this.#isBrief) this.#preview(stepView(event, all, this.numbers))
        if (event.command === null) return
        say(
          output,
          '  This program runs, on this machine:',
          ...commandLinesOf(event.command).flatMap((argv) => commandLines(argv, this.#width)),
        )
        return
      case 'performing':
        this.#performing = event.step
        interruption.deferTo(() => output.note('Stopping cleanly, please wait.'))
        return
      case 'writing':
        interruption.deferTo(() => output.note('Stopping cleanly, please wait.'))
        return
      case 'electing':
        // The signal's own line speaks of batches and assignments, which only an election has.
        interruption.deferTo(output.note)
        return
      case 'running':
        interruption.deferTo(() => {
          // The first signal is reported before it aborts the work.
          if (interruption.signal.aborted) return
          output.note(`ending ${event.command.name}: SIGTERM now, SIGKILL if that does not help`)
        })
        return
      case 'output':
        output.note(`  | ${event.line}`)
        return
      case 'performed':
        this.#report(event.outcome)
        return
      case 'result':
        this.#end(event.isDone, event.text)
        return
      case 'awaiting':
        if (event.by === 'hand') this.#tell(`Do this yourself now. ${hostAdvice(event.step, event.assessment)}`.trim())
        if (event.by !== 'demo') this.#tell('Waiting until the cluster shows it ...')
        return
      case 'saved':
        if (!interruption.signal.aborted) return
        output.note(`${event.report.folder}: what was saved stays. To go on, run the same command again.`)
        return
      case 'salvage':
        this.#progress.salvage(
          isQuiet && event.event.type === 'started' ? { ...event.event, partitions: 0 } : event.event,
        )
        return
      case 'election': {
        const { event: happened } = event
        const isSmall = happened.type === 'started' || (happened.type === 'phase' && happened.batches === 1)
        if (!isQuiet || !isSmall) this.#progress.event(happened)
        return
      }
      case 'count': {
        const name = this.#performing?.kind === 'produce' ? 'replay' : `${this.#performing?.kind}`
        this.#progress.count(event.phase ?? name, event.done, event.total, event.unit)
        return
      }
    }
  }

  stopBar(): void {
    this.#bar?.stop()
    this.#bar = null
  }

  /** Prints a text only when it is new, so that waits which run at the same time do not repeat theirs in turns. */
  #wait(progress: WaitProgress & { readonly wait?: symbol }): void {
    const { text, commands, stall, wait } = progress
    const shown = [...this.#waited.values()]
    if (text !== '' && shown.every((other) => other.text !== text)) {
      this.#tell(text)
      for (const argv of commands) say(this.context.output, ...commandLines(argv, this.#width))
    }
    if (stall !== null && this.#waited.get(wait)?.stall == null) this.#tell(stall)
    this.#waited.set(wait, progress)
    // A compact run has only short waits.
    if (this.options.isCompact === true) return
    this.#progress.wait(progress)
  }

  get #progress(): Progress {
    this.#bar ??= startProgress(this.context.output)
    return this.#bar
  }

  get #width(): number {
    return screenWidth(this.context.output.columns)
  }

  #alarmed(sentence: string): TextLine[] {
    return labelled('', sentence, 0, this.#width).map((text) => ({ text, look: 'alarm' }))
  }

  #tell(text: string): void {
    if (!this.#isBrief) say(this.context.output, ...labelled('', text, 2, this.#width))
  }

  #preview(view: Confirmable): void {
    const { output } = this.context
    const { all = false, isCompact = false } = this.options
    const brief = { summary: view.summary.filter((block) => 'sentence' in block), details: [] }
    say(output, ...confirmableLines(isCompact ? brief : view, output, all))
  }

  #title(step: Step, assessment: Assessment): void {
    const { output } = this.context
    const { isCompact = false } = this.options
    this.numbers &&= keptNumbers(assessment, this.numbers)
    const title = phasedTitle(step, this.numbers && stepNumbers(assessment, this.numbers)(step))
    this.#isBrief = isCompact && this.#kindsShown.has(step.kind) && !writesToClusterOrBrokerDisk(step)
    this.#kindsShown.add(step.kind)
    if (!isCompact) say(output, '')
    say(output, ...(step.isUrgent ? this.#alarmed(title) : labelled('', title, 0, this.#width)))
    this.#tell(step.reason)
    // No question offers to skip a step that is only waited for.
    const isAwaited = step.kind === 'wait' || (step.args === null && step.kind !== 'stop' && isStepOnHost(step))
    if (this.isAsked && step.isOptional && isAwaited) {
      this.#tell(`To go on without it, press Ctrl-C and run recover --step ${step.id} --skip.`)
    }
  }

  #report({ isDone, text, notes, undo, produced }: StepOutcome): void {
    const { all = false } = this.options
    const shown = listsEach(notes.length, all)
      ? notes
      : [...notes.slice(0, EXAMPLES), `--all shows ${counted(notes.length - EXAMPLES, 'more line')}`]
    for (const line of [...shown, ...findingsText(produced?.findings ?? [], all)]) this.context.output.note(line)
    this.#end(isDone, `${isDone ? 'Done' : 'Not done'}: ${text}`)
    if (undo !== undefined && !this.#isBrief)
      say(this.context.output, '  Only to undo it, run:', ...commandLines(undo, this.#width))
  }

  #end(isDone: boolean, text: string): void {
    this.#performing = null
    this.context.interruption.deferTo(null)
    if (!isDone) this.#isBrief = false
    this.#tell(text)
  }
}

import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { isRestartHold } from '../../incident/nodes/restart-holds.js'
import { commandText } from '../../lib/text/command-text.js'
import { errorText } from '../../lib/text/error-text.js'
import { canDemoPerform } from '../../recovery/drive/approval/ceremony.js'
import { StepProgressMeter, stepProgressText } from '../../recovery/drive/ports/meter.js'
import {
  type ConfirmationAnswer,
  type ConfirmationRequest,
  commandLinesOf,
  type DriveEvent,
  type HostCommand,
  type HostQuestion,
  type Operator,
  type OptionsQuestion,
  type OptionsReply,
  type QuestionReply,
  type StepPreview,
  type StepQuestion,
  untilStopped,
} from '../../recovery/drive/ports/operator.js'
import { type Document, sentences } from '../../views/document.js'
import { dryRunView } from '../../views/dry-run.js'
import type { Sentence } from '../../views/layout/sentence.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import { keptNumbers } from '../../views/step-numbers.js'
import { stepView } from '../../views/step-preview.js'
import { hostAdvice } from '../../views/steps-text.js'
import { releaseView } from '../../views/supervised-nodes.js'
import type { ConsoleControl } from '../app/screen.js'
import { MIN_VISIBLE_QUESTION_LINES } from '../components/dialog.js'
import type { ConsoleData } from '../model/console-data.js'
import type { ConsoleServices } from '../model/services.js'
import type { StepRun } from '../model/steps-state.js'
import { OFFLINE_LIST, RECOVERY_SCREEN } from '../screens/listing/open-recovery.js'
import { newList } from '../state/list-state.js'
import { type Question as Asked, topView } from '../state/ui-state.js'
import { waitText } from '../steps/wait-text.js'
import { askForm, askHost } from './form.js'
import { askOptions, OPTIONS_KEY } from './options-form.js'
import { RunLog } from './run-log.js'
import { inShift, type Shift } from './shift.js'

type Control = ConsoleControl<ConsoleData>

export interface DriveResult {
  readonly isDone: boolean
  /** It is not done, and nothing has failed. */
  readonly isPaused?: boolean
  readonly text: string
  /** Absent: the lines that were shown while it ran stay. */
  readonly notes?: readonly string[]
}

export interface Driven {
  readonly title: string
  readonly isAuto?: boolean
}

/**
 * Runs work with the person at the console as its operator. Its progress and result go to the Recovery screen, and
 * nothing else may begin while it reads or writes. `work` resolves to null if the driver has reported the result.
 */
export function drive(
  control: Control,
  services: ConsoleServices,
  driven: Driven,
  work: (operator: Operator) => Promise<DriveResult | null>,
): Promise<void> {
  return inShift(control, services, async (shift) => {
    const dialogs = new Dialogs(control, services, driven, shift)
    const { demo } = services.stepTools
    // A plain object, so that another operator can be made of it by replacing a member.
    const operator: Operator = {
      isPresent: true,
      takesTimeToAnswer: true,
      stop: shift.stop,
      ask: (questions) => dialogs.ask(questions),
      askOptions: (question) => dialogs.askOptions(question),
      askHost: (question) => dialogs.askHost(question),
      confirm: (request) => dialogs.confirm(request),
      progress: (event) => dialogs.progress(event),
      ...(demo && { onHost: demo.onHost }),
    }
    await work(operator).then(
      (result) => dialogs.end(result),
      (error: unknown) => dialogs.fail(error),
    )
  })
}

/** The title and the reason of a step, for the top of a question. */
export function headingOf({ title, reason }: Step): Sentence[] {
  return [{ sentence: title, token: 'title' }, { sentence: reason }]
}

/** Lines of a command's output that are kept. */
const OUTPUT_LINES = 3
/** Columns of a question on the narrowest screen, inside its box. */
const NARROWEST = 56

/** The questions, the progress and the result of one piece of work, on the console's screen. */
class Dialogs {
  /** What the Recovery screen showed before. It comes back if nothing is done. */
  readonly #before: StepRun | null
  readonly #log: RunLog
  /** Sentences about the step, for the next question or notice. */
  #notes: string[] = []
  #preview: StepPreview | null = null
  #result: DriveResult | null = null
  #meter = new StepProgressMeter()
  /** The step that the driver announced or asked about last. */
  #step: Step | null = null
  #title: string
  /** What a step on a host waits for. It stays on screen while the cluster is read again and again. */
  #awaited: string | null = null
  /** The step's wait is measured, and its progress stays on screen in the same way. */
  #isMeasured = false
  #isByHand = false
  /** What is shown of the present work while nothing measures it. */
  #workText = ''
  /** When the confirmed work began. Null: it has not. */
  #beganMs: number | null = null

  constructor(
    private readonly control: Control,
    private readonly services: ConsoleServices,
    private readonly driven: Driven,
    private readonly shift: Shift,
  ) {
    this.#before = control.data.stepRun
    this.#title = driven.title
    this.#log = new RunLog(control)
  }

  async ask(questions: readonly StepQuestion[]): Promise<readonly QuestionReply[] | null> {
    const { demo } = this.services.stepTools
    this.#pause()
    // Auto asks ahead of the steps, so the driver has not announced these questions.
    this.#next(questions[0]?.step ?? null, questions.length > 1 ? 'Answer the questions about the disks.' : undefined)
    const replies = await askForm(this.control, questions, demo)
    if (replies === null || demo === null) return replies
    this.#begin('The demo is mounting the disks.')
    this.#show(() => ({ share: 0 }))
    const mounted = questions.map(async (question, index) => {
      const disks = replies[index]?.disks ?? null
      const paths = await demo.pathsOf(question, disks)
      this.#show(({ share }) => ({ share: (share ?? 0) + 1 / questions.length }))
      return { disks, paths }
    })
    return untilStopped(Promise.all(mounted), this.shift.stop)
  }

  askOptions(question: OptionsQuestion): Promise<OptionsReply | null> {
    this.#pause()
    return askOptions(this.control, question)
  }

  askHost(question: HostQuestion): Promise<string | null> {
    this.#pause()
    this.#next(null, `Find the host of broker ${question.broker}.`)
    return askHost(this.control, question)
  }

  async confirm(request: ConfirmationRequest): Promise<ConfirmationAnswer> {
    if (request.kind === 'step' && request.phrase === null && !request.changes) return 'yes'
    this.#pause()
    if (request.kind === 'dryRun') {
      const view = dryRunView(request, this.control.data.numbers)
      const table = this.#log.around(view, request.beyond)
      const shortcut = { key: OPTIONS_KEY, answer: 'options' }
      const answer = await this.#asked({ title: `Dry run: ${view.title}`, table, shortcut }, request.phrase)
      const { assessment } = request.dryRun
      if (answer === 'yes' && assessment.cutShort === undefined) this.#keepNumbers(assessment)
      return answer
    }
    if (request.kind === 'release') {
      const answer = await this.#asked({ title: 'Release the holds?', body: releaseView(request) }, request.phrase)
      // The run's failure is still to be shown, whatever the answer is.
      this.#begin('')
      return answer
    }
    const preview = this.#preview
    if (request.kind !== 'step' || preview === null) return 'no'
    const { step, phrase } = request
    const isPlayed = this.services.stepTools.demo !== null && canDemoPerform(step)
    const { summary, details } = stepView(preview, false, this.control.data.numbers)
    const body = [
      ...this.#log.setback,
      ...headingOf(step),
      ...sentences(this.#notes.splice(0), 'danger'),
      ...summary,
      ...sentences([isPlayed ? 'The demo does this for you on the simulated host.' : null], 'muted'),
      ...details,
    ]
    return this.#typed(phrase, preview.command, { step, body })
  }

  progress(event: DriveEvent): void {
    switch (event.type) {
      case 'step': {
        if (this.control.data.numbers !== null) this.#keepNumbers(event.assessment)
        this.#next(event.step)
        const change = this.#log.addSteps(event.assessment)
        if (change !== null && this.shift.isHeld) this.#show(() => ({ lines: [change] }))
        return
      }
      case 'note':
        this.#notes.push(event.text)
        // No confirmation follows that would show it, as of a broker that loads its logs.
        if (this.#awaited !== null) this.#show(() => ({ lines: [event.text] }))
        return
      case 'alert':
      case 'warning':
        this.control.notice(event.text, 'danger')
        return
      case 'reading':
        if (!this.#isMeasured || !this.shift.isHeld) this.#begin(this.#awaited ?? event.text)
        return
      case 'waiting': {
        const { share } = event
        const text = waitText(event)
        this.#isMeasured = text !== ''
        // Once work can be measured, the operator has done the step.
        const isByHand = this.#isByHand && share === null
        if (this.#isMeasured)
          this.#show(() => ({ text: isByHand ? `${this.#awaited} ${text}` : text, share, isByHand }))
        return
      }
      case 'preview':
        this.#preview = event
        return
      case 'performing':
        if (event.step.kind === 'recreate') this.shift.electing(event.step.partitions)
        this.#work()
        return
      case 'running':
        this.#work(`The ${event.command.name} command is running.`)
        return
      case 'saving':
        this.#work()
        return
      case 'electing':
        this.shift.electing(event.plan.partitions)
        this.#work()
        return
      case 'output':
        this.#show(({ lines }) => ({ lines: [...lines, event.line].slice(-OUTPUT_LINES) }))
        return
      case 'performed': {
        const { isDone, text, notes } = event.outcome
        if (this.#step?.kind === 'inspect') this.#log.addDiskNotes(notes)
        // After a failed command, the lines that it printed stay on the screen.
        this.#note(isDone || notes.length > 0 ? { isDone, text, notes } : { isDone, text })
        this.shift.settle()
        return
      }
      case 'result':
        this.#note({ isDone: event.isDone, text: event.text })
        return
      case 'awaiting':
        this.#await(event)
        return
      case 'counted':
        // The meter times the next phase from here, even if it has the same name.
        this.#meter.after(event, this.#workedMs)
        if (this.shift.isHeld) this.#show(() => ({ text: this.#workText, share: null }))
        return
      default: {
        const measured = this.#meter.after(event, this.#workedMs)
        if (measured !== null) this.#show(() => ({ text: `${stepProgressText(measured)}.`, share: measured.share }))
      }
    }
  }

  fail(error: unknown): void {
    const isStop = this.shift.stop.aborted && error === this.shift.stop.reason
    const { isAuto = false } = this.driven
    const stopped = isAuto
      ? 'You have stopped Auto. Press u to go on.'
      : `You have stopped it${this.#beganMs === null ? ', and nothing was sent' : ''}.`
    const text = isStop ? stopped : errorText(error)
    if (this.shift.isHeld)
      this.end(isStop && !isAuto && this.#result !== null ? null : { isDone: false, isPaused: isStop, text })
    else if (!isStop) this.control.notice(text, 'danger')
  }

  end(given: DriveResult | null): void {
    if (given !== null) this.#note(given, this.driven.title)
    const result = this.#result
    if (result === null || !this.shift.isHeld) {
      this.#pause()
      return
    }
    const { live } = this.services
    const { isDone, isPaused, text, notes } = result
    live.outdate()
    this.shift.release()
    const ended = { ...this.#run(text), state: isDone ? 'done' : isPaused ? 'paused' : 'failed' } as const
    const title = given === null ? ended.title : this.driven.title
    this.control.update(
      (data) => ({
        ...data,
        steps: live.current().steps,
        stepRun: { ...ended, title, lines: notes ?? data.stepRun?.lines ?? [] },
      }),
      'now',
    )
  }

  get #workedMs(): number {
    return performance.now() - (this.#beganMs ?? 0)
  }

  /** Keeps a result for the end of the work, and lists it under Activity. */
  #note(result: DriveResult, title = this.#title): void {
    this.#result = result
    this.#log.addResult(`${title} ${result.text}`.trim(), result.isDone, result.notes ?? [])
  }

  #keepNumbers(assessment: Assessment): void {
    this.control.update((data) => ({ ...data, numbers: keptNumbers(assessment, data.numbers) }))
  }

  #run(text: string): StepRun {
    return {
      title: this.#title,
      step: this.#step,
      isAuto: this.driven.isAuto === true,
      state: 'running',
      isByHand: this.#isByHand,
      text,
      share: null,
      lines: [],
    }
  }

  #next(step: Step | null, title = step?.title ?? this.driven.title): void {
    this.#title = title
    this.#step = step
    this.#notes = []
    this.#isMeasured = false
    this.#isByHand = false
    this.#awaited = step?.kind === 'wait' ? step.reason : null
    if (this.shift.isHeld) this.#show(() => this.#run(step?.reason ?? ''))
  }

  /** `phrase` null: there is no risk, and one key confirms. A command comes first, since it must be seen whole. */
  async #typed(
    phrase: string | null,
    command: HostCommand | null,
    shown: { readonly step?: Step; readonly body: Document },
  ): Promise<ConfirmationAnswer> {
    const body = [...shown.body]
    if (command !== null) {
      const line = {
        sentence: commandLinesOf(command).map(commandText).join(' && '),
        token: 'input',
        hanging: '  ',
      } as const
      if (wrapSentence(line.sentence, NARROWEST, line.hanging).length > MIN_VISIBLE_QUESTION_LINES) {
        const why = `repair.commands.${command.name} is too long to be shown whole before it is confirmed`
        this.control.notice(`${why}: run it by hand; nothing was run`, 'danger')
        return 'no'
      }
      body.unshift(line, { sentence: 'This command runs on this machine, without a shell.', token: 'muted' })
    }
    return this.#asked({ ...shown, title: 'Confirm', body }, phrase)
  }

  async #asked(shown: Partial<Asked>, phrase: string | null): Promise<ConfirmationAnswer> {
    const { stop } = this.shift
    const question = { ...shown, label: phrase === null ? 'Go on?' : `Type: ${phrase}`, expected: phrase ?? 'y' }
    const answer = stop.aborted ? null : await untilStopped(this.control.ask(question), stop).catch(() => null)
    if (answer === shown.shortcut?.answer) return 'options'
    return answer === null ? 'no' : 'yes'
  }

  #await({ step, assessment, by }: DriveEvent & { readonly type: 'awaiting' }): void {
    const byHand = ['Do this yourself now.', hostAdvice(step, assessment), ...this.#notes].join(' ').trim()
    const witness = isRestartHold(step) ? 'host' : 'cluster'
    this.#awaited = by === 'hand' ? byHand : `The program waits until the ${witness} shows the effect.`
    this.#isByHand = by === 'hand'
    if (by === 'demo') this.#note({ isDone: true, text: `Done: ${step.title}` }, '')
    else if (by === 'command') this.#result = { isDone: true, text: this.#result?.text ?? '' }
    else if (this.driven.isAuto !== true) this.control.notice(byHand, 'warning')
  }

  #work(text = ''): void {
    this.#beganMs = performance.now()
    this.#meter = new StepProgressMeter()
    this.#begin(text)
  }

  /** Shows that work is in progress. From now on no key starts a step. */
  #begin(text: string): void {
    const { control, shift } = this
    this.#workText = text
    if (shift.isHeld) {
      this.#show(() => ({ text, share: null, isByHand: this.#isByHand }))
      return
    }
    shift.hold()
    if (!shift.isHeld) return
    // The cursor of a new list begins at the next step, and stays on whichever step is next.
    control.changeList(newList, { screen: RECOVERY_SCREEN, params: {} })
    control.changeList(newList, OFFLINE_LIST)
    if (topView(control.ui).screen !== RECOVERY_SCREEN) control.switchTo(RECOVERY_SCREEN)
    control.update((data) => ({ ...data, stepRun: this.#run(text) }), 'now')
  }

  /** Nothing is in progress during a question, or after work that did nothing. */
  #pause(): void {
    if (!this.shift.isHeld) return
    this.shift.release()
    this.control.update((data) => ({ ...data, stepRun: this.#before }), 'now')
  }

  #show(change: (run: StepRun) => Partial<StepRun>): void {
    // The answer to ctrl-c stays until the work has stopped.
    if (this.shift.stop.aborted) return
    this.control.update(({ stepRun, ...data }) => ({ ...data, stepRun: stepRun && { ...stepRun, ...change(stepRun) } }))
  }
}

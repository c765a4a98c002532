import type { Step } from '../../assessment/steps/step.js'
import { commandText } from '../../lib/text/command-text.js'
import { errorText } from '../../lib/text/error-text.js'
import { count, counted } from '../../lib/text/wording.js'
import { isPlayable } from '../../recovery/drive/driver.js'
import {
  type Answer,
  type Confirmation,
  type DriveEvent,
  type HostCommand,
  type Operator,
  type Preview,
  type Question,
  untilStopped,
} from '../../recovery/drive/operator.js'
import { writesToCluster } from '../../recovery/drive/perform.js'
import { typedAnswer } from '../../recovery/drive/statement.js'
import { amountSaved, NO_SALVAGE, salvageAfter, shareSaved } from '../../salvage/progress.js'
import type { Sentence } from '../../views/layout/sentence.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import { previewLines } from '../../views/text/step-preview.js'
import { answerLines, hostAdvice } from '../../views/text/steps-text.js'
import { QUESTION_SHOWS } from '../app/layout.js'
import type { ConsoleControl } from '../app/screen.js'
import type { ConsoleData } from '../model/console-data.js'
import type { ConsoleServices } from '../model/services.js'
import type { StepRun } from '../model/steps-state.js'
import { RECOVERY_SCREEN } from '../screens/listing/open-recovery.js'
import { newList } from '../state/list-state.js'
import { type Question as Dialog, topView } from '../state/ui-state.js'
import { inShift, type Shift } from './shift.js'

type Control = ConsoleControl<ConsoleData>

export interface DriveResult {
  readonly isDone: boolean
  readonly text: string
  /** Absent: the lines that were shown while it ran stay. */
  readonly notes?: readonly string[]
}

export interface Driven {
  readonly title: string
  /** Of a question's text. columns */
  readonly width: number
  /** Takes each line of a command's output, for a screen of its own. Absent: the Recovery screen is shown. */
  readonly onOutput?: (line: string) => void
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
      deliberates: true,
      stop: shift.stop,
      ask: (question) => dialogs.ask(question),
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
/** A question can be scrolled, so its preview lists up to this many partitions. */
const LISTED = 2_000
/** Columns of a question on the narrowest screen, inside its box. */
const NARROWEST = 56
const IN_DEMO = 'The demo has filled in the true answer. It also mounts any disk that can be read.'

/** The questions, the progress and the result of one piece of work, on the console's screen. */
class Dialogs {
  /** What the Recovery screen showed before. It comes back if nothing is done. */
  readonly #before: StepRun | null
  /** Sentences about the step, for the next question or notice. */
  #notes: string[] = []
  #preview: Preview | null = null
  #result: DriveResult | null = null
  #salvage = NO_SALVAGE
  /** When the confirmed work began. Null: it has not. */
  #beganMs: number | null = null

  constructor(
    private readonly control: Control,
    private readonly services: ConsoleServices,
    private readonly driven: Driven,
    private readonly shift: Shift,
  ) {
    this.#before = control.data.stepRun
  }

  async ask(question: Question): Promise<readonly string[] | null> {
    const { demo } = this.services.stepTools
    const { step, about, label, advice, choices } = question
    if (demo !== null && about === 'mounts') {
      this.#begin('The demo is mounting the disk.')
      return untilStopped(demo.ask(question), this.shift.stop)
    }
    // On a real cluster the line is empty, so that Enter alone declares no state.
    const initial = demo === null ? '' : (await demo.ask(question)).join(',')
    const hint: Sentence = { sentence: demo !== null && about === 'state' ? IN_DEMO : advice, token: 'muted' }
    const body = [...headingOf(step), ...(about === 'state' ? answerLines(step) : []), hint]
    const line = await this.control.ask({ label, initial, body })
    const answer = line === null ? null : typedAnswer(question, line)
    if (line !== null && answer === null) {
      this.control.notice(`Nothing was recorded. The answers are: ${Object.keys(choices).join(', ')}.`, 'warning')
    }
    return answer
  }

  async confirm(request: Confirmation): Promise<Answer> {
    this.#pause()
    if (request.kind === 'command') {
      const notes = request.notes.map((sentence) => ({ sentence }))
      return this.#typed([request.phrase], request.command, notes, `, for at most ${request.timeLimitMs / 1000} s`)
    }
    const preview = this.#preview
    if (request.kind !== 'step' || preview === null) return 'no'
    const { step, phrase } = request
    const isPlayed = this.services.stepTools.demo !== null && isPlayable(step)
    const body: Dialog['body'] = [
      ...headingOf(step),
      ...this.#notes.splice(0).map((sentence): Sentence => ({ sentence, token: 'danger' })),
      ...previewLines(preview, { width: this.driven.width, all: step.partitions.length <= LISTED }),
      ...(isPlayed ? [{ sentence: 'The demo does this for you on the simulated host.', token: 'muted' as const }] : []),
    ]
    const accept = step.accept.length === 0 ? [] : [`accept ${step.accept.join(' ')}`]
    return this.#typed(phrase === null ? accept : [...accept, phrase], preview.command, body)
  }

  progress(event: DriveEvent): void {
    switch (event.type) {
      case 'note':
        this.#notes.push(event.text)
        return
      case 'alert':
      case 'warning':
        this.control.notice(event.text, 'danger')
        return
      case 'reading':
        this.#begin(event.text)
        return
      case 'preview':
        this.#preview = event
        return
      case 'performing':
        if (writesToCluster(event.step)) this.control.update((data) => ({ ...data, stepsSent: data.stepsSent + 1 }))
        if (event.step.kind === 'recreate') this.shift.electing(event.step.partitions)
        this.#work()
        return
      case 'running':
        this.#work()
        return
      case 'electing':
        this.shift.electing(event.plan.partitions)
        return
      case 'output':
        this.driven.onOutput?.(event.line)
        this.#show(({ lines }) => ({ lines: [...lines, event.line].slice(-OUTPUT_LINES) }))
        return
      case 'performed': {
        const { isDone, text, notes } = event.outcome
        // After a failed command, the lines that it printed stay on the screen.
        this.#result = isDone || notes.length > 0 ? { isDone, text, notes } : { isDone, text }
        return
      }
      case 'result':
        this.#result = { isDone: event.isDone, text: event.text }
        return
      case 'awaiting':
        this.#await(event)
        return
      case 'count': {
        const { done, total, unit } = event
        const share = total === 0 ? 1 : Math.min(1, done / total)
        this.#show(() => ({ text: `${count(done)} of ${counted(total, unit)}.`, share }))
        return
      }
      case 'salvage': {
        const saved = salvageAfter(this.#salvage, event.event)
        this.#salvage = saved
        const text = `Saved ${amountSaved(saved, performance.now() - (this.#beganMs ?? 0))}.`
        this.#show(() => ({ text, share: saved.totalBytes === null ? null : shareSaved(saved) }))
        return
      }
      case 'election': {
        if (event.event.type !== 'phase') return
        const { batch, batches } = event.event
        this.#show(() => ({ text: `Batch ${batch} of ${batches}.`, share: (batch - 1) / batches }))
        return
      }
      default:
        return
    }
  }

  fail(error: unknown): void {
    const isStop = this.shift.stop.aborted && error === this.shift.stop.reason
    const text = isStop ? `Stopped${this.#beganMs === null ? ', and nothing was sent' : ''}.` : errorText(error)
    if (this.shift.isHeld) this.end(isStop && this.#result !== null ? null : { isDone: false, text })
    else if (!isStop) this.control.notice(text, 'danger')
  }

  end(given: DriveResult | null): void {
    const result = given ?? this.#result
    if (result === null || !this.shift.isHeld) {
      this.#pause()
      return
    }
    const { live } = this.services
    const { title } = this.driven
    const { isDone, text, notes } = result
    const ran = [`${title} ${text}`, ...(notes ?? [])].map((line) => ({ at: new Date(), text: line }))
    live.outdate()
    this.shift.release()
    this.control.update(
      (data) => ({
        ...data,
        steps: live.current().steps,
        stepRun: {
          title,
          state: isDone ? 'done' : 'failed',
          text,
          share: null,
          lines: notes ?? data.stepRun?.lines ?? [],
        },
        ran: [...data.ran, ...ran],
      }),
      'now',
    )
  }

  /** Has each text typed in turn. A command comes first in the question, since the rest may have to be scrolled to. */
  async #typed(
    texts: readonly string[],
    command: HostCommand | null,
    rest: Dialog['body'],
    limit = '',
  ): Promise<Answer> {
    const body = [...rest]
    if (command !== null) {
      const line = { sentence: commandText(command.argv), token: 'input', hanging: '  ' } as const
      if (wrapSentence(line.sentence, NARROWEST, line.hanging).length > QUESTION_SHOWS) {
        const why = `repair.commands.${command.name} is too long to be shown whole before it is confirmed`
        this.control.notice(`${why}: run it by hand; nothing was run`, 'danger')
        return 'no'
      }
      body.unshift(line, { sentence: `This command runs on this machine, without a shell${limit}.`, token: 'muted' })
    }
    for (const text of texts) if (!(await this.shift.typed(text, body))) return 'no'
    return 'yes'
  }

  #await({ step, assessment, by }: DriveEvent & { readonly type: 'awaiting' }): void {
    if (by === 'hand') {
      this.control.notice(
        ['Do this yourself now.', hostAdvice(step, assessment), ...this.#notes].join(' ').trim(),
        'warning',
      )
    } else {
      const ran = `${this.#result?.text} The step is done when the cluster shows it.`
      this.#result = { isDone: true, text: by === 'demo' ? `Done: ${step.title}` : ran }
    }
  }

  #work(): void {
    this.#beganMs = performance.now()
    this.#begin('')
  }

  /** Shows that work is in progress. From now on no key starts a step. */
  #begin(text: string): void {
    const { control, shift, driven } = this
    if (shift.isHeld) {
      this.#show(() => ({ text }))
      return
    }
    shift.hold()
    if (!shift.isHeld) return
    if (driven.onOutput === undefined) {
      // The cursor of a new list begins at the next step, and stays on whichever step is next.
      control.changeList(newList, { screen: RECOVERY_SCREEN, params: {} })
      if (topView(control.ui).screen !== RECOVERY_SCREEN) control.switchTo(RECOVERY_SCREEN)
    }
    const stepRun: StepRun = { title: driven.title, state: 'running', text, share: null, lines: [] }
    control.update((data) => ({ ...data, stepRun }), 'now')
  }

  /** Nothing is in progress during a question, or after work that did nothing. */
  #pause(): void {
    if (!this.shift.isHeld) return
    this.shift.release()
    this.control.update((data) => ({ ...data, stepRun: this.#before }), 'now')
  }

  #show(change: (run: StepRun) => Partial<StepRun>): void {
    this.control.update(({ stepRun, ...data }) => ({ ...data, stepRun: stepRun && { ...stepRun, ...change(stepRun) } }))
  }
}

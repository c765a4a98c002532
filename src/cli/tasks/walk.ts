import { setTimeout as sleep } from 'node:timers/promises'
import { declarationText, declare } from '../../guide/declare.js'
import { record } from '../../guide/incident-stores.js'
import { performStep, skipStep, stillAdvised, writesToCluster } from '../../guide/perform.js'
import { planOfProduce } from '../../guide/perform-produce.js'
import type { Performer, StepOutcome } from '../../guide/performing.js'
import { systemClock } from '../../lib/clock.js'
import { InputFileError } from '../../lib/input-file-error.js'
import type { Step } from '../../recovery/advice/step.js'
import { confirmedName } from '../../recovery/confirm/election-policy.js'
import { fillCommand } from '../../repair/repair-commands.js'
import { endText, runCommand, succeeded } from '../../repair/run-command.js'
import { commandLines } from '../../text/command-text.js'
import { readOnlyText } from '../../text/wording.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import type { TextLine } from '../process/lines.js'
import { EXAMPLES, listsEach } from '../text/grouping.js'
import { findingsText, plannedText } from '../text/produce-text.js'
import { previewLines } from '../text/step-preview.js'
import { hostAdvice, labelled, screenWidth } from '../text/steps-text.js'
import { counted } from '../text/words.js'
import type { Connected } from './connected.js'
import type { GuideSession, Reading } from './guide-session.js'
import type { Operator } from './operator.js'
import { startProgress } from './progress.js'

export interface WalkOptions extends Pick<Performer, 'folders' | 'maxBytesPerSecond'> {
  readonly all: boolean
  /** Of a profile's command, and of a wait without an operator. ms */
  readonly timeLimitMs: number
  /** Between two readings while waiting. ms */
  readonly pollMs: number
  /** Does a step on a broker's host in place of the operator. */
  readonly onHost?: (step: Step) => Promise<void>
}

/** next: read again and go on. decision, byHand, failed, timedOut: why the walk stops at this step. */
export type Turn = 'next' | 'decision' | 'byHand' | 'failed' | 'timedOut'

export interface Performed {
  readonly step: Step
  readonly outcome: StepOutcome
}

/** Leads through the steps: shows one, previews it, has it confirmed, does it or waits for it, and reads again. */
export class Walk {
  readonly performed: Performed[] = []
  /** The step that was shown last, and since when. */
  #shown: { readonly step: Step; readonly sinceMs: number } | null = null
  /** Steps on a host that were confirmed, and whose effect is awaited. */
  readonly #awaited = new Set<string>()

  constructor(
    private readonly context: CommandContext,
    private readonly session: GuideSession,
    private readonly operator: Operator,
    private readonly options: WalkOptions,
  ) {}

  /** Until no step is left, or one stops the walk. `reading` is the last one. */
  async toEnd(first: Reading): Promise<{ readonly reading: Reading; readonly turn: Turn }> {
    for (let reading = first; ; reading = await this.session.read()) {
      const [step] = reading.guide.steps
      const turn = step === undefined ? null : await this.take(step, reading)
      if (turn !== 'next') return { reading, turn: turn ?? 'next' }
    }
  }

  /** One turn at a ready step. It may only wait a moment for it. */
  async take(step: Step, reading: Reading): Promise<Turn> {
    this.#show(step, reading)
    const { action } = step
    if (step.args !== null) return this.#perform(step, reading)
    if (action.kind === 'declare') return this.#declare(step, reading)
    if ((action.kind === 'stop' || action.kind === 'start') && !this.#awaited.has(step.id))
      return this.#onHost(step, reading)
    const endsByItself = action.kind === 'wait' || this.#awaited.has(step.id)
    if (!this.operator.isPresent && !endsByItself) return 'byHand'
    const waitedMs = performance.now() - (this.#shown?.sinceMs ?? 0)
    if (!this.operator.deliberates && waitedMs > this.options.timeLimitMs) return 'timedOut'
    await this.context.interruption.whileReading(sleep(this.options.pollMs))
    return 'next'
  }

  /** With --json stdout is for the document alone. */
  say(...lines: readonly TextLine[]): void {
    const { output } = this.context
    if (output.json) for (const line of lines) output.note(line)
    else output.text(lines)
  }

  get #width(): number {
    return screenWidth(this.context.output.columns)
  }

  #tell(text: string): void {
    this.say(...labelled('', text, 2, this.#width))
  }

  #show(step: Step, { guide }: Reading): void {
    const last = this.#shown?.step
    if (last?.id === step.id) return
    if (last?.kind === 'start' && this.#awaited.delete(last.id) && !guide.done.some(({ id }) => id === last.id)) {
      this.say({ text: `The cluster has changed: do not start broker ${last.broker} yet.`, look: 'alarm' })
    }
    this.#shown = { step, sinceMs: performance.now() }
    const number = guide.done.length + guide.steps.indexOf(step) + 1
    const title = labelled('', `[${number}/${guide.done.length + guide.steps.length}] ${step.title}`, 0, this.#width)
    this.say('', ...(step.isUrgent ? title.map((text): TextLine => ({ text, look: 'alarm' })) : title))
    this.#tell(step.reason)
    if (step.args === null && step.isOptional && step.kind !== 'stop' && this.operator.deliberates) {
      this.#tell(`To go on without it, press Ctrl-C and run recover --step ${step.id} --skip.`)
    }
  }

  async #declare(step: Step, { guide }: Reading): Promise<Turn> {
    const statement = await this.operator.answer(step, guide)
    if (statement === null) return 'decision'
    try {
      await declare(
        this.operator.deliberates ? (await this.session.read()).guide : guide,
        statement,
        this.session.ports,
      )
      this.#tell(`Recorded: ${declarationText(statement)}.`)
    } catch (error) {
      // A mistyped path is no reason to leave the recovery.
      if (!(error instanceof InputFileError) || !this.operator.deliberates) throw error
      this.context.output.note(error.message)
    }
    return 'next'
  }

  /** The step in a reading that is fresh after its confirmation, or the turn if it is not to be done now. */
  async #confirmed(
    step: Step,
    reading: Reading,
    phrase: string | null,
  ): Promise<Turn | { readonly step: Step; readonly reading: Reading }> {
    await this.context.output.flushed()
    const answer = await this.operator.confirm(step, phrase)
    if (answer === 'no') return 'decision'
    if (answer === 'skip') {
      await skipStep(reading.guide, step, this.session.ports)
      return 'next'
    }
    if (!this.operator.deliberates || (phrase === null && step.accept.length === 0)) return { step, reading }
    const fresh = await this.session.read()
    const still = stillAdvised(step, fresh.guide)
    if (still !== null) return { step: still, reading: fresh }
    this.#tell('The cluster has changed since the question, and nothing was sent.')
    this.#shown = null
    return 'next'
  }

  async #onHost(step: Step, reading: Reading): Promise<Turn> {
    const { interruption } = this.context
    const { target, ports } = this.session
    const { guide } = reading
    const { onHost, timeLimitMs } = this.options
    const broker = step.broker ?? 0
    const host = guide.view.snapshot.brokers.find(({ id }) => id === broker)?.host ?? null
    const isFenced = step.action.kind === 'start' && step.action.isFenced
    const name = step.kind === 'stop' ? 'stop' : isFenced ? 'restart' : 'start'
    const commands = target.readOnly ? null : target.repairCommands
    const filled = fillCommand(commands, name, { broker, host, logDir: '/' })
    if (filled.kind === 'impossible') this.#tell(filled.reason)
    if (filled.kind !== 'command' && !this.operator.isPresent) return 'byHand'
    this.say(...previewLines(step, guide, { width: this.#width, all: this.options.all }))
    if (step.action.kind === 'stop' && step.action.goOffline > 0) {
      this.#tell(`${counted(step.action.goOffline, 'more partition')} will be offline until it returns.`)
    }
    if (filled.kind === 'command') this.say('  To be run on this machine:', ...commandLines(filled.argv, this.#width))
    const isAsked = filled.kind === 'command' || step.isOptional
    const confirmed = isAsked
      ? await this.#confirmed(step, reading, filled.kind === 'command' ? `${name} broker ${broker}` : null)
      : null
    if (typeof confirmed === 'string') return confirmed
    this.#awaited.add(step.id)
    if (onHost !== undefined) await onHost(step)
    else if (filled.kind !== 'command')
      this.#tell(`${hostAdvice(step, guide)} Waiting until the cluster shows it.`.trim())
    else {
      const { clusterId } = guide.view.snapshot
      await record(ports, clusterId, {
        type: 'step',
        step,
        result: 'begun',
        text: `Running the profile's ${name} command for broker ${broker}.`,
        at: new Date(),
      })
      const onLine = (line: string): void => this.context.output.note(`| ${line}`)
      const result = await runCommand(filled.argv, { timeLimitMs, signal: interruption.signal, onLine })
      this.#tell(`${name}: ${endText(result)}.`)
      if (!succeeded(result)) {
        await record(ports, clusterId, {
          type: 'step',
          step,
          result: 'failed',
          text: `${name}: ${endText(result)}.`,
          at: new Date(),
        })
        return 'failed'
      }
    }
    this.#shown = { step, sinceMs: performance.now() }
    return 'next'
  }

  async #perform(shown: Step, first: Reading): Promise<Turn> {
    const { output, interruption } = this.context
    const { all } = this.options
    const { target } = this.session
    const { clusterId } = first.guide.view.snapshot
    if (writesToCluster(shown) && target.readOnly) throw new CliError(EXIT.refused, readOnlyText('nothing is changed'))
    await this.preview(shown, first)
    const amount =
      'topics' in shown.action
        ? shown.action.topics
        : 'settings' in shown.action
          ? shown.action.settings
          : shown.partitions
    const phrase = writesToCluster(shown)
      ? `${shown.kind} ${amount.length} ${confirmedName(target.name, clusterId)}`
      : null
    const confirmed = await this.#confirmed(shown, first, phrase)
    if (typeof confirmed === 'string') return confirmed
    const { step, reading } = confirmed
    if (reading.connected === null) {
      if (step.action.kind !== 'giveUp') throw reading.error
      const at = new Date()
      await record(
        this.session.ports,
        clusterId,
        { type: 'diskGivenUp', broker: step.action.broker, at },
        { type: 'step', step, result: 'done', text: step.title, at },
      )
      return 'next'
    }
    const progress = startProgress(output)
    const isBar = output.stderrColumns !== null
    interruption.deferTo(progress.note)
    const outcome = await performStep(reading.guide, step, {
      ...this.#performer(reading.connected),
      accepted: new Set(step.accept),
      onEvent(event) {
        if (event.type === 'count') progress.count(step.kind, event.done, event.total)
        // In a log the step's title and result say what the first lines and the phases of a small job would.
        else if (event.type === 'salvage')
          progress.salvage(isBar || event.event.type !== 'started' ? event.event : { ...event.event, partitions: 0 })
        else if (
          isBar ||
          !(event.event.type === 'started' || (event.event.type === 'phase' && event.event.batches === 1))
        )
          progress.event(event.event)
      },
    }).finally(() => {
      progress.stop()
      interruption.deferTo(null)
    })
    this.performed.push({ step, outcome })
    const notes = listsEach(outcome.notes.length, all)
      ? outcome.notes
      : [...outcome.notes.slice(0, EXAMPLES), `--all shows ${counted(outcome.notes.length - EXAMPLES, 'more line')}`]
    for (const line of [...notes, ...findingsText(outcome.produced?.findings ?? [], all)]) output.note(line)
    this.#tell(outcome.text)
    interruption.signal.throwIfAborted()
    if (outcome.isDone) return 'next'
    // A partition that changed meanwhile is no failure, and the next reading shows it. A second time it is one.
    this.#shown = null
    return this.performed.filter((earlier) => earlier.step.id === step.id).length > 1 ? 'failed' : 'next'
  }

  /** What the step would change. Sends nothing that writes. */
  async preview(step: Step, reading: Reading): Promise<void> {
    const { all } = this.options
    const { action } = step
    if (action.kind === 'produce' && reading.connected !== null && (this.operator.deliberates || all)) {
      const planning = planOfProduce({ guide: reading.guide, step, action }, this.#performer(reading.connected))
      this.say(...plannedText(await this.context.interruption.whileReading(planning), { all }))
    }
    this.say(...previewLines(step, reading.guide, { width: this.#width, all }))
  }

  #performer({
    cluster,
    journals,
    readOnly,
    requestTimeoutMs,
    reportName,
  }: Connected): Omit<Performer, 'accepted' | 'onEvent'> {
    const { memory, progress } = this.session.ports
    const { folders, maxBytesPerSecond } = this.options
    const stop = this.context.interruption.signal
    return {
      cluster,
      journals,
      memory,
      progress,
      clock: systemClock,
      folders,
      clusterName: reportName,
      readOnly,
      requestTimeoutMs,
      maxBytesPerSecond,
      stop,
    }
  }
}

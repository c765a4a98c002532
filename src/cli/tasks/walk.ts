import { setTimeout as sleep } from 'node:timers/promises'
import { confirmedName } from '../../assessment/plan/election-policy.js'
import { isFetch } from '../../assessment/steps/inspect-rules.js'
import { type Step, takesDown } from '../../assessment/steps/step.js'
import { partitionsText } from '../../assessment/steps/text.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { systemClock } from '../../lib/clock.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { commandLines } from '../../lib/text/command-text.js'
import { counted, readOnlyText } from '../../lib/text/wording.js'
import { declare } from '../../recovery/drive/declare.js'
import { fetchInspection } from '../../recovery/drive/fetch-inspection.js'
import { awaitedCommand, commandPhrase, type HostCommand, runHostStep } from '../../recovery/drive/host-command.js'
import { phraseOf, skipStep, stillAdvised, writesToCluster } from '../../recovery/drive/perform.js'
import { previewOfCopy } from '../../recovery/drive/perform-copy.js'
import { previewOfReplay } from '../../recovery/drive/perform-produce.js'
import type { StepOutcome } from '../../recovery/drive/performing.js'
import type { RunOptions } from '../../recovery/drive/run-command.js'
import type { ProducePlan } from '../../salvage/produce/produce-plan.js'
import { EXAMPLES, listsEach } from '../../views/text/grouping.js'
import type { TextLine } from '../../views/text/lines.js'
import { findingsText, plannedText } from '../../views/text/produce-text.js'
import type { Stop } from '../../views/text/recover-text.js'
import { previewLines } from '../../views/text/step-preview.js'
import { hostAdvice, labelled, screenWidth } from '../../views/text/steps-text.js'
import type { CommandContext } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import type { GuideSession, SessionRead } from './guide-session.js'
import { hostCommandOf } from './host-command.js'
import { joinPortsOf } from './import-inspection.js'
import type { Operator } from './operator.js'
import { type PerformOptions, performWithProgress } from './perform-step.js'

export interface WalkOptions extends PerformOptions {
  readonly all: boolean
  /** Of a profile's command, and of a wait without an operator. ms */
  readonly timeLimitMs: number
  /** Between two readings while waiting. ms */
  readonly pollMs: number
  /** For a walk that no one confirms: no blank lines, and only the title of a repeated step that writes nothing. */
  readonly isCompact?: boolean
}

/** next: read again and go on. */
export type Turn = 'next' | Stop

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

  readonly #kindsShown = new Set<Step['kind']>()
  /** The present step is shown by its title alone. */
  #isBrief = false

  constructor(
    private readonly context: CommandContext,
    private readonly session: GuideSession,
    private readonly operator: Operator,
    private readonly options: WalkOptions,
  ) {}

  /** Until no step is left, or one stops the walk. `reading` is the last one. */
  async toEnd(first: SessionRead): Promise<{ readonly reading: SessionRead; readonly turn: Turn }> {
    for (let reading = first; ; reading = await this.session.read()) {
      const [step] = reading.guide.steps
      if (step === undefined) return { reading, turn: this.#closingTurn() }
      const turn = await this.take(step, reading, false)
      if (turn !== 'next') return { reading, turn }
    }
  }

  /** The steps after a wrong leader are taken at once. Unless one of them elects the intended broker, the walk has failed. */
  #closingTurn(): Turn {
    const outcomes = this.performed.flatMap(({ outcome }) => outcome.election?.report.outcome ?? [])
    const last = new Map(outcomes.map((outcome) => [partitionName(outcome), outcome]))
    const wrong = [...last.values()].filter(({ code }) => code === 'otherLeader')
    if (wrong.length === 0) return 'next'
    const text = `Failed: another broker than the intended one became the leader of ${partitionsText(wrong)}.`
    this.say('', ...labelled('', text, 0, this.#width))
    return 'failed'
  }

  /** One turn at a ready step. It may only wait a moment for it. `isNamed`: the operator has asked for this very step. */
  async take(step: Step, reading: SessionRead, isNamed = true): Promise<Turn> {
    this.#show(step, reading)
    const { action } = step
    if (isFetch(action)) return this.#onHost(step, reading)
    if (step.args !== null) return this.#perform(step, reading)
    if (action.kind === 'declare') return this.#declare(step, reading)
    if (action.kind !== 'wait' && !this.#awaited.has(step.id)) {
      const ran = awaitedCommand(step, reading.guide)
      if (ran === null) return this.#onHost(step, reading)
      // A script that was killed names the step again, and means no second command while the first may still work.
      const isOverdue = Date.now() - ran.at.getTime() > this.options.timeLimitMs
      const isRepeated = isNamed && (isOverdue || this.operator.deliberates)
      this.#tell(
        isRepeated ? ran.text : `${ran.text} Waiting for its effect. If it had none, run recover --step ${step.id}.`,
      )
      if (isRepeated) return this.#onHost(step, reading)
      this.#awaited.add(step.id)
    }
    const waitedMs = performance.now() - (this.#shown?.sinceMs ?? 0)
    if (!this.operator.deliberates && waitedMs > this.options.timeLimitMs) return 'timedOut'
    await this.context.interruption.whileReading(sleep(this.options.pollMs))
    return 'next'
  }

  async skip(step: Step, { guide }: SessionRead): Promise<void> {
    await skipStep(guide, step, this.session.ports)
    this.#tell(`Skipped: ${step.title}`)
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
    if (!this.#isBrief) this.say(...labelled('', text, 2, this.#width))
  }

  #show(step: Step, { guide }: SessionRead): void {
    const last = this.#shown?.step
    if (last?.id === step.id) return
    const wasAwaited = last !== undefined && this.#awaited.delete(last.id)
    if (wasAwaited && last.kind === 'start' && isStillDown(last, guide) && awaitedCommand(last, guide) === null) {
      this.say({ text: `The cluster has changed: do not start broker ${last.broker} yet.`, look: 'alarm' })
    }
    this.#shown = { step, sinceMs: performance.now() }
    const number = guide.done.length + guide.steps.indexOf(step) + 1
    const title = labelled('', `[${number}/${guide.done.length + guide.steps.length}] ${step.title}`, 0, this.#width)
    const { isCompact = false } = this.options
    this.#isBrief = isCompact && this.#kindsShown.has(step.kind) && !writesToCluster(step)
    this.#kindsShown.add(step.kind)
    if (!isCompact) this.say('')
    this.say(...(step.isUrgent ? title.map((text): TextLine => ({ text, look: 'alarm' })) : title))
    this.#tell(step.reason)
    if (
      step.args === null &&
      step.isOptional &&
      step.kind !== 'stop' &&
      step.kind !== 'declare' &&
      this.operator.deliberates
    ) {
      this.#tell(`To go on without it, press Ctrl-C and run recover --step ${step.id} --skip.`)
    }
  }

  async #declare(step: Step, { guide }: SessionRead): Promise<Turn> {
    const statement = await this.operator.answer(step, guide)
    if (statement === null) return 'decision'
    try {
      const { text } = await declare(
        this.operator.deliberates ? (await this.session.read()).guide : guide,
        statement,
        this.session.ports,
      )
      this.#tell(text)
    } catch (error) {
      // A mistyped path or a wrong answer is no reason to leave the recovery.
      const isMistake = error instanceof InputFileError || error instanceof RefusedError
      if (!isMistake || !this.operator.deliberates) throw error
      this.context.output.note(error.message)
    }
    return 'next'
  }

  /** The step in a reading that is fresh after its confirmation, or the turn if it is not to be done now. */
  async #confirmed(
    step: Step,
    reading: SessionRead,
    phrase: string | null,
  ): Promise<Turn | { readonly step: Step; readonly reading: SessionRead }> {
    await this.context.output.flushed()
    const answer = await this.operator.confirm(step, phrase)
    if (answer === 'no') return 'decision'
    if (answer === 'skip') {
      await this.skip(step, reading)
      return 'next'
    }
    if (phrase === null && !(this.operator.deliberates && step.accept.length > 0)) return { step, reading }
    const fresh = await this.session.read()
    const still = stillAdvised(step, fresh.guide)
    if (still !== null) return { step: still, reading: fresh }
    this.#tell('The cluster has changed since the preview, and nothing was sent.')
    this.#shown = null
    return 'next'
  }

  async #onHost(step: Step, reading: SessionRead): Promise<Turn> {
    const { guide } = reading
    const { isPresent, onHost } = this.operator
    const found = hostCommandOf(step, guide, this.session.target)
    if (typeof found === 'string') this.#tell(found)
    const command = typeof found === 'string' ? null : found
    if (step.action.kind === 'stop' && step.action.goOffline > 0) {
      this.#tell(`${counted(step.action.goOffline, 'more partition')} will be offline until it returns.`)
    }
    // Between the stop and the start of a repair, someone has to work on the disk.
    const awaitsRepair = step.kind === 'start' && this.performed.some(({ step: done }) => isRepairOf(step.broker, done))
    if (!isPresent && (command === null || awaitsRepair)) return 'byHand'
    let latest = reading
    if (command !== null || takesDown(step)) {
      await this.preview(step, reading)
      if (command !== null)
        this.say('  Your profile runs, on this machine:', ...commandLines(command.argv, this.#width))
      const confirmed = await this.#confirmed(step, reading, command && commandPhrase(command, step, guide))
      if (typeof confirmed === 'string') return confirmed
      latest = confirmed.reading
    }
    if (command?.name === 'inspect') return this.#fetch(step, command, latest)
    if (command !== null) {
      const ran = await runHostStep({ step, guide }, command, this.session.ports, this.#runOptions)
      this.performed.push({ step, outcome: { ...ran, notes: [] } })
      this.#tell(ran.text)
      this.context.interruption.signal.throwIfAborted()
      if (!ran.isDone) return 'failed'
    } else if (onHost !== undefined) await onHost(step)
    else this.#tell(`Do this yourself now. ${hostAdvice(step, guide)}`.trim())
    if (onHost === undefined) this.#tell('Waiting until the cluster shows it ...')
    this.#awaited.add(step.id)
    this.#shown = { step, sinceMs: performance.now() }
    return 'next'
  }

  get #runOptions(): RunOptions {
    const { interruption, output } = this.context
    const onLine = (line: string): void => output.note(`  | ${line}`)
    return { timeLimitMs: this.options.timeLimitMs, signal: interruption.signal, onLine }
  }

  /** The recovery goes on whether or not the inspection arrives. */
  async #fetch(step: Step, command: HostCommand, reading: SessionRead): Promise<Turn> {
    const ports = joinPortsOf(this.session, reading)
    const outcome = await fetchInspection({ step, guide: reading.guide }, command, ports, this.#runOptions)
    this.#report(step, outcome)
    return 'next'
  }

  #report(step: Step, outcome: StepOutcome): void {
    const { output, interruption } = this.context
    const { all } = this.options
    this.performed.push({ step, outcome })
    const notes = listsEach(outcome.notes.length, all)
      ? outcome.notes
      : [...outcome.notes.slice(0, EXAMPLES), `--all shows ${counted(outcome.notes.length - EXAMPLES, 'more line')}`]
    for (const line of [...notes, ...findingsText(outcome.produced?.findings ?? [], all)]) output.note(line)
    if (!outcome.isDone) this.#isBrief = false
    this.#tell(`${outcome.isDone ? 'Done' : 'Not done'}: ${outcome.text}`)
    interruption.signal.throwIfAborted()
  }

  async #perform(shown: Step, first: SessionRead): Promise<Turn> {
    const { target } = this.session
    const { clusterId } = first.guide.view.snapshot
    const previewed = await this.preview(shown, first)
    if (writesToCluster(shown) && target.readOnly) throw new CliError(EXIT.refused, readOnlyText('nothing is changed'))
    const phrase = phraseOf(shown, confirmedName(target.name, clusterId), previewed)
    const confirmed = await this.#confirmed(shown, first, phrase)
    if (typeof confirmed === 'string') return confirmed
    const { step } = confirmed
    const outcome = await performWithProgress(this.context, this.session, confirmed, { ...this.options, previewed })
    this.#report(step, outcome)
    if (outcome.isDone) return 'next'
    // A partition that changed meanwhile is no failure, and the next reading shows it. A second time it is one.
    this.#shown = null
    return this.performed.filter((earlier) => earlier.step.id === step.id).length > 1 ? 'failed' : 'next'
  }

  /** What the step would change. Sends nothing that writes. Resolves to the plan of a replay. */
  async preview(step: Step, reading: SessionRead): Promise<ProducePlan | undefined> {
    const { all, folders } = this.options
    const ports = { cluster: reading.connected?.cluster ?? null, clock: systemClock, folders }
    const replay = await this.context.interruption.whileReading(previewOfReplay(reading.guide, step, ports))
    if (replay !== undefined) for (const line of plannedText(replay, { all })) this.#tell(line)
    if (!this.#isBrief) this.say(...previewLines(step, reading.guide, { width: this.#width, all }))
    for (const line of await previewOfCopy(reading.guide, step, folders.salvages)) this.#tell(line)
    return replay
  }
}

function isRepairOf(broker: number | null, { action }: Step): boolean {
  return action.kind === 'stop' && action.cause === 'repair' && action.broker === broker
}

function isStillDown({ broker }: Step, { view }: SessionRead['guide']): boolean {
  return view.snapshot.brokers.some(({ id, state }) => id === broker && state === 'down')
}

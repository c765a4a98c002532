import type { Assessment } from '../../assessment/assessment.js'
import { confirmedName } from '../../assessment/plan/election-policy.js'
import { isFetch } from '../../assessment/steps/inspect-rules.js'
import { type Step, takesDown } from '../../assessment/steps/step.js'
import { partitionsText } from '../../assessment/steps/text.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { counted, readOnlyText } from '../../lib/text/wording.js'
import { declare } from './declare.js'
import { awaitedCommand, type HostAccess, hostCommandOf, runHostStep } from './host-command.js'
import type { StepOutcome } from './operator.js'
import { type HostCommand, type Operator, type Preview, untilStopped } from './operator.js'
import { isLocal, performStep, phraseOf, skipStep, stillAdvised, writesToCluster } from './perform.js'
import { previewOfCopy } from './perform-copy.js'
import { previewOfReplay } from './perform-produce.js'
import type { DrivePorts, Job, Local } from './performing.js'
import { askStatement, type DeclarePorts } from './statement.js'

/** One reading of the cluster. `error`: why no broker answers, if the steps come from the record alone. */
export interface Read {
  readonly assessment: Assessment
  readonly error?: Error
}

/** A cluster that is followed through a recovery, in which any broker may stop. */
export interface DriveSession<R extends Read> extends HostAccess {
  /** The name that the cluster is saved under. Null: confirmations name its id. */
  readonly savedAs: string | null
  /** Of a profile's command, and of a wait without a person. ms */
  readonly timeLimitMs: number
  /** Between two readings while waiting. ms */
  readonly pollMs: number
  read(): Promise<R>
  /** The connection may be another one after each reading. */
  portsAt(reading: R): Local<DrivePorts> & DeclarePorts
}

/** Why the driver stops at a step. */
export type Stop = 'decision' | 'byHand' | 'failed' | 'timedOut'

/** next: read again and go on. */
export type Turn = 'next' | Stop

export interface Performed {
  readonly step: Step
  readonly outcome: StepOutcome
}

/** Whether the step happens on a broker's host, and not in this program. */
export function isOnHost({ action, args, kind }: Step): boolean {
  return isFetch(action) || (args === null && kind !== 'declare' && kind !== 'wait')
}

/** Whether a demo can do the step on its simulated hosts. */
export function isPlayable({ kind }: Step): boolean {
  return kind === 'stop' || kind === 'start' || kind === 'restoreQuorum'
}

/** Drives steps for every front end: previews one, has it confirmed, reads again, performs it and updates the record. */
export class Driver<R extends Read> {
  readonly performed: Performed[] = []
  /** The step that was announced last, and since when. */
  #shown: { readonly step: Step; readonly sinceMs: number } | null = null
  /** Steps on a host that were confirmed, and whose effect is awaited. */
  readonly #awaited = new Set<string>()

  constructor(
    private readonly session: DriveSession<R>,
    private readonly operator: Operator,
  ) {}

  /** Until no step is left, or one stops the recovery. `reading` is the last one. */
  async toEnd(first: R): Promise<{ readonly reading: R; readonly turn: Turn }> {
    for (let reading = first; ; reading = await this.#read()) {
      const [step] = reading.assessment.steps
      if (step === undefined) return { reading, turn: this.#closingTurn() }
      const turn = await this.take(step, reading, false)
      if (turn !== 'next') return { reading, turn }
    }
  }

  /** One turn at a ready step. It may only wait a moment for it. `isNamed`: the operator has asked for this very step. */
  async take(step: Step, reading: R, isNamed = true): Promise<Turn> {
    const { operator, session } = this
    const { assessment } = reading
    const { action } = step
    this.#announce(step, assessment)
    if (action.kind === 'declare') return this.#declare({ step, action, assessment }, reading)
    if (isFetch(action)) return this.#onHost(step, reading)
    if (step.args !== null) return this.#perform(step, reading)
    if (isOnHost(step) && !this.#awaited.has(step.id)) {
      const ran = awaitedCommand(step, assessment)
      if (ran === null) return this.#onHost(step, reading)
      // A script that was killed names the step again, and means no second command while the first may still work.
      const isOverdue = Date.now() - ran.at.getTime() > session.timeLimitMs
      if (isNamed && (isOverdue || operator.deliberates)) {
        this.#note(ran.text)
        return this.#onHost(step, reading)
      }
      this.#note(`${ran.text} Waiting for its effect. If it had none, run recover --step ${step.id}.`)
      this.#awaited.add(step.id)
    }
    const waitedMs = performance.now() - (this.#shown?.sinceMs ?? 0)
    if (!operator.deliberates && waitedMs > session.timeLimitMs) return 'timedOut'
    await untilStopped(session.portsAt(reading).clock.sleep(session.pollMs), operator.stop)
    return 'next'
  }

  /** Leaves an optional step out for the rest of the incident. */
  async skip(step: Step, reading: R): Promise<Turn> {
    await skipStep(reading.assessment, step, this.session.portsAt(reading))
    this.operator.progress({ type: 'result', isDone: true, text: `Skipped: ${step.title}` })
    return 'next'
  }

  /** Shows what the step would change. Sends nothing that writes. */
  async preview(step: Step, reading: R, command: HostCommand | null = null): Promise<Preview> {
    const { operator } = this
    const { assessment } = reading
    const ports = this.session.portsAt(reading)
    if (step.kind === 'produce') {
      operator.progress({ type: 'reading', text: 'Comparing the saved records with the leaders. Nothing is sent yet.' })
    }
    const replay = await untilStopped(previewOfReplay(assessment, step, ports), operator.stop)
    const copying = await previewOfCopy(assessment, step, ports.folders.salvages)
    const preview = { step, assessment, replay, copying, command }
    operator.progress({ type: 'preview', ...preview })
    return preview
  }

  /** The steps after a wrong leader are taken at once. Unless one of them elects the intended broker, the run has failed. */
  #closingTurn(): Turn {
    const outcomes = this.performed.flatMap(({ outcome }) => outcome.election?.report.outcome ?? [])
    const last = new Map(outcomes.map((outcome) => [partitionName(outcome), outcome]))
    const wrong = [...last.values()].filter(({ code }) => code === 'otherLeader')
    if (wrong.length === 0) return 'next'
    const text = `Failed: another broker than the intended one became the leader of ${partitionsText(wrong)}.`
    this.operator.progress({ type: 'alert', text })
    return 'failed'
  }

  #note(text: string): void {
    this.operator.progress({ type: 'note', text })
  }

  #read(): Promise<R> {
    this.operator.progress({ type: 'reading', text: 'Reading the cluster again.' })
    return untilStopped(this.session.read(), this.operator.stop)
  }

  #announce(step: Step, assessment: Assessment): void {
    const last = this.#shown?.step
    if (last?.id === step.id) return
    const wasAwaited = last !== undefined && this.#awaited.delete(last.id)
    if (
      wasAwaited &&
      last.kind === 'start' &&
      isStillDown(last, assessment) &&
      awaitedCommand(last, assessment) === null
    ) {
      const text = `The cluster has changed: do not start broker ${last.broker} yet.`
      this.operator.progress({ type: 'alert', text })
    }
    this.#shown = { step, sinceMs: performance.now() }
    this.operator.progress({ type: 'step', step, assessment })
  }

  async #declare(job: Job<'declare'>, reading: R): Promise<Turn> {
    const { operator } = this
    const statement = await askStatement(job, operator)
    if (statement === null) return 'decision'
    try {
      const latest = operator.deliberates ? await this.#read() : reading
      const { text } = await declare(latest.assessment, statement, this.session.portsAt(latest))
      operator.progress({ type: 'result', isDone: true, text })
    } catch (error) {
      // A mistyped path or a wrong answer is no reason to leave the recovery.
      const isMistake = error instanceof InputFileError || error instanceof RefusedError
      if (!isMistake || !operator.deliberates) throw error
      operator.progress({ type: 'result', isDone: false, text: error.message })
    }
    return 'next'
  }

  /** The step in a reading that is fresh after its confirmation, or the turn if it is not to be done now. */
  async #confirmed(step: Step, reading: R, phrase: string | null): Promise<Turn | { step: Step; reading: R }> {
    const { operator } = this
    const answer = await operator.confirm({ kind: 'step', step, phrase })
    if (answer !== 'yes') return answer === 'no' ? 'decision' : this.skip(step, reading)
    if (phrase === null && !operator.deliberates) return { step, reading }
    const fresh = await this.#read()
    const still = stillAdvised(step, fresh.assessment)
    if (still !== null) return { step: still, reading: fresh }
    const text = 'The cluster has changed since the preview, and nothing was sent.'
    operator.progress({ type: 'result', isDone: false, text })
    this.#shown = null
    return 'next'
  }

  async #onHost(step: Step, first: R): Promise<Turn> {
    const { operator, session } = this
    const { assessment } = first
    const play = isPlayable(step) ? operator.onHost : undefined
    const found = play === undefined ? hostCommandOf(step, assessment, session) : null
    if (typeof found === 'string') this.#note(found)
    const command = typeof found === 'string' ? null : found
    if (step.action.kind === 'stop' && step.action.goOffline > 0) {
      this.#note(`${counted(step.action.goOffline, 'more partition')} will be offline until it returns.`)
    }
    // Between the stop and the start of a repair, someone has to work on the disk.
    const awaitsRepair = step.kind === 'start' && this.performed.some(({ step: done }) => isRepairOf(step.broker, done))
    if (!operator.isPresent && (command === null || awaitsRepair)) return 'byHand'
    const isTyped = command !== null || (play !== undefined && operator.deliberates)
    let reading = first
    if (isTyped || takesDown(step)) {
      await this.preview(step, first, command)
      const confirmed = await this.#confirmed(step, first, isTyped ? hostPhrase(step, assessment, command) : null)
      if (typeof confirmed === 'string') return confirmed
      reading = confirmed.reading
    }
    if (command !== null) {
      const job = { step, assessment: reading.assessment, command, timeLimitMs: session.timeLimitMs }
      const outcome = await runHostStep(job, session.portsAt(reading), operator)
      this.performed.push({ step, outcome })
      operator.progress(isFetch(step.action) ? { type: 'performed', outcome } : { type: 'result', ...outcome })
      operator.stop.throwIfAborted()
      // An inspection has no effect to wait for, and the recovery goes on whether or not it arrives.
      if (isFetch(step.action)) return 'next'
      if (!outcome.isDone) return 'failed'
    }
    await play?.(step)
    operator.progress({ type: 'awaiting', step, assessment, by: play ? 'demo' : command ? 'command' : 'hand' })
    this.#awaited.add(step.id)
    this.#shown = { step, sinceMs: performance.now() }
    return 'next'
  }

  async #perform(shown: Step, first: R): Promise<Turn> {
    const { operator, session } = this
    const { replay } = await this.preview(shown, first)
    if (writesToCluster(shown) && session.readOnly) {
      throw new RefusedError('readOnly', readOnlyText('nothing is changed'))
    }
    const name = confirmedName(session.savedAs, first.assessment.view.snapshot.clusterId)
    const confirmed = await this.#confirmed(shown, first, phraseOf(shown, name, replay))
    if (typeof confirmed === 'string') return confirmed
    const { step, reading } = confirmed
    const ports = session.portsAt(reading)
    if (ports.cluster === null && !isLocal(step)) {
      throw reading.error ?? new RefusedError('step', 'No broker answers, and nothing was sent.')
    }
    operator.progress({ type: 'performing', step })
    const outcome = await performStep(reading.assessment, step, {
      ...ports,
      previewed: replay,
      stop: operator.stop,
      onEvent: (event) => operator.progress(event),
    })
    this.performed.push({ step, outcome })
    operator.progress({ type: 'performed', outcome })
    operator.stop.throwIfAborted()
    if (outcome.isDone) return 'next'
    // A partition that changed meanwhile is no failure, and the next reading shows it. A second time it is one.
    this.#shown = null
    return this.performed.filter((earlier) => earlier.step.id === step.id).length > 1 ? 'failed' : 'next'
  }
}

/** What a person types to have a step on a host done, by the profile's command or else by the demo. */
function hostPhrase(step: Step, assessment: Assessment, command: HostCommand | null): string {
  if (step.kind === 'restoreQuorum') return 'start controllers'
  const isRepeated = command !== null && awaitedCommand(step, assessment) !== null
  return `${command?.name ?? step.kind} broker ${step.broker}${isRepeated ? ' again' : ''}`
}

function isRepairOf(broker: number | null, { action }: Step): boolean {
  return action.kind === 'stop' && action.cause === 'repair' && action.broker === broker
}

function isStillDown({ broker }: Step, { view }: Assessment): boolean {
  return view.snapshot.brokers.some(({ id, state }) => id === broker && state === 'down')
}

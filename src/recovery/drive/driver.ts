import { isDeepStrictEqual } from 'node:util'
import { Approval } from '../../assessment/approval.js'
import type { Assessment } from '../../assessment/assessment.js'
import { isFetch } from '../../assessment/steps/inspect-rules.js'
import { openInquiries } from '../../assessment/steps/phases.js'
import { type Step, takesDown } from '../../assessment/steps/step.js'
import { partitionsText } from '../../assessment/steps/text.js'
import { record } from '../../incident/incident-stores.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { counted, readOnlyText } from '../../lib/text/wording.js'
import type { Disks } from '../../salvage/files/hosts.js'
import { forecastOf, isOnHost, isPlayable, phraseOf, phraseOfPath, previewingPath } from './ceremony.js'
import { declare } from './declare.js'
import { awaitedCommand, type HostAccess, hostCommandOf, runHostStep } from './host-command.js'
import { type EarlyLooks, isLook, lookAhead } from './look.js'
import type { DriveEvent, StepOutcome } from './operator.js'
import { type HostCommand, type Operator, type Preview, type StepQuestion, untilStopped } from './operator.js'
import { isLocal, performStep, skipStep, writesToCluster } from './perform.js'
import { previewOfCopy } from './perform-copy.js'
import { previewOfReplay } from './perform-produce.js'
import { planRemedy } from './perform-remedy.js'
import { type DrivePorts, disksOf, type Local, type LocalPerformer } from './performing.js'
import { type StartState, StartWatch } from './start-watch.js'
import { type DeclarePorts, questionOf, statementOf } from './statement.js'

/** One reading of the cluster. `error`: why no broker answers, if the steps come from the record alone. */
export interface Read {
  readonly assessment: Assessment
  readonly error?: Error
}

/** A cluster that is followed through a recovery, in which any broker may stop. */
export interface DriveSession<R extends Read> extends HostAccess {
  /** The name that the cluster is saved under. Null: it is not saved. */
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

export interface Ended<R> {
  readonly reading: R
  readonly turn: Turn
}

export interface Performed {
  readonly step: Step
  readonly outcome: StepOutcome
}

/** A reading of thousands of logs slows the brokers that are recovering, so a wait pauses this many times as long. */
const PAUSE_PER_READING = 4
const LONGEST_PAUSE_MS = 5_000

/** Drives steps for every front end: previews one, has it confirmed, reads again, performs it and updates the record. */
export class Driver<R extends Read> {
  readonly performed: Performed[] = []
  /** The step that was announced last, and since when. */
  #shown: { readonly step: Step; readonly sinceMs: number } | null = null
  /** Steps on a host that were confirmed, and whose effect is awaited. */
  readonly #awaited = new Set<string>()
  /** By the id of a start: what its broker's host shows, and the last note about it. */
  readonly #watches = new Map<string, { readonly watch: StartWatch; said: string }>()
  readonly #looks: EarlyLooks = new Map()
  #isAuto = false
  #readingMs = 0
  /** The dry run that the operator confirmed last, and the profile's commands that it showed. */
  #approved: { readonly approval: Approval; readonly commands: readonly HostCommand[] } | null = null

  constructor(
    private readonly session: DriveSession<R>,
    private readonly operator: Operator,
  ) {}

  /** Step by step, until none is left or one stops the recovery. `reading` is the last one. */
  toEnd(first: R): Promise<Ended<R>> {
    return this.#loop(first, (step, reading) => this.take(step, reading, false))
  }

  /**
   * The same with one form and one confirmation, that of the dry run. Each step is still advised from a fresh reading,
   * and one that exceeds the dry run brings a new one.
   */
  auto(first: R): Promise<Ended<R>> {
    // Nothing could be approved, and single steps go on as far as they only read.
    this.#isAuto = !this.session.readOnly
    return this.#loop(first, (step, reading) =>
      this.#isAuto ? this.#autoTurn(step, reading) : this.take(step, reading, false),
    )
  }

  async #loop(first: R, turnAt: (step: Step, reading: R) => Promise<Turn>): Promise<Ended<R>> {
    for (let reading = first; ; reading = await this.#read()) {
      const [step] = reading.assessment.steps
      if (step === undefined) return { reading, turn: this.#closingTurn() }
      const turn = await turnAt(step, reading)
      if (turn !== 'next') return { reading, turn }
    }
  }

  async #autoTurn(step: Step, reading: R): Promise<Turn> {
    const { assessment } = reading
    if (step.kind === 'fixRecord' || step.kind === 'chooseLeader') {
      this.#announce(step, assessment)
      return 'byHand'
    }
    // A danger does not wait for a form, and no forecast can be made without a quorum.
    const first = assessment.steps.find(({ kind }) => kind !== 'save')
    const goesFirst = first?.isUrgent === true || first?.kind === 'restoreQuorum'
    if (goesFirst || step.kind === 'wait' || this.#awaited.has(step.id)) return this.take(step, reading, false)
    const beyond = this.#approved?.approval.exceededBy(await forecastOf(assessment, step))
    if (beyond === null) return this.take(step, reading, false)
    const inquiries = openInquiries(assessment)
    const [inquiry] = inquiries
    if (inquiry?.kind === 'declare') return this.#ask(inquiry, inquiries, reading)
    if (inquiry !== undefined) return this.take(inquiry, reading, false)
    return this.#approve(reading, beyond == null ? null : `${step.title} That needs your approval: ${beyond}.`)
  }

  async #approve(reading: R, beyond: string | null): Promise<Turn> {
    const { operator, session } = this
    const [isDemo, { maxBytesPerSecond }] = [operator.onHost !== undefined, session.portsAt(reading)]
    const path = await runInSlices(previewingPath(reading.assessment, session, isDemo, maxBytesPerSecond), sharedSlices)
    const phrase = phraseOfPath(path, session.savedAs)
    const answer = await operator.confirm({ kind: 'dryRun', ...path, phrase, beyond })
    const commands = [...path.onHosts.values()].filter((by) => typeof by !== 'string')
    this.#approved =
      answer === 'yes' ? { approval: new Approval(path.dryRun.steps, path.ifKilled?.steps), commands } : null
    this.#isAuto = answer !== 'skip'
    return answer === 'no' ? 'decision' : 'next'
  }

  /** Whether the approved dry run showed this step, and the very command that does it. */
  #isApproved({ forecast, command }: Preview): boolean {
    if (this.#approved === null || this.#approved.approval.exceededBy(forecast) !== null) return false
    return command === null || this.#approved.commands.some((shown) => isDeepStrictEqual(shown, command))
  }

  /** One turn at a ready step. It may only wait a moment for it. `isNamed`: the operator has asked for this very step. */
  async take(step: Step, reading: R, isNamed = true): Promise<Turn> {
    const { operator, session } = this
    const { assessment } = reading
    const { action } = step
    this.#announce(step, assessment)
    // No one is there to answer, and the question returns if the disk turns out to be needed.
    if (action.kind === 'declare' && action.isEarly && !operator.isPresent && !isNamed) return this.skip(step, reading)
    if (action.kind === 'declare') return this.#ask(step, [], reading)
    if (isFetch(action)) return this.#onHost(step, reading)
    if (step.args !== null) return this.#perform(step, reading, isNamed)
    const hasExited =
      step.kind === 'restoreQuorum' &&
      this.performed.some((done) => done.step.id !== step.id && watchKey(done.step) === watchKey(step))
    if (isOnHost(step) && !this.#awaited.has(step.id) && !(hasExited && this.#watches.has(watchKey(step)))) {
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
    if ((await this.#startState(step, reading)) === 'failed') return 'failed'
    const waitedMs = performance.now() - (this.#shown?.sinceMs ?? 0)
    if (!operator.deliberates && waitedMs > session.timeLimitMs) return 'timedOut'
    const pauseMs = Math.max(session.pollMs, Math.min(LONGEST_PAUSE_MS, PAUSE_PER_READING * this.#readingMs))
    await untilStopped(session.portsAt(reading).clock.sleep(pauseMs), operator.stop)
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
    const onEvent = (event: DriveEvent): void => operator.progress(event)
    const ports = { ...this.session.portsAt(reading), stop: operator.stop, onEvent }
    if (step.kind === 'produce') {
      operator.progress({ type: 'reading', text: 'Comparing the saved records with the leaders. Nothing is sent yet.' })
    }
    const replay = await untilStopped(previewOfReplay(assessment, step, ports), operator.stop)
    const copying = await previewOfCopy(assessment, step, ports.folders.salvages, ports.hosts)
    const remedy = await untilStopped(planRemedy(assessment, step, ports), operator.stop)
    const preview = { step, assessment, forecast: await forecastOf(assessment, step), replay, remedy, copying, command }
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

  async #read(): Promise<R> {
    this.operator.progress({ type: 'reading', text: 'Reading the cluster again.' })
    const begunMs = performance.now()
    const reading = await untilStopped(this.session.read(), this.operator.stop)
    this.#readingMs = performance.now() - begunMs
    return reading
  }

  #announce(step: Step, assessment: Assessment): void {
    // Any other step may change a disk, or take long.
    if (!isLook(step)) this.#looks.clear()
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

  /** Asks `first` and the other questions among these steps in one form. A reply that is refused is asked for again. */
  async #ask(first: Step, steps: readonly Step[], reading: R): Promise<Turn> {
    const { operator } = this
    // Where a disk is mounted is part of the answer about its state, and the copy is chosen once the disks are read.
    const isDue = (step: Step): boolean =>
      step.action.kind === 'declare' &&
      step.action.question !== 'copy' &&
      (step.action.question !== 'mount' ||
        !steps.some((other) => other !== step && other.broker === step.broker && other.kind === 'declare'))
    const due = [first, ...steps.filter((step) => step !== first && isDue(step))]
    let questions = due.flatMap((step) => questionOf(step, reading.assessment) ?? [])
    while (questions.length > 0) {
      const replies = await operator.ask(questions)
      if (replies === null) return 'decision'
      const refused: StepQuestion[] = []
      for (const [index, question] of questions.entries()) {
        const reply = replies[index] ?? { disks: null, paths: [] }
        try {
          const latest = operator.deliberates || index > 0 ? await this.#read() : reading
          const statement = statementOf(question, reply)
          const { text } = await declare(latest.assessment, statement, this.session.portsAt(latest), [question.step])
          operator.progress({ type: 'result', isDone: true, text })
        } catch (error) {
          // A mistyped path or a wrong answer is no reason to leave the recovery.
          const isMistake = error instanceof InputFileError || error instanceof RefusedError
          if (!isMistake || !operator.deliberates) throw error
          operator.progress({ type: 'result', isDone: false, text: error.message })
          // What the cluster contradicts may no longer be a question, and the next reading shows that.
          if (error instanceof InputFileError) refused.push({ ...question, refused: { reply, problem: error.message } })
        }
      }
      questions = refused
    }
    return 'next'
  }

  /** The step in a reading that is fresh after its confirmation, or the turn if it is not to be done now. */
  async #confirmed(preview: Preview, reading: R, changes: boolean): Promise<Turn | { step: Step; reading: R }> {
    const { operator, session } = this
    const { step, forecast, command } = preview
    const isApproved = this.#isApproved(preview)
    // An approval accepts the risks, but cannot say that the work on a host is finished.
    const followsWork =
      step.kind === 'fix' || (command !== null && (step.accept.includes('supervised') || followsRepair(step)))
    const answer =
      isApproved && !followsWork
        ? 'yes'
        : await operator.confirm({
            kind: 'step',
            step,
            phrase: isApproved ? null : phraseOf(preview, session.savedAs),
            changes,
          })
    if (answer !== 'yes') return answer === 'no' ? 'decision' : this.skip(step, reading)
    if (!changes && !operator.deliberates) return { step, reading }
    const fresh = await this.#read()
    // Reading a stopped broker's disk, or remedying it, affects no other step, and need not wait for its turn.
    const still = fresh.assessment.steps.find(
      ({ id, state, kind }) => id === step.id && (state === 'ready' || kind === 'inspect' || kind === 'remedy'),
    )
    if (
      still !== undefined &&
      // A remedy compares its own changes with those of its preview.
      (still.kind === 'remedy' ||
        new Approval([forecast]).exceededBy(await forecastOf(fresh.assessment, still)) === null)
    ) {
      return { step: still, reading: fresh }
    }
    const text = 'The cluster has changed since the preview, and nothing was sent.'
    operator.progress({ type: 'result', isDone: false, text })
    this.#shown = null
    return 'next'
  }

  /** Null: the step is no start, or no host can be reached. */
  #watchOf(step: Step, reading: R): { readonly watch: StartWatch; said: string } | null {
    const { broker, kind } = step
    const { assessment } = reading
    if (!['start', 'restoreQuorum'].includes(kind) || broker === null || assessment.reading.hostsVia === undefined)
      return null
    const id = watchKey(step)
    const disks = (): Disks => disksOf(this.session.portsAt(reading).hosts, assessment)
    const watched = this.#watches.get(id) ?? { watch: new StartWatch(broker, disks), said: '' }
    this.#watches.set(id, watched)
    return watched
  }

  /** Says what is new of a start. After a failure the disks are looked at again, so that the next step is its remedy. */
  async #startState(step: Step, reading: R): Promise<StartState['kind'] | null> {
    const { operator } = this
    const watched = this.#watchOf(step, reading)
    const state = watched === null ? null : await untilStopped(watched.watch.state(), operator.stop)
    if (watched === null || state === null || step.broker === null) return null
    const { kind, text } = state
    if (kind !== 'failed') {
      if (text !== watched.said) this.#note(text)
      watched.said = text
      return kind
    }
    const ports = this.session.portsAt(reading)
    const at = ports.clock.now()
    const events = [
      { type: 'step', step, result: 'failed', text, at },
      { type: 'hostChanged', broker: step.broker, at },
    ] as const
    await record(ports, reading.assessment.reading.snapshot.clusterId, ...events)
    this.#awaited.delete(step.id)
    this.performed.push({ step, outcome: { isDone: false, text, notes: [] } })
    operator.progress({ type: 'result', isDone: false, text })
    return kind
  }

  async #onHost(step: Step, first: R): Promise<Turn> {
    const { operator, session } = this
    const { assessment } = first
    // A restart would begin the recovery of the logs again.
    if (step.action.kind === 'start' && step.action.isFenced && (await this.#startState(step, first)) === 'loading') {
      this.#awaited.add(step.id)
      return 'next'
    }
    const play = isPlayable(step) ? operator.onHost : undefined
    const found = play === undefined ? hostCommandOf(step, assessment, session) : null
    if (typeof found === 'string') this.#note(found)
    const command = typeof found === 'string' ? null : found
    if (step.action.kind === 'stop' && step.action.goOffline > 0) {
      this.#note(`${counted(step.action.goOffline, 'more partition')} will be offline until it returns.`)
    }
    const awaitsRepair = followsRepair(step) && this.performed.some(({ step: done }) => isRepairOf(step.broker, done))
    if (!operator.isPresent && (command === null || awaitsRepair)) return 'byHand'
    const changes = command !== null || (play !== undefined && operator.deliberates)
    let reading = first
    if (changes || takesDown(step)) {
      const confirmed = await this.#confirmed(await this.preview(step, first, command), first, changes)
      if (typeof confirmed === 'string') return confirmed
      reading = confirmed.reading
    }
    this.#approved?.approval.spend(step)
    this.#watches.delete(watchKey(step))
    const beforeStart = async (): Promise<void> => this.#watchOf(step, reading)?.watch.begin()
    if (command === null) await beforeStart()
    else {
      const job = { step, assessment: reading.assessment, command, timeLimitMs: session.timeLimitMs, beforeStart }
      const outcome = await runHostStep(job, session.portsAt(reading), operator)
      this.performed.push({ step, outcome })
      // A later start of the same node as a controller follows this one's end as a broker.
      if (step.kind === 'start') this.#watches.delete(`restoreQuorum-${step.broker}`)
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

  async #perform(shown: Step, first: R, isNamed: boolean): Promise<Turn> {
    const { operator, session } = this
    const preview = await this.preview(shown, first)
    const { replay } = preview
    if (writesToCluster(shown) && session.readOnly) {
      throw new RefusedError('readOnly', readOnlyText('nothing is changed'))
    }
    const awaitsWork = shown.kind === 'fix' && operator.deliberates
    const confirmed = await this.#confirmed(
      preview,
      first,
      awaitsWork || (writesToCluster(shown) && replay?.records !== 0),
    )
    if (typeof confirmed === 'string') return confirmed
    const { step, reading } = confirmed
    const ports = session.portsAt(reading)
    if (ports.cluster === null && !isLocal(step)) {
      throw reading.error ?? new RefusedError('step', 'No broker answers, and nothing was sent.')
    }
    operator.progress({ type: 'performing', step })
    const performer: LocalPerformer = {
      ...ports,
      previewed: replay,
      remedy: preview.remedy,
      stop: operator.stop,
      onEvent: (event) => operator.progress(event),
    }
    const looked = isNamed ? undefined : lookAhead(this.#looks, reading.assessment, step, performer)
    const outcome = await performStep(reading.assessment, step, { ...performer, looked })
    this.performed.push({ step, outcome })
    operator.progress({ type: 'performed', outcome })
    operator.stop.throwIfAborted()
    // The questions take over from a look that has failed.
    if (outcome.isDone || isLook(step)) return 'next'
    if (step.kind === 'fix' && !operator.deliberates) return 'byHand'
    // A partition that changed meanwhile is no failure, and the next reading shows it. A second time it is one.
    this.#shown = null
    return this.performed.filter((earlier) => earlier.step.id === step.id).length > 1 ? 'failed' : 'next'
  }
}

/** A voter that exits after it was seen to run gets a step with another id, which still belongs to the same start. */
function watchKey({ id, kind, broker }: Step): string {
  return kind === 'restoreQuorum' ? `${kind}-${broker}` : id
}

/** Between the stop and the start of a repair, someone has to work on the disk. */
function followsRepair({ kind, accept }: Step): boolean {
  return kind === 'start' && accept.includes('repairDisk')
}

function isRepairOf(broker: number | null, { action }: Step): boolean {
  return action.kind === 'stop' && action.cause === 'repair' && action.broker === broker
}

function isStillDown({ broker }: Step, { reading }: Assessment): boolean {
  return reading.snapshot.brokers.some(({ id, state }) => id === broker && state === 'down')
}

import { Approval } from '../../assessment/approval.js'
import type { Assessment } from '../../assessment/assessment.js'
import { runsInspectCommand } from '../../assessment/steps/inspect-rules.js'
import { diskStepsDueNow, precedesDryRun } from '../../assessment/steps/phases.js'
import { needsShutdownAcknowledgement, type Step } from '../../assessment/steps/step.js'
import { stopOutageText } from '../../assessment/steps/stop-outage.js'
import { partitionsText } from '../../assessment/steps/text.js'
import { isNoBrokerUp, partitionName } from '../../kafka/cluster/snapshot.js'
import { RefusedError } from '../../lib/refused.js'
import { readOnlyText } from '../../lib/text/wording.js'
import { askQuestions } from './ask-questions.js'
import { AutoApproval } from './auto-approval.js'
import { AwaitedHostSteps } from './awaited-host-steps.js'
import { canDemoPerform, forecastOfStep, stepConfirmationPhrase } from './ceremony.js'
import { type HostCommandSettings, hostCommandOf } from './host-command.js'
import { InspectedLogCache } from './inspected-logs.js'
import { isHostInspectionStep, type PrefetchedHostInspections, prefetchHostInspections } from './look.js'
import type { DriveEvent, StepOutcome } from './operator.js'
import { type HostCommand, type Operator, type StepPreview, untilStopped } from './operator.js'
import { canRunWhileNoBrokerAnswers, performStep, skipStep, writesToClusterOrBrokerDisk } from './perform.js'
import { previewOfCopy } from './perform-copy.js'
import { previewOfReplay } from './perform-produce.js'
import { planRemedy } from './perform-remedy.js'
import {
  type DrivePorts,
  type StepPortsWithOptionalCluster,
  salvageFolderOf,
  type WithOptionalCluster,
} from './performing.js'
import { runHostStep } from './run-host-command.js'
import { isStartUnderWay } from './starts-under-way.js'
import type { DiskDeclarationPorts } from './statement.js'
import { hasSameBrokers, pauseAfterReading, restDuringStart, StepWaits } from './step-waits.js'

/** The result of reading the cluster. If no broker answers, `error` says why, and the steps come from the incident state. */
export interface AssessedCluster {
  readonly assessment: Assessment
  readonly error?: Error
}

/** The driver's access to one cluster. It lasts for a whole recovery, during which any broker may stop. */
export interface DriveSession<R extends AssessedCluster> extends HostCommandSettings {
  /** The name of the cluster's profile, which confirmation phrases include. Null if the cluster has no profile. */
  readonly savedAs: string | null
  /** The time limit for a profile's command, and for a wait in an unattended run. Without one, both go on while they advance. */
  readonly timeLimitMs?: number | undefined
  /** The shortest pause between two readings of the cluster while the driver waits. */
  readonly pollMs: number
  read(): Promise<R>
  /**
   * Returns the cluster client and the other dependencies that steps use (see `DrivePorts`). They belong to one
   * reading, because each reading may have opened a new connection.
   */
  portsAt(assessed: R): WithOptionalCluster<DrivePorts> & DiskDeclarationPorts
}

/** Why the driver stops: the step needs the operator's decision or manual work, it has failed, or a wait has timed out. */
export type DriverStopReason = 'decision' | 'byHand' | 'failed' | 'timedOut'

/** The result of one attempt at a step. `next` means that the driver reads the cluster again and continues. */
export type StepAttemptResult = 'next' | DriverStopReason

export interface DriverResult<R> {
  readonly lastAssessed: R
  readonly turn: StepAttemptResult
}

export interface PerformedStep {
  readonly step: Step
  readonly outcome: StepOutcome
}

/** Runs steps for every front end: previews one, has it confirmed, reads the cluster again, performs it and records it. */
export class Driver<R extends AssessedCluster> {
  readonly performed: PerformedStep[] = []
  /** The step that was last announced to the operator, and the time from which a wait for it is measured. */
  #announced: { readonly step: Step; readonly sinceMs: number } | null = null
  readonly #awaited: AwaitedHostSteps
  readonly #waits = new StepWaits()
  readonly #approval = new AutoApproval()
  readonly #prefetchedLooks: PrefetchedHostInspections = new Map()
  readonly #inspectedLogs = new InspectedLogCache()
  #isAuto = false
  #lastReadMs = 0

  constructor(
    private readonly session: DriveSession<R>,
    private readonly operator: Operator,
  ) {
    this.#awaited = new AwaitedHostSteps(operator, this.performed)
  }

  /** Performs the steps one by one, each with its own confirmation, until none is left or one stops the recovery. */
  runStepByStep(first: R): Promise<DriverResult<R>> {
    return this.#loop(first, (step, assessed) => this.takeStep(step, assessed, false))
  }

  /**
   * Runs the recovery with one form for all questions, and one confirmation of the dry run. Each step still comes from a fresh
   * reading of the cluster, and a step that exceeds the approved dry run brings a new dry run.
   */
  runAuto(first: R): Promise<DriverResult<R>> {
    // A read-only session can approve nothing, so it goes step by step for as long as the steps only read.
    this.#isAuto = !this.session.readOnly
    return this.#loop(first, (step, assessed) =>
      this.#isAuto ? this.#autoTurn(step, assessed) : this.takeStep(step, assessed, false),
    )
  }

  async #loop(first: R, turnAt: (step: Step, assessed: R) => Promise<StepAttemptResult>): Promise<DriverResult<R>> {
    for (let assessed = first; ; assessed = await this.#read()) {
      const [step] = assessed.assessment.steps
      if (step === undefined) return { lastAssessed: assessed, turn: this.#closingTurn() }
      const attempt = await turnAt(step, assessed)
      const turn = attempt === 'next' && this.#isResting(step, assessed) ? await this.#rest(step, assessed) : attempt
      if (turn !== 'next') return { lastAssessed: assessed, turn }
    }
  }

  async #autoTurn(step: Step, assessed: R): Promise<StepAttemptResult> {
    const { assessment } = assessed
    if (step.kind === 'fixRecord' || step.kind === 'chooseLeader') {
      this.#announce(step, assessment)
      return 'byHand'
    }
    if (precedesDryRun(assessment) || step.kind === 'wait' || this.#awaited.has(step))
      return this.takeStep(step, assessed, false)
    if (step.kind === 'rewind') return this.takeStep(step, assessed, false)
    const ports = this.#stepPortsAt(assessed)
    const beyond = await this.#approval.exceededBy(step, assessment, ports)
    if (this.#approval.isGiven && beyond === null) return this.takeStep(step, assessed, false)
    // Questions and disk readings come before a dry run, because its forecast depends on their results.
    const inquiries = diskStepsDueNow(assessment)
    const [inquiry] = inquiries
    if (inquiry?.kind === 'declare') return this.#ask(inquiry, inquiries, assessed)
    // After a power loss most nodes need a remedy, so the dry run shows them all, unless a question depends on them.
    const areRemediesInDryRun =
      isNoBrokerUp(assessment.reading.snapshot) && inquiries.every(({ kind }) => kind === 'remedy')
    if (inquiry !== undefined && !areRemediesInDryRun) return this.takeStep(inquiry, assessed, false)
    const why = beyond === null ? null : `${step.title} That needs your approval: ${beyond}.`
    const answer = await this.#approval.request(this.operator, assessment, this.session, ports, why)
    this.#isAuto = answer !== 'skip'
    return answer === 'no' ? 'decision' : 'next'
  }

  /** Makes one attempt at a ready step, or waits briefly for its effect. `isNamed` means that the operator asked for this step. */
  async takeStep(step: Step, assessed: R, isNamed = true): Promise<StepAttemptResult> {
    const { operator, session } = this
    const { assessment } = assessed
    const { action } = step
    this.#announce(step, assessment)
    // An unattended run skips an early question about a disk's mount path. It is asked again if a later step needs the
    // disk.
    if (action.kind === 'declare' && action.isEarly && !operator.isPresent && !isNamed) return this.skip(step, assessed)
    if (action.kind === 'declare') return this.#ask(step, [], assessed)
    if (runsInspectCommand(action)) return this.#beginOnHost(step, assessed, isNamed)
    if (!this.#awaited.has(step)) {
      const obstacles = await this.#approval.unapprovedObstaclesBefore(step, assessment, session.portsAt(assessed))
      for (const { text } of obstacles) this.#note(text)
      if (obstacles.length > 0 && !isNamed && !operator.takesTimeToAnswer) return 'decision'
    }
    if (step.args !== null) return this.#perform(step, assessed, isNamed)
    if (this.#awaited.shouldBegin(step, assessment, isNamed, session.timeLimitMs))
      return this.#beginOnHost(step, assessed, isNamed)
    return this.#wait(step, assessed, !isNamed && this.#isResting(step, assessed))
  }

  #isResting(step: Step, { assessment }: R): boolean {
    const hasBroker = !isNoBrokerUp(assessment.reading.snapshot)
    return step.kind === 'start' && this.#awaited.has(step) && hasBroker && restDuringStart(this.#lastReadMs) > 0
  }

  /** Waits for a start without full readings, until a broker comes or goes or the next reading is due. */
  async #rest(step: Step, assessed: R): Promise<StepAttemptResult> {
    const dueMs = performance.now() + restDuringStart(this.#lastReadMs)
    const { cluster } = this.session.portsAt(assessed)
    const isUnchanged = () => untilStopped(hasSameBrokers(cluster, assessed.assessment), this.operator.stop)
    let turn: StepAttemptResult = 'next'
    while (turn === 'next' && performance.now() < dueMs && (await isUnchanged()))
      turn = await this.#wait(step, assessed, true)
    return turn
  }

  /** Reports progress and pauses, unless the awaited start has failed, or an unattended run has stalled or reached its limit. */
  async #wait(step: Step, assessed: R, isResting: boolean): Promise<StepAttemptResult> {
    const { operator, session } = this
    const { assessment } = assessed
    const ports = session.portsAt(assessed)
    const begunMs = performance.now()
    const start = step.kind === 'wait' ? undefined : await this.#awaited.checkStart(step, assessment, () => ports)
    if (start?.kind === 'failed') return 'failed'
    const progress = await untilStopped(this.#waits.measure(step, assessment, ports, start), operator.stop)
    operator.progress({ type: 'waiting', ...progress })
    const waitedMs = performance.now() - (this.#announced?.sinceMs ?? 0)
    const isOver = session.timeLimitMs === undefined ? progress.stall !== null : waitedMs > session.timeLimitMs
    if (isOver && !operator.takesTimeToAnswer) return 'timedOut'
    const readMs = (isResting ? 0 : this.#lastReadMs) + performance.now() - begunMs
    // In a blackout a reading loads no broker, and each pause prolongs the outage.
    const pauseMs = isNoBrokerUp(assessment.reading.snapshot)
      ? session.pollMs
      : pauseAfterReading(session.pollMs, readMs)
    await untilStopped(ports.clock.sleep(pauseMs), operator.stop)
    return 'next'
  }

  async skip(step: Step, assessed: R): Promise<StepAttemptResult> {
    await skipStep(assessed.assessment, step, this.session.portsAt(assessed))
    this.operator.progress({ type: 'result', isDone: true, text: `Skipped: ${step.title}` })
    return 'next'
  }

  /** Shows what the step would change. Sends nothing that writes. */
  async preview(step: Step, assessed: R, command: HostCommand | null = null): Promise<StepPreview> {
    const { operator } = this
    const { assessment } = assessed
    const ports = this.#stepPortsAt(assessed)
    if (step.kind === 'produce') {
      operator.progress({ type: 'reading', text: 'Comparing the saved records with the leaders. Nothing is sent yet.' })
    }
    const replay = await untilStopped(previewOfReplay(assessment, step, ports), operator.stop)
    const copying = await previewOfCopy(assessment, step, salvageFolderOf(assessment, ports), ports.hosts)
    const remedy = await untilStopped(planRemedy(assessment, step, ports), operator.stop)
    const forecast = await forecastOfStep(assessment, step)
    const preview = { step, assessment, forecast, replay, remedy, copying, command }
    operator.progress({ type: 'preview', ...preview })
    return preview
  }

  /** Fails the run if an election gave a partition the wrong leader, and no later election has corrected that. */
  #closingTurn(): StepAttemptResult {
    const outcomes = this.performed.flatMap(({ outcome }) => outcome.election?.report.outcome ?? [])
    const last = new Map(outcomes.map((outcome) => [partitionName(outcome), outcome]))
    const wrong = [...last.values()].filter(({ code }) => code === 'otherLeader')
    if (wrong.length === 0) return 'next'
    const text = `Failed: another broker than the intended one became the leader of ${partitionsText(wrong)}.`
    this.operator.progress({ type: 'alert', text })
    return 'failed'
  }

  #stepPortsAt(assessed: R): StepPortsWithOptionalCluster {
    const { operator, session } = this
    const onEvent = (event: DriveEvent): void => operator.progress(event)
    return { ...session.portsAt(assessed), inspectedLogs: this.#inspectedLogs, stop: operator.stop, onEvent }
  }

  #note(text: string): void {
    this.operator.progress({ type: 'note', text })
  }

  async #read(): Promise<R> {
    this.operator.progress({ type: 'reading', text: 'Reading the cluster again.' })
    const begunMs = performance.now()
    const assessed = await untilStopped(this.session.read(), this.operator.stop)
    this.#lastReadMs = performance.now() - begunMs
    return assessed
  }

  #announce(step: Step, assessment: Assessment): void {
    // Any other step may change a disk or take long, which outdates the disk readings that were prefetched.
    if (!isHostInspectionStep(step)) this.#prefetchedLooks.clear()
    const last = this.#announced?.step
    if (last?.id === step.id) return
    if (last !== undefined) this.#awaited.stopAwaiting(last, assessment)
    this.#announced = { step, sinceMs: performance.now() }
    this.operator.progress({ type: 'step', step, assessment })
  }

  async #ask(first: Step, steps: readonly Step[], assessed: R): Promise<StepAttemptResult> {
    const isAnswered = await askQuestions(this.operator, first, steps, assessed.assessment, async (mustReadAgain) => {
      const latest = mustReadAgain ? await this.#read() : assessed
      return { assessment: latest.assessment, ports: this.session.portsAt(latest) }
    })
    return isAnswered ? 'next' : 'decision'
  }

  /**
   * Asks the operator to confirm a previewed step. If Auto's approval covers the step, it asks only if manual work must
   * be confirmed. If `changes` is set or the operator is interactive (`takesTimeToAnswer`), the cluster is then read
   * again, and the step must not exceed what its preview showed. Returns the step to perform, or a `StepAttemptResult`
   * if the step must not run.
   */
  async #confirmAndRecheck(
    preview: StepPreview,
    assessed: R,
    changes: boolean,
  ): Promise<StepAttemptResult | { step: Step; assessed: R }> {
    const { operator, session } = this
    const { step, forecast, command } = preview
    const isApproved = this.#approval.covers(preview)
    // Auto's approval accepts the risks, but only the operator can confirm that manual work on a host is finished.
    const followsManualWork =
      step.kind === 'fix' || (command !== null && (step.accept.includes('supervised') || followsRepair(step)))
    const answer =
      isApproved && !followsManualWork
        ? 'yes'
        : await operator.confirm({
            kind: 'step',
            step,
            phrase: isApproved ? null : stepConfirmationPhrase(preview, session.savedAs),
            changes,
          })
    if (answer !== 'yes') return answer === 'skip' ? this.skip(step, assessed) : 'decision'
    if (!changes && !operator.takesTimeToAnswer) return { step, assessed }
    const fresh = await this.#read()
    // The step must still be ready. Reading or remedying a stopped broker's disk affects no other step, so it may run out of
    // turn.
    const still = fresh.assessment.steps.find(
      ({ id, state, kind }) => id === step.id && (state === 'ready' || kind === 'inspect' || kind === 'remedy'),
    )
    if (
      still !== undefined &&
      // A remedy skips this comparison: `performRemedy` checks its changes against the preview itself.
      (still.kind === 'remedy' ||
        new Approval([forecast]).exceededBy(await forecastOfStep(fresh.assessment, still)) === null)
    ) {
      return { step: still, assessed: fresh }
    }
    const text = 'The cluster has changed since the preview, and nothing was sent.'
    operator.progress({ type: 'result', isDone: false, text })
    this.#announced = null
    return 'next'
  }

  /** Whether the step's broker is starting already, so that another start could only repeat the recovery of its logs. */
  async #isStarting(step: Step, assessed: R, isNamed: boolean): Promise<boolean> {
    const { operator, session } = this
    const isRestart = step.action.kind === 'start' && step.action.isFenced
    const isDemanded = isNamed && (operator.takesTimeToAnswer || session.timeLimitMs !== undefined)
    // If this run has worked on the stopped broker's disks, another look at its host would only delay the start.
    const wasStopped = this.performed.some((done) => done.step.broker === step.broker && done.outcome.isDone)
    if (step.kind !== 'start' || (!isRestart && (isDemanded || wasStopped))) return false
    return untilStopped(isStartUnderWay(step, assessed.assessment, session.portsAt(assessed).hosts), operator.stop)
  }

  async #beginOnHost(step: Step, first: R, isNamed: boolean): Promise<StepAttemptResult> {
    const { operator, session } = this
    const { assessment } = first
    this.#waits.reset()
    if (await this.#isStarting(step, first, isNamed)) {
      this.#awaited.add(step)
      return 'next'
    }
    const play = canDemoPerform(step) ? operator.onHost : undefined
    const found = play === undefined ? hostCommandOf(step, assessment, session) : null
    if (typeof found === 'string') this.#note(found)
    const command = typeof found === 'string' ? null : found
    const outage = step.action.kind === 'stop' ? stopOutageText(step.action.broker, step.action.outage) : null
    if (outage !== null) this.#note(outage)
    const awaitsRepair =
      followsRepair(step) && this.performed.some(({ step: done }) => isStopForRepair(step.broker, done))
    if (!operator.isPresent && (command === null || awaitsRepair)) return 'byHand'
    const changes = command !== null || (play !== undefined && operator.takesTimeToAnswer)
    let assessed = first
    if (changes || needsShutdownAcknowledgement(step)) {
      const confirmed = await this.#confirmAndRecheck(await this.preview(step, first, command), first, changes)
      if (typeof confirmed === 'string') return confirmed
      assessed = confirmed.assessed
    }
    this.#approval.spend(step)
    this.#awaited.forgetStart(step)
    const beforeStart = (): Promise<void> =>
      this.#awaited.watchStart(step, assessed.assessment, () => session.portsAt(assessed))
    if (command === null) await beforeStart()
    else {
      const startProbe = () => this.#awaited.stateOfStart(step, assessed.assessment, () => session.portsAt(assessed))
      const job = {
        step,
        assessment: assessed.assessment,
        command,
        timeLimitMs: session.timeLimitMs,
        beforeStart,
        startProbe,
      }
      const outcome = await runHostStep(job, session.portsAt(assessed), operator)
      this.performed.push({ step, outcome })
      if (step.kind === 'start') this.#awaited.forgetControllerStart(step)
      operator.progress(
        runsInspectCommand(step.action) ? { type: 'performed', outcome } : { type: 'result', ...outcome },
      )
      operator.stop.throwIfAborted()
      // An inspect command changes nothing that could be awaited, and the recovery continues even if it has failed.
      if (runsInspectCommand(step.action)) return 'next'
      if (!outcome.isDone) return 'failed'
    }
    await play?.(step)
    operator.progress({ type: 'awaiting', step, assessment, by: play ? 'demo' : command ? 'command' : 'hand' })
    this.#awaited.add(step)
    this.#announced = { step, sinceMs: performance.now() }
    return 'next'
  }

  async #perform(shown: Step, first: R, isNamed: boolean): Promise<StepAttemptResult> {
    const { operator, session } = this
    this.#waits.reset()
    const preview = await this.preview(shown, first)
    const { replay } = preview
    if (writesToClusterOrBrokerDisk(shown) && session.readOnly) {
      throw new RefusedError('readOnly', readOnlyText('nothing is changed'))
    }
    const awaitsWork = shown.kind === 'fix' && operator.takesTimeToAnswer
    const confirmed = await this.#confirmAndRecheck(
      preview,
      first,
      awaitsWork || (writesToClusterOrBrokerDisk(shown) && replay?.records !== 0),
    )
    if (typeof confirmed === 'string') return confirmed
    const { step, assessed } = confirmed
    const ports = this.#stepPortsAt(assessed)
    if (ports.cluster === null && !canRunWhileNoBrokerAnswers(step)) {
      throw assessed.error ?? new RefusedError('step', 'No broker answers, and nothing was sent.')
    }
    this.#approval.spend(step)
    operator.progress({ type: 'performing', step })
    const performer: StepPortsWithOptionalCluster = {
      ...ports,
      previewed: replay,
      shown: shown.action,
      remedy: preview.remedy,
    }
    const looked = isNamed
      ? undefined
      : prefetchHostInspections(this.#prefetchedLooks, assessed.assessment, step, performer)
    const outcome = await performStep(assessed.assessment, step, { ...performer, looked })
    this.performed.push({ step, outcome })
    operator.progress({ type: 'performed', outcome })
    operator.stop.throwIfAborted()
    // If a host's disks could not be read, the next step asks the operator about them instead.
    if (outcome.isDone || isHostInspectionStep(step)) return 'next'
    if (step.kind === 'fix' && !operator.takesTimeToAnswer) return 'byHand'
    // A failure may only mean that a partition changed meanwhile, so the driver reads again. It stops instead if this
    // run has performed the same step before, with any result.
    this.#announced = null
    return this.performed.filter((earlier) => earlier.step.id === step.id).length > 1 ? 'failed' : 'next'
  }
}

/** Whether this start follows the repair of a disk, which someone has to do by hand while the broker is stopped. */
function followsRepair({ kind, accept }: Step): boolean {
  return kind === 'start' && accept.includes('repairDisk')
}

function isStopForRepair(broker: number | null, { action }: Step): boolean {
  return action.kind === 'stop' && action.cause === 'repair' && action.broker === broker
}

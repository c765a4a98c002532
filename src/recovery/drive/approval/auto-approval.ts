import { Approval, isRisky } from '../../../assessment/approval.js'
import type { Assessment } from '../../../assessment/assessment.js'
import { isClosingStep } from '../../../assessment/closing/closing-steps.js'
import type { Step } from '../../../assessment/steps/step.js'
import { STEP_TRAITS } from '../../../assessment/steps/traits.js'
import type { IncidentStores } from '../../../incident/incident-stores.js'
import { untilStopped } from '../../../lib/deadline.js'
import type { HostCommandSettings } from '../nodes/host-command.js'
import { makesSameChanges, planRemedies, type RemedyPlanPorts } from '../perform/perform-remedy.js'
import type { ConfirmationAnswer, HostCommand, Obstacle, Operator, RemedyPlan, StepPreview } from '../ports/operator.js'
import { isSameCommand } from '../ports/operator.js'
import { chooseOptions } from './choose-options.js'
import { findObstacles, type PreflightPorts, transactionalTopicsToReplay } from './preflight.js'
import { type DryRunPorts, dryRunConfirmationPhrase, forecastOfStep, previewDryRun } from './previews.js'

const STEPS_THAT_RELY_ON_SAVES: ReadonlySet<Step['kind']> = new Set(['stop', 'start', 'elect', 'recreate', 'reassign'])

/**
 * Whether the step always has a confirmation of its own. An approved dry run never covers such a step. The step does
 * not bring a new dry run either, because that would add nothing to the step's own preview.
 */
function isConfirmedAlone(step: Step): boolean {
  return isClosingStep(step) || STEP_TRAITS[step.kind].consent === 'alone'
}

/**
 * Remembers the dry run that the operator approved last, with the host commands and the remedies (changes of files on a
 * broker's disks) that it showed. In Auto mode, a step runs without a question of its own if it stays within these.
 */
export class AutoApproval {
  #approval: Approval | null = null
  #commands: readonly HostCommand[] = []
  #remedies = new Map<string, RemedyPlan>()
  #obstacles: readonly Obstacle[] = []
  #warnedTopics: readonly string[] = []

  get isGiven(): boolean {
    return this.#approval !== null
  }

  /** Shows a new dry run and asks for its approval, which replaces the last one. `beyond` says why Auto asks again. */
  async request(
    operator: Operator,
    assessment: Assessment,
    access: HostCommandSettings & { readonly savedAs: string | null },
    ports: DryRunPorts & RemedyPlanPorts & IncidentStores,
    beyond: string | null,
  ): Promise<ConfirmationAnswer> {
    const path = await previewDryRun(assessment, access, ports, operator.onHost !== undefined)
    const remedies = await untilStopped(planRemedies(assessment, ports), operator.stop)
    const phrase = dryRunConfirmationPhrase(path, access.savedAs)
    const answer = await operator.confirm({ kind: 'dryRun', ...path, remedies, phrase, beyond })
    this.#approval =
      answer === 'yes' ? new Approval(path.dryRun.steps, path.ifKilled?.steps, assessment.cutShort) : null
    this.#commands = [...path.onHosts.values()].filter((by) => typeof by !== 'string')
    this.#remedies = new Map(remedies)
    this.#obstacles = answer === 'yes' ? (path.preflight?.obstacles ?? []) : []
    this.#warnedTopics = transactionalTopicsToReplay(path)
    if (answer === 'options') await chooseOptions(operator, path, ports)
    return answer
  }

  /** Returns text that says how the step exceeds the approved dry run. Null if it does not, or nothing is approved. */
  async exceededBy(step: Step, assessment: Assessment, ports: PreflightPorts): Promise<string | null> {
    if (this.#approval === null || isConfirmedAlone(step)) return null
    if ((await this.unapprovedObstaclesBefore(step, assessment, ports)).length > 0) return 'a save would fail'
    return this.#approval.exceededBy(await forecastOfStep(assessment, step))
  }

  /**
   * The obstacles that the operator has to see before this step, and that no approved dry run has shown.
   *
   * An election can come before the save from a stopped broker's disk, and cannot be undone if that save then finds no
   * room. So the room for all remaining saves is checked first. An urgent step is never held up, because records can be
   * lost at any moment until it is done.
   */
  async unapprovedObstaclesBefore(step: Step, assessment: Assessment, ports: PreflightPorts): Promise<Obstacle[]> {
    if (step.isUrgent || !STEPS_THAT_RELY_ON_SAVES.has(step.kind)) return []
    const shown = new Set(this.#obstacles.flatMap(({ code, blocks }) => (blocks ? code : [])))
    const obstacles = (await findObstacles(assessment, ports)).filter(({ code, blocks }) => blocks && !shown.has(code))
    return obstacles.length > 0 && isRisky(await forecastOfStep(assessment, step)) ? obstacles : []
  }

  /** Whether the approved dry run showed this step, and exactly its host command or its changes of files. */
  covers({ forecast, command, replay, remedy }: StepPreview): boolean {
    if (isConfirmedAlone(forecast.step)) return false
    const approval = this.#approval
    if (approval === null || approval.exceededBy(forecast) !== null) return false
    const shownRemedy = this.#remedies.get(forecast.step.id)
    if (remedy !== undefined && (shownRemedy === undefined || !makesSameChanges(shownRemedy, remedy))) return false
    if (replay?.routes.some(({ to, records }) => !approval.allowsReplay(to, records))) return false
    // Only the saved records prove transactions, so the dry run may not have warned of duplicated output.
    if (replay?.transactionalTopics.some((topic) => !this.#warnedTopics.includes(topic))) return false
    return command === null || this.#commands.some((shown) => isSameCommand(shown, command))
  }

  /** Uses up the approval of a stop, a start or a remedy, so that Auto asks before it repeats one. */
  spend(step: Step): void {
    this.#approval?.spend(step)
    this.#remedies.delete(step.id)
  }
}

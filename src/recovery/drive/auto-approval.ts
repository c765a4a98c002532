import { isDeepStrictEqual } from 'node:util'
import { Approval } from '../../assessment/approval.js'
import type { Assessment } from '../../assessment/assessment.js'
import type { ForecastStep } from '../../assessment/dry-run.js'
import type { Step } from '../../assessment/steps/step.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { buildDryRunPreviewInSlices, dryRunConfirmationPhrase } from './ceremony.js'
import type { HostCommandSettings } from './host-command.js'
import type { ConfirmationAnswer, HostCommand, Operator, StepPreview } from './operator.js'

/** What Auto may do without asking: the dry run that the operator confirmed last, and the host commands that it showed. */
export class AutoApproval {
  #approval: Approval | null = null
  #commands: readonly HostCommand[] = []

  get isGiven(): boolean {
    return this.#approval !== null
  }

  /** Shows a new dry run and asks for its approval, which replaces the last one. `beyond` says why Auto asks again. */
  async request(
    operator: Operator,
    assessment: Assessment,
    access: HostCommandSettings & { readonly savedAs: string | null },
    maxBytesPerSecond: number | null,
    beyond: string | null,
  ): Promise<ConfirmationAnswer> {
    const isDemo = operator.onHost !== undefined
    const path = await runInSlices(
      buildDryRunPreviewInSlices(assessment, access, isDemo, maxBytesPerSecond),
      sharedSlices,
    )
    const phrase = dryRunConfirmationPhrase(path, access.savedAs)
    const answer = await operator.confirm({ kind: 'dryRun', ...path, phrase, beyond })
    this.#approval = answer === 'yes' ? new Approval(path.dryRun.steps, path.ifKilled?.steps) : null
    this.#commands = [...path.onHosts.values()].filter((by) => typeof by !== 'string')
    return answer
  }

  /** Returns text that says how the step exceeds the approved dry run. Null if it does not, or nothing is approved. */
  exceededBy(forecast: ForecastStep): string | null {
    return this.#approval?.exceededBy(forecast) ?? null
  }

  /** Whether the approved dry run showed this step, and exactly the host command that performs it. */
  covers({ forecast, command }: StepPreview): boolean {
    if (!this.isGiven || this.exceededBy(forecast) !== null) return false
    return command === null || this.#commands.some((shown) => isDeepStrictEqual(shown, command))
  }

  /** Uses up the approval of a stop or a start, so that Auto asks before it repeats one. */
  spend(step: Step): void {
    this.#approval?.spend(step)
  }
}

import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { utcText } from '../../lib/text/wording.js'
import { endText, runCommand, succeeded } from './run-command.js'

/** The profile's command for a step on a broker's host. */
export interface HostCommand {
  readonly name: 'stop' | 'start' | 'restart' | 'inspect'
  readonly argv: readonly [string, ...string[]]
}

/** Runs the command, with its beginning and its failure in the incident record. The cluster shows its success. */
export async function runHostStep(
  { step, guide }: { readonly step: Step; readonly guide: Assessment },
  command: HostCommand,
  stores: IncidentStores,
  options: Parameters<typeof runCommand>[1],
): Promise<{ readonly isDone: boolean; readonly text: string }> {
  const note = (result: 'begun' | 'failed', text: string): Promise<unknown> =>
    record(stores, guide.view.snapshot.clusterId, { type: 'step', step, result, text, at: new Date() })
  const { name, argv } = command
  await note('begun', runningText(command, step))
  const result = await runCommand(argv, options)
  const text = `The ${name} command: ${endText(result)}.`
  if (!succeeded(result)) await note('failed', text)
  return { isDone: succeeded(result), text }
}

/**
 * The profile's command that was run for this stop or start, by any run, if it has not failed and the cluster has not
 * shown its effect. A second one could restart a broker that is loading its logs. Null: there is none.
 */
export function awaitedCommand(
  { kind, broker }: Step,
  { incident }: Assessment,
): { readonly at: Date; readonly text: string } | null {
  const last = incident.progress.timeline.findLast(
    ({ step }) => step?.broker === broker && (step.kind === 'stop' || step.kind === 'start'),
  )
  if (last?.step?.kind !== kind || last.step.result !== 'begun') return null
  return { at: last.at, text: `The profile's command for this step ran at ${utcText(last.at)}.` }
}

/** What the operator types to run a command. */
export function commandPhrase({ name }: HostCommand, step: Step, guide: Assessment): string {
  return `${name} broker ${step.broker}${awaitedCommand(step, guide) === null ? '' : ' again'}`
}

/** The timeline's entry for the beginning of a command. */
export function runningText({ name }: HostCommand, { broker }: Step): string {
  return `Running the profile's ${name} command for broker ${broker}.`
}

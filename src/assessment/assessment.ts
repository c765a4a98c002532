import type { Incident } from '../incident/state/progress.js'
import type { Reading } from '../incident/state/reading.js'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import { fromControllersText, partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { runAtOnce } from '../lib/slices.js'
import { adviseSteps } from './steps/advise.js'
import { NO_CHOICES, type OperatorChoices } from './steps/choices.js'
import { adviseSelectedSteps } from './steps/selected-steps.js'
import type { RecoveryAdvice, Step } from './steps/step.js'
import { Verdicts } from './steps/verdicts.js'
import { lazyWorldOf } from './steps/world.js'

/** The recovery steps, the inputs that they were derived from, and their verdict on each offline partition. */
export interface Assessment extends RecoveryAdvice {
  readonly reading: Reading
  readonly incident: Incident
  readonly choices: OperatorChoices
  readonly verdicts: Verdicts
  /** The kind of step that the operator asked for by name. It is then proposed however old the incident is. */
  readonly request?: { readonly kind: string } | undefined
  /** Optional steps that run only on request, and that no recovery waits for. Absent while other steps are left. */
  readonly offers?: readonly Step[]
}

/** The steps that the operator can ask for by name. */
export function stepsAndOffersOf({ steps, offers = [] }: Assessment): readonly Step[] {
  return [...steps, ...offers]
}

/** The step or offer with this id, if it is ready. */
export function readyStepOf(assessment: Assessment, id: string): Step | undefined {
  return stepsAndOffersOf(assessment).find((step) => step.id === id && step.state === 'ready')
}

/**
 * Derives the steps from a reading, without side effects. `incident` must already have observed this reading.
 * @internal The commands and the console call `assessing` instead, so that they can pause.
 */
export function assess(reading: Reading, incident: Incident, choices: OperatorChoices = NO_CHOICES): Assessment {
  return runAtOnce(assessing(reading, incident, choices))
}

/** `assess`, yielding where a caller can pause: a large outage takes seconds, and the console must answer keys. */
export function* assessing(
  reading: Reading,
  incident: Incident,
  choices: OperatorChoices,
): Generator<void, Assessment> {
  const advise = (made: OperatorChoices) => adviseSteps(lazyWorldOf(reading, incident, made))
  const advice = yield* adviseSelectedSteps(advise, reading.snapshot, choices)
  // The verdicts build a world of their own, so that they do not keep the forecast's findings in memory.
  const verdicts = new Verdicts(() => lazyWorldOf(reading, incident, choices), advice.steps)
  return { ...advice, reading, incident, choices, verdicts }
}

/** Whether a broker answered. Otherwise the steps rest on the controllers or on the incident state. */
export function hasBroker({ reading }: Assessment): boolean {
  return reading.isLive && fromControllersText(reading.snapshot) === null
}

/** A partition's logs, for ranking or planning. Undefined if they were not read. */
export function rankedEvidenceOf(
  { reading, verdicts }: Assessment,
  partition: TopicPartition,
): PartitionEvidence | undefined {
  return verdicts.of(partition)?.evidence ?? reading.logs.get(partitionName(partition))
}

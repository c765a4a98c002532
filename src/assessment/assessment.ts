import type { Reading } from '../incident/state/reading.js'
import type { Incident } from '../incident/state/record.js'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import { fromControllersText, partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { runAtOnce } from '../lib/slices.js'
import { adviseSteps } from './steps/advise.js'
import { NO_CHOICES, type OperatorChoices } from './steps/choices.js'
import { adviseSelectedSteps } from './steps/selected-steps.js'
import type { RecoveryAdvice, Step } from './steps/step.js'
import { Verdicts } from './steps/verdicts.js'
import { lazyWorldOf } from './steps/world.js'

/** The steps, what they follow from, and what they mean for each offline partition. */
export interface Assessment extends RecoveryAdvice {
  readonly reading: Reading
  readonly incident: Incident
  readonly choices: OperatorChoices
  readonly verdicts: Verdicts
  /** The operator has asked for steps of this kind by name, which overrides the age of the incident. */
  readonly request?: { readonly kind: string } | undefined
  /** Optional steps that run only on request, and that no recovery waits for. Absent while other steps are left. */
  readonly offers?: readonly Step[]
}

/** The steps that the operator can ask for by name. */
export function stepsAndOffersOf({ steps, offers = [] }: Assessment): readonly Step[] {
  return [...steps, ...offers]
}

/**
 * Pure. `incident`: the record after this reading was observed.
 * @internal The commands and the console pause between slices, and call `assessing`.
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
  // A scene of their own, so that the findings of the forecast are not kept.
  const verdicts = new Verdicts(() => lazyWorldOf(reading, incident, choices), advice.steps)
  return { ...advice, reading, incident, choices, verdicts }
}

/** False: the steps come from the controllers or from the incident state, since no broker answers. */
export function hasBroker({ reading }: Assessment): boolean {
  return reading.isLive && fromControllersText(reading.snapshot) === null
}

/** The logs of a partition, to be ranked or planned with. Undefined: they were not read. */
export function rankedEvidenceOf(
  { reading, verdicts }: Assessment,
  partition: TopicPartition,
): PartitionEvidence | undefined {
  return verdicts.of(partition)?.evidence ?? reading.logs.get(partitionName(partition))
}

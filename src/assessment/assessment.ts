import type { Reading } from '../incident/reading.js'
import type { Incident } from '../incident/record.js'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import { partitionName, type TopicPartition } from '../kafka/cluster/snapshot.js'
import { runAtOnce } from '../lib/slices.js'
import { adviseSteps } from './steps/advise.js'
import { NO_CHOICES, type OperatorChoices } from './steps/choices.js'
import type { RecoveryAdvice } from './steps/step.js'
import { Verdicts } from './steps/verdicts.js'
import { lazyWorldOf } from './steps/world.js'

/** The steps, what they follow from, and what they mean for each offline partition. */
export interface Assessment extends RecoveryAdvice {
  readonly reading: Reading
  readonly incident: Incident
  readonly choices: OperatorChoices
  readonly verdicts: Verdicts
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
  const advice = yield* adviseSteps(lazyWorldOf(reading, incident, choices))
  // A scene of their own, so that the findings of the forecast are not kept.
  const verdicts = new Verdicts(() => lazyWorldOf(reading, incident, choices), advice.steps)
  return { ...advice, reading, incident, choices, verdicts }
}

/** The logs of a partition, to be ranked or planned with. Undefined: they were not read. */
export function rankedEvidenceOf(
  { reading, verdicts }: Assessment,
  partition: TopicPartition,
): PartitionEvidence | undefined {
  return verdicts.of(partition)?.evidence ?? reading.logs.get(partitionName(partition))
}

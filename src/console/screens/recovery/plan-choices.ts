import type { Step } from '../../../assessment/steps/step.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { choicesAgainst } from '../../model/hand-choices.js'
import type { ConsoleServices } from '../../model/services.js'
import { planPartitions } from '../listing/planning.js'

/** Plans the leaders that were chosen. Where partitions were only taken out, plans the step without them. */
export function planChoices(
  control: ConsoleControl<ConsoleData>,
  services: ConsoleServices,
  step: Step,
): Promise<void> {
  const chosen = choicesAgainst(step, control.data).filter(({ choice }) => choice.kind === 'leader')
  const offline = control.data.diagnosis?.partitions ?? []
  const partitions = (chosen.length > 0 ? chosen : step.partitions).flatMap((one) => findPartition(offline, one) ?? [])
  return planPartitions(control, services, 'your choices', partitions)
}

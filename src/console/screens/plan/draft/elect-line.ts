import type { PlannedPartition } from '../../../../assessment/plan/plan.js'
import { savingWords } from '../../../../salvage/take/saving-words.js'
import type { ConsoleData } from '../../../model/console-data.js'

/** The words of the command that applies a plan file on this cluster, as it can be typed here. It saves first what these lose, unless that is switched off. */
export function electWords(
  { place: { program, connectionOptions }, saving }: Pick<ConsoleData, 'place' | 'saving'>,
  path: string,
  partitions: readonly PlannedPartition[],
): readonly string[] {
  return [...program, 'elect', '--plan', path, ...(saving.first ? savingWords(partitions) : []), ...connectionOptions]
}

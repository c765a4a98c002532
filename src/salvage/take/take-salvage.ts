import type { Clock } from '../../lib/clock.js'
import type { ProcessTable } from '../../lib/files/process-table.js'
import type { SalvageEvent, TakeReport } from '../events.js'
import { SalvageFolder } from '../folder/salvage-folder.js'
import { type ClusterToSave, type PlanToSave, Take, type TakeOptions } from './take.js'

export interface SalvagePorts {
  readonly clock: Clock
  readonly processes: ProcessTable
}

/**
 * Saves the records that a plan's election would truncate, and reports for each partition what is missing and why. It
 * writes nothing to the cluster. The folder must be new, or hold an interrupted save of the same plan, which is
 * resumed. Errors thrown by `emit` are ignored. After a failure, the records saved so far stay in the folder.
 *
 * @throws InputFileError or RefusedError if the folder cannot be used, SalvageFolderError if it has no room
 */
export async function takeSalvage(
  cluster: ClusterToSave,
  plan: PlanToSave,
  path: string,
  { clock, processes }: SalvagePorts,
  options: TakeOptions,
  emit: (event: SalvageEvent) => void,
): Promise<TakeReport> {
  const emitSafely = (event: SalvageEvent) => {
    try {
      emit(event)
    } catch {
      // A failure to display progress must not abort the save.
    }
  }
  const folder = await SalvageFolder.open(path, plan, { processes, now: () => clock.now() })
  try {
    return await new Take(cluster, plan, folder, clock, options, emitSafely).run()
  } finally {
    await folder.close()
  }
}

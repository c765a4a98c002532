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
 * Saves what the election of a plan cuts, and reports each partition: an incomplete one says why. Writes nothing to the cluster. The folder is new, or
 * that of an interrupted take of the same plan, which it goes on with.
 *
 * It does not depend on anyone listening: what `emit` throws is ignored. Rejects where the folder cannot be used (InputFileError, RefusedError) or has no room (SalvageFolderError); what was saved stays there.
 */
export async function takeSalvage(
  cluster: ClusterToSave,
  plan: PlanToSave,
  path: string,
  { clock, processes }: SalvagePorts,
  options: TakeOptions,
  emit: (event: SalvageEvent) => void,
): Promise<TakeReport> {
  const tell = (event: SalvageEvent) => {
    try {
      emit(event)
    } catch {
      // Anyone who renders must not be able to leave a salvage half taken.
    }
  }
  const folder = await SalvageFolder.open(path, plan, { processes, now: () => clock.now() })
  try {
    return await new Take(cluster, plan, folder, clock, options, tell).run()
  } finally {
    await folder.close()
  }
}

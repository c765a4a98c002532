import { nodeProgressStore } from '../../incident/files/store.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import { isDuring } from '../../incident/outcome/lifecycle.js'
import type { Progress } from '../../incident/state/progress.js'
import { withReportedElections } from '../../incident/updates/elections.js'
import { stateFolders } from '../../kafka/config/state-folder.js'
import { reportsOf } from './list-runs.js'
import { reportedElectionsOf } from './reported-elections.js'

/**
 * The store of the incident states in a folder. A state from release 0.6 or earlier does not record its elections, so
 * they are imported from the reports when it is first loaded.
 */
export function migratingProgressStore(folder: string): IncidentStores['progress'] {
  const store = nodeProgressStore(folder)
  return {
    ...store,
    async load(clusterId) {
      const progress = await store.load(clusterId)
      if (progress.id === null || progress.recordsElections) return progress
      const { reports, problems } = await reportsOf(stateFolders().reports, clusterId, (at) => isDuring(progress, at))
      const elections = reports.flatMap(({ run }) => reportedElectionsOf(run))
      const migrated = (kept: Progress): Progress => withReportedElections(kept, elections)
      // If a report cannot be read, or the state cannot be written, the next load tries again.
      return problems.length > 0
        ? migrated(progress)
        : store.update(clusterId, migrated).catch(() => migrated(progress))
    },
  }
}

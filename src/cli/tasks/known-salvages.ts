import { defaultSalvageFolders, inStateFolder, stateFolders } from '../../kafka/config/state-folder.js'
import { errorText } from '../../lib/text/error-text.js'
import { salvageFoldersOf } from '../../recovery/history/list-runs.js'
import type { KnownSalvages } from '../../salvage/produce/history-folders.js'
import { pathsIn, rememberedSalvages, rememberSalvage } from '../../salvage/produce/history-folders.js'
import type { Output } from '../process/output.js'

/** The folders of saved records (salvages) that this user has saved to or replayed from, for one cluster. */
export async function knownSalvages(clusterId: string): Promise<KnownSalvages> {
  const { folders, journals } = await rememberedSalvages(inStateFolder('salvage-index'), clusterId)
  const ofElections = await salvageFoldersOf(stateFolders().reports, clusterId)
  const byDefault = await Promise.all(defaultSalvageFolders().map(pathsIn))
  return { folders: [...folders, ...ofElections, ...byDefault.flat()], journals }
}

/** Lets later runs of `salvage produce` find this folder. A failure is only a warning. */
export async function noteSalvage(output: Output, clusterId: string, folder: string): Promise<void> {
  try {
    await rememberSalvage(inStateFolder('salvage-index'), clusterId, folder)
  } catch (error) {
    output.note(
      `warning: name ${folder} whenever you produce another salvage: it could not be remembered (${errorText(error)})`,
    )
  }
}

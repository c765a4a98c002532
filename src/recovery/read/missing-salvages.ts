import { access } from 'node:fs/promises'
import { join } from 'node:path'
import { salvageFoldersIn } from '../../incident/ledger.js'
import type { Progress } from '../../incident/record.js'
import { MANIFEST_NAME } from '../../salvage/manifest-file.js'

export function hasSalvageOnDisk(folder: string): Promise<boolean> {
  return access(join(folder, MANIFEST_NAME)).then(
    () => true,
    () => false,
  )
}

/** The salvage folders of the record that this machine cannot open. */
export async function missingFoldersOf(
  progress: Progress,
  hasSalvage: (folder: string) => Promise<boolean>,
): Promise<ReadonlySet<string>> {
  const folders = [...new Set([progress, ...(progress.earlier ?? [])].flatMap(salvageFoldersIn))]
  const found = await Promise.all(folders.map(hasSalvage))
  return new Set(folders.filter((_, index) => found[index] !== true))
}

import { access } from 'node:fs/promises'
import { join } from 'node:path'
import { allSalvageFoldersIn } from '../../incident/ledger/ledger.js'
import type { Progress } from '../../incident/state/progress.js'
import { MANIFEST_NAME } from '../../salvage/manifest-file.js'

export function hasSalvageOnDisk(folder: string): Promise<boolean> {
  return access(join(folder, MANIFEST_NAME)).then(
    () => true,
    () => false,
  )
}

/** Lists the salvage folders that the incident state names, but that this machine cannot open. */
export async function missingFoldersOf(
  progress: Progress,
  hasSalvage: (folder: string) => Promise<boolean>,
): Promise<ReadonlySet<string>> {
  return new Set(await missingAmong(allSalvageFoldersIn(progress), hasSalvage))
}

export async function missingAmong(
  folders: readonly string[],
  hasSalvage: (folder: string) => Promise<boolean>,
): Promise<string[]> {
  const found = await Promise.all(folders.map(hasSalvage))
  return folders.filter((_, index) => found[index] !== true)
}

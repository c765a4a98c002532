import { join } from 'node:path'
import { verifiedContents } from '../disks/sealed-file.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { replaceFile } from '../lib/files/cluster-file.js'
import { readRegularFile } from '../lib/files/input-file.js'
import { orderedJsonChecksum } from '../lib/json-checksum.js'
import { type JsonDocument, readStrictJson } from '../lib/strict-json.js'
import { manifestSchema, type SalvagedFile, type SalvageManifest } from './manifest.js'

/**
 * The manifest of a salvage folder. Its last key, `checksum`, is the SHA-256 of all other keys. An edited or damaged
 * manifest is refused, because records would otherwise be shown or replayed as something that they are not.
 */

export const MANIFEST_NAME = 'manifest.json'

/** The path, relative to the salvage folder, of a replica's file whose first batch is at `baseOffset`. */
export function salvagedPath(
  replica: Pick<SalvagedFile, 'topic' | 'partition' | 'broker'>,
  baseOffset: number,
): string {
  return `${partitionName(replica)}/broker-${replica.broker}/${String(baseOffset).padStart(20, '0')}.log`
}

/** The text of manifest.json: one line for each file. */
export function manifestText({ files, takenAt, ...head }: SalvageManifest): string {
  const written = { ...head, takenAt: takenAt.toISOString(), files }
  const lines = files.map((one) => `    ${JSON.stringify(one)}`).join(',\n')
  const { files: _, ...before } = written
  return [
    '{',
    ...Object.entries(before).map(([key, value]) => `  ${JSON.stringify(key)}: ${JSON.stringify(value)},`),
    `  "files": [${lines === '' ? '' : `\n${lines}\n  `}],`,
    `  "checksum": "${orderedJsonChecksum(written)}"`,
    '}\n',
  ].join('\n')
}

/** @throws InputFileError in one line: what is damaged, edited or of another format */
export function manifestOf(bytes: Uint8Array, name: string): SalvageManifest {
  const document = readStrictJson(bytes, name)
  const read = verifiedContents(document, manifestSchema, 'salvage', orderedJsonChecksum)
  refuseUnexpectedPaths(document, read.files)
  return { ...read, takenAt: new Date(read.takenAt) }
}

/** @throws InputFileError */
export async function readManifest(folder: string): Promise<SalvageManifest> {
  const path = join(folder, MANIFEST_NAME)
  return manifestOf(await readRegularFile(path), path)
}

/** Replaces the manifest, whole or not at all, synced. The folder has to exist. @throws the system's error */
export async function writeManifest(folder: string, written: SalvageManifest): Promise<void> {
  await replaceFile(join(folder, MANIFEST_NAME), manifestText(written))
}

function refuseUnexpectedPaths(document: JsonDocument, files: readonly SalvagedFile[]): void {
  const seen = new Set<string>()
  for (const [index, one] of files.entries()) {
    const base = /(\d{20})\.log$/.exec(one.path)?.[1]
    if (base === undefined || one.path !== salvagedPath(one, Number(base))) {
      throw document.errorAt(['files', index, 'path'], 'is not where this program saves the records of this replica')
    }
    if (seen.has(one.path)) throw document.errorAt(['files', index, 'path'], 'stands here twice')
    seen.add(one.path)
  }
}

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inflateSync } from 'node:zlib'
import { expect } from 'vitest'
import { moduleLoader } from './release-modules.js'

/**
 * Stores the incident state of `work` again, with packed partitions. A command does that only for thousands, which no
 * recording should hold, so this calls the release's own writer.
 */
export async function packIncident(root: string, work: string): Promise<void> {
  const { progressOf, progressLines } = await moduleLoader(root)(
    'incident/files/progress-file.js',
    'incident/progress-file.js',
  )
  const folder = join(work, 'home/seen')
  const file = join(folder, readdirSync(folder).find((name) => /^incident-.*\.json$/.test(name))!)
  const { clusterId, value } = progressOf(readFileSync(file))
  // No placeholder can replace a path in a packed string.
  expect(JSON.stringify(value.partitions)).not.toContain(work)
  writeFileSync(file, [...progressLines(clusterId, value, true)].join(''))
}

/**
 * Unpacks partitions as the releases have packed them. The program's own function would hide a change of it. A pack is
 * one string in format 2, and one string for each field in format 3.
 */
export function unpackedPartitions(entries: readonly (object | string | string[])[]): object[] {
  const listIn = (text: string): object[] => JSON.parse(String(inflateSync(Buffer.from(text, 'base64'))))
  return entries.flatMap((entry) => {
    if (typeof entry === 'string') return listIn(entry)
    if (!Array.isArray(entry)) return entry
    const fields = entry.map(listIn)
    return fields[0]!.map((_, index) => Object.assign({}, ...fields.map((objects) => objects[index])))
  })
}

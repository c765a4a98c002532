import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { digestOf, type IncidentExport } from '../../incident/export-file.js'
import { readRegularFile } from '../../lib/files/input-file.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { writeNewFile } from '../../lib/files/new-file.js'

type ExportedReport = IncidentExport['reports'][number]

/** A report, or the plan of a runbook, as an export holds it. @throws InputFileError or SyntaxError */
export async function reportContents(path: string): Promise<ExportedReport['contents']> {
  return JSON.parse(new TextDecoder().decode(await readRegularFile(path)))
}

/**
 * Puts an exported report into the local folder of reports, unless it is there. Only the name of a kept report is
 * taken from the export; any other file is named after its contents. No file is replaced.
 */
export async function importReport(
  folder: string,
  { path: original, contents }: ExportedReport,
): Promise<{ readonly path: string; readonly isNew: boolean }> {
  const digest = digestOf(contents)
  const name = basename(original)
  const names = [...(/^report-[\w-]{1,100}\.json$/.test(name) ? [name] : []), `imported-${digest.slice(0, 16)}.json`]
  for (const path of names.map((candidate) => join(folder, candidate))) {
    if (!existsSync(path)) {
      makeFolder(folder)
      await writeNewFile(path, `${JSON.stringify(contents)}\n`)
      return { path, isNew: true }
    }
    if ((await reportContents(path).then(digestOf, () => null)) === digest) return { path, isNew: false }
  }
  throw new Error(`${join(folder, names.at(-1) ?? '')} is damaged; move it away and import again`)
}

import { readFileSync } from 'node:fs'

/** A shell script for hosts, by its path below src/. */
export type ScriptFile = `${string}/scripts/${string}.sh`

/** The text of a script. build/host-scripts.mjs replaces this module with one that has the texts built in. */
export function scriptSource(file: ScriptFile): string {
  return readFileSync(new URL(`../${file}`, import.meta.url), 'utf8')
}

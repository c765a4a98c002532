import { affectedBy, pathsChangedSince } from './changed.js'
import { durationOf, partsOf } from './parts.js'
import { addSeconds, COMMITTED_SECONDS, readSeconds } from './seconds.js'
import { keyOf, listTestFiles, type TestFile } from './test-files.js'

/** Serves `.ci/run`. A selection goes to standard output as lines of "PROJECT PATH", and its size to standard error. */
export async function main(command: string, argument = ''): Promise<void> {
  if (command === 'record') return addSeconds(COMMITTED_SECONDS, readSeconds(argument))
  const files = await select(command, argument)
  for (const file of files) console.log(keyOf(file))
  const minutes = Math.ceil(durationOf(files, readSeconds()) / 60)
  console.error(
    `Test files: ${files.length}, of them unmeasured: ${unmeasured(files).length}. Estimate: ${minutes} min.`,
  )
}

async function select(command: string, argument: string): Promise<readonly TestFile[]> {
  if (command === 'changed') return affectedBy(await pathsChangedSince(argument), await listTestFiles())
  const files = await listTestFiles()
  if (command === 'unmeasured') {
    // The guest's parts are divided by supervisor, and need no times.
    return unmeasured(files).filter((file) => file.project !== 'guest' && keyOf(file).includes(argument))
  }
  const part = partsOf(files, readSeconds()).get(argument)
  if (part === undefined)
    throw new Error(`The part '${argument}' has no list of files. CONTRIBUTING.md says what it runs.`)
  return part
}

function unmeasured(files: readonly TestFile[]): TestFile[] {
  const seconds = readSeconds()
  return files.filter((file) => !(keyOf(file) in seconds))
}

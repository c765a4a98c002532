import { dirname } from 'node:path'
import { pathWord, quoted, type Shell, setPathArguments } from '../../hosts/shell.js'
import { pathOnHost } from '../../lib/files/host-path.js'
import { runOrThrow } from '../copy/host-machine.js'

/**
 * One change to the files of a stopped broker, as a call of a shell function in remedy.sh: its name, its paths, and one
 * more argument. The verb `:` does nothing.
 */
export type HostOperation = readonly [
  verb:
    | 'write_draft'
    | 'copy_head'
    | 'copy_tail'
    | 'own_files'
    | 'seal_files'
    | 'move_path'
    | 'move_out'
    | 'move_back'
    | ':',
  paths: readonly string[],
  value?: string,
]

/** Whether one command can do this for many files, in any order. The files must share the verb and the value. */
export function isBulkOperation([verb]: HostOperation): boolean {
  return verb === 'own_files' || verb === 'seal_files'
}

/**
 * Runs these operations on the host, in a log directory whose broker is kept from starting.
 * @param index numbers the batches that are sent together, from 0. A later one runs only if the one before succeeded.
 * @throws an EIO error at the first failure. Its `output` has a zero byte for each change before that one.
 */
export async function runBatch(
  shell: Shell,
  dir: string,
  batch: readonly HostOperation[],
  index: number,
): Promise<void> {
  const calls = [`begin_batch ${index} ${pathWord(dir)}`, `{ ${scriptOf(batch)}; }`, 'end_batch']
  await runOrThrow(shell, calls.join(' && '), { uses: 'disks/scripts/remedy.sh' })
}

function scriptOf(batch: readonly HostOperation[]): string {
  const [first] = batch
  const all = batch.flatMap(([, paths]) => paths.map(pathOnHost))
  if (first !== undefined && isBulkOperation(first))
    return `${setPathArguments(all)}; ${first[0]} ${quoted(first[2] ?? '')} "$@"`
  const targets = batch.flatMap(([verb, paths]) => (verb === 'move_out' || verb === 'move_back' ? paths.slice(-1) : []))
  const foldersOf = (paths: readonly string[]): string => setPathArguments([...new Set(paths.map(dirname))])
  const each = batch.map(([verb, paths, value]) => [verb, ...paths.map(pathWord), value ? quoted(value) : ''].join(' '))
  // A folder that cannot be made here is tried again by its move, which names the failure.
  return `${foldersOf(targets.map(pathOnHost))}; make_folders "$@"; ${foldersOf(all)}; note_devices "$@"; ${each.join(' && made && ')}`
}

import { constants } from 'node:fs'
import { batched } from '../lib/batched.js'
import { type FileInfo, type Files, holderIn, mountIdIn, UnansweredError } from './files.js'
import {
  MAX_PATHS_PER_COMMAND,
  quoted,
  type ScriptOptions,
  type Shell,
  type ShellResult,
  setPathArguments,
} from './shell.js'

/** An exit status above this one means that a signal has ended the command. */
const SIGNALLED = 128

const FILES = 'hosts/scripts/files.sh'

/** The sizes, in bytes, in which the heads and tails of many files are read with one command. */
const END_SIZES = [4096, 65_536]

interface Span {
  readonly path: string
  readonly size: number
}

/**
 * Reads a host's files through a shell. Starting a process for each file would take minutes for a broker's logs, so
 * requests that are made at the same time share one command.
 * @param reading applies to the commands that read the contents of files
 * @param isUnchanging whether the files stay unchanged while this object is used, so that listings can be cached
 */
export function shellFiles(shell: Shell, reading: ScriptOptions = {}, isUnchanging = false): Files {
  const byPath: typeof batchWithCache = isUnchanging ? batchWithCache : batchWithBisection
  const text = async (script: string): Promise<string | null> => {
    const { status, output } = await runToCompletion(shell, script)
    return status === 0 ? String(output) : null
  }
  const infoOf = byPath(async (paths: readonly string[]) => {
    const { output } = await runToCompletion(shell, `${setPathArguments(paths)}; stat_paths "$@"`)
    const [failureCodes = '', lines = ''] = String(output).split('\0')
    const [codes, found] = [failureCodes.split('/'), new Map(lines.split('//\n').map(parseInfo))]
    return paths.map((path, index) => ({ info: found.get(path), code: codes[index] }))
  })
  const namesIn = byPath(async (paths: readonly string[]) => {
    const listed = await text(`${setPathArguments(paths)}; list_dirs "$@"`)
    const lists = listed?.split('\0').slice(0, -1)
    return lists?.length === paths.length ? lists.map((names) => names.split('/').slice(0, -1)) : null
  })
  const endsBy = (program: 'head' | 'tail') =>
    END_SIZES.map((most) => ({
      most,
      read: batchWithBisection(async (files: readonly Span[]) => {
        const paths = setPathArguments(files.map(({ path }) => path))
        const { status, output } = await shell.run(`${paths}; ${program} -q -c ${most} "$@"`, reading)
        let end = 0
        const parts = files.map(({ size }) => {
          const start = end
          end += Math.min(size, most)
          return output.subarray(start, end)
        })
        return status === 0 && end === output.length ? parts : null
      }),
    }))
  const [heads, tails] = [endsBy('head'), endsBy('tail')]
  const readAt = async (file: Span, at: number, length: number): Promise<Buffer> => {
    const head = heads.find(({ most }) => at + length <= most)
    const tail = head === undefined ? tails.find(({ most }) => file.size - at <= most) : undefined
    const end = await (head ?? tail)?.read(file)
    if (end !== undefined) return end.subarray(tail === undefined ? at : end.length - (file.size - at))
    return readPart(shell, file.path, at, length, reading)
  }
  return {
    stat: (path) => infoOf(path).then((found) => found?.info ?? throwFileError(shell, path, found?.code)),
    list: async (path) => (await namesIn(path))?.slice() ?? throwFileError(shell, `${path}/.`),
    async open(path) {
      const found = await infoOf(path)
      // An empty code means no error. Only a regular file is read, because a named pipe would hold up the shell.
      if (found?.code !== '' || found.info?.kind !== 'file') return throwFileError(shell, path, found?.code)
      const { size } = found.info
      return {
        size,
        read: async (at, length) => (await readAt({ path, size }, at, length)).subarray(0, length),
        close: async () => {},
      }
    },
    realPath: async (path) => (await text(`readlink -f ${quoted(path)}`))?.slice(0, -1) || path,
    async space(path) {
      const [found, mount, writable] = await Promise.all([
        text(`stat -f -c '%a %S %c %d' ${quoted(path)}`),
        text(`show_mount ${quoted(path)}`),
        text(`test -w ${quoted(path)}`),
      ])
      const numbers = (found ?? (await throwFileError(shell, path))).split(' ').map(Number)
      const [blocks = 0, blockBytes = 0, inodes = 0, freeInodes = 0] = numbers
      // A line of mountinfo has the options of the mount, and ends with those of its file system.
      const mountId = mountIdIn(mount)
      const isReadOnly = new RegExp(`^${mountId} (\\S+ ){4}(.* - \\S+ \\S* )?ro\\b`, 'm').test(mount ?? '')
      return {
        freeBytes: blocks * blockBytes,
        freeInodes: inodes === 0 ? null : freeInodes,
        isReadOnly,
        isDenied: writable === null,
        mountId,
      }
    },
    async lockHolder(path) {
      const [inode, ...locks] = (await text(`show_locks ${quoted(path)}`))?.split('\n') ?? []
      const mountOf = () => text(`show_mount ${quoted(path)}`)
      return inode === undefined ? null : holderIn(locks.join('\n'), inode, mountOf, (file) => text(`cat ${file}`))
    },
  }
}

/** Reads bytes of one file with a command of its own. Fails as `OpenFile.read` does. */
export async function readPart(
  shell: Shell,
  path: string,
  at: number,
  length: number,
  options: ScriptOptions,
): Promise<Buffer> {
  // Small blocks lose the least around a bad sector.
  const block = length > 65_536 ? 65_536 : 4096
  const [skip, before] = [Math.floor(at / block), at % block]
  const script = `read_blocks ${quoted(path)} ${block} ${skip} ${Math.ceil((before + length) / block)}`
  const { status, output } = await shell.run(script, { ...options, uses: FILES })
  if (status === 0 || output.length > before) return output.subarray(before, before + length)
  if (status > SIGNALLED) throw new UnansweredError(`${path}: a read was interrupted, or timed out. Try again.`)
  return throwFileError(shell, path)
}

/** Runs a script, and throws if it was killed, because its incomplete output would make files look missing. */
async function runToCompletion(shell: Shell, script: string): Promise<ShellResult> {
  const result = await shell.run(script, { uses: FILES })
  if (result.status > SIGNALLED) throw new UnansweredError("A command on a broker's host was killed. Try again.")
  return result
}

async function throwFileError(shell: Shell, path: string, known?: string): Promise<never> {
  const code = known || String((await shell.run(`failure_code ${quoted(path)}`, { uses: FILES })).output) || 'EIO'
  throw Object.assign(new Error(`${code}: ${path}`), { code })
}

function parseInfo(line: string): [string, FileInfo] {
  const [bits = '', size, uid, gid, device, time, ...name] = line.split(' ')
  const mode = Number.parseInt(bits, 16)
  const type = mode & constants.S_IFMT
  const kind = type === constants.S_IFREG ? 'file' : type === constants.S_IFDIR ? 'directory' : 'other'
  const numbers = { size: Number(size), uid: Number(uid), gid: Number(gid), device: Number(device) }
  return [name.join(' '), { kind, mode: mode & 0o7777, modifiedAt: Number(time), ...numbers }]
}

/**
 * Maximum cached paths, which limits the memory for a broker with many segments. Further paths are asked for each time.
 */
const MAX_CACHED_PATHS = 50_000

/** Works like `batchWithBisection`, and caches the answer for each path. */
function batchWithCache<Answer>(
  answer: (paths: readonly string[]) => Promise<readonly Answer[] | null>,
): (path: string) => Promise<Answer | undefined> {
  const ask = batchWithBisection(answer)
  const answers = new Map<string, Promise<Answer | undefined>>()
  return (path) => {
    const answered = answers.get(path) ?? ask(path)
    if (answers.size < MAX_CACHED_PATHS) answers.set(path, answered)
    return answered
  }
}

/**
 * Combines concurrent requests into batches. If `answer` returns null, the batch has failed as a whole, and is halved
 * until the failing request is alone. That request gets undefined.
 */
function batchWithBisection<Request, Answer>(
  answer: (requests: readonly Request[]) => Promise<readonly Answer[] | null>,
): (request: Request) => Promise<Answer | undefined> {
  const halve = async (requests: readonly Request[]): Promise<readonly (Answer | undefined)[]> => {
    const answers = await answer(requests)
    if (answers !== null || requests.length === 1) return answers ?? [undefined]
    const half = requests.length >> 1
    return (await Promise.all([requests.slice(0, half), requests.slice(half)].map(halve))).flat()
  }
  return batched(halve, { fits: (batch) => batch.length < MAX_PATHS_PER_COMMAND })
}

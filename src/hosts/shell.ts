import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { Socket } from 'node:net'
import { dirname } from 'node:path'
import { pathOnHost } from '../lib/files/host-path.js'
import { HostError, UnansweredError } from './files.js'
import { type ScriptFile, scriptSource } from './script-source.js'

export interface ShellResult {
  readonly status: number
  /** The script's stdout. */
  readonly output: Buffer
}

export interface ScriptOptions {
  /** The file whose functions the script calls. It is sent once, in one line with the first script that names it. */
  readonly uses?: ScriptFile
  /** How long the script may print nothing before the connection counts as lost. */
  readonly silenceMs?: number
  /** Gets the number of bytes that the script has printed since the last call. It must not throw. */
  readonly onOutput?: (bytes: number) => void
}

/**
 * Returns the `onOutput` of a script that prints a dot for each `bytesPerDot` that it has read. The script's result
 * counts as dots too, so the sum that `onBytes` gets is limited to `totalBytes`.
 */
export function progressByDots(
  totalBytes: number,
  bytesPerDot: number,
  onBytes: (bytes: number) => void,
): (dots: number) => void {
  let left = totalBytes
  return (dots) => {
    const bytes = Math.min(left, dots * bytesPerDot)
    left -= bytes
    // A running script cannot be stopped. If the caller wants to stop, its next report of progress throws again.
    try {
      onBytes(bytes)
    } catch {}
  }
}

/** Maximum paths in one command. Even with the longest paths, this stays below the limit of a command line. */
export const MAX_PATHS_PER_COMMAND = 256
/** How long the login may take. */
const GREETING_MS = 20_000
/** How long a script may print nothing by default. A read from a failing disk can take a minute. */
const SILENCE_MS = 120_000
/** How many characters of the prefix's own output are kept for an error message. */
const MAX_DIAGNOSTIC_LENGTH = 2_000
/** The marker's first character. It is rare in text, so that output seldom has to be held back as a possible marker. */
const MARKER_START = '%'
/** The marker is followed by a status of three digits. */
const STATUS_BYTES = 3
const BLOCK_BYTES = 64 * 1024

/** Quotes a path, without its `broker-N:` prefix, as one word of a script. */
export function pathWord(path: string): string {
  return quoted(pathOnHost(path) || '/')
}

/** Quotes any value as one word of a script. */
export function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`).replaceAll('\n', `'"$nl"'`)}'`
}

/**
 * Builds a command that sets "$@" to these paths. They are absolute, so none is taken for an option. A shell reads its
 * input byte by byte, so their common folder is sent only once.
 */
export function setPathArguments(paths: readonly string[]): string {
  let common = `${dirname(paths[0] ?? '')}/`
  while (common !== '' && !paths.every((path) => path.startsWith(common))) common = common.replace(/[^/]*.$/, '')
  return `p=${quoted(common)}; set -- ${paths.map((path) => `"$p"${quoted(path.slice(common.length))}`).join(' ')}`
}

/** A file without its indentation, comment lines and empty lines, since a shell reads its input byte by byte. */
function minifiedScript(file: ScriptFile): string {
  const lines = scriptSource(file).split(/\s*\n\s*/)
  return lines.filter((line) => !line.startsWith('#')).join('\n')
}

interface Pending extends ScriptOptions {
  readonly chunks: Buffer[]
  readonly silenceMs: number
  readonly resolve: (result: ShellResult) => void
  readonly reject: (error: HostError) => void
}

/**
 * One `sh` behind a command prefix, which runs scripts in the order in which they are sent. It runs only whole lines
 * that begin with a random marker, so neither a line that was cut off nor stray data is ever executed. The marker also
 * ends each answer, which makes a login banner harmless.
 */
export class Shell {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #marker = `${MARKER_START}${randomBytes(16).toString('hex')}`
  readonly #pending: Pending[] = []
  readonly #sentFiles = new Set<ScriptFile>()
  readonly #greeted: Promise<unknown>
  /** The end of the output, which may be the beginning of a marker. */
  #rest: Buffer = Buffer.alloc(0)
  #diagnostics = ''
  #isGreeted = false
  #timer: NodeJS.Timeout | undefined
  #lost: HostError | null = null

  /** @param subject what messages call the host */
  constructor(
    prefix: readonly string[],
    private readonly subject: string,
    greetingMs = GREETING_MS,
  ) {
    const [program = 'sh', ...args] = [...prefix, 'sh']
    // Without a terminal of its own, ssh or sudo fails instead of prompting, and ctrl-c reaches this program alone.
    this.#child = spawn(program, args, { detached: true })
    this.#child.on('error', (error: NodeJS.ErrnoException) =>
      this.#disconnect(`${program} cannot be run (${error.code})`),
    )
    this.#child.on('close', (code, signal) =>
      this.#disconnect(this.#lastDiagnosticLine() ?? `${program} ended with ${signal ?? code}`),
    )
    this.#child.stdin.on('error', () => {})
    this.#child.stdout.on('data', (chunk: Buffer) => this.#receive(chunk))
    this.#child.stderr.on('data', (chunk: Buffer) => this.#keepDiagnostics(chunk))
    // The braces make the shell read the whole script before it runs any of it.
    const script = `{ session_marker=${this.#marker}\n${minifiedScript('hosts/scripts/session.sh')}}\n`
    this.#greeted = this.#send([script], { silenceMs: greetingMs }).catch(() => {})
  }

  get isLost(): boolean {
    return this.#lost !== null
  }

  /**
   * Runs a script, and discards its stderr.
   * @param script one line, in which every value is `quoted`
   * @throws HostError
   */
  async run(script: string, options: ScriptOptions = {}): Promise<ShellResult> {
    // Until its loop runs, the shell reads ahead, and would swallow the script.
    await this.#greeted
    const { uses } = options
    const functions = uses === undefined || this.#sentFiles.has(uses) ? '' : `eval ${quoted(minifiedScript(uses))}; `
    if (uses !== undefined) this.#sentFiles.add(uses)
    return this.#send([`${this.#marker} ${functions}{ ${script}; } </dev/null 2>/dev/null\n`], options)
  }

  /** Appends to a file. A failure ends the shell. @throws HostError */
  async append(path: string, data: Buffer): Promise<void> {
    await this.#greeted
    const [blocks, rest] = [Math.floor(data.length / BLOCK_BYTES), data.length % BLOCK_BYTES]
    await this.#send([`${this.#marker} append_input ${quoted(path)} ${BLOCK_BYTES} ${blocks} ${rest}\n`, data], {})
  }

  /** Closes the connection. The remote shell finishes its current script, and exits. */
  close(): void {
    this.#disconnect('the connection was closed')
  }

  #send(parts: readonly (string | Buffer)[], options: ScriptOptions): Promise<ShellResult> {
    return new Promise((resolve, reject) => {
      if (this.#lost !== null) return reject(this.#lost)
      if (this.#pending.push({ chunks: [], silenceMs: SILENCE_MS, ...options, resolve, reject }) === 1)
        this.#restartSilenceTimer()
      for (const part of parts) this.#child.stdin.write(part)
    })
  }

  #receive(chunk: Buffer): void {
    if (!this.#isGreeted) this.#keepDiagnostics(chunk)
    this.#pending[0]?.onOutput?.(chunk.length)
    let data = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk])
    const trailer = this.#marker.length + STATUS_BYTES
    for (let at = data.indexOf(this.#marker); at >= 0 && at + trailer <= data.length; at = data.indexOf(this.#marker)) {
      const done = this.#pending.shift()
      const status = Number(data.toString('latin1', at + this.#marker.length, at + trailer))
      done?.resolve({ status, output: Buffer.concat([...done.chunks, data.subarray(0, at)]) })
      data = data.subarray(at + trailer)
      this.#isGreeted = true
      this.#diagnostics = ''
    }
    const doubtful = data.indexOf(MARKER_START, -trailer)
    const certain = doubtful < 0 ? data.length : doubtful
    if (this.#isGreeted) this.#pending[0]?.chunks.push(data.subarray(0, certain))
    this.#rest = data.subarray(certain)
    this.#restartSilenceTimer()
  }

  #keepDiagnostics(chunk: Buffer): void {
    this.#diagnostics = (this.#diagnostics + String(chunk)).slice(-MAX_DIAGNOSTIC_LENGTH)
  }

  #lastDiagnosticLine(): string | null {
    return (
      this.#diagnostics
        .trim()
        .split(/\s*[\r\n]\s*/)
        .at(-1)
        ?.replace(/\.$/, '') || null
    )
  }

  /** Times the silence of the oldest script. An idle shell does not keep this program from ending. */
  #restartSilenceTimer(): void {
    clearTimeout(this.#timer)
    const [first] = this.#pending
    const { stdin, stdout, stderr } = this.#child
    // On a destroyed socket, each call would add a listener, until Node.js prints a warning.
    const sockets = [stdin, stdout, stderr].filter((stream) => stream instanceof Socket)
    for (const handle of [this.#child, ...sockets.filter(({ destroyed }) => !destroyed)]) {
      if (first === undefined) handle.unref()
      else handle.ref()
    }
    if (first === undefined) return
    this.#timer = setTimeout(() => {
      const words = this.#lastDiagnosticLine()
      this.#disconnect(`no answer in ${first.silenceMs / 1000} s${words === null ? '' : ` after "${words}"`}`, first)
      this.#child.kill()
    }, first.silenceMs)
  }

  /**
   * Marks the connection as lost, and rejects all pending scripts.
   * @param silent the script that hung, which alone gets UnansweredError
   */
  #disconnect(why: string, silent?: Pending): void {
    this.#lost ??= new HostError(
      this.#isGreeted
        ? `The connection to ${this.subject} was lost: ${why}. Try again.`
        : `No shell on ${this.subject}: ${why}. The host prefix must work without a prompt.`,
    )
    silent?.reject(new UnansweredError(this.#lost.message))
    for (const { reject } of this.#pending.splice(0)) reject(this.#lost)
    this.#restartSilenceTimer()
    this.#child.stdin.end()
  }
}

import { spawn } from 'node:child_process'
import { Socket } from 'node:net'
import type { Readable } from 'node:stream'
import { execa } from 'execa'
import { secondsText } from '../lib/text/wording.js'
import { errorCode } from './files.js'

/** How a command has ended. */
export interface CommandResult {
  /** Null if the command is known only from the incident state, and its end was not seen. */
  readonly durationMs: number | null
  /**
   * With `timedOut` and `stopped`, this program stopped the command, unless `leftRunning` is set. With `signal`, the
   * command crashed or another process killed it. With `notSeen`, it may still run, for example because this user may
   * not stop it.
   */
  readonly end:
    | { readonly kind: 'exited'; readonly code: number }
    | { readonly kind: 'signal'; readonly signal: string }
    | { readonly kind: 'timedOut'; readonly leftRunning?: true }
    | { readonly kind: 'stopped' }
    | { readonly kind: 'notStarted'; readonly reason: string }
    | { readonly kind: 'notSeen' }
}

export interface RunCommandOptions {
  readonly timeLimitMs?: number | undefined
  /** Aborting this signal has the same effect as reaching the time limit. */
  readonly timeout?: AbortSignal
  /** A timeout ends only the wait. The command runs on, also after this program has exited. */
  readonly outlivesTimeout?: boolean
  /** Aborting this signal stops the command with SIGTERM, and with SIGKILL after `graceMs`. */
  readonly signal: AbortSignal
  /** The time between SIGTERM and SIGKILL. The default is 5 s. */
  readonly graceMs?: number
  /** Receives each line of output as it arrives, unescaped, up to MAX_SHOWN_OUTPUT_BYTES in total. */
  readonly onLine: (line: string) => void
  /** Receives stdout as raw bytes. `onLine` then gets only the lines of stderr. */
  readonly onStdout?: (chunk: Buffer) => void
  readonly onStderr?: (chunk: Buffer) => void
}

/** Maximum output of one command that is shown. Further output is read and dropped. */
export const MAX_SHOWN_OUTPUT_BYTES = 256 * 1024
const LINE_LENGTH = 500
/** Shown after the output of a failed command. Commands get no terminal, since a prompt would compete with the console. */
export const NO_TERMINAL_HINT = '(it had no terminal: ssh and sudo must work without a prompt)'
const GRACE_MS = 5_000
/** How long to wait for the last output of a program that has exited while a child process still holds its pipes. */
const DRAIN_MS = 1_000

/**
 * Runs a program without a shell and with no stdin. It never rejects: the result says how the program ended.
 * Output is streamed and bounded, so a program that prints megabytes neither fills memory nor blocks. The program gets its own
 * process group, so that stopping it also stops its children, and Ctrl-C on the terminal reaches only this process.
 * The command is finished when the program itself exits. A server that it leaves running, such as a broker started without
 * nohup, is neither awaited nor killed at the time limit, and its output is discarded.
 */
export async function runCommand(
  argv: readonly [string, ...string[]],
  options: RunCommandOptions,
): Promise<CommandResult> {
  const begun = performance.now()
  const [file, ...args] = argv
  const lines = new BoundedLines(options.onLine)
  const running = execa(file, args, {
    shell: false,
    stdin: 'ignore',
    stdout: 'pipe',
    stderr: 'pipe',
    buffer: false,
    reject: false,
    detached: true,
  })
  const child = running.nodeChildProcess
  // Both pipes are always read to the end, because a full pipe would block the program.
  let over = false
  const streams = [running.stdout, running.stderr]
  const ends = streams.map((stream) => {
    const take = lines.stream()
    const onData = (stream === running.stdout ? options.onStdout : options.onStderr) ?? take.data
    stream.on('data', (chunk: Buffer) => {
      if (!over) onData(chunk)
    })
    return take.end
  })
  let ended: 'timedOut' | 'stopped' | null = null
  const timers: NodeJS.Timeout[] = []
  const later = (ms: number, run: () => void) => timers.push(setTimeout(run, ms))
  const signalGroup = (signal: NodeJS.Signals) => {
    if (running.pid === undefined) return
    try {
      process.kill(-running.pid, signal)
    } catch {
      // The whole group has exited already, or this user may not signal it, which `stop` detects.
    }
  }
  let onLeftRunning = () => {}
  const leaveRunning = () => {
    for (const stream of streams) discardRest(stream)
    child.unref()
    onLeftRunning()
  }
  const stop = (why: 'timedOut' | 'stopped') => {
    if (ended !== null) return
    ended = why
    signalGroup('SIGTERM')
    if (isSignalDenied(running.pid)) return leaveRunning()
    later(options.graceMs ?? GRACE_MS, () => {
      signalGroup('SIGKILL')
      // A child that has left the process group could otherwise keep the pipes open forever.
      for (const stream of streams) stream.destroy()
    })
  }
  const onAbort = () => stop('stopped')
  const onExit = () => signalGroup('SIGKILL')
  options.signal.addEventListener('abort', onAbort, { once: true })
  process.once('exit', onExit)
  const leftBehind = new Promise<Ended | 'leftRunning'>((resolve) => {
    onLeftRunning = () => resolve('leftRunning')
    const onTimeout = () => {
      if (over || ended !== null) return
      if (options.outlivesTimeout !== true) return stop('timedOut')
      // The command has just exited, and its result follows.
      if (child.exitCode !== null || child.signalCode !== null) return
      ended = 'timedOut'
      leaveRunning()
    }
    if (options.timeLimitMs !== undefined) later(options.timeLimitMs, onTimeout)
    options.timeout?.addEventListener('abort', onTimeout, { once: true })
    child.once('exit', (code, signal) => {
      if (ended !== null) return
      const leave = () => {
        // The command was stopped or timed out during the wait for output, and `stop` now kills its whole process
        // group.
        if (ended !== null) return
        // A child that still holds the pipes must not keep this process from exiting.
        for (const stream of streams) if (stream instanceof Socket) stream.unref()
        resolve({ exitCode: code ?? undefined, signal: signal ?? undefined })
      }
      // setImmediate lets pending reads run first. On a busy machine the timer can fire before any output was read.
      later(DRAIN_MS, () => setImmediate(leave))
    })
  })
  if (options.signal.aborted) onAbort()
  try {
    const result = await Promise.race([running, leftBehind])
    over = true
    for (const flush of ends) flush()
    const end = endOf(result, ended)
    if (end.kind === 'exited' && end.code !== 0) options.onLine(NO_TERMINAL_HINT)
    return { durationMs: Math.round(performance.now() - begun), end }
  } finally {
    for (const timer of timers) clearTimeout(timer)
    options.signal.removeEventListener('abort', onAbort)
    process.off('exit', onExit)
  }
}

/** Whether the process runs, and this user may not signal it. That is the case for a command that has become root. */
function isSignalDenied(pid: number | undefined): boolean {
  try {
    if (pid !== undefined) process.kill(pid, 0)
    return false
  } catch (error) {
    return errorCode(error) === 'EPERM'
  }
}

/** Hands a pipe to a reader that outlives this program. Without one, the command's next output would kill it with SIGPIPE. */
function discardRest(stream: Readable): void {
  if (!stream.readable) return
  spawn('cat', { stdio: [stream, 'ignore', 'ignore'], detached: true })
    .on('error', () => {})
    .unref()
  stream.destroy()
}

interface Ended {
  readonly exitCode?: number | undefined
  readonly signal?: string | undefined
  readonly code?: string | undefined
}

function endOf(result: Ended | 'leftRunning', ended: 'timedOut' | 'stopped' | null): CommandResult['end'] {
  if (result === 'leftRunning')
    return ended === 'stopped' ? { kind: 'notSeen' } : { kind: 'timedOut', leftRunning: true }
  if (ended !== null) return { kind: ended }
  const { exitCode, signal, code } = result
  if (exitCode !== undefined) return { kind: 'exited', code: exitCode }
  if (signal !== undefined) return { kind: 'signal', signal }
  return { kind: 'notStarted', reason: REASONS[code ?? ''] ?? code ?? 'it could not be started' }
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such program (or not in $PATH)',
  EACCES: 'it may not be run',
}

/** Splits stdout and stderr into lines, and passes them on up to a size limit. */
class BoundedLines {
  #shown = 0
  #isLimitReported = false

  constructor(private readonly onLine: (line: string) => void) {}

  stream(): { readonly data: (chunk: Buffer) => void; readonly end: () => void } {
    const decoder = new TextDecoder()
    let rest = ''
    const take = (text: string) => {
      rest += text
      const parts = rest.split(/\r\n|\n|\r/)
      rest = parts.pop() ?? ''
      for (const line of parts) this.#line(line)
      // Output without line breaks is split, so that the buffer cannot grow without limit.
      if (rest.length > LINE_LENGTH) {
        this.#line(rest)
        rest = ''
      }
    }
    return {
      data: (chunk) => take(decoder.decode(chunk, { stream: true })),
      end: () => {
        take(decoder.decode())
        if (rest !== '') this.#line(rest)
        rest = ''
      },
    }
  }

  #line(line: string): void {
    const bytes = Buffer.byteLength(line) + 1
    const cut = line.length > LINE_LENGTH ? `${line.slice(0, LINE_LENGTH)}...` : line
    if (this.#shown + bytes > MAX_SHOWN_OUTPUT_BYTES) {
      if (this.#isLimitReported) return
      this.#isLimitReported = true
      this.onLine(`(more than ${MAX_SHOWN_OUTPUT_BYTES / 1024} KiB: the rest is not shown)`)
      return
    }
    this.#shown += bytes
    this.onLine(cut)
  }
}

/** Describes how a command ended, such as "exit 0 after 3.2 s". */
export function commandExitText({ end, durationMs }: CommandResult): string {
  const seconds = durationMs === null ? 'an unknown time' : secondsText(durationMs)
  switch (end.kind) {
    case 'notSeen':
      return 'its end was not seen: it may still be running on the host'
    case 'exited':
      return `exit ${end.code} after ${seconds}`
    case 'signal':
      return `stopped by ${end.signal} after ${seconds}`
    case 'timedOut':
      return end.leftRunning
        ? `not finished after ${seconds}, and left running`
        : `stopped after ${seconds}: that was its time limit`
    case 'stopped':
      return `stopped by you after ${seconds}`
    case 'notStarted':
      return `not started: ${end.reason}`
  }
}

export function commandSucceeded({ end }: Pick<CommandResult, 'end'>): boolean {
  return end.kind === 'exited' && end.code === 0
}

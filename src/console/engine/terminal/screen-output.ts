import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs'
import { STATUS_OK } from '../keys/decode.js'
import type { Pace } from './pace.js'
import { SEQUENCES } from './sequences.js'

/** The way to the terminal. At most one text is in progress; a writer asks first whether the last one is out. */
export interface ScreenOutput {
  /** Everything written so far was taken by the terminal, and not too much of it is still on its way (pace.ts). */
  readonly idle: boolean
  /** Bytes that were handed over since the start. */
  readonly bytes: number
  /** Someone else has the terminal (an editor, the shell): what is written is dropped. `finish` writes anyway. */
  muted: boolean
  write(text: string): void
  /** Called each time it gets idle after it was not. One listener. */
  onIdle: (() => void) | null
  /** Called once when the terminal is gone (hung up). One listener. */
  onGone: (() => void) | null
  /**
   * Drops what is in progress, writes this and waits for it, `limitMs` at most: for the way out, also out of a process that ends. It waits for an
   * answer that the terminal owes, too: it would be typed into the shell.
   */
  finish(text: string, limitMs: number): void
  close(): void
}

/** Between two attempts at a terminal that takes nothing. ms */
const RETRY = 5

/**
 * Writes to the terminal of file descriptor `fd` without ever blocking the process: Node sets terminals to blocking, and an SSH session that hangs
 * would hold up everything, an election in progress too. So the terminal is opened again, non-blocking. Where it can't be, `fd` itself is used.
 * `wanted` null: the terminal is never asked for anything.
 */
export function openScreenOutput(fd: number, wanted: Pace | null): ScreenOutput {
  const own = openAgain(fd)
  // Without a descriptor of its own an answer could not be waited for on the way out.
  const pace = own === null ? null : wanted
  const target = own ?? fd
  let under: Buffer = Buffer.alloc(0)
  let timer: NodeJS.Timeout | null = null
  let gone = false
  let bytes = 0

  /** Writes what it can. False: the terminal takes nothing more now. */
  function advance(): boolean {
    while (under.length > 0 && !gone) {
      try {
        const written = writeSync(target, under)
        bytes += written
        under = under.subarray(written)
      } catch (error) {
        const code = (error as NodeJS.ErrnoException).code
        if (code === 'EAGAIN' || code === 'EINTR') return false
        gone = true
        under = Buffer.alloc(0)
        output.onGone?.()
      }
    }
    return true
  }

  function retry(): void {
    timer = null
    if (!advance()) {
      timer = setTimeout(retry, RETRY)
      return
    }
    onIdle()
  }

  function onIdle(): void {
    if (output.idle) output.onIdle?.()
  }

  /** What is there to be read now: on the way out no event brings it any more. */
  function input(): string {
    const chunk = Buffer.alloc(1024)
    try {
      return chunk.toString('latin1', 0, readSync(target, chunk))
    } catch {
      // Nothing is there yet, or the terminal is gone.
      return ''
    }
  }

  if (pace !== null) pace.onFree = onIdle

  const output: ScreenOutput = {
    muted: false,
    onIdle: null,
    onGone: null,
    get idle() {
      return under.length === 0 && pace?.full !== true
    },
    get bytes() {
      return bytes
    },
    write(text) {
      if (gone || output.muted) return
      const more = Buffer.from(pace?.withQuestion(text) ?? text)
      under = under.length === 0 ? more : Buffer.concat([under, more])
      if (!advance()) timer ??= setTimeout(retry, RETRY)
    },
    finish(text, limitMs) {
      if (timer !== null) clearTimeout(timer)
      timer = null
      // A question that did not get out has no answer.
      let settled = pace?.owed !== true || under.includes(SEQUENCES.askStatus)
      let read = ''
      under = Buffer.from(text)
      const sleep = new Int32Array(new SharedArrayBuffer(4))
      for (let waited = 0; waited < limitMs; waited += RETRY) {
        const isOut = advance()
        if (!settled) {
          read += input()
          settled = read.includes(STATUS_OK)
        }
        if (isOut && settled) break
        Atomics.wait(sleep, 0, 0, RETRY)
      }
      under = Buffer.alloc(0)
      pace?.end(settled)
    },
    close() {
      if (timer !== null) clearTimeout(timer)
      timer = null
      gone = true
      if (own !== null) closeSync(own)
    },
  }
  return output
}

/** The terminal behind `fd` with a file description of its own; after su the device may belong to someone else, then /dev/tty opens still. */
function openAgain(fd: number): number | null {
  for (const path of [`/proc/self/fd/${fd}`, '/dev/tty']) {
    try {
      return openSync(path, constants.O_RDWR | constants.O_NONBLOCK | constants.O_NOCTTY)
    } catch {
      // The next one may open.
    }
  }
  return null
}

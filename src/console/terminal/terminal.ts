import { constants } from 'node:os'
import { render } from 'ink'
import type { ReactElement } from 'react'
import { uncaughtError } from '../../lib/text/error-text.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import type { Look } from './look.js'

/** How an app has ended. `failed` means an uncaught error in this program. */
export type AppEnd =
  { readonly kind: 'quit'; readonly exit: number } | { readonly kind: 'failed'; readonly error: unknown }

export interface TerminalControl {
  quit(exit: number): void
  /** Stops the job, as Ctrl-Z does in a shell, and takes the terminal back when it is continued. */
  suspend(): void
}

/** Switches mouse reporting off. If an earlier program has left it on, its reports would be read as keys. */
const NO_MOUSE = '\x1b[?9l\x1b[?1000l\x1b[?1002l\x1b[?1003l'
const CLEAR = '\x1b[2J\x1b[H'

/**
 * Switches to the alternate screen, hides the cursor, turns line wrapping off and bracketed paste on. The screen is
 * also cleared, because not all terminals have an alternate one.
 */
const FULL_SCREEN = {
  enter: `${NO_MOUSE}\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[?2004h${CLEAR}`,
  leave: `\x1b[0m${CLEAR}\x1b[?2004l\x1b[?7h\x1b[?25h\x1b[?1049l`,
}
const SPOKEN = { enter: `${NO_MOUSE}\x1b[?2004h`, leave: '\x1b[?2004l\n' }

const END_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const

/** SIGTSTP does not stop a process that no shell controls, so the app resumes by itself after this time. */
const STOP_MS = 250

/** Runs an Ink app on the whole terminal, and restores the terminal however the app ends. It never rejects. */
export async function runFullScreen(look: Look, app: (control: TerminalControl) => ReactElement): Promise<AppEnd> {
  const { stdin, stdout } = process
  const { enter, leave } = look.isSpoken ? SPOKEN : FULL_SCREEN
  let giveBack = (): void => {}
  const take = (): void => {
    const releaseStderr = holdStderr()
    setBlocking(false)
    stdout.write(enter)
    giveBack = () => {
      giveBack = () => {}
      setBlocking(true)
      stdout.write(leave)
      stdin.setRawMode(false)
      releaseStderr()
    }
  }
  const resume = (): void => {
    giveBack()
    take()
    stdin.setRawMode(true)
    stdout.emit('resize')
  }

  let end = (_how: AppEnd): void => {}
  const ended = new Promise<AppEnd>((resolve) => (end = resolve))
  const quit = (exit: number): void => end({ kind: 'quit', exit })
  const fail = (error: unknown): void => end({ kind: 'failed', error: uncaughtError(error) })
  const onSignal = (signal: (typeof END_SIGNALS)[number]): void => quit(128 + constants.signals[signal])
  const onHangUp = (): void => onSignal('SIGHUP')
  let stopTimer: NodeJS.Timeout | undefined
  const suspend = (): void => {
    giveBack()
    stopTimer = setTimeout(resume, STOP_MS)
    process.kill(0, 'SIGTSTP')
  }
  const onExit = (): void => giveBack()

  // These handlers are never removed. Work that is still finishing after the app has closed must survive a second
  // signal, or the loss of the terminal.
  for (const signal of END_SIGNALS) process.on(signal, onSignal)
  stdin.on('end', onHangUp).on('error', onHangUp)
  stdout.on('error', onHangUp)
  process.on('uncaughtException', fail).on('unhandledRejection', fail).on('SIGCONT', resume).on('exit', onExit)
  take()
  const ink = render(app({ quit, suspend }), {
    // With CI set in the environment, Ink would draw nothing until it exits, even on a terminal.
    interactive: true,
    incrementalRendering: true,
    exitOnCtrlC: false,
    patchConsole: false,
    isScreenReaderEnabled: look.isSpoken,
  })
  ink.waitUntilExit().catch(fail)

  const how = await ended
  clearTimeout(stopTimer)
  ink.unmount()
  giveBack()
  process.off('uncaughtException', fail).off('unhandledRejection', fail).off('SIGCONT', resume).off('exit', onExit)
  return how
}

/** Node has no public method for `setBlocking`, and its types leave out the libuv handle that has one. */
type TerminalStream = NodeJS.WriteStream & { readonly _handle?: { setBlocking?(isBlocking: boolean): void } }

/** Node's writes to a terminal block by default, so an SSH session that hangs would stop an election half-way. */
function setBlocking(isBlocking: boolean): void {
  const stdout: TerminalStream = process.stdout
  stdout._handle?.setBlocking?.(isBlocking)
}

/** The maximum number of lines that `holdStderr` keeps. */
const HELD_LINES = 50

/** Holds back output to stderr, which would garble the screen. The returned function prints its last lines. */
function holdStderr(): () => void {
  const { stderr } = process
  const { write } = stderr
  let lines: string[] = []
  if (stderr.isTTY) {
    stderr.write = (chunk: string | Uint8Array, ...rest: unknown[]) => {
      lines = [...lines, ...Buffer.from(chunk).toString().split('\n').filter(Boolean)].slice(-HELD_LINES)
      for (const callback of rest) if (typeof callback === 'function') queueMicrotask(() => callback())
      return true
    }
  }
  return () => {
    stderr.write = write
    for (const line of lines) stderr.write(`${terminalText(line)}\n`)
  }
}

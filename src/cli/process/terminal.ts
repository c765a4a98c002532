import { createInterface } from 'node:readline/promises'
import type { Writable } from 'node:stream'
import { headWithin } from '../../lib/text/display-width.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { type Keyboard, systemKeyboard } from './keyboard.js'

type OutputStream = Writable & { readonly isTTY?: boolean; readonly columns?: number }

export interface OutputStreams {
  readonly stdout: OutputStream
  readonly stderr: OutputStream
}

type StreamName = keyof OutputStreams
type HeldText = readonly [name: StreamName, text: string]

/** The time between two frames of the status line. */
const FRAME_MS = 100
const ERASE_TO_END = '\x1b[K'

/**
 * The one owner of a command's stdout and stderr, and so of the terminal's last lines. They hold a prompt, or else a
 * status line such as a progress bar, or nothing.
 *
 * Text goes above the status line. While a prompt is open, only its line editor writes: the status line is hidden, and
 * text waits for the answer. For example, a warning that arrives after "elect 3 par" was typed appears after Enter.
 * Printing it above the prompt would mean erasing the prompt, whose rows are unknown once it has scrolled or the window
 * was resized. Text for a pipe waits too, because `| tee` brings it to the same screen.
 */
export class Terminal {
  readonly #streams: OutputStreams
  readonly #keyboard: Keyboard
  readonly #finished = new AbortController()
  /** The status lines of the running jobs. The newest is shown. */
  #statuses: readonly { readonly render: () => string }[] = []
  #nextFrame: NodeJS.Timeout | undefined
  /** The status line as it stands on the screen. Empty: there is none. */
  #drawn = ''
  /** The last text on the screen has no newline yet, so a status line would overwrite it. */
  #isMidLine = false
  /** The output that waits for the answer. Null: no prompt is open. */
  #held: HeldText[] | null = null
  /** Resolves once all prompts so far are closed. */
  #prompts: Promise<unknown> = Promise.resolve()
  #stdoutError: string | null = null

  constructor({ stdout, stderr }: OutputStreams, keyboard: Keyboard = systemKeyboard) {
    this.#streams = { stdout, stderr }
    this.#keyboard = keyboard
    // `head` that has seen enough closes the pipe: that ends the output, not the command.
    stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
      this.#stdoutError ??= code ?? 'unknown error'
    })
    stderr.on('error', () => {})
  }

  /** The code of the error after which stdout takes nothing more, such as EPIPE. */
  get stdoutError(): string | null {
    return this.#stdoutError
  }

  get canAsk(): boolean {
    return this.columnsOf('stderr') !== null && this.#keyboard.isPresent()
  }

  /** The present width of a stream's terminal. Null for a pipe or a file. */
  columnsOf(name: StreamName): number | null {
    const { isTTY, columns } = this.#streams[name]
    // A terminal that does not report its size has 0 columns.
    return isTTY ? columns || 80 : null
  }

  write(name: StreamName, text: string): void {
    if (text === '' || (name === 'stdout' && this.#stdoutError !== null)) return
    if (this.#held !== null) {
      this.#held.push([name, text])
      return
    }
    this.#draw('')
    this.#streams[name].write(text)
    // After text for a pipe, the status line waits for the next frame, so that `tee` finds the line empty.
    if (this.columnsOf(name) === null) return
    this.#isMidLine = !text.endsWith('\n')
    this.#refresh()
  }

  /** Shows a status line if stderr is a terminal, until the returned function is called. `render` runs for each frame. */
  showStatus(render: () => string): () => void {
    const status = { render }
    this.#statuses = [...this.#statuses, status]
    this.#refresh()
    return () => {
      this.#statuses = this.#statuses.filter((other) => other !== status)
      this.#refresh()
    }
  }

  /** Reads one line, after any earlier prompt is closed. The answer is empty after Ctrl-D, or once `stop` is aborted. */
  ask(question: string, stop: AbortSignal): Promise<string> {
    const answer = this.#prompts.then(() => this.#prompt(question, stop))
    this.#prompts = answer.catch(() => {})
    return answer
  }

  /** Removes the status line and closes any prompt for good, since abandoned work may still report. Text can follow. */
  async finish(): Promise<void> {
    this.#finished.abort()
    this.#refresh()
    await this.#prompts
  }

  /** Resolves once all that was written has left this process, or cannot leave it. */
  async flushed(): Promise<void> {
    await this.#prompts
    for (const stream of Object.values(this.#streams)) {
      if (stream.writableLength > 0 && !stream.destroyed) await new Promise((resolve) => stream.write('', resolve))
    }
    // A write that failed at once (a file on a full disk) is reported as an event one turn later.
    await new Promise((resolve) => setImmediate(resolve))
  }

  async #prompt(question: string, stop: AbortSignal): Promise<string> {
    const stops = [stop, this.#finished.signal]
    if (stops.some(({ aborted }) => aborted)) return ''
    if (this.#isMidLine) this.write('stderr', '\n')
    const keyboard = this.#keyboard.open()
    const editor = createInterface({ input: keyboard.input, output: this.#streams.stderr })
    const release = this.#holdOutput()
    // readline takes Ctrl-C for itself, and leaves the input paused after Ctrl-Z and `fg`.
    editor.on('SIGINT', () => process.kill(process.pid, 'SIGINT')).on('SIGCONT', () => editor.resume())
    // After Ctrl-D, readline still listens to the question's signal, and would write a newline at a later abort.
    const asking = new AbortController()
    const cancel = () => asking.abort()
    for (const signal of stops) signal.addEventListener('abort', cancel)
    try {
      return await editor.question(question, { signal: asking.signal })
    } catch {
      // readline ends the line of an aborted question, but after Ctrl-D the cursor still stands behind it.
      if (!asking.signal.aborted) this.#streams.stderr.write('\n')
      return ''
    } finally {
      for (const signal of stops) signal.removeEventListener('abort', cancel)
      editor.close()
      keyboard.close()
      release()
    }
  }

  /** Keeps everything off the screen until the returned function is called. */
  #holdOutput(): () => void {
    const held: HeldText[] = []
    this.#held = held
    this.#refresh()
    // Node.js prints its own and the libraries' warnings from a listener of this event.
    const printers = process.listeners('warning')
    const warnings: Error[] = []
    const holdWarning = (warning: Error) => warnings.push(warning)
    process.removeAllListeners('warning').on('warning', holdWarning)
    return () => {
      process.off('warning', holdWarning)
      for (const printer of printers) process.on('warning', printer)
      for (const warning of warnings) process.emit('warning', warning)
      this.#held = null
      for (const [name, text] of held) this.write(name, text)
      this.#refresh()
    }
  }

  #refresh(): void {
    const status = this.#statuses.at(-1)
    const columns = this.columnsOf('stderr')
    const isFree = this.#held === null && !this.#isMidLine && !this.#finished.signal.aborted
    clearTimeout(this.#nextFrame)
    if (status === undefined || columns === null || !isFree) {
      this.#draw('')
      return
    }
    // The last column stays empty, because some terminals wrap as soon as it is filled.
    this.#draw(headWithin(terminalText(status.render()), columns - 1))
    this.#nextFrame = setTimeout(() => this.#refresh(), FRAME_MS).unref()
  }

  #draw(line: string): void {
    if (line !== this.#drawn) this.#streams.stderr.write(`\r${line}${ERASE_TO_END}`)
    this.#drawn = line
  }
}

import type { Writable } from 'node:stream'
import { terminalJson, terminalText } from '../../lib/text/terminal-text.js'
import { isCommand, lookOf, plainText, type TextLine, wrapLine } from '../../views/lines.js'
import { exitOfError, messageOf } from './exit.js'
import { hasKeyboard } from './keyboard.js'

/**
 * Where a command's words go: data to stdout, everything else to stderr. Each line is made safe for a terminal here, once for all,
 * and on a terminal it is broken at words where it is wider than that.
 */
export interface Output {
  readonly json: boolean
  /** Width of the terminal that stdout is; null: a pipe or a file, where nothing is cut. */
  readonly columns: number | null
  /** Width of the terminal that stderr is, where progress bars may be drawn; null: it is none. */
  readonly stderrColumns: number | null
  /** Someone sits there and can answer: stderr is a terminal, and there is a keyboard. */
  readonly canAsk: boolean
  /** Lines of data, in text form. */
  text(lines: Iterable<TextLine>): void
  /** A document of data; one line. */
  document(value: unknown): void
  /**
   * A document with a list that need not fit into memory: `head`, and under `key` the entries. Where they end with an error the document is closed, and
   * says it as `error`.
   */
  documentWithList(head: object, key: string, entries: AsyncIterable<unknown>): Promise<void>
  /** One line for the operator, on stderr. */
  note(line: TextLine): void
  /** A document was written: an error that comes now must not add a second one. */
  readonly hasDocument: boolean
  /** No one reads stdout any more. */
  readonly closed: boolean
  /** Why stdout could not be written (a full disk); null: it could, or its reader went away, which is its right. */
  readonly failure: string | null
  /** Resolves once everything written has left this process. */
  flushed(): Promise<void>
}

type OutputStream = Writable & { readonly isTTY?: boolean; readonly columns?: number }

export interface OutputStreams {
  readonly stdout: OutputStream
  readonly stderr: OutputStream
}

/** Written at once, of a long document. */
const BLOCK_CHARACTERS = 64 * 1024

export function processOutput(json: boolean, { stdout, stderr }: OutputStreams): Output {
  let closed = false
  let hasDocument = false
  let failure: string | null = null
  // `head` that has seen enough closes the pipe: that ends the output, not the command.
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    closed = true
    if (error.code !== 'EPIPE') failure = error.code ?? 'unknown error'
  })
  stderr.on('error', () => {})
  const write = (text: string) => {
    if (!closed) stdout.write(text)
  }
  const linesOf = (line: TextLine, width: number | null) => {
    const safe = terminalText(plainText(line))
    if (width === null) return [safe]
    const [set, reset] = lookOf(line, process.env)
    return wrapLine(safe, width, isCommand(line) ? ' \\' : '').map((part) => set + part + reset)
  }
  // A terminal that does not report its size has 0 columns.
  const widthOf = (stream: OutputStream) => (stream.isTTY ? stream.columns || 80 : null)
  return {
    json,
    // Looked up each time: a terminal may be resized while a status is watched.
    get columns() {
      return widthOf(stdout)
    },
    get stderrColumns() {
      return widthOf(stderr)
    },
    get canAsk() {
      return stderr.isTTY === true && hasKeyboard()
    },
    text(lines) {
      let block = ''
      const width = widthOf(stdout)
      for (const line of lines) for (const part of linesOf(line, width)) block += `${part}\n`
      write(block)
    },
    document(value) {
      hasDocument = true
      write(`${terminalJson(value)}\n`)
    },
    async documentWithList(head, key, entries) {
      hasDocument = true
      const opened = terminalJson({ ...head, [key]: [] }).slice(0, -2)
      let block = opened
      let separator = ''
      let ending = ']}'
      try {
        for await (const entry of entries) {
          block += separator + terminalJson(entry)
          separator = ','
          if (block.length < BLOCK_CHARACTERS) continue
          write(block)
          block = ''
          if (stdout.writableNeedDrain && !closed) await drained(stdout)
          if (closed) return
        }
      } catch (error) {
        ending = `],"error":${terminalJson({ exit: exitOfError(error), message: messageOf(error) })}}`
        throw error
      } finally {
        write(`${block}${ending}\n`)
      }
    },
    note(line) {
      for (const part of linesOf(line, widthOf(stderr))) stderr.write(`${part}\n`)
    },
    get hasDocument() {
      return hasDocument
    },
    get closed() {
      return closed
    },
    get failure() {
      return failure
    },
    async flushed() {
      for (const stream of [stdout, stderr]) {
        if (stream.writableLength > 0 && !stream.destroyed) {
          await new Promise<void>((resolve) => {
            stream.write('', () => resolve())
          })
        }
      }
      // A write that failed at once (a file on a full disk) is reported as an event one turn later.
      await new Promise((resolve) => setImmediate(resolve))
    },
  }
}

/** Resolves when the stream takes more, or nothing can be written any longer. */
function drained(stream: OutputStream): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      stream.off('drain', done).off('error', done)
      resolve()
    }
    stream.on('drain', done).on('error', done)
  })
}

import { terminalJson, terminalText } from '../../lib/text/terminal-text.js'
import { isCommand, lookOf, plainText, type TextLine, wrapLine } from '../../views/lines.js'
import { exitOfError, messageOf } from './exit.js'
import type { Terminal } from './terminal.js'

/**
 * A command's output: data goes to stdout, and everything else to stderr. This is the one place where lines are made
 * safe for a terminal, and wrapped to its width.
 */
export interface Output extends Pick<Terminal, 'ask' | 'showStatus'> {
  readonly json: boolean
  /** The width of stdout's terminal. Null for a pipe or a file, where lines are never shortened. */
  readonly columns: number | null
  /** The width of stderr's terminal, where progress bars are drawn. Null for a pipe or a file. */
  readonly stderrColumns: number | null
  /** Whether a prompt can be answered: stderr is a terminal, and there is a keyboard. */
  readonly canAsk: boolean
  /** Writes lines of text to stdout. */
  text(lines: Iterable<TextLine>): void
  /** Writes a JSON document to stdout, as one line. */
  document(value: unknown): void
  /**
   * Streams a JSON document whose list may not fit into memory: the fields of `head`, then the entries under `key`. If
   * `entries` throws, the document is still closed, and reports the failure in its field `error`.
   */
  documentWithList(head: object, key: string, entries: AsyncIterable<unknown>): Promise<void>
  /** One line for the operator, on stderr. */
  note(line: TextLine): void
  /** Whether a JSON document was written. A later error must not add a second one. */
  readonly hasDocument: boolean
  /** Whether stdout takes no more output, for example because its reader has exited. */
  readonly closed: boolean
  /** The error code of a failed write to stdout, as on a full disk, or null. A closed pipe is not a failure. */
  readonly failure: string | null
  /** Resolves once everything written has left this process. */
  flushed(): Promise<void>
}

/** A streamed document is written in blocks of about this size. */
const BLOCK_CHARACTERS = 64 * 1024

export function processOutput(json: boolean, terminal: Terminal): Output {
  let hasDocument = false
  const write = (text: string) => terminal.write('stdout', text)
  const linesOf = (line: TextLine, width: number | null) => {
    const safe = terminalText(plainText(line))
    if (width === null) return [safe]
    const [set, reset] = lookOf(line, process.env)
    return wrapLine(safe, width, isCommand(line) ? ' \\' : '').map((part) => set + part + reset)
  }
  return {
    json,
    // Looked up each time: a terminal may be resized while a status is watched.
    get columns() {
      return terminal.columnsOf('stdout')
    },
    get stderrColumns() {
      return terminal.columnsOf('stderr')
    },
    get canAsk() {
      return terminal.canAsk
    },
    ask: (question, stop) => terminal.ask(question, stop),
    showStatus: (render) => terminal.showStatus(render),
    text(lines) {
      let block = ''
      const width = terminal.columnsOf('stdout')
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
          await terminal.flushed()
          if (terminal.stdoutError !== null) return
        }
      } catch (error) {
        ending = `],"error":${terminalJson({ exit: exitOfError(error), message: messageOf(error) })}}`
        throw error
      } finally {
        write(`${block}${ending}\n`)
      }
    },
    note(line) {
      for (const part of linesOf(line, terminal.columnsOf('stderr'))) terminal.write('stderr', `${part}\n`)
    },
    get hasDocument() {
      return hasDocument
    },
    get closed() {
      return terminal.stdoutError !== null
    },
    get failure() {
      return terminal.stdoutError === 'EPIPE' ? null : terminal.stdoutError
    },
    flushed: () => terminal.flushed(),
  }
}

import { terminalJson, terminalText } from '../../lib/text/terminal-text.js'
import { isCommand, lookOf, plainText, type TextLine, wrapLine } from '../../views/lines.js'
import { exitOfError, messageOf } from './exit.js'
import type { Terminal } from './terminal.js'

/**
 * Where a command's words go: data to stdout, everything else to stderr. Each line is made safe for a terminal here, once for all,
 * and on a terminal it is broken at words where it is wider than that.
 */
export interface Output extends Pick<Terminal, 'ask' | 'showStatus'> {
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

/** Written at once, of a long document. */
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

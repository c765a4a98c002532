import { PassThrough, Writable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import xterm from '@xterm/headless'
import * as fc from 'fast-check'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { Terminal } from '../../../src/cli/process/terminal.js'
import { runs } from '../../runs.js'

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  vi.stubEnv('TERM', 'xterm')
})
afterEach(() => vi.useRealTimers())

/** The owner on an emulated screen. With `isTeed`, stdout is a pipe whose reader prints to that screen. */
function emulated(columns: number, isTeed = false) {
  const screen = new xterm.Terminal({ cols: columns, rows: 40, convertEol: true, allowProposedApi: true })
  const stream = (isTTY: boolean) => {
    const write = (chunk: Buffer, _encoding: string, done: () => void) => {
      screen.write(chunk)
      done()
    }
    return Object.assign(new Writable({ write }), { isTTY, columns })
  }
  const keys = new PassThrough()
  const keyboard = { isPresent: () => true, open: () => ({ input: keys, close() {} }) }
  const terminal = new Terminal({ stdout: stream(!isTeed), stderr: stream(true) }, keyboard)
  /** Lets a frame pass, and returns the rows that are not empty, with those that have scrolled away. */
  async function rows(): Promise<string[]> {
    await nextTurn()
    vi.advanceTimersByTime(100)
    let isParsed = false
    screen.write('', () => {
      isParsed = true
    })
    while (!isParsed) await vi.advanceTimersByTimeAsync(1)
    const { active } = screen.buffer
    const all = Array.from({ length: active.length }, (_, row) => active.getLine(row)!.translateToString(true))
    return all.map((row) => row.trimEnd()).filter((row) => row !== '')
  }
  return { terminal, keys, rows }
}

const length = fc.integer({ min: 1, max: 90 })
const action = fc.oneof(
  fc.record({ kind: fc.constantFrom('stdout', 'stderr', 'status', 'ask'), length }),
  fc.record({ kind: fc.constantFrom('type', 'removeStatus'), length: fc.integer({ min: 1, max: 12 }) }),
  fc.record({ kind: fc.constantFrom('enter', 'backspace', 'ctrl-d', 'abort', 'frame'), length: fc.constant(0) }),
)
const widths = fc.oneof(fc.integer({ min: 8, max: 20 }), fc.constant(80))

test('the screen shows all text, and below it the open prompt or else the newest status', async () => {
  const actions = fc.array(action, { maxLength: 40, size: 'max' })
  const property = fc.property(widths, fc.boolean(), actions, async (columns, isTeed, drawn) => {
    const { terminal, keys, rows } = emulated(columns, isTeed)
    const wrapped = (lines: string[]) => lines.flatMap((line) => line.match(new RegExp(`.{1,${columns}}`, 'g')) ?? [])
    const [printed, held]: [string[], string[]] = [[], []]
    const statuses: { render: () => string; remove: () => void }[] = []
    const prompts: { question: string; typed: string; answer: Promise<string>; stop: AbortController }[] = []
    const promptLines = () => prompts.slice(0, 1).map(({ question, typed }) => question + typed)
    const expectAnswer = async (answer: string) => {
      printed.push(...promptLines(), ...held.splice(0))
      expect(await prompts.shift()?.answer).toBe(answer)
    }
    let now = 0
    try {
      for (const { kind, length } of drawn) {
        now += 1
        const text = `${now}`.padEnd(length, kind)
        const [open] = prompts
        if (kind === 'stdout' || kind === 'stderr') {
          terminal.write(kind, `${text}\n`)
          const lines = open ? held : printed
          lines.push(text)
        } else if (kind === 'status') {
          const render = () => `${now}#${text}`
          statuses.push({ render, remove: terminal.showStatus(render) })
        } else if (kind === 'removeStatus') statuses.splice(length % statuses.length, 1)[0]?.remove()
        else if (kind === 'ask') {
          const stop = new AbortController()
          prompts.push({ question: text, typed: '', answer: terminal.ask(text, stop.signal), stop })
        } else if (open && kind === 'type') {
          for (const key of text) keys.write(key)
          open.typed += text
        } else if (open && kind === 'backspace') {
          keys.write('\x7f')
          open.typed = open.typed.slice(0, -1)
        } else if (open && kind === 'enter') {
          keys.write('\r')
          await expectAnswer(open.typed)
        } else if (open && kind === 'ctrl-d') {
          keys.write('\x04')
          if (open.typed === '') await expectAnswer('')
        } else if (open && kind === 'abort') {
          open.stop.abort()
          await expectAnswer('')
        }
        const status = statuses.slice(-1).map(({ render }) => render().slice(0, columns - 1))
        expect(await rows()).toEqual(wrapped([...printed, ...(prompts.length > 0 ? promptLines() : status)]))
      }
    } finally {
      await terminal.finish()
    }
    terminal.showStatus(() => 'late')
    terminal.write('stderr', 'end\n')
    expect(await rows()).toEqual(wrapped([...printed, ...promptLines(), ...held, 'end']))
  })
  // Shrinking takes longer than a test may, and the rows that differ show the fault.
  await fc.assert(property, { numRuns: runs(300), endOnFailure: true })
})

test('neither a status line nor a prompt overwrites an unfinished line', async () => {
  const { terminal, rows } = emulated(80)
  onTestFinished(() => terminal.finish())
  terminal.showStatus(() => 'status')
  terminal.write('stdout', '{"records":[')
  expect(await rows()).toEqual(['{"records":['])
  void terminal.ask('Go on? ', new AbortController().signal)
  expect(await rows()).toEqual(['{"records":[', 'Go on?'])
})

test('a warning of Node.js waits for the answer', async () => {
  const { terminal, keys, rows } = emulated(80)
  const printers = process.listeners('warning')
  const print = vi.fn()
  process.removeAllListeners('warning').on('warning', print)
  onTestFinished(() => {
    process.off('warning', print)
    for (const printer of printers) process.on('warning', printer)
  })
  const answer = terminal.ask('Go on? ', new AbortController().signal)
  await rows()
  process.emitWarning('A library is outdated.')
  await rows()
  expect(print).not.toHaveBeenCalled()
  keys.write('y\r')
  expect(await answer).toBe('y')
  expect(print).toHaveBeenCalledOnce()
})

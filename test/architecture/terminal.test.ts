import { describe, expect, it } from 'vitest'
import { parseBelow } from './imports.js'

const OWNER = 'src/cli/process/terminal.ts'
const KEYBOARD = 'src/cli/process/keyboard.ts'
const MAIN = 'src/cli/main.ts'
/** The console takes the whole screen, and this folder owns that. */
const CONSOLE_TERMINAL = 'src/console/terminal/'

const ACCESSES: readonly (readonly [what: string, code: RegExp, files: readonly string[]])[] = [
  ['edit a line', /'(node:)?readline|\.setRawMode\(/, [OWNER]],
  [
    'move the cursor or erase',
    /\\(x1b|x1B|u001b|u001B)(\[([\d;?]|\$\{[^}]*\})*[A-Za-ln-z]|[78])|[`']\\r(\$\{|\\[xu])|\.(cursorTo|moveCursor|clearLine|clearScreenDown)\(/,
    [OWNER],
  ],
  // `--version` is answered before anything else is loaded.
  [
    'take stdout or stderr',
    /process\.std(out|err)\b(?!\.isTTY)|\bstd(out|err)\b.*\} (= process\b|from 'node:process')/,
    [MAIN],
  ],
  ['print past the streams', /\bconsole\.\w+\(|\bwrite(File)?Sync\([12],/, []],
  ['read stdin', /process\.stdin\b(?!\.isTTY)/, [KEYBOARD, 'src/lib/standard-input.ts']],
  ['open the terminal', /'\/dev\/tty'/, [KEYBOARD]],
  ['use the keyboard', /\/keyboard\.js'/, [OWNER]],
  ['make an owner', /\bnew .*\bTerminal\(/, [MAIN]],
  ['hand the terminal to a child process', /'inherit'/, []],
]

describe('the terminal has one owner', () => {
  const sources = [...parseBelow('src')].filter(([path]) => !path.startsWith(CONSOLE_TERMINAL))

  it.each(ACCESSES)('only the listed files %s', (_what, code, files) => {
    expect(sources.flatMap(([path, { text }]) => (code.test(text) ? path : [])).sort()).toEqual(files)
  })
})

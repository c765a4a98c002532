import { setTimeout as sleep } from 'node:timers/promises'
import type { ScreenProgram } from './screen-program.js'

// What a person does at the console, on a real terminal or on ink-testing-library's.

export type Shown = Pick<ScreenProgram, 'lines' | 'text' | 'send' | 'waitFor'>

export const KEY = { down: '\x1b[B', up: '\x1b[A', end: '\x1b[F', esc: '\x1b', ctrlC: '\x03', ctrlU: '\x15' }

/** On the first screen, once the logs of the selected partition are compared. */
export const BARS = 'IF ELECTED'

const ENDED = /FINISHED|FAILED|Nothing to recover|No step can help|have a leader\./

/** Sends keys, and waits for what they lead to. */
export function press(screen: Shown, keys: string, shown: Parameters<Shown['waitFor']>[0]): Promise<string[]> {
  screen.send(keys)
  return screen.waitFor(shown)
}

/** What the console waits for. unread: a confirmation that has to be scrolled first. */
export function promptOn(lines: readonly string[]): 'phrase' | 'unread' | 'choice' | 'text' | null {
  const text = lines.join('\n')
  if (/^ Type ".*":/m.test(text)) return 'phrase'
  if (text.includes('Press PgDn to read the rest')) return 'unread'
  if (/ select .*esc cancel/.test(text)) return 'choice'
  return /enter go on.* esc cancel/.test(text) ? 'text' : null
}

/** Reads a confirmation to its end. Returns its phrase, and every page of it. */
export async function readConfirmation(screen: Shown): Promise<{ phrase: string; text: string }> {
  const pages: string[] = []
  for (;;) {
    const lines = await screen.waitFor((now) => promptOn(now) === 'phrase' || promptOn(now) === 'unread')
    const page = lines.join('\n')
    pages.push(page)
    if (promptOn(lines) === 'phrase') return { phrase: /^ Type "(.*)":/m.exec(page)![1]!, text: pages.join('\n') }
    const more = (text: string) => /\d+ more lines?: pgdn/.exec(text)?.[0]
    await press(screen, KEY.end, (now) => more(now.join('\n')) !== more(page))
  }
}

/** Types the phrase of the open confirmation, which it returns. */
export async function confirm(screen: Shown, before?: () => Promise<void>): Promise<string> {
  const { phrase } = await readConfirmation(screen)
  await press(screen, phrase, `": ${phrase}`)
  await before?.()
  await press(screen, '\r', (lines) => !lines.join('\n').includes(`": ${phrase}`))
  return phrase
}

/** Moves the cursor down to the row that matches. */
export async function moveTo(screen: Shown, row: RegExp): Promise<void> {
  const selected = (lines: readonly string[]) => lines.find((line) => /^>[ *] /.test(line)) ?? ''
  for (let moves = 0; !row.test(selected(screen.lines())); moves += 1) {
    const here = selected(screen.lines()).slice(0, 24)
    if (moves > 60) throw new Error(`no row ${row}:\n${screen.text()}`)
    await press(screen, KEY.down, (lines) => selected(lines).slice(0, 24) !== here)
  }
}

/** The first line of the lower or only panel, and the prompt. It changes when a question is answered. */
const questionOn = (lines: readonly string[]): string =>
  `${promptOn(lines)} ${lines.find((line) => line.startsWith('╭'))}`

/**
 * Answers the questions about disks with `state`, or as they are preselected, and gives no paths.
 * Returns at the first confirmation, or at the end of the run.
 */
export async function answerQuestions(screen: Shown, state = 'intact', before?: () => Promise<void>): Promise<void> {
  for (;;) {
    const lines = await screen.waitFor(
      (now) => promptOn(now) !== null || ENDED.test(now.filter((line) => !line.includes('ALARM')).join('\n')),
      170_000,
    )
    const prompt = promptOn(lines)
    if (prompt !== 'choice' && prompt !== 'text') return
    if (prompt === 'choice' && !lines.some((line) => line.startsWith('> ')))
      await moveTo(screen, new RegExp(`^> +${state} `))
    await before?.()
    await press(screen, '\r', (now) => questionOn(now) !== questionOn(lines))
  }
}

interface Recovering {
  readonly state?: string
  /** Types "steps" at the dry run, and then confirms each step. */
  readonly isStepwise?: boolean
  /** Is awaited before each answer is sent. */
  readonly beforeAnswer?: () => Promise<void>
}

/** Presses r, and agrees to everything until the run has ended. Returns the phrases that it has typed. */
export async function recoverAll(
  screen: Shown,
  { state, isStepwise, beforeAnswer }: Recovering = {},
): Promise<string[]> {
  const phrases: string[] = []
  screen.send('r')
  for (;;) {
    await answerQuestions(screen, state, beforeAnswer)
    if (promptOn(screen.lines()) === null) return phrases
    if (phrases.length > 60) throw new Error(`it keeps asking: ${phrases.join()}`)
    if (isStepwise && (await readConfirmation(screen)).text.includes('Approve: '))
      await press(screen, 'steps\r', (lines) => !lines.join('\n').includes('Approve: '))
    else phrases.push(await confirm(screen, beforeAnswer))
  }
}

/** Until the condition holds, for screens that announce no change. */
export async function polled(lines: () => string[], what: Parameters<Shown['waitFor']>[0], limitMs = 30_000) {
  const holds = (now: string[]): boolean =>
    typeof what === 'function'
      ? what(now)
      : typeof what === 'string'
        ? now.join('\n').includes(what)
        : what.test(now.join('\n'))
  for (const end = performance.now() + limitMs; !holds(lines()); await sleep(5))
    if (performance.now() > end) throw new Error(`never showed ${what}:\n${lines().join('\n')}`)
  return lines()
}

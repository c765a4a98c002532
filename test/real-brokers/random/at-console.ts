import { setTimeout as sleep } from 'node:timers/promises'
import { unwrapped } from '../../cli/played.js'
import type { ScreenProgram } from '../../terminal/harness/screen-program.js'
import { ATTEMPTS, type Ran } from './at-prompts.js'
import { lastWords, READING_MS, Stuck, type Terminal } from './terminal.js'

interface Panel {
  readonly title: string
  readonly text: string
  /** Names the keys. */
  readonly footer: string
}

const ENDINGS = /Recovered|Online, but |Nothing to recover|No step can help/
const DIALOG_KEYS = /enter (confirm|submit|go on)|y confirm/

/** Opens the console, starts Auto whenever the screen offers it, and answers the dialogs, until no step is left. */
export async function driveConsole(terminal: Terminal, command: string): Promise<Ran> {
  const { person } = terminal.desk
  const screen = terminal.open(command)
  const tried: string[] = []
  let noted = ''
  let doneByHand = ''
  let revived = ''
  let ending: Ran | undefined

  function attempt({ title, text }: Panel): void {
    const situation = `${title} ${text.replace(/[^A-Za-z]/g, '')}`
    tried.push(situation)
    if (tried.filter((one) => one === situation).length > ATTEMPTS)
      throw new Stuck(`it keeps showing "${title}: ${lastWords(text)}"`)
  }

  async function react(): Promise<boolean> {
    const first = activePanel(screen)
    const { title, footer } = first
    if (title !== noted) terminal.note(`${title}\n${first.text}`)
    noted = title
    const step = stepIn(first)
    if (unwrapped(first.text).includes('Do this yourself now') && title !== doneByHand) {
      doneByHand = title
      await person.doByHand(step)
    }
    if (title !== revived && (await person.reviveStalled(first.text))) revived = title
    if (!ENDINGS.test(title) && !DIALOG_KEYS.test(footer) && !footer.includes('u auto')) return false
    await sleep(READING_MS)
    const panel = activePanel(screen)
    if (panel.title !== title || panel.footer !== footer) return false
    if (ENDINGS.test(title)) {
      ending = { text: `No step is left.\n${panel.text}`, exitCode: /FAILED|No step can help/.test(title) ? 1 : 0 }
      return true
    }
    attempt(panel)
    await person.stopLockHolder(screen.text())
    if (title.startsWith('Dry run')) await terminal.noteDryRun(panel.text)
    else person.repairDisks(step)
    if (/enter (submit|go on)/.test(footer)) await fillForm(terminal, screen)
    else if (footer.includes('y confirm')) screen.send('y')
    else if (footer.includes('enter confirm')) screen.send(`${/^Type: (.*?)(?: {2}>.*)?$/m.exec(panel.text)?.[1]}\r`)
    else {
      if (unwrapped(panel.text).includes('do the next step by hand')) await person.doByHand(step)
      screen.send('u')
    }
    return false
  }

  try {
    await terminal.watch(screen, () => Object.values(activePanel(screen)).join(' '), react)
    if (ending === undefined) throw new Stuck(`the console has exited with "${lastWords(screen.text())}"`)
    screen.send('q')
    await Promise.race([screen.exited, sleep(READING_MS)])
    return ending
  } finally {
    terminal.note(ending?.text ?? screen.text())
    await screen.dispose()
  }
}

/** The open dialog, or else the top panel. On a screen without panels, the text is the whole screen. */
function activePanel(screen: ScreenProgram): Panel {
  const lines = screen.lines()
  const isTop = (line: string): boolean => line.startsWith('╭')
  const top = DIALOG_KEYS.test(lines.at(-1) ?? '') ? lines.findLastIndex(isTop) : lines.findIndex(isTop)
  const bottom = lines.findIndex((line, row) => row > top && line.startsWith('╰'))
  const inBorder = (line = ''): string => unwrapped(line.replace(/[╭╮╰╯─]/g, '')).trim()
  return {
    title: inBorder(lines[top]),
    text: lines
      .slice(top + 1, bottom)
      .join('\n')
      .trimEnd(),
    footer: inBorder(lines[bottom]),
  }
}

/** The text of a panel from the title of its step on. That title is in the border, unless it is too long for it. */
function stepIn({ title, text }: Panel): string {
  return `${title}. ${text}`.replace(/^.*?(?:[Ss]tep \w+|DANGER): /s, '')
}

/** Answers each field under the cursor, until Tab has returned to the first one. */
async function fillForm(terminal: Terminal, screen: ScreenProgram): Promise<void> {
  const rows = (): string[] => activePanel(screen).text.split('\n')
  const cursor = (): number => rows().findIndex((line) => line.startsWith('> '))
  const first = cursor()
  let paths: readonly string[] = []
  do {
    const { title, text, footer } = activePanel(screen)
    const row = cursor()
    const [label = ''] = rows()[row]!.slice(2).trim().split(/ {2}/)
    const answer = terminal.desk.person.answer(
      label === 'Host' ? title.replace(/Where is(.*)\?/, 'Host of$1') : label,
      text,
    )
    if (answer === null && label !== 'paths') throw new Stuck(`the form has an unknown question: "${label}"`)
    paths = answer?.paths ?? paths
    const state = answer?.state ?? ''
    const CLEAR_LINE = '\x15'
    // A letter chooses the first answer that begins with it, and the last answer is to the right of gone.
    const keys = state === 'refilled' ? 'g\x1b[C' : state.charAt(0)
    screen.send(footer.includes('choose') ? keys : CLEAR_LINE + (state || paths.join()))
    if (!footer.includes('tab next')) break
    screen.send('\t')
    await screen.waitFor(() => cursor() !== row)
  } while (cursor() !== first)
  screen.send('\r')
}

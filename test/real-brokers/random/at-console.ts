import { setTimeout as sleep } from 'node:timers/promises'
import { unwrapped } from '../../cli/played.js'
import { confirm, KEY, moveTo, press, promptOn, readConfirmation } from '../../terminal/harness/operate.js'
import type { ScreenProgram } from '../../terminal/harness/screen-program.js'
import { ATTEMPTS, type Ran } from './at-prompts.js'
import { lastWords, READING_MS, Stuck, type Terminal } from './terminal.js'

interface Panel {
  readonly title: string
  readonly text: string
}

const ENDINGS = /Recovered|Online, but |Nothing to recover|No step can help/

/** Opens the console's Steps tab, presses r whenever the screen offers it, and answers the questions, until no step is left. */
export async function driveConsole(terminal: Terminal, command: string): Promise<Ran> {
  const { person } = terminal.desk
  const screen = terminal.open(command)
  const tried: string[] = []
  let [noted, doneByHand, revived] = ['', '', '']
  let paths: readonly string[] = []
  let ending: Ran | undefined

  function attempt({ title, text }: Panel): void {
    const situation = `${title} ${text.replace(/[^A-Za-z]/g, '')}`
    tried.push(situation)
    if (tried.filter((one) => one === situation).length > ATTEMPTS)
      throw new Stuck(`it keeps showing "${title}: ${lastWords(text)}"`)
  }

  /** The paths that go with a state are asked for by the next question. */
  async function answer({ title, text }: Panel, prompt: 'choice' | 'text'): Promise<void> {
    const subject = title.replace(/^Question \d+ of \d+\. |: wh.*$/g, '').replace(/Where is(.*)\?/, 'Host of$1')
    const followsState = prompt === 'text' && /^(Broker|Controller|Node|\/)/.test(subject)
    const reply = followsState ? { state: '', paths } : person.answer(subject, text)
    if (reply === null) throw new Stuck(`the console asks an unknown question: "${title}"`)
    paths = reply.paths
    if (prompt === 'choice') await moveTo(screen, new RegExp(`^> +${reply.state} `))
    else {
      screen.send(KEY.ctrlU)
      await sleep(READING_MS)
      screen.paste(reply.state || paths.join())
    }
    await press(
      screen,
      '\r',
      () =>
        activePanel(screen).title !== title || promptOn(screen.lines()) !== prompt || activePanel(screen).text !== text,
    )
  }

  async function react(): Promise<boolean> {
    if (screen.text().includes('[1 Partitions]')) await press(screen, '2', '[2 Steps]')
    const first = activePanel(screen)
    const { title } = first
    if (title !== noted) terminal.note(`${title}\n${first.text}`)
    noted = title
    if (unwrapped(first.text).includes('Do this yourself now') && title !== doneByHand) {
      doneByHand = title
      await person.doByHand(first.text)
    }
    if (title !== revived && (await person.reviveStalled(first.text))) revived = title
    const prompt = promptOn(screen.lines())
    if (!ENDINGS.test(title) && prompt === null && !(title.includes('Next: ') && screen.text().includes(' r recover')))
      return false
    await sleep(READING_MS)
    const panel = activePanel(screen)
    if (panel.title !== title || promptOn(screen.lines()) !== prompt) return false
    if (prompt === null && ENDINGS.test(title)) {
      ending = { text: `No step is left.\n${panel.text}`, exitCode: /FAILED|No step can help/.test(title) ? 1 : 0 }
      return true
    }
    attempt(panel)
    await person.stopLockHolder(screen.text())
    if (prompt === 'choice' || prompt === 'text') await answer(panel, prompt)
    else if (prompt !== null) {
      const { text } = await readConfirmation(screen)
      if (title.startsWith('Approve')) await terminal.noteDryRun(text)
      else {
        terminal.approvals.push(text)
        await person.repairDisks(panel.text)
      }
      await confirm(screen)
    } else {
      const step = `${title.replace(/^.*?Next: /, '')}. ${panel.text}`
      if (unwrapped(panel.text).includes('do the next step by hand')) await person.doByHand(step)
      else await person.repairDisks(step)
      screen.send('r')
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

/** The open question with its help, or else the lower panel. On a screen without panels, the text is the whole screen. */
function activePanel(screen: ScreenProgram): Panel {
  const lines = screen.lines()
  const top = lines.findLastIndex((line) => /^╭─ \S|^╭─ {2}\S/.test(line))
  const bottom = lines.findLastIndex((line) => line.startsWith('╰'))
  return {
    title: unwrapped((lines[top] ?? '').replace(/[╭╮─]/g, '')).trim(),
    text: lines
      .slice(top + 1, bottom)
      .join('\n')
      .trimEnd(),
  }
}

import { setTimeout as sleep } from 'node:timers/promises'
import { unwrapped } from '../../cli/played.js'
import type { Person } from './person.js'
import { lastWords, READING_MS, Stuck, type Terminal } from './terminal.js'

/** An operator tries the same thing this many times. */
export const ATTEMPTS = 3
/** Only commands that go in circles reach this number. */
const MAX_COMMANDS = 40

export interface Ran {
  readonly text: string
  readonly exitCode: number
}

/** Runs a command, and answers each prompt that stays on the last line of the screen. */
export async function runCommand(terminal: Terminal, command: string): Promise<Ran> {
  const { person } = terminal.desk
  const screen = terminal.open(command)
  const text = (): string => screen.history().join('\n').trimEnd()
  const answered: string[] = []
  let handled = 0

  async function react(): Promise<boolean> {
    const shown = text()
    const step = lastStep(shown)
    const order = shown.lastIndexOf('Do this yourself now')
    if (order > handled) {
      handled = order
      await person.doByHand(lastStep(shown.slice(0, order)))
    }
    const advice = [...shown.matchAll(/Look\s+at\s+the\s+host\s+of\s+node/g)].at(-1)?.index ?? -1
    if (advice > handled && !command.includes('--yes') && (await person.reviveStalled(shown.slice(advice))))
      handled = advice
    const prompt = shown.slice(shown.lastIndexOf('\n') + 1)
    const reply = shown.length > handled ? replyTo(prompt, step, person) : null
    if (reply === null) {
      if (step.includes('First remedy this')) await person.repairDisks(step)
      return false
    }
    await sleep(READING_MS)
    if (text() !== shown) return false
    const isDryRun = prompt.includes('to run it')
    const question = isDryRun ? dryRunIn(shown) : `${step.split('\n')[0]} ${prompt}`
    if (answered.filter((one) => one === question).length > ATTEMPTS)
      throw new Stuck(`it keeps asking "${lastWords(shown)}"`)
    answered.push(question)
    if (isDryRun) await terminal.noteDryRun(question)
    else await person.repairDisks(step)
    if (!isDryRun && prompt.startsWith('Type ')) terminal.approvals.push(step)
    await person.stopLockHolder(shown.slice(handled))
    handled = shown.length
    screen.send(`${reply}\r`)
    return false
  }

  try {
    await terminal.watch(screen, text, react)
    return { text: text(), exitCode: (await screen.exited).code }
  } finally {
    terminal.note(text())
    await screen.dispose()
  }
}

/** The text since the last step's title, one-line result or approval. A dry run behind it is about other steps. */
function lastStep(text: string): string {
  const step = text.split(/^(?:Step: |Done: |Type "[^"]+" to run it.*\n)/m).at(-1)!
  return step.split(/^(?:DRY RUN|Reasons$)/m)[0]!
}

function dryRunIn(text: string): string {
  return text.slice(text.lastIndexOf('DRY RUN'))
}

function replyTo(prompt: string, explanation: string, person: Person): string | null {
  if (!prompt.endsWith(':')) return null
  const phrase = /^Type "([^"]+)" to /.exec(prompt)?.[1]
  const answer = person.answer(prompt.slice(0, -1), explanation)
  return phrase ?? (answer && `${answer.state} ${answer.paths.join()}`.trim())
}

/** The program's command lines that a text offers, as they can be pasted into a shell. */
function commandsIn(text: string): string[] {
  const lines = text.replaceAll('\\\n', '').split('\n')
  return lines.filter((line) => /^ +kafka-recovery /.test(line)).map((line) => unwrapped(line).trim())
}

/**
 * Runs `recover`, and then each command that the last one has printed, until no step is left.
 * @param isUnattended whether a plain `recover` is run with --dry-run, and then with --yes
 */
export async function followCommands(terminal: Terminal, recover: string, isUnattended: boolean): Promise<Ran> {
  const endings: string[] = []
  let command = recover
  while (endings.length < MAX_COMMANDS) {
    if (isUnattended && command === recover) {
      const { text } = await runCommand(terminal, `${recover} --dry-run`)
      if (text.includes('DRY RUN')) await terminal.noteDryRun(dryRunIn(text))
      command = `${recover} --yes`
    }
    const ran = await runCommand(terminal, command)
    if (command.includes(' --accept ')) terminal.approvals.push(ran.text)
    if (/^No step is left/m.test(ran.text) && command.includes(' recover ')) return ran
    const ending = `${command} ${lastStep(ran.text).split('\n')[0]} ${lastWords(ran.text)}`
    endings.push(ending)
    const { person } = terminal.desk
    const canGoOn =
      ran.exitCode === 0 || (await person.startFirstBroker(ran.text)) || (await person.stopLockHolder(ran.text))
    const next = (await nextCommand(person, ran.text)) ?? (canGoOn ? recover : null)
    if (next === null) throw new Stuck(`exit code ${ran.exitCode}, and no command to go on: "${lastWords(ran.text)}"`)
    if (endings.filter((one) => one === ending).length === ATTEMPTS)
      throw new Stuck(`the same ending ${ATTEMPTS} times: "${unwrapped(lastStep(ran.text)).slice(0, 400)}"`)
    command = next
  }
  throw new Stuck(`the recovery has not ended after ${MAX_COMMANDS} commands`)
}

/** Does what the closing lines of a command ask for. Returns the command that they offer, with its blanks filled in. */
async function nextCommand(person: Person, text: string): Promise<string | null> {
  const closing = text.split(/^(?=Stopped: |DO NOW |next: )/m).at(-1)!
  const [command = null, alternative = null] = commandsIn(closing).filter((one) => !one.includes(' undo-'))
  const [, work] = unwrapped(closing).split('this step needs work by hand. ')
  if (work !== undefined) await person.doByHand(work)
  else if (closing.startsWith('Stopped: ')) await person.repairDisks(lastStep(text))
  await person.reviveStalled(closing)
  if (command === null || !/ (STATE|PATH)\b/.test(command)) return command

  const broker = /--broker (\d+)/.exec(command)![1]
  const answerTo = (subject: string) => person.answer(`${subject}broker ${broker}`, lastStep(text))!
  const options = (paths: readonly string[]): string => paths.map((path) => ` --log-dir ${path}`).join('')
  if (unwrapped(closing).includes('Mount or copy the disk'))
    return command.replace('STATE', answerTo('').state).replace(' --log-dir PATH', options(answerTo('Disk of ').paths))
  if (command.includes(' PATH')) {
    const { paths } = answerTo('Copy to ')
    return paths.length === 0 ? alternative : command.replace(' --log-dir PATH', options(paths))
  }
  const logDir = /--log-dir (\S+)/.exec(command)?.[1]
  const answer = answerTo(logDir === undefined ? '' : `${logDir} on `)
  return command.replace('STATE', answer.state) + options(answer.paths)
}

import { setTimeout as sleep } from 'node:timers/promises'
import { unwrapped } from '../../cli/played.js'
import { type ScreenProgram, startProgram } from '../../terminal/harness/screen-program.js'
import type { Person } from './person.js'

/** A person reads a question before answering it, so it has to stay on the screen for this long. */
export const READING_MS = 1_500
/** After this time without progress, the program has to say so. The default is five minutes. */
const STALL_MS = 45_000
/** The operator gives up if only clocks and bars have changed for this long. */
const PATIENCE_MS = STALL_MS + 15_000
/** The limit of one recovery, which only steps that go in circles reach. */
const RECOVERY_MS = 420_000
const GLANCE_MS = 250

/** The operator cannot go on with what the screen shows. */
export class Stuck extends Error {}

export interface Desk {
  readonly person: Person
  /** The environment of the operator's shell. */
  readonly env: Readonly<Record<string, string>>
  /** The shell's working folder. */
  readonly cwd: string
  /** Is called before the operator goes on with a dry run. */
  onDryRun(): Promise<void>
  log(text: string): void
}

/** The operator's terminal during one recovery, with a record of what it has shown. */
export class Terminal {
  readonly shown: string[] = []
  readonly dryRuns: string[] = []
  readonly approvals: string[] = []
  readonly #deadline = Date.now() + RECOVERY_MS

  constructor(readonly desk: Desk) {}

  /** Has a shell run the command line on a pseudo-terminal. */
  open(command: string): ScreenProgram {
    const env = { ...this.desk.env, KAFKA_RECOVERY_STALL_MS: String(STALL_MS) }
    this.desk.log(`$ ${command}`)
    return startProgram('sh', ['-c', command], { env, cwd: this.desk.cwd, columns: 160, rows: 50 })
  }

  note(text: string): void {
    this.shown.push(text)
    this.desk.log(text)
  }

  async noteDryRun(text: string): Promise<void> {
    this.dryRuns.push(text)
    this.approvals.push(text)
    await this.desk.onDryRun()
  }

  /**
   * Calls `react` several times a second, until it returns true or the program has ended.
   * @param state the part of the screen that says what the program is doing
   * @throws Stuck if that shows nothing new for too long
   */
  async watch(screen: ScreenProgram, state: () => string, react: () => Promise<boolean>): Promise<void> {
    const ended = screen.exited.then(() => true)
    const deadline = Math.max(this.#deadline, Date.now() + PATIENCE_MS)
    let [last, since] = ['', Date.now()]
    while (!(await Promise.race([ended, sleep(GLANCE_MS, false)])) && !(await react())) {
      const words = state().replace(/\b(min|s)\b|[^A-Za-z]/g, '')
      if (words !== last) [last, since] = [words, Date.now()]
      if (Date.now() - since > PATIENCE_MS) throw new Stuck(`no prompt and no progress at "${lastWords(state())}"`)
      if (Date.now() > deadline) throw new Stuck(`the recovery does not end, and is at "${lastWords(state())}"`)
    }
  }
}

export function lastWords(text: string): string {
  return unwrapped(text).trim().slice(-240)
}

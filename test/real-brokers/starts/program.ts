import { mkdirSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { type Ran, runMain } from '../../cli/run-main.js'
import { namesIn } from './batches.js'
import { capture } from './image.js'
import { SERVER_LOG, type Stand } from './stand.js'
import { type Verdict, verdictOf } from './verdict.js'

interface Step {
  readonly id: string
  readonly kind: string
  readonly state: string
  readonly title: string
  readonly reason: string
}

/** How far `recover` came. */
export interface Recovery {
  /** Whether anything but the start is the next step. */
  readonly isHeld: boolean
  readonly wasAsked: boolean
  /** One line for each step that it performed, and one for where it stopped. */
  readonly steps: readonly string[]
}

/** The program prints any error as one line, so its own mistakes show only in the wording of the runtime. */
const INTERNAL_ERROR =
  /^\s+at .*:\d+:\d+\)?$|Cannot read properties|Cannot destructure|is not a function|is not iterable|is not defined|is out of range\. It must|outside (of )?buffer bounds|Invalid array length|Maximum call stack|argument must be of type|"code": "\w+",|internal error/im
/** No step here has anything to wait for. ms */
const TIME_LIMIT_MS = 5_000

/** The program as a black box, in the hands of an operator with a state folder of their own. */
export class Operator {
  /** The commands that ended with an internal error. */
  readonly crashes: string[] = []
  /** The time that all commands took. */
  ms = 0
  readonly #home: string

  /** @param checkout the root of a built checkout. Null: these sources run in this process. */
  constructor(
    private readonly stand: Stand,
    private readonly checkout: string | null,
    private readonly prefix: string,
  ) {
    this.#home = join(stand.folder, 'home')
    this.forget()
  }

  /** Empties the state folder. */
  forget(): void {
    rmSync(this.#home, { recursive: true, force: true })
    mkdirSync(this.#home, { mode: 0o700 })
  }

  async #run(...words: readonly string[]): Promise<Ran> {
    const { ports, setup, root } = this.stand
    const port = setup.role === 'only' ? ports.broker : ports.witness
    const args = [
      ...words,
      ...['--bootstrap-server', `127.0.0.1:${port}`],
      ...(setup.namesController ? ['--bootstrap-controller', `127.0.0.1:${ports.controller}`] : []),
      ...['--host-prefix', this.prefix],
      ...['--server-properties', this.stand.properties(setup.role === 'only' ? 1 : '{broker}')],
      ...['--server-log', join(root, SERVER_LOG)],
    ]
    const env = { KAFKA_RECOVERY_HOME: this.#home }
    const began = Date.now()
    const ran = await (this.checkout === null
      ? runMain('kafka-recovery', args, { env })
      : runAt(this.checkout, args, env))
    this.ms += Date.now() - began
    const [stdout = '', stderr = ''] = [ran.stdout, ran.stderr].map((text) => text.replaceAll(`${root}/`, ''))
    const error = INTERNAL_ERROR.exec(stderr)
    if (error !== null || ran.exit < 0)
      this.crashes.push(`${words[0]}: ${stderr.slice(Math.max((error?.index ?? 0) - 150, 0)).slice(0, 400)}`)
    return { exit: ran.exit, stdout, stderr }
  }

  async inspect(): Promise<Verdict> {
    return verdictOf(this.stand.setup, await this.#run('inspect', '--broker', '1', '--json'))
  }

  /** Goes as far as the program does without a start command, and answers the question about the disks once. */
  async recover(accepted: readonly string[]): Promise<Recovery> {
    const options = [
      '--time-limit-ms',
      String(TIME_LIMIT_MS),
      ...(accepted.length > 0 ? ['--accept', accepted.join()] : []),
    ]
    const steps: string[] = []
    for (let wasAsked = false; ; wasAsked = true) {
      const ran = await this.#run('recover', '--yes', '--json', ...options)
      const document: { performed?: { id: string; text: string }[]; steps?: Step[]; stopped?: string } = JSON.parse(
        ran.stdout || '{}',
      )
      const ready = document.steps?.find(({ state }) => state === 'ready')
      const stop =
        ready === undefined
          ? `exit ${ran.exit}: ${lastWords(ran)}`
          : `${document.stopped} at ${ready.id}: ${ready.title} ${ready.reason}`
      steps.push(...(document.performed ?? []).map(({ id, text }) => `${id}: ${text}`), stop)
      if (ready?.kind !== 'declare' || wasAsked) return { isHeld: ready?.kind !== 'start', wasAsked, steps }
      const declared = await this.#run('declare', '--broker', '1', '--disks', 'intact')
      if (declared.exit !== 0) steps.push(`declare: exit ${declared.exit}: ${lastWords(declared)}`)
    }
  }

  /** The folders of the remedies so far, newest first. */
  remedyFolders(): string[] {
    return [...capture(this.#home, '.')]
      .filter(([path]) => basename(path) === 'remedy.json')
      .sort(([, a], [, b]) => b.modifiedMs - a.modifiedMs)
      .map(([path]) => join(this.#home, dirname(path)))
  }

  /** Undoes every remedy, and gives what the program refused or failed with. */
  async undo(): Promise<string[]> {
    const problems: string[] = []
    for (const folder of this.remedyFolders()) {
      const ran = await this.#run('undo-remedy', folder, '--yes')
      if (ran.exit !== 0) problems.push(`undo-remedy: exit ${ran.exit}: ${lastWords(ran)}`)
    }
    return problems
  }

  /** The names of the records that are intact anywhere in the state folder. */
  savedNames(): Set<string> {
    return new Set([...capture(this.#home, '.').values()].flatMap(({ bytes }) => namesIn(bytes)))
  }
}

function lastWords({ stdout, stderr }: Ran): string {
  return (stderr.trim() || stdout.trim()).replace(/\s+/g, ' ').slice(-400)
}

async function runAt(checkout: string, args: readonly string[], env: Record<string, string>): Promise<Ran> {
  const program = join(checkout, 'bin', 'kafka-recovery.js')
  const options = { env, reject: false, stdin: 'ignore', timeout: 120_000 } as const
  const { exitCode = -1, stdout, stderr } = await execa(process.execPath, [program, ...args], options)
  return { exit: exitCode, stdout, stderr }
}

import { execa } from 'execa'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { bin, type Ran } from '../../cli/harness.js'
import { stepName } from '../harness/open-steps.js'
import { until } from '../harness/until.js'
import type { Site } from './site.js'

/** For a whole recovery. It is only reached when the steps go in circles. ms */
const DEADLINE_MS = 300_000
/** A step is refused when the cluster has changed since `status`. One that fails this often is a dead end. */
const MAX_FAILURES = 3
const UNREACHABLE = 3

interface Ended extends Ran {
  readonly signal: string | null
}

export interface Launched {
  readonly ended: Promise<Ended>
  /** Sends SIGKILL. */
  kill(): boolean
}

/** An operator with no rules of their own: asks `status --json`, does the first ready step, and asks again. */
export class Robot {
  /** The steps that it did, in order: `stop 1`, `elect`. Waits are left out. */
  readonly did: string[] = []

  /** @param home the state folder; @param log receives a line for each action, to explain a failure */
  constructor(
    private readonly site: Site,
    readonly home: string,
    private readonly connection: readonly string[],
    private readonly log: (line: string) => void,
  ) {}

  /** Starts the built command line with this operator's state folder and connection options. */
  launch(...args: readonly string[]): Launched {
    const child = execa(process.execPath, [bin('kafka-recovery'), ...args, ...this.connection], {
      reject: false,
      stdin: 'ignore',
      env: { KAFKA_RECOVERY_HOME: this.home },
    })
    const end = async (): Promise<Ended> => {
      const { exitCode, signal, stdout, stderr } = await child
      const exit = exitCode ?? -1
      if (!args.includes('--json')) this.log(`$ ${args.join(' ')} (exit ${exit})\n${stdout}\n${stderr}`.trim())
      return { exit, signal: signal ?? null, stdout, stderr }
    }
    return { ended: end(), kill: () => child.kill('SIGKILL') }
  }

  run(...args: readonly string[]): Promise<Ran> {
    return this.launch(...args).ended
  }

  /** The output of a command that has to succeed. */
  async succeed(...args: readonly string[]): Promise<string> {
    const { exit, stdout, stderr } = await this.run(...args)
    if (exit !== 0) throw new Error(`${args.join(' ')} ended with exit code ${exit}: ${stdout}${stderr}`)
    return stdout
  }

  /** Until no step is ready, or `isEnough` holds for the next one. */
  async follow(isEnough: (next: StepJson) => boolean = () => false): Promise<void> {
    const deadline = Date.now() + DEADLINE_MS
    const failed: string[] = []
    for (let step = await this.#next(); step !== undefined && !isEnough(step); step = await this.#next()) {
      const { id, kind } = step
      if (Date.now() > deadline) throw new Error(`the recovery does not end; the next step is ${id}`)
      if (kind === 'wait') continue
      const name = stepName(step)
      if (!(await this.#do(step))) failed.push(id)
      else if (this.did.at(-1) !== name) this.did.push(name)
      if (failed.filter((other) => other === id).length === MAX_FAILURES) throw new Error(`step ${id} keeps failing`)
    }
  }

  async #next(): Promise<StepJson | undefined> {
    const { exit, stdout, stderr } = await this.run('status', '--json')
    const { steps }: { steps?: StepJson[] } = exit === 0 || exit === UNREACHABLE ? JSON.parse(stdout) : {}
    if (steps === undefined) throw new Error(`status gave no steps (exit code ${exit}): ${stdout}${stderr}`)
    const open = steps.filter(({ state }) => state !== 'done')
    const next = open.find(({ state }) => state === 'ready')
    this.log(`[${open.map(({ id }) => id).join(' ')}] ${next?.title ?? 'No step.'} ${next?.reason ?? ''}`)
    return next
  }

  /** False: the program refused the step, or it failed. */
  async #do({
    kind,
    broker,
    args,
    accept,
    question = '',
    logDir = null,
    disks = [],
    title,
  }: StepJson): Promise<boolean> {
    const { site } = this
    if (args !== null) {
      const accepting = accept.length === 0 ? [] : ['--accept', accept.join(',')]
      return (await this.run(...args, '--yes', ...accepting)).exit === 0
    }
    if (broker === null) throw new Error(`a robot cannot do this step: ${title}`)
    if (kind === 'declare') {
      const answer = site.answer(broker, question, logDir)
      const paths = answer.logDirs.flatMap((path) => ['--log-dir', path])
      return (await this.run('declare', '--broker', String(broker), '--disks', answer.disks, ...paths)).exit === 0
    }
    const host = site.kafka.broker(broker)
    if (kind === 'stop') await host.stop()
    else if (kind !== 'start') throw new Error(`a robot cannot do this step: ${title}`)
    else if (!host.isRunning) await site.start(broker, disks)
    return true
  }
}

/** Reads the steps until the next one is as wanted, and does none. */
export function untilNext(robot: Robot, what: string, isWanted: (next: StepJson) => boolean): Promise<StepJson> {
  return until(what, async () => {
    const { steps }: { steps: StepJson[] } = JSON.parse((await robot.run('status', '--json')).stdout)
    const next = steps.find(({ state }) => state === 'ready')
    if (next === undefined) throw new Error(`no step is left, while waiting for ${what}`)
    return isWanted(next) ? { done: next } : { seen: next }
  })
}

/** Does the steps before the first one that is as wanted, and returns that. */
export async function followUpTo(robot: Robot, isWanted: (next: StepJson) => boolean): Promise<StepJson | undefined> {
  let found: StepJson | undefined
  await robot.follow((next) => {
    if (isWanted(next)) found = next
    return found !== undefined
  })
  return found
}

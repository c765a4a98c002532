import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import type { Step } from '../../src/assessment/steps/step.js'
import { demoHosts, demoOperator } from '../../src/cli/tasks/demo-operator.js'
import { driveSession } from '../../src/cli/tasks/driving.js'
import { withOperator } from '../../src/cli/tasks/operator.js'
import { type Session, type SessionRead, withSession } from '../../src/cli/tasks/session.js'
import type { StepAttemptResult } from '../../src/recovery/drive/drive-session.js'
import { Driver } from '../../src/recovery/drive/driver.js'
import type { Operator } from '../../src/recovery/drive/ports/operator.js'
import { checkScenario } from '../../src/simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../src/simulator/simulator.js'
import { connectionWords } from '../../src/views/command-line.js'
import { WRITES } from './harness.js'
import { contextOf, runInProcess } from './in-process.js'

type Result = Awaited<ReturnType<typeof runInProcess>>

/** `readNextStep` reads the cluster again. The walk still takes `step`. */
type BeforeStep = (step: Step, readNextStep: () => Promise<Step | undefined>) => Promise<boolean>

/** A simulated cluster with a state folder of its own, and the command line in this process. */
export interface Played {
  readonly simulator: RunningSimulator
  readonly folder: string
  /** Every broker, also those that are down. */
  readonly server: readonly string[]
  /** The names of the requests so far that change the cluster. */
  readonly writes: readonly string[]
  /** From now on each answer waits for this, so that something can happen between any two requests. */
  beforeEachRequest(happen: (api: string) => Promise<void>): void
  run(...args: readonly string[]): Promise<Result>
  /** Runs a command with another state folder, so that this incident state does not learn of it. */
  runAsColleague(...args: readonly string[]): Promise<Result>
  /** Does the steps as the demo's operator, and returns what the walk said. `before` may end it by returning false. */
  walk(before?: BeforeStep, operator?: Partial<Operator>): Promise<string>
  /** Takes only the next step, as Enter does in the console. */
  enter(operator: Partial<Operator>, profile?: string): Promise<StepAttemptResult>
  /** Does the steps by Auto. `profile`: connects by this saved profile. */
  auto(
    operator?: Partial<Operator>,
    profile?: string,
  ): Promise<{ readonly turn: StepAttemptResult; readonly said: string }>
}

export async function played(given: object, ...connection: readonly string[]): Promise<Played> {
  const scenario = checkScenario(given, 'test')
  const folder = await mkdtemp(join(tmpdir(), 'cli-test-'))
  const writes: string[] = []
  const hooks: ((api: string) => Promise<void>)[] = []
  const simulator = await startSimulator(
    { ...scenario, events: [] },
    {
      onRequest({ api }) {
        if (WRITES.includes(api)) writes.push(api)
        return hooks.length === 0 ? undefined : Promise.all(hooks.map((happen) => happen(api)))
      },
    },
  )
  vi.stubEnv('KAFKA_RECOVERY_HOME', join(folder, 'home'))
  onTestFinished(async () => {
    vi.unstubAllEnvs()
    await simulator.stop()
    await rm(folder, { recursive: true, force: true })
  })
  const bootstrapServer = [...simulator.ports.values()].map((port) => `127.0.0.1:${port}`).join()
  const bootstrapController = scenario.bootstrapController === true ? simulator.bootstrapControllers : null
  const controllers = bootstrapController === null ? [] : ['--bootstrap-controller', bootstrapController]
  const hosts = await demoHosts({ simulator, scenario, folder })
  const server = ['--bootstrap-server', bootstrapServer, ...controllers, ...connectionWords(hosts), ...connection]
  const timeout = connection.indexOf('--request-timeout-ms')
  const options = {
    bootstrapServer,
    ...hosts,
    ...(bootstrapController === null ? {} : { bootstrapController }),
    ...(timeout < 0 ? {} : { requestTimeoutMs: Number(connection[timeout + 1]) }),
  }
  const folders = {
    salvages: join(folder, 'saved'),
    salvageIndex: join(folder, 'index'),
    reports: join(folder, 'reports'),
  }
  function driving<T>(
    operator: Partial<Operator>,
    work: (driver: Driver<SessionRead>, session: Session, said: readonly string[]) => Promise<T>,
    profile?: string,
  ): Promise<T> {
    const said: string[] = []
    const context = contextOf('kafka-recovery', false, said, said)
    const limits = { timeLimitMs: 60_000, pollMs: 200, maxBytesPerSecond: 0, folders }
    return withSession(context, profile === undefined ? options : { profile }, (session) =>
      withOperator(context, { yes: true }, (printing) => {
        const given = { ...demoOperator({ simulator, scenario, folder }, printing), ...operator }
        // These operators confirm a step unseen, so it is printed first.
        const confirm: Operator['confirm'] = async (request) => {
          if (request.kind === 'step') await printing.confirm(request)
          return given.confirm(request)
        }
        const playing = { ...given, confirm }
        return work(new Driver(driveSession(session, limits), playing), session, said)
      }),
    )
  }
  return {
    simulator,
    folder,
    server,
    writes,
    beforeEachRequest: (happen) => void hooks.push(happen),
    run: (...args) => runInProcess(['kafka-recovery', ...args, ...server]),
    runAsColleague(...args) {
      vi.stubEnv('KAFKA_RECOVERY_HOME', join(folder, 'colleague'))
      return runInProcess(['kafka-recovery', ...args, ...server]).finally(() =>
        vi.stubEnv('KAFKA_RECOVERY_HOME', join(folder, 'home')),
      )
    },
    walk: (before = async () => true, operator = {}) =>
      driving(operator, async (driver, session, said) => {
        const readNextStep = async () => (await session.read()).assessment.steps[0]
        for (;;) {
          const reading = await session.read()
          const [step] = reading.assessment.steps
          const goesOn =
            step !== undefined &&
            (await before(step, readNextStep)) &&
            (await attemptOnce(driver, step, reading)).turn === 'next'
          if (!goesOn) return said.join('\n')
        }
      }),
    enter: (operator, profile) =>
      driving(
        operator,
        async (driver, session) => {
          const reading = await session.read()
          return (await attemptOnce(driver, reading.assessment.steps[0]!, reading)).turn
        },
        profile,
      ),
    auto: (operator = {}, profile) =>
      driving(
        operator,
        async (driver, session, said) => ({
          turn: (await driver.runAuto(await session.read())).turn,
          said: said.join('\n'),
        }),
        profile,
      ),
  }
}

/** A text without the breaks that fit it to the screen. */
export function unwrapped(text: string): string {
  return text.replace(/\s+/g, ' ')
}

/** Makes one attempt at a step, so that a test can act between two attempts. */
export function attemptOnce(driver: Driver<SessionRead>, step: Step, reading: SessionRead) {
  const left = [step]
  return driver.runNamed(reading, () => left.pop())
}

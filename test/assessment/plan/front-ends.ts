import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { ACKNOWLEDGED_CODES } from '../../../src/assessment/plan/plan.js'
import { type ElectOptions, elect } from '../../../src/cli/commands/elect.js'
import { RECOVERY_DEFAULTS } from '../../../src/cli/options/recovery.js'
import type { CommandContext } from '../../../src/cli/process/context.js'
import { CliError } from '../../../src/cli/process/exit.js'
import { planFileText } from '../../../src/election/files/plan-json.js'
import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import { partitionName, type TopicPartition } from '../../../src/kafka/cluster/snapshot.js'
import { watchCluster } from '../../../src/kafka/cluster/watcher.js'
import { monotonicTimers, systemClock } from '../../../src/lib/clock.js'
import type { WatchSources } from '../../../src/recovery/watch/watch.js'
import type { Scenario } from '../../../src/simulator/scenario/scenario-schema.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'
import { documentOf } from '../../../src/views/document.js'
import { plainText } from '../../../src/views/lines.js'
import { documentText } from '../../../src/views/render.js'
import { riskText } from '../../../src/views/risks.js'
import { NightConsole } from '../../console/app/night-console.js'
import { watchOn } from '../../console/steps-on.js'
import { planRecovery } from '../../read-status.js'
import { OPTIONS, settled, type WatchedNight } from '../../recovery/watch/watched-night.js'

// One plan file, given to both front ends of the program on one simulated cluster: what each of them would elect, and what it wants first.

/** What a front end made of a plan. Names are sorted. */
export interface Made {
  readonly elected: readonly string[]
  /** Codes it wanted and did not get. Null: it cannot say (the command line names one for each partition). */
  readonly wanted: readonly string[]
  /** Partitions that it refused because an alarm is active. */
  readonly refused: readonly string[]
}

export interface Given {
  readonly scenario: object
  /** Leaders by hand, by name; others as ranked. Absent: every offline partition as ranked. */
  readonly leaders?: Readonly<Record<string, number>>
  readonly only?: readonly string[]
  /** Codes that are acknowledged. */
  readonly accept: readonly string[]
  /** What happens between the plan and its election. */
  readonly meanwhile?: (simulator: RunningSimulator) => Promise<void>
  /** Options of `elect`; the console has its own defaults. */
  readonly options?: Partial<ElectOptions>
  /** Lines on stderr, or the text and the body of each question. */
  readonly onShown?: (text: string) => void
}

interface Prepared {
  readonly simulator: RunningSimulator
  readonly cluster: ConnectedCluster
  readonly file: string
}

/** The cluster, and the plan in a file. */
async function prepare({ scenario, leaders = {}, only, meanwhile }: Given): Promise<Prepared> {
  const { events: _, ...parsed }: Scenario = checkScenario(scenario, 'test')
  const simulator = await startSimulator(parsed)
  const folder = await mkdtemp(join(tmpdir(), 'front-ends-'))
  vi.stubEnv('KAFKA_RECOVERY_HOME', join(folder, 'home'))
  const [host = '', port] = simulator.bootstrapServers.split(',')[0]?.split(':') ?? []
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: false },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: 93,
  })
  onTestFinished(async () => {
    await cluster.close()
    await simulator.stop()
    vi.unstubAllEnvs()
    await rm(folder, { recursive: true, force: true })
  })
  const choices = new Map(
    Object.entries(leaders).map(([name, designatedLeader]) => [name, { designatedLeader, by: 'hand' as const }]),
  )
  const { plan } = await planRecovery(cluster, { kind: 'allOffline' }, { ...OPTIONS, choices })
  const file = join(folder, 'plan.json')
  const isAsked = (one: TopicPartition) => only === undefined || only.includes(partitionName(one))
  await writeFile(
    file,
    planFileText({ ...plan, partitions: plan.partitions.filter(isAsked), skipped: plan.skipped.filter(isAsked) }),
  )
  await meanwhile?.(simulator)
  return { simulator, cluster, file }
}

/** A command run by a script, in this process: nobody can be asked, and its document goes to the test. */
export function scriptContext(
  onDocument: (value: unknown) => void,
  onNote: (line: string) => void = () => {},
): CommandContext {
  return {
    program: 'kafka-recovery',
    output: {
      json: true,
      columns: null,
      stderrColumns: null,
      canAsk: false,
      text: () => {},
      document: onDocument,
      note: onNote,
      closed: false,
    },
    interruption: {
      signal: new AbortController().signal,
      exit: null,
      whileReading: <T>(work: Promise<T>) => work,
      deferTo: () => {},
      dispose: () => {},
    },
  } as unknown as CommandContext
}

/** `elect --plan FILE --yes --accept CODES`, in this process. */
export async function byCommandLine(given: Given): Promise<Made & { readonly exit: number }> {
  const { simulator, file } = await prepare(given)
  let document: { outcome: { topic: string; partition: number; result: string; code: string | null }[] } | null = null
  const context = scriptContext(
    (value) => {
      document = value as never
    },
    (line) => given.onShown?.(plainText(line)),
  )
  const accept = given.accept as never
  const connection = { bootstrapServer: simulator.bootstrapServers, plan: file, yes: true, accept }
  const options = { ...RECOVERY_DEFAULTS, maxBytesPerSecond: 0, ...connection, ...given.options }
  let exit = 0
  try {
    exit = await elect(context, options, [])
  } catch (error) {
    if (!(error instanceof CliError)) throw error
    throw new Error(`elect was refused whole: ${error.message}`)
  }
  const { outcome } = document ?? { outcome: [] }
  const skipped = outcome.filter(({ result }) => result === 'skipped')
  return {
    exit,
    elected: named(outcome.filter(({ result }) => result === 'elected')),
    refused: named(skipped.filter(({ code }) => code === 'alarmedLeader')),
    wanted: [...new Set(skipped.flatMap(({ code }) => (code === null || code === 'alarmedLeader' ? [] : code)))].sort(),
  }
}

/** A console after `:open plan FILE`. */
export async function consoleWithPlan(given: Given): Promise<NightConsole> {
  const { cluster, file } = await prepare(given)
  const watcher = watchCluster(cluster, { refreshMs: 60_000, fullReadMs: 60_000, clock: monotonicTimers })
  let last = watcher.current()
  const night = {
    watcher,
    cluster,
    clock: systemClock,
    show: () => void watcher.readNow(),
    watch: (sources: Partial<WatchSources>) => watchOn({ cluster, watcher, ...sources }),
  } as unknown as WatchedNight
  const console = new NightConsole(night)
  onTestFinished(async () => {
    await console.close()
    watcher.stop()
  })
  await until(() => {
    last = watcher.current()
    return last.snapshot !== null && console.data.steps.isCurrent
  })
  await console.press(`:open plan ${file}\r`)
  await until(() => console.data.plan?.now?.madeFrom != null && console.data.plan.target !== null)
  return console
}

/** `a`: the confirmation is typed if all its risks are accepted; else it is left, and `X` takes out the first other risk. */
export async function byConsole(given: Given): Promise<Made> {
  const console = await consoleWithPlan(given)
  const refused: string[] = []
  const wanted = new Set<string>()
  // Each turn ends the question, or takes out what stands in the way.
  for (let turn = 0; turn < 50 && console.orders.length === 0; turn += 1) {
    await console.press('a')
    const question = console.wanted
    const shown = question === null ? '' : questionLines(console)
    const risks = ACKNOWLEDGED_CODES.filter((code) => shown.includes(riskText(code).slice(0, -1)))
    const code = risks.find((risk) => !given.accept.includes(risk))
    if (code !== undefined) {
      wanted.add(code)
      for (const keys of ['\u001b', 'X', `${risks.indexOf(code) + 1}\r`]) await console.press(keys)
    } else if (question !== null) {
      given.onShown?.(`${question} ${shown}`)
      await console.press(`${question}\r`)
      await until(() => console.orders.length > 0)
    } else if (/ALARM/.test(console.ui.notice?.text ?? '')) {
      const before = plannedIn(console)
      await console.press(':take out what an alarm is about\r')
      await settled()
      const after = new Set(plannedIn(console))
      refused.push(...before.filter((name) => !after.has(name)))
      if (after.size === before.length) throw new Error('nothing was taken out')
    } else break
  }
  const [order] = console.orders
  return { elected: named(order?.plan.partitions ?? []), wanted: [...wanted].sort(), refused: refused.sort() }
}

function plannedIn(console: NightConsole): string[] {
  return (console.data.plan?.now?.selection.plan.partitions ?? []).map(partitionName)
}

function questionLines(console: NightConsole): string {
  const { overlay } = console.ui
  if (overlay?.kind !== 'question') throw new Error('nothing is asked')
  return documentText(documentOf(overlay.question.body), { width: null, all: true }).map(plainText).join('\n')
}

async function until(reached: () => boolean): Promise<void> {
  const end = performance.now() + 60_000
  while (!reached()) {
    if (performance.now() > end) throw new Error('never reached')
    await new Promise((resolve) => setTimeout(resolve, 5))
  }
}

function named(partitions: readonly TopicPartition[]): string[] {
  return partitions.map(partitionName).sort()
}

import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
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
  const context = scriptContext((value) => {
    document = value as never
  }, given.onShown)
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

/** `:open plan FILE`, then `a`: what is asked is typed if it is accepted; else the question is left, and those partitions are taken out. */
export async function byConsole(given: Given): Promise<Made> {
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
  const refused: string[] = []
  const wanted = new Set<string>()
  // Each turn ends the question, or takes out what stands in the way.
  for (let turn = 0; turn < 50 && console.orders.length === 0; turn += 1) {
    await console.press('a')
    while (console.wanted?.startsWith('accept ') === true) {
      const [, code = ''] = console.wanted.split(' ')
      if (!given.accept.includes(code)) break
      await console.press(`${console.wanted}\r`)
    }
    const question = console.wanted
    if (question?.startsWith('elect ') === true) {
      given.onShown?.(`${question} ${questionLines(console)}`)
      await console.press(`${question}\r`)
      await until(() => console.orders.length > 0)
    } else if (question !== null) {
      const [, code = ''] = question.split(' ')
      wanted.add(code)
      const listed = questionLines(console)
      await console.press('\u001b')
      for (const name of namesIn(console, listed)) await takeOut(console, name)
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
  return JSON.stringify(overlay.question.body)
}

/** The partitions that a question lists: each by its name, internal topics as "topic: 1 3". */
function namesIn(console: NightConsole, listed: string): string[] {
  return plannedIn(console).filter((name) => {
    const at = name.lastIndexOf('-')
    const [topic, partition] = [name.slice(0, at), name.slice(at + 1)]
    return listed.includes(`${name}:`) || new RegExp(`${topic}: [\\d ]*\\b${partition}\\b`).test(listed)
  })
}

async function takeOut(console: NightConsole, name: string): Promise<void> {
  await console.press('g')
  for (let step = 0; step < 200 && console.list.cursor !== name; step += 1) await console.press('j')
  if (console.list.cursor !== name) throw new Error(`${name} is not in the plan's list`)
  await console.press('-')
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

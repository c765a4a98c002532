import { join } from 'node:path'
import type { Place } from '../../console/model/console-data.js'
import type { ConsoleServices, DemoHands } from '../../console/model/services.js'
import { type Profile, Profiles } from '../../kafka/config/profiles.js'
import { inStateFolder, stateFolders } from '../../kafka/config/state-folder.js'
import { nodeDraftStorage } from '../../recovery/draft-store.js'
import { GroupFollower } from '../../recovery/read/group-follower.js'
import { ServiceReader } from '../../recovery/service/service-reader.js'
import { SupervisionReader } from '../../recovery/supervision/supervision-reader.js'
import { type ConnectionOptions, connectionWords, startedAs } from '../../views/command-line.js'
import { isSpoken } from '../../views/lines.js'
import { documentText } from '../../views/render.js'
import { namesCluster } from '../options/connection.js'
import { type ElectionMethodOption, RECOVERY_DEFAULTS } from '../options/recovery.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { type Connected, whileConnected } from '../tasks/connected.js'
import { deploymentOf, noteWait } from '../tasks/deployment.js'
import { seenFolder } from '../tasks/journals.js'
import { summaryIn } from '../tasks/read-summary.js'
import { DEMO_PORTS, recordPortsOf } from '../tasks/record-ports.js'

export interface ScreenOptions {
  readonly refreshMs?: number
  readonly ascii?: boolean
}

interface ConsoleOptions extends ConnectionOptions, ScreenOptions {
  readonly electionMethod?: ElectionMethodOption
  readonly replayRate?: number
}

/** Where a console keeps what outlives it. */
export interface ConsoleFolders {
  readonly drafts: string
  readonly reports: string
  /** What elections cut. */
  readonly salvages: string
  /** What was seen of clusters before. */
  readonly seen: string
}

const REFRESH_MS = 2_000

declare const WebAssembly: { readonly Memory: new (limits: { readonly initial: number }) => object }

/**
 * Fails before Ink is loaded if WebAssembly gets no address space. Its layout library also loads Node's HTTP client,
 * whose own failure no one can catch and would end the program with a stack trace.
 */
function requireWebAssembly(): void {
  void new WebAssembly.Memory({ initial: 1 })
}

/** The console, on a terminal. Without a cluster it offers the saved ones. */
export const openConsoleCommand: CommandHandler<ConsoleOptions> = async (context, options) => {
  if (!namesCluster(options)) return pick(context, options)
  const deployment = await deploymentOf(context, options)
  if (deployment !== null) noteWait(context, `Connecting to ${deployment.name}`)
  const name = options.profile
  const profile = name === undefined ? null : await new Profiles(stateFolders().profiles).get(name, '--profile')
  if (deployment?.supervisor.holdGivesShell) {
    // The console opens only on a cluster that can be read.
    const [{ holdUnreadNodes }, { withOperator }] = await Promise.all([
      import('../tasks/hold-unread-nodes.js'),
      import('../tasks/operator.js'),
    ])
    await withOperator(context, {}, (operator) => holdUnreadNodes(context, operator, options))
  }
  return whileConnected(context, options, (connected) =>
    consoleOn(context, connected, options, placeOf(connected, options, profile)),
  )
}

/** Opens it on a cluster that is connected already. */
export async function consoleOn(
  { output, interruption }: CommandContext,
  connected: Connected,
  options: ScreenOptions & Pick<ConsoleOptions, 'electionMethod' | 'replayRate'>,
  place: Place,
  folders: ConsoleFolders = ownFolders(),
  demo: DemoHands | null = null,
): Promise<number> {
  requireTerminal()
  const { openConsole } = await import('../../console/open-console.js')
  // From here on signals are the console's: it gives the terminal back first.
  interruption.dispose()
  const end = await openConsole(place, servicesOf(connected, options, folders, demo), options.ascii === true)
  output.text(documentText(end.farewell, { width: null, all: true }))
  if (end.kind === 'quit') return end.exit
  throw end.error
}

/** What the console needs of the cluster and of this machine. */
export function servicesOf(
  connected: Connected,
  options: ScreenOptions & Pick<ConsoleOptions, 'electionMethod' | 'replayRate'>,
  { drafts, reports, salvages, seen }: ConsoleFolders,
  demo: DemoHands | null,
): ConsoleServices {
  const { cluster, journals, requestTimeoutMs, hosts, recordFolder } = connected
  const salvageIndex = demo === null ? inStateFolder('salvage-index') : join(seen, 'salvage-index')
  return {
    cluster,
    journals,
    requestTimeoutMs,
    demo,
    drafts: nodeDraftStorage(drafts),
    folders: { reports, salvages, salvageIndex },
    recordPorts: {
      ...recordPortsOf(connected),
      supervision: new SupervisionReader(hosts),
      service: new ServiceReader(hosts),
      groups: new GroupFollower('background'),
      ...(demo === null ? {} : DEMO_PORTS),
    },
    replayRate: options.replayRate,
    method: options.electionMethod ?? RECOVERY_DEFAULTS.electionMethod,
    refreshMs: options.refreshMs ?? REFRESH_MS,
    recoveryDurationMs: RECOVERY_DEFAULTS.recoveryDurationMs,
    summary: (clusterId, progress) => summaryIn({ reports, seen: recordFolder }, clusterId, progress),
  }
}

/** How this program was started and connected, for lines that can be copied. */
export function linesToCopy(connection: ConnectionOptions): Pick<Place, 'program' | 'connectionOptions'> {
  return { program: startedAs('kafka-recovery'), connectionOptions: connectionWords(connection) }
}

function placeOf(
  { name, deployment, readOnly, repairCommands, hosts }: Connected,
  options: ConsoleOptions,
  profile: Profile | null,
): Place {
  return {
    name:
      name ?? deployment?.name ?? (options.bootstrapServer ?? options.bootstrapController)?.split(',')[0] ?? 'cluster',
    savedAs: name,
    readOnly,
    colour: profile?.colour ?? null,
    ...linesToCopy(options),
    filesKept: true,
    lesson: null,
    repairCommands,
    supervisor: hosts.supervisor,
  }
}

function ownFolders(): ConsoleFolders {
  const { reports } = stateFolders()
  return { drafts: inStateFolder('drafts'), reports, salvages: inStateFolder('salvages'), seen: seenFolder() }
}

/** Fails before Ink is loaded if it could not run. */
function requireTerminal(): void {
  requireWebAssembly()
  const stream = process.stdin.isTTY !== true ? 'stdin' : process.stdout.isTTY !== true ? 'stdout' : null
  if (stream !== null) throw new CliError(EXIT.usage, `${stream} is not a terminal: the console needs one; see --help`)
  if (process.env.TERM === 'dumb' && !isSpoken(process.env))
    throw new CliError(EXIT.usage, 'TERM is dumb, and the console has to move the cursor: use status and recover')
}

/** The saved clusters on the screen; one that cannot be reached leads back to them, with the reason. */
async function pick(context: CommandContext, options: ConsoleOptions): Promise<number> {
  const profiles = await new Profiles(stateFolders().profiles).list()
  if (profiles.length === 0) {
    throw new CliError(
      EXIT.usage,
      'no servers to connect to: give --bootstrap-server HOST:PORT, or save a cluster with "kafka-recovery profiles add". To practise on a simulated cluster, run "kafka-recovery demo"',
    )
  }
  requireTerminal()
  const { pickCluster } = await import('../../console/pick-cluster.js')
  context.interruption.dispose()
  let chosen: Opening | null = null
  const connect = (profile: Profile): Promise<string | null> => {
    chosen = startOpening(context, { ...options, profile: profile.name }, profile)
    return chosen.reached
  }
  const end = await pickCluster(profiles, connect, options.ascii === true)
  if (end.kind === 'failed') throw end.error
  if (end.kind === 'quit' || chosen === null) return end.kind === 'quit' ? end.exit : EXIT.done
  const { open, ended } = chosen as Opening
  open()
  return ended
}

/** A console that opens in two steps: first it is connected, then, when the screen is free, shown. */
interface Opening {
  /** Null: connected. Else why not, one line. */
  readonly reached: Promise<string | null>
  open(): void
  /** The console's exit code. */
  readonly ended: Promise<number>
}

function startOpening(context: CommandContext, options: ConsoleOptions, profile: Profile): Opening {
  let open = () => {}
  const screenIsFree = new Promise<void>((resolve) => {
    open = resolve
  })
  let tell: (problem: string | null) => void = () => {}
  const reached = new Promise<string | null>((resolve) => {
    tell = resolve
  })
  const ended = whileConnected(context, options, async (connected) => {
    tell(null)
    await screenIsFree
    return consoleOn(context, connected, options, placeOf(connected, options, profile))
  })
  // Shown on the screen; after that only those who wait for `ended` hear of it.
  ended.catch((error: unknown) => tell(messageOf(error)))
  return { reached, open, ended }
}

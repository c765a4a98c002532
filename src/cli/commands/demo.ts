import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Place } from '../../console/model/console-data.js'
import type { Scenario } from '../../simulator/scenario.js'
import { DEFAULT_SCENARIO_NAME, listNamedScenarios } from '../../simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../simulator/simulator.js'
import type { ConnectionOptions } from '../../views/command-line.js'
import { table } from '../../views/document.js'
import { documentText } from '../../views/render.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandContext, CommandHandler } from '../process/context.js'
import { CliError, EXIT } from '../process/exit.js'
import { whileConnected } from '../tasks/connected.js'
import { demoHands, demoHosts, reachesHosts } from '../tasks/demo-operator.js'
import { scenarioNamed } from '../tasks/scenario-file.js'
import { consoleOn, linesToCopy, type ScreenOptions } from './console.js'
import { playRecovery } from './demo-walk.js'

export interface DemoOptions extends JsonOption, ScreenOptions {
  readonly scenario?: string
  readonly list?: boolean
}

/** Replaces the default request timeout of 10 s, which every reading would spend on a broker that never answers. */
const SILENT_TIMEOUT_MS = 5_000

/**
 * Starts a simulated cluster and opens the console on it. Without a terminal, or with --json, a scripted operator runs
 * the whole recovery instead.
 */
export const demo: CommandHandler<DemoOptions> = async (context, options, [named = options.scenario]) => {
  if (options.list === true) return list(context)
  if (named !== (options.scenario ?? named)) throw new CliError(EXIT.usage, 'two scenarios are named: give only one')
  const scenario = await scenarioNamed(named ?? DEFAULT_SCENARIO_NAME)
  const isScripted = process.stdin.isTTY !== true || process.stdout.isTTY !== true || context.output.json
  // The scripted recovery injects the failures itself, so timed events must not change the cluster between its steps.
  const simulator = await startSimulator(isScripted ? { ...scenario, events: [] } : scenario)
  // If no broker is up, pass the dead addresses anyway: the program then finds the cluster on their hosts.
  const all = [...simulator.ports.values()].map((port) => `127.0.0.1:${port}`)
  const bootstrapServers =
    simulator.bootstrapServers || (reachesHosts(scenario) && scenario.quorum !== undefined ? all.join() : '')
  const controllers = scenario.bootstrapController === true ? simulator.bootstrapControllers : null
  if (bootstrapServers === '' && controllers === null) {
    await simulator.stop()
    throw new CliError(EXIT.usage, 'no broker of this scenario is up')
  }
  // The demo has its own state folder, so that a killed demo blocks neither the next one nor a real recovery.
  const folder = await mkdtemp(join(tmpdir(), 'kafka-recovery-demo-'))
  try {
    const stage = { simulator, scenario, folder }
    const hasSilence = scenario.faults?.some(({ silent }) => silent === true) === true
    const connection = {
      ...(bootstrapServers === '' ? {} : { bootstrapServer: bootstrapServers }),
      ...(controllers === null ? {} : { bootstrapController: controllers }),
      ...(await kip1275Config(simulator, folder)),
      ...(await demoHosts(stage)),
      ...(hasSilence ? { requestTimeoutMs: SILENT_TIMEOUT_MS } : {}),
    }
    if (isScripted) return await playRecovery(context, connection, stage)
    return await whileConnected(
      context,
      connection,
      async (connected) => {
        const place = demoPlace(scenario, connection)
        const folders = { drafts: folder, reports: folder, salvages: join(folder, 'salvages'), seen: folder }
        const exit = await consoleOn(context, connected, options, place, folders, demoHands(stage))
        context.output.text(['the simulated cluster has stopped; its report and choices are discarded'])
        return exit
      },
      folder,
    )
  } finally {
    await simulator.stop()
    await rm(folder, { recursive: true, force: true })
  }
}

/** Configures the API key of GetReplicaLogInfo if the simulated brokers support KIP-1275, as for real ones. */
async function kip1275Config(
  { replicaLogInfoApiKey }: RunningSimulator,
  folder: string,
): Promise<{ readonly commandConfig?: string }> {
  if (replicaLogInfoApiKey === null) return {}
  const commandConfig = join(folder, 'client.properties')
  await writeFile(commandConfig, `unstable.getReplicaLogInfoApiKey=${replicaLogInfoApiKey}\n`)
  return { commandConfig }
}

function demoPlace({ teaches }: Scenario, connection: ConnectionOptions): Place {
  return {
    name: 'demo',
    savedAs: 'demo',
    readOnly: false,
    colour: null,
    ...linesToCopy(connection),
    filesKept: false,
    lesson: teaches ?? null,
    repairCommands: null,
  }
}

function list({ output }: CommandContext): number {
  const scenarios = listNamedScenarios()
  if (output.json) output.document({ scenarios })
  else {
    const listed = table(
      [
        { title: 'SCENARIO', cell: ({ name }) => name },
        { title: 'WHAT IT TEACHES', cell: ({ teaches }) => teaches },
      ],
      scenarios,
    )
    output.text(documentText(listed, { width: null, all: true }))
  }
  return EXIT.done
}

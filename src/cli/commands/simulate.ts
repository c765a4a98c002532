import { startControl } from '../../simulator/control/control-server.js'
import { startSimulator } from '../../simulator/simulator.js'
import type { JsonOption } from '../options/connection.js'
import type { CommandHandler } from '../process/context.js'
import { CliError, EXIT, messageOf } from '../process/exit.js'
import { scenarioNamed } from '../tasks/scenario-file.js'

export interface SimulateOptions extends JsonOption {
  readonly scenario?: string
  readonly requestLog?: string
  readonly port?: number
  readonly controlPort?: number
}

const cannotStart = (error: unknown): never => {
  throw new CliError(EXIT.failed, `the simulated cluster cannot be started: ${messageOf(error)}`)
}

/** Prints where the simulated cluster listens, and its control port; runs until a signal stops it. */
export const simulate: CommandHandler<SimulateOptions> = async ({ output, interruption }, options) => {
  if (options.scenario === undefined) {
    throw new CliError(EXIT.usage, 'give --scenario a file or a name from demo --list, for example night-shift')
  }
  const scenario = await scenarioNamed(options.scenario)
  const simulator = await startSimulator(scenario, {
    ...(options.requestLog === undefined ? {} : { requestLogFile: options.requestLog }),
    ...(options.port === undefined ? {} : { port: options.port }),
  }).catch(cannotStart)
  try {
    const control = await startControl(simulator, options.controlPort ?? 0).catch(cannotStart)
    try {
      const { bootstrapServers, bootstrapControllers, clusterId, replicaLogInfoApiKey } = simulator
      output.document({
        bootstrapServers,
        bootstrapControllers,
        clusterId,
        control: control.address,
        replicaLogInfoApiKey,
      })
      await interruption.whileReading(new Promise<never>(() => {}))
      return EXIT.done
    } finally {
      await control.close()
    }
  } catch (error) {
    // A simulator that is stopped by a signal has done its job: exit 0.
    if (interruption.exit !== null) return interruption.exit
    throw error
  } finally {
    await simulator.stop()
  }
}

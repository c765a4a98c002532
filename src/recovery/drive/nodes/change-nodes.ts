import type { Assessment } from '../../../assessment/assessment.js'
import { mayKillNode } from '../../../assessment/steps/step-queries.js'
import { nullIfUnreadable } from '../../../hosts/files.js'
import type { CommandResult } from '../../../hosts/run-command.js'
import { configuredStallMs } from '../../../kafka/config/hold-time.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { awaitShutdown } from '../../wait/shutdown.js'
import type { HostCommand, HostStep, Operator, PlannedChange, StepOutcome } from '../ports/operator.js'
import { brokerDiskAccess } from '../ports/performing.js'
import { performChange } from './perform-change.js'
import { type StopPorts, stopNode } from './stop-node.js'
import { type HostProbe, shutdownProbe } from './watched-command.js'

const ROLES_POLL_MS = 300

/** The confirmed changes of one step. */
export interface ChangeJob {
  readonly assessment: Assessment
  readonly step?: HostStep
  readonly command: HostCommand
  readonly timeLimitMs: number | undefined
  /** Called once the nodes are stopped, so that the end of the old process does not count as a failed start. */
  beforeStart(): Promise<void>
  readonly startProbe: HostProbe
}

export interface ChangeResult extends Pick<StepOutcome, 'isDone' | 'text'> {
  /** Whether the step's own command was left running. */
  readonly isPending: boolean
}

/**
 * Performs one confirmed stop or start of a node through its supervisor (systemd, Docker, Kubernetes or the operator's
 * commands). Any nodes that must be down for it are stopped first. It ends at the first change that fails.
 */
export class NodeChanger {
  #text = 'The node needed no change.'
  #leftRunning: PlannedChange | null = null

  constructor(
    private readonly job: ChangeJob,
    private readonly ports: StopPorts,
    private readonly operator: Operator,
  ) {}

  async run(own: PlannedChange): Promise<ChangeResult> {
    const { stops = [], name, roles } = this.job.command
    try {
      for (const stop of stops) await this.#stop(stop)
      if (roles !== undefined && stops.length > 0) await this.#awaitExit(own.broker)
      await this.job.beforeStart()
      await (name === 'stop' ? this.#stop(own) : this.#perform(name, own))
      if (roles === 'controller') await this.#verifyControllerOnly(own.broker)
      return { isDone: true, text: this.#text, isPending: false }
    } catch (error) {
      if (!(error instanceof InputFileError || this.operator.stop.aborted)) throw error
      const text = error instanceof InputFileError ? error.message : `You have stopped the wait for node ${own.broker}.`
      return { isDone: false, text, isPending: this.#leftRunning === own }
    }
  }

  #stop(planned: PlannedChange): Promise<void> {
    const { step, assessment } = this.job
    const mayKill = step !== undefined && mayKillNode(step.action)
    const runCommand = () => this.#perform('stop', planned)
    return stopNode({ assessment, broker: planned.broker, mayKill, operator: this.operator, runCommand }, this.ports)
  }

  #disks() {
    return brokerDiskAccess(this.ports.hosts, this.job.assessment)
  }

  #perform(name: HostCommand['name'], planned: PlannedChange): Promise<void> {
    const { assessment, startProbe, timeLimitMs } = this.job
    const probe = name === 'stop' ? shutdownProbe(planned.broker, assessment, this.ports.hosts) : startProbe
    const onResult = (text: string, lastCommand?: CommandResult): void => {
      this.#text = text
      if (lastCommand === undefined) return
      const { end } = lastCommand
      if (end.kind === 'notSeen' || (end.kind === 'timedOut' && end.leftRunning)) this.#leftRunning = planned
    }
    const { operator, ports } = this
    const disks = this.#disks()
    return performChange(name, planned.change, { operator, disks, clock: ports.clock, timeLimitMs, probe, onResult })
  }

  /** A stop command may return before the process has exited. */
  async #awaitExit(node: number): Promise<void> {
    const disks = this.#disks()
    const isRunning = async (): Promise<boolean> => (await disks.processOf(node)) !== 'stopped'
    const stall = await awaitShutdown(disks, (await disks.layoutOf(node)).logDirs, isRunning, {
      clock: this.ports.clock,
      stop: this.operator.stop,
      onProgress: (progress) => this.operator.progress({ type: 'waiting', ...progress }),
    })
    if (stall !== null) throw new InputFileError(`Node ${node} still runs after its stop command. ${stall}`)
  }

  /**
   * Stops a node again unless it has come up as a controller only, or its start has failed.
   *
   * A start script may write server.properties again. Example: node 1 is set up as a controller only, and its script
   * restores both roles. As soon as a second voter ran, broker 1 would register, and could lead with a torn log.
   */
  async #verifyControllerOnly(node: number): Promise<void> {
    const roles = await this.#rolesAfterStart(node)
    // The driver's wait for the start reports why it has failed.
    if (roles === 'controller' || roles === 'failed') return
    const { stopIfBroker } = this.job.command
    if (stopIfBroker !== undefined) await this.#perform('stop', stopIfBroker)
    const result = stopIfBroker === undefined ? 'Stop it now.' : 'It was stopped again.'
    if (roles === 'unknown')
      throw new InputFileError(
        `The host of node ${node} has not shown that it runs as a controller only. ${result} Check its host and its log, and run this again.`,
      )
    throw new InputFileError(
      `Node ${node} has started with the broker role, so its start does not use the edited settings. ${result} Set process.roles=controller and only the controller's listener where its settings come from, start it, and run this again.`,
    )
  }

  /** A host that cannot be read is asked again until the time limit, since a connection may drop at any moment. */
  async #rolesAfterStart(node: number): Promise<'controller' | 'broker' | 'failed' | 'unknown'> {
    const { clock } = this.ports
    const deadlineMs = clock.monotonicMs() + (this.job.timeLimitMs ?? configuredStallMs())
    this.operator.progress({ type: 'reading', text: `Checking that node ${node} starts as a controller only.` })
    const disks = this.#disks()
    // A controller that exits during one reading can look like a broker, so two readings have to agree.
    for (let seenAsBroker = 0; clock.monotonicMs() < deadlineMs;) {
      this.operator.stop.throwIfAborted()
      const process = await disks.processOf(node).catch(nullIfUnreadable)
      if (process === 'controller') return 'controller'
      if (process !== null) seenAsBroker = process === 'stopped' ? 0 : seenAsBroker + 1
      if (seenAsBroker === 2) return 'broker'
      if (process === 'stopped' && (await this.job.startProbe())?.kind === 'failed') return 'failed'
      await clock.sleep(ROLES_POLL_MS)
    }
    return 'unknown'
  }
}

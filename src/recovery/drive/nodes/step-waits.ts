import type { Assessment } from '../../../assessment/assessment.js'
import { stalledStartAdvice } from '../../../assessment/steps/starting-brokers.js'
import type { Step } from '../../../assessment/steps/step.js'
import type { Hosts } from '../../../hosts/hosts.js'
import { nodeNameOf, nodeStateOf } from '../../../incident/nodes/node-state.js'
import type { Cluster } from '../../../kafka/cluster/cluster.js'
import { metadataLagOf } from '../../../kafka/cluster/metadata-lag.js'
import { faultIn, faultText } from '../../../kafka/cluster/service.js'
import { LONGEST_PAUSE_MS } from '../../../kafka/cluster/supervised-node.js'
import { configuredStallMs } from '../../../kafka/config/hold-time.js'
import { haveBrokersChanged } from '../../read/read-logs.js'
import { FollowerLag, type LagCluster } from '../../wait/follower-lag.js'
import { MetadataFetches } from '../../wait/metadata-fetches.js'
import { type Measurement, WaitMeter, type WaitProgress } from '../../wait/wait-meter.js'
import { brokerDiskAccess } from '../ports/performing.js'
import { pendingStopOrStartCommand } from './host-command.js'
import { type BrokerStartState, BrokerStartWatch } from './start-watch.js'

export interface WaitPorts {
  readonly cluster: LagCluster | null
  readonly hosts?: Hosts | undefined
  readonly requestTimeoutMs: number
}

const PAUSE_PER_READING = 4
const LONGEST_POLL_PAUSE_MS = 5_000

/** Reading thousands of logs slows recovering brokers, so the pause in a wait grows with the time that a reading took. */
export function pauseAfterReading(shortestMs: number, readingMs: number): number {
  return Math.max(shortestMs, Math.min(LONGEST_POLL_PAUSE_MS, PAUSE_PER_READING * readingMs))
}

const REST_PER_READING = 20
const [SHORTEST_REST_MS, LONGEST_REST_MS] = [5_000, 30_000]

/**
 * How long the wait for a start may go without a full reading, and ask only which brokers are up. Full readings of
 * 3,000 partitions can double the time that a start takes. The result is 0 if readings are quick.
 */
export function restDuringStart(readingMs: number): number {
  const restMs = Math.min(LONGEST_REST_MS, REST_PER_READING * readingMs)
  return restMs < SHORTEST_REST_MS ? 0 : restMs
}

/** Whether one small request shows that no broker has come or gone since this assessment. */
export async function hasSameBrokers(cluster: Cluster | null, { reading: { snapshot } }: Assessment): Promise<boolean> {
  const read = await cluster?.readPartitions(snapshot.partitions.slice(0, 1), { elr: false }).catch(() => null)
  return read != null && !haveBrokersChanged(snapshot, read.brokersUp)
}

/**
 * Measures the progress of the steps that the driver waits for. A wait keeps its measurements while another step is
 * next. Otherwise a crash loop could make two waits alternate forever, and neither would count as stalled.
 */
export class StepWaits {
  readonly #stallMs = configuredStallMs()
  readonly #waits = new Map<string, StepWait>()
  #lastMs: number | null = null

  /**
   * Measures one wait. If the caller watches the step's start on its host, it passes that state as `start`, or null if
   * the host cannot be read.
   */
  async measure(
    step: Step,
    assessment: Assessment,
    ports: WaitPorts,
    start?: BrokerStartState | null,
  ): Promise<WaitProgress> {
    const wait = this.#waits.get(step.id) ?? new StepWait(new WaitMeter(this.#stallMs))
    this.#waits.set(step.id, wait)
    const measurement = await wait.measure(step, assessment, ports, start)
    const nowMs = performance.now()
    wait.waitedMs += nowMs - (this.#lastMs ?? nowMs)
    this.#lastMs = nowMs
    return wait.meter.after(measurement, wait.waitedMs)
  }

  /** Forgets all measurements. Call it when a step does something other than waiting. */
  reset(): void {
    this.#waits.clear()
    this.#lastMs = null
  }
}

class StepWait {
  waitedMs = 0
  readonly #followers = new FollowerLag()
  readonly #fetches = new MetadataFetches()
  #watch: BrokerStartWatch | null = null

  constructor(readonly meter: WaitMeter) {}

  async measure(
    step: Step,
    assessment: Assessment,
    ports: WaitPorts,
    start?: BrokerStartState | null,
  ): Promise<Measurement> {
    const { action, broker, partitions } = step
    const { snapshot, hostsVia, service } = assessment.reading
    const awaited = action.kind === 'wait' ? action.until : action.kind
    if ((awaited === 'caughtUp' || awaited === 'minIsr') && ports.cluster !== null) {
      const lag = await this.#followers.measure(ports.cluster, snapshot, partitions, ports.requestTimeoutMs)
      // A wait on a terminal has no time limit, so it has to say itself why the followers are stuck.
      const fault = faultIn(partitions, service)
      return fault === undefined ? lag : { ...lag, text: faultText(fault) }
    }
    if (broker === null) return {}
    switch (awaited) {
      case 'start':
      case 'started':
      case 'restoreQuorum': {
        this.#watch ??= new BrokerStartWatch(
          broker,
          () => brokerDiskAccess(ports.hosts, assessment),
          nodeNameOf(assessment, broker),
        )
        const onHost = start === undefined && hostsVia !== undefined ? await this.#watch.state() : start
        if (onHost?.isRunning || onHost?.kind === 'failed') return onHost
        // A fenced broker and a node that runs as a controller fetch metadata without being started.
        const hasOldProcess = action.kind === 'start' && (action.isFenced || action.restoreRoles === true)
        if (hasOldProcess && pendingStopOrStartCommand(step, assessment) === null) return onHost ?? {}
        // A host may also show no process because the broker runs in a container that its shell cannot see.
        return { ...this.#fetches.measure(broker, snapshot.quorum), ...onHost, ifStalled: stalledStartAdvice(broker) }
      }
      case 'stop':
        return { progress: { handedOver: -snapshot.partitions.filter(({ leader }) => leader === broker).length } }
      case 'voterCaughtUp':
      case 'freshView': {
        const left = metadataLagOf(broker, snapshot.quorum)
        return left === null ? {} : { work: { left, unit: 'offset' } }
      }
      case 'notRestarted':
        // Nothing can be measured until a supervisor's next attempt, so time counts as progress during its longest pause.
        return { progress: { waited: Math.min(this.waitedMs, LONGEST_PAUSE_MS) } }
      case 'held': {
        const quietSince = nodeStateOf(assessment, broker).hold?.quietSince
        const quietMs = snapshot.readAt.getTime() - (quietSince ?? snapshot.readAt).getTime()
        return { progress: { quietSeconds: Math.floor(quietMs / 1_000) } }
      }
      default:
        return {}
    }
  }
}

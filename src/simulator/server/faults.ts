import { ErrorCode } from '../../kafka/protocol/error-codes.js'
import type { ScenarioFault } from '../scenario/scenario-schema.js'
import type { NamedPartition } from './handlers/api.js'

/** The parts of a request that faults are matched against. */
export interface FaultTarget {
  readonly broker: number
  readonly api: string
  /** Null if the request names no partitions, or asks for all. */
  readonly partitions: readonly NamedPartition[] | null
  /** The topics that the request names without partitions. */
  readonly topics: 'all' | ReadonlySet<string>
}

/** The combined effect of all faults that match one request. */
export interface FaultEffect {
  /** The error code that fails the whole request without executing it, or 0. */
  readonly error: number
  /** The error code for one partition, or 0. Partition -1 stands for the whole topic. */
  errorFor(topic: string, partition: number): number
  /** Infinity means that the broker never answers. */
  readonly delayMs: number
  readonly close: boolean
  /** Whether the request is acted on before the connection closes. */
  readonly takesEffect: boolean
  readonly throttleMs: number
  readonly requestLimit: number | null
  readonly malformed: NonNullable<ScenarioFault['malformed']> | null
  readonly answered: NonNullable<ScenarioFault['answered']> | null
  /** How to corrupt the fetched records of one partition, or null. */
  recordsOf(topic: string, partition: number): NonNullable<ScenarioFault['records']> | null
}

interface ArmedFault {
  readonly fault: ScenarioFault
  left: number
}

/**
 * Injects faults into requests (docs/reference/scenarios.md). A fault matches by broker, API, topic and partition, and
 * each match uses up one of its `times`. If several match, the first error wins and the delays add up.
 */
export class Faults {
  readonly #armed: ArmedFault[]
  readonly #now: () => number

  /** @param now ms since the simulation began */
  constructor(faults: readonly ScenarioFault[], now: () => number) {
    this.#armed = faults.map(arm)
    this.#now = now
  }

  /** Adds a fault. As in a scenario file, its `afterMs` counts from the start of the simulation. */
  add(fault: ScenarioFault): void {
    this.#armed.push(arm(fault))
  }

  clear(): void {
    this.#armed.length = 0
  }

  /** Returns the effect of the faults that match the request, and uses up one of the `times` of each. */
  take(target: FaultTarget): FaultEffect | null {
    if (this.#armed.length === 0) return null
    const now = this.#now()
    const matching = this.#armed.filter(
      ({ fault, left }) => left > 0 && (fault.afterMs ?? 0) <= now && matches(fault, target),
    )
    if (matching.length === 0) return null
    for (const armed of matching) armed.left -= 1
    return effectOf(matching.map(({ fault }) => fault))
  }
}

function arm(fault: ScenarioFault): ArmedFault {
  return { fault, left: fault.times ?? Number.POSITIVE_INFINITY }
}

function matches(fault: ScenarioFault, target: FaultTarget): boolean {
  if (fault.broker !== undefined && fault.broker !== target.broker) return false
  if (fault.api !== undefined && fault.api !== '*' && fault.api !== target.api) return false
  if (fault.topic === undefined) return true
  const { topic, partition } = fault
  if (target.topics === 'all' || target.topics.has(topic)) return true
  return (target.partitions ?? []).some(
    (named) => named.topic === topic && (partition === undefined || named.partition === partition),
  )
}

function isAbout(fault: ScenarioFault, topic: string, partition: number): boolean {
  return fault.topic === topic && (fault.partition === undefined || fault.partition === partition || partition === -1)
}

function effectOf(faults: readonly ScenarioFault[]): FaultEffect {
  const whole = faults.find((fault) => fault.error !== undefined && fault.topic === undefined)
  const partial = faults.filter((fault) => fault.error !== undefined && fault.topic !== undefined)
  const limits = faults.flatMap(({ requestLimit }) => (requestLimit === undefined ? [] : [requestLimit]))
  const closing = faults.filter(({ closeConnection }) => closeConnection === true)
  return {
    error: whole?.error ?? ErrorCode.NONE,
    errorFor: (topic, partition) => partial.find((fault) => isAbout(fault, topic, partition))?.error ?? ErrorCode.NONE,
    recordsOf: (topic, partition) =>
      faults.find(
        (fault) => fault.records !== undefined && (fault.topic === undefined || isAbout(fault, topic, partition)),
      )?.records ?? null,
    delayMs: faults.some(({ silent }) => silent === true)
      ? Number.POSITIVE_INFINITY
      : faults.reduce((sum, { delayMs }) => sum + (delayMs ?? 0), 0),
    close: closing.length > 0,
    takesEffect: closing.length === 0 || closing.some(({ takesEffect }) => takesEffect === true),
    throttleMs: Math.max(0, ...faults.map(({ throttleMs }) => throttleMs ?? 0)),
    requestLimit: limits.length === 0 ? null : Math.min(...limits),
    malformed: faults.find(({ malformed }) => malformed !== undefined)?.malformed ?? null,
    answered: faults.find(({ answered }) => answered !== undefined)?.answered ?? null,
  }
}

import { bytesText } from './text/bytes.js'
import { count } from './text/wording.js'

const MIB = 1024 * 1024

/** Every limit on what an operator hands in. Each is above the needs of a cluster of 1,000,000 partitions. */
export const LIMITS = {
  /** Plans, partition lists, reports, scenarios and exports. Node.js cannot hold a longer string. */
  documentBytes: 512 * MIB,
  /** Such a document from a pipe or device, whose size is unknown until it has been read. */
  streamBytes: 256 * MIB,
  /** Client properties, and the files of a config provider. */
  propertiesBytes: MIB,
  /** Key stores, trust stores and PEM files. */
  storeBytes: 16 * MIB,
  /** Levels of JSON. The parsers are recursive. */
  nesting: 64,
  /** Values in one JSON document. */
  values: 50_000_000,
  /** Partitions in one list, plan or scenario. */
  partitions: 2_000_000,
  /** Replicas that a scenario generates. */
  scenarioReplicas: 10_000_000,
  /** Brokers of a scenario. Each listens on a port of its own. */
  scenarioBrokers: 1_000,
} as const

/** Says that a file exceeds its limit, and what to do. The text follows the file's name in a message. */
export function tooLargeText(limitBytes: number, isStream: boolean): string {
  const advice = isStream && limitBytes === LIMITS.streamBytes ? 'save it to a file and name that' : 'check the path'
  return `is larger than ${bytesText(limitBytes)}, the limit for this input: ${advice}`
}

export function tooManyPartitionsText(): string {
  return `more than ${count(LIMITS.partitions)} partitions, the limit for one file: split it`
}

import { z } from 'zod'
import { isoDate } from '../../lib/iso-time.js'
import type { ReadonlyData } from '../../lib/readonly-data.js'
import type { Alarm } from './alarm.js'

/**
 * What the operator can declare about a broker's disks.
 * - intact: the broker can start with its original data.
 * - emptied: the broker can start, but its data is lost.
 * - readable: the broker cannot start, but its disk can be read.
 * - gone: neither the broker nor its data will return.
 */
export const DISK_STATES = ['intact', 'emptied', 'readable', 'gone'] as const
export type DiskState = (typeof DISK_STATES)[number]

/** The operator's answers. `refilled` is no state of its own: see `afterRunOnNewDisks`. */
export const DISK_ANSWERS = [...DISK_STATES, 'refilled'] as const
export type DiskAnswer = (typeof DISK_ANSWERS)[number]

/**
 * The phases that a declaration passes through as its broker stops and starts.
 * - failed: the broker runs, and the declared directory is offline.
 * - down: the broker is down, and the declaration describes the disks that it would start with.
 * - returned: the broker runs with the declared disks.
 * - past: the broker has stopped again since, so the declaration is only history.
 */
export const DECLARATION_LIFECYCLE = ['failed', 'down', 'returned', 'past'] as const

/** A fact about a broker's disks that the cluster cannot show. */
export const declarationSchema = z.object({
  broker: z.int(),
  disks: z.enum(DISK_STATES),
  /** The path on the broker of the declared log directory, or null if the declaration covers all of them. */
  logDir: z.string().nullable(),
  /** Absolute paths at which this machine can read the broker's log directories. */
  mounts: z.array(z.string()),
  at: isoDate,
  /**
   * The source of the declaration. `stop` means that a recovery step stopped the broker, so its logs are assumed to be
   * unchanged since they were last read.
   */
  by: z.enum(['operator', 'stop']),
  phase: z.enum(DECLARATION_LIFECYCLE),
  /**
   * The offline partitions whose last leader was this broker. If a later reading shows a further such partition, the
   * broker has run unnoticed in the meantime. The value is null until a reading shows these partitions, which requires
   * that a broker answers and that the controller has fenced the stopped brokers. For emptied disks, a partition stays
   * listed once it has a new leader.
   */
  lastLed: z.array(z.object({ topic: z.string(), partition: z.int(), leaderEpoch: z.int() })).nullable(),
  /** The operator was already asked where the disk is mounted, so the question is not repeated. */
  mountAsked: z.literal(true).exactOptional(),
  /** The original disks are back. This overrides earlier readings and the controllers' metadata. */
  isOldDiskBack: z.literal(true).exactOptional(),
  /** The broker has run unwatched on new disks, so each of its logs may be a whole copy or may have begun again. */
  isRefilled: z.literal(true).exactOptional(),
  /** The node is a dedicated controller. It has no replicas, so only the rules of the quorum use this declaration. */
  isController: z.literal(true).exactOptional(),
  /** The evidence against the declaration, worded to follow "Broker 2 was treated as intact, but". */
  contradiction: z.string().exactOptional(),
})
export type Declaration = ReadonlyData<z.output<typeof declarationSchema>>

/** Whether the declaration is uncontradicted, and describes the disks that the broker will next start with. */
export function declarationAppliesToNextStart({ phase, contradiction }: Declaration): boolean {
  return (phase === 'down' || phase === 'failed') && contradiction === undefined
}

/**
 * The declarations of a stopped broker that has run since its disks were emptied. The loss is then history, which explains
 * its short logs. What the new disks hold is kept, and has to be read and saved like the data of any other broker.
 */
export function afterRunOnNewDisks(emptied: Declaration): Declaration[] {
  return [
    { ...emptied, phase: 'past', mounts: [], isRefilled: true },
    { ...emptied, disks: 'intact', logDir: null, isRefilled: true },
  ]
}

/** Whether the declaration says that no disk of the broker has a record left to save. */
export function declaresAllDisksLost(fact: Declaration): boolean {
  return (
    declarationAppliesToNextStart(fact) && fact.logDir === null && (fact.disks === 'gone' || fact.disks === 'emptied')
  )
}

/** The brokers grouped by what was declared about their disks, as the detectors of emptied logs need them. */
export interface BrokersByDeclaration {
  /** Brokers that are down and will not return with any record, so no leader can truncate anything on them. */
  readonly withoutRecords: ReadonlySet<number>
  /**
   * Brokers that were declared emptied, or that have a single log directory declared as anything but intact. A failed
   * directory counts only once its broker has stopped, because Kafka creates the missing logs at the next start.
   */
  readonly emptied: ReadonlySet<number>
  /** Those of `emptied` that are known to have run since their loss. */
  readonly ranEmptied: ReadonlySet<number>
  /** Running brokers whose current disks the operator has declared. */
  readonly explained: ReadonlySet<number>
}

export function groupBrokersByDeclaration(declarations: readonly Declaration[] = []): BrokersByDeclaration {
  const brokersOf = (matches: (declaration: Declaration) => boolean): Set<number> =>
    new Set(declarations.filter((fact) => !fact.isController && matches(fact)).map(({ broker }) => broker))
  const isEmptied = ({ disks, logDir, phase }: Declaration): boolean =>
    phase !== 'failed' && (disks === 'emptied' || (disks !== 'intact' && logDir !== null))
  return {
    withoutRecords: brokersOf(
      (fact) => declarationAppliesToNextStart(fact) && fact.logDir === null && fact.disks !== 'intact',
    ),
    emptied: brokersOf(isEmptied),
    ranEmptied: brokersOf((fact) => isEmptied(fact) && fact.phase !== 'down'),
    explained: brokersOf(({ phase, contradiction }) => phase === 'returned' && contradiction === undefined),
  }
}

/** One alarm for each declaration that the cluster contradicts. */
export function contradictedDeclarationAlarms(declarations: readonly Declaration[] = []): Alarm[] {
  return declarations.flatMap(({ broker, disks, logDir, contradiction }): Alarm[] => {
    if (contradiction === undefined) return []
    const subject = logDir === null ? `Broker ${broker}` : `Directory ${logDir} of broker ${broker}`
    const text = `${subject} was treated as ${disks}, but ${contradiction}. Declare its disks again.`
    return [{ code: 'declarationContradicted', text, broker, partitions: [] }]
  })
}

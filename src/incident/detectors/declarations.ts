import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Alarm } from './alarm.js'

/**
 * intact: the broker can start with its original data. emptied: it can start, and the data is lost.
 * readable: it cannot start, and its disk can be read. gone: neither broker nor data will return.
 */
export const DISK_STATES = ['intact', 'emptied', 'readable', 'gone'] as const
export type DiskState = (typeof DISK_STATES)[number]

/**
 * failed: the broker runs, and the directory is offline. down: the broker is down, and this is how it would start.
 * returned: the broker runs with these disks. past: it has stopped since, so only the history still counts.
 */
export const DECLARATION_PHASES = ['failed', 'down', 'returned', 'past'] as const
type DeclarationPhase = (typeof DECLARATION_PHASES)[number]

/** A fact about a broker's disks that the cluster cannot show. */
export interface Declaration {
  readonly broker: number
  readonly disks: DiskState
  /** The one log directory that it is about, by its path on the broker. Null: all of them. */
  readonly logDir: string | null
  /** Absolute paths at which this machine can read the broker's log directories. */
  readonly mounts: readonly string[]
  readonly at: Date
  /** stop: no one was asked, since the broker was stopped by a step and its logs are as they were last read. */
  readonly by: 'operator' | 'stop'
  readonly phase: DeclarationPhase
  /**
   * The offline partitions that the broker had led last. Any other shows that it has run since, unseen.
   * Null: no broker has answered since the declaration.
   */
  readonly lastLed: readonly (TopicPartition & { readonly leaderEpoch: number })[] | null
  /** It answered the question where the disk can be read, so the question is not repeated. */
  readonly mountAsked?: true
  /** The original disks are back, whatever was seen of the broker or the controllers say. */
  readonly isOldDiskBack?: true
  /** The evidence against it, as a clause. */
  readonly contradiction?: string
}

/** Whether the declaration says what the broker's next start brings. */
export function isPending({ phase, contradiction }: Declaration): boolean {
  return (phase === 'down' || phase === 'failed') && contradiction === undefined
}

/** Whether no disk of the broker has a record left to save. */
export function isWhollyLost(fact: Declaration): boolean {
  return isPending(fact) && fact.logDir === null && (fact.disks === 'gone' || fact.disks === 'emptied')
}

/** What the detectors of emptied logs need to know of the declarations. */
export interface Declared {
  /** Brokers that are down and will not come back with a record: no leader can cut anything from them. */
  readonly withoutRecords: ReadonlySet<number>
  /** Brokers that have lost a disk in this incident. */
  readonly emptied: ReadonlySet<number>
  /** Running brokers about whose disks the operator has answered. */
  readonly explained: ReadonlySet<number>
}

export function declaredBrokers(declarations: readonly Declaration[] = []): Declared {
  const brokersOf = (matches: (declaration: Declaration) => boolean): Set<number> =>
    new Set(declarations.filter(matches).map(({ broker }) => broker))
  return {
    withoutRecords: brokersOf((fact) => isPending(fact) && fact.logDir === null && fact.disks !== 'intact'),
    emptied: brokersOf(({ disks, logDir }) => disks === 'emptied' || (disks !== 'intact' && logDir !== null)),
    explained: brokersOf(({ phase, contradiction }) => phase === 'returned' && contradiction === undefined),
  }
}

/** One alarm for each declaration that the cluster contradicts. */
export function contradictionAlarms(declarations: readonly Declaration[] = []): Alarm[] {
  return declarations.flatMap(({ broker, disks, logDir, contradiction }): Alarm[] => {
    if (contradiction === undefined) return []
    const subject = logDir === null ? `Broker ${broker}` : `Directory ${logDir} of broker ${broker}`
    const text = `${subject} was declared ${disks}, but ${contradiction}. Declare its disks again.`
    return [{ code: 'declarationContradicted', text, broker, partitions: [] }]
  })
}

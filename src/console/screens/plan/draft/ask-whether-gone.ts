import { mayReturnWithRecords } from '../../../../assessment/steps/partition.js'
import { hasRole, type TopicPartition } from '../../../../kafka/cluster/snapshot.js'
import { brokerList, count } from '../../../../lib/text/wording.js'
import type { ConsoleControl } from '../../../app/screen.js'
import type { ConsoleData } from '../../../model/console-data.js'

export interface Awaited {
  /** Ascending. */
  readonly brokers: readonly number[]
  /** How many partitions wait for them. */
  readonly partitions: number
}

/**
 * The missing brokers whose records an election of the waiting ones among these partitions would pass over. One that is
 * up with a failed disk is not missing: what it may hold is acknowledged before the election, as `betterMissing`.
 */
export function awaitedBy(partitions: readonly TopicPartition[], { outage }: Pick<ConsoleData, 'outage'>): Awaited {
  const { verdicts, reading } = outage?.assessment ?? {}
  const brokers = new Set<number>()
  let waiting = 0
  for (const partition of partitions) {
    const verdict = verdicts?.of(partition)
    if (verdict?.kind !== 'waiting') continue
    const awaited = verdict.replicas.filter((replica) => {
      const { broker } = replica
      const isMissing = reading?.planning.brokers.get(broker) !== 'up'
      return (
        isMissing && mayReturnWithRecords(replica) && (broker === verdict.waitsFor || hasRole(broker, verdict.state))
      )
    })
    for (const { broker } of awaited) brokers.add(broker)
    if (awaited.length > 0) waiting += 1
  }
  return { brokers: [...brokers].sort((a, b) => a - b), partitions: waiting }
}

/** "gone 7 8": typed by the operator, that these brokers are not coming back. */
export function goneText(brokers: readonly number[]): string {
  return `gone ${brokers.join(' ')}`
}

/** Asks the operator to type that the awaited brokers are not coming back. @returns whether it was typed */
export async function askWhetherGone(
  control: ConsoleControl<ConsoleData>,
  { brokers, partitions }: Awaited,
): Promise<boolean> {
  const expected = goneText(brokers)
  const one = brokers.length === 1
  const sentence = `${count(partitions)} of these partitions should wait: ${brokerList(brokers)} may hold more. After an election, the records that only ${one ? 'it holds' : 'they hold'} are truncated on ${one ? 'its' : 'their'} return.`
  const label = `Type "${expected}" to plan anyway, if ${one ? 'it is' : 'they are'} not coming back:`
  return (await control.ask({ label, body: [{ sentence }], expected })) !== null
}

import { betterMissingBrokers } from '../../../../assessment/plan/better-missing.js'
import { lostLogs } from '../../../../assessment/plan/election-policy.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import type { DiagnosedPartition } from '../../../../recovery/diagnosis/diagnosed-partition.js'
import type { ConsoleControl } from '../../../app/screen.js'
import { wholeNumber } from '../../../engine/layout/amounts.js'
import type { Sentence } from '../../../engine/layout/sentence.js'
import type { ConsoleData } from '../../../model/console-data.js'

/**
 * Brokers that are down and that the partitions of group B among these should wait for, ascending; not those whose logs of them were seen empty. One that is up (with a failed disk) is not gone: what it may hold is acknowledged before the election, as `betterMissing`.
 */
export function brokersToWaitFor(
  partitions: readonly DiagnosedPartition[],
  { diagnosis }: Pick<ConsoleData, 'diagnosis'>,
): number[] {
  const up = new Set((diagnosis?.brokers ?? []).flatMap(({ id, state }) => (state === 'up' ? [id] : [])))
  const lost = lostLogs(diagnosis?.seenEmpty ?? [])
  const brokers = new Set<number>()
  for (const one of partitions) {
    const { decided, group } = one
    if (group !== 'B' || decided === null) continue
    for (const broker of betterMissingBrokers(decided)) {
      if (!up.has(broker) && lost.get(broker)?.has(partitionName(one)) !== true) brokers.add(broker)
    }
  }
  return [...brokers].sort((a, b) => a - b)
}

/** "gone 7 8": typed by the operator, that these brokers are not coming back. */
export function goneText(brokers: readonly number[]): string {
  return `gone ${brokers.join(' ')}`
}

/** Asks the operator to type that the brokers that these should wait for are not coming back. @returns whether it was typed */
export async function askWhetherGone(
  control: ConsoleControl<ConsoleData>,
  partitions: readonly DiagnosedPartition[],
  brokers: readonly number[],
): Promise<boolean> {
  const expected = goneText(brokers)
  const waiting = partitions.filter(
    ({ group, decided }) =>
      group === 'B' && decided !== null && betterMissingBrokers(decided).some((broker) => brokers.includes(broker)),
  ).length
  const typed = await control.ask({
    label: `Type "${expected}" to plan anyway, if ${brokers.length === 1 ? 'it is' : 'they are'} not coming back:`,
    body: [waitingText(waiting, brokers)],
    expected,
  })
  return typed !== null
}

function waitingText(waiting: number, brokers: readonly number[]): Sentence {
  const one = brokers.length === 1
  const sentence = `${wholeNumber(waiting)} of these partitions should wait: ${one ? 'broker' : 'brokers'} ${brokers.join(', ')} led last or ${one ? 'is' : 'are'} in ISR or ELR, and probably ${one ? 'holds' : 'hold'} more. After an election, the records that only ${one ? 'it holds' : 'they hold'} are lost.`
  return { sentence }
}

import type { PartitionState } from '../../../kafka/cluster/snapshot.js'
import { brokerList, counted } from '../../../lib/text/wording.js'
import {
  lastRecordTimes,
  type RecordTimeRead,
  recordTimeKey,
  type WantedTimes,
  whyNotToRead,
} from '../../../recovery/read/last-record-time.js'
import { sentences } from '../../../views/document.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'

/**
 * Reads when the last records of these replicas were written, once the operator has agreed: their brokers read their disks for it. What must not be read says why
 * in its place. What is known is not read again.
 */
export async function readRecordTimes(
  control: ConsoleControl<ConsoleData>,
  { cluster }: Pick<ConsoleServices, 'cluster'>,
  wanted: readonly WantedTimes[],
): Promise<void> {
  const { watched, recordTimes } = control.data
  const { snapshot } = watched
  if (snapshot === null) return
  const refused = new Map<string, RecordTimeRead>()
  const mayRead = (state: PartitionState, broker: number) => {
    if (recordTimes.get(recordTimeKey(state, broker))?.kind === 'time') return false
    const reason = whyNotToRead(snapshot, state, broker)
    if (reason !== null) refused.set(recordTimeKey(state, broker), { kind: 'refused', reason })
    return reason === null
  }
  const toRead = wanted.flatMap(({ state, brokers }) => {
    const some = brokers.filter((broker) => mayRead(state, broker))
    return some.length === 0 ? [] : [{ state, brokers: some }]
  })
  const add = (times: ReadonlyMap<string, RecordTimeRead>) =>
    control.update((data) => ({ ...data, recordTimes: new Map([...data.recordTimes, ...times]) }), 'now')
  if (refused.size > 0) add(refused)
  const sayRefused = () => {
    const [first] = refused.values()
    if (first?.kind === 'refused')
      control.notice(`${counted(refused.size, 'log')} not read: ${first.reason}.`, 'warning')
  }
  if (toRead.length === 0) return sayRefused()
  const brokers = [...new Set(toRead.flatMap((one) => one.brokers))].sort((a, b) => a - b)
  const logs = toRead.reduce((sum, one) => sum + one.brokers.length, 0)
  const answer = await control.ask({
    label: 'Read when the last records were written?',
    body: sentences([
      `This makes ${brokerList(brokers)} read ${counted(logs, 'log')} from disk. An error on a failing disk would take the whole directory offline.`,
    ]),
    expected: 'y',
  })
  if (answer === null) return
  add(await lastRecordTimes(cluster, toRead))
  sayRefused()
}

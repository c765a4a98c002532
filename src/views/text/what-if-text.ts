import type { ChangedPartition, ChangeResult } from '../../election/rehearsal/what-if/apply-change.js'
import { changeText } from '../../election/rehearsal/what-if/change.js'
import {
  changeCaveats,
  changedText,
  changeSummary,
  whyNotPossible,
} from '../../election/rehearsal/what-if/change-text.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { alarmText } from './advice-text.js'
import { type Remark, reasonLines } from './grouping.js'
import { plainText, type TextLine } from './lines.js'

/** What a change of the copy did, below its name: leaders that came and went, records that no replica holds any more, new alarms. */
export function changeLines(result: ChangeResult, all: boolean): string[] {
  const { change, happened, partitions, alarms } = result
  const { broker } = change
  const title = `THEN ${changeText(change)}:`
  if (!happened) return [`${title} not possible, ${whyNotPossible(result, `--then "stop ${broker}"`)}`]
  return [
    `${title} ${changeSummary(partitions)}`,
    ...reasonLines(partitions.flatMap(remarkOf), all, (one) => `${partitionName(one)}: ${one.text}`).map(indented),
    ...changeCaveats(result, `--then "start ${broker} killed"`).map(indented),
    ...alarmText(alarms).map((line: TextLine) => indented(plainText(line))),
  ]
}

const indented = (line: string) => `  ${line}`

/** Replicas that only joined or left the ISR are in the total alone. */
function remarkOf(changed: ChangedPartition): Remark[] {
  const { topic, partition, onlyCopyDeleted } = changed
  const text = changedText(changed)
  return text === null ? [] : [{ topic, partition, code: onlyCopyDeleted ? 'deleted' : 'leader', text }]
}

import { reportToJson } from '../../election/files/report-json.js'
import type { Rehearsal } from '../../recovery/rehearsal/rehearse.js'
import { changeText } from '../../recovery/rehearsal/what-if/change.js'
import { alarmToJson } from './status-json.js'

/** docs/reference/json.md, "elect --rehearse": the report of the election on the copy, and each planned partition after it. */
export function rehearsalToJson({ report, partitions, changes }: Rehearsal) {
  const { ordersLeft: _, ordersReplaced: __, openJournal: ___, ...rest } = reportToJson(report)
  return {
    rehearsal: true,
    ...rest,
    after: partitions,
    ...(changes.length === 0
      ? {}
      : {
          changes: changes.map(({ change, alarms, ...rest }) => ({
            change: changeText(change),
            ...rest,
            alarms: alarms.flatMap(alarmToJson),
          })),
        }),
  }
}

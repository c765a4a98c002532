import type { Plan } from '../assessment/plan/plan.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { count, counted } from '../lib/text/wording.js'
import { differenceText } from '../recovery/rehearsal/compare.js'
import type { Rehearsal } from '../recovery/rehearsal/rehearse.js'
import type { ChangedPartition, ChangeResult } from '../recovery/rehearsal/what-if/apply-change.js'
import { changeText } from '../recovery/rehearsal/what-if/change.js'
import { changeCaveats, changedText, changeSummary, whyNotPossible } from '../recovery/rehearsal/what-if/change-text.js'
import { type Document, sentences } from './document.js'
import { type Remark, reasonLines } from './grouping.js'
import { listed } from './plan.js'
import { reportView } from './report.js'

/** Stands above all that happened on a copy, which must not be taken for the election itself. */
export const ON_A_COPY = 'DRY RUN on a simulated copy. The real cluster was only read.'

/** Whether the election on the copy did what the plan predicts, and its report. */
export function rehearsalView(
  { report, partitions }: Rehearsal,
  plan: Plan,
  all: boolean,
  failures: readonly Remark[],
): Document {
  const different = partitions.filter(({ differences }) => differences.length > 0)
  const remarks = different.flatMap(({ topic, partition, differences }) =>
    differences.map((difference) => ({ topic, partition, code: difference.of, text: differenceText(difference) })),
  )
  const many = counted(partitions.length, 'partition')
  return [
    ...(different.length > 0
      ? sentences([`NOT AS THE PLAN PREDICTS: ${count(different.length)} of ${many}`], 'danger')
      : sentences(
          partitions.length === 0 ? [] : [`${many}: leader, loss and assignment are as the plan predicts.`],
          'ok',
        )),
    ...listed(reasonLines(remarks, false), 'warning'),
    ...reportView({ report, plan, salvage: null }, all, failures),
  ]
}

/** How a front end stops a broker of the copy, and how it starts one as after a kill. */
export interface ChangeKeys {
  readonly stop: string
  readonly startKilled: string
}

/** What a change of the copy did: new alarms, then leaders that came and went and records that are gone, worst first. */
export function changeView(result: ChangeResult, all: boolean, keys: ChangeKeys): Document {
  const { change, happened, partitions, alarms } = result
  const title = `THEN ${changeText(change)}:`
  if (!happened) return [{ heading: `${title} not possible, ${whyNotPossible(result, keys.stop)}` }]
  const remarks = [...partitions]
    .sort((a, b) => gravity(b) - gravity(a))
    .flatMap((changed): Remark[] => {
      const { topic, partition, onlyCopyDeleted } = changed
      const text = changedText(changed)
      return text === null ? [] : [{ topic, partition, code: onlyCopyDeleted ? 'deleted' : 'leader', text }]
    })
  return [
    { heading: `${title} ${changeSummary(partitions)}` },
    ...alarms.flatMap(({ text, commands = [] }) => [
      ...listed([`ALARM: ${text}`], 'danger'),
      ...commands.map((command) => ({ line: [{ text: `    ${command}`, token: 'key' as const }] })),
    ]),
    ...sentences(changeCaveats(result, keys.startKilled), 'muted'),
    ...listed(reasonLines(remarks, all, (remark) => `${partitionName(remark)}: ${remark.text}`)),
  ]
}

/** Deleted copies, then lost records, then partitions that have lost their leader. */
function gravity({ lost, leader, leaderBefore }: ChangedPartition): number {
  if (lost.all) return Number.MAX_SAFE_INTEGER
  if (lost.atLeast > 0) return 2 + lost.atLeast
  return leader === null && leaderBefore !== null ? 2 : leader !== leaderBefore ? 1 : 0
}

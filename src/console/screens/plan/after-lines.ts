import type { PartitionState } from '../../../kafka/cluster/snapshot.js'
import { brokerList } from '../../../lib/text/wording.js'
import { type AfterElection, afterElection } from '../../../recovery/diagnosis/after-election.js'
import type { AppView } from '../../app/screen.js'
import { barParts } from '../../components/progress-bar.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import { type Line, type Span, span } from '../../engine/layout/line.js'
import { factLines } from '../../engine/layout/sentence.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { FinishedRun } from '../../model/run-progress.js'

/** Columns. */
const BAR = 20

/** Once for each report and reading: every frame asks. */
const known = new WeakMap<
  FinishedRun['report'],
  { readonly of: readonly PartitionState[]; readonly after: AfterElection }
>()

/**
 * `Followers in sync  [####....]  18 of 26, not yet on 1 2`, and the same of preferred leaders: what the cluster does by itself after an election, as the
 * refreshes read it. Nothing before the first of them.
 */
export function afterLines(run: FinishedRun, { data, body, look }: AppView<ConsoleData>): Line[] {
  const { snapshot, fullReadAt } = data.watched
  if (snapshot === null || fullReadAt === null || fullReadAt <= run.endedAt) return []
  if (snapshot.clusterId !== run.plan.clusterId) return []
  const { partitions, followers, inSync, preferred, missingOn } = stateAfter(run, snapshot.partitions)
  if (partitions === 0) return []
  const line = (name: string, done: number, all: number, more: string): Line[] => {
    const bar = barParts(all === 0 ? 1 : done / all, BAR, look.glyphs, done > 0 ? 1 : 0)
    const picture = look.profile.screenReader || body.columns < 76 ? '' : `[${bar.done}${bar.left}]  `
    const count: Span = span(done === all ? 'ok' : 'warning', `${wholeNumber(done)} of ${wholeNumber(all)}`)
    return factLines([span('muted', `${name}  ${picture}`), count, ...(more === '' ? [] : [more])], body.columns, '')
  }
  return [
    ...line(
      'Followers in sync again',
      inSync,
      followers,
      missingOn.length === 0 ? '' : `, not yet on ${brokerList(missingOn)}`,
    ),
    ...line('Led by preferred leader', preferred, partitions, ''),
  ]
}

function stateAfter({ report }: FinishedRun, partitions: readonly PartitionState[]): AfterElection {
  const last = known.get(report)
  if (last?.of === partitions) return last.after
  const elected = report.outcome.filter(({ result }) => result === 'elected')
  const after = afterElection(elected, { partitions })
  known.set(report, { of: partitions, after })
  return after
}

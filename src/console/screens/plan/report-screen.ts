import { isDone } from '../../../election/apply/report.js'
import { type ClusterSnapshot, groupByTopic, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { commandText } from '../../../lib/text/command-text.js'
import { brokerList, count, counted } from '../../../lib/text/wording.js'
import { type Block, type Document, facts, sentences } from '../../../views/document.js'
import { ANYWHERE, keptReportView } from '../../../views/report.js'
import { documentScreen, lastOf } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import { copySequence } from '../../engine/terminal/sequences.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { FinishedRun } from '../../model/run-progress.js'
import type { ConsoleServices } from '../../model/services.js'
import { nextStepView } from '../../steps/step-lines.js'
import { openPlan } from './draft/open-plan.js'
import { REPORT_SCREEN } from './run/runs.js'

/** Up to so many partitions, each has its own sentences. Those of more are grouped, since a screen wraps them all at once. */
const EXPLAINED = 2_000

/** The report of the last election of this console, or of an earlier one, as `history show` prints it. */
export function reportScreen(services: ConsoleServices): Screen<ConsoleData> {
  const since = lastOf<Block>()
  return documentScreen<ConsoleData>({
    id: REPORT_SCREEN,
    title: 'Report',
    parts: (view) => [shownRun(view), view.data.watched.snapshot?.clusterId],
    document(view) {
      const run = shownRun(view)
      if (run === null) return []
      const { place, watched } = view.data
      // An earlier election may be of another cluster, to which this console's options do not connect.
      const commands =
        watched.snapshot?.clusterId === run.plan.clusterId ? place : { ...ANYWHERE, program: place.program }
      const { saved } = run
      return [
        ...sentences(
          [saved !== null && 'problem' in saved ? `The report is not saved: ${saved.problem}` : null],
          'danger',
        ),
        ...keptReportView(run, run.unreadDisks, commands, run.report.outcome.length <= EXPLAINED),
        ...sentences([saved !== null && 'path' in saved ? `This report: ${saved.path}` : null], 'muted'),
      ]
    },
    headTitle: () => 'Now',
    head(view) {
      const run = shownRun(view)
      const { data } = view
      const { snapshot, fullReadAt } = data.watched
      if (run === null || snapshot?.clusterId !== run.plan.clusterId) return []
      const isReadSince = fullReadAt !== null && fullReadAt > run.endedAt
      return [
        ...(isEarlier(view) ? [] : nextStepView(data)),
        ...(isReadSince ? since([run, snapshot.partitions], () => afterElection(withResult(run, true), snapshot)) : []),
      ]
    },
    empty: 'No election has finished here yet. E lists earlier ones.',
    actions: [
      {
        id: 'report.copy',
        keys: ['y'],
        label: 'copy the command that shows what was saved',
        hint: 'copy command',
        hintOrder: 20,
        scope: REPORT_SCREEN,
        enabled: (view) => shownRun(view)?.salvage != null || 'nothing was saved',
        run(view) {
          const line = commandText([
            ...view.data.place.program,
            'salvage',
            'show',
            shownRun(view)?.salvage?.folder ?? '',
          ])
          view.control.send(copySequence(line))
          view.control.notice(`Copied: ${line}`, 'ok')
        },
      },
      {
        id: 'report.again',
        keys: ['r'],
        label: 'plan again what has no leader yet',
        changes: true,
        hint: 'plan again',
        hintOrder: 10,
        scope: REPORT_SCREEN,
        enabled: (view) =>
          isEarlier(view)
            ? 'an earlier election: Partitions (1) shows what is offline now'
            : view.data.finished?.report.outcome.some((outcome) => !isDone(outcome)) ||
              'every partition of this run has a leader',
        run({ control, data }) {
          const partitions = withResult(data.finished, false)
          const title = `${counted(partitions.length, 'partition')} without a leader after the last run`
          openPlan(control, services, { title, partitions })
        },
      },
    ],
  })
}

function shownRun(view: AppView<ConsoleData>): FinishedRun | null {
  return isEarlier(view) ? view.data.openedRun : view.data.finished
}

function isEarlier({ view }: AppView<ConsoleData>): boolean {
  return view.params.run !== undefined
}

/** The partitions that have a leader by this report, or those that have none. */
function withResult(run: FinishedRun | null, isLed: boolean): TopicPartition[] {
  return (run?.report.outcome ?? []).flatMap(({ topic, partition, result }) =>
    isDone({ result }) === isLed ? { topic, partition } : [],
  )
}

/** How far the elected partitions are back to what they were. One pass, since they may be 100,000 of 200,000. */
export function afterElection(
  elected: readonly TopicPartition[],
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
): Document {
  const wanted = new Map(
    [...groupByTopic(elected)].map(([topic, some]) => [topic, new Set(some.map(({ partition }) => partition))]),
  )
  const found = partitions.filter(({ topic, partition }) => wanted.get(topic)?.has(partition))
  if (found.length === 0) return []
  const followers = found.reduce(
    (sum, { replicas, leader }) => sum + replicas.filter((broker) => broker !== leader).length,
    0,
  )
  const behind = found.flatMap(({ replicas, leader, isr }) =>
    replicas.filter((broker) => broker !== leader && !isr.includes(broker)),
  )
  const where = behind.length === 0 ? '' : `, not yet on ${brokerList([...new Set(behind)].sort((a, b) => a - b))}`
  const preferred = found.filter(({ leader, replicas }) => leader === replicas[0]).length
  return facts(
    [
      'Followers in sync again',
      `${count(followers - behind.length)} of ${count(followers)}${where}`,
      where === '' ? 'ok' : 'warning',
    ],
    ['Led by preferred leader', `${count(preferred)} of ${count(found.length)}`],
  )
}

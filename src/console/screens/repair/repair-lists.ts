import type { GateHold } from '../../../assessment/repair/gate.js'
import { isInSync, type ReplicaProgress } from '../../../assessment/repair/progress.js'
import { byTopicPartition, partitionName } from '../../../kafka/cluster/snapshot.js'
import { sentences } from '../../../views/document.js'
import type { Column } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import { gateText, RETURN_COLUMNS, returnText } from '../../../views/repair-progress.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { ActionContext, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { openCompare } from '../compare/open-compare.js'
import { openRow } from '../listing/open-row.js'
import { planForGate, repairAction, undoWriteOffs, writeOff } from './repair-actions.js'
import { REPAIR_GATE_SCREEN, REPAIR_RETURN_SCREEN, repairIn } from './repair-state.js'

interface HoldRow extends GateHold {
  readonly isWrittenOff?: true
}

const COPIES: Readonly<Record<GateHold['otherCopies'], string>> = {
  yes: 'others have a copy: elect',
  no: 'NO other copy',
  unknown: 'unknown: replicas unread',
}

const HOLD_COLUMNS: readonly Column<HoldRow>[] = [
  { title: 'PARTITION', cut: 'middle', cell: partitionName },
  {
    title: 'THIS BROKER',
    cut: 'end',
    cell({ isWrittenOff, reason, namedIn }) {
      if (isWrittenOff) return span('danger', 'WRITTEN OFF')
      return reason === 'named' ? `in ${namedIn.join(', ')}` : 'ELR unknown'
    },
  },
  {
    title: 'OTHER COPIES',
    cell: ({ otherCopies }) => span(otherCopies === 'yes' ? 'plain' : 'danger', COPIES[otherCopies]),
  },
]

/** The partitions that block a start with an empty disk. They are elected, or written off by name. */
export function gateScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = lastOf<HoldRow>()
  const id = REPAIR_GATE_SCREEN
  return listScreen<ConsoleData, HoldRow>({
    id,
    title: 'What blocks the start',
    key: partitionName,
    sorts: [{ id: 'name', label: 'by name', compare: null }],
    all(view) {
      const { holds = [], writtenOff = [] } = repairIn(view)?.gate ?? {}
      return rows([repairIn(view)?.gate], () => [
        ...holds,
        ...writtenOff.map((hold): HoldRow => ({ ...hold, isWrittenOff: true })),
      ])
    },
    columns: () => HOLD_COLUMNS,
    head(view) {
      const repair = repairIn(view)
      return repair === null ? [] : sentences(gateText(repair), repair.gate.open ? 'plain' : 'danger')
    },
    empty: (view) => (repairIn(view) === null ? 'Reading the directory.' : 'No partition blocks the start.'),
    actions(rowsOf) {
      /** Those that are marked, else the one under the cursor; without what is written off already. */
      const chosen = (context: ActionContext<ConsoleData>): HoldRow[] => {
        const shown = rowsOf(context).rows
        const marked = shown.filter((hold) => context.list.marks.has(partitionName(hold)))
        const some = marked.length > 0 ? marked : shown.filter((hold) => partitionName(hold) === context.row)
        return some.filter(({ isWrittenOff }) => !isWrittenOff)
      }
      const key = (name: string, hint: string, hintOrder: number) => ({
        keys: [name],
        hint,
        hintOrder,
        changes: true as const,
      })
      const plan = 'plan an election for the partitions that have another copy'
      const giveUp = 'write off these partitions: give up ALL their records, so that the broker can start'
      return [
        {
          ...repairAction(id, 'plan', plan, (repair, { control }) => planForGate(control, services, repair)),
          ...key('p', 'plan these', 10),
        },
        {
          ...repairAction(id, 'writeOff', giveUp, (repair, context) =>
            writeOff(context.control, repair, chosen(context)),
          ),
          ...key('X', 'write off', 20),
          enabled: (context) => chosen(context).length > 0 || 'select or mark a partition that blocks the start',
        },
        {
          ...repairAction(id, 'takeBack', 'undo all write-offs', (repair, { control }) =>
            undoWriteOffs(control, repair),
          ),
          ...key('U', 'undo write-offs', 30),
          enabled: (context) => (repairIn(context)?.choices.writtenOff.size ?? 0) > 0,
        },
      ]
    },
  })
}

/** Each replica of the directory, with its log end against its leader's. */
export function returnScreen(): Screen<ConsoleData> {
  const rank = (one: ReplicaProgress): number => (isInSync(one) ? 2 : one.state === 'catchingUp' ? 1 : 0)
  const none: readonly ReplicaProgress[] = []
  const names = { label: 'compare its replicas', hint: 'compare' }
  return listScreen<ConsoleData, ReplicaProgress>({
    id: REPAIR_RETURN_SCREEN,
    title: 'Replicas of a repaired directory',
    key: partitionName,
    markable: false,
    sorts: [
      { id: 'waiting', label: 'replicas that are behind first', compare: (a, b) => rank(a) - rank(b) },
      { id: 'name', label: 'by name', compare: byTopicPartition },
    ],
    all: (view) => repairIn(view)?.progress.replicas ?? none,
    columns: () => RETURN_COLUMNS,
    headTitle: ({ view: { params } }) => `${params.logDir} on broker ${params.broker}`,
    head(view) {
      const repair = repairIn(view)
      return sentences([repair && returnText(repair.progress)])
    },
    empty: (view) =>
      repairIn(view) === null ? 'Reading the directory.' : 'No partition is known to have been in this directory.',
    actions: () => [openRow(REPAIR_RETURN_SCREEN, names, (row, { control }) => openCompare(control, row))],
  })
}

import type { GateHold } from '../../../assessment/repair/gate.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { gateText } from '../../../views/repair-lines.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import type { Rows } from '../../state/rows.js'
import { planForGate, setWrittenOff, writeOff } from './repair-actions.js'
import { REPAIR_GATE_SCREEN, repairStateOf } from './repair-state.js'

type Context = ActionContext<ConsoleData>

interface HoldRow {
  readonly hold: GateHold
  readonly writtenOff: boolean
}

/** What keeps the gate of a repair shut, partition by partition; what no one else has can be written off by name. */
export function gateScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = lastOf<HoldRow>()
  const gateOf = ({ data, view }: AppView<ConsoleData>) => repairStateOf(data, view)?.repair?.gate
  return listScreen<ConsoleData, HoldRow>({
    id: REPAIR_GATE_SCREEN,
    title: 'What blocks the start',
    key: ({ hold }) => partitionName(hold),
    sorts: [{ id: 'name', label: 'by name', compare: null }],
    all(view) {
      const gate = gateOf(view)
      return rows([gate], () => [
        ...(gate?.holds ?? []).map((hold) => ({ hold, writtenOff: false })),
        ...(gate?.writtenOff ?? []).map((hold) => ({ hold, writtenOff: true })),
      ])
    },
    columns: () => [
      { title: 'partition', min: 16, want: 'rest', cut: 'middle', cell: ({ hold }) => partitionName(hold) },
      {
        title: 'role of the broker',
        min: 18,
        want: 20,
        cell: (row) => span(row.writtenOff ? 'danger' : 'plain', whyText(row)),
      },
      {
        title: 'other copies',
        min: 18,
        want: 28,
        cell: ({ hold }) => span(hold.otherCopies === 'yes' ? 'plain' : 'danger', COPIES[hold.otherCopies]),
      },
    ],
    head({ data, view, body }) {
      const repair = repairStateOf(data, view)?.repair
      if (repair == null) return []
      return gateText(repair).flatMap((text) => sentenceLines(text, body.columns, repair.gate.open ? 'ok' : 'danger'))
    },
    empty: (view) => (gateOf(view) === undefined ? 'not read yet' : 'No partition blocks the start.'),
    actions: (rowsOf) => [
      {
        id: 'repair-gate.plan',
        keys: ['p'],
        label: 'plan an election for the partitions that have another copy',
        changes: true,
        hint: 'plan these',
        hintOrder: 10,
        scope: REPAIR_GATE_SCREEN,
        run: ({ control, data, view }) => {
          const state = repairStateOf(data, view)
          if (state !== null) planForGate(control, services, state)
        },
      },
      {
        id: 'repair-gate.writeOff',
        keys: ['X'],
        label: 'write off these partitions: give up ALL their records, so that the broker can start',
        changes: true,
        hint: 'write off',
        hintOrder: 20,
        scope: REPAIR_GATE_SCREEN,
        enabled: (context) => chosen(context, rowsOf).length > 0 || 'select or mark a partition that blocks the start',
        run: async (context) => {
          const state = repairStateOf(context.data, context.view)
          if (state !== null) await writeOff(context.control, state, chosen(context, rowsOf))
        },
      },
      {
        id: 'repair-gate.takeBack',
        keys: ['U'],
        label: 'undo all write-offs',
        changes: true,
        hint: 'undo write-offs',
        hintOrder: 30,
        scope: REPAIR_GATE_SCREEN,
        enabled: ({ data, view }) => (repairStateOf(data, view)?.writtenOff.size ?? 0) > 0,
        run: ({ control, data, view }) => {
          const state = repairStateOf(data, view)
          if (state !== null) setWrittenOff(control, state, [])
        },
      },
    ],
  })
}

/** Those that are marked, else the one under the cursor; without what is written off already. */
function chosen(context: Context, rowsOf: (view: AppView<ConsoleData>) => Rows<HoldRow>): GateHold[] {
  const { rows } = rowsOf(context)
  const marked = rows.filter(({ hold }) => context.list.marks.has(partitionName(hold)))
  const under = rows.filter(({ hold }) => partitionName(hold) === context.row)
  return (marked.length > 0 ? marked : under).flatMap(({ hold, writtenOff }) => (writtenOff ? [] : [hold]))
}

const COPIES: Readonly<Record<GateHold['otherCopies'], string>> = {
  yes: 'others have a copy: elect',
  no: 'NO other copy',
  unknown: 'unknown: replicas unread',
}

function whyText({ hold, writtenOff }: HoldRow): string {
  if (writtenOff) return 'WRITTEN OFF'
  return hold.reason === 'named' ? `in ${hold.namedIn.join(', ')}` : 'ELR unknown'
}

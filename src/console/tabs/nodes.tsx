import { useMemo } from 'react'
import type { Assessment } from '../../assessment/assessment.js'
import { replacedDisks, replacedDiskText } from '../../incident/detectors/replaced-disks.js'
import { type Broker, type ClusterSnapshot, controllerRole, SHOWN_WITH_BROKERS } from '../../kafka/cluster/snapshot.js'
import type { SupervisedNode } from '../../kafka/cluster/supervised-node.js'
import { type VoterState, voterStateOf } from '../../kafka/cluster/voters.js'
import { replicationCounts } from '../../kafka/replication/in-sync.js'
import { count, counted } from '../../lib/text/wording.js'
import { type Document, type Fact, facts, sentences } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { type Span, span } from '../../views/layout/line.js'
import { type DirectoryRow, isFailed } from '../../views/log-dirs.js'
import { stepNumbers } from '../../views/step-numbers.js'
import { supervisedLabel, supervisedSentences } from '../../views/supervised-nodes.js'
import { votersView } from '../../views/voters.js'
import { DetailsTab } from '../components/details-tab.js'
import { useConsole } from '../hooks/use-console.js'
import { useDirectories } from '../hooks/use-directories.js'
import type { ConsoleData } from '../model/console-data.js'

interface NodeRow {
  readonly id: number
  /** Null if the node is not a known broker, as with a dedicated controller. */
  readonly broker: Broker | null
  readonly controller: ReturnType<typeof controllerRole>
  /** Null: the quorum does not report it as a voter. */
  readonly voter: VoterState | null
  readonly leads: number
  readonly directories: readonly DirectoryRow[]
  readonly supervised: SupervisedNode | undefined
}

const keyOf = ({ id }: NodeRow): string => String(id)

/** The brokers and the controllers, by id. */
export function NodesTab({ show }: { readonly show: (title: string, document: Document) => void }) {
  const { data } = useConsole()
  const { snapshot } = data.watched
  const directories = useDirectories()
  const supervised = data.steps.assessment?.reading.supervised
  const rows = useMemo(() => {
    if (snapshot === null) return []
    const { brokers, quorum, nodes = [] } = snapshot
    const { ledBy } = replicationCounts(snapshot)
    const voters = new Map(quorum?.voters.map((voter) => [voter.id, voterStateOf(voter, quorum)]))
    const ids = [...brokers, ...(quorum?.voters ?? []), ...nodes]
      .map(({ id }) => id)
      .concat([...(supervised?.keys() ?? [])])
    return [...new Set(ids)]
      .sort((a, b) => a - b)
      .map(
        (id): NodeRow => ({
          id,
          broker: brokers.find((broker) => broker.id === id) ?? null,
          controller: controllerRole(id, snapshot),
          voter: voters.get(id) ?? null,
          leads: ledBy.get(id) ?? 0,
          directories: directories.filter(({ broker }) => broker === id),
          supervised: supervised?.get(id),
        }),
      )
  }, [snapshot, directories, supervised])
  return (
    <DetailsTab
      title={
        snapshot === null ? 'Nodes' : `${counted(snapshot.brokers.length, 'broker')}; ${controllersText(snapshot)}`
      }
      columns={COLUMNS}
      details={(row) => (row === undefined ? ['Details', []] : [`Node ${row.id}`, detailsOf(row, data)])}
      {...{ rows, keyOf, show }}
    />
  )
}

/** With ZooKeeper there is one controller, which is a broker. */
function controllersText({ quorum, controller }: ClusterSnapshot): string {
  const active = quorum === null ? controller : (quorum.leader ?? 'none')
  const voters = quorum === null ? '' : `${counted(quorum.voters.length, 'voter')}; `
  if (active === 'none') return `${voters}NO ACTIVE CONTROLLER`
  return `${voters}${typeof active === 'number' ? `controller ${active} is active` : 'the active controller is unknown'}`
}

const COLUMNS: readonly Column<NodeRow>[] = [
  { title: 'NODE', align: 'right', cell: ({ id }) => String(id) },
  { title: 'STATE', cell: stateCell },
  { title: 'BROKER', cut: 'middle', drop: 2, cell: ({ broker }) => (broker === null ? '-' : addressOf(broker)) },
  { title: 'CONTROLLER', cell: ({ controller }) => controller ?? '-' },
  { title: 'RACK', cut: 'end', drop: 3, cell: ({ broker }) => broker?.rack ?? '-' },
  { title: 'DISKS', cell: disksCell },
  { title: 'LEADS', align: 'right', drop: 1, cell: ({ broker, leads }) => (broker === null ? '-' : count(leads)) },
]

const VOTER_STATES: Readonly<Record<VoterState, string>> = {
  leader: 'up',
  follower: 'up',
  behind: 'behind',
  replaced: 'cannot vote',
  down: 'down',
}

function stateCell({ broker, voter, supervised }: NodeRow): Span {
  const state = broker?.state ?? (voter === null ? 'unknown' : VOTER_STATES[voter])
  const words = [state === 'up' ? state : state.toUpperCase(), supervisedLabel(supervised)].filter(Boolean).join(', ')
  return span(state === 'up' ? 'ok' : state === 'down' ? 'offline' : 'warning', words)
}

function disksCell({ broker, directories }: NodeRow): Span {
  const failed = directories.filter(isFailed).length
  if (failed > 0) return span('danger', `${failed} FAILED`)
  if (broker === null) return '-'
  return directories.some(({ standing }) => standing.kind === 'online') ? 'online' : span('unknown', 'unknown')
}

function addressOf({ host, port }: Broker): string {
  return host === null ? 'not reported' : `${host}:${port ?? '?'}`
}

const STATE_TEXTS: Partial<Record<Broker['state'], string>> = {
  fenced: 'It answers, but its heartbeats do not reach the controller.',
  unreachable: 'The cluster counts on it, but it does not answer this machine. It may still be elected.',
}

function detailsOf({ id, broker, controller, supervised }: NodeRow, { watched, outage, steps }: ConsoleData): Document {
  const { snapshot } = watched
  if (snapshot === null) return []
  const declared = (steps.assessment?.incident.remembered.declarations ?? []).filter(
    (fact) => fact.broker === id && fact.by === 'operator' && fact.phase !== 'past',
  )
  const replaced = replacedDisks(snapshot)?.find((disk) => disk.broker === id)
  const unread = snapshot.problems.flatMap(({ code, text }) => (SHOWN_WITH_BROKERS.has(code) ? [] : text))
  return [
    ...facts(
      ...(outage?.alarms ?? []).map(({ broker: of, text }): Fact | null =>
        of === id ? ['ALARM', text, 'danger'] : null,
      ),
      broker && ['Broker', `${addressOf(broker)}, ${broker.state}. ${STATE_TEXTS[broker.state] ?? ''}`.trim()],
      broker?.error ? ['Error', broker.error, 'warning'] : null,
      ...supervisedSentences(id, supervised).map((text): Fact => ['Host', text, 'warning']),
      ...declared.map(({ disks, logDir, contradiction }): Fact => {
        const text = `${logDir ?? 'All disks'} declared ${disks}`
        return contradiction ? ['Disks', `${text}, but ${contradiction}`, 'danger'] : ['Disks', text]
      }),
      replaced ? ['Replaced', replacedDiskText(replaced), 'warning'] : null,
      ...stepsOfNode(id, steps.assessment),
    ),
    ...(controller === null ? [] : votersView(snapshot)),
    ...sentences(
      [...new Set([...unread, ...(outage?.problems ?? [])])].map((text) => `Not read: ${text}`),
      'warning',
    ),
  ]
}

/** The remaining steps about a node. Only a ready one reads as an instruction, since an early start can delete records. */
export function stepsOfNode(id: number, assessment: Assessment | null): Fact[] {
  if (assessment === null) return []
  const numberOf = stepNumbers(assessment)
  return assessment.steps.flatMap((step): Fact[] => {
    const { broker, state, title } = step
    const label = `Step ${numberOf(step)}`
    return broker !== id ? [] : [state === 'ready' ? [label, title] : [label, `Not yet: ${title}`, 'muted']]
  })
}

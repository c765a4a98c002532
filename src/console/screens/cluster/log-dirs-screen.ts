import { type ListedDirectory, listDirectories } from '../../../incident/directories.js'
import { NOTHING_SEEN, type SeenCluster } from '../../../incident/seen-placements.js'
import type { ClusterSnapshot, PartitionState } from '../../../kafka/cluster/snapshot.js'
import { bytesText, clockText, wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import type { Token } from '../../../views/layout/line.js'
import { span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { openRow } from '../listing/open-row.js'
import { openRepair, repairKey } from '../repair/repair-state.js'

const LOG_DIRS_SCREEN = 'log-dirs'
/** What is offline because of one of them. */
export const DIR_SCREEN = 'dir'

/** As wide as what all of them hold: there are few, and no number is cut. */
function columnsFor(rows: readonly DirRow[], width: number): readonly Column<DirRow>[] {
  const widest = (least: number, of: (row: DirRow) => string) => Math.max(least, ...rows.map((row) => of(row).length))
  const free = widest(4, freeText)
  const state = widest(5, stateText)
  const path = Math.min(
    24,
    widest(13, (row) => row.path),
  )
  return [
    { title: 'broker', min: 6, want: 6, align: 'right', cell: ({ broker }) => String(broker) },
    {
      title: 'log directory',
      min: width < 76 ? 13 : path,
      want: 'rest',
      cut: 'middle',
      cell: (row) => row.path,
    },
    { title: 'state', min: state, want: state, cell: (row) => span(TOKENS[row.standing], stateText(row)) },
    { title: 'free', min: free, want: free, align: 'right', drop: 1, cell: freeText },
    {
      title: 'replicas',
      min: 8,
      want: 8,
      align: 'right',
      drop: 2,
      cell: ({ dir }) => (dir?.replicaCount == null ? '?' : wholeNumber(dir.replicaCount)),
    },
    {
      title: 'offline here',
      min: 13,
      want: 13,
      align: 'right',
      cell: ({ dir, offline }) =>
        offline === null ? '?' : dir?.state === 'online' ? '-' : wholeNumber(offline.length),
    },
  ]
}

/** A reported or recorded log directory. */
interface DirRow extends Omit<ListedDirectory, 'standing'> {
  readonly path: string
  /** returning: it has lost replicas that are not in sync again. gone: its broker answers without it. */
  readonly standing: 'failed' | 'untold' | 'returning' | 'online' | 'brokerDown' | 'gone'
  /** The partitions whose replicas are offline because of it. Null: unknown. */
  readonly offline: readonly PartitionState[] | null
}

type Standing = DirRow['standing']

const STANDINGS: Readonly<Record<ListedDirectory['standing']['kind'], Standing>> = {
  online: 'online',
  failed: 'failed',
  missing: 'gone',
  brokerDown: 'brokerDown',
  answersError: 'untold',
  notAllowed: 'untold',
  notTold: 'untold',
}

const rows = lastOf<DirRow>()

/** Failed ones first, then those that were not reported, and those on their way back. */
export function dirRows({ watched: { snapshot }, noted }: Pick<ConsoleData, 'watched' | 'noted'>): readonly DirRow[] {
  return rows([snapshot, noted], () => (snapshot === null ? [] : rowsFrom(snapshot, noted ?? NOTHING_SEEN)))
}

/** Failed directories, with those that had failed before their broker went down: a stop repairs nothing. */
export function failedDirRows(data: Pick<ConsoleData, 'watched' | 'noted'>): readonly DirRow[] {
  return dirRows(data).filter(
    ({ standing, recorded }) => standing === 'failed' || (standing === 'brokerDown' && recorded?.lost != null),
  )
}

function rowsFrom(snapshot: ClusterSnapshot, seen: SeenCluster): DirRow[] {
  const found = snapshot.brokers.flatMap((broker) => {
    const listed = listDirectories(broker, snapshot, seen)
    const failed = listed.filter(({ dir }) => dir !== null && dir.state !== 'online')
    return listed.flatMap((one): DirRow | [] => {
      const { path, recorded } = one
      if (path === null) return []
      const standing = STANDINGS[one.standing.kind]
      if (standing === 'online') return { ...one, path, standing: recorded?.lost ? 'returning' : standing, offline: [] }
      // The offline replicas of a running broker are those of its failed directories.
      const isOnly = broker.state === 'up' && failed.length === 1 && failed[0] === one
      const offline = isOnly ? snapshot.partitions.filter((state) => state.offlineReplicas.includes(broker.id)) : null
      return { ...one, path, standing, offline }
    })
  })
  return found.sort((a, b) => ORDER[a.standing] - ORDER[b.standing])
}

const ORDER: Readonly<Record<Standing, number>> = {
  failed: 0,
  untold: 1,
  gone: 2,
  returning: 2,
  brokerDown: 3,
  online: 4,
}

function stateText({ dir, standing, recorded }: DirRow): string {
  switch (standing) {
    case 'failed':
      return 'FAILED'
    case 'untold':
      return 'not reported'
    case 'gone':
      return 'removed'
    case 'brokerDown':
      return recorded?.lost ? 'down, had FAILED' : 'broker down'
    case 'returning':
      return 'catching up'
    case 'online':
      return dir?.cordoned ? 'online, cordoned' : 'online'
  }
}

function freeText({ dir }: DirRow): string {
  const { usableBytes = null, totalBytes = null } = dir ?? {}
  if (usableBytes === null) return '?'
  return totalBytes === null ? bytesText(usableBytes) : `${bytesText(usableBytes)} of ${bytesText(totalBytes)}`
}

export function logDirsScreen(): Screen<ConsoleData> {
  return listScreen<ConsoleData, DirRow>({
    id: LOG_DIRS_SCREEN,
    title: 'Log dirs',
    key: repairKey,
    markable: false,
    sorts: [
      { id: 'failed', label: 'failed first', compare: null },
      { id: 'free', label: 'least free first', compare: (a, b) => freeOf(a) - freeOf(b) },
    ],
    all: ({ data }) => dirRows(data),
    columns: columnsFor,
    empty: ({ data: { watched } }) => {
      if (watched.snapshot === null) return 'reading'
      return watched.snapshot.logDirs === null ? 'log directories were not read' : 'none'
    },
    details: (row, { body }) => (row === null ? [] : sentenceLines(detailText(row), body.columns)),
    detailRows: (width) => (width < 76 ? 5 : 3),
    notes: ({ data: { notingProblem }, body }) =>
      notingProblem === null
        ? []
        : sentenceLines(
            `The contents of a directory that fails will be unknown: ${notingProblem}`,
            body.columns,
            'warning',
          ).slice(0, 3),
    actions: () => [
      openRow(
        LOG_DIRS_SCREEN,
        { label: 'diagnosis and repair of this directory, step by step', hint: 'repair' },
        (row, { data, control }) => {
          const found = dirRows(data).find((dir) => repairKey(dir) === row)
          if (found !== undefined) openRepair(control, found)
        },
      ),
      {
        id: 'log-dirs.offline',
        keys: ['o'],
        label: 'what is offline because of this directory',
        hint: 'what is offline',
        hintOrder: 20,
        scope: LOG_DIRS_SCREEN,
        enabled: ({ data, row }) => {
          const found = dirRows(data).find((dir) => repairKey(dir) === row)
          if (found === undefined) return false
          if (found.offline === null) return 'the replicas of this directory are unknown: enter shows what was recorded'
          return found.offline.length > 0 || 'no replica of this directory is offline'
        },
        run: ({ row, control }) => {
          if (row !== null) control.open(DIR_SCREEN, { dir: row })
        },
      },
    ],
  })
}

function freeOf({ dir }: DirRow): number {
  return dir?.usableBytes ?? Number.POSITIVE_INFINITY
}

const TOKENS: Readonly<Record<Standing, Token>> = {
  failed: 'danger',
  untold: 'unknown',
  gone: 'warning',
  returning: 'warning',
  brokerDown: 'unknown',
  online: 'plain',
}

function detailText({ broker, path, dir, standing, recorded: noted, offline }: DirRow): string {
  const { error = null, cordoned = false } = dir ?? {}
  const why = error === null ? '' : ` (${error})`
  const seen =
    noted?.replicas == null
      ? ''
      : ` At ${clockText(noted.seenAt)} the directory held ${wholeNumber(noted.replicas.length)} replicas.`
  switch (standing) {
    case 'online':
      return cordoned ? `${path} on broker ${broker} is cordoned: it works, but takes no new replicas.` : ''
    case 'returning':
      return `${path} is online, but its ${wholeNumber(noted?.lost?.replicas.length ?? 0)} lost replicas are not all in sync yet. Press enter for the steps.`
    case 'gone':
      return `Broker ${broker} no longer has ${path} in log.dirs.${seen} Press enter for the steps.`
    case 'brokerDown':
      return noted?.lost
        ? `Broker ${broker} is down. ${path} FAILED before that (${clockText(noted.lost.since)}), with ${wholeNumber(noted.lost.replicas.length)} replicas. Press enter to repair it.`
        : `Broker ${broker} is down, so the state of ${path} is unknown.${seen}`
    case 'failed':
    case 'untold': {
      const said =
        standing === 'failed'
          ? `Broker ${broker} reports ${path} offline${why}. Read the broker's log first.`
          : `Broker ${broker} did not report the state of ${path}${why}.`
      if (offline === null) return `${said}${seen} Press enter for what is known, and the repair.`
      const leaderless = offline.filter(({ leader }) => leader === null).length
      const replicas = `${wholeNumber(offline.length)} ${offline.length === 1 ? 'replica is' : 'replicas are'} offline. Partitions without a leader: ${wholeNumber(leaderless)}.`
      return `${said} ${replicas} Press enter to repair the directory.`
    }
  }
}

import { findPartition } from '../../../kafka/cluster/partition-map.js'
import type { ClusterSnapshot, LogDir, TopicPartition } from '../../../kafka/cluster/snapshot.js'
import type { NotedDirectory } from '../../../recovery/repair/note-directories.js'
import { offlineBecauseOf } from '../../../recovery/use-cases/offline-log-dirs.js'
import { type ListColumn, listScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import { bytesText, clockText, wholeNumber } from '../../engine/layout/amounts.js'
import { span } from '../../engine/layout/line.js'
import { sentenceLines } from '../../engine/layout/sentence.js'
import type { Token } from '../../engine/terminal/theme.js'
import type { ConsoleData } from '../../model/console-data.js'
import { openRow } from '../listing/open-row.js'
import { openRepair, repairKey } from '../repair/repair-state.js'

const LOG_DIRS_SCREEN = 'log-dirs'
/** What is offline because of one of them. */
export const DIR_SCREEN = 'dir'

/** As wide as what all of them hold: there are few, and no number is cut. */
function columnsFor(rows: readonly DirRow[], width: number): readonly ListColumn<DirRow>[] {
  const widest = (least: number, of: (row: DirRow) => string) => Math.max(least, ...rows.map((row) => of(row).length))
  const free = widest(4, freeText)
  const state = widest(5, stateText)
  const path = Math.min(
    24,
    widest(13, ({ dir }) => dir.path),
  )
  return [
    { title: 'broker', min: 6, want: 6, align: 'right', cell: ({ dir }) => String(dir.broker) },
    {
      title: 'log directory',
      min: width < 76 ? 13 : path,
      want: 'rest',
      cut: 'middle',
      cell: ({ dir }) => dir.path,
    },
    { title: 'state', min: state, want: state, cell: (row) => span(TOKENS[row.standing], stateText(row)) },
    { title: 'free', min: free, want: free, align: 'right', drop: 1, cell: freeText },
    {
      title: 'replicas',
      min: 8,
      want: 8,
      align: 'right',
      drop: 2,
      cell: ({ dir }) => (dir.replicaCount === null ? '?' : wholeNumber(dir.replicaCount)),
    },
    {
      title: 'offline here',
      min: 13,
      want: 13,
      align: 'right',
      cell: ({ dir, offline }) => (offline === null ? '?' : dir.state === 'online' ? '-' : wholeNumber(offline.length)),
    },
  ]
}

/** Every log directory, reported or remembered, with what is offline because of it. */
interface DirRow {
  readonly dir: LogDir
  /** What is remembered of it; null: nothing. */
  readonly noted: NotedDirectory | null
  readonly standing: Standing
  /** Null: not known. */
  readonly offline: readonly TopicPartition[] | null
  /** Of these, how many have no leader. */
  readonly leaderless: number
}

const NONE: readonly DirRow[] = []
let known: {
  readonly snapshot: ClusterSnapshot
  readonly noted: ConsoleData['noted']
  readonly rows: readonly DirRow[]
} | null = null

/**
 * How a directory stands, as one reading shows it: `returning` has lost replicas that are not in sync again; the last three are remembered alone: their broker is
 * down, answers without it, or did not report.
 */
type Standing = 'failed' | 'untold' | 'returning' | 'online' | 'brokerDown' | 'gone'

/** Failed ones first, then those that were not reported, and those on their way back. */
export function dirRows({ watched, noted }: Pick<ConsoleData, 'watched' | 'noted'>): readonly DirRow[] {
  const { snapshot } = watched
  if (snapshot === null) return NONE
  if (known === null || known.snapshot !== snapshot || known.noted !== noted) {
    known = { snapshot, noted, rows: rowsFrom(snapshot, noted ?? []) }
  }
  return known.rows
}

/** Failed directories, with those that had failed before their broker went down: a stop repairs nothing. */
export function failedDirRows(data: Pick<ConsoleData, 'watched' | 'noted'>): readonly DirRow[] {
  return dirRows(data).filter(
    ({ standing, noted }) => standing === 'failed' || (standing === 'brokerDown' && noted?.lost != null),
  )
}

function rowsFrom(snapshot: ClusterSnapshot, noted: readonly NotedDirectory[]): readonly DirRow[] {
  const told = snapshot.logDirs ?? []
  const remembered = new Map(noted.map((one) => [repairKey(one), one]))
  const rows = told.map((dir): DirRow => {
    const offline = offlineBecauseOf(dir, snapshot)
    const leaderless = (offline ?? []).filter((one) => findPartition(snapshot.partitions, one)?.leader === null)
    const before = remembered.get(repairKey(dir)) ?? null
    remembered.delete(repairKey(dir))
    const standing = { offline: 'failed', unknown: 'untold', online: before?.lost ? 'returning' : 'online' } as const
    return { dir, noted: before, standing: standing[dir.state], offline, leaderless: leaderless.length }
  })
  const states = new Map(snapshot.brokers.map(({ id, state }) => [id, state]))
  const telling = new Set(told.map(({ broker }) => broker))
  for (const one of remembered.values()) {
    const state = states.get(one.broker)
    if (state === undefined) continue
    const standing = telling.has(one.broker) ? 'gone' : state === 'down' ? 'brokerDown' : 'untold'
    rows.push({ dir: untold(one), noted: one, standing, offline: null, leaderless: 0 })
  }
  return rows.sort(
    (a, b) =>
      ORDER[a.standing] - ORDER[b.standing] || a.dir.broker - b.dir.broker || (a.dir.path < b.dir.path ? -1 : 1),
  )
}

const ORDER: Readonly<Record<Standing, number>> = {
  failed: 0,
  untold: 1,
  gone: 2,
  returning: 2,
  brokerDown: 3,
  online: 4,
}

/** A directory that is not reported now. */
function untold({ broker, path }: NotedDirectory): LogDir {
  return {
    broker,
    path,
    state: 'unknown',
    cordoned: false,
    error: null,
    totalBytes: null,
    usableBytes: null,
    replicaCount: null,
    replicas: null,
  }
}

function stateText({ dir, standing, noted }: Pick<DirRow, 'dir' | 'standing' | 'noted'>): string {
  switch (standing) {
    case 'failed':
      return 'FAILED'
    case 'untold':
      return 'not reported'
    case 'gone':
      return 'removed'
    case 'brokerDown':
      return noted?.lost ? 'down, had FAILED' : 'broker down'
    case 'returning':
      return 'catching up'
    case 'online':
      return dir.cordoned ? 'online, cordoned' : 'online'
  }
}

function freeText({ dir: { usableBytes, totalBytes } }: DirRow): string {
  if (usableBytes === null) return '?'
  return totalBytes === null ? bytesText(usableBytes) : `${bytesText(usableBytes)} of ${bytesText(totalBytes)}`
}

export function logDirsScreen(): Screen<ConsoleData> {
  return listScreen<ConsoleData, DirRow>({
    id: LOG_DIRS_SCREEN,
    title: 'Log dirs',
    key: ({ dir }) => repairKey(dir),
    markable: false,
    sorts: [
      { id: 'failed', label: 'failed first', compare: null },
      { id: 'free', label: 'least free first', compare: (a, b) => freeOf(a.dir) - freeOf(b.dir) },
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
          const found = dirRows(data).find(({ dir }) => repairKey(dir) === row)
          if (found !== undefined) openRepair(control, found.dir)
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
          const found = dirRows(data).find(({ dir }) => repairKey(dir) === row)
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

function freeOf({ usableBytes }: LogDir): number {
  return usableBytes ?? Number.POSITIVE_INFINITY
}

const TOKENS: Readonly<Record<Standing, Token>> = {
  failed: 'danger',
  untold: 'unknown',
  gone: 'warning',
  returning: 'warning',
  brokerDown: 'unknown',
  online: 'plain',
}

function detailText({ dir, standing, noted, offline, leaderless }: DirRow): string {
  const { broker, path, error, cordoned } = dir
  const why = error === null ? '' : ` (${error})`
  const seen =
    noted?.replicas == null
      ? ''
      : ` At ${clockText(noted.seenAt)} the directory held ${wholeNumber(noted.replicas)} replicas.`
  switch (standing) {
    case 'online':
      return cordoned ? `${path} on broker ${broker} is cordoned: it works, but takes no new replicas.` : ''
    case 'returning':
      return `${path} is online, but its ${wholeNumber(noted?.lost?.replicas ?? 0)} lost replicas are not all in sync yet. Press enter for the steps.`
    case 'gone':
      return `Broker ${broker} no longer has ${path} in log.dirs.${seen} Press enter for the steps.`
    case 'brokerDown':
      return noted?.lost
        ? `Broker ${broker} is down. ${path} FAILED before that (${clockText(noted.lost.since)}), with ${wholeNumber(noted.lost.replicas)} replicas. Press enter to repair it.`
        : `Broker ${broker} is down, so the state of ${path} is unknown.${seen}`
    case 'failed':
    case 'untold': {
      const said =
        standing === 'failed'
          ? `Broker ${broker} reports ${path} offline${why}. Read the broker's log first.`
          : `Broker ${broker} did not report the state of ${path}${why}.`
      if (offline === null) return `${said}${seen} Press enter for what is known, and the repair.`
      const replicas = `${wholeNumber(offline.length)} ${offline.length === 1 ? 'replica is' : 'replicas are'} offline. Partitions without a leader: ${wholeNumber(leaderless)}.`
      return `${said} ${replicas} Press enter to repair the directory.`
    }
  }
}

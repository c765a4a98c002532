import { NEARLY_FULL } from '../assessment/steps/disk-space.js'
import { type Directory, type ListedDirectory, listDirectories } from '../incident/state/directories.js'
import type { SeenCluster } from '../incident/state/seen-placements.js'
import type { ClusterSnapshot, LogDir, PartitionState, TopicPartition } from '../kafka/cluster/snapshot.js'
import { bytesText } from '../lib/text/bytes.js'
import { capitalized, count, counted } from '../lib/text/wording.js'
import { type Document, sentences, table } from './document.js'
import { namesText } from './grouping.js'
import { barParts } from './layout/bar.js'
import type { Cell, CellRoom, Column } from './layout/columns.js'
import { span, type Token } from './layout/line.js'

export interface DirectoryRow extends ListedDirectory {
  /** The partitions whose replicas are offline because of this directory, or null if they are unknown. */
  readonly offline: readonly PartitionState[] | null
}

/** The reported and the recorded directories, without reading their contents. The most serious states come first. */
export function directoryRows(snapshot: ClusterSnapshot, seen: SeenCluster): DirectoryRow[] {
  const rows = snapshot.brokers.flatMap((broker) => {
    const listed = listDirectories(broker, snapshot, seen)
    const failed = listed.filter(({ dir }) => dir !== null && dir.state !== 'online')
    return listed.map((one): DirectoryRow => {
      if (one.standing.kind === 'online') return { ...one, offline: [] }
      // The offline replicas of a running broker are those of its failed directories.
      const isOnly = broker.state === 'up' && failed.length === 1 && failed[0] === one
      const offline = isOnly ? snapshot.partitions.filter((state) => state.offlineReplicas.includes(broker.id)) : null
      return { ...one, offline }
    })
  })
  return rows.sort((a, b) => stateOf(a).rank - stateOf(b).rank)
}

/** Also true if the directory failed before its broker went down, because a stop repairs nothing. */
export function isFailed({ standing: { kind }, recorded }: ListedDirectory): boolean {
  return kind === 'failed' || (kind === 'brokerDown' && recorded?.lost != null)
}

/** Whether the directory of a running broker may have failed unseen. */
export function isUnreported({ standing: { kind } }: ListedDirectory): boolean {
  return kind === 'answersError' || kind === 'notAllowed' || kind === 'notTold'
}

function stateOf(listed: ListedDirectory): { readonly word: string; readonly token: Token; readonly rank: number } {
  const { standing, recorded } = listed
  if (isFailed(listed)) return { word: standing.kind === 'failed' ? 'FAILED' : 'had FAILED', token: 'danger', rank: 0 }
  if (standing.kind === 'answersError') return { word: 'ERROR', token: 'danger', rank: 1 }
  if (standing.kind === 'missing') return { word: 'removed', token: 'warning', rank: 2 }
  if (standing.kind !== 'online') {
    const word = standing.kind === 'notAllowed' ? 'HIDDEN' : 'UNKNOWN'
    return { word, token: 'unknown', rank: isUnreported(listed) ? 1 : 3 }
  }
  if (recorded?.lost) return { word: 'catching up', token: 'warning', rank: 2 }
  return { word: standing.cordoned ? 'cordoned' : 'online', token: 'ok', rank: 4 }
}

/** The used share of a disk at which its gauge becomes a warning. It becomes a danger at `NEARLY_FULL`. */
const FILLING_UP = 0.85

/** `▇▇▇▇▁▁▁▁  45%`. `share`: 0 to 1. */
export function gauge(share: number, room: CellRoom | null, token: Token): Cell {
  const percent = `${Math.floor(share * 100)}%`
  if (room === null) return percent
  const { done, left } = barParts(share, Math.max(1, room.width - 5), room.glyphs)
  return [span(token, done), span('muted', left), percent.padStart(5)]
}

function usageCell({ dir }: ListedDirectory, room: CellRoom | null): Cell {
  const { usableBytes = null, totalBytes = null } = dir ?? {}
  if (usableBytes === null || !totalBytes) return span('unknown', 'unknown')
  const share = Math.max(0, totalBytes - usableBytes) / totalBytes
  return gauge(share, room, share >= NEARLY_FULL ? 'danger' : share >= FILLING_UP ? 'warning' : 'ok')
}

function reported(of: 'usableBytes' | 'totalBytes' | 'replicaCount', text: (value: number) => string) {
  return ({ dir }: { readonly dir: LogDir | null }): Cell => (dir?.[of] == null ? span('unknown', '?') : text(dir[of]))
}

export const DIRECTORY_COLUMNS: readonly Column<DirectoryRow>[] = [
  { title: 'BROKER', align: 'right', cell: ({ broker }) => String(broker) },
  { title: 'DIRECTORY', cut: 'middle', cell: ({ path }) => path ?? '?' },
  { title: 'STATE', cell: (row) => span(stateOf(row).token, stateOf(row).word) },
  { title: 'USED', min: 13, want: 25, cell: usageCell },
  { title: 'FREE', align: 'right', drop: 1, cell: reported('usableBytes', bytesText) },
  { title: 'TOTAL', align: 'right', drop: 3, cell: reported('totalBytes', bytesText) },
  { title: 'REPLICAS', align: 'right', drop: 2, cell: reported('replicaCount', count) },
  {
    title: 'OFFLINE',
    align: 'right',
    cell: ({ offline }) =>
      offline === null ? span('unknown', '?') : offline.length === 0 ? '-' : span('offline', count(offline.length)),
  },
]

/** The state of one directory, and what to do first. It says no more than is known. */
export function standingText({ broker, path, standing }: Pick<Directory, 'broker' | 'path' | 'standing'>): string {
  const name = path ?? 'its log directories'
  switch (standing.kind) {
    case 'online':
      return standing.cordoned
        ? `${name} is online, and cordoned: it takes no new replicas; that is no failure`
        : `${name} is online`
    case 'failed':
      return `broker ${broker} reports ${name} offline: read that broker's server log first, which gives the cause (a full disk, permissions, a bad disk)`
    case 'answersError':
      return `broker ${broker} answers ${standing.error} for ${name}: is it still there, and mounted? Read that broker's log first`
    case 'missing':
      return `broker ${broker} no longer has ${name}: it was taken out of log.dirs`
    case 'brokerDown':
      return `broker ${broker} is down, so the state of ${name} is unknown`
    case 'notAllowed':
      return `broker ${broker}: the state of ${name} is hidden from this user: ${standing.reason}`
    case 'notTold':
      return `broker ${broker}: the state of ${name} is unknown: ${standing.reason}`
  }
}

/** "LABEL: orders-0 orders-1", or null if there are no partitions. */
function naming(label: string, partitions: readonly TopicPartition[], all: boolean): string | null {
  return partitions.length === 0 ? null : `${label}: ${namesText(partitions, all)}`
}

/** Replicas that the broker has created again, or leads from a failed directory. */
function rebuiltReplicas({ broker, path, madeAnew, ledFromFailed }: Directory, all: boolean): Document {
  const from = [...new Set(madeAnew.map((one) => one.from))].join(', ')
  const rebuilt = `${counted(madeAnew.length, 'replica')} that ${madeAnew.length === 1 ? 'was' : 'were'} in ${from}`
  const led = `Led by broker ${broker} from a failed directory, though the metadata shows no error`
  return [
    ...sentences([naming(`Rebuilt, near-empty, in ${path} of broker ${broker}: ${rebuilt}`, madeAnew, all)]),
    ...sentences([naming(`${led}: ${counted(ledFromFailed.length, 'partition')}`, ledFromFailed, all)], 'warning'),
  ]
}

/** What `log-dirs` prints: every directory, then the state and the contents of those that are not online. */
export function logDirsReport(directories: readonly Directory[], all: boolean): Document {
  const rows = directories.map((one) => {
    const isOnline = one.standing.kind === 'online'
    return { ...one, offline: isOnline ? [] : one.dir !== null && one.held.exact ? one.held.partitions : null }
  })
  // A state that applies to a whole broker is printed once, not for each directory.
  const states = directories.flatMap(({ standing, broker, path, dir }) => {
    const isAboutBroker = dir === null && standing.kind !== 'missing'
    return standing.kind === 'online' ? [] : standingText({ broker, path: isAboutBroker ? null : path, standing })
  })
  return [
    ...table(DIRECTORY_COLUMNS, rows),
    ...sentences([...new Set(states)].map((text) => `${capitalized(text)}.`)),
    ...directories.flatMap((one) => [...sentences(contentTexts(one, all)), ...rebuiltReplicas(one, all)]),
  ]
}

function contentTexts({ broker, path, standing: { kind }, held }: Directory, all: boolean): (string | null)[] {
  const { partitions, exact, source } = held
  const place = `Broker ${broker}, ${path}`
  const replicas = counted(partitions.length, 'replica')
  if (kind === 'brokerDown' && partitions.length > 0) {
    return [`${place}: ${source === 'noted' ? 'had failed, and held' : 'held, when it was seen last,'} ${replicas}`]
  }
  if (kind !== 'failed' && kind !== 'answersError') return []
  const leaderless = partitions.filter(({ leader }) => leader === null)
  return [
    naming(`${place}: ${replicas} offline${exact ? '' : ' (or in another failed directory of it)'}`, partitions, all),
    naming('Those without a leader', leaderless, all),
  ]
}

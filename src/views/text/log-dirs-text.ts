import type { Directory } from '../../incident/directories.js'
import { rebuiltLines, standingText } from '../repair-lines.js'
import { columns } from './columns.js'
import { namesText } from './grouping.js'
import type { PlanTextOptions } from './plan-text.js'
import { bytesText, counted, numberText } from './words.js'

/** Every log directory, one row each; below, of each that is not as it should be, how it stands and what is offline because of it. */
export function logDirsText(directories: readonly Directory[], { width, all }: PlanTextOptions): string[] {
  return [
    ...columns(
      [
        { title: 'BROKER', align: 'right' },
        { title: 'LOG DIRECTORY', mayCut: true },
        { title: 'STATE' },
        { title: 'USABLE', align: 'right' },
        { title: 'TOTAL', align: 'right', drop: 1 },
        { title: 'REPLICAS', align: 'right' },
        { title: 'ERROR', mayCut: true },
      ],
      directories.map(({ broker, path, standing, dir }) => [
        String(broker),
        path ?? '?',
        STATE_WORDS[standing.kind] + (standing.kind === 'online' && standing.cordoned ? ', cordoned' : ''),
        bytesText(dir?.usableBytes ?? null),
        bytesText(dir?.totalBytes ?? null),
        dir?.replicaCount == null ? '?' : numberText(dir.replicaCount),
        dir?.error ?? '',
      ]),
      width,
    ),
    ...standingLines(directories),
    ...directories.flatMap((dir) => consequenceLines(dir, all)),
  ]
}

const STATE_WORDS: Readonly<Record<Directory['standing']['kind'], string>> = {
  online: 'online',
  failed: 'OFFLINE',
  answersError: 'ERROR',
  missing: 'GONE',
  brokerDown: 'UNKNOWN',
  notAllowed: 'HIDDEN',
  notTold: 'UNKNOWN',
}

/** Once for each broker where it is about the broker, once for each directory where it is about that. */
function standingLines(directories: readonly Directory[]): string[] {
  const lines = directories.flatMap(({ standing, broker, path, dir }) => {
    const isAboutBroker = dir === null && standing.kind !== 'missing'
    return standing.kind === 'online' ? [] : standingText({ broker, path: isAboutBroker ? null : path, standing })
  })
  return [...new Set(lines)]
}

function consequenceLines(directory: Directory, all: boolean): string[] {
  const { broker, path, standing, held } = directory
  const lines: string[] = []
  const replicas = counted(held.partitions.length, 'replica')
  if (held.partitions.length > 0 && (standing.kind === 'failed' || standing.kind === 'answersError')) {
    const leaderless = held.partitions.filter(({ leader }) => leader === null)
    const inOne = held.exact ? '' : ' (or in another failed directory of it)'
    lines.push(`broker ${broker}, ${path}: ${replicas} offline${inOne}: ${namesText(held.partitions, all)}`)
    if (leaderless.length > 0) lines.push(`  of them without a leader: ${namesText(leaderless, all)}`)
  }
  if (held.partitions.length > 0 && standing.kind === 'brokerDown') {
    const how = held.source === 'noted' ? 'had failed, and held' : 'held, when it was seen last,'
    lines.push(`broker ${broker}, ${path}: ${how} ${replicas}`)
  }
  return [...lines, ...rebuiltLines(directory).map(({ text, partitions }) => `${text}: ${namesText(partitions, all)}`)]
}

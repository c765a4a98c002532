import type { BrokerState } from '../../../cluster/snapshot.js'
import { groupBy } from '../../../lib/groups.js'
import { counted } from '../../../text/wording.js'
import type { Look } from '../../components/look.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import { pad } from '../../engine/layout/cut.js'
import { type Line, lineWidth, type Span, span } from '../../engine/layout/line.js'
import { factLines } from '../../engine/layout/sentence.js'

/** A broker as the map shows it. */
export interface MappedBroker {
  readonly id: number
  readonly rack: string | null
  readonly state: BrokerState
  readonly failedDirs: boolean
  /** Offline partitions with a replica on it. */
  readonly offline: number
}

type Standing = Exclude<BrokerState, 'up'> | 'failedDir' | 'up'

/** As in the lists of partitions: `x` is down. */
const SIGNS: Readonly<Record<Standing, string>> = { up: ' ', failedDir: 'd', down: 'x', fenced: 'f', unreachable: '!' }
const WORDS: Readonly<Record<Standing, string>> = {
  up: 'up',
  failedDir: 'disk failed',
  down: 'down',
  fenced: 'fenced',
  unreachable: 'unreachable',
}

/**
 * Brokers by rack, one line or more for each: `a   1x (12)   2x (12)   3`: broker, how it stands, how many offline partitions it holds. In words where it is
 * spoken. Nothing where no rack is known.
 */
export function rackMap(brokers: readonly MappedBroker[], width: number, { profile }: Pick<Look, 'profile'>): Line[] {
  if (brokers.every(({ rack }) => rack === null)) return []
  const racks = [...groupBy([...brokers].sort(byRack), ({ rack }) => rack ?? '')]
  if (profile.screenReader) {
    return racks.flatMap(([rack, of]) =>
      factLines([`${rack === '' ? 'No rack' : `Rack ${rack}`}: ${of.map(spoken).join(', ')}`], width),
    )
  }
  const names = Math.max(...racks.map(([rack]) => lineWidth(rackName(rack))))
  const ids = Math.max(...brokers.map(({ id }) => String(id).length))
  const counts = Math.max(...brokers.map((one) => countOf(one).length))
  const size = ids + 1 + (counts === 0 ? 0 : 1 + counts)
  const inLine = Math.max(1, Math.floor((width - names - 4) / (size + 3)))
  const lines = racks.flatMap(([rack, of]) =>
    Array.from(
      { length: Math.ceil(of.length / inLine) },
      (_, row): Line => [
        span('muted', ` ${pad(row === 0 ? rackName(rack) : '', names, 'left')}`),
        ...of.slice(row * inLine, (row + 1) * inLine).flatMap((broker): Span[] => {
          const standing = standingOf(broker)
          const text = `${pad(String(broker.id), ids, 'right')}${SIGNS[standing]}${pad(countOf(broker), counts + 1, 'right')}`
          return ['   ', span(standing === 'up' ? 'plain' : 'offline', pad(text, size, 'left'))]
        }),
      ],
    ),
  )
  const seen = new Set(brokers.map(standingOf))
  const signs = (Object.keys(SIGNS) as Standing[]).filter((one) => one !== 'up' && seen.has(one))
  const legend = signs.map((one) => `${SIGNS[one]} ${WORDS[one]}`)
  return [
    [' ', span('title', 'Brokers by rack'), span('muted', ` (offline partitions)  ${legend.join('  ')}`)],
    ...lines,
  ]
}

function byRack(a: MappedBroker, b: MappedBroker): number {
  const [left, right] = [a.rack ?? '', b.rack ?? '']
  return left === right ? a.id - b.id : left < right ? -1 : 1
}

function rackName(rack: string): string {
  return rack === '' ? 'no rack' : rack
}

function standingOf({ state, failedDirs }: MappedBroker): Standing {
  return state === 'up' && failedDirs ? 'failedDir' : state
}

function countOf({ offline }: MappedBroker): string {
  return offline === 0 ? '' : `(${wholeNumber(offline)})`
}

function spoken(broker: MappedBroker): string {
  const offline = broker.offline === 0 ? '' : ` with ${counted(broker.offline, 'offline partition')}`
  return `${broker.id} ${WORDS[standingOf(broker)]}${offline}`
}

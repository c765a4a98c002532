import type { BrokerState } from '../../../kafka/cluster/snapshot.js'
import { groupBy } from '../../../lib/groups.js'
import { type Line, span } from '../../engine/layout/line.js'
import { factLines } from '../../engine/layout/sentence.js'

/** A broker as the map shows it. */
export interface MappedBroker {
  readonly id: number
  readonly rack: string | null
  readonly state: BrokerState
  readonly failedDirs: boolean
}

type Standing = Exclude<BrokerState, 'up'> | 'failedDir' | 'up'

const WORDS: Readonly<Record<Standing, string>> = {
  up: 'up',
  failedDir: 'disk failed',
  down: 'down',
  fenced: 'fenced',
  unreachable: 'unreachable',
}

/** Brokers by rack, each with its state. Nothing where no rack is known. */
export function rackMap(brokers: readonly MappedBroker[], width: number): Line[] {
  if (brokers.every(({ rack }) => rack === null)) return []
  return [...groupBy([...brokers].sort(byRack), ({ rack }) => rack ?? '')].flatMap(([rack, members]) => {
    const facts = members.map((broker, index) => {
      const name = index > 0 ? '' : rack === '' ? 'No rack: ' : `Rack ${rack}: `
      const standing = standingOf(broker)
      return span(standing === 'up' ? 'plain' : 'offline', `${name}broker ${broker.id} ${WORDS[standing]}`)
    })
    return factLines(facts, width, ', ')
  })
}

function byRack(a: MappedBroker, b: MappedBroker): number {
  const [left, right] = [a.rack ?? '', b.rack ?? '']
  return left === right ? a.id - b.id : left < right ? -1 : 1
}

function standingOf({ state, failedDirs }: MappedBroker): Standing {
  return state === 'up' && failedDirs ? 'failedDir' : state
}

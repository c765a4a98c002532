import { basename, dirname, join } from 'node:path'
import { childrenOf } from './image.js'
import { IS_ROOT } from './jvm.js'
import type { Damage } from './operations.js'
import { realLogDirs, type Setup } from './setups.js'
import type { Stop } from './written.js'

interface NamedCase {
  readonly stop: Stop
  /** Without it, the case fits every setup. */
  readonly fits?: (setup: Setup) => boolean
  readonly make: (damage: Damage) => string[]
}

const METADATA_LOG = '__cluster_metadata-0'
const FUTURE = '.0123456789abcdef0123456789abcdef-future'

const hasTwoDirs = ({ logDirs }: Setup) => logDirs.length > 1
const isKraft = ({ role }: Setup) => role !== 'zookeeper'

function folder({ image }: Damage, name: string): string {
  return [...image.keys()].find((path) => basename(path) === name)!
}

function filesOf(damage: Damage, name: string, extension: string): string[] {
  return childrenOf(damage.image, folder(damage, name)).filter((path) => path.endsWith(extension))
}

const lastSegment = (damage: Damage) => filesOf(damage, 'orders-0', '.log').at(-1)!
const firstDir = ({ setup }: Damage) => realLogDirs(setup)[0]!
const lastDir = ({ setup }: Damage) => realLogDirs(setup).at(-1)!
const zero = (damage: Damage, path: string) => damage.rewrite(path, 'zero', (bytes) => bytes.fill(0))

/** Leaves one segment, with the time index of a log that Kafka has not closed. */
function leaveOpen(damage: Damage): string[] {
  const index = filesOf(damage, 'reborn-0', '.timeindex').at(-1)!
  const older = filesOf(damage, 'reborn-0', '').filter((path) => basename(path) < basename(index).slice(0, 20))
  return [...older.map((path) => damage.remove(path)), damage.append(index, 'zeros', Buffer.alloc(1_200))]
}

/** The two controls without a fault, and the inputs on which a release did harm or promised too much. */
export const NAMED_CASES: Readonly<Record<string, NamedCase>> = {
  'healthy-clean': { stop: 'clean', make: () => [] },
  'healthy-unclean': { stop: 'unclean', make: () => [] },
  'tiered-epochs': {
    stop: 'clean',
    fits: ({ isTiered }) => isTiered,
    make: (damage) => [zero(damage, join(folder(damage, 'tiered-0'), 'leader-epoch-checkpoint'))],
  },
  'lost-and-found': { stop: 'clean', make: (damage) => [damage.makeFolder(join(firstDir(damage), 'lost+found'))] },
  'old-topic-beside': {
    stop: 'clean',
    fits: hasTwoDirs,
    make: (damage) => [damage.bringBack(damage.twinOf(folder(damage, 'blank-0'))!)],
  },
  'old-topic-instead': { stop: 'clean', make: (damage) => [damage.bringBack(folder(damage, 'reborn-0'))] },
  'no-meta': { stop: 'clean', make: (damage) => [damage.remove(join(lastDir(damage), 'meta.properties'))] },
  'other-owner': {
    stop: 'clean',
    fits: (setup) => IS_ROOT && hasTwoDirs(setup),
    make: (damage) => [damage.own(firstDir(damage), 1_001, true)],
  },
  'foreign-disk': {
    stop: 'clean',
    fits: hasTwoDirs,
    make: (damage) => [
      damage.remove(join(lastDir(damage), 'meta.properties')),
      ...childrenOf(damage.image, lastDir(damage))
        .filter((path) => path.endsWith('-0'))
        .map((path) => damage.rename(path, join(dirname(path), `foreign${basename(path)}`))),
    ],
  },
  'metadata-gone': { stop: 'clean', fits: isKraft, make: (damage) => [damage.remove(folder(damage, METADATA_LOG))] },
  'metadata-hole': {
    stop: 'unclean',
    fits: isKraft,
    make: (damage) => [
      ...filesOf(damage, METADATA_LOG, '.checkpoint')
        .filter((path) => /[1-9]/.test(basename(path)))
        .map((path) => damage.remove(path)),
      damage.zeroSector(filesOf(damage, METADATA_LOG, '.log')[0]!, 1),
    ],
  },
  'future-only': {
    stop: 'clean',
    make(damage) {
      const path = folder(damage, 'orders-0')
      return [damage.rename(path, `${damage.twinOf(path) ?? path}${FUTURE}`)]
    },
  },
  'offsets-go-back': {
    stop: 'unclean',
    make(damage) {
      const path = lastSegment(damage)
      return [damage.append(path, 'of its first bytes', damage.image.get(path)!.bytes)]
    },
  },
  'zero-tail': { stop: 'clean', make: (damage) => [damage.append(lastSegment(damage), 'zeros', Buffer.alloc(4_096))] },
  'copied-segment': {
    stop: 'clean',
    make: (damage) => [damage.copy(lastSegment(damage), lastSegment(damage).replace(/\.log$/, ' - Copy.log'))],
  },
  'stray-left-open': {
    stop: 'clean',
    make(damage) {
      const path = folder(damage, 'reborn-0')
      return [...leaveOpen(damage), damage.rename(path, `${path}${FUTURE.replace('future', 'stray')}`)]
    },
  },
  'padded-time-index': {
    stop: 'clean',
    make: leaveOpen,
  },
  unmounted: { stop: 'clean', make: (damage) => [damage.rename(lastDir(damage), `${lastDir(damage)}.unmounted`)] },
  'unknown-topic-id': {
    stop: 'clean',
    make(damage) {
      const other = Buffer.from('version: 0\ntopic_id: dW5rbm93bi10b3BpYy1pZA')
      return [damage.rewrite(join(folder(damage, 'orders-0'), 'partition.metadata'), 'change the id in', () => other)]
    },
  },
}

export function namedCasesOf(setup: Setup): string[] {
  return Object.keys(NAMED_CASES).filter((name) => NAMED_CASES[name]!.fits?.(setup) ?? true)
}

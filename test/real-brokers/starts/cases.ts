import type { Image } from './image.js'
import { pathsByKind, steadyName } from './kinds.js'
import { NAMED_CASES } from './named-cases.js'
import { Damage, OPERATIONS } from './operations.js'
import { Random } from './random.js'
import type { Setup } from './setups.js'
import type { Stop, Written } from './written.js'

export interface Fault {
  readonly kind: string
  readonly operation: string
  readonly text: string
}

/** How a second run of the remedies is interrupted, and what the operator does then. */
export interface Cut {
  /** The share of the commands that change the disk which run before it. */
  readonly share: number
  readonly signal: 'HUP' | 'KILL'
  readonly next: 'undo' | 'rerun'
}

export interface Case {
  /** A number, or the name of a case. */
  readonly seed: string
  readonly stop: Stop
  readonly faults: readonly Fault[]
  readonly damaged: Image
  /** Whether the operator accepts the risks of the remedies that are only offered. */
  readonly accepts: boolean
  readonly cut: Cut | null
}

const FAULT_COUNTS = [1, 1, 1, 1, 1, 2, 2, 2, 2, 3]
/** Most kinds are indexes and snapshots, which Kafka rebuilds. These have more at stake, and are drawn more often. */
const WEIGHTY = /^partition folder$|N\.log of partition|^(partition\.metadata|leader-epoch-checkpoint) of partition/
const WEIGHT = 3

function randomFault(damage: Damage, random: Random): Fault[] {
  const paths = pathsByKind(damage.setup, damage.image)
  if (paths.size === 0) return []
  const kind = random.pickByName([...paths.keys()], String, (name) => (WEIGHTY.test(name) ? WEIGHT : 1))
  const path = random.pickByName(paths.get(kind)!, steadyName)
  const entry = damage.image.get(path)!
  const [operation, { make }] = random.pick(
    Object.entries(OPERATIONS).filter(([, { fits }]) => fits(entry, path, damage)),
  )
  return [{ kind, operation, text: make(damage, path, entry, random) }]
}

/** The setup and the seed determine it, but for what differs between two runs of the broker that wrote the disks. */
export function caseOf(setup: Setup, seed: string, { images, oldFolders }: Written): Case {
  const randomFor = (purpose: string) => new Random(`${setup.name} ${seed} ${purpose}`)
  const random = randomFor('operator')
  const named = NAMED_CASES[seed]
  if (named === undefined && !/^\d+$/.test(seed)) throw new Error(`${seed} is neither a number nor the name of a case`)
  const stop = named?.stop ?? random.pick(['clean', 'unclean'] as const)
  const damage = new Damage(setup, new Map(images[stop].own), oldFolders)
  const faults =
    named?.make(damage).map((text) => ({ kind: seed, operation: 'named', text })) ??
    Array.from({ length: random.pick(FAULT_COUNTS) }, (_, index) => randomFault(damage, randomFor(`${index}`))).flat()
  const cut: Cut = { share: random.share(), signal: random.pick(['HUP', 'KILL']), next: random.pick(['undo', 'rerun']) }
  const [accepts, isCut] = [random.share() < 0.5, random.share() < 0.5]
  return { seed, stop, faults, damaged: damage.image, accepts, cut: isCut ? cut : null }
}

export function describeCase({ stop, faults }: Case): string {
  return `${stop} stop; ${faults.map(({ text }) => text).join('; ') || 'no fault'}`
}

import { isDeepStrictEqual } from 'node:util'
import type { KnownNode } from './known-nodes.js'
import { type Launch, launch } from './launches.js'

/** A systemd unit that is proven to run exactly one node. */
export interface OwnUnit {
  readonly name: string
  readonly launch: Launch
  /** The other nodes of the host, of any cluster. */
  readonly neighbours: readonly Pick<KnownNode, 'id' | 'unit'>[]
}

/**
 * The nodes of one host: its `running` processes, those `known` from earlier runs, and those in systemd's `services`.
 */
type Sightings = Readonly<Record<'running' | 'known' | 'services', readonly KnownNode[]>>

/**
 * Returns the node's own unit, a clause that says why its unit is in doubt, or null if it has none.
 *
 * Being in a unit proves nothing. Example: a node that cron has started is in cron.service. Stopping that unit would
 * stop all jobs, and starting it would not start the node. So the unit's ExecStart must name Kafka, or the node must
 * have been seen as the unit's main process. Either sets `isMain`.
 */
export function ownUnitOf(node: KnownNode, { running, known, services }: Sightings): OwnUnit | string | null {
  const { unit: name, id } = node
  if (name === null) return null
  const all = [...running, ...known, ...services]
  const isSame = (other: KnownNode): boolean => other.id === id && (other.file === node.file || other.unit === name)
  const proofs = all.filter((other) => isSame(other) && other.file === node.file && other.isMain)
  const proof = proofs.find(({ unit }) => unit === name)
  if (proof === undefined) return `Node ${id} is not known to be the only program that ${name} starts`
  const neighbours = all.filter((other) => !isSame(other)).map(({ id, unit }) => ({ id, unit }))
  const sharer = neighbours.find(({ unit }) => unit === name)
  if (sharer !== undefined) return `The unit ${name} also runs node ${sharer.id}`
  if (![...running, ...known].some((other) => isSame(other) && other.unit === name)) {
    const rival = proofs.find(({ unit }) => unit !== name)
    if (rival !== undefined) return `Both ${name} and ${rival.unit} start node ${id}`
    if (!isDeepStrictEqual(proof.overrides, node.overrides))
      return `Node ${id} last ran outside ${name}, with other --override options`
  }
  // Parsing with the `launch` schema drops the values of the properties file, which hold passwords.
  return { name, launch: launch.parse({ ...node, isMain: true }), neighbours }
}

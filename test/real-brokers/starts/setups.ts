/** A version and mode of Kafka, with one layout of the disks of broker 1. */
export interface Setup {
  readonly name: string
  readonly version: string
  /** only: one combined node. broker: broker 2 is the voter. zookeeper: broker 2 is the controller. */
  readonly role: 'only' | 'broker' | 'zookeeper'
  /** As log.dirs names them, relative to the cluster's folder. */
  readonly logDirs: readonly string[]
  /** Null: metadata.log.dir is not set. */
  readonly metadataDir: string | null
  /** The log directories that are symbolic links, each with the folder that it leads to. */
  readonly links: Readonly<Record<string, string>>
  readonly isTiered: boolean
  /** Whether the program gets --bootstrap-controller. */
  readonly namesController: boolean
}

const TRAITS = {
  one: {},
  two: { logDirs: ['node/a', 'node/b'] },
  separate: { metadataDir: 'node/metadata' },
  nested: { logDirs: ['node/kafka/data'], metadataDir: 'node/kafka' },
  link: { links: { 'node/a': 'node/volume/a' } },
  tiered: { isTiered: true },
  controller: { namesController: true },
} satisfies Record<string, Partial<Setup>>

function setup(version: string, role: Setup['role'], ...traits: (keyof typeof TRAITS)[]): Setup {
  const plain = { logDirs: ['node/a'], metadataDir: null, links: {}, isTiered: false, namesController: false }
  const name = [version, role, ...traits].join('-')
  return Object.assign({ name, version, role, ...plain }, ...traits.map((trait) => TRAITS[trait]))
}

export const SETUPS: readonly Setup[] = [
  setup('4.4.0', 'only', 'two'),
  setup('4.4.0', 'only', 'nested'),
  setup('4.4.0', 'only', 'one', 'tiered'),
  setup('4.4.0', 'broker', 'two', 'controller'),
  setup('4.4.0', 'broker', 'one', 'separate', 'link'),
  setup('4.4.0', 'broker', 'nested', 'controller'),
  setup('3.9.2', 'only', 'two', 'separate', 'link'),
  setup('3.9.2', 'broker', 'two', 'controller'),
  setup('3.9.2', 'broker', 'one', 'tiered'),
  // Before 3.7, KRaft does not support several log directories.
  setup('3.6.2', 'only', 'one'),
  setup('3.6.2', 'broker', 'one', 'separate'),
  setup('3.9.2', 'zookeeper', 'two'),
  setup('3.9.2', 'zookeeper', 'one', 'link'),
  setup('2.8.2', 'zookeeper', 'one'),
  setup('2.8.2', 'zookeeper', 'two'),
]

/** The folder that really holds the files of a configured directory. */
export function realDir({ links }: Setup, dir: string): string {
  return links[dir] ?? dir
}

export function realLogDirs(setup: Setup): string[] {
  return setup.logDirs.map((dir) => realDir(setup, dir))
}

/** The log directories, and the metadata directory if it is a separate one. */
export function configuredDirs(setup: Setup): string[] {
  return [...realLogDirs(setup), ...(setup.metadataDir === null ? [] : [setup.metadataDir])]
}

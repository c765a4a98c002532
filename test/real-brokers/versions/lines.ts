/** One release line of Kafka in one mode, by its newest patch. */
export interface KafkaLine {
  readonly version: string
  readonly mode: 'kraft' | 'zookeeper'
  /** Log directories of each broker. KRaft has had brokers with several since 3.7 (KIP-858), ZooKeeper mode always. */
  readonly disks: 1 | 2
}

const kraft = (version: string, disks: 1 | 2 = 2): KafkaLine => ({ version, mode: 'kraft', disks })
const zookeeper = (version: string): KafkaLine => ({ version, mode: 'zookeeper', disks: 2 })

/** The rows of docs/reference/compatibility.md, the oldest first. */
const EVERY_LINE: readonly KafkaLine[] = [
  zookeeper('2.4.1'),
  zookeeper('2.8.2'),
  zookeeper('3.3.2'),
  kraft('3.3.2', 1),
  zookeeper('3.5.2'),
  kraft('3.5.2', 1),
  zookeeper('3.6.2'),
  kraft('3.6.2', 1),
  zookeeper('3.7.2'),
  kraft('3.7.2'),
  zookeeper('3.8.1'),
  kraft('3.8.1'),
  zookeeper('3.9.2'),
  kraft('3.9.2'),
  kraft('4.0.2'),
  kraft('4.1.2'),
  kraft('4.2.2'),
  kraft('4.3.2'),
  kraft('4.4.0'),
]

/** `npm run test:kafka` has these; 4.4.0 is what its other tests run, and 3.9.2 in ZooKeeper mode a twin test. */
const SHORT: readonly string[] = ['3.9.2 kraft', '2.8.2 zookeeper']

const nameOf = ({ version, mode }: KafkaLine): string => `${version} ${mode}`

/**
 * The lines to run. $KAFKA_LINES: `all`, a mode, or names such as `3.6.2 kraft` with commas between them. The default is SHORT.
 * @throws Error for a line that is not in the list
 */
export function linesToRun(wanted = process.env.KAFKA_LINES): readonly KafkaLine[] {
  if (wanted === 'all') return EVERY_LINE
  if (wanted === 'kraft' || wanted === 'zookeeper') return EVERY_LINE.filter(({ mode }) => mode === wanted)
  const names = wanted?.split(',') ?? SHORT
  return names.map((name) => {
    const found = EVERY_LINE.find((line) => nameOf(line) === name.trim())
    if (found === undefined)
      throw new Error(`KAFKA_LINES: no line ${name}; there are ${EVERY_LINE.map(nameOf).join(', ')}`)
    return found
  })
}

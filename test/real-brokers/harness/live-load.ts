import { createInterface } from 'node:readline'
import { execa } from 'execa'
import { onTestFinished } from 'vitest'
import type { TestCluster, TopicToCreate } from './cluster.js'
import { javaProgram } from './jars.js'
import { type Entry, type FinishedLedger, judge, type Ledger, type Verdict } from './ledger.js'
import type { Settings } from './server-properties.js'
import { type UntilOptions, until } from './until.js'

/** These clients work with every supported broker, and their producer is idempotent, so a duplicate is the recovery's fault. */
const CLIENT_VERSION = '4.4.0'
const JVM_OPTIONS = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']

/** A Java producer (acks=all, keyed, 50 records a second for each partition) and a consumer group, with their ledger. */
export interface LiveLoad {
  /** By partition name, as in `orders-0`. They grow while the clients run. */
  readonly ledgers: ReadonlyMap<string, Ledger>
  /** The values of the transactions that were never asked to commit, by partition name. */
  readonly aborted: ReadonlyMap<string, readonly number[]>
  /** The distinct exceptions of the clients. */
  readonly errors: ReadonlySet<string>
  /** The errors, and the last connection warning of each client with its age. A client that only retries has no error. */
  complaints(): string[]
  /** Until so many further records of each partition are acknowledged, and the group has got as far. */
  untilFlowing(records?: number): Promise<void>
  /** Ends the clients once they have caught up, and judges the leaders' logs. Every partition has to take writes. */
  finish(): Promise<Verdict>
}

/** Starts the clients on topics that exist, and returns when records flow. They end with the test. */
export async function startLoad(
  kafka: Pick<TestCluster, 'bootstrapServers' | 'consume'>,
  topics: readonly TopicToCreate[],
  options: Pick<LoadOptions, 'slowdown' | 'patience'> = {},
): Promise<LiveLoad> {
  const load = await launchLoad(kafka, topics, options)
  await load.untilFlowing()
  return load
}

interface LoadOptions {
  /** Divides the rate of the clients' requests. */
  readonly slowdown?: number
  /** How long to wait for records. */
  readonly patience?: UntilOptions
  /** Keeps the records and the group apart from those of earlier clients. */
  readonly firstValue?: number
  /** Each key gets this many values, and is never used again. `finish` cannot judge such a load. */
  readonly valuesPerKey?: number
  /** This topic is written in transactions. The group does not read it, so `untilFlowing` and `finish` cannot be used. */
  readonly transactional?: string
  /** Each partition of this topic begins with 128 MiB of records. */
  readonly large?: string
}

/** Starts the clients without waiting for records. */
export async function launchLoad(
  kafka: Pick<TestCluster, 'bootstrapServers' | 'consume'>,
  topics: readonly TopicToCreate[],
  { slowdown = 1, patience, firstValue = 0, valuesPerKey, transactional, large }: LoadOptions,
): Promise<LiveLoad> {
  const partitions = topics.flatMap(({ name, assignment, config }) =>
    assignment.map((_, index) => ({ name, index, config })),
  )
  const ledgers = new Map<string, Ledger>(
    partitions.map(({ name, index }) => [`${name}-${index}`, { acknowledged: [], processed: [] }]),
  )
  const aborted = new Map([...ledgers.keys()].map((name): [string, number[]] => [name, []]))
  const errors = new Set<string>()
  const warnings = new Map<string, { readonly text: string; readonly at: number }>()
  let isFlushed = false

  const main = await javaProgram(CLIENT_VERSION, 'LiveLoad')
  const kindOf = (name: string): string => (name === transactional ? ':transactional' : name === large ? ':large' : '')
  const sizes = topics.map(({ name, assignment }) => `${name}:${assignment.length}${kindOf(name)}`)
  const options = [
    ...JVM_OPTIONS,
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=off',
    '-Dorg.slf4j.simpleLogger.log.org.apache.kafka.clients.NetworkClient=warn',
    `-Dslowdown=${slowdown}`,
    `-DfirstValue=${firstValue}`,
    ...(valuesPerKey === undefined ? [] : [`-DvaluesPerKey=${valuesPerKey}`]),
  ]
  const java = execa('java', [...options, ...main, kafka.bootstrapServers, ...sizes], {
    buffer: false,
    reject: false,
  })
  createInterface({ input: java.stderr }).on('line', (line) => {
    const [, text, client] = / WARN \S+ - (\[(.+?)\] .*)/.exec(line) ?? []
    if (text === undefined || client === undefined) process.stderr.write(`${line}\n`)
    else warnings.set(client, { text, at: Date.now() })
  })
  createInterface({ input: java.stdout }).on('line', (line) => {
    const [event, partition = '', ...figures] = line.split(' ')
    const [offset, value, timestamp] = figures
    if (event === 'flushed') isFlushed = true
    else if (event === 'aborted') aborted.get(partition)?.push(...figures.map(Number))
    else if (event !== 'acknowledged' && event !== 'processed') errors.add(line)
    else ledgers.get(partition)?.[event].push(...entryOf(offset, value, timestamp))
  })
  const end = async (): Promise<void> => {
    java.stdin.end()
    await java
  }
  onTestFinished(end)

  function complaints(): string[] {
    const aged = [...warnings.values()].map(({ text, at }) => `${Math.round((Date.now() - at) / 1_000)} s ago: ${text}`)
    return [...errors, ...aged]
  }

  function untilEach(what: string, holds: (ledger: Ledger, name: string) => boolean): Promise<void> {
    const probe = () => {
      const behind = [...ledgers].filter(([name, ledger]) => !holds(ledger, name)).map(([name]) => name)
      return behind.length === 0 ? { done: undefined } : { seen: { behind, complaints: complaints() } }
    }
    return until(what, probe, patience)
  }

  function untilFlowing(records = 10): Promise<void> {
    const last = new Map([...ledgers].map(([name, { acknowledged }]) => [name, acknowledged.length + records - 1]))
    return untilEach('records to flow', ({ acknowledged, processed }, name) => {
      const wanted = acknowledged[last.get(name) ?? 0]
      return wanted !== undefined && (processed.at(-1)?.value ?? -1) >= wanted.value
    })
  }

  async function finish(): Promise<Verdict> {
    await untilFlowing()
    java.stdin.write('\n')
    await untilEach(
      'the group to get the last record',
      ({ acknowledged, processed }) =>
        isFlushed && (processed.at(-1)?.offset ?? -1) >= (acknowledged.at(-1)?.offset ?? 0),
    )
    await end()
    const finished: FinishedLedger[] = []
    for (const { name, index, config } of partitions) {
      const { acknowledged = [], processed = [] } = ledgers.get(`${name}-${index}`) ?? {}
      const log = (await kafka.consume(name, index)).flatMap(({ offset, value }) => entryOf(offset, value))
      finished.push({ acknowledged, processed, log, ...cleanupOf(config) })
    }
    return judge(finished)
  }

  return { ledgers, aborted, errors, complaints, untilFlowing, finish }
}

function cleanupOf(config: Settings = {}): Pick<FinishedLedger, 'cleanup'> {
  if (config['cleanup.policy'] === 'compact') return { cleanup: 'compaction' }
  return 'retention.bytes' in config ? { cleanup: 'retention' } : {}
}

/** None for a record of another writer, whose value must not be a number. */
function entryOf(offset: number | string | undefined, value = '', timestamp?: string): Entry[] {
  if (!/^\d+$/.test(value)) return []
  return [{ offset: Number(offset), value: Number(value), ...(timestamp && { timestamp: Number(timestamp) }) }]
}

import { writeFile } from 'node:fs/promises'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, inject, it } from 'vitest'
import { count } from '../../../src/lib/text/wording.js'
import { ownFolder } from '../../cli/harness.js'
import type { TestCluster } from '../../real-brokers/harness/cluster.js'
import { kafkaJars } from '../../real-brokers/harness/jars.js'
import { causeIncident, PARTITIONS, startHealthy, TOPICS, untilInSync, untilServed, VERSION } from './usual-incident.js'

// This program beside Kafka's own tools, in turns on the same real cluster (npm run bench:kafka).

const OFFLINE = TOPICS.length * PARTITIONS.length
const READS = 7
/** Each side elects half of the partitions of an incident, so each further election needs a new incident. */
const INCIDENTS = Number(process.env.BENCH_INCIDENTS ?? 3)
/** The bin/kafka-recovery.js of another build, whose first `status` is timed too. */
const OTHER_BUILD = process.env.BENCH_PROGRAM
const LIMIT_MS = 1_800_000

const folder = ownFolder()
let kafka: TestCluster

beforeAll(async () => {
  kafka = await startHealthy()
  await causeIncident(kafka)
}, LIMIT_MS)

afterAll(() => kafka?.dispose(), 120_000)

/** Java is started directly, with the heap that bin/kafka-run-class.sh gives to tools. */
async function kafkaTool(name: string, args: readonly string[]): Promise<string> {
  const { classpath } = await kafkaJars(VERSION)
  const tool = ['-Xmx256M', '-cp', classpath, `org.apache.kafka.tools.${name}`]
  const server = ['--bootstrap-server', kafka.bootstrapServers]
  return (await execa('java', [...tool, ...server, ...args], { stderr: 'ignore' })).stdout
}

async function ownTool(
  name: string,
  args: readonly string[],
  home: string,
  bin = join(inject('packageRoot'), `bin/${name}.js`),
): Promise<string> {
  const env = { KAFKA_RECOVERY_HOME: folder.path(home) }
  return (await execa(process.execPath, [bin, ...args, '--bootstrap-server', kafka.bootstrapServers], { env })).stdout
}

/** Seconds of each run by the name of what ran; the first name is the reference. */
type Times = Map<string, number[]>

async function time(times: Times, name: string, work: () => Promise<void>): Promise<void> {
  const startedAt = performance.now()
  await work()
  times.set(name, [...(times.get(name) ?? []), (performance.now() - startedAt) / 1000])
}

function report(title: string, times: Times): void {
  const median = (runs: readonly number[] = []): number =>
    runs.toSorted((a, b) => a - b)[Math.floor(runs.length / 2)] ?? Number.NaN
  const reference = median([...times.values()][0])
  const lines = [...times].map(([name, runs]) => {
    const all = runs.map((seconds) => seconds.toFixed(2)).join(' ')
    return `  ${name.padEnd(24)} ${median(runs).toFixed(2)} s  ${(median(runs) / reference).toFixed(2)}  (${all})\n`
  })
  process.stdout.write(
    `${title}; Kafka ${VERSION}, load ${loadavg()[0]?.toFixed(1)}; median, ratio, runs\n${lines.join('')}`,
  )
}

it('reads beside kafka-topics', { timeout: LIMIT_MS }, async () => {
  const times: Times = new Map()
  for (let run = 0; run < READS; run += 1) {
    await time(times, 'kafka-topics', async () => {
      const listed = await kafkaTool('TopicCommand', ['--describe', '--unavailable-partitions'])
      expect(listed.match(/Partition: \d+/g)).toHaveLength(OFFLINE)
    })
    // The first run writes the incident record, and later ones read it.
    for (const name of ['status, first', 'status, again']) {
      await time(times, name, async () => {
        expect(await ownTool('kafka-recovery', ['status'], `home-${run}`)).toContain(
          `${count(OFFLINE)} of ${count(OFFLINE)} OFFLINE`,
        )
      })
    }
    if (OTHER_BUILD !== undefined) {
      await time(times, 'status, other build', async () => {
        expect(await ownTool('kafka-recovery', ['status'], `other-${run}`, OTHER_BUILD)).toContain('OFFLINE')
      })
    }
  }
  report(`${count(OFFLINE)} offline partitions`, times)
})

it('elects beside kafka-leader-election', { timeout: LIMIT_MS }, async () => {
  const times: Times = new Map()
  const elect = async (
    name: string,
    topics: readonly string[],
    run: (file: string[]) => Promise<void>,
  ): Promise<void> => {
    const partitions = topics.flatMap((topic) => PARTITIONS.map((partition) => ({ topic, partition })))
    await writeFile(folder.path('partitions.json'), JSON.stringify({ partitions }))
    await time(times, name, async () => {
      await run(['--path-to-json-file', folder.path('partitions.json')])
      await untilServed(kafka, topics)
    })
    await untilInSync(kafka, topics, 2)
  }
  for (let incident = 0; incident < INCIDENTS; incident += 1) {
    if (incident > 0) await causeIncident(kafka)
    // Brokers that have just started are slow with the first reading of their logs.
    await ownTool('kafka-recovery', ['status'], `incident-${incident}`)
    const theirs = (): Promise<void> =>
      elect('kafka-leader-election', TOPICS.slice(0, TOPICS.length / 2), async (file) => {
        await kafkaTool('LeaderElectionCommand', ['--election-type', 'UNCLEAN', ...file])
      })
    const ours = (): Promise<void> =>
      elect('kafka-unclean-recovery', TOPICS.slice(TOPICS.length / 2), async (file) => {
        const args = [...file, '--automated-recovery', '--accept', 'betterMissing,committedLoss', '--json']
        const document = await ownTool('kafka-unclean-recovery', args, `incident-${incident}`)
        expect(JSON.parse(document).summary).toEqual({ elected: OFFLINE / 2 })
      })
    for (const side of incident % 2 === 0 ? [theirs, ours] : [ours, theirs]) await side()
  }
  report(`${count(OFFLINE / 2)} partitions elected and serving`, times)
})

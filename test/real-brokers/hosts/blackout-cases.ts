import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { countLogReads } from '../../hosts/log-reads.js'
import { autoWithPerson } from '../guided/auto.js'
import { type Stage, sharedCluster } from '../guided/stage.js'
import { expectTrueSummary } from '../guided/summary.js'
import type { TestBroker } from '../harness/broker.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import type { LiveLoad } from '../harness/live-load.js'
import { tear } from '../harness/torn-segment.js'
import { BROKER_USER, kindsDone, operatorsOverSsh } from './reached.js'

const ALL = [1, 2, 3]
/** Neither a disk nor metadata may be given up. */
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic'

const homeOf = (node: TestBroker): string => dirname(node.logDirs[0]!)
const propertiesOf = ({ kafka }: Stage): string[] =>
  kafka.brokers.map((node) => readFileSync(join(homeOf(node), 'server.properties'), 'latin1'))

/** Ends all three nodes at once, while the clients write to a topic of which each has a replica. */
async function powerLoss(stage: Stage, name: string): Promise<LiveLoad> {
  const load = await stage.load(name, [ALL, ALL], 2)
  await stage.kafka.createTopics([stage.topic(`unwritten-${name}`, [3, 1, 2])])
  await load.untilFlowing(100)
  for (const node of stage.kafka.brokers) node.freeze()
  await Promise.all(stage.kafka.brokers.map((node) => node.kill()))
  return load
}

/** A broker can shorten its epoch history before it deletes the expired segment. A kill in between leaves this state. */
function interruptRetention(node: TestBroker, topic: string): void {
  const file = join(node.logDirOf(topic, 0), `${topic}-0`, 'leader-epoch-checkpoint')
  const [version, count, first, ...later] = readFileSync(file, 'latin1').split('\n')
  const [epoch, startOffset] = first!.split(' ').map(Number)
  writeFileSync(file, [version, count, `${epoch} ${startOffset! + 1}`, ...later].join('\n'))
}

/** Each version has a test file of its own, because the gate has time for only one. */
export function testBlackouts(setup: { readonly version: string; readonly metadataInLogDir: boolean }): void {
  const current = sharedCluster({ ...setup, brokers: 3, combined: true, uid: BROKER_USER, config: BUSY_LOGS })
  const operator = operatorsOverSsh()

  test('two have zeroed checkpoints and torn logs, and one waits for a quorum', async () => {
    const stage = current()
    const { kafka } = stage
    const before = propertiesOf(stage)
    const load = await powerLoss(stage, 'torn')
    for (const node of kafka.brokers) interruptRetention(node, 'torn-expiring')
    for (const id of [2, 3]) {
      const node = kafka.broker(id)
      for (const dir of node.logDirs) {
        for (const kind of ['replication', 'recovery-point']) {
          writeFileSync(join(dir, `${kind}-offset-checkpoint`), Buffer.alloc(80))
        }
      }
      for (const partition of [0, 1]) {
        tear(node, { topic: 'torn', partition, share: id === 2 ? 0.7 : 0.5, isIndexed: id === 3 && partition === 1 })
      }
      execFileSync('chown', ['-R', `${BROKER_USER}:${BROKER_USER}`, homeOf(node)])
    }
    const robot = await operator(stage)
    const { exit, stdout } = await robot.run('status')
    expect([exit, stdout]).toEqual([3, expect.stringMatching(/VOTER .*METADATA LOG/)])
    await robot.run('recover', '--dry-run')
    expect(await robot.succeed('inspect', '--broker', '2')).toContain('replication-offset-checkpoint')
    await kafka.broker(1).launch()
    const fresh = await operator(stage)
    const processes = async () => JSON.parse((await robot.run('status', '--json')).stdout).nodes[0].process
    await expect.poll(processes, { timeout: 60_000 }).toBe('starting')

    const logReads = countLogReads()
    const { confirmed, said } = await autoWithPerson(stage, fresh.home)
    expect(said).toContain('Stop broker 1, and start')
    expect(confirmed).toEqual(['dry run', expect.stringContaining('what follows once the controllers have a quorum')])
    const soundLogs = Object.entries(logReads()).filter(([path]) => !/broker[23]\/.*\/torn-\d$/.test(path))
    expect(soundLogs.length).toBeGreaterThan(20)
    expect(soundLogs.filter(([, reads]) => reads > 1)).toEqual([])
    const verdict = await load.finish()
    expect(verdict).toMatchObject({ unprocessed: 0, moved: 0 })
    // An index shows that a log has lost records, but broker 1 was in sync and has them all.
    await expectTrueSummary(fresh, verdict, true)
    expect(await kindsDone(fresh)).not.toContain('declare')
    expect(propertiesOf(stage)).toEqual(before)
  })

  test("one voter's disks are emptied, and each of the others has the only whole copy of a partition", async () => {
    const stage = current()
    const { kafka } = stage
    const before = propertiesOf(stage)
    const load = await powerLoss(stage, 'emptied')
    const emptied = kafka.broker(3)
    for (const dir of emptied.logDirs) await emptied.emptyLogDir(dir)
    execFileSync('rm', ['-rf', join(homeOf(emptied), 'metadata')])
    await emptied.formatMissingDirs()
    for (const partition of [0, 1]) tear(kafka.broker(partition + 1), { topic: 'emptied', partition, share: 0.6 })

    const robot = await operator(stage)
    await robot.succeed('recover', '--yes', '--accept', RISKS)
    expect(await load.finish()).toMatchObject({ missing: 0, duplicated: 0 })
    expect(await kindsDone(robot)).not.toContain('declare')
    expect(propertiesOf(stage)).toEqual(before)
  })
}

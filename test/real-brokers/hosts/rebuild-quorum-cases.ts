import { randomUUID } from 'node:crypto'
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { unwrapped } from '../../cli/played.js'
import { contentsOf } from '../../hosts/on-hosts.js'
import { DeleteTopics } from '../harness/rpcs.js'
import { until } from '../harness/until.js'
import { quorumSite } from './quorum-site.js'

const METADATA = '__cluster_metadata-0'

/** Overwrites a few bytes of the first segment of a metadata log, after this share of its size. */
function damageLog(dir: string, share = 0.5): void {
  const folder = join(dir, METADATA)
  const file = join(folder, readdirSync(folder).find((name) => name.endsWith('.log'))!)
  const bytes = readFileSync(file)
  const at = Math.floor(bytes.length * share)
  writeFileSync(file, bytes.fill(0xff, at, at + 64))
}

/** Each cluster goes through several losses in turn, since its start costs as much as a recovery. */
export function testRebuilds(version: string): void {
  test('dedicated voters of a dynamic quorum, with TLS: most are lost, and return; then all are replaced', async () => {
    const site = await quorumSite({ version, controllers: 3, dynamic: true, hasTls: true })
    const { robot, controller } = site
    const expectNoFailedWrite = await site.produceMeanwhile()

    await controller(100).end('SIGTERM')
    await site.addTopic('unknown-to-the-survivor')
    const findAgain = await site.lose(101, 102)
    await controller(100).launch('start')
    expect(await site.recover('lost majority')).toMatch(/rebuilt the quorum on node 100 from the copy of node [12]\./)
    await site.expectWhole([100])
    await site.untilStatusSays(/Controller 101 no longer votes/)

    // The former voters return while the only voter is down, and form a second quorum.
    await site.kill(100)
    findAgain()
    const [before101, before102] = await Promise.all([controller(101).log(), controller(102).log()])
    for (const id of [101, 102]) await controller(id).launch('start')
    const newLogs = async () =>
      (await controller(101).log()).slice(before101.length) + (await controller(102).log()).slice(before102.length)
    await expect.poll(newLogs, { timeout: 60_000 }).toContain('Becoming the active controller')
    expect(await site.recover('former voters return')).toMatch(/Stop node 101.+Stop node 102.+Start controller 100/)
    await site.expectWhole([100])
    for (const id of ['101', '102']) await robot.succeed('declare', '--broker', id, '--disks', 'intact')
    await site.recover('former voters are to vote again')
    await site.expectWhole()

    await site.replace(100, 101, 102)
    await site.recover('all controllers lost')
    await site.expectWhole()
    await expectNoFailedWrite()
    await robot.succeed('status', '--exit-code')
  })

  test('the only static voter has a damaged log, with an undo and a kill; then none', async () => {
    const site = await quorumSite({ version })
    const { robot } = site
    const expectNoFailedWrite = await site.produceMeanwhile()
    const dir = site.metadataDirOf(100)
    const killWhen = async (what: string, isReached: () => boolean) => {
      const running = robot.launch('recover', '--yes', '--accept', 'staleMetadata')
      await until(what, () => (isReached() ? { done: running.kill() } : { seen: 'not yet' }), { everyMs: 5 })
      expect((await running.ended).signal).toBe('SIGKILL')
    }

    await site.kill(100)
    damageLog(dir)
    const damaged = contentsOf(join(dir, METADATA))
    const isInstalled = () => existsSync(join(dir, METADATA)) && !existsSync(join(dir, METADATA, 'quorum-state'))
    await killWhen('the rebuilt log to be installed', isInstalled)
    await robot.succeed('undo-remedy', dirname(site.journalsOf(100)[0]!), '--yes')
    expect(contentsOf(join(dir, METADATA))).toEqual(damaged)

    await killWhen('the next rebuild to begin its changes', () => site.journalsOf(100).length === 2)
    await site.recover('damaged log')
    await site.expectWhole()

    // The disk is lost, and the program runs on the controller's host, from which it reaches no other.
    await site.replace(100)
    const copies = site.kafka.brokers.flatMap(({ id, logDirs }) => {
      const copy = join(site.kafka.folder, `copy-${id}`)
      for (const name of ['meta.properties', METADATA])
        cpSync(join(logDirs[0]!, name), join(copy, name), { recursive: true })
      return ['--metadata-copy', copy]
    })
    const here = ['--host-prefix', 'env', '--server-properties', site.settingsOf(100)]
    await robot.succeed('recover', '--yes', '--accept', 'staleMetadata', '--disks', '100=emptied', ...here, ...copies)
    await site.expectWhole()
    await expectNoFailedWrite()
  })

  test('dedicated voters of a static quorum move, and the brokers are restarted with the new addresses', async () => {
    const site = await quorumSite({ version, controllers: 3 })
    await site.moveVoters()
    await site.untilQuorumIsLost()
    expect(await site.recover('new addresses')).toMatch(/Start controller 10\d.+Stop node 1\..+Stop node 2\./)
    await site.expectWhole()
  })

  test('combined nodes of a dynamic quorum: two are replaced; one gets a new disk, then a quorum of its own; all move', async () => {
    const site = await quorumSite({ version, combined: true, dynamic: true })
    await site.replace(2, 3)
    await site.untilQuorumIsLost()
    expect(await site.recover('lost majority')).toContain('Rebuild the quorum on node 1')
    await site.expectWhole()

    await site.replace(3)
    const formatArguments = ['--cluster-id', site.kafka.clusterId!, '--no-initial-controllers']
    await site.kafka.broker(3).start({ format: true, formatArguments })
    await site.untilStatusSays(/node 3 CANNOT VOTE/)
    expect(await site.recover('new disk')).toContain('Node 3 is a voter')
    await site.expectWhole()

    await site.kill(1, 2)
    await site.replace(3)
    const standalone = ['--cluster-id', site.kafka.clusterId!, '--standalone']
    await site.kafka.broker(3).start({ format: true, formatArguments: standalone })
    await site.untilStatusSays(/the quorum lacks topics of the cluster/i)
    expect(await site.recover('running minority')).not.toContain('Rebuild the quorum')
    await site.expectWhole()

    await site.moveVoters()
    expect(await site.recover('new addresses')).toContain('Rebuild the quorum')
    await site.expectWhole()
  })

  test('combined nodes of a static quorum: two have damaged logs; no vote is allowed; two outvote the third', async () => {
    const site = await quorumSite({ version, combined: true })
    await site.kill(1, 2, 3)
    for (const id of [1, 2]) damageLog(site.metadataDirOf(id))
    expect(await site.recover('damaged majority')).toContain('Rebuild the quorum on node 3')
    await site.expectWhole()

    // The authorizer does not know the voters, and refuses each of their requests.
    const { kafka, robot } = site
    const recoverUnattended = async () =>
      unwrapped((await robot.run('recover', '--yes', '--accept', 'unprovenRemedy,staleMetadata')).stdout)
    const allSettings = () => site.voters.map((id) => readFileSync(site.settingsOf(id), 'utf8'))
    await site.kill(1, 2, 3)
    site.editSettings((text) => text.replace('User:ANONYMOUS', 'User:admin'))
    const refusing = allSettings()
    for (const node of kafka.brokers) await node.launch()
    await site.untilStatusSays(/Fix what keeps the voters/)
    expect(await recoverUnattended()).toMatch(/The log of node \d repeats: .+AuthorizerNotReady/)
    expect(allSettings()).toEqual(refusing)
    await site.kill(1, 2, 3)
    site.editSettings((text) => text.replace('User:admin', 'User:ANONYMOUS'))

    // Two nodes are formatted again, and elect each other. While they have a topic too, only the operator can choose.
    await site.replace(2, 3)
    await Promise.all([2, 3].map((id) => kafka.broker(id).start({ format: true })))
    await site.untilStatusSays(/the quorum lacks topics of the cluster/i)
    await kafka.createTopic('first', [[2]])
    expect(await recoverUnattended()).toContain('Choose which history of the metadata to keep')
    expect(kafka.broker(1).isRunning).toBe(false)
    await kafka.broker(2).ask(DeleteTopics, { topicNames: ['first'], timeoutMs: 30_000 })
    expect(await site.recover('outvoted')).toContain('rebuilt the quorum on node 1 from its own copy')
    await site.expectWhole()
  })

  test('beside a working quorum, one voter gets a blank disk, and another a damaged log; then all move', async () => {
    const site = await quorumSite({ version, controllers: 3, dynamic: true })
    const untilDown = (node: number) =>
      expect
        .poll(async () => (await site.status()).voters, { timeout: 60_000 })
        .toContainEqual(expect.objectContaining({ id: node, state: 'down' }))
    await site.replace(102)
    await untilDown(102)
    expect((await site.robot.run('status', '--exit-code')).exit).toBe(1)
    expect(await site.recover('blank disk')).toContain('Node 102 is a voter')
    await site.expectWhole()

    await site.kill(101)
    damageLog(site.metadataDirOf(101))
    await untilDown(101)
    await site.recover('damaged log')
    await site.expectWhole()

    await site.moveVoters()
    for (const id of site.voters) await site.controller(id).launch('start')
    await site.untilStatusSays(/elected no leader.+Node 100 listens at \S+, but the metadata log names/)
    expect(await site.recover('new addresses')).toMatch(/rebuilt the quorum.+Stop node 1\..+Stop node 2\./)
    await site.expectWhole()
  })

  test('the only controller has a damaged snapshot; then a damaged batch before its snapshot', async () => {
    // Kafka takes a snapshot at the first commit after this many bytes, of which a topic with a long name has 400.
    const site = await quorumSite({ version, config: { 'metadata.log.max.record.bytes.between.snapshots': '3000' } })
    const folder = join(site.metadataDirOf(100), METADATA)
    const snapshots = () => readdirSync(folder).filter((name) => name.endsWith('.checkpoint'))
    const addSnapshot = async () => {
      for (const { length } = snapshots(); snapshots().length === length;)
        await site.addTopic(`${'long-name-'.repeat(20)}${randomUUID()}`)
    }
    await addSnapshot()
    await addSnapshot()
    await site.kill(100)
    writeFileSync(join(folder, snapshots().sort().at(-1)!), Buffer.alloc(500))
    expect(await site.recover('damaged snapshot')).not.toContain('Rebuild')
    await site.expectWhole()

    await addSnapshot()
    await site.kill(100)
    damageLog(site.metadataDirOf(100), 0.05)
    expect(await site.recover('damaged batch')).not.toContain('Rebuild')
    await site.expectWhole()
  })
}

import { rm, writeFile } from 'node:fs/promises'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import type { StepJson } from '../../src/cli/json/steps-json.js'
import { sessionOptions } from '../../src/kafka/cluster/session-options.js'
import { fromControllersText } from '../../src/kafka/cluster/snapshot.js'
import { connectWithControllers } from '../../src/kafka/cluster/with-controllers/connect.js'
import { resolveConnection } from '../../src/kafka/config/resolve-connection.js'
import type { RunningSimulator } from '../../src/simulator/simulator.js'
import { shownConsole } from '../console/shown-console.js'
import { press } from '../terminal/harness/operate.js'
import { contentsOf, documentOf, ownFolder, recovery, simulators, WRITES } from './harness.js'
import { played } from './played.js'

const folder = ownFolder()
const simulated = simulators()
beforeEach(() => rm(folder.path('home'), { recursive: true, force: true }))

const ALL_DOWN = 'Every broker is down. This state comes from the controllers.'

/** Brokers 1, 3 and 2 died in this order, so broker 2 has the longest log. Broker 4 has no replica. */
function outage(fourth: 'up' | 'down', more: object = {}): object {
  const log = (logEndOffset: number): object => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })
  const roles = { leader: -1, leaderEpoch: 3, isr: [], elr: [2], lastKnownElr: [2] }
  const partition = { partition: 0, assignment: [1, 2, 3], ...roles, logs: { 1: log(10), 2: log(15), 3: log(13) } }
  return {
    clusterId: 'SIMULATED-outage',
    brokers: [1, 2, 3, 4].map((id) => ({ id, state: id === 4 ? fourth : 'down', logDirs: ['/d'] })),
    topics: [{ name: 'orders', partitions: [partition] }],
    ...more,
  }
}

async function started(scenario: object) {
  const running = await simulated(scenario)
  const { ports, bootstrapControllers } = running.simulator
  const address = (id: number): string => `127.0.0.1:${ports.get(id)}`
  return { ...running, address, controller: ['--bootstrap-controller', bootstrapControllers ?? ''] }
}

const status = async (...args: readonly string[]) => documentOf(await recovery('status', '--json', ...args))
const kindsOf = ({ steps }: { steps: StepJson[] }): string[] => steps.map(({ kind }) => kind)
const joined = (text: string): string => text.replaceAll('\\\n', '').replace(/\s+/g, ' ')

/** Does the first ready step until none is left, and returns the brokers in the order of their starts. */
async function follow(simulator: RunningSimulator, connection: readonly string[]): Promise<number[]> {
  const starts: number[] = []
  for (let turn = 0; turn < 30; turn += 1) {
    const steps: StepJson[] = (await status(...connection)).steps
    const step = steps.find(({ state }) => state === 'ready')
    if (step === undefined) return starts
    const { kind, broker, args, accept } = step
    const accepting = accept.length === 0 ? [] : ['--accept', accept.join()]
    if (args !== null) expect(await recovery(...args, '--yes', ...accepting, ...connection)).toMatchObject({ exit: 0 })
    else if (kind === 'declare') {
      expect((await recovery('declare', '--broker', `${broker}`, '--disks', 'intact', ...connection)).exit).toBe(0)
    } else if (kind === 'start' && broker !== null) {
      starts.push(broker)
      await simulator.apply({ brokerUp: broker })
    }
  }
  throw new Error('the steps do not end')
}

describe('while brokers answer', () => {
  test('controllers with unclean election off make the precaution needless', async () => {
    const { server, controller } = await started(outage('up'))
    const without = await status(...server)
    expect(without).toMatchObject({ uncleanElectionsByController: ['orders'], controllers: null })
    expect(without.steps[0]).toMatchObject({ kind: 'disableUnclean', reason: expect.stringContaining(controller[0]!) })
    const known = await status(...server, ...controller)
    expect(known).toMatchObject({ uncleanElectionsByController: [], controllers: { uncleanLeaderElection: false } })
    expect(kindsOf(known)).not.toContain('disableUnclean')
  })

  test('controllers with it on make switching it off the first step', async () => {
    const { server, controller } = await started(outage('up', { quorum: { uncleanElection: true } }))
    const known = await status(...server, ...controller)
    expect(known).toMatchObject({ uncleanElections: ['orders'], controllers: { uncleanLeaderElection: true } })
    expect(known.steps[0]).toMatchObject({ kind: 'disableUnclean', reason: expect.stringMatching(/^With unclean/) })
  })

  test('controllers with it on raise the alarm where a stale replica is up', async () => {
    const brokers = [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'up' : 'down', logDirs: ['/d'] }))
    const { server, controller } = await started(outage('down', { brokers, quorum: { uncleanElection: true } }))
    expect((await status(...server)).alarms).toEqual([])
    expect((await status(...server, ...controller)).alarms).toMatchObject([{ code: 'uncleanElection' }])
  })

  test('controllers alone lead to the brokers, and printed commands carry them', async () => {
    const { controller } = await started(outage('up'))
    const own = ['--controller-config', folder.path('controller.properties')]
    await writeFile(own[1]!, 'client.id=ops')
    const { exit, stdout, stderr } = await recovery('status', ...controller, ...own)
    expect([exit, stderr]).toEqual([0, ''])
    expect(stdout).toContain('1 of 4 up')
    expect(joined(stdout)).toContain([...controller, ...own].join(' '))
  })

  test('a profile may name only controllers', async () => {
    const { controller } = await started(outage('up'))
    expect((await recovery('profiles', 'add', 'prod', ...controller)).exit).toBe(0)
    expect((await recovery('profiles', 'show', 'prod')).stdout).toContain(`bootstrapControllers: ${controller[1]}`)
    expect(await status('--profile', 'prod')).toMatchObject({ cluster: { name: 'prod', id: 'SIMULATED-outage' } })
  })

  test('a silent controller is one line, is not waited for until its timeout, and leaves a cluster healthy', async () => {
    const { simulator, server, controller } = await started(outage('up'))
    for (const id of [2, 1, 3]) await simulator.apply({ brokerUp: id })
    simulator.addControllerFault({ silent: true })
    // The test would time out before this request does.
    const ran = await recovery('status', '--exit-code', '--request-timeout-ms', '3600000', ...server, ...controller)
    expect(ran).toMatchObject({ exit: 0, stderr: 'warning: the controllers did not answer in time' })
  })

  test('controllers of another cluster are refused before anything is written', async () => {
    const { server, requests } = await started(outage('up'))
    const other = await started(outage('up', { clusterId: 'SIMULATED-other' }))
    for (const command of [['status'], ['recover', '--yes']]) {
      expect(await recovery(...command, ...server, ...other.controller)).toMatchObject({
        exit: 4,
        stderr: expect.stringMatching(/^.*cluster SIMULATED-outage, and the controllers to SIMULATED-other;.*$/),
      })
    }
    expect([...requests, ...other.requests].filter((api) => WRITES.includes(api))).toEqual([])
  })

  test('an address given with the wrong option is one line', async () => {
    const { address, controller } = await started(outage('up'))
    const asBroker = await recovery('status', '--bootstrap-server', controller[1]!)
    expect(asBroker).toMatchObject({ exit: 3, stderr: expect.stringMatching(/^.*give it as --bootstrap-controller$/) })
    const asController = await recovery('status', '--bootstrap-controller', address(4))
    expect(asController).toMatchObject({ exit: 3, stderr: expect.stringMatching(/^.*is a broker's listener.*$/) })
  })

  test('a login that fits no listener of the brokers is one line', async () => {
    const { controller } = await started(outage('up'))
    await writeFile(folder.path('tls.properties'), 'security.protocol=SSL')
    await writeFile(folder.path('plain.properties'), '')
    const logins = [
      '--command-config',
      folder.path('tls.properties'),
      '--controller-config',
      folder.path('plain.properties'),
    ]
    expect(await recovery('status', ...controller, ...logins)).toMatchObject({
      exit: 3,
      stderr: expect.stringMatching(
        /^.*no SSL listener, only \w+ \(PLAINTEXT\): give their login as --command-config$/,
      ),
    })
  })

  test.each([
    ['CLUSTER_ACTION', 'ClusterAction'],
    ['ALTER', 'Alter'],
  ])('a missing %s is one line, and check names it', async (operation, word) => {
    const { server, controller } = await started(outage('up', { refuse: [{ resource: 'CLUSTER', operation }] }))
    const ran = await recovery('status', ...server, ...controller)
    expect(ran).toMatchObject({ exit: 0, stderr: expect.stringMatching(`^warning: .*needs ${word} on the cluster$`) })
    const checked = await recovery('check', '--json', ...server, ...controller)
    const permissions: { name: string; granted: boolean | null }[] = documentOf(checked).permissions
    const lacking = permissions.filter(({ name, granted }) => name.endsWith('(controllers)') && granted !== true)
    expect([checked.exit, lacking]).toMatchObject([1, [{ name: `${word} on Cluster (controllers)`, granted: false }]])
  })

  test('status shows a replaced disk, and --all its directory id', async () => {
    const { simulator, server, controller } = await started(outage('up'))
    await simulator.apply({ replaceLogDir: { broker: 1, path: '/d' } })
    await simulator.apply({ brokerUp: 1 })
    const [disk, ...others] = (await status(...server, ...controller)).controllers.replacedDisks
    expect([disk, others]).toEqual([{ broker: 1, directory: expect.any(String), at: expect.any(String) }, []])
    const { stdout } = await recovery('status', ...server, ...controller)
    expect(stdout).toMatch(/^Disks +1 disk replaced on broker 1 at \d{4}-.* UTC$/m)
    expect(stdout.split('\n').length).toBeLessThan(24)
    const all = await recovery('status', '--all', ...server, ...controller)
    expect(all.stdout).toContain(`Broker 1 started without its disk ${disk.directory} at `)
  })
})

describe('with every broker down', () => {
  test('the line without the option names it', async () => {
    const { address } = await started(outage('down'))
    const ran = await recovery('status', '--bootstrap-server', address(1))
    expect(ran).toMatchObject({ exit: 3, stdout: '', stderr: expect.stringMatching(/^.*--bootstrap-controller.*$/) })
  })

  test('status shows the partitions on one screen, and keeps exit 3', async () => {
    const { address, controller } = await started(outage('down'))
    const connection = ['--bootstrap-server', address(1), ...controller]
    const { exit, stdout, stderr } = await recovery('status', ...connection)
    expect([exit, stderr]).toEqual([3, ''])
    expect(stdout).toContain(ALL_DOWN)
    expect(stdout.split('\n').length).toBeLessThan(24)
    expect(await status(...connection)).toMatchObject({
      error: { exit: 3 },
      fromControllers: true,
      cluster: { brokers: [1, 2, 3, 4].map((id) => ({ id, state: 'down', host: '127.0.0.1' })) },
      offlinePartitions: [{ topic: 'orders', lastKnownElr: [2] }],
    })
  })

  test.each([false, true])('the steps lose nothing when the controllers have unclean election %s', async (isOn) => {
    const { simulator, controller } = await started(outage('down', { quorum: { uncleanElection: isOn } }))
    expect(kindsOf(await status(...controller)).includes('disableUnclean')).toBe(isOn)
    expect(await follow(simulator, controller)).toEqual([1, 3, 2])
    const logs = [1, 2, 3].map((broker) => ({ broker, logEndOffset: 15 }))
    expect(contentsOf(simulator)).toMatchObject([{ leader: 2, logs }])
    expect(await status(...controller)).toMatchObject({ fromControllers: false, offlinePartitions: [] })
  })

  test('a broker that the controllers still count on is unreachable, not down', async () => {
    const { simulator, controller } = await started(outage('up'))
    await simulator.apply({ brokerDown: { broker: 4, kill: true, fencedAfterMs: 3_600_000 } })
    const { stdout } = await recovery('status', ...controller)
    expect(stdout).toContain('broker 4 UNREACHABLE')
    expect(stdout).toContain('No broker answers. This state comes from the controllers.')
  })

  test('commands that need a broker exit 3, and nothing is written', async () => {
    const { controller, requests } = await started(outage('down'))
    for (const command of [
      ['replicas', 'orders-0'],
      ['plan', '--all-offline-partitions'],
      ['elect', '--leader', 'orders-0=2', '--yes'],
      ['log-dirs'],
      ['check'],
      ['recover', '--dry-run'],
    ]) {
      const { exit, stdout, stderr } = await recovery(...command, ...controller)
      expect([command[0], exit, stdout + stderr]).toEqual([command[0], 3, expect.stringContaining(ALL_DOWN)])
    }
    expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
  })

  test('--read-only refuses the write through the controllers', async () => {
    const { controller, requests } = await started(outage('down', { quorum: { uncleanElection: true } }))
    expect((await recovery('recover', '--yes', '--read-only', ...controller)).exit).toBe(4)
    expect(requests).not.toContain('IncrementalAlterConfigs')
  })

  test('another broker is found when the only one that was given is down', async () => {
    const { address, controller } = await started(outage('up'))
    expect(await status('--bootstrap-server', address(1), ...controller)).toMatchObject({ fromControllers: false })
  })

  test("servers that no broker has registered never lead to the controllers' brokers", async () => {
    const mine = await started(outage('down'))
    const other = await started(outage('up', { clusterId: 'SIMULATED-other' }))
    const ran = await recovery('status', '--bootstrap-server', mine.address(1), ...other.controller)
    expect(ran).toMatchObject({
      exit: 3,
      stderr: expect.stringMatching(/^warning: .*SIMULATED-other.*check the cluster id/),
    })
    expect(other.requests).not.toContain('Metadata')
  })

  test('a watched cluster goes to the controllers and back, and takes no election meanwhile', async () => {
    const { simulator, address, controller } = await started(outage('up'))
    const named = { bootstrapServer: address(4), bootstrapController: controller[1]! }
    const { settings } = await resolveConnection({ ...named, brokerEndpoints: [], readOnly: false })
    const cluster = await connectWithControllers(
      sessionOptions(settings),
      sessionOptions({ ...settings, ...settings.controllers }),
    )
    onTestFinished(() => cluster.close())
    const first = await cluster.snapshot({ logDirs: true, elr: true, configs: true, quorum: true })
    expect((await cluster.refresh(first)).snapshot.controllers).toMatchObject({ uncleanLeaderElection: false })

    await simulator.apply({ brokerDown: 4 })
    const down = (await cluster.refresh(first)).snapshot
    expect(fromControllersText(down)).toBe(ALL_DOWN)
    expect(down.partitions).toBe(first.partitions)
    const [evidence] = await cluster.readReplicaLogs(down.partitions, { durationMs: 5_000, history: true })
    expect(evidence?.replicas).toMatchObject([1, 2, 3].map((broker) => ({ broker, kind: 'notRead', cause: 'down' })))
    await expect(cluster.elect({ kind: 'unclean', partitions: down.partitions }, 5_000)).rejects.toMatchObject({
      sent: false,
      message: expect.stringContaining('this needs a broker'),
    })

    await simulator.apply({ brokerUp: 3 })
    const back = (await cluster.refresh(down)).snapshot
    expect(fromControllersText(back)).toBeNull()
    expect(back.brokers.filter(({ state }) => state === 'up')).toMatchObject([{ id: 3 }])
  })
})

test('the console says where the state comes from, and shows a replaced disk and the start order', async () => {
  const night = await played(outage('down', { bootstrapController: true }))
  for (const event of [{ replaceLogDir: { broker: 1, path: '/d' } }, { brokerUp: 1 }, { brokerDown: 1 }])
    await night.simulator.apply(event)
  const screen = await shownConsole(night, { columns: 160, rows: 40 })
  expect(screen.text()).toContain(ALL_DOWN)
  await press(screen, '4', /^> +1 +DOWN.*Broker 1 started without its disk.*Step \d+ .*Start broker 1/ms)
})

test.each([true, false])('the demo names the controllers only where the scenario asks: %s', async (asks) => {
  await writeFile(folder.path('scenario.json'), JSON.stringify(outage('up', { bootstrapController: asks })))
  const ran = await recovery('demo', '--json', '--scenario', folder.path('scenario.json'))
  expect([ran.exit, documentOf(ran).status.controllers !== null]).toEqual([0, asks])
})

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { openConsoleCommand } from '../../../src/cli/commands/console.js'
import { resolveOptions, whileConnected } from '../../../src/cli/tasks/connected.js'
import { TargetGuard } from '../../../src/cli/tasks/target-guard.js'
import { Hosts } from '../../../src/hosts/hosts.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { apache, bitnami } from '../../guest/kubernetes/stateful-sets.js'
import { copyOf, recorded, replay } from '../../hosts/supervisors/docker/replay.js'
import { start } from '../../simulator/client.js'
import { recovery, unclean } from '../harness.js'
import { contextOf } from '../in-process.js'
import { played } from '../played.js'

const log = { logDir: '/d', logStartOffset: 0, logEndOffset: 5, epochs: [[0, 0]] }
const partition = { partition: 0, assignment: [3, 1], leader: -1, leaderEpoch: 1, isr: [3], logs: { 1: log, 3: log } }
const OWN = 'SIMULATED-own'
const outage = {
  clusterId: OWN,
  brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/d'] })),
  topics: [{ name: 't', partitions: [partition] }],
}
const ELECT = 'elect --leader t-0=1 --accept betterMissing,committedLoss --yes'
const run = (line: string) => recovery(...line.split(' '))

async function stage() {
  const { simulator, folder, writes } = await played(outage)
  const port = simulator.ports.get(1)!
  const diskOf = (clusterId: string): string => {
    mkdirSync(join(folder, clusterId), { recursive: true })
    writeFileSync(join(folder, clusterId, 'meta.properties'), `version=0\nbroker.id=1\ncluster.id=${clusterId}\n`)
    return join(folder, clusterId)
  }
  /** The container of a broker 1. Its published port is that of the simulated broker 1. */
  const container = (project: string, { clusterId = OWN, isPublished = true, isRunning = false } = {}) => {
    const { b, c } = recorded()
    const disk = diskOf(clusterId)
    const variables = ['KAFKA_NODE_ID=1', 'KAFKA_CONTROLLER_QUORUM_VOTERS=', `KAFKA_LOG_DIRS=${disk}`]
    const PortBindings = isPublished ? { '9092/tcp': [{ HostIp: '127.0.0.1', HostPort: String(port) }] } : {}
    return {
      ...copyOf(b, `${project}-1`, project, ...variables),
      State: (isRunning ? c : b).State,
      Mounts: [{ Type: 'volume', Destination: disk }],
      HostConfig: { ...b.HostConfig, PortBindings },
    }
  }
  const server = `--bootstrap-server 127.0.0.1:${port}`
  const stopInIncident = async (): Promise<void> => {
    await run(`status ${server}`)
    for (const brokerDown of [1, 2]) await simulator.apply({ brokerDown })
  }
  return { simulator, folder, writes, container, diskOf, server, stopInIncident }
}

const SHELLS = { shells: '' }

describe('the only cluster in Docker', () => {
  test('is refused by the console and by each command that may write', async () => {
    const { container, writes } = await stage()
    const calls = replay([container('shop')])
    const lines = [
      ELECT,
      'recover --yes',
      'restore --yes',
      'declare --broker 3 --disks gone',
      'status --acknowledge-unsaved 3',
      'status --acknowledge-wiped',
      'repair --broker 1 --log-dir /d --run stop --yes',
    ]
    const refusal = { exit: 4, stderr: expect.stringMatching(/only a guess.*give --docker shop; nothing was sent$/) }
    for (const line of lines) expect(await run(`${line} --docker`), line).toMatchObject(refusal)
    expect(await unclean('--all-offline-partitions', '--automated-recovery', '--docker')).toMatchObject(refusal)
    const bare: object = { docker: true }
    await expect(openConsoleCommand(contextOf('kafka-recovery', false, [], []), bare, [])).rejects.toThrow('a guess')
    expect([...writes, ...calls().filter((call) => !/^(ps|inspect|context|cp) /.test(call))]).toEqual([])
  })

  test.each(['status', 'recover --dry-run', 'replicas t-0'])('is read by %s, with a warning', async (line) => {
    replay([(await stage()).container('shop', { isRunning: true })])
    expect(await run(`${line} --docker`)).toMatchObject({ exit: 0, stderr: expect.stringMatching(/warning.*a guess/) })
  })

  test.each(['name', 'port'])('is written to if the operator gives its %s', async (evidence) => {
    const { container, server, writes } = await stage()
    replay([container('shop')], SHELLS)
    await run(`${ELECT} --docker ${evidence === 'name' ? 'shop' : server}`)
    expect(writes).toContain('ElectLeaders')
  })
})

describe('containers and servers', () => {
  test.each([
    [false, 'name no servers'],
    [true, 'has taken their ports'],
  ])('of two clusters are refused (found by a published port: %s)', async (isPublished, advice) => {
    const { container, server, writes } = await stage()
    replay([container('shop', { clusterId: 'other', isPublished })], SHELLS)
    const { exit, stderr } = await run(`${ELECT} --docker shop${isPublished ? '' : ` ${server}`}`)
    expect([exit, stderr, writes]).toEqual([4, expect.stringMatching(`belong to cluster other.*${advice}`), []])
  })

  test('of two projects with a copied cluster id are refused', async () => {
    const { container, server, writes } = await stage()
    replay([container('shop', { isPublished: false }), container('copy', { isRunning: true })], SHELLS)
    const { exit, stderr } = await run(`${ELECT} --docker shop ${server}`)
    expect([exit, stderr, writes]).toEqual([4, expect.stringContaining('are those of copy'), []])
  })

  test('of one cluster pass, although one disk is foreign', async () => {
    const { container, server, writes } = await stage()
    const second = copyOf(container('shop', { isPublished: false }), 'shop-2', 'shop', 'KAFKA_NODE_ID=2')
    replay([container('shop', { clusterId: 'other', isPublished: false }), second], SHELLS)
    await run(`${ELECT} --docker shop ${server}`)
    expect(writes).toContain('ElectLeaders')
  })

  test.each([
    [OWN, true, true],
    [OWN, false, true],
    ['other', true, false],
    ['other', false, false],
  ])('with disks of %s (published: %s) get the recorded steps: %s', async (clusterId, isPublished, hasSteps) => {
    const { container, server, stopInIncident } = await stage()
    await stopInIncident()
    replay([container('shop', { clusterId, isPublished })], SHELLS)
    const { exit, stdout } = await run(`recover --dry-run --json --docker shop ${server}`)
    expect(JSON.parse(stdout).steps?.length > 0).toBe(hasSteps)
    expect(exit === 4).toBe(!hasSteps && !isPublished)
  })
})

describe('Kubernetes', () => {
  function stubKubectl(folder: string, manifests: ReturnType<typeof apache>): void {
    for (const kind of ['StatefulSet', 'ConfigMap']) {
      const items = manifests
        .filter((one) => one.kind === kind)
        .map((one) => ({ ...one, metadata: { ...one.metadata, uid: one.metadata.name, resourceVersion: '1' } }))
      writeFileSync(join(folder, kind), JSON.stringify({ items }))
    }
    const script = `case "$*" in *pods,*) cat ${folder}/StatefulSet ;; *configmaps*) cat ${folder}/ConfigMap ;; *) exit 1 ;; esac`
    writeFileSync(join(folder, 'kubectl'), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
    vi.stubEnv('PATH', `${folder}:${process.env.PATH}`)
  }
  const set = { replicas: 0 }
  const withIdle = [...apache('shop'), ...apache('shop', { name: 'main', set })]

  test.each([
    ['the only cluster of a namespace', 0, 'shop', apache('shop')],
    ['one beside a cluster that is scaled to 0', 4, 'shop', withIdle],
    ['that one by its name', 0, 'shop/kafka', withIdle],
    [
      'a release with an idle set',
      0,
      'shop',
      [...bitnami('shop', 'controller'), ...bitnami('shop', 'broker', { set })],
    ],
  ])('a write to %s exits with %d', async (_, exit, place, manifests) => {
    const { folder, server } = await stage()
    stubKubectl(folder, manifests)
    expect(await run(`restore --yes --kubernetes ${place} --kube-context stub ${server}`)).toMatchObject({ exit })
  })

  test('pods of another cluster than the profile are refused', async () => {
    const { folder, server, diskOf } = await stage()
    stubKubectl(folder, apache('shop'))
    await run(`profiles add prod ${server}`)
    const pods = `--kubernetes shop --kube-context stub --host-prefix env --host-log-dirs ${diskOf('staging')}`
    const { exit, stderr } = await run(`${ELECT} --profile prod ${pods}`)
    expect([exit, stderr]).toEqual([4, expect.stringContaining('--kube-context stub belong to cluster staging')])
  })
})

test('another cluster at a remembered address is neither recovered nor put into a printed command', async () => {
  const { simulator, server, stopInIncident } = await stage()
  const port = simulator.ports.get(2)!
  await stopInIncident()
  await simulator.stop()
  const successor = { clusterId: 'SIMULATED-other', brokers: [outage.brokers[1]], topics: [] }
  await start(checkScenario(successor, 'test'), { port })
  const { stdout } = await run(`status ${server}`)
  expect(stdout).toMatch(/Start broker 3.*--bootstrap-server/s)
  expect(stdout).not.toMatch(new RegExp(`SIMULATED-other|:${port}\\b`))
})

test('in a blackout, the only cluster on a host is written to only if it has a named port', async () => {
  const silent = await stage()
  await silent.simulator.apply({ brokerDown: 1 })
  const { folder, simulator } = await played(loadNamedScenario('blackout'))
  const context = contextOf('kafka-recovery', false, [], [])
  const serverProperties = join(folder, 'server-{broker}.properties')
  // A search for the nodes would find this machine's processes, so only the second guard lacks the settings' path.
  const checkAt = (bootstrapServer: string) =>
    whileConnected(context, { bootstrapServer, hostPrefix: 'env', serverProperties }, async (connected) => {
      const { settings } = await resolveOptions(context, { bootstrapServer })
      const guard = new TargetGuard(context, settings, { ...connected, hosts: new Hosts({ hostPrefix: ['env'] }) })
      return guard.checkConnection(connected.cluster.found).then(() => 'passed', String)
    })
  expect(await checkAt(`127.0.0.1:${silent.simulator.ports.get(1)}`)).toContain('only a guess')
  expect(await checkAt(`localhost:${simulator.ports.get(1)}`)).toBe('passed')
})

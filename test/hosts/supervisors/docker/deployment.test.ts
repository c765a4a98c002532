import { describe, expect, it } from 'vitest'
import { HostError } from '../../../../src/hosts/files.js'
import { Hosts, localDisks } from '../../../../src/hosts/hosts.js'
import { imageLayoutOf } from '../../../../src/hosts/image-layouts.js'
import { allContainers } from '../../../../src/hosts/supervisors/docker/client.js'
import { findClusters } from '../../../../src/hosts/supervisors/docker/clusters.js'
import { findDeployment } from '../../../../src/hosts/supervisors/docker/deployment.js'
import { resolveConnection } from '../../../../src/kafka/config/resolve-connection.js'
import { copyOf, recorded, replay } from './replay.js'

const find = (name: string | null = null, given = {}) => findDeployment(name, given, async () => null)
const place = (broker: number) => ({ broker, host: null, logDir: null })

describe('finding a cluster', () => {
  it('reads variables and generated settings, and changes nothing', async () => {
    const calls = replay(recorded().all)
    expect((await find()).containers).toEqual(['stand-in-a-1', 'stand-in-b-1', 'stand-in-c-1'])
    expect(
      calls()
        .map((call) => call.split(' ')[0])
        .sort(),
    ).toEqual(['context', 'cp', 'cp', 'cp', 'inspect', 'ps'])
    const values = (await findClusters(await allContainers(), 'stand-in', {}))[0]?.nodes[0]?.values
    expect(Object.fromEntries(values ?? [])).toMatchObject({
      'ssl.key.password': 'secret-of-file',
      'log.dirs': '/var/lib/kafka/data',
    })
  })

  it('takes one of several only by its name or by an answer', async () => {
    const { all, b } = recorded()
    replay([...all, copyOf(b, 'other-1', 'other')])
    expect((await find('other-1')).name).toBe('other')
    expect((await findDeployment(null, {}, async () => 'other')).containers).toEqual(['other-1'])
    for (const name of [null, '', 'typo'])
      await expect(find(name)).rejects.toThrow('give --docker other or --docker stand-in')
  })

  it('separates two quorums of one project, and keeps a node that has lost its voters', async () => {
    const { all, b } = recorded()
    const mirror = copyOf(b, 'mirror', 'stand-in', 'KAFKA_CONTROLLER_QUORUM_VOTERS=72@localhost:9093')
    b.Config.Env.push('KAFKA_CONTROLLER_QUORUM_VOTERS=')
    replay([...all, Object.assign(mirror, { NetworkSettings: {} })])
    await expect(find('stand-in')).rejects.toThrow('give --docker mirror or --docker stand-in-a-1')
    expect((await find('stand-in-a-1')).containers).toHaveLength(3)
  })

  it("ignores a job with a node's variables, and refuses two nodes with one id", async () => {
    const { b } = recorded()
    replay([b, { ...copyOf(b, 'topics', 'stand-in'), Path: 'sh' }])
    expect((await find()).containers).toEqual(['stand-in-b-1'])
    replay([b, copyOf(b, 'old', 'stand-in')])
    await expect(find()).rejects.toThrow('have the same node id 72')
  })

  it.each([
    ['/etc/confluent/docker/run', { COMPONENT: 'kafka' }, '/etc/kafka/kafka.properties'],
    ['/etc/confluent/docker/run', { COMPONENT: 'kafka-connect' }, undefined],
    ['/opt/bitnami/scripts/kafka/run.sh', {}, '/opt/bitnami/kafka/config/server.properties'],
    ['/own.sh', { KAFKA_CFG_NODE_ID: '0' }, '/opt/bitnami/kafka/config/server.properties'],
    ['kafka-topics', { COMPONENT: 'kafka', KAFKA_BROKER_ID: 'ignored' }, undefined],
  ])('knows the layout of %s with %j', (command, variables, file) => {
    expect(imageLayoutOf([command], new Map(Object.entries(variables)))?.settingsFile).toBe(file)
  })

  it('removes only helpers that have ended, and holds whose container is gone', async () => {
    const { b, helper, hold } = recorded()
    const starting = { ...helper, Id: 'starting', State: hold.State, Created: new Date().toISOString() }
    const abandoned = { ...starting, Id: 'abandoned', Created: '2020-01-01T00:00:00Z' }
    const calls = replay([b, helper, starting, abandoned, { ...helper, Id: 'exited', State: b.State }, hold])
    await find()
    expect(calls()).toContain(`rm abandoned exited ${hold.Id}`)
  })
})

describe('the addresses', () => {
  const resolved = async (options = {}) =>
    resolveConnection({
      brokerEndpoints: [],
      readOnly: false,
      findBrokers: (await find('stand-in')).findBrokers,
      ...options,
    })

  it('are the published ports of stopped containers, unless options name others', async () => {
    replay([recorded().a, recorded().b])
    const [a, b, own] = [
      { host: 'localhost', port: 17071 },
      { host: '127.0.0.1', port: 17072 },
      { host: 'own', port: 1 },
    ]
    expect(await resolved()).toMatchObject({
      settings: {
        bootstrapServers: [a, b],
        brokerEndpoints: new Map([
          [71, a],
          [72, b],
        ]),
      },
      warnings: [],
    })
    expect((await resolved({ brokerEndpoints: ['72=own:1'] })).settings.bootstrapServers).toEqual([a, own])
    expect((await resolved({ bootstrapServer: 'own:1' })).settings).toMatchObject({
      bootstrapServers: [own],
      brokerEndpoints: new Map(),
    })
  })

  it('of a remote daemon are never on this machine', async () => {
    const { a, b } = recorded()
    const hostsOf = async (...containers: (typeof a)[]) => {
      replay(containers, { context: 'ssh://ops@far.invalid:22\n' })
      return (await resolved()).settings.bootstrapServers.map(({ host }) => host)
    }
    expect(await hostsOf(a)).toEqual(['far.invalid'])
    // Node 72 publishes its port only on the daemon's loopback address.
    expect(await hostsOf(a, b)).toEqual(['stand-in-a-1', 'stand-in-b-1'])
  })

  it('leave out a port that another project has taken, or that needs a login', async () => {
    const { a, c } = recorded()
    replay([a, { ...copyOf(a, 'rival', 'other'), State: c.State }])
    await expect(resolved()).rejects.toThrow('container rival has taken its port 17071')
    replay([copyOf(a, 'secure', 'stand-in', 'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=INSIDE:SASL_SSL,OUTSIDE:SASL_SSL')])
    await expect(resolved()).rejects.toThrow('give its SASL_SSL login as --command-config')
  })
})

describe('the supervisor', () => {
  it('reads the states and marks of all nodes with one call', async () => {
    const calls = replay(recorded().all)
    const { supervisor } = await find()
    const before = calls().length
    expect(await Promise.all([71, 72, 74].map((id) => supervisor.stateOf(place(id), localDisks)))).toMatchObject([
      { phase: 'running', marks: [{ kind: 'controllerOnly' }, { undo: expect.stringContaining('--restart always') }] },
      { phase: 'stopped', uptimeMs: null, lastExit: { status: 7, event: null }, marks: [] },
      null,
    ])
    expect(calls()).toHaveLength(before + 1)
  })

  it.each([
    'KAFKA_LOG_DIRS=',
    'KAFKA_LOG_DIRS=/var/lib/kafka/data,/var/lib/kafka/data2',
    'KAFKA_METADATA_LOG_DIR=/var/lib/kafka/data/../meta',
  ])('takes a directory on no volume for unreadable, and not for empty: %s', async (variable) => {
    replay([copyOf(recorded().b, 'b', 'p', variable)])
    const { supervisor, warnings } = await find()
    expect(warnings).toEqual([expect.stringMatching(/is on no volume.*deletes its records.$/)])
    const listing = new Hosts(null, true, null, supervisor).disks().list('broker-72:/var/lib/kafka/data')
    await expect(listing).rejects.toThrow(HostError)
    await expect(listing).rejects.toThrow(/is on no volume.*docker cp.*mount the copy.*compose create/)
  })

  it.each([{ AutoRemove: true }, { Tmpfs: { '/tmp': '' } }])('plans no stop that deletes data: %j', async (config) => {
    const { c } = recorded()
    replay([{ ...c, HostConfig: { ...c.HostConfig, ...config } }])
    const { supervisor } = await find()
    for (const kind of ['hold', 'restart', 'startController'] as const)
      expect(supervisor.plan(kind, place(73))).toContain('so a stop would')
  })

  it.each([
    ['/opt/certs/key.jks', 'string'],
    ['/etc/kafka/secrets/key.jks', 'object'],
  ])('plans a twin only if its keystore is on a volume: %s', async (path, planned) => {
    const tls = ['KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:SSL', `KAFKA_SSL_KEYSTORE_LOCATION=${path}`]
    replay([copyOf(recorded().b, 'b', 'p', ...tls)])
    expect(typeof (await find()).supervisor.plan('startController', place(72))).toBe(planned)
  })

  it.each([
    ['broker,controller', 2, true],
    ['broker,controller', 1, false],
    ['broker', 2, false],
    ['', 2, false],
  ])('announces the removal of a twin only where one can exist: "%s", %i nodes', async (roles, count, isAnnounced) => {
    const variable = `KAFKA_PROCESS_ROLES=${roles || ' '}`
    const nodes = [
      copyOf(recorded().b, 'b', 'p', variable),
      copyOf(recorded().b, 'c', 'p', variable, 'KAFKA_NODE_ID=73'),
    ]
    replay(nodes.slice(0, count))
    const { supervisor } = await find()
    for (const kind of ['hold', 'release', 'start', 'restart'] as const)
      expect(JSON.stringify(supervisor.plan(kind, place(72))).includes('b-recovery-controller'), kind).toBe(isAnnounced)
  })

  it('shows when the process that has exited was started', async () => {
    const seconds = 30
    const { b } = recorded()
    const exitedAt = 1_800_000_000
    const at = (time: number) => new Date(time * 1_000).toISOString()
    const events = [
      { Action: 'start', time: exitedAt - seconds, Actor: { Attributes: {} } },
      { Action: 'oom', time: exitedAt - 20, Actor: { Attributes: {} } },
      { Action: 'die', time: exitedAt, Actor: { Attributes: { exitCode: '137' } } },
    ]
    for (const now of [
      { Status: 'restarting', Running: true, Restarting: true, ExitCode: 137, StartedAt: at(exitedAt - seconds) },
      { Status: 'running', Running: true, StartedAt: at(exitedAt + 1) },
    ]) {
      const node = { ...b, RestartCount: 2, State: { ...b.State, ...now, FinishedAt: at(exitedAt) } }
      replay([node], { events: events.map((event) => `${JSON.stringify(event)}\n`).join('') })
      const state = await (await find()).supervisor.stateOf(place(72), localDisks)
      expect(state?.lastExit, now.Status).toEqual({
        at: new Date(at(exitedAt)),
        status: 137,
        event: null,
        startedAt: new Date(at(exitedAt - seconds)),
      })
    }
  })

  it('reports no new run when a twin is removed', async () => {
    const { all, a } = recorded()
    replay(all)
    const { supervisor } = await find()
    const before = await supervisor.stateOf(place(71), localDisks)
    replay([a])
    expect(await supervisor.stateOf(place(71), localDisks)).toMatchObject({ phase: 'stopped', runId: before?.runId })
  })

  it('looks past a twin that a reboot has stopped, and removes it with the hold', async () => {
    const { all, a, b, hold } = recorded()
    const twin = all.find(({ Name }) => Name.endsWith('-controller'))!
    const ranOn = (day: number, ExitCode: number) => ({ ...b.State, ExitCode, StartedAt: `2020-01-0${day}T00:00:00Z` })
    const calls = replay([{ ...a, State: ranOn(2, 1) }, { ...twin, State: ranOn(1, 255) }, hold])
    const { supervisor } = await find()
    expect.soft((await supervisor.stateOf(place(71), localDisks))?.lastExit?.status).toBe(1)
    const change = supervisor.plan('release', place(71))
    if (typeof change === 'object')
      await change?.perform({ waitFor: async () => {}, disks: localDisks, run: async () => {} })
    expect(calls().filter((call) => call.startsWith('rm '))).toEqual([`rm ${twin.Id}`, `rm ${hold.Id}`])
  })

  it('puts no password on a command line', async () => {
    const calls = replay([recorded().a])
    const change = (await find()).supervisor.plan('startController', place(71))
    if (typeof change === 'object')
      await change?.perform({ waitFor: async () => {}, disks: localDisks, run: async () => {} })
    expect(calls().at(-1)).toContain('receive_settings')
    expect(JSON.stringify([calls(), change])).not.toContain('secret-of')
  })

  it("uses the operator's prefix and log command", async () => {
    replay(recorded().all)
    const { supervisor } = await find(null, { hostPrefix: ['env'], serverLogCommand: ['log', '{broker}'] })
    expect(supervisor.accessTo(place(73))).toEqual({ hostPrefix: ['env'], serverLogCommand: ['log', '73'] })
  })
})

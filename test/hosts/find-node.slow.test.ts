import { randomInt } from 'node:crypto'
import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { detectBrokerOsUser } from '../../src/disks/inspection/node.js'
import { canSetRoles } from '../../src/hosts/controller-only.js'
import { Hosts, UNNAMED_NODE } from '../../src/hosts/hosts.js'
import type { HostSettings } from '../../src/kafka/config/host-settings.js'
import { pathOnHost } from '../../src/lib/files/host-path.js'
import { fakeHost } from './fake-nodes.js'
import { PREFIXES } from './prefixes.js'

const { uid, gid } = userInfo()

describe.each(PREFIXES)('with %s', (_, prefix) => {
  /** The ids and the cluster are its own, since other nodes may run on this machine. */
  function host() {
    const { root, write, java } = fakeHost()
    const [id, cluster] = [randomInt(1e6, 1e9), `cluster-${randomInt(1e9)}`]
    const hostPrefix = [...prefix(), `SYSTEMD_UNIT_PATH=${root}/etc:${root}/lib`]
    const notes: string[] = []
    const disks = (given: Partial<HostSettings> = {}, clusterId: string | null = cluster, servers: string[] = []) => {
      const hosts = new Hosts({ hostPrefix, ...given }, false, { folder: join(root, 'seen'), servers })
      hosts.note = (line) => notes.push(line)
      onTestFinished(() => hosts.close())
      return hosts.disks(() => null, clusterId)
    }
    const node = (name: string, own: number, settings = '', clusterId = cluster): string => {
      write(`${name}/meta.properties`, `node.id=${own}\ncluster.id=${clusterId}\n`)
      return write(`${name}.properties`, `log.dirs=${root}/${name}\n${settings}`)
    }
    const memory = () => join(root, 'seen', readdirSync(join(root, 'seen'))[0]!)
    const fileOf = async (own: number, from = disks()) => pathOnHost((await from.settingsOf(own)).file ?? '')
    return { root, write, java, id, cluster, notes, disks, node, memory, fileOf }
  }

  it('finds a process, keeps no password, and remembers it', async () => {
    const { root, write, java, id, notes, disks, node, memory } = host()
    node('a', id, 'ssl.key.password=hunter1')
    const log = write('logs/server.log')
    const overrides = ['--override', 'log.dirs=a,b', '--override=ssl.keystore.password=hunter2']
    const args = ['-Dkafka.logs.dir=logs', '-Dx=hunter3', 'vendor.Main', 'a.properties', ...overrides]
    const stop = await java(args, { env: { SECRET: 'hunter4' } })
    const layout = {
      logDirs: ['a', 'b'].map((dir) => `broker-${id}:${root}/${dir}`),
      serverLog: `broker-${id}:${log}`,
      user: { uid, gid },
    }
    expect(await disks().layoutOf(id)).toMatchObject(layout)
    await stop()
    const later = disks()
    expect(await later.layoutOf(id)).toMatchObject(layout)
    expect(await later.settingsOf(id)).toMatchObject({ overridden: ['log.dirs'], found: { source: 'memory' } })
    expect(notes).toEqual([expect.stringContaining('from its process'), expect.stringContaining('as it last ran')])
    expect(readFileSync(memory(), 'utf8') + notes.join()).not.toContain('hunter')
    write('a.properties', `node.id=${id + 1}`)
    await expect(disks().settingsOf(id)).rejects.toThrow(/was not found .* give --server-properties/)
  })

  it.each(['process.roles', 'listeners', 'advertised.listeners', 'early.start.listeners', 'log.dirs'])(
    'cannot make a node a controller only if its command line overrides %s',
    async (key) => {
      const { java, id, disks, node } = host()
      await java(['kafka.Kafka', node('a', id), '--override', `${key}=a`])
      expect(canSetRoles(await disks().settingsOf(id))).toBe(false)
    },
  )

  it('finds the log by LOG_DIR or stdout, and rewrites a damaged file of known nodes', async () => {
    const { root, write, java, id, disks, node, memory } = host()
    await java(['KafkaNode', 'start', node('a', id)], { env: { LOG_DIR: 'logs' } })
    expect((await disks().layoutOf(id)).serverLog).toBe(`broker-${id}:${root}/stdout.txt`)
    writeFileSync(memory(), '{"format":1,"nodes":[{')
    const log = write('logs/server.log')
    expect((await disks().layoutOf(id)).serverLog).toBe(`broker-${id}:${log}`)
    expect(JSON.parse(readFileSync(memory(), 'utf8')).nodes).toMatchObject([{ id }])
  })

  it("distinguishes nodes, clusters and Kafka's tools", async () => {
    const { java, id, disks, node, fileOf } = host()
    const controller = node('c', id + 1, `node.id=${id + 1}\nprocess.roles=controller`)
    const broker = node('b', id, `process.roles=broker\nlisteners=PLAINTEXT://:${id}`)
    await java(['kafka.Kafka', controller])
    await java(['kafka.Kafka', node('other', id, '', 'another')])
    await java(['kafka.tools.StorageTool', 'info', '-c', broker])
    await expect(fileOf(id)).rejects.toThrow('was not found')
    const stop = await java(['kafka.Kafka', broker])
    expect([await fileOf(id), await fileOf(id + 1), await fileOf(UNNAMED_NODE)]).toEqual([broker, controller, broker])
    await stop()
    await expect(fileOf(id, disks({}, null))).rejects.toThrow('was found twice')
    expect(await fileOf(id, disks({}, null, [`localhost:${id}`]))).toBe(broker)
  })

  it('prefers the given options, and applies only overrides of the same settings file', async () => {
    const { java, id, disks, node } = host()
    const [running, other] = [node('a', id, `node.id=${id}`), node('b', id)]
    await java(['kafka.Kafka', running, '--override', 'log.dirs=/elsewhere'])
    expect(await disks({ serverProperties: running, serverLog: '/my.log' }).layoutOf(id)).toMatchObject({
      logDirs: [`broker-${id}:/elsewhere`],
      serverLog: `broker-${id}:/my.log`,
    })
    expect((await disks({ serverProperties: other }).settingsOf(id)).overridden).toEqual([])
    expect(await disks({ hostLogDirs: '/mine' }).layoutOf(id)).toMatchObject({ logDirs: [`broker-${id}:/mine`] })
  })

  it.each(['\n', '\r\n'])('reads a masked unit with its drop-ins and its environment (%j)', async (newline) => {
    const { root, write, id, disks, node } = host()
    const file = node('a', id)
    const log = write('my logs/server.log')
    write('lib/kafka.service', '[Service]\nUser=nobody\nExecStart=/bin/kafka-server-start /old.properties\n')
    write('lib/kafka.service.d/1.conf', '[Service]\nEnvironmentFile=\nUser=hidden-by-etc')
    write('env', `# Comment\nFILE="${file}"\nMORE=--override process.roles=broker\n`)
    write('etc/kafka.service.d/1.conf', `[Service]\nEnvironment=FILE=/no "LOG_DIR=${root}/my logs"`)
    const start = `ExecStart=\nExecStart=/bin/kafka-server-start -daemon \\\n# Comment\n  \${FILE} $MORE`
    write('etc/kafka.service.d/2.conf', `[Service]\nEnvironmentFile=-${root}/env\n${start}`.replaceAll('\n', newline))
    symlinkSync('/dev/null', join(root, 'etc/kafka.service'))
    const found = disks()
    expect(await found.settingsOf(id)).toMatchObject({
      file: `broker-${id}:${file}`,
      overridden: ['process.roles'],
      found: { source: 'service', unit: 'kafka.service', log: `broker-${id}:${log}` },
    })
    expect(await detectBrokerOsUser(found, [], await found.layoutOf(id))).toMatchObject({ uid: 65534, isCertain: true })
  })

  it('reads an instance of a template that starts a shell, and puts its overrides above the remembered ones', async () => {
    const { root, write, java, id, disks, node } = host()
    const [file, log] = [node('one', id), write('out.txt')]
    const start = `/bin/sh -c '/k/bin/kafka-server-start.sh ${root}/%i.properties --override log.dir=/new > ${log} 2>&1'`
    const template = write('lib/kafka@.service', `[Service]\nExecStart=${start}\n`)
    write('etc/multi-user.target.wants/other')
    symlinkSync(template, join(root, 'etc/multi-user.target.wants/kafka@one.service'))
    expect((await disks().settingsOf(id)).found).toMatchObject({
      unit: 'kafka@one.service',
      log: `broker-${id}:${log}`,
    })
    const stop = await java(['kafka.Kafka', file, '--override', 'log.dir=/old', '--override', 'process.roles=broker'])
    expect((await disks().settingsOf(id)).values.get('log.dir')).toBe('/old')
    await stop()
    const { values } = await disks().settingsOf(id)
    expect([values.get('log.dir'), values.get('process.roles')]).toEqual(['/new', 'broker'])
  })
})

import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { Assessment } from '../../../src/assessment/assessment.js'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { importPortsOf } from '../../../src/cli/tasks/import-inspection.js'
import { incidentStateFolder } from '../../../src/cli/tasks/journals.js'
import { withSession } from '../../../src/cli/tasks/session.js'
import {
  type InspectedLog,
  type Inspection,
  inspectedLogsOf,
  inspectionFileJson,
  parseInspection,
} from '../../../src/disks/inspection/inspection.js'
import { withNodeLists } from '../../../src/incident/files/node-lists.js'
import { nodeProgressStore } from '../../../src/incident/files/store.js'
import type { BrokerHistory } from '../../../src/kafka/cluster/controllers/facts.js'
import { performInspect } from '../../../src/recovery/drive/inspection/examine.js'
import { importInspectionIntoIncident } from '../../../src/recovery/drive/inspection/join-inspection.js'
import type { StepPortsWithOptionalCluster } from '../../../src/recovery/drive/ports/performing.js'
import { observeAndAssess } from '../../../src/recovery/read/observe-and-assess.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { writeMetadataLog } from '../../hosts/metadata-log.js'
import { bin } from '../harness.js'
import { contextOf, runInProcess } from '../in-process.js'
import { played, unwrapped } from '../played.js'

const readInspection = (file: string) => parseInspection(readFileSync(file), file)

const offline = (...args: string[]) => runInProcess(['kafka-recovery', ...args])

/** Broker 3 has died as the last leader of orders-0, with 1,190 offsets. orders-1 has a leader. */
async function incident() {
  const scenario = structuredClone(loadNamedScenario('longest-is-not-best'))
  Object.assign(scenario.topics[0]!.partitions![0]!, { elr: [3], lastKnownElr: [3] })
  const night = await played(scenario)
  const { simulator, folder } = night
  const [disk, file] = [join(folder, 'disk'), join(folder, 'broker-3.json')]
  await simulator.writeDisk(3, simulator.inspect().partition('orders', 0)!.logs.get(3)!.logDir, disk)
  await offline('inspect', '--log-dir', disk, '--output', file)
  const progress = () => nodeProgressStore(incidentStateFolder()).load(simulator.clusterId)
  return {
    ...night,
    disk,
    file,
    progress,
    /** The log of orders-0 on broker 3 in the record. */
    seen: async () => (await progress()).partitions[0]?.logs.find(({ log }) => log.broker === 3),
    /** Another file, with a valid checksum. */
    async edited(change: (inspection: Inspection, logs: InspectedLog[]) => unknown): Promise<string> {
      const inspection = readInspection(file)
      change(inspection, inspectedLogsOf(inspection))
      writeFileSync(`${file}.edited`, JSON.stringify(inspectionFileJson(inspection)))
      return `${file}.edited`
    },
    guided: <T>(use: Parameters<typeof withSession<T>>[2]) =>
      withSession(contextOf('', false, [], []), { bootstrapServer: night.server[1]! }, use),
  }
}

describe('inspect', () => {
  test('prints each log and the next command, and writes a file only its owner can read', async () => {
    const { disk, file } = await incident()
    mkdirSync(join(disk, '__cluster_metadata-0'))
    writeMetadataLog({ a: disk, b: disk, log: 'orders-0' })
    const { stdout } = await offline('inspect', '--log-dir', disk)
    expect(unwrapped(stdout)).toMatch(/^Broker 3 has 2 logs, no damage found.* orders-0 0 1,190 1,180 .* 0@0 5@1000 /)
    expect(unwrapped(stdout)).toMatch(/next: .* inspect --log-dir \S+ --output broker-3.json$/)
    const written = await offline('inspect', '--log-dir', disk, '--output', `${file}.2`)
    expect(unwrapped(written.stdout)).toMatch(/next: .* incident import \S+json.2$/)
    expect(statSync(file).mode & 0o777).toBe(0o600)
    expect(existsSync(incidentStateFolder())).toBe(false)
  })

  test('takes several paths after one flag, repeated flags and comma lists', async () => {
    const { disk, folder, simulator } = await incident()
    const others = ['b', 'c', 'd'].map((name) => join(folder, name))
    for (const other of others)
      await simulator.writeDisk(3, simulator.inspect().partition('orders', 0)!.logs.get(3)!.logDir, other)
    const { stdout } = await offline(
      'inspect',
      '--log-dir',
      disk,
      others[0]!,
      '--log-dir',
      others.slice(1).join(),
      '--output',
      '-',
    )
    expect((JSON.parse(stdout) as Inspection).directories.map(({ path }) => path)).toEqual([disk, ...others])
  })

  test('writes neither into a log directory nor over a file', async () => {
    const { disk, file } = await incident()
    const before = readFileSync(file)
    await expect(offline('inspect', '--log-dir', disk, '--output', join(disk, 'x.json'))).rejects.toThrow(/is inside/)
    await expect(offline('inspect', '--log-dir', disk, '--output', file)).rejects.toThrow(/exists already/)
    expect([readdirSync(disk).includes('x.json'), readFileSync(file).equals(before)]).toEqual([false, true])
  })
})

describe('incident import of an inspection', () => {
  test('records its logs once, and writes nothing to the cluster', async () => {
    const night = await incident()
    const { stdout } = await night.run('incident', 'import', night.file)
    expect(stdout).toMatch(/^Read 2 logs from the inspection of broker 3.\n[\s\S]*Next/i)
    expect(await night.seen()).toMatchObject({ source: 'disk', log: { logEndOffset: 1190, highWatermark: 1180 } })
    await night.run('incident', 'import', night.file)
    const { timeline, unreadBrokers, disks } = withNodeLists(await night.progress())
    expect(timeline.filter(({ step }) => step?.kind === 'inspect')).toHaveLength(1)
    expect([unreadBrokers, disks, night.writes]).toMatchObject([[], [{ broker: 3, read: [] }], []])
  })

  test.each<[string, (inspection: Inspection, logs: InspectedLog[]) => unknown, RegExp]>([
    ['another cluster', (file) => Object.assign(file, { clusterId: 'other' }), /is of cluster other, not of SIM/],
    [
      'an unknown broker',
      (file) => Object.assign(file, { broker: 9 }),
      /of broker 9, and the cluster has brokers 1, 2, 3/,
    ],
    [
      'a broker that serves',
      (file) => Object.assign(file, { broker: 2 }),
      /outdated: the cluster counts on .* orders-0/,
    ],
    [
      'deleted topics alone, without a cluster id',
      (file, logs) => [
        Object.assign(file, { clusterId: null }),
        logs.map((log) => Object.assign(log, { topicId: 'old' })),
      ],
      /holds no log of a partition of this cluster/,
    ],
    [
      'a new volume of a broker that runs',
      (file) => Object.assign(file, { broker: 2 }).directories[0]!.logs.splice(0),
      /outdated: the broker is running/,
    ],
    [
      'a log from before its last leadership',
      (_, [log]) =>
        Object.assign(log!.offsets!, { logEndOffset: 1000, epochs: [{ epoch: 0, startOffset: 0 }], latestEpoch: 0 }),
      /outdated: the broker has led orders-0 since, in leader epoch 5/,
    ],
  ])('refuses that of %s', async (_, change, why) => {
    const night = await incident()
    const importing = night.run('incident', 'import', await night.edited(change))
    await expect(importing).rejects.toMatchObject({ name: 'RefusedError', message: expect.stringMatching(why) })
    expect([await night.seen(), (await night.progress()).disks]).toEqual([undefined, []])
  })

  test('takes the folder of a deleted topic for an empty log, and the rest as it is', async () => {
    const night = await incident()
    const file = await night.edited((_, [log]) => Object.assign(log!, { topicId: 'old' }))
    const { stdout, stderr } = await night.run('incident', 'import', file)
    expect([stdout, stderr]).toEqual([
      expect.stringContaining('Read 1 log '),
      expect.stringContaining('orders-0: its folder holds another topic'),
    ])
    expect(await night.seen()).toMatchObject({ source: 'disk', log: { logEndOffset: 0 } })
    expect(await night.progress()).toMatchObject({ partitions: [{ unknownLosses: [{ broker: 3 }] }] })
  })

  test('keeps a damaged log, marked, and its loss as unknown', async () => {
    const night = await incident()
    const segment = join(night.disk, 'orders-0', `${'0'.repeat(20)}.log`)
    truncateSync(segment, statSync(segment).size >> 1)
    appendFileSync(segment, Buffer.alloc(200_000, 0xff))
    await offline('inspect', '--log-dir', night.disk, '--output', `${night.file}.2`)
    const { warnings } = JSON.parse((await night.run('incident', 'import', `${night.file}.2`, '--json')).stdout)
    expect(warnings).toEqual([expect.stringMatching(/^orders-0: .*may be missing/)])
    expect(await night.seen()).toMatchObject({ source: 'disk', isDamaged: true })
    expect(withNodeLists(await night.progress())).toMatchObject({
      unreadBrokers: [],
      partitions: [{ unknownLosses: [{ broker: 3 }] }],
    })
  })

  test('joins the record while no broker answers, as a mounted disk does', async () => {
    const night = await incident()
    await night.run('status')
    for (const broker of [1, 2]) await night.simulator.apply({ brokerDown: broker })
    await night.run('incident', 'import', night.file)
    expect(await night.seen()).toMatchObject({ source: 'disk', log: { logEndOffset: 1190 } })
    const { events } = await night.guided(async (session) => {
      const reading = await session.read()
      const action = { kind: 'inspect', broker: 3, mounts: [night.disk] } as const
      const performer = {
        ...importPortsOf(session, reading),
        stop: new AbortController().signal,
      } as StepPortsWithOptionalCluster
      expect(performer.cluster).toBeNull()
      return performInspect(reading.assessment, action, performer)
    })
    expect(events).toMatchObject([
      { type: 'diskRead', logs: expect.arrayContaining([expect.objectContaining({ log: (await night.seen())?.log })]) },
    ])
  })
})

describe('a broker that has run since its disk was read', () => {
  test.each([
    ['seen', true],
    ['unseen', false],
  ])('%s: its log is no longer exact, and the file is refused', async (_, isSeen) => {
    const night = await incident()
    await night.run('incident', 'import', night.file)
    for (const broker of [1, 2]) await night.simulator.apply({ brokerDown: broker })
    await night.simulator.apply({ brokerUp: 3 })
    if (isSeen) await night.run('status')
    await night.simulator.apply({ brokerDown: 3 })
    await night.simulator.apply({ brokerUp: 1 })
    await night.run('status')
    expect((await night.seen())?.source).toBe('broker')
    expect(withNodeLists(await night.progress())).toMatchObject({
      disks: [],
      unreadBrokers: expect.arrayContaining([3]),
    })
    await expect(night.run('incident', 'import', night.file)).rejects.toThrow(/is outdated/)
  })

  const withHistory = (assessment: Assessment, change: Partial<BrokerHistory>): Assessment => {
    const broker = { epoch: 70, registeredAt: null, directories: [], replaced: [], ...change }
    const history = { since: null, brokers: new Map([[3, broker]]), partitions: new Map() }
    const snapshot = { ...assessment.reading.snapshot, controllers: { uncleanLeaderElection: false, history } }
    return { ...assessment, reading: { ...assessment.reading, snapshot } }
  }
  const tomorrow = new Date(Date.now() + 86_400_000)
  const clean = (brokerEpoch: number) => ({ cleanShutdown: { brokerEpoch } })

  test.each<[string, object, Partial<BrokerHistory>, RegExp]>([
    ['a later epoch than that of its shutdown', clean(60), {}, /has started since/],
    ['a registration beyond its copy of the metadata', { metadataEndOffset: 70 }, {}, /has started since/],
    ['other directories', clean(70), { directories: ['NEW'] }, /last started without/],
    ['a later time, where nothing else dates the file', {}, { registeredAt: tomorrow }, /by the clock of/],
    ['a start that failed early', { ...clean(60), metadataEndOffset: 75 }, {}, /^Read 2 logs/],
    ['the same epoch, whatever the clocks say', clean(70), { registeredAt: tomorrow }, /^Read 2 logs/],
    [
      'a registration within its copy of the metadata',
      { metadataEndOffset: 71 },
      { registeredAt: tomorrow },
      /^Read 2/,
    ],
  ])('is judged by the controllers: %s', async (_, marks, history, result) => {
    const night = await incident()
    const inspection = readInspection(await night.edited((file) => Object.assign(file.directories[0]!, marks)))
    const joined = await night.guided(async (session) => {
      const reading = await session.read()
      return importInspectionIntoIncident(
        withHistory(reading.assessment, history),
        inspection,
        importPortsOf(session, reading),
      ).then(
        ({ text }) => text,
        ({ message }: Error) => message,
      )
    })
    expect(joined).toMatch(result)
  })

  test('is refused by --bootstrap-controller in a fresh state folder, with all brokers down', async () => {
    const { simulator, file, folder, run, seen } = await incident()
    const importing = () => run('incident', 'import', file, '--bootstrap-controller', simulator.bootstrapControllers!)
    for (const broker of [1, 2]) await simulator.apply({ brokerDown: broker })
    await importing()
    expect((await seen())?.source).toBe('disk')
    await simulator.apply({ brokerUp: 3 })
    await simulator.apply({ brokerDown: 3 })
    rmSync(join(folder, 'home'), { recursive: true })
    await expect(importing()).rejects.toThrow(/is outdated: the broker may have run after/)
  })

  test('is noticed by its epoch alone', async () => {
    const night = await incident()
    await night.guided(async (session) => {
      const reading = await session.read()
      await importInspectionIntoIncident(
        withHistory(reading.assessment, {}),
        readInspection(night.file),
        importPortsOf(session, reading),
      )
      for (const [epoch, source] of [
        [70, 'disk'],
        [71, 'broker'],
      ] as const) {
        const { reading, incident } = withHistory((await session.read()).assessment, { epoch })
        await observeAndAssess(reading, incident, session.ports)
        expect((await night.seen())?.source).toBe(source)
      }
    })
  })
})

describe("the profile's inspect command", () => {
  async function withProfile(command: (night: Awaited<ReturnType<typeof incident>>) => string) {
    const night = await incident()
    await offline('profiles', 'add', 'p', ...night.server, '--repair-inspect', command(night))
    const run = (...args: string[]) => offline(...args, '--profile', 'p')
    const next = async (...args: string[]): Promise<StepJson> =>
      JSON.parse((await run('status', '--json', ...args)).stdout).steps.find(({ state }: StepJson) => state === 'ready')
    await run('recover', '--step', 'save', '--yes')
    expect((await next()).kind).toBe('declare')
    await run('declare', '--broker', '3', '--disks', 'intact')
    return { ...night, run, next }
  }

  test('is an optional step that is shown, confirmed and journalled', async () => {
    const night = await withProfile(
      ({ disk }) => `${process.execPath} ${bin('kafka-recovery')} inspect --log-dir ${disk} --output -`,
    )
    expect(await night.next()).toMatchObject({ id: 'inspect-3', args: ['recover', '--step', 'inspect-3'] })
    expect((await night.next('--read-only')).kind).not.toBe('inspect')
    const unconfirmed = await night.run('recover')
    expect([unconfirmed.exit, await night.seen()]).toEqual([1, undefined])
    expect(unwrapped(unconfirmed.stdout)).toMatch(/This program runs, on this machine: .* inspect .*--log-dir/)
    const { stdout } = await night.run('recover', '--step', 'inspect-3', '--yes')
    expect(stdout).toContain('Done: Read 2 logs from the inspection of broker 3.')
    const { timeline } = await night.progress()
    expect(timeline.flatMap(({ step }) => (step?.id === 'inspect-3' ? [step.result] : []))).toEqual(['begun', 'done'])
    // The disk holds nothing that broker 2 lacks, so the election no longer waits for its start.
    expect([(await night.seen())?.source, (await night.next()).kind]).toEqual(['disk', 'elect'])
  })

  test.each([
    ['false', 'exit 1 after'],
    ['echo Welcome', 'its output: line 1'],
    ['yes', 'it printed more than'],
  ])('that fails (%s) costs one line, and is offered again only after a declaration', async (command, why) => {
    const night = await withProfile(() => command)
    const { performed } = JSON.parse((await night.run('recover', '--yes', '--json')).stdout)
    expect(performed.filter(({ id }: StepJson) => id.startsWith('inspect'))).toEqual([
      { id: 'inspect-3', done: false, text: expect.stringContaining(why), notes: [] },
    ])
    expect((await night.next()).kind).toBe('start')
    await night.run('declare', '--broker', '3', '--disks', 'intact')
    await night.run('recover', '--step', 'inspect-3', '--skip')
    expect((await night.next()).kind).toBe('start')
  })

  test('is not believed if it prints the file of another broker', async () => {
    const night = await withProfile(({ file }) => `cat ${file}.edited`)
    await night.edited((file) => Object.assign(file, { broker: 1 }))
    const { stdout } = await night.run('recover', '--step', 'inspect-3', '--yes')
    expect([unwrapped(stdout), await night.seen()]).toEqual([expect.stringContaining('is of broker 1'), undefined])
  })
})

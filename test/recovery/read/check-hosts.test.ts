import { expect, onTestFinished, test } from 'vitest'
import { Hosts } from '../../../src/hosts/hosts.js'
import { prefixSupervisor } from '../../../src/hosts/prefix.js'
import type { Supervisor } from '../../../src/hosts/supervisor.js'
import type { NodeMark } from '../../../src/kafka/cluster/supervision.js'
import type { RepairCommands } from '../../../src/kafka/config/profile-schema.js'
import { checkHost } from '../../../src/recovery/read/check-hosts.js'
import { blackoutOf } from '../../assessment/steps/blackout-world.js'

const STOPPED = { phase: 'stopped', runId: null, uptimeMs: null, restarts: 0, lastExit: null } as const

async function resultOf(
  commands: RepairCommands,
  marks: NodeMark[] = [],
  refusal?: string,
  wanted = 'stop',
  world = blackoutOf({}, 'held'),
) {
  const supervisor: Supervisor = {
    ...prefixSupervisor({ hostPrefix: ['env'], hostLogDirs: '/nonexistent', serverLogCommand: ['true'] }),
    settingsOf: async () => ({ file: null, values: new Map(), overridden: [], isControllerOnly: false }),
    stateOf: async () => ({ ...STOPPED, name: 'container kafka-1', marks }),
    plan: () => refusal ?? { argv: ['true'], notes: [], perform: async () => {} },
  }
  const hosts = new Hosts(null, true, null, supervisor)
  onTestFinished(() => hosts.close())
  const checks = await checkHost(hosts.disks(), world, { id: 1, state: 'down' }, commands, supervisor)
  const check = checks.find(({ name }) => name === wanted)
  return `${check?.works}: ${check?.detail}`
}

test('checkHost tests the stop that a recovery would use', async () => {
  const commands = { stop: ['sh'] }
  expect(await resultOf({})).toBe('true: through container kafka-1')
  expect(await resultOf(commands)).toBe('true: sh was found; the command was not run')
  expect(await resultOf(commands, [{ kind: 'controllerOnly', undo: '' }])).toBe('true: through container kafka-1')
})

test("a command that cannot be filled in fails the check, and a supervisor's refusal does not", async () => {
  const world = blackoutOf({}, 'held')
  const { snapshot } = world.reading
  const brokers = snapshot.brokers.map((broker) => ({ ...broker, host: null }))
  const hostless = { ...world, reading: { ...world.reading, snapshot: { ...snapshot, brokers } } }
  expect(await resultOf({ stop: ['sh', '{host}'] }, [], 'It is masked', 'stop', hostless)).toMatch(
    /^false: .*needs \{host\}/,
  )
  expect(await resultOf({ stop: ['sh', '{logDir}'] }, [], 'It is masked')).toMatch(/^false: .*needs \{logDir\}/)
  expect(await resultOf({}, [], 'It is masked')).toMatch(/^null: .*by hand\. It is masked$/)
})

test('a log that a command prints is not reported as missing', async () => {
  expect(await resultOf({}, [], undefined, 'log')).toContain('a command prints it')
})

test('a command that could reach a broker fails the check of a dedicated controller', async () => {
  const world = blackoutOf({}, 'held', 'held')
  const { snapshot } = world.reading
  const nodes = snapshot.nodes!.map((node) => ({ ...node, isBroker: node.id !== 1 }))
  const reading = { ...world.reading, snapshot: { ...snapshot, nodes, brokers: snapshot.brokers.slice(1) } }
  const resultWith = (...stop: string[]) => resultOf({ stop }, [], undefined, 'stop', { ...world, reading })
  expect(await resultWith('sh')).toMatch(/^false: .*could reach a broker instead of controller 1/)
  expect(await resultWith('sh', '{broker}')).toMatch(/^true: /)
})

import { expect, test } from 'vitest'
import { localDisks } from '../../../src/hosts/hosts.js'
import { prefixSupervisor } from '../../../src/hosts/prefix.js'
import type { ChangeKind, NodeChange, Supervisor } from '../../../src/hosts/supervisor.js'
import { withCommands } from '../../../src/hosts/supervisors/commands.js'
import type { SupervisedState } from '../../../src/kafka/cluster/supervision.js'
import { resolveRepairCommands } from '../../../src/kafka/config/host-settings.js'
import type { RepairCommands } from '../../../src/kafka/config/profile-schema.js'

const found: Supervisor = {
  ...prefixSupervisor(null),
  plan: (kind) => ({ argv: ['found', kind], notes: [], perform: ({ run }) => run(['found', kind]) }),
}

async function commandsRun(kind: ChangeKind, commands: RepairCommands, isHeld = false): Promise<string[]> {
  const lines: string[] = []
  const change = withCommands(found, commands).plan(kind, { broker: 2, host: 'b', logDir: null }) as NodeChange
  const stateOf = async () => ({ marks: isHeld ? [{ kind: 'held' }] : [] }) as unknown as SupervisedState
  await change.perform({
    waitFor: async () => {},
    disks: { ...localDisks, stateOf },
    run: async (argv) => void lines.push(argv.join(' ')),
  })
  return lines
}

test('a given command wins over the supervisor, which makes the other changes', async () => {
  const commands = { stop: ['halt', '{host}'] }
  expect(await commandsRun('hold', commands)).toEqual(['halt b'])
  expect(await commandsRun('start', commands)).toEqual(['found start'])
})

test("a given start command follows the release of the supervisor's hold, if there is one", async () => {
  const commands = { start: ['launch', '{broker}'] }
  expect(await commandsRun('start', commands, true)).toEqual(['found release', 'launch 2'])
  expect(await commandsRun('start', commands, false)).toEqual(['launch 2'])
})

test('a command that cannot be filled in is not replaced by the supervisor', () => {
  const planned = withCommands(found, { stop: ['halt', '{host}'] }).plan('hold', {
    broker: 2,
    host: null,
    logDir: null,
  })
  expect(planned).toContain('{host}')
})

test("an option replaces only the profile's command of the same name", () => {
  const profile = { repair: { commands: { stop: ['old-stop'], start: ['old-start'] } } }
  expect(resolveRepairCommands({ repairStop: 'halt {broker}' }, profile)).toEqual({
    stop: ['halt', '{broker}'],
    start: ['old-start'],
  })
  expect(() => resolveRepairCommands({ repairStop: 'halt {node}' })).toThrow('--repair-stop')
})

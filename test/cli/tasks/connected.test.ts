import { expect, test } from 'vitest'
import { ownFolder, simulators } from '../harness.js'
import { runInProcess } from '../in-process.js'
import { emptiedLeader } from '../night.js'

const simulated = simulators()
ownFolder()

const PLAN = ['kafka-recovery', 'plan', '--all-offline-partitions']

/** Broker 1 is an emptied leader, so the advice is to stop it. The operator knows its address alone. */
async function throughEmptiedLeader() {
  const { simulator } = await simulated(emptiedLeader())
  const [first = ''] = simulator.bootstrapServers.split(',')
  return { simulator, first }
}

/** The text as a shell reads its commands. */
const joined = (text: string): string => text.replaceAll('\\\n', '').replace(/ +/g, ' ')

const printedServers = (text: string): string[] => [
  ...new Set([...joined(text).matchAll(/--bootstrap-server (\S+)/g)].map(([, servers = '']) => servers)),
]

test('printed commands still connect after the stop of the only broker that was given', async () => {
  const { simulator, first } = await throughEmptiedLeader()
  const printed = printedServers((await runInProcess([...PLAN, '--bootstrap-server', first])).stdout)
  expect(printed).not.toEqual([])
  await simulator.apply({ brokerDown: 1 })
  await expect(runInProcess([...PLAN, '--bootstrap-server', first])).rejects.toThrow('no broker could be reached')
  for (const servers of printed) {
    expect((await runInProcess([...PLAN, '--bootstrap-server', servers])).stdout).toContain('SIMULATED-emptied')
  }
})

test('printed commands leave the servers of a profile in the profile', async () => {
  const { first } = await throughEmptiedLeader()
  await runInProcess(['kafka-recovery', 'profiles', 'add', 'night', '--bootstrap-server', first])
  const { stdout } = await runInProcess([...PLAN, '--profile', 'night'])
  expect(joined(stdout)).toContain('--profile night')
  expect(joined(stdout)).not.toMatch(/--profile night.*--bootstrap-server/)
})

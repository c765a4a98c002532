import { existsSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { electTyping } from './elect-typing.js'
import { ACCEPT_LOSS, ownFolder, recovery, simulators, WRITES } from './harness.js'

const folder = ownFolder()
const simulated = simulators()

/** A cluster, and a plan for it: each is in the same state, so that one plan does for all. */
async function planned() {
  const cluster = await simulated('three-lags')
  const file = folder.path('plan.json')
  if (!existsSync(file)) {
    expect((await recovery('plan', '--all-offline-partitions', '--output', file, ...cluster.server)).exit).toBe(0)
  }
  return { ...cluster, args: ['--plan', file, ...ACCEPT_LOSS, ...cluster.server] }
}

describe('elect on a terminal', () => {
  test('shows what would be done, and goes on after the exact words', async () => {
    const { args, simulator } = await planned()
    const { exit, screen } = await electTyping(args, 'elect 1 partition\r')
    expect(screen).toMatch(/LEADER.*audit-0.*Truncates.*Type "elect 1 partition" to /s)
    expect(exit).toBe(0)
    expect(simulator.inspect().partition('audit', 0)).toMatchObject({ leader: 1, replicas: [4, 3, 2, 1] })
  })

  test('blanks that no one sees do not count: around the name of a cluster, and behind what is typed', async () => {
    const { simulator } = await planned()
    const server = ['--bootstrap-server', simulator.bootstrapServers]
    expect((await recovery('profiles', 'add', 'blank', ...server, '--label', ' prod ')).exit).toBe(0)
    const args = ['--plan', folder.path('plan.json'), ...ACCEPT_LOSS, '--profile', 'blank']
    expect((await electTyping(args, 'elect 1 partition on prod \r')).exit).toBe(0)
  })

  test('an alarm that begins while the question stands refuses: nothing is sent', async () => {
    // Broker 3 led last and is down: it returns with an empty disk while the operator types.
    const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })
    const { simulator, requests, server } = await simulated({
      clusterId: 'SIMULATED-meanwhile',
      personality: 'stock',
      elr: true,
      brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/d'] })),
      topics: [
        {
          name: 'orders',
          partitions: [
            {
              partition: 0,
              assignment: [3, 1, 2],
              leader: -1,
              leaderEpoch: 4,
              isr: [],
              elr: [],
              lastKnownElr: [3],
              logs: { 1: log(90), 2: log(100), 3: log(110) },
            },
          ],
        },
      ],
    })
    const { exit, screen } = await electTyping(
      ['--leader', 'orders-0=2', ...ACCEPT_LOSS, ...server],
      'elect 1 partition\r',
      async () => {
        await simulator.apply({ replaceLogDir: { broker: 3, path: '/d' } })
        await simulator.apply({ brokerUp: 3 })
      },
    )
    expect(screen.replace(/\s+/g, ' ')).toMatch(
      /since the question was asked an ALARM is active for broker 3, and 1 partition \(orders-0\) would depend on it.*nothing was sent/,
    )
    expect(exit).toBe(4)
    expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
  })

  test.each([
    ['yes\r', 4],
    ['\r', 4],
    ['elect 2 partitions\r', 4],
    ['elect 1 SIMULATED-three-lags\r', 4],
    // ctrl-c; ctrl-d
    ['\u0003', 130],
    ['\u0004', 4],
  ])('%j cancels: exit %i, nothing is written', async (answer, code) => {
    const { args, requests } = await planned()
    const { exit, screen } = await electTyping(args, answer)
    expect(exit).toBe(code)
    // What was typed, and what had to be.
    if (code === 4)
      expect(screen.replace(/\s+/g, ' ')).toMatch(
        /the text was ".*", and had to be "elect 1 partition"; nothing was sent/,
      )
    expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
  })
})

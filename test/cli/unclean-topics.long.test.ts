import { describe, expect, test } from 'vitest'
import { uncleanNight } from '../incident/detectors/unclean-night.js'
import { documentOf, ownFolder, recovery, simulators } from './harness.js'

ownFolder()
const simulated = simulators()
const START = /start first|may bring back/i

describe('a topic with unclean elections on, whose last leader is down', () => {
  test.each([['status'], ['plan', '--all-offline-partitions'], ['replicas', 'kept-0']])(
    '%s: switch it off first, with the exact lines, and no start',
    async (...args) => {
      const { server, simulator } = await simulated(uncleanNight())
      const { stdout, stderr } = await recovery(...args, ...server)
      const text = stdout + stderr
      expect(text).toMatch(/^DANGER +With unclean election on, Kafka can elect any replica at any moment/m)
      expect(text).toMatch(/^DO NOW +Switch unclean leader election off for 2 topics\./m)
      const { stdout: explained } = await recovery('status', '--all', ...server)
      expect(explained).toMatch(/^ALARM: unclean\.leader\.election\.enable is on for 2 topics with 4 partitions/m)
      expect(explained).toMatch(/^ALARM: .* NOW switch it off for topics audit, orders\./m)
      const port = simulator.ports.get(2)
      for (const topic of ['audit', 'orders']) {
        expect(explained).toContain(
          `\n    kafka-configs.sh --bootstrap-server 127.0.0.1:${port} --alter --entity-type topics --entity-name ${topic} --add-config unclean.leader.election.enable=false\n`,
        )
      }
      expect(text).not.toMatch(START)
    },
  )

  test('as JSON: an alarm for each partition with its commands, and no start', async () => {
    const { server } = await simulated(uncleanNight({ topics: ['orders'] }))
    const { alarms, steps } = documentOf(await recovery('status', '--json', ...server))
    expect(alarms).toMatchObject(
      [0, 1].map((partition) => ({ code: 'uncleanElection', topic: 'orders', partition, broker: null })),
    )
    expect(alarms[0].commands).toHaveLength(1)
    expect(steps).not.toContainEqual(expect.objectContaining({ kind: 'start', state: 'ready' }))
  })

  test('once it is off: the last leader is started, and no election is needed', async () => {
    const { server } = await simulated(uncleanNight({ topics: [] }))
    const { alarms, steps } = documentOf(await recovery('status', '--json', ...server))
    expect(alarms).toEqual([])
    expect(steps).toContainEqual(expect.objectContaining({ kind: 'start', broker: 1 }))
    expect(steps).not.toContainEqual(expect.objectContaining({ kind: 'elect' }))
  })

  test('where the configuration cannot be read that is said before any start', async () => {
    const refuse = [{ resource: 'TOPIC', operation: 'DESCRIBE_CONFIGS' }]
    const { server } = await simulated(uncleanNight({ more: { refuse } }))
    const { stdout } = await recovery('status', ...server)
    expect(stdout).toMatch(/^DO NOW +Switch unclean leader election off for 3 topics\. .*\s+.*cannot\s+be\s+read/m)
  })
})

import { expect, it } from 'vitest'
import { copyOf, recorded, replay } from '../hosts/supervisors/docker/replay.js'
import { ownFolder, recovery, simulators } from './harness.js'

ownFolder()
const simulate = simulators()

it.each(['status --docker', '--docker status', '--docker shop status'])(
  '"%s" connects through the published port, and prints commands with the name',
  async (line) => {
    const { simulator } = await simulate('three-lags')
    const [host, port] = simulator.bootstrapServers.split(/[:,]/)
    const node = copyOf(recorded().b, 'kafka', 'shop', `KAFKA_ADVERTISED_LISTENERS=OUTSIDE://${host}:${port}`)
    Object.assign(node.HostConfig, { PortBindings: { '9092/tcp': [{ HostIp: '', HostPort: port }] } })
    replay([node])
    const { stdout, stderr } = await recovery(...line.split(' '))
    expect(stdout).toMatch(/recover[\s\\]+--docker[\s\\]+shop/)
    expect(stdout + stderr).not.toContain('secret-of')
  },
)

it.each([
  [[], {}, 'several Kafka clusters: give --docker one or --docker two'],
  [['one', '--docker', 'two'], {}, 'takes one value'],
  [['--systemd'], {}, 'cannot be used with'],
  [[], { ps: '' }, 'no container of a Kafka node'],
  [[], { 'ps.error': 'Cannot connect to the Docker daemon\n' }, 'docker ps failed: Cannot connect'],
  [[], { inspect: 'secret-of' }, 'The output of docker inspect is not understood.'],
])('--docker %j with the answers %j fails in one line', async (words, answers, message) => {
  replay(
    ['one', 'two'].map((name) => copyOf(recorded().b, name, name)),
    answers,
  )
  const { exit, stderr } = await recovery('status', '--docker', ...words)
  expect([exit, ...stderr.trim().split('\n')]).toEqual([2, expect.stringContaining(message)])
})

import { expect, test } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { readAssessment } from '../../../src/recovery/read/read-assessment.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { memoryPorts } from '../../assessment/repair/memory-ports.js'

test('what is read for the log directories is enough to see alarms, too: roles, settings, and what lies where', async () => {
  const { events: _, ...scenario } = loadNamedScenario('failed-directory')
  const simulator = await startSimulator(scenario)
  const [host = '', port] = simulator.bootstrapServers.split(',')[0]?.split(':') ?? []
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 30_000,
    replicaLogInfoApiKey: null,
  })
  try {
    const ports = memoryPorts()
    const { reading, incident } = await readAssessment(cluster, ports, { durationMs: 10_000, directories: {} })
    const { snapshot } = reading
    const { all: directories, problems } = reading.directories!
    expect(incident.directories?.directories).toHaveLength(directories.length)
    expect(await ports.directories?.load(snapshot.clusterId)).toBe(incident.directories)
    expect(problems).toEqual([])
    const offline = snapshot.partitions.filter(({ leader }) => leader === null)
    expect(offline.length).toBeGreaterThan(0)
    expect(offline.every(({ elr, topic }) => elr !== null && snapshot.topicConfigs.has(topic))).toBe(true)
    const online = directories.filter(({ standing }) => standing.kind === 'online')
    expect(online.some(({ held }) => held?.source === 'told' && held.partitions.length > 0)).toBe(true)
    expect(directories.some(({ standing }) => standing.kind === 'failed')).toBe(true)
  } finally {
    await cluster.close()
    await simulator.stop()
  }
})

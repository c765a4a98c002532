import { expect, onTestFinished, test } from 'vitest'
import { withCheckedReplicas } from '../../../src/recovery/read/check-replicas.js'
import { GroupFollower } from '../../../src/recovery/read/group-follower.js'
import { readAssessment } from '../../../src/recovery/read/read-assessment.js'
import { logTo, onePartition, RECOVER } from '../../cli/one-partition.js'
import { connectTo } from '../../election/apply/simulated.js'
import { portsInMemory } from '../../read-status.js'

test.each(['groups', 'replicas'])(
  'what is read of the %s is applied once, for the store and the reading',
  async (kind) => {
    const newer = logTo(110, { 0: 0, 5: 100 })
    const night = await onePartition({ 1: logTo(130), 2: newer, 3: newer })
    const cluster = await connectTo(night.simulator.bootstrapServers, true)
    onTestFinished(() => cluster.close())
    const ports = portsInMemory()
    const read = () => readAssessment(cluster, ports, { durationMs: 5_000, skipsGroups: true })
    await read()
    await night.run('declare', '--broker', '3', '--disks', 'gone')
    await night.run(...RECOVER)
    const { incident, ...rest } = await read()
    const partitions = incident.progress.partitions.map(({ check: _, ...unchecked }) => unchecked)
    const progress = await ports.progress.update('', (kept) => ({ ...kept, partitions }))
    const before = { ...rest, steps: [], incident: { ...incident, progress } }
    const after = await (kind === 'groups'
      ? new GroupFollower('awaited').follow(cluster, ports, before)
      : withCheckedReplicas(cluster, ports, before, 5_000))
    expect(after.incident.progress).not.toBe(progress)
    expect(await ports.progress.load('')).toBe(after.incident.progress)
  },
)

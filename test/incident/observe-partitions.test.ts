import { expect, test } from 'vitest'
import type { Reading } from '../../src/incident/reading.js'
import { update } from '../../src/incident/update.js'
import { played } from '../robot/incident.js'
import { modelProgram } from '../robot/model-program.js'
import { incidentOfCase, stop, write } from '../robot/written-incident.js'

test('a partition that keeps losing and regaining its leader is noted once, with the last time', async () => {
  const outage = incidentOfCase({ partitions: [[1], [2]], history: [write(5), stop(1), stop(2)] })
  const program = await modelProgram(await played(outage), async () => {})
  const { reading, incident } = await program.read()
  await program.close()
  const readings = [[1, 2], [2], [1, 2], [2], [1, 2]].map((leaders, turn): Reading => {
    const partitions = reading.snapshot.partitions.map((state) => ({
      ...state,
      leader: leaders.find((id) => state.replicas.includes(id)) ?? null,
      leaderEpoch: state.leaderEpoch + turn + 1,
    }))
    const readAt = new Date(Number(reading.snapshot.readAt) + turn + 1)
    return { ...reading, snapshot: { ...reading.snapshot, partitions, readAt, uncleanElections: [] } }
  })
  const { progress } = readings.reduce(
    (known, one) => update(known, { type: 'observed', reading: one, servers: [], at: one.snapshot.readAt }),
    incident,
  )
  expect(progress.ledAgain).toEqual([
    { at: readings[0]?.snapshot.readAt, partitions: ['t-1'] },
    { at: readings[4]?.snapshot.readAt, partitions: ['t-0'] },
  ])
})

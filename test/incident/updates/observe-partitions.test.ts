import { describe, expect, test } from 'vitest'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { type Incident, NO_PROGRESS, type WatchedPartition } from '../../../src/incident/state/progress.js'
import type { Reading } from '../../../src/incident/state/reading.js'
import { update } from '../../../src/incident/update.js'
import type { ReplicaLog } from '../../../src/kafka/cluster/replica-log.js'
import { emptyLog } from '../../../src/kafka/replication/return-effect.js'
import { partition, snapshotOf } from '../../assessment/repair/night.js'
import { observedNight } from '../../assessment/repair/night-guide.js'
import { replicaLog } from '../../recovery/scenario-evidence.js'
import { played } from '../../robot/incident.js'
import { modelProgram } from '../../robot/model-program.js'
import { incidentOfCase, stop, write } from '../../robot/written-incident.js'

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
    { at: readings[0]?.snapshot.readAt, partitions: ['t-1'], unwitnessedOn: 2 },
    { at: readings[4]?.snapshot.readAt, partitions: ['t-0'], unwitnessedOn: 1 },
  ])
})

describe('broker 2 lacked offsets 10-14 of broker 1 in an outage, and its log starts above 10 when it is next read', () => {
  const OUTAGE_EPOCH = 5
  const LACKED = [{ from: 10, to: 14, epoch: 0 }]
  const logOf = (broker: number, from: number, to: number, epoch: number): ReplicaLog => ({
    ...emptyLog(broker),
    logStartOffset: from,
    logEndOffset: to,
    lastWrittenEpoch: { kind: 'epoch', epoch },
    epochs: [{ epoch, startOffset: from }],
  })
  const stateOf = (leader: number | null, leaderEpoch: number) =>
    partition({ replicas: [1, 2], offlineReplicas: [1], isr: leader === null ? [] : [leader], leader, leaderEpoch })

  /** The truncated offsets after readings in which broker 2 leads. Each shows one of `later` as its log, or none. */
  function cutAfter({
    source = 'broker' as 'broker' | 'disk',
    leaderEpoch = 6,
    readIn = OUTAGE_EPOCH,
    leader = null as number | null,
    inOutage = logOf(2, 0, 10, 0),
    later = [logOf(2, 20, 30, 6)] as (ReplicaLog | null)[],
  }) {
    const state = stateOf(2, leaderEpoch)
    const watched: WatchedPartition = {
      ...newlyWatched(state),
      state: stateOf(leader, OUTAGE_EPOCH),
      held: [{ from: 0, to: 14, epoch: 0 }],
      logs: [
        { log: logOf(1, 0, 15, 0), leaderEpoch: OUTAGE_EPOCH, source },
        { log: inOutage, leaderEpoch: readIn, source: 'broker' },
      ],
    }
    const snapshot = snapshotOf({
      brokers: [
        [1, 'down'],
        [2, 'up'],
      ],
      partitions: [state],
    })
    const at = snapshot.readAt
    const { progress } = later.reduce<Incident>(
      (incident, log) => {
        const evidence = { state, readAt: at, replicas: log === null ? [] : [log] }
        const reading = { ...observedNight(snapshot, []).reading, logs: new Map([['orders-0', evidence]]) }
        return update(incident, { type: 'observed', reading, servers: [], at })
      },
      { remembered: NOTHING_REMEMBERED, progress: { ...NO_PROGRESS, partitions: [watched] } },
    )
    return progress.partitions[0]?.cut
  }

  test.each([
    ['it is the first leader since', {}],
    ['the first reading with a leader missed its log', { later: [null, logOf(2, 20, 30, 6)] }],
    [
      'several epochs have passed, and broker 1 has not run since its disk was read',
      { leaderEpoch: 8, source: 'disk' as const },
    ],
  ])('the offsets count as truncated if %s', (_, given) => {
    expect(cutAfter(given)).toEqual(LACKED)
  })

  test.each([
    ['broker 1 may have led in between', { leaderEpoch: 7 }],
    ['it was read as a follower before the outage', { readIn: OUTAGE_EPOCH - 1 }],
    ['broker 1 was still leading at that reading', { leader: 1 }],
    ['its disk was not mounted in the outage', { inOutage: emptyLog(2), later: [logOf(2, 12, 15, 0)] }],
    [
      'its disk was not mounted, and a reading missed its log',
      { inOutage: emptyLog(2), later: [null, logOf(2, 12, 15, 0)] },
    ],
    ['its log was replaced by hand', { later: [logOf(2, 12, 15, 0)] }],
  ])('they count as expired if %s', (_, given) => {
    expect(cutAfter(given)).toEqual([])
  })
})

describe('broker 1 has offsets 1-2 in epoch 4, and restored controllers elect it in epoch 3', () => {
  const logOf = (broker: number, logEndOffset: number, ...epochs: [number, number][]) =>
    replicaLog(broker, { logStartOffset: 0, logEndOffset, epochs, highWatermark: logEndOffset })
  const whole = (broker: number) => logOf(broker, 3, [0, 0], [4, 1])

  /** The truncated offsets after the outage and these readings, each of a leader epoch. */
  function cutAfter(...readings: [number, ...ReplicaLog[]][]) {
    const all: [number, ...ReplicaLog[]][] = [[2, whole(1)], ...readings]
    return all.reduce<Incident>(
      (incident, [leaderEpoch, ...replicas]) => {
        const leader = leaderEpoch % 2 === 0 ? null : 1
        const state = partition({ replicas: [1, 2], isr: leader === null ? [] : [1], leader, leaderEpoch })
        const snapshot = snapshotOf({ brokers: [1, 2].map((id) => [id, 'up']), partitions: [state] })
        const { reading } = observedNight(snapshot, [{ state, replicas, readAt: snapshot.readAt }])
        return update(incident, { type: 'observed', reading, servers: [], at: snapshot.readAt })
      },
      { remembered: NOTHING_REMEMBERED, progress: NO_PROGRESS },
    ).progress.partitions[0]?.cut
  }
  const relabelled = logOf(1, 3, [0, 0])

  test('the offsets are not truncated, also once a follower reports their real epoch', () => {
    expect(cutAfter([3, relabelled], [4, relabelled], [5, relabelled, whole(2)])).toEqual([])
  })

  test('the offsets are not truncated once the leader has its epochs back, as after a kill or a remedy', () => {
    expect(cutAfter([3, relabelled], [4, relabelled], [5, whole(1)], [5, whole(1), whole(2)])).toEqual([])
  })

  test.each([
    [
      'after the leader had its epochs back',
      [
        [3, relabelled],
        [5, whole(1)],
      ],
      0,
    ],
    ['at the election', [[3, logOf(1, 1, [0, 0])]], 4],
    ['and overwritten', [[3, logOf(1, 3, [0, 0], [3, 1])]], 4],
    ['later', [[3, relabelled]], 0],
  ] as [string, [number, ReplicaLog][], number][])('a real loss counts: %s', (_, readings, epoch) => {
    expect(cutAfter(...readings, [5, logOf(1, 1, [0, 0])])).toContainEqual({ from: 1, to: 2, epoch })
  })
})

import { expect, test } from 'vitest'
import type { Declaration } from '../../../src/incident/detectors/declarations.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS, type Progress } from '../../../src/incident/state/progress.js'
import { onlinePartitionsToRead } from '../../../src/recovery/read/led-logs.js'
import { WatchedNight } from '../watch/watched-night.js'

const WELL = { leader: 1, leaderEpoch: 4, isr: [1, 2] }

test.each([
  { what: 'is well', isRead: false },
  { what: 'is first seen after all replicas were emptied', emptied: [1, 2], wasDown: [1, 2], isRead: true },
  { what: 'is first seen, with one intact replica', emptied: [2], wasDown: [1, 2], isRead: false },
  { what: 'has emptied replicas that were seen running', emptied: [1, 2], isRead: false },
  { what: 'is watched and unchanged', emptied: [1, 2], wasDown: [1, 2], seenIn: 4, isRead: false },
  { what: 'is watched and has a new leader epoch', seenIn: 3, isRead: true },
  { what: 'is led alone while a replica is down', isDown: true, isRead: true },
])('a partition that $what: read $isRead', ({ emptied = [], wasDown = [], seenIn, isDown, isRead }) => {
  const night = new WatchedNight({ 1: 'up', 2: isDown ? 'down' : 'up' })
  const snapshot = night.add('t', 0, { 1: 0, 2: 0 }, isDown ? { ...WELL, isr: [1] } : WELL).snapshot()
  const declarations = emptied.map((broker) => ({ broker, disks: 'emptied', logDir: null }) as Declaration)
  const brokers = [1, 2].map((id) => ({ id, state: wasDown.includes(id) ? 'down' : 'up' }))
  const watched = { topic: 't', partition: 0, logs: [], state: { leaderEpoch: seenIn } }
  const progress = { ...NO_PROGRESS, brokers, partitions: seenIn === undefined ? [] : [watched] } as unknown as Progress
  const incident = { remembered: { ...NOTHING_REMEMBERED, declarations }, progress }
  expect(onlinePartitionsToRead(snapshot, incident)).toEqual(isRead ? snapshot.partitions : [])
})

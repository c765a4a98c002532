import { beforeAll, describe, expect, it } from 'vitest'
import type { ConsoleData } from '../../../../src/console/model/console-data.js'
import { dirRows } from '../../../../src/console/screens/cluster/log-dirs-screen.js'
import { update } from '../../../../src/incident/update.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { failed, logDir, partition, snapshotOf } from '../../../assessment/repair/night.js'
import { DrawnConsole, dataOf } from '../shown-scenario.js'

let night: ConsoleData
beforeAll(async () => {
  night = await dataOf(loadNamedScenario('night-shift'))
})

const shown = (data: ConsoleData, screen: string): string =>
  new DrawnConsole(data, { columns: 80, rows: 24 }).show(screen).text

const having = (part: Parameters<typeof snapshotOf>[0]): ConsoleData => ({
  ...night,
  watched: { ...night.watched, snapshot: snapshotOf(part) },
})

describe('Log dirs', () => {
  it('has a gauge where the usage is reported, and says where it is not', () => {
    const logDirs = [logDir({ path: '/data/a', totalBytes: 1_000, usableBytes: 250 }), failed()]
    const text = shown(having({ logDirs }), 'log-dirs')
    expect(text).toMatch(/> +1 +\/data\/b +FAILED +unknown +\?/)
    expect(text).toMatch(/1 +\/data\/a +online +▇+▁+ +75% +250 B/)
    expect(text).toContain('The directories of broker 2 were never reported')
  })

  it('lists recorded directories that are not back before those that are online', () => {
    const seenAt = night.now
    const replicas = [{ topic: 'clicks', topicId: null, partition: 0, sizeBytes: 5, logEndOffset: null }]
    const lost = { since: seenAt, exact: true, replicas }
    const directories = ['/data/b', '/data/gone'].map((path) => ({ broker: 1, path, seenAt, replicas, lost }))
    const data = {
      ...having({ logDirs: [logDir({ path: '/data/a' }), logDir()] }),
      noted: { brokers: [], directories },
    }
    expect(shown(data, 'log-dirs')).toMatch(/\/data\/b +catching up.*\n.*\/data\/gone +removed.*\n.*\/data\/a +online/)
  })

  const partitions = [partition({ offlineReplicas: [1, 2] }), partition({ partition: 1, offlineReplicas: [2] })]
  const offlineIn = (part: Parameters<typeof snapshotOf>[0]) =>
    dirRows(having({ partitions, ...part })).find(({ path }) => path === '/data/b')?.offline

  it('gives the one failed directory of a running broker its offline replicas', () => {
    expect(offlineIn({ logDirs: [logDir({ path: '/data/a' }), failed()] })).toEqual([partitions[0]])
  })

  it('does not know them for two failed ones, or for a broker that is down', () => {
    expect(offlineIn({ logDirs: [failed('/data/a'), failed()] })).toBeNull()
    expect(offlineIn({ logDirs: [failed()], brokers: [[1, 'down']] })).toBeNull()
  })
})

it('Brokers shows failed disks, alarms, declarations, racks and controllers at 80x24', () => {
  const assessment = night.steps.assessment!
  const at = night.now
  const gone = {
    broker: 2,
    disks: 'gone',
    logDir: null,
    mounts: [],
    at,
    by: 'operator',
    phase: 'down',
    lastLed: null,
  } as const
  const incident = update(assessment.incident, { type: 'declared', declarations: [gone], isOldDiskBack: false, at })
  const text = shown({ ...night, steps: { ...night.steps, assessment: { ...assessment, incident } } }, 'brokers')
  expect(text).toMatch(/ 2 +DOWN +unknown +gone /)
  // A reading of the disks is stored like the operator's answer, so the screen must not say who stated it.
  expect(text).toMatch(/DISKS +TREATED AS .*The steps treat all disks as gone/s)
  expect(text).not.toMatch(/declared/i)
  expect(text).toMatch(/ 6 +up, ALARM +online /)
  expect(text).toMatch(/ 3 +up +\/data\/b FAILED /)
  expect(text).toMatch(/Controllers +\d voters? \(/)
  expect(text).toMatch(/Racks +\S+ \d\/\d up/)
})

import { expect, test } from 'vitest'
import { DiskSpace } from '../../../src/assessment/steps/disk-space.js'

const dir = (path: string, replicaCount: number) =>
  ({
    broker: 1,
    path,
    state: 'online',
    cordoned: false,
    error: null,
    totalBytes: 0,
    usableBytes: 100,
    replicaCount,
    replicas: null,
  }) as const

test('a new replica takes the directory with the fewest logs, and one that exists takes its own', () => {
  const space = new DiskSpace([dir('/a', 2), dir('/b', 1)])
  space.take(1, 60, '/a')
  expect(space.roomOn(1)).toBe(100)
  space.take(1, 10)
  expect([space.roomOn(1), space.fits(1, 41)]).toEqual([40, false])
})

import { describe, expect, it } from 'vitest'
import { headerLines } from '../../../src/console/components/header.js'
import { lookFor } from '../../../src/console/components/look.js'
import type { ConsoleData } from '../../../src/console/model/console-data.js'
import { afterEvent, newRun } from '../../../src/console/model/run-progress.js'
import { TABS } from '../../../src/console/screens/tabs.js'
import type { SeenCluster } from '../../../src/incident/seen-placements.js'
import type { Broker, ClusterSnapshot, LogDir } from '../../../src/kafka/cluster/snapshot.js'
import { plainText } from '../../../src/views/layout/line.js'

// The numbers behind the views' names say the same as the views themselves.

const broker = (id: number, state: Broker['state']): Broker => ({
  id,
  host: 'kafka',
  port: 9092,
  rack: null,
  state,
  error: null,
})
const dir = (id: number, path: string, state: LogDir['state']): LogDir => ({
  broker: id,
  path,
  state,
  cordoned: false,
  error: null,
  totalBytes: null,
  usableBytes: null,
  replicaCount: null,
  replicas: null,
})
const failedBefore = (id: number): SeenCluster => ({
  brokers: [],
  directories: [
    {
      broker: id,
      path: '/data/b',
      seenAt: new Date(0),
      replicas: [],
      lost: { since: new Date(0), exact: true, replicas: [] },
    },
  ],
})

const elected = { type: 'outcome', outcome: { topic: 'orders', partition: 0, result: 'elected', leader: 2 } } as never

function label(
  screen: string,
  snapshot: Partial<ClusterSnapshot>,
  noted: unknown = null,
  failure: string | null = null,
): string {
  const watched = { failure, snapshot: { brokers: [], logDirs: [], partitions: [], ...snapshot } }
  return TABS.find((tab) => tab.screen === screen)!.label({ watched, noted } as unknown as ConsoleData)
}

describe('the tabs', () => {
  it('counts brokers that are down and those that are fenced apart', () => {
    const brokers = (...states: Broker['state'][]) =>
      label('brokers', { brokers: states.map((state, index) => broker(index + 1, state)) })
    expect(brokers('up', 'up')).toBe('Brokers 0 down')
    expect(brokers('up', 'down', 'down', 'fenced')).toBe('Brokers 2 down, 1 fenced')
    expect(brokers('up', 'fenced')).toBe('Brokers 1 fenced')
    expect(brokers('up', 'unreachable')).toBe('Brokers 1 unreachable')
    expect(brokers('unreachable', 'down')).toBe('Brokers 1 unreachable, 1 down')
  })

  it('gives no number of brokers while the connection is lost', () => {
    expect(label('brokers', { brokers: [broker(1, 'up')] }, null, 'no broker could be reached')).toBe('Brokers ?')
  })

  it('a directory that had failed before its broker was stopped still counts', () => {
    const brokers = [broker(1, 'up'), broker(2, 'down')]
    const logDirs = [dir(1, '/data/a', 'online')]
    expect(label('log-dirs', { brokers, logDirs })).toBe('Log dirs 0')
    expect(label('log-dirs', { brokers, logDirs }, failedBefore(2))).toBe('Log dirs 1')
    expect(label('log-dirs', { brokers, logDirs: [dir(1, '/data/a', 'offline')] }, failedBefore(2))).toBe('Log dirs 2')
  })

  it('counts what is still to be elected: less while a run goes on, and not what it has just elected', () => {
    const partitions = [0, 1, 2].map((partition) => ({ topic: 'orders', partition }))
    const now = { selection: { plan: { partitions } }, changed: new Map() }
    const plan = { planId: 'p', now }
    const outcome = partitions.map((one) => ({ ...one, result: one.partition < 2 ? 'elected' : 'failed' }))
    const finished = { plan: { planId: 'p' }, report: { outcome }, endedAt: new Date(2000) }
    const of = (data: object, readAt: number) => {
      const watched = { snapshot: { readAt: new Date(readAt) } }
      const whole = { plan, run: null, finished: null, watched, ...data }
      return TABS.find((tab) => tab.screen === 'plan')!.label(whole as unknown as ConsoleData)
    }
    expect(of({}, 1000)).toBe('Plan 3')
    expect(of({ finished }, 1000)).toBe('Plan 1')
    // Read again since: what is offline in it is so again.
    expect(of({ finished }, 3000)).toBe('Plan 3')
    const run = afterEvent(newRun({ partitions, skipped: [] } as never, 'all', new Date(0)), elected, new Date(0))
    expect(of({ run }, 1000)).toBe('Plan 2')
  })

  it('says that not all told theirs', () => {
    const brokers = [broker(1, 'up')]
    expect(label('log-dirs', { brokers, logDirs: [dir(1, '/data/a', 'unknown')] })).toBe('Log dirs 0 + ?')
    expect(label('log-dirs', { brokers, logDirs: null })).toBe('Log dirs')
  })

  it('where there is little room what stands behind a comma goes before all numbers', () => {
    const look = lookFor({ colours: false, attributes: false, unicode: true, addressable: true, screenReader: false })
    const labels = ['Partitions 1,200', 'Log dirs 1', 'Brokers 2 down, 1 fenced', 'Plan 0', 'Activity']
    const line = (width: number) =>
      headerLines(
        {
          cluster: 'c',
          clusterId: null,
          simulated: false,
          readOnly: false,
          about: '',
          read: null,
          silent: [],
          alarms: [],
          running: null,
          tabs: labels.map((text, index) => ({ digit: index + 1, label: text, active: index === 0 })),
        },
        width,
        look.glyphs,
        false,
      )
        .map(plainText)
        .at(1)
    expect(line(100)).toContain('[3]Brokers 2 down, 1 fenced ')
    expect(line(80)).toContain('[1]Partitions 1,200 ')
    expect(line(80)).toContain('[3]Brokers 2 down ')
    expect(line(60)).toContain('[3]Brokers ')
  })
})

import { describe, expect, test } from 'vitest'
import { advisedNodes, observeNodes } from '../../../src/incident/nodes/observe-nodes.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { observeBrokers } from '../../../src/incident/updates/observe-brokers.js'
import { hostCommandOf } from '../../../src/recovery/drive/nodes/host-command.js'
import { blackoutOf } from '../../assessment/steps/blackout-world.js'

describe('the hold of broker 1, which still counts as up and which the steps no longer list,', () => {
  const hold = { quietSince: null, offset: null, returns: 0 }
  const ran = (kind: string, broker: number, result: string) => ({
    at: new Date(0),
    text: '',
    step: { kind, broker, result },
  })
  const asked = (kind: string, broker: number) => ({ at: new Date(0), step: { kind, broker } })
  const holdsAfter = (progress: object) =>
    advisedNodes(
      { ...NO_PROGRESS, nodes: [{ id: 1, hold }], ...progress },
      { toHold: [], controllerOnly: [] },
    ).nodes.map((node) => node.hold)

  test.each([
    ['its stop was asked for', { asked: asked('stop', 1) }],
    ['the command of its stop has begun', { timeline: [ran('stop', 1, 'begun')] }],
    [
      'its stop has begun, and another step was asked for',
      { timeline: [ran('stop', 1, 'begun')], asked: asked('wait', 1) },
    ],
  ])('is kept if %s', (_, progress) => {
    expect(holdsAfter(progress)).toEqual([hold])
  })

  test.each([
    ['nothing was asked for', {}],
    ['the stop is that of another broker', { timeline: [ran('stop', 2, 'begun')], asked: asked('stop', 2) }],
    ['its stop has failed', { timeline: [ran('stop', 1, 'begun'), ran('stop', 1, 'failed')] }],
    ['a step has started it since', { timeline: [ran('stop', 1, 'begun'), ran('start', 1, 'begun')] }],
  ])('is dropped if %s', (_, progress) => {
    expect(holdsAfter(progress)).toEqual([])
  })
})

describe('node 3, which a step once asked to run as a controller only,', () => {
  const at = new Date(0)
  const step = (kind: string, title = '') => ({ id: `${kind}-3`, kind, title, reason: '', broker: 3, partitions: [] })
  /** Nodes 1 and 2 are a quorum, and broker 3 is down. */
  function withQuorum(progress: object, votes: boolean) {
    const { reading, incident } = blackoutOf(
      { nodes: [{ id: 3, voter: { isAsked: true } }], ...progress },
      'held',
      'held',
      'held',
    )
    const { nodes: _, ...read } = reading.snapshot
    const voters = [1, 2, 3].map((id) => ({ id, logEndOffset: 9, caughtUp: id < 3 || votes }))
    const snapshot = {
      ...read,
      brokers: read.brokers.map((one) => ({ ...one, state: one.id < 3 ? ('up' as const) : one.state })),
      quorum: { leader: 1, highWatermark: 9, voters, observers: new Map() },
    }
    const { supervised, ...unsupervised } = reading
    return { reading: { ...unsupervised, snapshot }, incident, supervised }
  }

  test('is not taken for one while it boots with both roles, after the quorum has returned without it', () => {
    const asked = { step: step('start'), at }
    const stopped = withQuorum({ asked }, false)
    const booting = withQuorum({ asked, nodes: observeNodes(stopped.incident.progress, stopped.reading, at) }, true)
    expect(observeNodes(booting.incident.progress, booting.reading, at).at(-1)?.voter).toEqual({})
  })

  test('is recorded as stopped, and not as started, when only its stop is seen', () => {
    const asked = { step: step('stop', 'Stop broker 3, and start node 3 as a controller only.'), at }
    const { incident, reading } = withQuorum({ asked }, false)
    const { timeline } = observeBrokers(incident, reading, at).progress
    expect(timeline.flatMap(({ text, step }) => (step ? [text, step.title] : []))).toEqual(
      Array(2).fill('Stop broker 3.'),
    )
  })

  test.each([
    [['begun', 'done'], 'own'],
    [['begun', 'failed'], undefined],
    [[], undefined],
  ])('has no mark, and after the results %j gets the roles %s', (results, roles) => {
    const timeline = results.map((result) => ({ at, text: '', step: { ...step('restoreQuorum'), result } }))
    const { reading, incident, supervised } = withQuorum({ timeline }, false)
    const start = { broker: 3, action: { kind: 'start', broker: 3, changed: [] } }
    const assessment = { reading: { ...reading, supervised, hostsVia: 'ssh' }, incident }
    const command = hostCommandOf(start as never, assessment as never, {
      repairCommands: { start: ['start'] },
      readOnly: false,
    })
    expect(command).toMatchObject({ name: 'start' })
    expect(command !== null && typeof command === 'object' && command.roles).toBe(roles)
  })
})

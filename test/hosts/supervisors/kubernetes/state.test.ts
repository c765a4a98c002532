import { expect, it } from 'vitest'
import type { ObjectEvent } from '../../../../src/hosts/supervisors/kubernetes/namespace.js'
import { claimSchema, podSchema } from '../../../../src/hosts/supervisors/kubernetes/objects.js'
import { supervisedState } from '../../../../src/hosts/supervisors/kubernetes/state.js'
import { apache } from '../../../guest/kubernetes/stateful-sets.js'
import { described } from './described.js'

const at = (minute: number) => `2026-01-01T00:0${minute}:00Z`
const statuses = (status: object) => [{ name: 'kafka', ready: false, restartCount: 3, ...status }]
const exited = (reason: string) =>
  statuses({ lastState: { terminated: { exitCode: 137, reason, startedAt: at(2), finishedAt: at(4) } } })
const RUNNING = { containerStatuses: statuses({ state: { running: { startedAt: at(2) } } }) }

function event(reason: string, message: string, minute = 3, uid = 'pod'): ObjectEvent {
  return {
    type: 'Warning',
    reason,
    message,
    lastTimestamp: at(minute),
    involvedObject: { uid, fieldPath: 'spec.containers{kafka}' },
  }
}

function stateOf(status: object | null, events: ObjectEvent[], phase = 'Bound') {
  const member = described(apache('shop'))[0]!
  const metadata = (name: string, uid: string) => ({ name, uid, resourceVersion: '1' })
  const pod =
    status && podSchema.parse({ ...member.definition, kind: 'Pod', metadata: metadata('kafka-0', 'pod'), status })
  const claim = {
    kind: 'PersistentVolumeClaim',
    metadata: metadata('data-kafka-0', 'claim'),
    spec: {},
    status: { phase },
  }
  return supervisedState(
    { ...member, pod, objects: { ...member.objects, claims: [claimSchema.parse(claim)] } },
    events,
    0,
  )
}

it.each([
  ['liveness', 3, 'pod', 'failedProbe'],
  ['startup', 4, 'pod', 'startTimeout'],
  ['liveness', 1, 'pod', null],
  ['liveness', 5, 'pod', null],
  ['liveness', 3, 'older pod', null],
])('a kill by the %s probe in minute %i of the %s explains the exit as %s', (probe, minute, uid, expected) => {
  const kill = event('Killing', `Container kafka failed ${probe} probe, will be restarted`, minute, uid)
  expect(stateOf({ containerStatuses: exited('Error') }, [kill]).lastExit?.event).toBe(expected)
})

it('explains a kill after any other stop of the kubelet with the grace period', () => {
  const stop = event('Killing', 'Container kafka definition changed, will be restarted', 3, 'pod')
  expect(stateOf({ containerStatuses: exited('Error') }, [stop]).lastExit).toMatchObject({ event: 'stopTimeout' })
})

it('shows when the container that has exited was started', () => {
  expect(stateOf({ containerStatuses: exited('Error') }, []).lastExit?.startedAt).toEqual(new Date(at(2)))
})

it('does not take the invented status of a lost container for a kill', () => {
  expect(stateOf({ containerStatuses: exited('ContainerStatusUnknown') }, []).lastExit?.status).toBeNull()
})

it('takes a pod that is held by hand for a stopped one', () => {
  const containerStatuses = statuses({ state: { waiting: { reason: 'InvalidImageName' } } })
  expect(stateOf({ containerStatuses }, []).phase).toBe('stopped')
})

it.each<[string, object | null, ObjectEvent[], string?]>([
  ['does not exist: create Pod kafka-0 failed', null, [event('FailedCreate', 'create Pod kafka-0 failed', 3, 'set')]],
  ['is not bound (no class)', {}, [event('ProvisioningFailed', 'no class', 3, 'claim')], 'Pending'],
  ['has lost its volume', {}, [], 'Lost'],
  [
    'is not scheduled (no memory)',
    { conditions: [{ type: 'PodScheduled', status: 'False', message: 'no memory' }] },
    [],
  ],
  ['Multi-Attach', {}, [event('FailedAttachVolume', 'Multi-Attach')]],
  ['(ErrImagePull)', { containerStatuses: statuses({ state: { waiting: { reason: 'ErrImagePull' } } }) }, []],
  ['exits with status 137', { initContainerStatuses: exited('Error') }, []],
  ['does not pass its readiness probe.', RUNNING, [event('Unhealthy', 'Readiness probe failed: a password')]],
  [
    'may still run there',
    {
      ...RUNNING,
      conditions: [
        { type: 'Ready', status: 'False' },
        { type: 'ContainersReady', status: 'True' },
      ],
    },
    [],
  ],
])('reports "%s", and never takes that pod for a stopped one', (...[text, status, events, claim]) => {
  const { obstacle, phase } = stateOf(status, events, claim)
  expect(obstacle).toContain(text)
  expect(phase).not.toBe('stopped')
})

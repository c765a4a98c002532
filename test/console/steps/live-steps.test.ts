import { describe, expect, it } from 'vitest'
import { declare } from '../../../src/recovery/drive/declare.js'
import { held, settled, WatchedNight } from '../../recovery/live/watched-night.js'
import { memoryPorts, stepsOn, UNCLEAN_OFF } from '../steps-on.js'

/** Advising takes `tookMs`, and its rests end when the test says so. */
async function watched(tookMs = 0) {
  const night = new WatchedNight({ 1: 'down', 2: 'up' }).add('a', 0, { 1: 50, 2: 40 }, { elr: [1], lastKnownElr: [1] })
  night.topicConfigs.set('a', UNCLEAN_OFF)
  const rests: { readonly ms: number; readonly end: () => void }[] = []
  const state = { readings: 0, nowMs: 0, hold: Promise.resolve() }
  const ports = memoryPorts()
  const leftByElections = async (clusterId: string) => {
    state.readings += 1
    state.nowMs += tookMs
    await state.hold
    return ports.leftByElections(clusterId)
  }
  const after = (ms: number, end: () => void) => {
    rests.push({ ms, end })
    return () => {}
  }
  const steps = stepsOn({
    cluster: night.cluster,
    watcher: night.watcher,
    live: night.diagnose({ memory: ports.memory }),
    ports: { ...ports, leftByElections },
    timers: { now: () => state.nowMs, after },
  })
  night.show()
  const current = () => expect.poll(() => steps.current().isCurrent).toBe(true)
  await current()
  const intact = () =>
    declare(steps.current().guide!, { broker: 1, disks: 'intact', logDirs: [], isOldDiskBack: false }, ports)
  return { night, steps, state, rests, current, intact, ports }
}

describe('the steps of a watched cluster', () => {
  it('read no log a second time, and are not advised again while nothing changes', async () => {
    const { night, steps, state } = await watched()
    for (let looks = 0; looks < 3; looks += 1) {
      steps.look()
      await settled()
    }
    expect([night.logReads, night.capabilityReads, state.readings]).toEqual([[['a-0']], 1, 1])
  })

  it('follow a declaration from another shell, and are not current until they have', async () => {
    const { steps, state, current, intact } = await watched()
    const ids = () => steps.current().guide?.steps.map(({ id }) => id)
    expect(ids()).toContain('declare-1')
    const reading = held()
    state.hold = reading.promise
    await intact()
    steps.look()
    await expect.poll(() => state.readings).toBe(2)
    expect(steps.current().isCurrent).toBe(false)
    reading.release()
    await current()
    expect(ids()).toContain('start-1')
    expect(ids()).not.toContain('declare-1')
  })

  it('rest four times as long as advising took, and are not current meanwhile if the cluster changes', async () => {
    const { night, steps, state, rests, current } = await watched(500)
    night.brokers.set(2, 'down')
    night.alter('a-0', { offlineReplicas: [1, 2] }).show()
    await settled()
    expect([rests.map(({ ms }) => ms), state.readings, steps.current().isCurrent]).toEqual([[2_000], 1, false])
    rests[0]?.end()
    await current()
    expect(steps.current().guide?.steps.map(({ id }) => id)).toContain('declare-2')
  })

  it('write nothing to the record once they are stopped, also from a reading in progress', async () => {
    const { night, steps, state, ports } = await watched()
    const before = await ports.progress.load('night')
    const reading = held()
    state.hold = reading.promise
    night.brokers.set(2, 'down')
    night.alter('a-0', { offlineReplicas: [1, 2] }).show()
    await expect.poll(() => state.readings).toBe(2)
    await steps.stop()
    reading.release()
    await settled()
    expect(await ports.progress.load('night')).toBe(before)
  })

  it('are unknown, with the reason, while the cluster cannot be read', async () => {
    const { night, steps } = await watched()
    night.cluster.snapshot = () => Promise.reject(new Error('the login was refused'))
    night.failToRead('the login was refused')
    await expect.poll(() => steps.current()).toMatchObject({ isCurrent: false, problem: 'the login was refused' })
  })
})

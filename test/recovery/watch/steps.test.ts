import { describe, expect, it } from 'vitest'
import { chooseLeader, type Draft, emptyDraft } from '../../../src/assessment/plan/draft.js'
import { recordDiskDeclaration } from '../../../src/recovery/drive/declarations/declare.js'
import { memoryPorts, UNCLEAN_OFF } from '../../console/steps-on.js'
import { cellsOf } from '../../views/partition-cells.js'
import { shownLogsOf } from './outage-of.js'
import { held, settled, WatchedNight } from './watched-night.js'

/** Advising takes `tookMs`, and its rests end when the test says so. */
async function watched(tookMs = 0) {
  const night = new WatchedNight({ 1: 'down', 2: 'up' }).add('a', 0, { 1: 50, 2: 40 }, { elr: [1], lastKnownElr: [1] })
  night.topicConfigs.set('a', UNCLEAN_OFF)
  const rests: { readonly ms: number; readonly end: () => void }[] = []
  const state = { readings: 0, nowMs: 0, isBusy: false, hold: Promise.resolve() }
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
  const live = night.watch({
    isBusy: () => state.isBusy,
    ports: { ...ports, leftByElections },
    timers: { now: () => state.nowMs, after },
  })
  night.show()
  const current = () => expect.poll(() => live.current().steps.isCurrent).toBe(true)
  await current()
  const intact = () =>
    recordDiskDeclaration(
      live.current().steps.assessment!,
      { broker: 1, disks: 'intact', logDirs: [], isOldDiskBack: false },
      ports,
    )
  return { night, live, state, rests, current, intact, ports }
}

describe('the steps of a watched cluster', () => {
  it('read no log a second time, and are not advised again while nothing changes', async () => {
    const { night, live, state } = await watched()
    for (let looks = 0; looks < 3; looks += 1) {
      live.poll()
      await settled()
    }
    expect([night.logReads, night.capabilityReads, state.readings]).toEqual([[['a-0']], 1, 1])
  })

  it('follow a declaration from another shell, and are not current until they have', async () => {
    const { live, state, current, intact } = await watched()
    const ids = () => live.current().steps.assessment?.steps.map(({ id }) => id)
    expect(ids()).toContain('declare-1')
    const reading = held()
    state.hold = reading.promise
    await intact()
    live.poll()
    await expect.poll(() => state.readings).toBe(2)
    expect(live.current().steps.isCurrent).toBe(false)
    reading.release()
    await current()
    expect(ids()).toContain('start-1')
    expect(ids()).not.toContain('declare-1')
  })

  it('rest four times as long as assessing took, and are not current meanwhile if a partition changes', async () => {
    const { night, live, state, rests, current } = await watched(500)
    night.alter('a-0', { leader: 2, leaderEpoch: 5, isr: [2] }).show()
    await settled()
    const { steps, outage } = live.current()
    expect([rests.map(({ ms }) => ms), state.readings, steps.isCurrent, outage?.partitions]).toEqual([
      [2_000],
      1,
      false,
      [],
    ])
    rests[0]?.end()
    await current()
    expect(state.readings).toBe(2)
  })

  it('end their rest when a broker goes', async () => {
    const { night, live, state, current } = await watched(500)
    night.brokers.set(2, 'down')
    night.alter('a-0', { offlineReplicas: [1, 2] }).show()
    await expect.poll(() => state.readings).toBe(2)
    await current()
    expect(live.current().steps.assessment?.steps.map(({ id }) => id)).toContain('declare-2')
  })

  it('do not wait for a read that only confirms the logs', async () => {
    const { night, live, state, current, intact } = await watched()
    night.hold = held().promise
    state.nowMs += 30_000
    night.show(true)
    await expect.poll(() => night.logReads.length).toBe(2)
    night.hold = Promise.resolve()
    await intact()
    live.poll()
    await expect.poll(() => live.current().steps.assessment?.steps.map(({ id }) => id)).toContain('start-1')
    await current()
  })

  it('stay as they are while a step runs, when a new alarm is still raised and remembered', async () => {
    const { night, live, state, current, ports } = await watched()
    const [{ steps }, progress] = [live.current().steps.assessment!, await ports.progress.load('night')]
    state.isBusy = true
    night.brokers.set(1, 'up')
    night.alter('a-0', { offlineReplicas: [] }, { 1: 0, 2: 40 }).show()
    await expect
      .poll(() => live.current().steps.assessment?.reading.alarms)
      .toMatchObject([{ code: 'emptyLogMayLead', broker: 1 }])
    expect(live.current().steps).toMatchObject({ isCurrent: false, assessment: { steps } })
    expect(await ports.progress.load('night')).toBe(progress)
    expect((await ports.memory.load('night')).seenEmpty).toMatchObject([{ broker: 1 }])
    state.isBusy = false
    live.poll()
    await current()
    expect(live.current().steps.assessment?.steps[0]).toMatchObject({ kind: 'stop', broker: 1 })
  })

  it('follow a leader that is chosen by hand, and so do the groups and their losses', async () => {
    const { night, live, current } = await watched()
    night.brokers.set(3, 'up')
    night.add('a', 0, { 1: 50, 2: 40, 3: 20 }, { elr: [1], lastKnownElr: [1] }).show()
    await expect.poll(() => shownLogsOf(live.current().outage!)[0]?.replicas.length).toBe(3)
    const outage = live.current().outage!
    const chosen = chooseLeader(emptyDraft('night'), shownLogsOf(outage)[0]!, 3, outage.assessment!.reading.planning)
    if (chosen.kind !== 'draft') throw new Error(chosen.reason)
    const shown = async (draft: Draft) => {
      live.choose(draft)
      expect(live.current().steps.isCurrent).toBe(false)
      await current()
      const { outage, steps } = live.current()
      return [cellsOf(outage!.partitions[0]!, outage!).verdict, steps.assessment?.verdicts.all[0]?.leader]
    }
    expect(await shown(chosen.draft)).toEqual(['elect 3, by hand', 3])
    expect(await shown(emptyDraft('night'))).toEqual([expect.stringMatching(/^(waits for|start) broker/), null])
  })

  it('write nothing to the record once they are stopped, also from a reading in progress', async () => {
    const { night, live, state, ports } = await watched()
    const before = await ports.progress.load('night')
    const reading = held()
    state.hold = reading.promise
    night.brokers.set(2, 'down')
    night.alter('a-0', { offlineReplicas: [1, 2] }).show()
    await expect.poll(() => state.readings).toBe(2)
    await live.stop()
    reading.release()
    await settled()
    expect(await ports.progress.load('night')).toBe(before)
  })

  it('are unknown, with the reason, while the cluster cannot be read', async () => {
    const { night, live } = await watched()
    night.cluster.snapshot = () => Promise.reject(new Error('the login was refused'))
    night.failToRead('the login was refused')
    await expect.poll(() => live.current().steps).toMatchObject({ isCurrent: false, problem: 'the login was refused' })
  })
})

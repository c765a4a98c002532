import type { Repair, RepairTarget } from '../../../assessment/repair/reading.js'
import type { StepId } from '../../../assessment/repair/repair-step.js'
import type { SeenPlacementsStorage } from '../../../incident/seen-placements.js'
import type { Cluster } from '../../../kafka/cluster/cluster.js'
import { errorText } from '../../../lib/text/error-text.js'
import type { GuidePorts } from '../../../recovery/guide/read-guide.js'
import { readRepairSteps, stepsOf } from '../../../recovery/repair/read-repair-steps.js'
import type { RunRecords } from '../../../recovery/repair/run-records.js'
import type { ConsoleControl } from '../../app/screen.js'
import type { ConsoleData, RepairState } from '../../model/console-data.js'
import type { RepairKeeper } from '../../model/services.js'
import { topView } from '../../state/ui-state.js'
import { changeRepair, repairKey, repairTarget, wasStarted } from './repair-state.js'

type Control = ConsoleControl<ConsoleData>

export interface RepairKeeperServices {
  readonly cluster: Cluster
  readonly placements: SeenPlacementsStorage
  readonly records: RunRecords
  readonly ports: GuidePorts
  readonly requestTimeoutMs: number
  /** Time between readings at least. ms */
  readonly refreshMs: number
}

/** A reading may take this share of the time at most: a sick cluster is not to be loaded. */
const READING_SHARE = 0.2

/** By the method that is taken: it may have been changed meanwhile, and stays as it was unless facts change it. */
function takenOn(state: RepairState, repair: Repair): RepairState {
  const { phase, brokerState } = repair.reading
  const seenDown = brokerState === 'down' || (state.seenDown === true && brokerState !== 'up')
  const before = state.repair?.taken ?? null
  // Its log is empty at this moment: whatever was said of the old disk does not hold.
  const refuted = phase === 'emptyBack'
  // What was ticked off was for this failure.
  const ticked = refuted || phase === 'nothing' ? new Set<StepId>() : (state.ticked ?? new Set<StepId>())
  const made = stepsOf(repair.reading, state.method, {
    before,
    oldDiskBack: state.oldDiskBack,
    ticked,
    started: wasStarted({ seenDown, repair }),
  })
  return {
    ...state,
    method: state.method === 'keep' && refuted ? null : state.method,
    oldDiskBack: state.oldDiskBack && !refuted,
    ticked,
    seenDown,
    repair: { ...repair, ...made },
  }
}

export function createRepairKeeper(services: RepairKeeperServices): RepairKeeper {
  let underWay: Promise<unknown> = Promise.resolve()
  let busy = 0
  let stopped = false
  /** Monotonic, ms, by repairKey; none: at once. */
  const dueAt = new Map<string, number>()

  async function read(control: Control, target: RepairTarget): Promise<Repair | null> {
    const key = repairKey(target)
    const state = control.data.repairs.get(key)
    if (state === undefined || stopped) return null
    const startedAt = performance.now()
    changeRepair(control, target, (now) => ({ ...now, reading: true }), 'soon')
    try {
      const repair = await readRepairSteps(services.cluster, target, {
        durationMs: services.requestTimeoutMs,
        writtenOff: state.writtenOff,
        placements: services.placements,
        records: services.records,
        method: state.method,
        // The console notes what lies in the directories of all brokers by itself.
        otherBrokers: false,
        ports: services.ports,
        ...(state.repair === null ? {} : { previous: state.repair.reading.progress }),
      })
      changeRepair(control, target, (now) => ({ ...takenOn(now, repair), reading: false, failure: null }))
      return control.data.repairs.get(key)?.repair ?? null
    } catch (error) {
      const failure = errorText(error)
      changeRepair(control, target, (now) => ({ ...now, reading: false, failure }))
      return null
    } finally {
      const took = performance.now() - startedAt
      dueAt.set(key, performance.now() + Math.max(services.refreshMs, took / READING_SHARE - took))
    }
  }

  function readNow(control: Control, target: RepairTarget): Promise<Repair | null> {
    busy += 1
    const reading = underWay
      .then(() => read(control, target))
      .finally(() => {
        busy -= 1
      })
    underWay = reading.catch(() => {})
    return reading
  }

  return {
    tick(control) {
      const target = repairTarget(topView(control.ui))
      if (target === null || busy > 0 || stopped) return
      if (performance.now() < (dueAt.get(repairKey(target)) ?? 0)) return
      void readNow(control, target)
    },
    readNow,
    stop() {
      stopped = true
    },
  }
}
